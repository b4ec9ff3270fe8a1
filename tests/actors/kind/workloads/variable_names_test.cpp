// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/program_spec.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("no variable makes a program run other code", "[kind][workloads]") {
  for (const auto* name :
       {"PATH", "HOME", "LD_AUDIT", "LUA_INIT", "LUA_INIT_5_4", "OPENSSL_CONF",
        "PYTHONPATH", "PYTHONPYCACHEPREFIX", "GEM_PATH", "DOTNET_STARTUP_HOOKS",
        "PHP_INI_SCAN_DIR", "NODE_OPTIONS"}) {
    INFO(name);
    CHECK(!problem_of_variable(name).empty());
    CHECK(problem_of_variable(name, true).empty());
  }
  for (const auto* name : {"K_SOURCE_RUN", "a=b", "1A", "a b", ""}) {
    INFO(name);
    CHECK(!problem_of_variable(name, true).empty());
  }
  for (const auto* name :
       {"DATA_PATH", "PATHS", "HOME_CITY", "path", "NODE_NAME", "NODE_ENV",
        "PYTHONUNBUFFERED", "HTTPS_PROXY", "SSL_CERT_FILE", "TZ"}) {
    INFO(name);
    CHECK(problem_of_variable(name).empty());
  }
}

} // namespace eventd::actors
