// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/certificate_warnings.hpp"

#include <array>
#include <cstdlib>
#include <string_view>

#include <spdlog/fmt/fmt.h>

#include "storage/model/calendar.hpp"

namespace eventd::runtime {

namespace {

struct certificate_use {
  const char* key; ///< In `certificate_ends`.
  std::string_view name;
  std::string_view advice;
};

constexpr auto certificate_uses = std::to_array<certificate_use>({
  {"cluster", "the certificate in --cluster-tls-cert",
   "nodes cannot connect without a valid one, so replace the file"},
  {"cluster-ca", "a certificate in --cluster-tls-ca",
   "nodes that it has signed cannot connect after that, so replace it"},
  {"server", "the server's certificate or its CA",
   "clients refuse an expired one, so replace the file"},
  {"client-ca", "a certificate in --client-ca",
   "clients that it has signed cannot log in after that, so replace it"},
  {"previous-ca", "the previous certificate of eventd's own CA",
   "give access/ca.crt to all clients, and then delete access/ca.previous.crt"},
});

} // namespace

std::vector<std::string> certificate_warnings(const certificate_ends& ends,
                                              int64_t now_s) {
  constexpr int64_t day_s = 86'400;
  std::vector<std::string> warnings;
  for (const auto& use : certificate_uses) {
    auto found = ends.find(use.key);
    if (found == ends.end() || found->second > now_s + 30 * day_s)
      continue;
    auto left_s = found->second - now_s;
    warnings.push_back(
      fmt::format("{} {} {} ({} day(s) {}); {}", use.name,
                  left_s < 0 ? "expired on" : "expires on",
                  to_rfc3339(found->second * 1'000), std::abs(left_s) / day_s,
                  left_s < 0 ? "ago" : "from now", use.advice));
  }
  return warnings;
}

} // namespace eventd::runtime
