// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/charset.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>

#include <iconv.h>

#include "actors/base/text/utf8.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

size_t valid_utf8_bytes(std::string_view bytes) {
  constexpr size_t character_bytes_max = 4;
  // Usually all is valid, or a piece of a file ends inside a character.
  for (size_t cut = 0; cut < character_bytes_max && cut <= bytes.size(); ++cut)
    if (is_utf8(bytes.substr(0, bytes.size() - cut)))
      return bytes.size() - cut;
  for (size_t at = 0;;) {
    auto size = std::countl_one(static_cast<unsigned char>(bytes[at]));
    if (size > 0 && !is_utf8(bytes.substr(at, size)))
      return at;
    at += std::max(size, 1);
  }
}

} // namespace

text_mark text_mark_of(std::string_view begin) {
  if (begin.starts_with("\xef\xbb\xbf"))
    return text_mark::utf8;
  if (begin.starts_with("\xff\xfe"))
    return text_mark::utf16_le;
  return begin.starts_with("\xfe\xff") ? text_mark::utf16_be : text_mark::none;
}

size_t size_of(text_mark mark) {
  return std::array<size_t, 4>{0, 3, 2, 2}.at(static_cast<size_t>(mark));
}

std::string_view charset_of(text_mark mark, std::string_view declared) {
  return std::array<std::string_view, 4>{declared, "", "UTF-16LE", "UTF-16BE"}
    .at(static_cast<size_t>(mark));
}

std::string charset_in(std::string_view content_type) {
  constexpr std::string_view key = "charset=";
  if (!content_type.contains(';'))
    return {};
  auto name = ascii::lower(content_type);
  auto at = name.find(key);
  if (at == std::string::npos)
    return {};
  name.erase(0, name.find_first_not_of('"', at + key.size()));
  name.resize(
    std::min(name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_"),
             name.size()));
  // As in the WHATWG Encoding standard, because senders mix the two up.
  if (name == "iso-8859-1" || name == "latin1")
    return "windows-1252";
  // A stranger must not make iconv load whichever of its modules they like.
  for (const auto* family : {"utf-16", "iso-8859-", "windows-", "cp125",
                             "koi8-", "shift_jis", "euc-", "gb", "big5"})
    if (name.starts_with(family))
      return name;
  return {};
}

void text_decoder::closer::operator()(void* handle) const {
  ::iconv_close(handle);
}

std::optional<text_decoder> text_decoder::of(std::string_view charset) {
  text_decoder decoder;
  if (charset.empty() || ascii::iequals(charset, "utf-8"))
    return decoder;
  auto* handle = ::iconv_open("UTF-8", std::string{charset}.c_str());
  if (reinterpret_cast<intptr_t>(handle) == -1)
    return {};
  decoder.converter_.reset(handle);
  return decoder;
}

void text_decoder::decode(std::string_view& bytes, std::string& text) {
  if (!converter_) {
    auto size = valid_utf8_bytes(bytes);
    text.append(bytes.substr(0, size));
    return bytes.remove_prefix(size);
  }
  std::array<char, 4'096> piece{};
  for (auto is_full = true; is_full;) {
    // iconv does not write to its input.
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast)
    auto* in = const_cast<char*>(bytes.data());
    auto* out = piece.data();
    auto in_left = bytes.size();
    auto out_left = piece.size();
    is_full
      = !bytes.empty()
        && ::iconv(converter_.get(), &in, &in_left, &out, &out_left) == SIZE_MAX
        && errno == E2BIG;
    std::string_view more{piece.data(), out};
    if (!is_utf8(more)) // iconv passes numbers beyond Unicode on.
      return;
    text.append(more);
    bytes.remove_prefix(bytes.size() - in_left);
  }
}

void text_decoder::finish(std::string& text) {
  std::array<char, 64> rest{};
  auto* out = rest.data();
  auto out_left = rest.size();
  if (converter_)
    ::iconv(converter_.get(), nullptr, nullptr, &out, &out_left);
  text.append(rest.data(), out);
}

} // namespace eventd::actors
