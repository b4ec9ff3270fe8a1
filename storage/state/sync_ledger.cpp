// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/sync_ledger.hpp"

#include <algorithm>
#include <utility>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/raft/server_id.hpp"
#include "storage/rocks/database.hpp"

namespace eventd::storage {

namespace {

/// After a rollback, the count jumps past all that any other peer has seen.
constexpr uint64_t rollback_jump = uint64_t{1} << 36;

/// Beyond it, a new peer replaces those that were not heard in this run.
constexpr size_t ledger_peers_max = 16;

std::string ledger_key() {
  return state_key(state_row::ledger, shard_id{0});
}

} // namespace

result<std::shared_ptr<sync_ledger>>
sync_ledger::open(database& db, uint64_t server, int64_t election_ms) {
  auto body = EVENTD_TRY(body_of_row(db.get(state_family, ledger_key())));
  auto self = std::make_shared<sync_ledger>();
  self->server_ = server;
  self->all_shards_ = UINT64_MAX >> (64 - db.shards());
  if (const auto& stored = body; stored && !self->read(*stored))
    return failure{ec::corrupt_record, "the row of sync counts: bad length"};
  self->promised_ms_ = std::max(self->promised_ms_, election_ms);
  self->is_changed_ = true;
  // This sync does not count, so that restarts cannot hide a rollback.
  write_batch batch{db};
  self->stage(batch, false);
  EVENTD_TRY(db.write(batch, true));
  self->note_synced();
  return self;
}

bool sync_ledger::read(std::string_view body) {
  byte_reader in{body};
  // An older eventd keeps the row when it gives the directory a new identity.
  if (in.fixed<uint64_t>() != server_)
    return in.ok();
  count_ = at_start_ = in.varint();
  rolled_back_ = in.varint();
  has_diverged_ = in.varint() != 0;
  promised_ms_ = static_cast<int64_t>(in.varint());
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto server = in.fixed<uint64_t>();
    peers_[node_of(server)] = {server, in.varint()};
  }
  return in.ok();
}

void sync_ledger::stage(write_batch& batch, bool will_sync) {
  std::lock_guard guard{mutex_};
  if (!std::exchange(is_changed_, false) && !will_sync)
    return;
  if (will_sync)
    ++count_;
  staged_ = count_;
  std::string body;
  put_fixed(body, server_);
  put_varint(body, count_);
  put_varint(body, rolled_back_);
  put_varint(body, has_diverged_ ? 1 : 0);
  put_varint(body, static_cast<uint64_t>(promised_ms_));
  put_varint(body, peers_.size());
  for (const auto& [node, known] : peers_) {
    put_fixed(body, known.server);
    put_varint(body, known.syncs);
  }
  batch.put(state_family, ledger_key(), seal_row(body));
}

void sync_ledger::note_synced() {
  std::lock_guard guard{mutex_};
  synced_ = staged_;
}

void sync_ledger::sign(raft_packet& packet) const {
  std::lock_guard guard{mutex_};
  auto found = peers_.find(node_of(packet.to));
  if (found == peers_.end() || found->second.server != packet.to)
    return;
  packet.receiver_syncs = found->second.syncs;
  // The peer's first packet must tell only of earlier runs.
  packet.syncs = found->second.is_heard ? synced_ : 0;
}

bool sync_ledger::check(const raft_packet& packet) {
  std::lock_guard guard{mutex_};
  auto node = node_of(packet.from);
  if (peers_.size() >= ledger_peers_max && !peers_.contains(node))
    std::erase_if(peers_, [](const auto& x) { return !x.second.is_heard; });
  auto& known = peers_[node];
  // A directory that returns after another one may know this run's counts.
  if (known.server != packet.from)
    known = {packet.from, 0, known.is_heard};
  is_changed_ = is_changed_ || packet.syncs > known.syncs;
  known.syncs = std::max(known.syncs, packet.syncs);
  auto is_first = !std::exchange(known.is_heard, true);
  if (packet.receiver_syncs <= (is_first ? at_start_ : count_))
    return false;
  // A later packet shows that the process was rolled back with its memory.
  rolled_back_ |= is_first ? all_shards_ & ~caught_up_ : all_shards_;
  count_ = at_start_ = std::max(count_, packet.receiver_syncs) + rollback_jump;
  is_changed_ = true;
  return true;
}

void sync_ledger::note_caught_up(shard_id shard) {
  caught_up_ |= uint64_t{1} << shard.value;
}

void sync_ledger::note_recovered(shard_id shard) {
  std::lock_guard guard{mutex_};
  rolled_back_ &= ~(uint64_t{1} << shard.value);
  is_changed_ = true;
}

void sync_ledger::note_diverged() {
  std::lock_guard guard{mutex_};
  has_diverged_ = true;
  is_changed_ = true;
}

int64_t sync_ledger::promised_ms() const {
  std::lock_guard guard{mutex_};
  return promised_ms_;
}

void sync_ledger::end_old_promise(int64_t election_ms) {
  std::lock_guard guard{mutex_};
  promised_ms_ = election_ms;
  is_changed_ = true;
}

} // namespace eventd::storage
