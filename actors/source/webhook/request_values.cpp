// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/webhook/request_values.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include <openssl/sha.h>
#include <simdjson.h>

#include "actors/base/text/charset.hpp"
#include "actors/source/origin_reply.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors::webhooks {

namespace {

constexpr std::string_view json_spaces = " \t\r\n";

/// Returns the text from its first bracket on, or "" if it is not JSON. Many
/// senders name a wrong Content-Type, or none.
std::string_view json_in(std::string_view body) {
  body.remove_prefix(
    std::min(body.find_first_not_of(json_spaces), body.size()));
  return body.starts_with('{') || body.starts_with('[') ? body : "";
}

/// Stands for a byte that does not fit, so that it spoils only its own value.
constexpr std::string_view unfit_byte = "\xef\xbf\xbd";

/// Returns the value as it is sent, with its escapes.
std::string_view form_field(std::string_view form, std::string_view name) {
  while (!form.empty()) {
    auto pair = form.substr(0, form.find('&'));
    form.remove_prefix(std::min(pair.size() + 1, form.size()));
    if (auto at = pair.find('=');
        at != pair.npos && form_decoded(pair.substr(0, at)) == name)
      return pair.substr(at + 1);
  }
  return {};
}

/// Turns "alerts.0.status" into "/alerts/0/status" (RFC 6901).
std::string json_pointer(std::string_view path) {
  std::string out = "/";
  for (auto c : path)
    if (c == '~' || c == '/')
      out += c == '~' ? "~0" : "~1";
    else
      out += c == '.' ? '/' : c;
  return out;
}

std::string scalar_text(simdjson::ondemand::value value) {
  using simdjson::ondemand::json_type;
  json_type type{};
  std::string_view text;
  if (value.type().get(type) != simdjson::SUCCESS)
    return {};
  if (type == json_type::string)
    return value.get_string().get(text) == simdjson::SUCCESS ? std::string{text}
                                                             : "";
  if (type != json_type::number && type != json_type::boolean)
    return {};
  // Takes the raw text, so that a long id is not rounded.
  text = value.raw_json_token();
  return std::string{text.substr(0, text.find_first_of(json_spaces))};
}

} // namespace

std::string_view first_header(const hook_request& request,
                              const names& headers) {
  for (const auto& name : headers)
    if (auto value = header_in(request.headers, name); !value.empty())
      return value;
  return {};
}

std::string form_decoded(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto* digits = text.data() + i + 1;
    uint8_t byte = 0;
    if (text[i] == '%' && i + 2 < text.size()
        && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2) {
      out += static_cast<char>(byte);
      i += 2;
    } else {
      out += text[i] == '+' ? ' ' : text[i];
    }
  }
  return out;
}

std::string sha256_of(std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

struct request_values::json_body {
  explicit json_body(std::string_view json) : text(json) {}

  simdjson::padded_string text;
  simdjson::ondemand::parser parser;
  simdjson::ondemand::document document;
};

request_values::request_values(const hook_request& request)
  : request_(request) {}

request_values::~request_values() = default;

std::string request_values::text_of(std::string_view bytes) {
  // Each unfit byte costs a pass over the rest.
  constexpr size_t unfit_bytes_max = 100;
  auto mark = text_mark_of(bytes);
  bytes.remove_prefix(size_of(mark));
  auto declared = charset_in(header_in(request_.headers, "Content-Type"));
  auto decoder
    = text_decoder::of(charset_of(mark, declared)).value_or(text_decoder{});
  std::string text;
  decoder.decode(bytes, text);
  for (size_t i = 0; !bytes.empty() && i < unfit_bytes_max; ++i) {
    has_unfit_bytes_ = true;
    text += unfit_byte;
    bytes.remove_prefix(1);
    decoder.decode(bytes, text);
  }
  decoder.finish(text);
  return text;
}

void request_values::open_body() {
  constexpr std::string_view form = "application/x-www-form-urlencoded";
  is_open_ = true;
  auto text = text_of(request_.body);
  auto json = json_in(text);
  auto type = header_in(request_.headers, "Content-Type");
  is_form_ = json.empty() && ascii::iequals(type.substr(0, form.size()), form);
  if (is_form_) {
    text = text_of(form_decoded(form_field(request_.body, "payload")));
    json = json_in(text);
  }
  if (json.empty())
    return;
  json_ = std::make_unique<json_body>(json);
  if (json_->parser.iterate(json_->text).get(json_->document)
      != simdjson::SUCCESS)
    json_.reset();
}

std::string request_values::field(std::string_view path) {
  auto value = any_field(path);
  if (!has_unfit_bytes_ || !value.contains(unfit_byte))
    return value;
  unreadable_field_ = path;
  return {};
}

std::string request_values::any_field(std::string_view path) {
  if (!is_open_)
    open_body();
  if (!json_)
    return is_form_ ? text_of(form_decoded(form_field(request_.body, path)))
                    : "";
  // After a syntax error, simdjson must not read the document again.
  if (!json_->document.is_alive())
    return {};
  simdjson::ondemand::value value;
  auto error = json_->document.at_pointer(json_pointer(path)).get(value);
  if (error == simdjson::SUCCESS)
    return scalar_text(value);
  if (error != simdjson::NO_SUCH_FIELD && error != simdjson::INCORRECT_TYPE
      && error != simdjson::INDEX_OUT_OF_BOUNDS
      && error != simdjson::INVALID_JSON_POINTER)
    json_.reset();
  return {};
}

std::string request_values::find(const selector& places) {
  for (const auto& path : places.fields)
    if (auto value = field(path); !value.empty())
      return value;
  if (auto value = first_header(request_, places.headers); !value.empty())
    return std::string{value};
  return places.hashes_body ? ascii::hex(sha256_of(request_.body))
                            : places.fixed;
}

} // namespace eventd::actors::webhooks
