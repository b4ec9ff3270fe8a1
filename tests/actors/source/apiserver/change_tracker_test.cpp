// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/change_tracker.hpp"

#include "tests/actors/source/apiserver/watch_world.hpp"

/// These tests drive the tracker through its reader, as a source does.
namespace eventd::actors::tracking {

using namespace tests;

namespace {

const std::string expired = change("ERROR", R"({"code":410})");

std::string lookup_of(const std::string& name) {
  return "/api/v1/namespaces/shop/pods?fieldSelector=metadata.name%3D" + name;
}

watch_order blue_pods() {
  auto made = pods_in_shop();
  made.labels = "color=blue";
  return made;
}

/// Returns a pod whose first member has this value.
std::string pod_with(const std::string& value, const std::string& name,
                     int version) {
  return R"({"data":)" + value + ',' + pod(name, version).substr(1);
}

const std::string deep = std::string(70, '[') + std::string(70, ']');

} // namespace

TEST_CASE("a restored cluster is noticed, and compared with what was known",
          "[source][apiserver][tracker]") {
  watch_world x;
  x.begin_watch(1'000, {pod("a", 5), pod("b", 900), pod("c", 901)});
  x.answer("");
  CHECK(x.asked
        == "/api/v1/namespaces/shop/pods?limit=1&resourceVersionMatch="
           "NotOlderThan&resourceVersion=1000");
  SECTION("Kubernetes refuses") {
    x.answer(R"({"message":"Timeout: Too large resource version"})", true, 504);
  }
  SECTION("eventd shows an older version") {
    x.answer(page(20, {}));
  }
  x.answer(page(20, {pod("a", 5)}, "next"));
  CHECK(x.warned.find("from version 1000 to 20") != std::string::npos);
  // A crash in the middle loses and repeats nothing.
  x.begin();
  x.answer(watch_world::pods_of_core);
  x.answer(page(21, {pod("a", 5), pod("b", 6), pod("d", 21)}));
  CHECK(x.take_told()
        == "update a-uid.5.ref update b-uid.6.ref add d-uid.21.ref "
           "delete c-uid.deleted.ref");
  CHECK(x.asked.find("Bookmarks=true&resourceVersion=21&") != x.asked.npos);
}

TEST_CASE("an older version on another node of eventd is no restore",
          "[source][apiserver][tracker]") {
  auto order = pods_in_shop();
  order.is_own_api = true;
  watch_world x{order};
  x.begin_watch(1'000, {pod("a", 5), pod("b", 900)});
  x.answer("");
  x.answer(page(990, {}));
  x.answer(page(990, {pod("a", 5), pod("b", 900)}));
  CHECK(x.warned == "");
  CHECK(x.take_told() == "");
  CHECK(x.asked.find("Bookmarks=true&resourceVersion=990&") != x.asked.npos);
}

TEST_CASE("an object that only leaves the selection is not deleted",
          "[source][apiserver][tracker]") {
  watch_world x{blue_pods()};
  x.begin_watch(10, {pod("a", 5), pod("b", 6)});
  SECTION("in a watch") {
    x.answer(change("DELETED", pod("a", 11)) + change("DELETED", pod("b", 12)),
             false);
  }
  SECTION("in a list") {
    x.answer(expired);
    x.answer(page(12, {}));
  }
  CHECK(x.asked == lookup_of("a"));
  CHECK_FALSE(x.last.is_stream);
  x.answer(page(13, {pod("a", 11)}));
  CHECK(x.asked == lookup_of("b"));
  x.answer(page(13, {}));
  CHECK(x.take_told() == "delete b-uid.deleted.ref");
  CHECK(x.marks.size() == 1);
  CHECK(x.marks.at("v1/Pod shop").starts_with("12 "));
}

TEST_CASE("changes wait in their order while a deletion is looked up",
          "[source][apiserver][tracker]") {
  watch_world x{blue_pods()};
  x.begin_watch(10, {pod("a", 5)});
  x.answer(change("DELETED", pod("a", 11)) + change("ADDED", pod("b", 12)),
           false);
  SECTION("until the answer") {
    x.answer(page(12, {}));
    CHECK(x.take_told() == "delete a-uid.deleted.ref add b-uid.12.ref");
    CHECK(x.asked == "more");
  }
  SECTION("and come again after a refusal") {
    x.answer("", true, 500);
    CHECK(x.problem.reason == "ApiServerFailed");
    CHECK(x.marks.at("v1/Pod shop").starts_with("10 "));
  }
}

TEST_CASE("an object with another owner is not deleted",
          "[source][apiserver][tracker]") {
  auto order = pods_in_shop();
  order.owner.kind = "Job";
  watch_world x{order};
  x.marks = {{"v1/Pod shop", "10 0"}, {"v1/Pod shop/a", "a-uid"}};
  x.begin();
  x.answer(watch_world::pods_of_core);
  x.answer("", true, 410);
  x.answer(page(20, {pod("a", 5)}));
  CHECK(x.told == "");
  CHECK(x.marks.size() == 1);
}

TEST_CASE("an object that cannot be read costs only itself, and is reported",
          "[source][apiserver][tracker]") {
  auto order = pods_in_shop();
  order.pattern.form = event_form::resource;
  watch_world x{order};
  x.begin_watch(10);
  auto both = [](const std::string& value) {
    return change("ADDED", pod_with(value, "a", 11))
           + change("ADDED", pod("b", 12));
  };
  SECTION("too deep") {
    x.answer(both(deep), false);
  }
  SECTION("too large") {
    x.answer(both('"' + std::string(watch_reader::answer_bytes_max, 'a') + '"'),
             false);
  }
  SECTION("in a list") {
    x.answer(expired);
    x.answer(page(12, {pod_with(deep, "a", 11), pod("b", 12)}));
  }
  CHECK(x.take_told() == "add b-uid.12");
  CHECK(x.warned.starts_with("a change of the Pod a was skipped: it is "));
  CHECK(x.problem.reason == "");
  CHECK(x.marks.at("v1/Pod shop/a") == "a-uid");
}

TEST_CASE("a reference needs only the name of an object",
          "[source][apiserver][tracker]") {
  watch_world x;
  x.begin_watch(10);
  x.answer("nonsense\n" + change("ADDED", pod_with(deep, "a", 11)), false);
  CHECK(x.take_told() == "add a-uid.11.ref");
  CHECK(x.warned.find("was skipped") != std::string::npos);
  // An item without a name could be the one that seems to be gone.
  x.answer(expired);
  x.answer(page(20, {R"({"metadata":oops})"}));
  CHECK(x.asked == lookup_of("a"));
}

} // namespace eventd::actors::tracking
