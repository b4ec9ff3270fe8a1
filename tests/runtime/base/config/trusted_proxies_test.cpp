// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/trusted_proxies.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("a trusted proxy is a network, and a header needs one", "[proxies]") {
  auto refused_flag
    = [](std::vector<std::string> networks, const char* header) {
        trusted_proxies proxies{std::move(networks), header, {}};
        auto ok = check_trusted_proxies(proxies);
        return ok ? "" : ok.error().field;
      };
  CHECK(refused_flag({}, "none") == "");
  CHECK(refused_flag({"10.0.0.7", "fd00::/8"}, "X-Forwarded-For") == "");
  CHECK(refused_flag({}, "proxy-protocol") == "proxy-header");
  CHECK(refused_flag({"::1"}, "forwarded") == "proxy-header");
  for (const auto* text : {"*", "lb.example", "10.0.0.0/33", "10.0.0.7:80", ""})
    CHECK(refused_flag({text}, "none") == "trusted-proxy");
}
