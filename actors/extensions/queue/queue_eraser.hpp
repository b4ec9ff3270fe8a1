// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/channel/event_selector.hpp"
#include "actors/extensions/queue/queue_core.hpp"
#include "actors/extensions/queue/spill_keeper.hpp"

namespace eventd::actors {

/// Serves one `queue_verb::erase`. The caller has erased the messages in the
/// log. But a queue in memory has none, and spilled messages may have left it.
class queue_eraser : public std::enable_shared_from_this<queue_eraser> {
public:
  queue_eraser(target_actor& queue, queue_core& core, spill_keeper& spilled,
               uint64_t ticket)
    : queue_(queue), core_(core), spilled_(spilled), ticket_(ticket) {}

  void start(std::shared_ptr<const erase_selection> selection) {
    if (!selection)
      return refuse({ec::invalid_request, "an erase needs a selection"});
    auto selector = event_selector::of(*selection);
    if (!selector)
      return refuse(selector.error());
    selector_.emplace(std::move(*selector));
    selection_ = std::move(selection);
    if (!queue_.has_log())
      return select(0);
    queue_.ask<channel_status>(
      queue_.log_,
      [self = shared_from_this()](const result<channel_status>& log) {
        if (!log)
          return self->refuse(log.error());
        self->log_ = *log;
        self->select(0);
      },
      atom::status_v);
  }

private:
  /// A filter runs on a shared thread, so it pauses after so many bytes.
  static constexpr size_t turn_bytes = size_t{256} << 10;

  void refuse(const failure& why) { queue_.answer(ticket_, why); }

  /// Returns the first message from this offset on that the log does not have.
  std::optional<std::pair<uint64_t, event_batch>>
  next_own(uint64_t from) const {
    const auto& bodies = core_.line().bodies();
    if (auto body = bodies.lower_bound(from);
        !queue_.has_log() && body != bodies.end())
      return {{body->first, body->second.event}};
    if (auto spilled = spilled_.all().lower_bound(from);
        spilled != spilled_.all().end() && spilled->first < log_.earliest.value)
      return *spilled;
    return {};
  }

  void select(uint64_t from) {
    for (size_t bytes = 0; bytes < turn_bytes;) {
      auto next = next_own(from);
      if (!next || next->first >= end_)
        return erase();
      const auto& [offset, message] = *next;
      if (selector_->selects(message[0], log_offset{offset}))
        selected_.push_back(offset);
      bytes += message.records().size();
      from = offset + 1;
    }
    queue_.after(0, [self = shared_from_this(), from] { self->select(from); });
  }

  void erase() {
    if (queue_.is_resting())
      return refuse({ec::not_leader, "it is moving"});
    auto tally = std::make_shared<erase_tally>(selector_->take_tally());
    queue_answer answer{.erased = tally};
    auto erased = log_.erased.offsets;
    if (selection_->is_dry_run || (selected_.empty() && erased.empty()))
      return queue_.answer(ticket_, answer);
    core_.recall();
    tally->in_flight = core_.erase(erased);
    // No read will ever show that these are erased.
    erased.add(storage::ranges_of_offsets(selected_), erased.version());
    for (const auto& [offset, message] : spilled_.all())
      if (erased.contains(log_offset{offset}))
        selected_.push_back(offset);
    for (auto offset : selected_)
      tally->in_flight += core_.erase(offset, offset + 1);
    queue_.batches_.withdraw(erased);
    if (!queue_.has_log())
      return queue_.answer(ticket_, answer);
    spilled_.flush(
      [self = shared_from_this(), answer](const result<void>& stored) {
        stored ? self->queue_.store_and_answer(self->ticket_, answer)
               : self->refuse(stored.error());
      });
  }

  target_actor& queue_;
  queue_core& core_;
  spill_keeper& spilled_;
  const uint64_t ticket_;
  const uint64_t end_ = core_.line().end(); ///< Publishers may never stop.
  std::shared_ptr<const erase_selection> selection_;
  std::optional<event_selector> selector_;
  channel_status log_;
  std::vector<uint64_t> selected_;
};

} // namespace eventd::actors
