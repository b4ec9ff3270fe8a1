// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/audited_changes.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("the audit log tells a lifted protection from a label", "[audit]") {
  CHECK(describe_changes("{}", R"({"metadata":{"labels":{"a":"b"}}})").empty());
  CHECK(describe_changes(
          R"({"metadata":{"annotations":{"eventd.dev/protect":"true"}}})", "{}")
        == R"([{"what":"protection","field":"eventd.dev/protect",)"
           R"("old":"true","new":null}])");
}

TEST_CASE("the audit log has no filter, and of a URL only the server",
          "[audit]") {
  auto text = describe_changes("", R"({"spec": {
    "filter": {"attributes": {"subject": "hidden"}},
    "subscriber": {"uri": "https://jo:hidden@shop.test/hidden?key=hidden"},
    "reply": {"ref": {"name": "out"}, "uri": "/hidden"}}})");
  CHECK(text.contains("spec.filter"));
  CHECK(text.contains("shop.test"));
  CHECK_FALSE(text.contains("hidden"));
}

} // namespace eventd::runtime::access
