// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/apiserver/watch_reader.hpp"
#include "actors/source/event_text.hpp"

/// Stands in for SOURCE and the API in tests of one reader.
namespace eventd::tests {

inline actors::watch_order pods_in_shop() {
  actors::watch_order made;
  made.reader = "v1/Pod shop";
  made.access.api.url = "http://api";
  made.access.account = "the ServiceAccount watcher";
  made.pattern.form = actors::event_form::reference;
  made.pattern.source = "http://api";
  made.pattern.api_version = "v1";
  made.pattern.kind = "Pod";
  made.namespace_name = "shop";
  return made;
}

/// Returns a pod as the API sends it. Its uid is its name with `-uid`.
inline std::string pod(const std::string& name, int version,
                       const std::string& space = "shop") {
  return R"({"metadata":{"name":")" + name + R"(","namespace":")" + space
         + R"(","uid":")" + name + R"(-uid","resourceVersion":")"
         + std::to_string(version) + "\"}}";
}

inline std::string change(const std::string& type, const std::string& object) {
  return R"({"type":")" + type + R"(","object":)" + object + "}\n";
}

inline std::string bookmark(int version) {
  return change("BOOKMARK", R"({"metadata":{"resourceVersion":")"
                              + std::to_string(version) + "\"}}");
}

inline std::string page(int version, const std::vector<std::string>& objects,
                        const std::string& next = "") {
  std::string items;
  for (const auto& x : objects)
    items += (items.empty() ? "" : ",") + x;
  return R"({"metadata":{"resourceVersion":")" + std::to_string(version)
         + R"(","continue":")" + next + R"("},"items":[)" + items + "]}";
}

struct watch_world {
  static constexpr auto pods_of_core
    = R"({"resources":[{"name":"pods/status","kind":"Pod"},
                       {"name":"pods","kind":"Pod","namespaced":true,
                        "verbs":["list","watch"]}]})";

  explicit watch_world(actors::watch_order x = pods_in_shop())
    : order(std::make_shared<const actors::watch_order>(std::move(x))) {
    begin();
  }

  /// The reader begins from its marks, as after a restart.
  void begin() {
    reader = std::make_unique<actors::watch_reader>(order, marks, now_ms);
    go_on();
  }

  /// Runs the reader until it sends a request to HOST, or gives up.
  void go_on() {
    asked.clear();
    for (;;) {
      auto step = reader->next(now_ms);
      warned += reader->take_warnings().newest;
      if (auto* sleep = std::get_if<actors::sleep_until>(&step)) {
        REQUIRE(sleep->at_ms > now_ms);
        now_ms = sleep->at_ms;
      } else if (auto* emit = std::get_if<actors::emit_events>(&step)) {
        for (const auto& x : emit->events)
          told += (told.empty() ? "" : " ")
                  + x.type.substr(x.type.rfind('.') + 1) + ' ' + x.id;
        actors::update(marks, emit->marks);
        ++stores;
      } else if (auto* why = std::get_if<actors::give_up>(&step)) {
        problem = *why;
        return;
      } else {
        auto& what = std::get<actors::host_request>(step);
        if (auto* call = std::get_if<actors::http_call>(&what)) {
          asked = call->url.substr(order->access.api.url.size());
          last = *call;
        } else {
          REQUIRE(std::holds_alternative<actors::next_piece>(what));
          asked = "more";
        }
        return;
      }
    }
  }

  void answer(std::string_view body, bool is_last = true, int status = 200) {
    actors::http_reply reply;
    reply.status = status;
    reply.body = body;
    reply.is_last = is_last;
    reader->take(std::move(reply));
    works = reader->is_at_work(); // SOURCE asks here.
    go_on();
  }

  /// Answers the reader with these pods until its watch is open.
  void begin_watch(int version, const std::vector<std::string>& objects = {}) {
    answer(pods_of_core);
    answer(page(version, objects));
    answer("", false);
    REQUIRE(asked == "more");
  }

  /// Answers that the API has the version from which the reader wants to watch.
  void confirm_version() {
    REQUIRE(asked.find("=NotOlderThan") != std::string::npos);
    answer(page(1'000'000, {}));
  }

  /// Returns the events that the reader has emitted since the last call.
  std::string take_told() { return std::exchange(told, {}); }

  std::shared_ptr<const actors::watch_order> order;
  actors::source_marks marks;
  int64_t now_ms = 1'700'000'000'000;
  std::unique_ptr<actors::watch_reader> reader;
  std::string asked;      ///< Path and query, or "more".
  actors::http_call last; ///< The last call.
  std::string told;       ///< "add ID update ID"
  std::string warned;
  int stores = 0;
  bool works = false;
  actors::give_up problem;
};

} // namespace eventd::tests
