// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/row_kinds.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/raft/rows.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/rescue.hpp"
#include "storage/state/scrub.hpp"
#include "storage/state/sync_ledger.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/storage/state/copy_fixture.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

/// The compiler prints a value that has no name as a cast: "(state_row)65".
template <state_row letter>
bool is_enumerator() {
  return std::string_view{__PRETTY_FUNCTION__}.find("state_row)")
         == std::string_view::npos;
}

template <size_t... byte>
auto enumerators_among(std::index_sequence<byte...>) {
  return std::array{is_enumerator<static_cast<state_row>(byte)>()...};
}

/// A node with rows of every kind in shard 0, all in table files. A new kind
/// must be added here, and then has to pass all tests below.
struct every_kind : tests::copying::copy_fixture {
  static constexpr shard_id home{0};
  static constexpr channel_id orders{1};

  every_kind() {
    for (const auto& x : std::vector<command>{
           open_channel{orders, incarnation{1}, "shop", "orders"},
           put_cursors{{{"billing", orders, "0"}}},
           put_resource{"things/shop/a", "{}", 2},
           schedule_events{
             orders, {}, {{{5}, {'a'}, "soon"}, {{9}, {'b'}, "late"}}}})
      REQUIRE(node->commit(home, encode(x)));
    REQUIRE(node->append(home, orders, {"now"}));
    REQUIRE(node->commit(
      home, encode(erase_events{orders, {{log_offset{0}, log_offset{1}}}})));
    REQUIRE(store_peer_boot(node->db(), 2, {1, 1, 1, "0.1.0"}));
    REQUIRE(sync_ledger::open(node->db(), 1, 400));
    REQUIRE(store_identity(node->db(), load_identity(node->db()).value()));
    write(node->db(),
          {copied_row(home, raft_index{1}), start_row(home, {}),
           put_index(state_key(state_row::ahead, home), raft_index{1})});
    REQUIRE(node->db().flush());
    for (const auto& kind : row_kinds) {
      INFO("the fixture needs rows of " << kind.name);
      REQUIRE_FALSE(rows_in(node->db(), kind).empty());
    }
  }

  static tests::copying::row_map rows_in(const database& db,
                                         const row_kind& kind) {
    return rows_of(db, family_of(kind.owner, home),
                   kind.letter == no_letter ? ""
                                            : state_key(kind.letter, home));
  }

  /// Returns the keys of the applied state and of the index.
  static std::vector<std::string> rebuildable_keys(const database& db) {
    std::vector<std::string> keys;
    for (const auto& kind : row_kinds)
      if (kind.is_applied_state() || kind.rebuild != row_rebuild::never)
        for (const auto& row : rows_in(db, kind))
          keys.push_back(row.first);
    return keys;
  }
};

} // namespace

TEST_CASE("the table describes each letter of a row exactly once",
          "[storage][row_kinds]") {
  auto is_named = enumerators_among(std::make_index_sequence<256>{});
  for (size_t byte = 1; byte < is_named.size(); ++byte) {
    INFO("letter " << static_cast<char>(byte));
    CHECK(std::ranges::count(row_kinds, static_cast<state_row>(byte),
                             &row_kind::letter)
          == (is_named[byte] ? 1 : 0));
  }
}

TEST_CASE_METHOD(every_kind, "the table describes each family of a database",
                 "[storage][row_kinds]") {
  auto known = read_manifest(dir / "data");
  CHECK(row_families(node->db().shards()).size()
        == known.first_logs.size() - known.marks.size());
}

TEST_CASE_METHOD(
  every_kind,
  "a scrub passes sound rows of every kind, and finds a flipped bit",
  "[storage][row_kinds]") {
  auto& db = node->db();
  for (const auto& kind : row_kinds) {
    INFO(kind.name);
    auto rows = rows_in(db, kind);
    auto& [key, value] = *rows.rbegin();
    CHECK(kind.check(key, value));
    tests::flip(value.back());
    CHECK_FALSE(kind.check(key, value));
    if (kind.is_repairable())
      continue;
    CHECK(scrub_kind(db, kind, home, {}, UINT64_MAX).value().next == "");
    put(db, family_of(kind.owner), key, value);
    CHECK(scrub_kind(db, kind, home, {}, UINT64_MAX).error()
          == ec::corrupt_record);
  }
}

TEST_CASE_METHOD(
  every_kind, "a scrub names the file with a damaged block of waiting events",
  "[storage][row_kinds]") {
  node.reset();
  auto table = tests::tables_of(dir / "data", "default").at(0);
  tests::flip_bit(table, tests::bytes_of(table).find("soon"));
  auto db = database::open({dir / "data", 2, false, {}}).value();
  auto why = scrub_kind(*db, *find_row_kind("T"), home, {}, UINT64_MAX).error();
  CHECK(why == ec::corrupt_store);
  CHECK(why.detail.find(table.filename().string()) != std::string::npos);
}

TEST_CASE_METHOD(
  every_kind,
  "a snapshot replaces every kind of the applied state, and no other",
  "[storage][row_kinds]") {
  auto nothing = read_state(*other, home).value();
  write_state(state(home), home);
  for (const auto& kind : row_kinds)
    if (kind.is_applied_state())
      CHECK(rows_in(*other, kind) == rows_in(node->db(), kind));
  write(node->db(), rows_of_state(home, nothing.bytes).value());
  for (const auto& kind : row_kinds) {
    INFO(kind.name);
    CHECK(rows_in(node->db(), kind).empty() == kind.is_applied_state());
  }
}

TEST_CASE_METHOD(every_kind,
                 "a snapshot may have only the kinds that its receivers know",
                 "[storage][row_kinds]") {
  std::string accepted;
  for (const auto& kind : row_kinds) {
    auto row = *rows_in(node->db(), kind).begin();
    std::string bytes;
    put_string(bytes, row.first);
    put_string(bytes, row.second);
    put_fixed(bytes, crc32c(bytes));
    if (rows_of_state(home, bytes))
      accepted += row.first.front();
  }
  CHECK(accepted == "aknxRuwT");
}

TEST_CASE_METHOD(
  every_kind, "a salvage keeps or rebuilds every kind that comes from the log",
  "[storage][row_kinds]") {
  const auto* lost = GENERATE("nothing", "state", "default", "idx");
  CAPTURE(lost);
  auto keys = rebuildable_keys(node->db());
  node.reset();
  for (const auto& table : tests::tables_of(dir / "data", lost))
    std::filesystem::remove(table);
  auto files = remains::open(dir / "data").value();
  auto rescued = rescue_shard(files, home, nullptr).value();
  auto db = write_rescued(files, {rescued, {}}, dir / "new").value();
  CHECK(rebuildable_keys(*db) == keys);
}

TEST_CASE_METHOD(every_kind, "a closed channel leaves no rows that it owns",
                 "[storage][row_kinds]") {
  REQUIRE(node->commit(home, encode(close_channel{orders})));
  for (const auto& kind : row_kinds)
    if (kind.owner == row_owner::channel || kind.owner == row_owner::schedule)
      CHECK(rows_in(node->db(), kind) == tests::copying::row_map{});
}

TEST_CASE_METHOD(every_kind,
                 "a node that begins anew keeps no kind but its own",
                 "[storage][row_kinds]") {
  REQUIRE(begin_anew(node->db(), 7));
  for (const auto& kind : row_kinds)
    if (kind.owner != row_owner::node)
      CHECK(rows_in(node->db(), kind) == tests::copying::row_map{});
}
