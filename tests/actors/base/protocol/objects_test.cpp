// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/objects.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/text/named_fields.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

object_request everything() {
  object_request x;
  x.verb = object_verb::remove;
  x.group = "g";
  x.version = "v1";
  x.plural = "things";
  x.namespace_name = "ns";
  x.name = "a";
  x.subresource = "status";
  x.body = "{\"a\":\"\\u0000\"}";
  x.patch = patch_kind::strategic;
  x.field_manager = "me";
  x.force = true;
  x.dry_run = true;
  x.validation = field_validation::ignore;
  x.dependents = propagation::orphan;
  x.uid = "u";
  x.version_wanted = "7";
  return x;
}

} // namespace

TEST_CASE("a change reaches another node as it was", "[protocol][objects]") {
  for (const auto& x : {object_request{}, everything()}) {
    forwarded_change read;
    REQUIRE(from_fields(to_fields(forwarded_change{x}), read));
    CHECK(read.request == x);
  }
  object_response answer{true, true, "{}", 7, {"one", "two"}};
  object_response read;
  REQUIRE(from_fields(to_fields(answer), read));
  CHECK(read == answer);
}

TEST_CASE("fields of a newer node are passed over, its words are refused",
          "[protocol][objects]") {
  auto text = to_fields(forwarded_change{everything()});
  storage::put_string(text, "colour");
  storage::put_string(text, "red");
  forwarded_change read;
  REQUIRE(parse_fields(text, read).has_value());
  CHECK(read.request == everything());
  storage::put_string(text, "verb");
  storage::put_string(text, "9");
  CHECK(parse_fields(text, read).error() == ec::invalid_request);
  text.pop_back();
  CHECK(parse_fields(text, read).error() == ec::invalid_request);
}

} // namespace eventd::actors
