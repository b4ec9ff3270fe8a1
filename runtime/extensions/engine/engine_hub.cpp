// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/engine_hub.hpp"

#include <algorithm>
#include <chrono>
#include <shared_mutex>
#include <utility>
#include <vector>

#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime::engine {

using actors::engine_handler;

/// One driver, with its logs and inboxes. Actors may hold theirs for longer
/// than the driver lives, so the slot owns them.
struct engine_hub::slot {
  /// Calls share it. `close` takes it alone, and so does a change of `parts`.
  std::shared_mutex mutex;
  std::unique_ptr<actors::engine> driver; ///< Null once it is closed.
  std::map<void*, std::shared_ptr<void>> parts;
  bool is_used = true; ///< Since the last sweep. The hub's mutex guards it.
  std::string payer;   ///< The namespace that a guarded driver counts for.

  void close() {
    std::unique_lock lock{mutex};
    auto ended = std::move(driver);
    auto open = std::exchange(parts, {});
    lock.unlock();
    open.clear();
  }
};

namespace {

/// A driver ends after one or two of these without a user. That is longer than
/// any of its calls take.
constexpr std::chrono::seconds driver_sweep{15};

failure engines_stop() {
  return unreachable("the node is shutting down");
}

/// Returns NS of "/apis/v1/namespaces/NS/…".
std::string namespace_in_source(std::string_view source) {
  constexpr std::string_view prefix = "/apis/v1/namespaces/";
  source.remove_prefix(std::min(prefix.size(), source.size()));
  return std::string{source.substr(0, source.find('/'))};
}

using slot_result = result<std::shared_ptr<engine_hub::slot>>;

/// Calls `use` with the driver, or else `fail` with the reason.
template <class Fail, class Use>
void with_driver(const slot_result& x, const Fail& fail, Use use) {
  if (x) {
    std::shared_lock lock{(*x)->mutex};
    if ((*x)->driver)
      return use(*(*x)->driver);
  }
  fail(x ? engines_stop() : x.error());
}

/// A log or an inbox of a slot, or the reason why there is none.
template <class T>
class held_part {
public:
  template <class Open>
  held_part(slot_result x, Open open) : slot_(std::move(x)) {
    if (!slot_)
      return;
    std::unique_lock lock{(*slot_)->mutex};
    if (!(*slot_)->driver)
      return;
    std::shared_ptr<T> made = open(*(*slot_)->driver);
    part_ = made.get();
    (*slot_)->parts.emplace(part_, std::move(made));
  }

  ~held_part() {
    if (!part_)
      return;
    std::unique_lock lock{(*slot_)->mutex};
    (*slot_)->parts.erase(part_);
  }

  held_part(const held_part&) = delete;
  held_part& operator=(const held_part&) = delete;

  /// Calls `use` with the part, or else `fail` with the reason.
  template <class Fail, class Use>
  void call(const Fail& fail, Use use) {
    with_driver(slot_, fail, [&](actors::engine&) { use(*part_); });
  }

private:
  const slot_result slot_;
  T* part_ = nullptr; ///< Valid while the slot has its driver.
};

class held_log final : public actors::engine_log {
public:
  template <class... Ts>
  explicit held_log(const Ts&... xs) : log_(xs...) {}

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    log_.call(
      [&](const failure& why) { then(actors::refuse_all(events.size(), why)); },
      [&](engine_log& x) { x.append(std::move(events), std::move(then)); });
  }

  void fetch(log_offset from,
             engine_handler<actors::engine_page> then) override {
    log_.call(then, [&](engine_log& x) { x.fetch(from, then); });
  }

  void fetch_one(log_offset from,
                 engine_handler<actors::engine_page> then) override {
    log_.call(then, [&](engine_log& x) { x.fetch_one(from, then); });
  }

  void follow(log_offset from,
              engine_handler<actors::engine_page> then) override {
    log_.call(then, [&](engine_log& x) { x.follow(from, then); });
  }

  void bounds(engine_handler<actors::log_bounds> then) override {
    log_.call(then, [&](engine_log& x) { x.bounds(then); });
  }

  void locate(log_time when, engine_handler<log_offset> then) override {
    log_.call(then, [&](engine_log& x) { x.locate(when, then); });
  }

  void position_of(std::string group,
                   engine_handler<std::optional<log_offset>> then) override {
    log_.call(then, [&](engine_log& x) { x.position_of(group, then); });
  }

private:
  held_part<engine_log> log_;
};

driver_maker* maker_of(actors::engine_kind kind) {
  switch (kind) {
  case actors::engine_kind::kafka:
    return make_kafka_driver;
  case actors::engine_kind::jetstream:
    return make_nats_driver;
  case actors::engine_kind::pubsub:
    return make_pubsub_driver;
  case actors::engine_kind::rabbitmq:
    return make_rabbitmq_driver;
  default:
    return nullptr;
  }
}

} // namespace

slot_result engine_hub::slot_of(const actors::engine_access& access,
                                const std::string& problem,
                                std::string_view source) {
  auto* make = maker_of(access.kind);
  if (!problem.empty() || !make)
    return failure{ec::unreachable, problem, because{"ConfigInvalid"}};
  std::lock_guard lock{mutex_};
  if (is_stopped_)
    return engines_stop();
  if (auto found = slots_.find(access); found != slots_.end()) {
    found->second->is_used = true;
    return found->second;
  }
  // Users must not be able to lock out the engines of the operator.
  if (access.is_guarded && slots_.size() >= drivers_max)
    return failure{ec::unreachable,
                   "this node is connected to " + std::to_string(drivers_max)
                     + " engines, which is the limit",
                   because{"TooManyEngines"}};
  auto payer = access.is_guarded ? namespace_in_source(source) : "";
  size_t share = 0;
  for (const auto& x : slots_)
    share += x.second->payer == payer ? 1U : 0U;
  if (access.is_guarded && share >= namespace_drivers_max)
    return failure{ec::unreachable,
                   "the namespace '" + payer + "' is connected to "
                     + std::to_string(namespace_drivers_max)
                     + " engines on this node, which is the limit",
                   because{"TooManyEngines"}};
  if (!sweeper_.joinable())
    sweeper_ = std::thread{[this] {
      prepare_for_crash();
      sweep();
    }};
  auto made = std::make_shared<slot>();
  made->payer = std::move(payer);
  made->driver = make(access, wiring_);
  return slots_[access] = made;
}

void engine_hub::sweep() {
  std::unique_lock lock{mutex_};
  for (auto is_last = false; !is_last;) {
    is_last
      = stopped_.wait_for(lock, driver_sweep, [this] { return is_stopped_; });
    // They end side by side, because each may wait for its engine.
    std::vector<std::jthread> ending;
    std::erase_if(slots_, [&](const auto& entry) {
      const auto& x = entry.second;
      if (std::exchange(x->is_used, x.use_count() > 1) && !is_last)
        return false;
      ending.emplace_back([x] { x->close(); });
      return true;
    });
    lock.unlock();
    ending.clear();
    lock.lock();
  }
}

void engine_hub::stop() {
  {
    std::lock_guard lock{mutex_};
    is_stopped_ = true;
  }
  stopped_.notify_all();
  if (sweeper_.joinable())
    sweeper_.join();
}

void engine_hub::ensure(actors::topic_plan plan, actors::topic_check how,
                        engine_handler<actors::topic_state> then) {
  with_driver(slot_of(plan.access, plan.problem, plan.source), then,
              [&](engine& x) { x.ensure(plan, how, then); });
}

void engine_hub::remove(actors::topic_plan plan, engine_handler<bool> then) {
  with_driver(slot_of(plan.access, plan.problem, plan.source), then,
              [&](engine& x) { x.remove(plan, then); });
}

std::unique_ptr<actors::engine_log>
engine_hub::open(const actors::topic_plan& plan,
                 std::optional<uint32_t> partition) {
  return std::make_unique<held_log>(
    slot_of(plan.access, plan.problem, plan.source),
    [&](engine& x) { return x.open(plan, partition); });
}

std::unique_ptr<actors::engine_inbox>
engine_hub::open(const actors::inbox_plan& plan) {
  auto held = std::make_shared<held_part<actors::engine_inbox>>(
    slot_of(plan.access, {}, plan.source),
    [&](engine& x) { return x.open(plan); });
  return std::make_unique<inbox_handle>([held](const inbox_handler& then) {
    held->call(then, [&](actors::engine_inbox& x) { x.next(then); });
  });
}

} // namespace eventd::runtime::engine
