// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "tests/fixtures/actor_fixture.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::tests::source_fakes {

using namespace eventd::actors;

/// What the fakes around SOURCE have received, and how they answer.
struct source_world {
  std::vector<event_batch> stored; ///< In the channel.
  log_offset end;
  std::vector<ec> refusals;      ///< The errors for the next appends.
  bool store_and_forget = false; ///< Stores the next append, without an answer.
  std::map<std::string, std::string> cursors;
  bool refuses_cursors = false;
  std::vector<std::string> asked;     ///< URLs that were called.
  std::vector<delivery_request> sent; ///< The deliveries to a URL.
  std::vector<int32_t> statuses;      ///< For the next deliveries, then 202.
  std::deque<inbox_page> pages;       ///< For the next pulls, then a failure.
  /// If set, it returns the status for an id instead of 202, or 0 to hang.
  std::function<int32_t(std::string_view)> status_of;
  std::vector<caf::typed_response_promise<delivery_outcome>> hanging;
  size_t pulls = 0;
  source_report report;
  int64_t now_ms = 1'000'000;
};
using world_ptr = std::shared_ptr<source_world>;

inline event_batch placed(event_batch x, log_offset at) {
  x.first_offset = at;
  return x;
}

inline channel_actor::behavior_type fake_channel(channel_actor::pointer,
                                                 world_ptr w) {
  return {
    [w](atom::append, event_batch& x) -> caf::result<append_result> {
      if (!w->refusals.empty()) {
        auto why = w->refusals.front();
        w->refusals.erase(w->refusals.begin());
        return to_caf(failure{why, "as the test wants it"});
      }
      append_result made{w->end, static_cast<uint32_t>(x.size()), 0};
      w->stored.push_back(placed(x, w->end));
      w->end = w->end + x.size();
      if (std::exchange(w->store_and_forget, false))
        return to_caf(failure{ec::timeout, "nobody knows"});
      return made;
    },
    [](atom::append, const joined_append&) {
      return std::vector<append_result>{};
    },
    [w](atom::read, const read_request& x) {
      read_result made;
      for (const auto& batch : w->stored)
        if (batch.first_offset >= x.from)
          made.batches.push_back(batch);
      made.next = made.end = w->end;
      return made;
    },
    [](atom::locate, log_time) { return log_offset{}; },
    [w](atom::await, const await_request&) { return w->end; },
    [w](atom::status) {
      channel_status made;
      made.info.epoch = incarnation{7};
      made.end = w->end;
      return made;
    },
    [](atom::configure, const channel_settings&) {},
  };
}

inline directory_actor::behavior_type fake_directory(directory_actor::pointer,
                                                     channel_actor channel) {
  return {
    [channel](atom::lookup, const std::string&) { return channel; },
    [](atom::watch, const route_watcher_actor&) {},
    [](atom::announce, const channel_info&, bool) {},
    [](atom::announce, const std::string&, const channel_actor&) {},
    [](atom::withdraw, const std::string&) {},
    [](atom::consult, const caf::actor&) {},
    [](atom::route, const std::string&, const channel_actor&) {},
    [](atom::unroute, const std::string&) {},
  };
}

inline replica_actor::behavior_type fake_home(replica_actor::pointer,
                                              world_ptr w) {
  return {
    [](atom::propose, const shared_bytes&) { return proposed{}; },
    [w](atom::commit, const cursor_commit& x) -> caf::result<caf::unit_t> {
      if (w->refuses_cursors)
        return to_caf(failure{ec::overloaded, "as the test wants it"});
      w->cursors[x.subscription_uid] = x.cursor;
      return caf::unit;
    },
    [w](atom::cursor, const std::string& row) { return w->cursors[row]; },
    [](atom::confirm) { return raft_index{}; },
  };
}

inline dispatcher_actor::behavior_type fake_sink(dispatcher_actor::pointer self,
                                                 world_ptr w) {
  return {
    [self, w](atom::deliver,
              const delivery_request& x) -> caf::result<delivery_outcome> {
      w->sent.push_back(x);
      delivery_outcome made;
      made.status = w->status_of ? w->status_of(x.event[0].id()) : 202;
      if (made.status == 0)
        return w->hanging.emplace_back(
          self->make_response_promise<delivery_outcome>());
      if (!w->statuses.empty()) {
        made.status = w->statuses.front();
        w->statuses.erase(w->statuses.begin());
        made.error = "HTTP status " + std::to_string(made.status);
      }
      return made;
    }};
}

/// Answers with the number that follows the last one of the URL, or not at all.
inline host_actor::behavior_type fake_host(host_actor::pointer, world_ptr w) {
  return {
    [w](atom::call, const std::string&,
        const host_request& x) -> caf::result<host_answer> {
      if (std::holds_alternative<pull_inbox>(x)) {
        ++w->pulls;
        if (w->pages.empty())
          return to_caf(
            failure{ec::not_found, "no topic", because{"TopicNotFound"}});
        host_answer page{std::move(w->pages.front())};
        w->pages.pop_front();
        return page;
      }
      const auto& url = std::get<http_call>(x).url;
      w->asked.push_back(url);
      if (url == "http://away/")
        return to_caf(failure{ec::unreachable, "no connection to away:80"});
      return host_answer{http_reply{200, {}, url, true}};
    },
    [](atom::stop, const std::string&) {},
  };
}

inline source_watcher_actor::behavior_type
fake_watcher(source_watcher_actor::pointer, world_ptr w) {
  return {
    [w](atom::report, const source_report& report) { w->report = report; }};
}

/// Asks HOST for the next number and sends it as an event, up to a last number.
class counter : public source_reader {
public:
  counter(int from, int upto, std::string url)
    : next_(from), upto_(upto), url_(std::move(url)) {}

  source_step next(int64_t) override {
    if (next_ > upto_)
      return sleep_until{INT64_MAX / 2};
    if (!asked_) {
      http_call call;
      call.url = url_;
      return host_request{call};
    }
    asked_ = false;
    auto n = std::to_string(next_++);
    return emit_events{{{n, "/test", "test.count", {{"subject", n}}}},
                       {{"n", n}}};
  }
  void take(host_answer) override { asked_ = true; }

private:
  int next_;
  int upto_;
  std::string url_;
  bool asked_ = false;
};

inline std::shared_ptr<const source_plan>
counter_plan(int upto, const std::string& url = "http://origin/") {
  auto made = std::make_shared<source_plan>();
  made->begin = [upto, url](const source_marks& marks, int64_t) {
    auto found = marks.find("n");
    auto from = found == marks.end() ? 1 : std::stoi(found->second) + 1;
    return one_reader(std::make_unique<counter>(from, upto, url));
  };
  made->receive
    = [](const hook_request& x, const source_marks&, int64_t) -> hook_answer {
    if (x.body.empty())
      return {400, "a body is needed", {}};
    return {202, {}, {{"hook", "/test", "test.hook"}}};
  };
  return made;
}

class source_fixture : public actor_fixture {
public:
  source_fixture() {
    auto channel = system.spawn(fake_channel, world);
    wiring.directory = system.spawn(fake_directory, channel);
    wiring.home = system.spawn(fake_home, world);
    wiring.router.http = wiring.router.proxy = system.spawn(fake_sink, world);
    wiring.host = system.spawn(fake_host, world);
    wiring.watcher = system.spawn(fake_watcher, world);
    wiring.wall_ms = [this] { return world->now_ms + now_ms(); };
    // As during an upgrade. source_place_test.cpp has channels with claims.
    wiring.members = member_versions{[] {
      node_view old;
      old.member = true;
      old.protocol = 3;
      return std::vector{old};
    }};
    order.uid = "11111111-2222-3333-4444-555555555555";
    order.namespace_name = "default";
    order.name = "count";
    order.kind = "TestSource";
    order.channel = "orders";
  }
  ~source_fixture() { world->hanging.clear(); }

  source_actor start(std::shared_ptr<const source_plan> plan) {
    order.plan = std::move(plan);
    auto made = system.spawn(actors::source, wiring, order);
    run();
    advance(100);
    return made;
  }
  void end(const source_actor& x) {
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
    run();
  }

  /// Returns the ids of all events in the channel, in order.
  std::vector<std::string> ids() const {
    std::vector<std::string> made;
    for (const auto& batch : world->stored)
      for (size_t i = 0; i < batch.size(); ++i)
        made.emplace_back(batch[i].id());
    return made;
  }

  world_ptr world = std::make_shared<source_world>();
  source_wiring wiring;
  source_order order;
};

using strings = std::vector<std::string>;

} // namespace eventd::tests::source_fakes
