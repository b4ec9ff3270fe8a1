// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/schedule.hpp"
#include "actors/control/controller/controller.hpp"
#include "storage/state/command.hpp"
#include "tests/actors/control/controller/resource_world.hpp"
#include "tests/actors/kind/manifests.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/inquiry.hpp"

/// A log and a SUPERVISOR for tests of CONTROLLER.
namespace eventd::tests {

inline const std::string orders_key
  = "channels.messaging.knative.dev/prod/orders";
inline const std::string audit_key
  = "subscriptions.messaging.knative.dev/prod/audit";

/// Returns the status and reason of a condition: "False/ChannelNotFound".
inline std::string condition_of(const boost::json::object& shown,
                                std::string_view type) {
  auto* list = actors::find_path(shown, "status.conditions");
  if (!list)
    return "none";
  for (auto& x : list->get_array()) {
    const auto& c = x.get_object();
    if (actors::string_at(c, "type") != type)
      continue;
    auto reason = std::string{actors::string_at(c, "reason")};
    return std::string{actors::string_at(c, "status")}
           + (reason.empty() ? "" : "/" + reason);
  }
  return "none";
}

/// A Subscription `prod/audit` whose uid the server gives.
inline boost::json::object audit(std::string_view more = "",
                                 std::string_view annotations = "{}") {
  auto made = subscription(more, annotations);
  made["metadata"].get_object().erase("uid");
  return made;
}

/// CONTROLLER with two shards, a log and a SUPERVISOR that are told what to do.
class resources_fixture : public actor_fixture {
public:
  world_ptr world = std::make_shared<resource_world>();
  std::shared_ptr<actors::shard_map> map
    = std::make_shared<actors::shard_map>(1, 2);
  std::shared_ptr<actors::local_actors> locals
    = std::make_shared<actors::local_actors>();
  actors::controller_actor resources;
  uint64_t uids = 0;

  resources_fixture() { start(); }

  ~resources_fixture() { stop(); }

  void start() {
    actors::controller_wiring wiring;
    for (uint64_t shard = 0; shard < 2; ++shard) {
      helpers_.push_back(system.spawn(fake_shard, world, shard));
      wiring.shards.push_back(
        caf::actor_cast<actors::shard_actor>(helpers_.back()));
      map->set(shard_id{shard}, 1);
    }
    locals->set_replicas(helpers_);
    helpers_.push_back(system.spawn(fake_supervisor, world));
    locals->set_supervisor(helpers_.back());
    wiring.supervisor
      = caf::actor_cast<actors::supervisor_self_actor>(helpers_.back());
    helpers_.push_back(
      system.spawn([](caf::event_based_actor* directory) -> caf::behavior {
        return {
          [](actors::atom::announce, const actors::channel_info&, bool) {},
          [](actors::atom::withdraw, const std::string&) {},
          // It also stands in for each channel, as an empty one.
          [directory](actors::atom::lookup, const std::string&) {
            return caf::actor_cast<actors::channel_actor>(directory);
          },
          [](actors::atom::status) { return actors::channel_status{}; },
          [](actors::atom::schedule, const event_batch&,
             const actors::schedule_request&) {
            return actors::schedule_answer{};
          },
          [](actors::atom::locate, log_time) { return log_offset{}; }};
      }));
    wiring.directory
      = caf::actor_cast<actors::directory_actor>(helpers_.back());
    wiring.map = map;
    wiring.forwarding = {map, locals, {}};
    wiring.wall_ms = [this] { return now_ms(); };
    wiring.note = [w = world](const std::string& x) { w->notes.push_back(x); };
    wiring.new_uid = [this] { return "uid-" + std::to_string(++uids); };
    resources = system.spawn(actors::controller, std::move(wiring));
    run();
  }

  /// Ends the actors, as a crash would; the world stays.
  void stop() {
    self->send_exit(caf::actor_cast<caf::actor>(resources),
                    caf::exit_reason::kill);
    for (auto& x : helpers_)
      self->send_exit(x, caf::exit_reason::kill);
    helpers_.clear();
    locals->clear();
    world->watchers.clear();
    run();
    world->running.clear();
    world->followed.clear();
    world->steps.clear();
  }

  void restart() {
    stop();
    start();
  }

  result<boost::json::object> ask(actors::resource_request request) {
    return await_answer(actors::atom::resource_v, std::move(request));
  }

  result<boost::json::object> pause(const std::string& name, bool paused) {
    return await_answer(actors::atom::pause_v, std::string{"prod"}, name,
                        paused);
  }

  static actors::resource_request
  request(actors::resource_verb verb, const std::string& plural,
          const std::string& name = {}, const boost::json::object& body = {}) {
    actors::resource_request made;
    made.verb = verb;
    made.group = "messaging.knative.dev";
    made.version = "v1";
    made.plural = plural;
    made.namespace_name = "prod";
    made.name = name;
    made.body = boost::json::serialize(body);
    return made;
  }

  boost::json::object show(const std::string& plural, const std::string& name) {
    auto shown = ask(request(actors::resource_verb::get, plural, name));
    REQUIRE(shown.has_value());
    return *shown;
  }

  std::string ready(const std::string& plural, const std::string& name) {
    return condition_of(show(plural, name), "Ready");
  }

  /// Applies a manifest, and returns the stored object.
  boost::json::object made(const boost::json::object& body) {
    auto plural = actors::string_at(body, "kind") == "Channel"
                    ? "channels"
                    : "subscriptions";
    auto answer = ask(request(actors::resource_verb::apply, plural, "", body));
    REQUIRE(answer.has_value());
    return *answer;
  }

  auto removed(const std::string& plural, const std::string& name) {
    return ask(request(actors::resource_verb::remove, plural, name));
  }

private:
  /// Time passes only while the answer is outstanding.
  template <class... Ts>
  result<boost::json::object> await_answer(Ts... xs) {
    auto x = inquire<actors::resource_response>(system, resources, xs...);
    run();
    for (int ticks = 0; !x.answered() && ticks < 100; ++ticks)
      advance(actors::controller_tick_ms);
    REQUIRE(x.answered());
    if (x.code() != ec::none)
      return x.answer().error();
    return boost::json::parse(x.value().body).get_object();
  }

  std::vector<caf::actor> helpers_;
};

} // namespace eventd::tests
