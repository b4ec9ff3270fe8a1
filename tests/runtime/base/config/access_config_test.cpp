// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/access_config.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("a node beyond loopback needs TLS or --insecure", "[config]") {
  struct row {
    bool is_local, insecure, tls, has_tokens;
    std::string outcome; ///< What the node checks, or the refused flag.
    bool is_behind_proxy = false;
  };
  const std::vector<row> rows{
    {true, false, false, false, "accounts"},
    {true, false, false, false, "accounts", true},
    {true, true, false, false, "", true},
    {true, false, true, false, "callers targets", true},
    {true, false, false, true, "callers"},
    {false, false, true, false, "callers targets"},
    {false, true, false, false, ""},
    {false, false, false, true, "--listen"},
    {true, true, false, true, "--insecure"},
  };
  for (const auto& x : rows) {
    access_config made;
    made.tls = x.tls;
    made.token_file = x.has_tokens ? "tokens" : "";
    auto ok = check_access(made, x.is_local, x.is_behind_proxy, x.insecure);
    std::string checks = made.checks_callers ? "callers" : "";
    checks += made.checks_targets ? " targets" : "";
    checks += made.checks_accounts ? "accounts" : "";
    CHECK((ok ? checks : "--" + ok.error().field) == x.outcome);
  }
}

} // namespace eventd::runtime
