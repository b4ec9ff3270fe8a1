// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/extensions/queue/queue_inspector.hpp"
#include "actors/extensions/queue/spill_keeper.hpp"

namespace eventd::actors {

/// One peek inside a QUEUE. It goes through `select`, `collect` and `finish`,
/// and the queue goes on delivering meanwhile. Its callbacks keep it alive.
class queue_peek : public std::enable_shared_from_this<queue_peek> {
public:
  queue_peek(target_actor& queue, queue_core& core, const spill_keeper& spilled,
             queue_request request, uint64_t ticket)
    : queue_(queue), core_(core), spilled_(spilled),
      request_(std::move(request)), ticket_(ticket) {}

  void start();

private:
  void select();
  void collect();
  void finish();

  /// Fills `last_read_`, and goes on with `then`.
  void read(uint64_t from, uint32_t count, void (queue_peek::*then)());
  std::optional<event_batch> find(uint64_t offset) const;

  target_actor& queue_;
  queue_core& core_;
  const spill_keeper& spilled_;
  queue_inspector inspector_{core_};
  queue_request request_;
  const uint64_t ticket_;
  permit_ptr permit_;
  std::vector<uint64_t> wanted_;
  size_t next_ = 0; ///< An index into `wanted_`.
  result<read_result> last_read_ = read_result{};
  uint64_t last_from_ = 0;
  uint64_t reads_ = 0; ///< For `select`, or for the next message.
  std::vector<event_batch> found_;
  uint64_t bytes_ = 0;
  bool may_have_more_ = false;
};

} // namespace eventd::actors
