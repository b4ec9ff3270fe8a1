// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/delivery_switch.hpp"

#include <functional>
#include <string>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "storage/model/assert.hpp"

namespace eventd::runtime {

namespace {

class delivery_switch final : public caf::monitorable_actor {
public:
  delivery_switch(caf::actor_config& config,
                  std::vector<actors::dispatcher_actor> dispatchers)
    : caf::monitorable_actor(config), dispatchers_(std::move(dispatchers)) {}

  const char* name() const override { return "eventd.delivery-switch"; }

  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* host) override {
    const auto& content = what->content();
    // Anything else is a system message, which dispatchers ignore too.
    if (!content
           .match_elements<actors::atom::deliver, actors::delivery_request>())
      return;
    const auto& url = content.get_as<actors::delivery_request>(1).target;
    auto index = std::hash<std::string>{}(url) % dispatchers_.size();
    dispatchers_[index]->enqueue(std::move(what), host);
  }

private:
  const std::vector<actors::dispatcher_actor> dispatchers_;
};

} // namespace

actors::dispatcher_actor
make_delivery_switch(caf::actor_system& system,
                     std::vector<actors::dispatcher_actor> dispatchers) {
  EVENTD_ASSERT(!dispatchers.empty());
  if (dispatchers.size() == 1)
    return dispatchers.front();
  caf::actor_config config;
  return caf::make_actor<delivery_switch, actors::dispatcher_actor>(
    system.next_actor_id(), system.node(), &system, config,
    std::move(dispatchers));
}

} // namespace eventd::runtime
