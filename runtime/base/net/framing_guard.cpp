// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/framing_guard.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/response.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// Characters of a path or query (RFC 3986), without the percent sign.
constexpr cloudevents::char_set target_chars{"-._~!$&'()*+,;=:@/?"};
constexpr cloudevents::char_set authority_chars{".-_:[]"};

failure refuse(std::string detail, std::string field = {}) {
  return {ec::invalid_request, std::move(detail), std::move(field)};
}

bool is_method(std::string_view text) {
  return !text.empty() && text.size() <= 16
         && std::all_of(text.begin(), text.end(),
                        [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool is_origin_form(std::string_view target) {
  if (target.empty() || target[0] != '/')
    return false;
  for (size_t i = 0; i < target.size(); ++i) {
    if (target[i] == '%') {
      if (i + 2 >= target.size() || cloudevents::hex_value(target[i + 1]) < 0
          || cloudevents::hex_value(target[i + 2]) < 0)
        return false;
    } else if (!target_chars.has(target[i])) {
      return false;
    }
  }
  return true;
}

/// The name and port of a server; no user, path or space.
bool is_authority(std::string_view text) {
  return !text.empty() && text.size() <= 263 && authority_chars.has_all(text);
}

/// "close" is one of the words of a `Connection` field.
bool has_token(std::string_view list, std::string_view token) {
  while (!list.empty())
    if (ascii::iequals(cloudevents::trimmed(take_word(list, ',')), token))
      return true;
  return false;
}

/// Digits only: no sign, no space, no list; at most 18 of them, so that the
/// number can not overflow.
std::optional<uint64_t> parse_length(std::string_view text) {
  return text.size() > 18 ? std::nullopt : parse_number(text);
}

/// Some senders name a charset here, or say in other words that there is none.
void add_coding(std::string_view list, body_coding& coding) {
  while (!list.empty()) {
    auto name = ascii::lower(cloudevents::trimmed(take_word(list, ',')));
    auto is_none = name.empty() || name == "identity" || name == "none"
                   || name == "binary" || name == "8bit";
    for (const auto* charset : {"utf", "iso-", "us-ascii", "windows-"})
      is_none = is_none || name.starts_with(charset);
    if (!is_none)
      coding
        = (name == "gzip" || name == "x-gzip") && coding == body_coding::none
            ? body_coding::gzip
            : body_coding::other;
  }
}

/// What was met while the fields were walked through once.
struct seen {
  unsigned hosts = 0;
  unsigned lengths = 0;
  unsigned encodings = 0;
  bool keep_alive = false;
  bool language = false;
  bool fetch_mode = false;
};

result<void> take_field(const request_header& header, std::string_view name,
                        std::string_view value, seen& met, framing& out) {
  // The length of the name decides first: most fields are none of these.
  switch (name.size()) {
  case 4:
    if (ascii::iequals(name, "host")) {
      ++met.hosts;
      out.host = value;
    }
    break;
  case 6:
    if (ascii::iequals(name, "expect") && header.version >= 11) {
      if (!ascii::iequals(value, "100-continue"))
        return refuse("Expect can only be 100-continue", "expect");
      out.expects_continue = true;
    }
    break;
  case 10:
    if (ascii::iequals(name, "connection")) {
      out.close = out.close || has_token(value, "close");
      met.keep_alive = met.keep_alive || has_token(value, "keep-alive");
    }
    break;
  case 14:
    if (ascii::iequals(name, "content-length")) {
      auto length = parse_length(value);
      if (!length || ++met.lengths > 1)
        return refuse("Content-Length must be one number", "content-length");
      out.kind = body_framing::length;
      out.content_length = *length;
    }
    break;
  case 16:
    if (ascii::iequals(name, "content-encoding"))
      add_coding(value, out.coding);
    break;
  case 17:
    if (ascii::iequals(name, "transfer-encoding")) {
      if (++met.encodings > 1 || !ascii::iequals(value, "chunked")
          || header.version < 11)
        return refuse("Transfer-Encoding must be absent or exactly chunked, "
                      "in HTTP/1.1",
                      "transfer-encoding");
    }
    break;
  default:
    break;
  }
  return {};
}

/// Notes what tells browsers from programs.
void take_browser_field(std::string_view name, std::string_view value,
                        seen& met, framing& out) {
  switch (name.size()) {
  case 6:
    out.from_browser |= ascii::iequals(name, "origin");
    break;
  case 10:
    out.from_browser
      |= value.starts_with("Mozilla/") && ascii::iequals(name, "user-agent");
    break;
  case 14:
    out.from_browser |= ascii::iequals(name, "sec-fetch-site");
    met.fetch_mode |= ascii::iequals(name, "sec-fetch-mode");
    break;
  case 15:
    met.language |= ascii::iequals(name, "accept-language");
    break;
  default:
    break;
  }
}

result<void> take_target(std::string_view target, framing& out) {
  constexpr std::string_view scheme = "http://";
  if (target.size() > scheme.size()
      && ascii::iequals(target.substr(0, scheme.size()), scheme)) {
    // Absolute form: its authority wins over the Host field (RFC 9112 3.2.2).
    auto rest = target.substr(scheme.size());
    auto path = std::min(rest.find('/'), rest.size());
    out.host = rest.substr(0, path);
    target = path == rest.size() ? std::string_view{"/"} : rest.substr(path);
    if (!is_authority(out.host))
      return refuse("the request's target names no valid host");
  }
  if (target != "*" && !is_origin_form(target))
    return refuse("the request's target is not a valid path and query");
  out.target = target;
  return {};
}

} // namespace

std::string with_escapes(std::string_view target) {
  constexpr std::string_view usual = "[]{}|^`\"\\";
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string escaped;
  for (char c : target)
    if (usual.find(c) == usual.npos)
      escaped += c;
    else
      escaped += {'%', digits[c / 16], digits[c % 16]};
  return escaped;
}

bool lacks_version(std::string_view begin) {
  auto line = begin.substr(0, begin.find_first_of("\r\n"));
  return !line.empty() && line.size() < begin.size()
         && line.find(" HTTP/") == line.npos;
}

std::string_view find_field(std::span<const cloudevents::field> fields,
                            std::string_view name) {
  for (const auto& field : fields)
    if (ascii::iequals(field.name, name))
      return field.value;
  return {};
}

[[gnu::flatten]] result<framing> framing_guard(const request_header& header,
                                               const header_bounds& bounds) {
  if (header.bytes > bounds.bytes_max)
    return failure{ec::payload_too_large, "the header is larger than "
                                            + std::to_string(bounds.bytes_max)
                                            + " bytes"};
  if (header.fields.size() > bounds.fields_max)
    return failure{ec::payload_too_large, "more than "
                                            + std::to_string(bounds.fields_max)
                                            + " header fields"};
  if (header.folded)
    return refuse("a header field continues on a second line");
  if (!is_method(header.method))
    return refuse("the method is not a word of capital letters");
  framing out;
  seen met;
  for (const auto& field : header.fields) {
    if (!is_safe_value(field.value))
      return refuse("a header field holds a control character",
                    std::string{field.name});
    if (auto ok = take_field(header, field.name, field.value, met, out); !ok)
      return ok.error();
    take_browser_field(field.name, field.value, met, out);
  }
  if (met.hosts > 1 || (met.hosts == 0 && header.version >= 11))
    return refuse("exactly one Host field is needed", "host");
  if (met.hosts == 1 && !out.host.empty() && !is_authority(out.host))
    return refuse("the Host field is not a host name", "host");
  if (met.encodings > 0 && met.lengths > 0)
    return refuse("both Transfer-Encoding and Content-Length",
                  "transfer-encoding");
  if (met.encodings > 0)
    out.kind = body_framing::chunked;
  if (header.version < 11 && !met.keep_alive)
    out.close = true;
  // A page may choose its User-Agent, and to a plain http name browsers send no
  // Sec-Fetch fields; but no page can leave out the language. Node's fetch,
  // which is no browser, sends the mode as well.
  if (met.language && !met.fetch_mode)
    out.from_browser = true;
  if (auto ok = take_target(header.target, out); !ok)
    return ok.error();
  return out;
}

} // namespace eventd::runtime
