// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/hook_text.hpp"

#include "actors/protocol/field_text.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

std::string encode(const hook_request& x) {
  field_writer out;
  for (const auto& [name, value] : x.headers)
    out.text("header", name + ":" + value);
  out.text("body", x.body);
  return out.end();
}

result<hook_request> decode_hook_request(std::string_view text) {
  hook_request x;
  auto done
    = read_fields(text, [&](std::string_view name, std::string_view value) {
        if (name == "body")
          x.body = value;
        if (name != "header")
          return true;
        auto colon = value.find(':');
        if (colon == value.npos)
          return false;
        x.headers.emplace_back(value.substr(0, colon), value.substr(colon + 1));
        return true;
      });
  if (!done)
    return done.error();
  return x;
}

std::string encode(const hook_answer& x) {
  field_writer out;
  out.number("status", static_cast<uint64_t>(x.status));
  out.text("message", x.message);
  return out.end();
}

result<hook_answer> decode_hook_answer(std::string_view text) {
  hook_answer x;
  auto done
    = read_fields(text, [&](std::string_view name, std::string_view value) {
        if (name == "message")
          x.message = value;
        if (name != "status")
          return true;
        auto status = parse_number(value);
        if (!status || *status < 100 || *status > 599)
          return false;
        x.status = static_cast<int32_t>(*status);
        return true;
      });
  if (!done)
    return done.error();
  return x;
}

} // namespace eventd::actors
