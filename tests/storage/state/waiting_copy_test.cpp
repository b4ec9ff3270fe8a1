// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/waiting_copy.hpp"

#include <random>

#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/log/records.hpp"
#include "storage/state/schedule_rows.hpp"
#include "tests/storage/state/copy_fixture.hpp"

namespace eventd::tests::copying {

namespace {

/// The other database has an old state of waiting events that come and go.
struct paging_fixture : copy_fixture {
  static constexpr uint64_t page_bytes = 400;

  paging_fixture() {
    commit(open_payload(one));
    churn(30);
    write_state(state());
    churn(10);
  }

  /// Adds and removes events. Their few hashes are used again and again.
  void churn(int entries) {
    for (; entries > 0; --entries) {
      event_hash hash{static_cast<char>(dice() % 24)};
      if (auto old = live.extract(hash)) {
        commit(encode(unschedule_events{
          one, {}, {}, {{old.mapped(), hash, scheduled_bytes(1)}}}));
        continue;
      }
      live[hash] = {static_cast<int64_t>(dice() % 100), applied().value + 1};
      commit(encode(schedule_events{one, {}, {{live[hash], hash, "x"}}}));
    }
  }

  /// Copies at most so many pages, each of a later moment.
  void copy_pages(int count) {
    for (std::optional key = first_page_key(shard); key && count > 0; --count) {
      auto sent = read_page(node->db(), shard, *key, {}, page_bytes).value();
      CHECK(sent.bytes.size() <= page_bytes);
      auto page = open_page(shard, *key, sent.bytes).value();
      page.rows.push_back(
        put_index(state_key(state_row::ahead, shard), sent.applied));
      write(*other, page.rows);
      key = page.next;
      churn(2);
    }
  }

  void check_equal_after_replay() {
    auto own = load_other();
    auto records
      = read_records(node->db(), shard, own.applied() + 1, applied());
    std::vector<row_change> rows;
    for (const auto& x : records.value())
      REQUIRE(own.apply(own.applied() + 1, x.type, *x.payload, rows));
    write(*other, rows);
    CHECK(rows_of(*other, schedule_family)
          == rows_of(node->db(), schedule_family));
    CHECK(own.channel(one)->scheduled.count == live.size());
  }

  std::minstd_rand dice{1};
  std::map<event_hash, due_key> live;
};

} // namespace

TEST_CASE_METHOD(
  paging_fixture,
  "pages of many moments and the log give exactly the source's rows",
  "[storage][copy]") {
  auto resident = read_state(node->db(), shard, state_part::resident).value();
  CHECK(needs_pages(rows_of_state(shard, resident.bytes).value()));
  CHECK_FALSE(needs_pages(rows_of_state(shard, state().bytes).value()));
  copy_pages(1'000);
  write_state(resident);
  check_equal_after_replay();
}

TEST_CASE_METHOD(paging_fixture,
                 "the log makes up for a copy that ends after any page",
                 "[storage][copy]") {
  for (int pages = 1; pages < 16; ++pages) {
    CAPTURE(pages);
    copy_pages(pages);
    check_equal_after_replay();
    write_state(state());
    churn(5);
  }
}

TEST_CASE_METHOD(
  paging_fixture,
  "half a copy without its log keeps the events that have waited all along",
  "[storage][copy]") {
  auto own = load_other().applied();
  copy_pages(GENERATE(2, 9));
  CHECK(load_ahead(*other, shard).value() > own);
  REQUIRE(drop_ahead(*other, shard, own));
  CHECK(load_ahead(*other, shard).value() == own);
  std::map<event_hash, due_key> kept;
  std::vector<row_change> rows;
  for (const auto& [key, value] : rows_of(*other, schedule_family, "T")) {
    auto event = decode_scheduled(key, value).value();
    CHECK(event.key.index <= own.value);
    kept[event.hash] = event.key;
    schedule_rows{shard, one, rows}.put(event);
    CHECK(other->get(schedule_family, rows.back().key).value()
          == rows.back().value);
  }
  CHECK(rows_of(*other, schedule_family).size() == rows.size());
  CHECK(load_other().channel(one)->scheduled.count == kept.size());
  for (const auto& [hash, key] : live)
    CHECK((key.index > own.value || kept.contains(hash)));
}

TEST_CASE_METHOD(
  paging_fixture,
  "a page is refused if it is damaged, too old or out of its place",
  "[storage][copy]") {
  auto key = first_page_key(shard);
  CHECK(read_page(node->db(), shard, key, applied() + 1, 1).error()
        == ec::conflict);
  CHECK(read_page(node->db(), shard_id{0}, key, {}, 1).error()
        == ec::invalid_request);
  auto good = read_page(node->db(), shard, key, applied(), 1).value().bytes;
  CHECK(open_page(shard, key, good).value().rows.size() == 2);
  CHECK_FALSE(open_page(shard, key + "x", good));
  CHECK_FALSE(open_page(shard, key, state().bytes));
  for (size_t i = 0; i < good.size(); ++i)
    CHECK_FALSE(open_page(shard, key, good.substr(0, i)));
  auto may_end_at = [&](const std::string& end) {
    auto bytes = good.substr(0, 2);
    put_string(bytes, key);
    put_string(bytes, end);
    put_fixed(bytes, crc32c(bytes));
    return open_page(shard, key, bytes).has_value();
  };
  CHECK(may_end_at(first_page_key(shard + 1)));
  CHECK_FALSE(may_end_at(first_page_key(shard + 1) + "x"));
  CHECK_FALSE(may_end_at(key));
}

TEST_CASE_METHOD(paging_fixture,
                 "the channels of a state come without its other rows",
                 "[storage][copy]") {
  commit(encode(put_cursors{{{"s", one, "7"}}}));
  append(one, {"now"});
  auto part = read_state(node->db(), shard, state_part::channels).value();
  auto rows = rows_of_state(shard, part.bytes).value();
  std::string letters;
  for (const auto& row : rows)
    if (row.what == row_change::kind::put)
      letters += row.key.front();
  CHECK(letters == "na");
}

} // namespace eventd::tests::copying
