// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

#include "actors/group/group_batch.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

namespace eventd::tests {

namespace {

caf::behavior scripted_group(caf::event_based_actor* self,
                             std::shared_ptr<fake_group> script) {
  auto on_request = [script](atom::call, const actors::group_request& x)
    -> caf::result<actors::group_answer> {
    std::lock_guard guard{script->mutex};
    script->requests.push_back(x);
    if (script->answers.empty())
      return to_caf(failure{ec::not_leader, "it does not run"});
    auto answer = std::move(script->answers.front());
    script->answers.pop_front();
    return to_caf(std::move(answer));
  };
  auto on_batch = [self, script](atom::call, const actors::group_batch& x) {
    auto promise = self->make_response_promise();
    std::lock_guard guard{script->mutex};
    script->batches.push_back(x.entries.size());
    if (std::exchange(script->dies, false))
      return promise.deliver(to_caf(failure{ec::actor_died}));
    if (script->pushes.empty())
      return send_singly(x, promise.source(), *self);
    actors::group_answers all;
    for (auto& one : std::exchange(script->pushes, {}))
      all.entries.emplace_back(x.entries.front().id, std::move(one), true);
    self->send(caf::actor_cast<caf::actor>(promise.source()), std::move(all));
  };
  return {on_request, on_batch};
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
  shared.wiring.groups = caf::actor_cast<actors::group_forwarder_actor>(
    system.spawn(scripted_group, group));
  bus.start();
  run_until([this] { return bus.known("prod/orders") != nullptr; });
}

bus_fixture::~bus_fixture() {
  shared.pool->stop();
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
