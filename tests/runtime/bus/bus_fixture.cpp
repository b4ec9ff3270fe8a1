// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/runtime/bus/bus_fixture.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

namespace eventd::tests {

namespace {

caf::behavior scripted_group(std::shared_ptr<fake_group> script) {
  return {[script](atom::call, const actors::group_request& x)
            -> caf::result<actors::group_answer> {
    std::lock_guard guard{script->mutex};
    script->requests.push_back(x);
    if (script->answers.empty())
      return to_caf(failure{ec::not_leader, "it does not run"});
    auto answer = std::move(script->answers.front());
    script->answers.pop_front();
    return to_caf(std::move(answer));
  }};
}

} // namespace

runtime::task<> fake_downstream::wait_for_room() {
  is_waited_for = true;
  auto& event = changed;
  while (open && !room)
    co_await event.wait();
}

bus_fixture::bus_fixture() {
  shared.wiring.directory = spawn_directory(system, channel);
  shared.wiring.store = spawn_store(system, objects);
  shared.wiring.groups
    = caf::actor_cast<actors::group_actor>(system.spawn(scripted_group, group));
  bus.start();
  run_until([this] { return bus.known("prod/orders") != nullptr; });
}

bus_fixture::~bus_fixture() {
  bus.close();
  context.poll();
  end(channel);
  caf::anon_send_exit(shared.wiring.store, caf::exit_reason::user_shutdown);
}

void bus_fixture::run_until(const std::function<bool()>& is_done) {
  auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{30};
  while (!is_done() && std::chrono::steady_clock::now() < deadline)
    context.run_one_for(std::chrono::milliseconds{5});
  REQUIRE(is_done());
}

result<actors::append_result> bus_fixture::publish(const std::string& id,
                                                   const std::string& to) {
  auto json
    = R"({"specversion":"1.0","source":"/s","type":"t","id":")" + id + "\"}";
  return run(bus.publish(to, json));
}

} // namespace eventd::tests
