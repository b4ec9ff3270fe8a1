// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/lone_shard.hpp"

#include <string>
#include <utility>

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/raft/rows.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::storage {

namespace {

constexpr uint64_t lone_server = 1;

/// The most removed keys, and bytes of applied entries, in one write.
constexpr size_t lone_batch_rows = 4'096;
constexpr uint64_t lone_batch_bytes = uint64_t{1} << 20;

/// Removes the keys from `first` on that begin with `prefix`. It takes them one
/// by one, because a walk would still see what was removed by range. It writes
/// `rows` whenever they are many.
result<void> remove_keys(database& db, family where, std::string_view first,
                         std::string_view prefix,
                         std::vector<row_change>& rows) {
  auto walk = db.walk(where);
  for (walk.seek(first); walk.valid() && walk.key().starts_with(prefix);
       walk.next()) {
    rows.push_back(
      {row_change::kind::remove, where, std::string{walk.key()}, {}});
    if (rows.size() >= lone_batch_rows)
      EVENTD_TRY(write_changes(db, std::exchange(rows, {})));
  }
  return walk.status();
}

} // namespace

result<void> each_cursor(const database& db, shard_id shard,
                         const std::function<void(put_cursors::row)>& take,
                         bool is_in_use) {
  auto read = [&take](std::string uid, byte_reader in) {
    channel_id channel{in.varint()};
    take({std::move(uid), channel, std::string{in.string()}});
  };
  return each_row(db, state_row::cursor, shard, read, is_in_use);
}

result<lone_shard> lone_shard::take_over(database& db, shard_id shard,
                                         uint64_t jump) {
  lone_shard x{db, shard};
  auto done = x.apply_log();
  if (done)
    done = x.drop_unapplied();
  if (done)
    done = drop_ahead(db, shard, x.state_.applied());
  if (!done)
    return done.error();
  x.rows_.push_back(
    put_index(state_key(state_row::applied, shard), x.state_.applied() + jump));
  if (done = x.write_rows(); !done)
    return done.error();
  auto state = EVENTD_TRY(shard_state::load(db, shard, &x.rows_));
  x.state_ = std::move(state);
  return x;
}

result<void> lone_shard::apply_log() {
  auto raft = EVENTD_TRY(load_raft(*db_, shard_));
  if (!raft)
    return failure{ec::corrupt_store,
                   "shard " + std::to_string(shard_.value) + " has no log"};
  term_ = raft->term + 1;
  auto state = EVENTD_TRY(shard_state::load(*db_, shard_, &rows_));
  state_ = std::move(state);
  while (state_.applied() < raft->last) {
    auto records = EVENTD_TRY(read_records(*db_, shard_, state_.applied() + 1,
                                           raft->last, lone_batch_bytes));
    for (const auto& x : records)
      EVENTD_TRY(state_.apply(state_.applied() + 1, x.type, *x.payload, rows_));
    EVENTD_TRY(write_rows());
  }
  return write_rows();
}

/// A follower may have been copying entries, with their rows of `idx`.
result<void> lone_shard::drop_unapplied() {
  auto copied = EVENTD_TRY(load_copied(*db_, shard_));
  auto configurations = state_key(state_row::configuration, shard_);
  auto done
    = remove_keys(*db_, state_family, configurations, configurations, rows_);
  if (!done || copied.value == 0)
    return done;
  rows_.push_back(no_copied_row(shard_));
  done = remove_keys(*db_, log_family(shard_), log_key(state_.applied() + 1),
                     {}, rows_);
  for (const auto& [id, channel] : state_.channels()) {
    auto end = idx_key(id, channel.end);
    if (done)
      done = remove_keys(*db_, idx_family, end, end.substr(0, channel_id_bytes),
                         rows_);
  }
  return done;
}

result<void> lone_shard::apply(const command& x) {
  return state_.apply(state_.applied() + 1, entry_type::command, encode(x),
                      rows_);
}

result<void> lone_shard::set_epoch(channel_id id, incarnation epoch) {
  auto key = state_key(state_row::channel, shard_, id);
  auto old = EVENTD_TRY(body_of_row(db_->get(state_family, key)));
  auto text = old.value_or("");
  byte_reader in{text};
  std::string body;
  put_varint(body, in.varint());
  in.varint();
  put_varint(body, epoch.value);
  body += in.rest();
  rows_.push_back(put_row(std::move(key), body));
  return {};
}

result<void> lone_shard::store() {
  auto servers = EVENTD_TRY(
    encode_configuration({{lone_server, std::to_string(lone_server)}}));
  auto end = state_.applied();
  rows_.push_back(state_.applied_row());
  rows_.push_back(hard_state_row(shard_, term_, 0));
  rows_.push_back(start_row(shard_, {end, term_, end, std::move(servers)}));
  rows_.push_back(terms_row(shard_, {}));
  rows_.push_back(log_end_row(shard_, end));
  return write_rows();
}

result<void> lone_shard::write_rows() {
  return write_changes(*db_, std::exchange(rows_, {}));
}

result<void> forget_cluster(database& db) {
  std::vector<row_change> rows;
  for (const auto& kind : row_kinds) {
    if (kind.owner != row_owner::peer)
      continue;
    auto prefix = state_key(kind.letter, shard_id{0});
    EVENTD_TRY(remove_keys(db, state_family, prefix, prefix, rows));
  }
  std::string node;
  put_varint(node, lone_server);
  put_varint(node, db.shards());
  rows.push_back(put_row(state_key(state_row::node, shard_id{0}), node));
  EVENTD_TRY(write_changes(db, rows));
  identity alone;
  alone.server = lone_server;
  alone.bootstrapped = true;
  return store_identity(db, alone);
}

} // namespace eventd::storage
