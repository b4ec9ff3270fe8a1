// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/warnings.hpp"

#include <array>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

TEST_CASE("a field whose description says so has no effect", "[warnings]") {
  static constexpr auto item_fields = std::to_array<field>({
    {"idle", &schemas::any, "Stored, but has no effect: nobody reads it."},
    {"busy", &schemas::any, "Other values have no effect."},
  });
  static constexpr schema item{value_type::object, item_fields};
  static constexpr schema items{value_type::list, {}, &item};
  static constexpr auto fields
    = std::to_array<field>({{"all", &items, "All."}});
  static constexpr schema whole{value_type::object, fields};
  resource_kind kind{};
  kind.fields = &whole;
  kind.warn
    = [](const json::object&) { return std::vector<std::string>{"own"}; };
  auto document
    = parse_document(R"({"all": [{"idle": {}, "busy": 1}, {"idle": false}]})");
  REQUIRE(document.has_value());
  std::vector<std::string> wanted{"own",
                                  "all[1].idle has no effect: nobody reads it"};
  CHECK(warnings_of(kind, *document) == wanted);
}

TEST_CASE("warnings are bounded in number and length", "[warnings]") {
  auto all
    = bounded_warnings(std::vector<std::string>(20, std::string(999, 'a')));
  REQUIRE(all.size() == 13);
  CHECK(all.front() == std::string(400, 'a') + "...");
  CHECK(all.back() == "8 more warnings");
}

} // namespace eventd::actors
