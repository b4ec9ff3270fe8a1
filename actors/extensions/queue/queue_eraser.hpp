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
    selection_ = std::move(selection);
    if (!selection_)
      return refuse({ec::invalid_request, "an erase needs a selection"});
    if (!queue_.has_log())
      return erase(channel_status{});
    queue_.ask<channel_status>(
      queue_.log_,
      [self = shared_from_this()](const result<channel_status>& log) {
        log ? self->erase(*log) : self->refuse(log.error());
      },
      atom::status_v);
  }

private:
  void refuse(const failure& why) { queue_.answer(ticket_, why); }

  void erase(const channel_status& log) {
    if (queue_.is_resting())
      return refuse({ec::not_leader, "it is moving"});
    auto selector = event_selector::of(*selection_);
    if (!selector)
      return refuse(selector.error());
    auto selected = select(*selector, log);
    auto tally = std::make_shared<erase_tally>(selector->take_tally());
    queue_answer answer{.erased = tally};
    if (selection_->is_dry_run
        || (selected.empty() && log.erased.offsets.empty()))
      return queue_.answer(ticket_, answer);
    core_.recall();
    tally->in_flight = core_.erase(log.erased.offsets);
    for (auto offset : selected)
      tally->in_flight += core_.erase(offset, offset + 1);
    if (!queue_.has_log())
      return queue_.answer(ticket_, answer);
    spilled_.flush(
      [self = shared_from_this(), answer](const result<void>& stored) {
        stored ? self->queue_.store_and_answer(self->ticket_, answer)
               : self->refuse(stored.error());
      });
  }

  /// Returns the selected messages that the log does not have.
  std::vector<uint64_t> select(event_selector& selector,
                               const channel_status& log) const {
    std::vector<uint64_t> selected;
    auto look = [&](uint64_t offset, const event_batch& message) {
      if (selector.selects(message[0], log_offset{offset}))
        selected.push_back(offset);
    };
    if (!queue_.has_log())
      for (const auto& [offset, body] : core_.line().bodies())
        look(offset, body.event);
    for (const auto& [offset, message] : spilled_.all())
      if (offset < log.earliest.value)
        look(offset, message);
    return selected;
  }

  target_actor& queue_;
  queue_core& core_;
  spill_keeper& spilled_;
  const uint64_t ticket_;
  std::shared_ptr<const erase_selection> selection_;
};

} // namespace eventd::actors
