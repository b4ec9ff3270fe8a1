// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/response.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <boost/beast/http/status.hpp>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/status.hpp"

namespace eventd::runtime {

namespace {

using digit_buffer = std::array<char, 24>;

std::string_view digits_of(uint64_t x, digit_buffer& text, int base = 10) {
  return {text.data(),
          std::to_chars(text.data(), text.data() + text.size(), x, base).ptr};
}

void append_number(std::string& out, uint64_t x, int base = 10) {
  digit_buffer text{};
  out += digits_of(x, text, base);
}

/// Grows the text once for the whole line, because its parts are short.
void append_field(std::string& out, std::string_view name,
                  std::string_view value) {
  auto begin = out.size();
  auto size = begin + name.size() + value.size() + 4;
  out.resize_and_overwrite(size, [&](char* text, size_t) {
    auto* at = std::ranges::copy(name, text + begin).out;
    at = std::ranges::copy(value, std::copy_n(": ", 2, at)).out;
    std::copy_n("\r\n", 2, at);
    return size;
  });
}

} // namespace

bool is_safe_value(std::string_view text) {
  auto is_control
    = [](unsigned char c) { return (c < 0x20 && c != '\t') || c == 0x7f; };
  // The compiler checks a block of fixed size in one step. The last block
  // overlaps the one before it.
  constexpr size_t block = 16;
  if (text.size() < block)
    return std::none_of(text.begin(), text.end(), is_control);
  unsigned char found = 0;
  for (size_t at = 0; at < text.size() && found == 0; at += block)
    for (char c :
         std::string_view{&text[std::min(at, text.size() - block)], block})
      found |= static_cast<unsigned char>(is_control(c));
  return found == 0;
}

bool is_token(std::string_view text) {
  return !text.empty() && cloudevents::token_chars.has_all(text);
}

void begin_response(std::string& out, unsigned status, std::string_view date) {
  out += "HTTP/1.1 ";
  append_number(out, status);
  out += ' ';
  auto phrase = reason_phrase(status);
  if (phrase == "Unknown") { // A Service may answer with any status.
    auto usual = boost::beast::http::obsolete_reason(
      boost::beast::http::int_to_status(status));
    phrase = {usual.data(), usual.size()};
  }
  out += phrase;
  out += "\r\n";
  if (!date.empty())
    append_field(out, "Date", date);
}

bool add_header(std::string& out, std::string_view name,
                std::string_view value) {
  if (!is_token(name) || !is_safe_value(value))
    return false;
  append_field(out, name, value);
  return true;
}

void add_header(std::string& out, std::string_view name, uint64_t value) {
  digit_buffer text{};
  append_field(out, name, digits_of(value, text));
}

void end_response(std::string& out, std::string_view body, bool keep_alive,
                  bool head_only) {
  if (!keep_alive)
    out += "Connection: close\r\n";
  add_header(out, "Content-Length", uint64_t{body.size()});
  out += "\r\n";
  if (!head_only)
    out += body;
}

void begin_chunk(std::string& out, size_t bytes) {
  append_number(out, bytes, 16);
  out += "\r\n";
}

void append_chunk(std::string& out, std::string_view bytes) {
  if (bytes.empty())
    return;
  begin_chunk(out, bytes.size());
  // Otherwise the last two bytes would double the buffer, and copy the chunk.
  out.reserve(out.size() + bytes.size() + 2);
  out += bytes;
  out += "\r\n";
}

} // namespace eventd::runtime
