// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/schedule_store.hpp"

#include <algorithm>
#include <chrono>
#include <climits>
#include <map>
#include <utility>

#include "actors/cluster/room_gauge.hpp"
#include "storage/model/limits.hpp"
#include "storage/state/schedule_rows.hpp"

namespace eventd::actors {

namespace {

failure schedule_is_full(const std::string& which, uint64_t bytes_max) {
  return {ec::no_space, "the delayed events " + which + " may take "
                          + std::to_string(bytes_max >> 20U)
                          + " MiB; cancel some, or wait until they are due"};
}

class shard_store final : public schedule_store {
public:
  shard_store(caf::event_based_actor& self, const schedule_wiring& wiring)
    : self_(self), wiring_(wiring) {}

  void sync(handler<channel_place> then) override {
    auto note = [this, then](result<channel_place> place) {
      if (place && !place->known)
        return then(failure{ec::not_found, "the channel was deleted"});
      if (place) {
        term_ = place->term;
        shard_bytes_ = place->shard_scheduled_bytes;
      }
      then(std::move(place));
    };
    ask_for<channel_place>(self_, note, wiring_.shard, atom::admit_v,
                           whole_id(wiring_.info.id));
  }

  void read(schedule_query query, handler<schedule_page> then) override {
    query.shard = wiring_.info.shard;
    query.channel = whole_id(wiring_.info.id);
    ask_for<schedule_page>(self_, std::move(then), wiring_.reader, atom::read_v,
                           std::move(query));
  }

  void change(storage::command command, handler<raft_index> then) override {
    auto note = [then](const result<proposed>& done) {
      then(done ? result<raft_index>{done->index} : done.error());
    };
    ask_for<proposed>(self_, note, wiring_.shard, atom::propose_v,
                      shared_bytes{std::make_shared<const std::string>(
                                     storage::encode(command)),
                                   allowed_.disk});
  }

  void confirm(handler<raft_index> then) override {
    const auto& map = wiring_.map;
    auto shard = wiring_.info.shard;
    auto now_us
      = self_.clock().now().time_since_epoch() / std::chrono::microseconds{1};
    if (!map || now_us < map->lease_end_us(shard, term_))
      return then(raft_index{});
    auto check = [this, shard, then](const result<raft_index>& confirmed) {
      if (confirmed && wiring_.map->lead_term(shard) != term_)
        return then(failure{ec::not_leader,
                            "another node has led the shard in the meantime"});
      then(confirmed);
    };
    ask_for<raft_index>(self_, check, wiring_.shard, atom::confirm_v);
  }

  result<void> admit(uint64_t bytes, work_kind kind) override {
    if (shard_bytes_ + bytes > limits::scheduled_bytes_max)
      return schedule_is_full("in the channels of shard "
                                + std::to_string(wiring_.info.shard.value),
                              limits::scheduled_bytes_max);
    allowed_ = overdraft_for(kind, /*has_grown=*/true);
    return room_gauge::of(wiring_).admit(wiring_.info.namespace_name, allowed_,
                                         bytes);
  }

private:
  caf::event_based_actor& self_;
  const schedule_wiring& wiring_;
  raft_term term_;
  uint64_t shard_bytes_ = 0;
  overdraft allowed_;
};

class memory_store final : public schedule_store {
public:
  explicit memory_store(byte_budget& pool) : charge_(pool) {}

  void sync(handler<channel_place> then) override {
    channel_place place;
    place.scheduled = totals_;
    then(place);
  }

  void read(schedule_query query, handler<schedule_page> then) override {
    if (query.what == schedule_query::kind::page)
      return then(page_of(query));
    schedule_page page;
    for (const auto& hash : query.hashes) {
      if (query.what == schedule_query::kind::by_id)
        read_by_id(hash, page);
      else if (auto found = keys_.find(hash); found != keys_.end())
        page.events.push_back({found->second, hash});
    }
    if (query.with_sizes)
      for (const auto& x : page.events)
        page.sizes.push_back(scheduled_bytes(events_.at(x.key).record.size()));
    then(std::move(page));
  }

  void change(storage::command command, handler<raft_index> then) override {
    ++index_;
    if (auto* added = std::get_if<storage::schedule_events>(&command)) {
      storage::apply_to(totals_, *added, index_);
      for (const auto& event : added->replaced)
        events_.erase(event.key);
      for (auto& event : added->events) {
        auto key = keys_[event.hash] = event.key;
        events_[key] = std::move(event);
      }
    } else if (const auto* gone
               = std::get_if<storage::unschedule_events>(&command)) {
      storage::apply_to(totals_, *gone, index_);
      for (const auto& event : gone->events) {
        keys_.erase(event.hash);
        events_.erase(event.key);
      }
    }
    charge_.set(totals_.bytes);
    then(index_);
  }

  void confirm(handler<raft_index> then) override { then(index_); }

  result<void> admit(uint64_t bytes, work_kind /*kind*/) override {
    if (totals_.bytes + bytes > limits::memory_channel_bytes_default)
      return schedule_is_full("for a channel in memory",
                              limits::memory_channel_bytes_default);
    // Due events need the rest of the pool to be published to their channels.
    if (const auto& pool = charge_.budget();
        pool.left() < pool.bytes_max() / 4 + totals_.bytes)
      return failure{ec::no_space, "the node has no memory left for delayed "
                                   "events; see --memory-bytes-max"};
    return {};
  }

private:
  void read_by_id(event_hash hash, schedule_page& out) const {
    std::fill(hash.begin() + id_hash_bytes, hash.end(), CHAR_MIN);
    auto found = keys_.lower_bound(hash);
    for (auto left = 2;
         left > 0 && found != keys_.end() && has_same_id(found->first, hash);
         --left, ++found)
      out.events.push_back(events_.at(found->second));
  }

  schedule_page page_of(const schedule_query& query) const {
    schedule_page page;
    for (auto i = events_.lower_bound(query.from);
         i != events_.end() && !page.next; ++i)
      page.take(query, i->second);
    return page;
  }

  std::map<due_key, scheduled_event> events_;
  std::map<event_hash, due_key> keys_;
  schedule_totals totals_;
  raft_index index_;
  byte_budget::charge charge_;
};

} // namespace

std::unique_ptr<schedule_store> make_store(caf::event_based_actor& self,
                                           const schedule_wiring& wiring) {
  if (wiring.info.in_memory)
    return std::make_unique<memory_store>(
      wiring.stats->pool(memory_pool::memory_channels));
  return std::make_unique<shard_store>(self, wiring);
}

} // namespace eventd::actors
