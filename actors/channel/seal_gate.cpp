// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/seal_gate.hpp"

#include "storage/model/words.hpp"
#include "storage/state/removal_record.hpp"

namespace eventd::actors {

/// The row holds "EPOCH TIME". After a restore the epoch differs, and then the
/// object decides, which may be from before the move.
void seal_gate::start(const channel_place& place) {
  std::string_view row = place.seal;
  if (parse_number(take_word(row)) != place.epoch.value)
    return;
  sealed_at_ = log_time{parse_number(row).value_or(0)};
  is_closed_ = true;
}

bool seal_gate::is_in_dedup_window() const {
  return host_.time().log
         < sealed_at_.value_or(log_time{}) + host_.settings().dedup_window_ms;
}

void seal_gate::advance() {
  if (!std::exchange(is_busy_, true))
    later_.stop([this] { store(); });
}

void seal_gate::store() {
  const auto& info = host_.info();
  auto now = host_.time().log;
  cursor_commit row{storage::seal_row(info.id), info.id,
                    std::to_string(info.epoch.value) + ' '
                      + std::to_string(now.value),
                    /*urgent=*/true};
  // CAF 0.17 needs an untyped handle for an answer without a value.
  host_.ask(caf::actor_cast<caf::actor>(host_.shard()), atom::commit_v, row)
    .then(
      [this, now] {
        sealed_at_ = now;
        on_sealed_();
      },
      [this](const caf::error&) { is_busy_ = false; }); // A tick tries again.
}

} // namespace eventd::actors
