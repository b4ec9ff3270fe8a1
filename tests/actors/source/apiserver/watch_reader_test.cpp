// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/watch_reader.hpp"

#include "tests/actors/source/apiserver/watch_world.hpp"

namespace eventd::actors {

using namespace tests;

namespace {

constexpr auto gone
  = R"({"kind":"Status","code":410,"reason":"Expired","message":"too old"})";

const std::string watch_from
  = "/api/v1/namespaces/shop/pods?watch=true&allowWatchBookmarks=true"
    "&resourceVersion=";

} // namespace

TEST_CASE(
  "a reader asks for the name of its kind, lists, and watches from there",
  "[source][apiserver][lane]") {
  watch_world x;
  CHECK(x.asked == "/api/v1");
  x.answer(watch_world::pods_of_core);
  CHECK(x.asked == "/api/v1/namespaces/shop/pods?limit=500");
  x.answer(page(10, {pod("a", 5)}));
  CHECK(x.asked == watch_from + "10&timeoutSeconds=120");
  // Its position is stored before anything has happened.
  CHECK(x.marks.at("v1/Pod shop").starts_with("10 "));
  CHECK(x.told.empty());
  CHECK_FALSE(x.works);
  x.answer("", false);
  CHECK(x.works);
  x.answer(change("ADDED", pod("b", 11)) + change("MODIFIED", pod("a", 12)),
           false);
  x.answer(change("DELETED", pod("b", 13)), false);
  CHECK(x.take_told()
        == "add b-uid.11.ref update a-uid.12.ref "
           "delete b-uid.deleted.ref");
  x.begin();
  x.answer(watch_world::pods_of_core);
  x.confirm_version();
  CHECK(x.asked == watch_from + "13&timeoutSeconds=120");
}

TEST_CASE("changes are read however the server cuts them",
          "[source][apiserver][lane]") {
  auto text = change("ADDED", pod("b", 11)) + bookmark(12) + "\n"
              + change("DELETED", pod("b", 13));
  for (size_t size = 1; size < text.size(); size += 7) {
    watch_world x;
    x.begin_watch(10);
    for (size_t i = 0; i < text.size(); i += size)
      x.answer(text.substr(i, size), false);
    CHECK(x.take_told() == "add b-uid.11.ref delete b-uid.deleted.ref");
    CHECK(x.problem.reason.empty());
  }
}

TEST_CASE("a watch that ends goes on, but not in a hurry",
          "[source][apiserver][lane]") {
  watch_world x;
  x.begin_watch(10);
  auto begun = x.now_ms;
  // The last line was cut off, so it comes again.
  x.answer(change("ADDED", pod("b", 11))
           + change("ADDED", pod("c", 12)).substr(0, 20));
  CHECK(x.take_told() == "add b-uid.11.ref");
  x.confirm_version();
  CHECK(x.asked == watch_from + "11&timeoutSeconds=120");
  CHECK(x.now_ms == begun + 1'000);
}

TEST_CASE("after a 410 all is listed, and only what was missed is sent",
          "[source][apiserver][lane]") {
  struct row {
    const char* how;
    std::string text;
    int status;
  };
  for (const auto& [how, text, status] : std::vector<row>{
         {"an event", change("ERROR", gone), 200},
         {"a status", gone, 410},
         {"a version to come",
          R"({"code":504,"message":"Timeout: Too large resource version: 9"})",
          504}}) {
    INFO(how);
    watch_world x;
    x.begin_watch(10, {pod("a", 5), pod("b", 6), pod("c", 7)});
    x.answer(bookmark(10)); // Ends, so that the next answer has a status.
    x.confirm_version();
    x.answer(text, true, status);
    CHECK(x.asked == "/api/v1/namespaces/shop/pods?limit=500");
    x.answer(page(20, {pod("a", 5), pod("b", 15)}, "next/page"));
    CHECK(x.asked
          == "/api/v1/namespaces/shop/pods?limit=500&continue=next%2Fpage");
    CHECK(x.take_told() == "update b-uid.15.ref");
    x.answer(page(20, {pod("d", 16)}));
    CHECK(x.take_told() == "add d-uid.16.ref delete c-uid.deleted.ref");
    CHECK(x.asked == watch_from + "20&timeoutSeconds=120");
  }
}

TEST_CASE("a list whose next page has expired begins again and repeats nothing",
          "[source][apiserver][lane]") {
  watch_world x;
  x.begin_watch(10, {pod("a", 5)});
  x.answer(change("ERROR", gone));
  x.answer(page(20, {pod("a", 5), pod("b", 15)}, "next"));
  x.answer(gone, true, 410);
  CHECK(x.asked == "/api/v1/namespaces/shop/pods?limit=500");
  SECTION("in the same reader") {}
  SECTION("after a restart") {
    x.begin();
    x.answer(watch_world::pods_of_core);
    x.answer(gone, true, 410);
  }
  x.answer(page(30, {pod("a", 25), pod("b", 15), pod("c", 12)}));
  CHECK(x.take_told()
        == "add b-uid.15.ref update a-uid.25.ref add c-uid.12.ref");
}

TEST_CASE("a crash between two portions loses none of many removals",
          "[source][apiserver][lane]") {
  std::vector<std::string> many;
  for (int i = 10'000; i < 11'200; ++i)
    many.push_back(pod(std::to_string(i), 5));
  watch_world x;
  x.begin_watch(10);
  for (const auto& one : many)
    x.answer(change("ADDED", one), false);
  x.answer(change("ERROR", gone));
  x.take_told();
  x.reader->take(http_reply{200, {}, page(20, {})});
  auto first = std::get<emit_events>(x.reader->next(x.now_ms));
  CHECK(first.events.size() == emitted_events_max);
  update(x.marks, first.marks);
  x.begin();
  x.answer(watch_world::pods_of_core);
  x.answer(gone, true, 410);
  x.answer(page(20, {}));
  auto rest = x.take_told();
  CHECK(rest.starts_with("delete 11000-uid.deleted.ref "));
  CHECK(rest.ends_with(" delete 11199-uid.deleted.ref"));
}

TEST_CASE("a page that is too long is asked for in smaller ones",
          "[source][apiserver][lane]") {
  watch_world x;
  x.answer(watch_world::pods_of_core);
  std::string much(watch_reader::answer_bytes_max, ' ');
  for (const auto* limit : {"62", "7", "1"}) {
    x.answer("{", false);
    x.answer(much, false);
    CHECK(x.asked
          == "/api/v1/namespaces/shop/pods?limit=" + std::string{limit});
  }
  x.answer(page(10, {pod("a", 5)}));
  CHECK(x.asked == watch_from + "10&timeoutSeconds=120");
}

TEST_CASE("another cluster behind the same address is watched from its begin",
          "[source][apiserver][lane]") {
  watch_world x;
  x.begin_watch(1'000, {pod("a", 500)});
  x.answer(change("ERROR", gone));
  x.answer(page(20, {pod("b", 15)}));
  CHECK(x.told == "add b-uid.15.ref delete a-uid.deleted.ref");
  CHECK(x.asked == watch_from + "20&timeoutSeconds=120");
  CHECK_FALSE(x.marks.contains("v1/Pod shop/a"));
}

TEST_CASE("a watch that is cut is no failure, unless it gets nowhere",
          "[source][apiserver][lane]") {
  const failure cut{ec::unreachable, "the answer was cut off"};
  watch_world x;
  x.begin_watch(10);
  for (const auto* piece : {"", "", "", "", "{", "{"}) {
    x.answer(piece, false);
    REQUIRE(x.reader->recover(cut, x.now_ms));
    x.go_on();
    CHECK_FALSE(
      x.reader->recover(cut, x.now_ms)); // The server seems to be down.
    x.confirm_version();
    CHECK(x.asked == watch_from + "10&timeoutSeconds=120");
  }
  x.answer("{", false);
  CHECK_FALSE(x.reader->recover(cut, x.now_ms));
}

TEST_CASE("an API that has too many requests gets the pause that it asks for",
          "[source][apiserver][lane]") {
  watch_world x;
  SECTION("in a header") {
    x.reader->take(http_reply{429, {{"retry-after", "8"}}, "Slow down\n"});
    x.go_on();
  }
  SECTION("in a watch") {
    x.begin_watch(10);
    x.answer(change("ERROR", R"({"code":429,"message":"Slow down",)"
                             R"("details":{"retryAfterSeconds":8}})"));
  }
  CHECK(x.problem.reason == "RateLimited");
  CHECK(x.problem.message.ends_with(": Slow down"));
  CHECK(x.problem.pause_ms == 8'000);
}

TEST_CASE("a refusal names the ServiceAccount and what it may not do",
          "[source][apiserver][lane]") {
  watch_world x;
  x.answer(watch_world::pods_of_core);
  SECTION("403") {
    x.answer(R"({"code":403,"message":"no"})", true, 403);
    CHECK(x.problem.reason == "Forbidden");
    CHECK(x.problem.message
          == "the ServiceAccount watcher may not list pods in the namespace "
             "shop: bind a Role with this verb to it (no)");
  }
  SECTION("401") {
    x.answer("", true, 401);
    CHECK(x.problem.reason == "Unauthorized");
    CHECK(x.problem.message
          == "http://api does not accept the token of the ServiceAccount "
             "watcher, which wants to list pods");
  }
  SECTION("403 of a watch") {
    x.answer(page(10, {}));
    x.answer("{}", true, 403);
    CHECK(x.problem.message.starts_with(
      "the ServiceAccount watcher may not watch pods in"));
  }
  CHECK_FALSE(x.problem.is_final);
}

TEST_CASE("a quiet watch stores its position now and then",
          "[source][apiserver][lane]") {
  watch_world x;
  x.begin_watch(10);
  auto stores = x.stores;
  for (int i = 1; i <= 10; ++i) {
    x.now_ms += 60'000;
    x.answer(bookmark(10 + i), false);
  }
  CHECK(x.stores == stores + 2);
  CHECK(x.marks.at("v1/Pod shop").starts_with("20 "));
}

TEST_CASE("Events that are there already are sent, and removals are not",
          "[source][apiserver][lane]") {
  auto order = pods_in_shop();
  order.pattern.form = event_form::kubernetes_event;
  order.sends_existing = true;
  watch_world x{order};
  x.answer(watch_world::pods_of_core);
  x.answer(page(10, {pod("a", 5)}));
  CHECK(x.take_told() == "event a-uid");
  x.answer(change("DELETED", pod("a", 11)) + change("ADDED", pod("b", 12)),
           false);
  CHECK(x.take_told() == "event b-uid");
  x.answer(change("ERROR", gone));
  x.answer(page(20, {pod("b", 12), pod("c", 13)}));
  CHECK(x.take_told() == "event c-uid");
}

TEST_CASE("only the selected namespaces count, also those that are new",
          "[source][apiserver][lane]") {
  auto order = pods_in_shop();
  order.namespace_name.clear();
  order.namespace_labels = "team=a";
  auto spaces = [](const std::string& more = "") {
    return R"({"items":[{"metadata":{"name":"shop"}})" + more + "]}";
  };
  watch_world x{order};
  x.answer(watch_world::pods_of_core);
  CHECK(x.asked == "/api/v1/namespaces?labelSelector=team%3Da");
  x.answer(spaces());
  CHECK(x.asked == "/api/v1/pods?limit=500");
  x.answer(page(10, {pod("a", 5, "other"), pod("a", 6, "shop")}));
  CHECK(x.marks.contains("v1/Pod shop/shop/a"));
  x.answer("", false);
  x.answer(change("ADDED", pod("b", 11)) + change("ADDED", pod("c", 12, "new")),
           false);
  CHECK(x.asked == "/api/v1/namespaces?labelSelector=team%3Da");
  x.answer(spaces(R"(,{"metadata":{"name":"new"}})"));
  x.confirm_version();
  CHECK(x.asked.starts_with("/api/v1/pods?watch=true"));
  CHECK(x.asked.find("resourceVersion=11&") != std::string::npos);
  x.answer("", false);
  x.answer(change("ADDED", pod("c", 12, "new"))
             + change("ADDED", pod("d", 13, "other")),
           false);
  x.answer(spaces());
  x.confirm_version();
  x.answer(change("ADDED", pod("d", 13, "other"))
             + change("ADDED", pod("e", 14)),
           false);
  CHECK(x.take_told() == "add b-uid.11.ref add c-uid.12.ref add e-uid.14.ref");
}

} // namespace eventd::actors
