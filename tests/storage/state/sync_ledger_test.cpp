// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/sync_ledger.hpp"

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/rocks/database.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::storage {

namespace {

struct ledger_node {
  explicit ledger_node(uint64_t id) : server(id) { restart(); }

  void restart(int64_t election_ms = 400) {
    ledger = sync_ledger::open(*db, server, election_ms).value();
  }

  void sync(int times = 1) const {
    for (int i = 0; i < times; ++i) {
      write_batch batch{*db};
      ledger->stage(batch, true);
      REQUIRE(db->write(batch, false));
      ledger->note_synced();
    }
  }

  std::string row() const {
    return body_of_row(db->get(state_family, key)).value().value_or("");
  }

  void roll_back(const std::string& old_row) {
    REQUIRE(write_changes(*db, {put_row(key, old_row)}));
    restart();
  }

  /// Returns whether the peer's packet proves a rollback.
  bool hear(const ledger_node& peer) const {
    raft_packet packet{{}, peer.server, server, 0, {}, 400};
    peer.ledger->sign(packet);
    return ledger->check(decode_raft_packet(encode(packet)).value());
  }

  uint64_t server;
  std::string key = state_key(state_row::ledger, shard_id{0});
  tests::temp_dir dir;
  std::unique_ptr<database> db
    = std::move(database::open({dir / "data", 2, false, {}}).value());
  std::shared_ptr<sync_ledger> ledger;
};

/// The witness has seen one sync more than the snapshot has.
struct witnessed_node {
  witnessed_node() {
    node.sync(2);
    snapshot = node.row();
    node.sync();
    REQUIRE_FALSE(node.hear(witness));
    REQUIRE_FALSE(witness.hear(node));
    witness.sync();
  }

  ledger_node node{1};
  ledger_node witness{2};
  std::string snapshot;
};

} // namespace

TEST_CASE_METHOD(witnessed_node, "a restart is no rollback",
                 "[storage][ledger]") {
  write_batch lost{*node.db};
  node.ledger->stage(lost, true);
  CHECK_FALSE(witness.hear(node));
  node.restart();
  for (int i = 0; i < 3; ++i) {
    node.sync();
    CHECK_FALSE(witness.hear(node));
    CHECK_FALSE(node.hear(witness));
  }
}

TEST_CASE_METHOD(witnessed_node, "a peer proves that one sync is missing",
                 "[storage][ledger]") {
  node.roll_back(snapshot);
  uint64_t shards = 0b11;
  SECTION("after restarts of both") {
    witness.restart();
    node.restart();
  }
  SECTION("after the node has written more, and caught up in one shard") {
    node.sync(10);
    node.ledger->note_caught_up(shard_id{0});
    shards = 0b10;
  }
  CHECK(node.hear(witness));
  node.sync();
  node.restart();
  CHECK(node.ledger->rolled_back_shards() == shards);
  node.ledger->note_recovered(shard_id{0});
  node.ledger->note_recovered(shard_id{1});
  CHECK_FALSE(node.hear(witness));
  CHECK(node.ledger->rolled_back_shards() == 0);
}

TEST_CASE_METHOD(witnessed_node,
                 "a process that was rolled back with its memory is noticed",
                 "[storage][ledger]") {
  node.ledger->note_caught_up(shard_id{0});
  CHECK_FALSE(node.ledger->check({{}, 2, 1, 0, {}, 400, 0, 3}));
  CHECK(node.ledger->check({{}, 2, 1, 0, {}, 400, 0, 4}));
  CHECK(node.ledger->rolled_back_shards() == 0b11);
}

TEST_CASE("a longer election timeout binds a node until it has waited for it",
          "[storage][ledger]") {
  ledger_node node{1};
  for (auto election_ms : {4'000, 400, 400})
    node.restart(election_ms);
  CHECK(node.ledger->promised_ms() == 4'000);
  node.ledger->end_old_promise(400);
  node.sync();
  node.restart();
  CHECK(node.ledger->promised_ms() == 400);
}

TEST_CASE_METHOD(witnessed_node, "the row of sync counts has fixed bytes",
                 "[storage][ledger]") {
  using namespace std::string_literals;
  witness.ledger->note_diverged();
  witness.sync();
  CHECK(witness.row() == "\2\0\0\0\0\0\0\0\2\0\1\x90\3\1\1\0\0\0\0\0\0\0\3"s);
  witness.restart();
  CHECK(witness.ledger->has_diverged());
}

} // namespace eventd::storage
