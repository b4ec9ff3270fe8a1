// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/topology.hpp"

#include "tests/actors/extensions/queue/messages.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

struct topology_world {
  target_ptr add(route_target x) {
    x.object = std::make_shared<stored_object>();
    x.namespace_name = "shop";
    x.uid = x.spec().name;
    auto made = std::make_shared<const route_target>(std::move(x));
    routes.replace(routes.newest(*made), made);
    return made;
  }

  target_ptr queue(const char* name, std::vector<queue_binding> bindings) {
    route_target x;
    x.queue.emplace().name = name;
    x.queue->bindings = std::move(bindings);
    x.queue->rules.dead_letter_exchange = "amq.fanout";
    return add(std::move(x));
  }

  target_ptr exchange(amqp_spec spec, exchange_type type,
                      std::optional<std::string> alternate = {}) {
    route_target x;
    x.exchange = {std::move(spec),     type, false, false, false, false,
                  std::move(alternate)};
    return add(std::move(x));
  }

  /// Each name is one letter.
  static std::string letters(const std::vector<target_ptr>& all) {
    std::string made;
    for (const auto& x : all)
      made += x->spec().name;
    std::ranges::sort(made);
    return made;
  }

  std::string route(const char* from, const char* key,
                    std::string_view headers = "") const {
    return letters(routes.route("shop", from, key, headers));
  }

  topology routes;
};

} // namespace

TEST_CASE_METHOD(topology_world, "each type of exchange gives a queue one copy",
                 "[queue]") {
  queue("a", {{"amq.direct", "k"}, {"amq.topic", "k"}, {"amq.topic", "#"}});
  queue("b", {{"amq.direct", "*"},
              {"amq.fanout", "z"},
              {"amq.match", "", tests::document(R"({"h": 1})")}});
  CHECK(route("", "a") == "a");
  CHECK(route("", "a", {"\3BCCA\0\0\0\6S\0\0\0\1b", 15}) == "ab");
  CHECK(route("amq.direct", "k") == "a");
  CHECK(route("amq.direct", "*") == "b");
  CHECK(route("amq.topic", "k") == "a");
  CHECK(route("amq.fanout", "k") == "b");
  CHECK(route("amq.match", "", "\1hb\1") == "b");
  CHECK(route("amq.match", "", "\1hb\2") == "");
  CHECK(route("missing", "a") == "");
  CHECK(routes.route("other", "amq.topic", "k", "").empty());
  queue("a", {});
  CHECK(route("amq.topic", "k") == "");
}

TEST_CASE_METHOD(topology_world,
                 "bound and alternate exchanges may form cycles", "[queue]") {
  exchange({.name = "X", .bindings = {{"Y"}}}, exchange_type::direct, "Z");
  exchange({.name = "Y", .bindings = {{"X", "k"}}}, exchange_type::fanout);
  exchange({.name = "Z"}, exchange_type::direct, "X");
  queue("a", {{"Y"}});
  queue("b", {{"Z", "k"}, {"Z", "other"}});
  CHECK(route("X", "k") == "XYa");
  CHECK(route("X", "other") == "XZb");
  CHECK(route("X", "none") == "XZ");
}

TEST_CASE_METHOD(topology_world, "bindings follow the type of their exchange",
                 "[queue]") {
  queue("a", {{"X", "*"}});
  exchange({.name = "X"}, exchange_type::direct);
  CHECK(route("X", "k") == "X");
  exchange({.name = "X"}, exchange_type::topic);
  CHECK(route("X", "k") == "Xa");
}

TEST_CASE_METHOD(topology_world, "a queue knows the exchanges that feed it",
                 "[queue]") {
  exchange({.name = "W", .bindings = {{"X"}}}, exchange_type::direct);
  exchange({.name = "X", .bindings = {{"W"}}}, exchange_type::direct, "Y");
  exchange({.name = "Y"}, exchange_type::direct, "amq.fanout");
  exchange({.name = "Z", .bindings = {{"Y"}}}, exchange_type::direct, "a");
  auto upstream = [this, own = queue("a", {{"amq.fanout"}, {"missing"}})] {
    auto all = routes.upstream_of(own);
    return letters({all.begin(), all.end()});
  };
  CHECK(upstream() == "WXY");
  exchange({.name = "X"}, exchange_type::direct);
  CHECK(upstream() == "Y");
}

TEST_CASE_METHOD(topology_world, "only a rejected message returns to its queue",
                 "[queue]") {
  auto own = queue("a", {{"amq.fanout"}});
  queue("b", {{"amq.fanout"}});
  for (auto [why, wanted] : {std::pair{death_reason::rejected, "ab"},
                             {death_reason::expired, "b"}}) {
    auto x = dead_letter_of(tests::amqp_message(0)[0], own->queue.value(), why,
                            0, 1);
    CHECK(letters(routes.route_dead_letter(*own, x[0])) == wanted);
  }
}

TEST_CASE_METHOD(topology_world,
                 "an auto-delete exchange goes with its last binding",
                 "[queue]") {
  auto x = exchange({.name = "X", .auto_deletes = true}, exchange_type::direct);
  exchange({.name = "Y"}, exchange_type::direct);
  CHECK(routes.abandoned().empty());
  queue("a", {{"X", "1"}, {"X", "2"}, {"Y"}});
  auto last = queue("a", {{"X", "2"}});
  CHECK(routes.abandoned().empty());
  routes.replace(last, nullptr);
  CHECK(letters(routes.abandoned()) == "X");
  routes.replace(x, nullptr);
  CHECK(routes.abandoned().empty());
}

TEST_CASE_METHOD(topology_world,
                 "an auto-delete exchange waits for the client of a lost queue",
                 "[queue]") {
  exchange({.name = "X", .auto_deletes = true}, exchange_type::direct);
  exchange({.name = "Y", .auto_deletes = true}, exchange_type::direct);
  auto old = queue("a", {{"X"}, {"Y"}});
  auto lost = std::make_shared<route_target>(*old);
  lost->loss = std::make_shared<std::atomic<bool>>(true);
  routes.replace(old, lost);
  routes.replace(lost, nullptr);
  routes.pass_time(rebind_wait_ms - 1);
  CHECK(routes.abandoned().empty());
  queue("b", {{"Y"}});
  routes.pass_time(1);
  CHECK(letters(routes.abandoned()) == "X");
}

} // namespace eventd::actors
