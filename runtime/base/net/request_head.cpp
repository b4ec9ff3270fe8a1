// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/request_head.hpp"

#include <algorithm>
#include <cstdint>

#include "storage/model/ascii.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime {

void begin_request(std::string& out, std::string_view method,
                   std::string_view target, std::string_view host) {
  EVENTD_ASSERT(is_token(method));
  out.append(method).append(" ");
  auto is_plain = [](unsigned char c) { return c > ' ' && c != 0x7f; };
  for (;;) {
    auto n = static_cast<size_t>(std::ranges::find_if_not(target, is_plain)
                                 - target.begin());
    out += target.substr(0, n);
    if (n == target.size())
      break;
    out += '%';
    ascii::append_hex(out, target[n], ascii::hex_case::upper);
    target.remove_prefix(n + 1);
  }
  out += " HTTP/1.1\r\n";
  add_header(out, "Host", host);
}

void end_request(std::string& out) {
  out += "\r\n";
}

void end_request(std::string& out, std::string_view body) {
  add_header(out, "Content-Length", uint64_t{body.size()});
  end_request(out);
  out += body;
}

} // namespace eventd::runtime
