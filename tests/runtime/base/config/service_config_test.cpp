// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/service_config.hpp"

#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/config/config.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

result<actors::service_map> services_of(const std::vector<std::string>& flags) {
  std::vector<const char*> words{"eventd"};
  for (const auto& flag : flags)
    words.push_back(flag.c_str());
  auto x = parse_command_line(static_cast<int>(words.size()), words.data());
  if (!x)
    return x.error();
  return x->settings.services;
}

const actors::service_map both{{"prod/shop", "http://10.0.0.7:8080/in?a=b"},
                               {"prod/audit", "https://audit.example"}};

} // namespace

TEST_CASE("places of Services are flags, a list, or a list in the file",
          "[runtime][config][service]") {
  const std::string shop = "prod/shop=http://10.0.0.7:8080/in?a=b";
  const std::string audit = "prod/audit=https://audit.example";
  CHECK(services_of({})->empty());
  CHECK(*services_of({"--service", shop, "--service", audit}) == both);
  CHECK(*services_of({"--service", shop + ", " + audit}) == both);
  CHECK(services_of({"--service", shop, "--service", shop})->size() == 1);
  tests::temp_dir dir;
  std::string file{dir / "eventd.yaml"};
  std::ofstream{file} << "service:\n- " << shop << "\n- " << audit << '\n';
  CHECK(*services_of({"--config", file}) == both);
}

TEST_CASE("a place of a Service that cannot be used is refused by its flag",
          "[runtime][config][service]") {
  for (const auto* text :
       {"", "shop", "shop=http://a", "prod/shop", "prod/=http://a",
        "/shop=http://a", "Prod/shop=http://a", "a/b/c=http://a", "prod/shop=",
        "prod/shop=a:80", "prod/shop=ftp://a", "prod/shop=http://me@a"}) {
    INFO(text);
    auto x = services_of({"--service", text});
    REQUIRE(x.has_error());
    CHECK(x.error().field == "service");
    CHECK(x.error().detail.starts_with("--service: "));
  }
  auto twice = services_of(
    {"--service", "a/b=http://one", "--service", "a/b=http://two"});
  REQUIRE(twice.has_error());
  CHECK(twice.error().detail.find("http://one") != std::string::npos);
}
