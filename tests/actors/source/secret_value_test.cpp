// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/secret_value.hpp"

#include <catch2/catch_test_macros.hpp>

#include "storage/model/base64.hpp"

namespace eventd::actors {

TEST_CASE("a value of a Secret is read without the line end after it",
          "[source][secret_value]") {
  source_context in;
  in.find = [](const reference& x) -> std::optional<json::object> {
    if (x.api_version != "v1" || x.kind != "Secret"
        || x.namespace_name != "prod" || x.name != "github")
      return {};
    return json::object{{"data",
                         {{"plain", to_base64("hush")},
                          {"echoed", to_base64(" hu\nsh \r\n")},
                          {"empty", ""},
                          {"ended", to_base64("\n")},
                          {"wrong", "?"}}}};
  };
  CHECK(*secret_value(in, "prod", {"github", "plain"}) == "hush");
  CHECK(*secret_value(in, "prod", {"github", "echoed"}) == " hu\nsh ");
  for (const auto& [space, key] :
       {std::pair<const char*, secret_key>{"test", {"github", "plain"}},
        {"prod", {"other", "plain"}},
        {"prod", {"github", "none"}},
        {"prod", {"github", "empty"}},
        {"prod", {"github", "ended"}},
        {"prod", {"github", "wrong"}}}) {
    INFO(space << ' ' << key.name << ' ' << key.key);
    auto value = secret_value(in, space, key);
    REQUIRE_FALSE(value.has_value());
    CHECK(value.error().reason == "SecretNotFound");
  }
}

} // namespace eventd::actors
