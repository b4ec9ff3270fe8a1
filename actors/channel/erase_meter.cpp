// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/erase_meter.hpp"

#include <algorithm>
#include <utility>

namespace eventd::actors {

namespace {

/// The longest that the answer to an erase waits for the sizes.
constexpr int64_t sizes_wait_ms_max = 2'000;

/// The rows of the newest events reach the disk within this time.
constexpr int64_t unwritten_rows_ms = 100;

constexpr int64_t measure_retry_ms = 10'000;

} // namespace

void erase_meter::start(const channel_place& place) {
  if (place.erased.empty())
    return;
  log_.set_erased_sizes(place.erased_sizes);
  version_ = place.erased.version();
  if (place.erased_sizes.version() >= version_) {
    sizes_ = place.erased_sizes;
    return;
  }
  waiting_ = place.erased;
  begin_round();
}

void erase_meter::add(std::span<const storage::offset_range> ranges,
                      raft_index version, std::function<void()> then) {
  // An erase may be repeated.
  std::vector<storage::offset_range> fresh;
  for (auto [first, end] : ranges) {
    for (auto known : log_.erased().ranges({first, end}))
      fresh.push_back({std::exchange(first, known.end), known.first});
    fresh.push_back({first, end});
  }
  waiting_.add(fresh, version);
  version_ = version;
  waiters_.push_back({version, std::move(then)});
  run_after(host_.self(), sizes_wait_ms_max,
            [this, version] { wake_until(version); });
  if (!query_)
    begin_round();
}

void erase_meter::begin_round() {
  query_ = erased_query{std::exchange(waiting_, {})};
  round_version_ = version_;
  measure();
}

void erase_meter::measure() {
  query_->from = std::max(query_->from, log_.start());
  host_.ask(host_.reader(), atom::read_v, host_.info(), *query_)
    .then([this](const storage::measured_erasures& found) { take(found); },
          [this](const caf::error& why) {
            EVENTD_DEBUG("channel {}/{}: cannot measure its erased events: {}",
                         host_.info().namespace_name, host_.info().name,
                         from_caf(why).detail);
            retry_in(measure_retry_ms);
          });
}

void erase_meter::take(const storage::measured_erasures& found) {
  sizes_.add(found.pieces, log_.start());
  if (!found.next) {
    query_ = erased_query{};
    return store();
  }
  if (std::exchange(query_->from, *found.next) < *found.next)
    return measure();
  retry_in(unwritten_rows_ms);
}

void erase_meter::store() {
  sizes_.set_version(round_version_);
  log_.set_erased_sizes(sizes_);
  log_.report();
  auto id = host_.info().id;
  // CAF 0.17 needs an untyped handle for an answer without a value.
  host_
    .ask(caf::actor_cast<caf::actor>(host_.shard()), atom::commit_v,
         cursor_commit{storage::erased_sizes::row_of(id), id, sizes_.encode(),
                       /*urgent=*/true})
    .then(
      [this] {
        query_.reset();
        wake_until(round_version_);
        if (version_ > round_version_)
          begin_round();
      },
      [this](const caf::error&) { retry_in(measure_retry_ms); });
}

void erase_meter::retry_in(int64_t wait_ms) {
  run_after(host_.self(), wait_ms, [this] { measure(); });
}

void erase_meter::wake_until(raft_index version) {
  for (auto& waiter : std::exchange(waiters_, {}))
    if (waiter.version <= version)
      waiter.then();
    else
      waiters_.push_back(std::move(waiter));
}

} // namespace eventd::actors
