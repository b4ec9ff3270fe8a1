// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <utility>

#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "storage/model/limits.hpp"
#include "storage/state/copy.hpp"

namespace eventd::actors {

inline call_address reader_at(uint64_t node, shard_id shard) {
  return {.node = node,
          .kind = call_target::reader,
          .shard = shard,
          .repeatable = true};
}

/// Joins the pieces that answer one `state_request`. A value.
class state_pieces {
public:
  explicit state_pieces(state_request first) : next_(std::move(first)) {}

  const state_request& next() const { return next_; }

  /// @returns whether this was the last piece
  /// @errors `ec::conflict`: the state is too old, or changed between pieces;
  ///   `ec::invalid_request`
  result<bool> add(state_chunk piece) {
    if (piece.applied < next_.applied_min)
      return failure{ec::conflict, "the other node's state is too old"};
    // A node that has restarted gives out the same tokens again.
    if (next_.offset > 0
        && (piece.token != all_.token || piece.total != all_.total
            || piece.applied != all_.applied))
      return failure{ec::conflict, "the other node's state has changed"};
    if (piece.total > limits::copied_state_bytes_max)
      return failure{ec::invalid_request, "the state is too large"};
    if (piece.bytes.empty() || next_.offset + piece.bytes.size() > piece.total)
      return failure{ec::invalid_request, "a piece has a wrong size"};
    if (next_.offset == 0)
      all_ = std::move(piece);
    else
      all_.bytes += piece.bytes;
    next_.token = all_.token;
    next_.offset = all_.bytes.size();
    return next_.offset == all_.total;
  }

  storage::copied_state take() { return {all_.applied, std::move(all_.bytes)}; }

private:
  state_request next_;
  state_chunk all_;
};

using state_handler = std::function<void(result<storage::copied_state>)>;

/// Fetches a part of a shard's state from another node, and calls `then` once,
/// in the actor `self`. An older node sends its whole state instead.
template <class Actor>
void fetch_state(Actor* self, const caf::actor& link, uint64_t node,
                 state_pieces pieces, const state_handler& then) {
  // An older node reads all its delayed events before it sends a piece.
  constexpr std::chrono::seconds timeout{60};
  auto held = std::make_shared<state_pieces>(std::move(pieces));
  self
    ->request(link, timeout, atom::call_v, reader_at(node, held->next().shard),
              caf::make_message(atom::fetch_v, held->next()))
    .then(
      [=](state_chunk& piece) {
        auto is_last = held->add(std::move(piece));
        if (!is_last)
          then(is_last.error());
        else if (*is_last)
          then(held->take());
        else
          fetch_state(self, link, node, std::move(*held), then);
      },
      [then](const caf::error& why) { then(from_caf(why)); });
}

} // namespace eventd::actors
