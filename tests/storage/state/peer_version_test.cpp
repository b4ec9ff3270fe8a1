// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A data directory remembers the versions of other nodes. This must also work
// if an older eventd, which remembers only their starts, has used it in
// between.

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/state/identity.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::tests {

namespace {

constexpr uint64_t peer = 7;

struct peer_version_fixture {
  temp_dir dir;
  std::unique_ptr<storage::database> db
    = std::move(storage::database::open({dir / "db", 1, false, {}}).value());

  void put(storage::state_row row, const std::string& value) {
    std::string rest;
    storage::put_big_endian(rest, peer);
    storage::write_batch batch{*db};
    batch.put(storage::state_family, storage::state_key(row, shard_id{0}, rest),
              value);
    REQUIRE(db->write(batch, false));
  }

  storage::peer_boot load() {
    auto x = storage::load_peer_boot(*db, peer);
    REQUIRE(x);
    return *x;
  }
};

/// Returns the row of a start, as every version of eventd writes it.
std::string start_row(uint64_t counter, uint64_t id) {
  std::string body;
  storage::put_fixed(body, counter);
  storage::put_fixed(body, id);
  return storage::seal_row(body);
}

} // namespace

TEST_CASE_METHOD(peer_version_fixture,
                 "a peer's version is known after a restart",
                 "[storage][identity][versions]") {
  const storage::peer_boot seen{3, 33, 2, "0.2.0"};
  REQUIRE(storage::store_peer_boot(*db, peer, seen));
  db.reset();
  db = std::move(storage::database::open({dir / "db", 1, false, {}}).value());
  CHECK(load() == seen);
}

TEST_CASE_METHOD(
  peer_version_fixture,
  "a peer's version is forgotten when an older eventd has seen it start again",
  "[storage][identity][versions]") {
  put(storage::state_row::peer_boot, start_row(3, 33));
  CHECK(load() == storage::peer_boot{3, 33, 0, ""});
  REQUIRE(storage::store_peer_boot(*db, peer, {3, 33, 2, "0.2.0"}));
  CHECK(load().protocol == 2);
  put(storage::state_row::peer_boot, start_row(4, 44));
  CHECK(load() == storage::peer_boot{4, 44, 0, ""});
}

TEST_CASE_METHOD(peer_version_fixture,
                 "a damaged version is not known, and refuses no peer",
                 "[storage][identity][versions]") {
  REQUIRE(storage::store_peer_boot(*db, peer, {3, 33, 2, "0.2.0"}));
  for (const auto& row :
       {std::string{"damaged"}, storage::seal_row(""),
        storage::seal_row(std::string{"\3\0\0\0\0\0\0\0\2\0\0\0\5", 13})}) {
    put(storage::state_row::peer_version, row);
    CHECK(load() == storage::peer_boot{3, 33, 0, ""});
  }
}

} // namespace eventd::tests
