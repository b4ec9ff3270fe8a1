// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel_sender/channel_sender.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/cluster/directory/directory.hpp"
#include "storage/model/limits.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

namespace {

/// A CHANNEL SENDER with a real DIRECTORY and the fake channel "prod/orders".
struct channel_sender_world : tests::actor_fixture {
  /// It is `ec::none` until the answer has come.
  using later = std::shared_ptr<result<delivery_outcome>>;

  const std::string url = "http://orders-kn-channel.prod.svc.cluster.local/";
  std::optional<failure> refusal; ///< The channel answers with it.
  result<void> allowed;
  bool holds = false;
  std::vector<caf::response_promise> held;
  std::vector<event_batch> stored;
  caf::actor fake = system.spawn([this](caf::event_based_actor* me) {
    return caf::behavior{
      [this, me](atom::append, const event_batch& x) {
        auto promise = me->make_response_promise();
        if (refusal) {
          promise.deliver(to_caf(*refusal));
        } else if (holds) {
          held.push_back(promise);
        } else {
          stored.push_back(x);
          promise.deliver(append_result{});
        }
      },
      [this](atom::flush) { held.at(0).deliver(append_result{}); },
      [](atom::deliver, const delivery_request&) {
        delivery_outcome over_http;
        over_http.status = 204;
        return over_http;
      }};
  });
  directory_actor names = system.spawn(directory, directory_wiring{});
  channel_sender_actor sender = spawn_channel_sender(
    system, {names,
             caf::actor_cast<dispatcher_actor>(fake),
             {"http://own"},
             [this](std::string_view, std::string_view) { return allowed; }});

  channel_sender_world() { route(fake); }

  ~channel_sender_world() {
    caf::anon_send_exit(sender, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(names, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(fake, caf::exit_reason::user_shutdown);
    run();
  }

  void route(const caf::actor& channel) {
    caf::anon_send(names, atom::route_v, std::string{"prod/orders"},
                   caf::actor_cast<channel_actor>(channel));
    run();
  }

  /// Only the actor that made a promise may deliver it.
  void answer_held() {
    caf::anon_send(fake, atom::flush_v);
    run();
  }

  template <class T, class... Ts>
  std::shared_ptr<result<T>> ask(Ts... xs) {
    auto out = std::make_shared<result<T>>(failure{ec::none});
    system.spawn([&](caf::event_based_actor* me) {
      me->request(sender, caf::infinite, xs...)
        .then([out](const T& x) { *out = x; },
              [out](const caf::error& why) { *out = from_caf(why); });
    });
    run();
    return out;
  }

  later deliver(const std::string& target, const std::string& data = {}) {
    delivery_request x;
    x.target = target;
    x.event = tests::one_event("e", data);
    return ask<delivery_outcome>(atom::deliver_v, x);
  }
};

} // namespace

TEST_CASE_METHOD(channel_sender_world,
                 "a delivery is appended if its target is a channel",
                 "[delivery]") {
  const std::vector<std::pair<std::string, int32_t>> cases{
    {url, 202},
    {url + "?a=b", 202},
    {"http://own/prod/orders", 202},
    {url + "audit", 404},
    {"http://own/prod/nothing", 404},
    {"http://own/metrics", 204},
    {"http://shop/", 204}};
  for (const auto& [target, status] : cases) {
    INFO(target);
    CHECK(deliver(target)->value().status == status);
  }
  REQUIRE(stored.size() == 3);
  CHECK(stored[0][0].find_header(hops_header)->value == "1");
  CHECK(deliver(url + "audit")->value().error.ends_with("not at /audit"));
  CHECK(deliver("http://own/prod/brokers/b")->value().body
        == "there is no broker prod/b");
}

TEST_CASE_METHOD(channel_sender_world,
                 "a channel's refusal reads as its HTTP answer would",
                 "[delivery]") {
  refusal = failure{ec::overloaded, "full"};
  auto outcome = deliver(url)->value();
  CHECK(outcome.status == 429);
  CHECK(outcome.body == "full");
  CHECK_FALSE(outcome.retry_after_ms.has_value());
  refusal = failure{ec::no_space, "full"};
  CHECK(deliver(url)->value().status == 507);
  refusal = failure{ec::shutting_down, "closing"};
  CHECK(deliver(url)->error() == ec::shutting_down);
}

TEST_CASE_METHOD(channel_sender_world,
                 "a delivery waits for a leader, but not for ever",
                 "[delivery]") {
  SECTION("there is no leader") {
    refusal = failure{ec::not_leader, "elsewhere"};
  }
  SECTION("the channel has died") {
    route(system.spawn([] {}));
  }
  auto first = deliver(url);
  advance(limits::owner_patience_ms - 1);
  CHECK(first->error() == ec::none);
  auto second = deliver(url);
  advance(limits::owner_retry_ms);
  CHECK(first->value().status == 503);
  refusal.reset();
  route(fake);
  advance(limits::owner_retry_ms);
  CHECK(second->value().status == 202);
  CHECK(stored.size() == 1);
}

TEST_CASE_METHOD(channel_sender_world,
                 "a slow channel gets only its share, until its time is over",
                 "[delivery]") {
  const std::string large(
    actors::share_of(actors::memory_pool::channel_deliveries) / 4, 'x');
  holds = true;
  auto first = deliver(url, large);
  CHECK(deliver(url, large)->error() == ec::overloaded);
  holds = false;
  CHECK(deliver("http://own/prod/orders", large)->value().status == 202);
  advance(limits::ask_timeout_s * 1'000 - 1);
  CHECK(first->error() == ec::none);
  advance(1'000);
  CHECK(first->value().status == 503);
  answer_held(); // It comes too late.
  CHECK(deliver(url, large)->value().status == 202);
}

TEST_CASE_METHOD(channel_sender_world,
                 "a delivery that is not allowed reaches no channel",
                 "[delivery]") {
  allowed = failure{ec::forbidden, "no role"};
  auto outcome = deliver(url)->value();
  CHECK(outcome.status == 0);
  CHECK(outcome.error == "no role; so there is no answer");
  allowed = failure{ec::overloaded, "not known yet"};
  CHECK(deliver(url)->error() == ec::overloaded);
  CHECK(stored.empty());
}

TEST_CASE_METHOD(channel_sender_world,
                 "a stop refuses new deliveries and waits for the open ones",
                 "[delivery]") {
  holds = true;
  auto open = deliver(url);
  auto stopped = ask<bool>(atom::stop_v);
  CHECK(deliver(url)->error() == ec::shutting_down);
  CHECK(stopped->error() == ec::none);
  SECTION("the channel answers") {
    answer_held();
    CHECK(open->value().status == 202);
  }
  SECTION("the node ends") {
    caf::anon_send_exit(sender, caf::exit_reason::user_shutdown);
    run();
    CHECK(open->error() == ec::shutting_down);
  }
  CHECK(stopped->has_value());
}

} // namespace eventd::actors
