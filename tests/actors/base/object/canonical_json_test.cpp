// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/canonical_json.hpp"

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("canonical JSON sorts members, but not the items of a list",
          "[actors][object]") {
  CHECK(canonical_json(json::parse(R"({"b": [2, 1], "a": {"d": 1, "c": "x"}})"))
        == R"({"a":{"c":"x","d":1},"b":[2,1]})");
}

} // namespace eventd::actors
