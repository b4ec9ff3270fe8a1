// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/bridge.hpp"

#include <chrono>
#include <optional>
#include <utility>

#include "actors/base/errors/error.hpp"
#include "actors/base/host/driver_call.hpp"

namespace eventd::actors {

namespace {

class topic_bridge final : public driver_caller {
public:
  topic_bridge(caf::actor_config& config, bridge_wiring wiring)
    : driver_caller(config), wiring_(std::move(wiring)) {}

  const char* name() const override { return "eventd.topic_bridge"; }

  caf::behavior make_behavior() override {
    monitor(wiring_.channel);
    set_down_handler([this](caf::down_msg& x) { end(x.reason); });
    go_on();
    return {[this](atom::tick) { go_on(); },
            [this](atom::status) { return status(); }};
  }

private:
  caf::result<channel_status> status() {
    // A single failure is common, and the next attempt mostly succeeds.
    auto why = failures_ > 1 ? problem_ : std::string{};
    if (storing_ms_ && steady_ms() > *storing_ms_ + limits::engine_timeout_ms)
      why = "eventd's log does not answer";
    if (why.empty())
      return channel_status{};
    return to_caf(failure{ec::unreachable,
                          "events do not come back from the topic: " + why,
                          because{"BridgeStuck"}});
  }

  void go_on() {
    if (!events_.empty())
      return store();
    const auto& topic = *wiring_.topic;
    if (!topic.problem.empty())
      return; // The conditions show it, and a new plan brings a new BRIDGE.
    auto is_first = !inbox_; // Its first page proves nothing.
    if (is_first)
      inbox_ = wiring_.engines->open(inbox_plan{
        topic.access, {topic.subject}, {}, false, false, topic.source});
    inbox_->next(later<inbox_page>([this, is_first](result<inbox_page> x) {
      if (!x) {
        inbox_ = nullptr;
        return pause(x.error().detail);
      }
      if (!x->obstacle.empty())
        return pause(x->obstacle);
      if (x->warnings > 0 && !x->events.empty() && wiring_.flawed)
        wiring_.flawed(x->warnings, std::exchange(x->warning, {}));
      if (!is_first) {
        failures_ = 0;
        tell(x->warning);
      }
      events_ = std::move(x->events);
      go_on();
    }));
  }

  void store() {
    storing_ms_ = steady_ms();
    request(wiring_.channel, caf::infinite, atom::append_v, events_)
      .then(
        [this](const append_result&) {
          events_ = {};
          storing_ms_.reset();
          failures_ = 0;
          go_on();
        },
        [this](const caf::error& why) { pause(from_caf(why).detail); });
  }

  void pause(const std::string& why) {
    if (has_ended)
      return;
    storing_ms_.reset();
    ++failures_;
    tell(why);
    delayed_send(this, std::chrono::seconds(1), atom::tick_v);
  }

  void tell(const std::string& problem) {
    if (std::exchange(problem_, problem) != problem && !problem.empty())
      wiring_.warn("topic " + wiring_.topic->name + ": " + problem);
  }

  const bridge_wiring wiring_;
  std::unique_ptr<engine_inbox> inbox_;
  event_batch events_;                ///< Pulled, and not stored yet.
  std::optional<int64_t> storing_ms_; ///< When the open append began.
  uint64_t failures_ = 0;             ///< In a row.
  std::string problem_;
};

} // namespace

caf::actor spawn_bridge(caf::actor_system& system, bridge_wiring wiring) {
  return system.spawn<topic_bridge>(std::move(wiring));
}

} // namespace eventd::actors
