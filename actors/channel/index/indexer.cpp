// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/indexer.hpp"

#include <caf/send.hpp>
#include <caf/system_messages.hpp>

#include "actors/base/clock/actor_time.hpp"

namespace eventd::actors {

indexer_actor::behavior_type indexer_state::start(pointer self,
                                                  indexer_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  builder_.emplace(*wiring_.database, *wiring_.index);
  wiring_.index->feed.on_filling([address = self->address()] {
    if (auto handle = caf::actor_cast<indexer_actor>(address))
      caf::anon_send(handle, atom::flush_v);
  });
  self->set_exit_handler([this](caf::exit_msg& exit) {
    builder_->stop();
    self_->quit(exit.reason);
  });
  self->send(self, atom::tick_v);
  return {
    [this](atom::erase) -> caf::result<bool> {
      if (auto done = builder_->erase(); !done)
        return to_caf(done.error());
      return true;
    },
    [this](atom::flush) { builder_->take_feed(); },
    [this](atom::load) { fill_gaps(); },
    [this](atom::tick) { tick(); },
  };
}

void indexer_state::tick() {
  using enum index_builder::disk_space;
  constexpr int64_t warning_interval_ms = 60'000;
  const auto& reserve = wiring_.reserve;
  builder_->tick(!reserve || !reserve->is_tight() ? plenty
                 : reserve->low()                 ? full
                                                  : tight,
                 !wiring_.members.all_speak(feature::fingerprint_logs));
  if (!is_filling_)
    fill_gaps();
  wiring_.stats->index_bytes = wiring_.index->files.bytes();
  wiring_.stats->index_damages = wiring_.index->files.damaged_files();
  wiring_.stats->index_backlog = builder_->backlog_events();
  if (auto why = builder_->take_failure();
      why && clock_ms(self_) >= next_warning_ms_) {
    next_warning_ms_ = clock_ms(self_) + warning_interval_ms;
    wiring_.warn("cannot index some events, so lookups scan them: "
                 + why->detail);
  }
  self_->delayed_send(self_, std::chrono::milliseconds{index_builder::tick_ms},
                      atom::tick_v);
}

void indexer_state::fill_gaps() {
  is_filling_ = builder_->fill_gap();
  if (is_filling_)
    self_->send(self_, atom::load_v);
}

indexer_actor::behavior_type indexer(indexer_state::pointer self,
                                     indexer_wiring wiring) {
  return self->state.start(self, std::move(wiring));
}

} // namespace eventd::actors
