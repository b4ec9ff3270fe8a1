// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::tests {

/// Holds one stored object, and carries out requests on it.
class stored_world {
public:
  explicit stored_world(const actors::resource_kind& of
                        = actors::kind_of(actors::kind_role::subscription))
    : kind(of) {}

  /// Carries out a request. A refused one changes nothing.
  result<actors::edit> ask(actors::object_request request) {
    auto wanted = actors::prepare(kind, std::move(request), "u-1");
    if (!wanted)
      return wanted.error();
    actors::stored_document current{document ? &*document : nullptr, version};
    auto made = actors::plan(kind, *wanted, current, "u-1", now_ms);
    if (made && made->action != actors::edit_action::none) {
      document = made->document;
      ++version;
      now_ms += 1'000;
    }
    if (made && made->action == actors::edit_action::remove)
      document.reset();
    return made;
  }

  /// Returns a patch for `audit` in `prod`. `manager` may be empty.
  static actors::object_request patch(actors::patch_kind how, std::string body,
                                      std::string manager = "") {
    actors::object_request made;
    made.verb = actors::object_verb::patch;
    made.namespace_name = "prod";
    made.name = "audit";
    made.patch = how;
    made.body = std::move(body);
    made.field_manager = std::move(manager);
    return made;
  }
  static actors::object_request patch(actors::patch_kind how,
                                      const actors::json::object& body,
                                      std::string manager = "") {
    return patch(how, actors::json::serialize(body), std::move(manager));
  }
  static actors::object_request with(actors::object_verb verb,
                                     const actors::json::object& body = {},
                                     std::string manager = "") {
    auto made = patch({}, body, std::move(manager));
    made.verb = verb;
    return made;
  }

  /// Returns the string at this path, or else its JSON.
  std::string at(std::string_view path) const {
    REQUIRE(document);
    auto* x = actors::find_path(*document, path);
    if (!x)
      return "";
    return x->is_string() ? std::string{x->get_string()}
                          : actors::json::serialize(*x);
  }

  const actors::resource_kind& kind;
  std::optional<actors::json::object> document; ///< None if it does not exist.
  uint64_t version = 6;
  int64_t now_ms = 1'000;
};

/// Checks that the request was carried out.
inline void check_done(const result<actors::edit>& x,
                       actors::edit_action action = actors::edit_action::put) {
  INFO((x ? "" : x.error().detail));
  REQUIRE(x.has_value());
  CHECK(x->action == action);
}

} // namespace eventd::tests
