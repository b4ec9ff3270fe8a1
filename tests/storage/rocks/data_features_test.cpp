// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/data_features.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <rocksdb/db.h>

#include "storage/codec/key.hpp"
#include "storage/log/write_job.hpp"
#include "storage/rocks/manifest.hpp"
#include "storage/rocks/remains.hpp"
#include "storage/state/command.hpp"
#include "storage/state/downgrade.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::storage {

namespace {

struct marked_database {
  marked_database() { reopen(); }

  void reopen() {
    db.reset();
    db = std::move(database::open({path, 2, false, {}}).value());
  }

  feature_set marked() {
    reopen();
    std::vector<std::string> names;
    REQUIRE(rocksdb::DB::ListColumnFamilies({}, path, &names).ok());
    feature_set found = 0;
    for (const auto& x : data_features)
      found |= std::ranges::count(names, x.mark()) == 0 ? 0 : x.bit;
    return found;
  }

  tests::temp_dir dir = tests::temp_dir::in_memory();
  std::string path = dir / "data";
  std::unique_ptr<database> db;
};

row_change entry_row(const std::string& payload,
                     entry_type type = entry_type::command) {
  return {row_change::kind::put, log_family(shard_id{1}),
          log_key(raft_index{1}),
          encode_record_header({type, raft_term{1}}, payload) + payload};
}

row_change named_row(state_row kind, std::string_view name) {
  return put_row(state_key(kind, shard_id{0}, name), "body");
}

} // namespace

TEST_CASE_METHOD(marked_database,
                 "data that every version reads leaves no mark",
                 "[storage][features]") {
  REQUIRE(write_changes(*db,
                        {entry_row({1, 0}), entry_row({5, 1}),
                         entry_row({1, 3}, entry_type::change),
                         named_row(state_row::cursor, "uid"),
                         named_row(state_row::resource, "secrets/a/b")},
                        true));
  REQUIRE(db->mark_features());
  CHECK(marked() == 0);
  CHECK(prepare_downgrade(*db, 1));
}

TEST_CASE_METHOD(marked_database,
                 "a mark goes only for a version that can read the data",
                 "[storage][features]") {
  auto [row, feature] = GENERATE(table<row_change, data_feature>({
    {entry_row({1, 1}), later_feature},
    {entry_row({8, 1}), later_feature},
    {put_row(state_key(state_row::resource, {}, "channels/a/b"),
             R"({"engine":"nats","topic":"t","owner":"u"})"),
     later_feature},
    {entry_row({10, 1}), timer_feature},
    {named_row(state_row::schedule, "1234"), later_feature},
    {named_row(state_row::cursor, "aside/uid"), queue_feature},
    {named_row(state_row::resource, "bindings.eventd.dev/a/b"), queue_feature},
    {named_row(state_row::resource, "queuepolicies.eventd.dev/a/b"),
     deployment_feature},
    {put_row(state_key(state_row::resource, {}, "queues.eventd.dev/a/b"),
             R"({"x-max-priority":5})"),
     deployment_feature},
  }));
  REQUIRE(write_changes(*db, {row}, true));
  CHECK(marked() == feature.bit);
  CHECK(db->shards() == 2);
  CHECK(remains::open(path, {})->shards() == 2);
  CHECK(prepare_downgrade(*db, feature.since - 1).error()
        == ec::format_too_new);
  CHECK(marked() == feature.bit);
  REQUIRE(prepare_downgrade(*db, feature.since));
  CHECK(read_manifest(path).is_sound);
  CHECK(marked() == 0);
}

TEST_CASE_METHOD(marked_database,
                 "a start marks the rows that an older version has left",
                 "[storage][features]") {
  auto row = named_row(state_row::cursor, "aside/uid");
  REQUIRE(write_changes(*db, {row}, true));
  REQUIRE(prepare_downgrade(*db, queue_feature.since));
  REQUIRE(db->mark_features());
  CHECK(marked() == queue_feature.bit);
  REQUIRE(write_changes(*db, {remove_row(row.key)}, true));
  CHECK(prepare_downgrade(*db, 1));
}

TEST_CASE_METHOD(marked_database, "a command counts until it is applied",
                 "[storage][features]") {
  auto payload
    = GENERATE(encode(put_cursors{{{"aside/uid", channel_id{1}, "x"}}}),
               encode(put_resource{"bindings.eventd.dev/a/b", "{}"}));
  REQUIRE(write_changes(*db, {entry_row(payload)}, true));
  CHECK(prepare_downgrade(*db, 6).error() == ec::format_too_new);
  auto applied = state_key(state_row::applied, shard_id{1});
  REQUIRE(write_changes(*db, {put_index(applied, raft_index{1})}, true));
  CHECK(prepare_downgrade(*db, 6));
}

TEST_CASE("the mark of a newer version is refused", "[storage][features]") {
  auto dir = tests::temp_dir::in_memory();
  rocksdb::Options options;
  options.create_if_missing = true;
  rocksdb::DB* opened = nullptr;
  REQUIRE(rocksdb::DB::Open(options, dir / "data", &opened).ok());
  std::unique_ptr<rocksdb::DB> db{opened};
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  REQUIRE(db->CreateColumnFamilies(
              {}, {"log-0", data_feature{0, 99, ""}.mark()}, &handles)
            .ok());
  for (auto* handle : handles)
    db->DestroyColumnFamilyHandle(handle);
  db.reset();
  auto refused = database::open({dir / "data", 1, false, {}}).error();
  CHECK(refused == ec::format_too_new);
  CHECK(refused.detail.find("0.99.0 or newer") != std::string::npos);
}

} // namespace eventd::storage
