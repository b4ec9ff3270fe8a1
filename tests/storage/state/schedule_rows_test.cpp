// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/schedule_rows.hpp"

#include "tests/fixtures/golden.hpp"
#include "tests/storage/state/copy_fixture.hpp"

using namespace eventd;
using namespace eventd::tests::copying;

namespace {

scheduled_event waiting_event(int64_t due_ms, char name) {
  return {{due_ms}, {name}, std::string(3, name)};
}

/// Returns the first letter of each record.
std::string waiting_in(const database& db, channel_id channel) {
  schedule_query what{.events_max = 10, .bytes_max = 100, .total = 10};
  what.shard = shard;
  what.channel = channel;
  std::string made;
  auto page = read_schedule(db, what);
  for (const auto& x : page.value().events)
    made += x.record[0];
  return made;
}

} // namespace

TEST_CASE("the rows of a waiting event are the frozen bytes",
          "[storage][schedule][golden]") {
  schedule_events added{channel_id{300}, {}, {waiting_event(1'000, 'a')}};
  schedule_totals totals;
  apply_to(totals, added, raft_index{7});
  std::vector<row_change> rows;
  schedule_rows out{shard_id{1}, added.id, rows};
  out.put(added.events[0]);
  out.put(totals);
  std::string bytes;
  for (const auto& x : rows)
    bytes.append(x.key).append(open_row(x.value).value());
  CHECK(tests::hex(bytes) == tests::hex(tests::golden("schedule_rows")));
}

TEST_CASE_METHOD(copy_fixture,
                 "a copy of the state replaces the events that wait",
                 "[storage][schedule][copy]") {
  commit(tests::open_payload(one));
  commit(tests::open_payload(two));
  auto at = commit(encode(
    schedule_events{one, {}, {waiting_event(9, 'a'), waiting_event(5, 'b')}}));
  commit(encode(schedule_events{two, {}, {waiting_event(1, 'z')}}));
  write_state(state());
  CHECK(waiting_in(*other, one) == "ba");
  commit(encode(unschedule_events{
    one, at, {}, {{{5, at.value, 1}, {'b'}, scheduled_bytes(3)}}}));
  commit(encode(schedule_events{one, {}, {waiting_event(9, 'c')}}));
  commit(encode(close_channel{two}));
  write_state(state());
  CHECK(waiting_in(*other, one) == "ac");
  CHECK(waiting_in(*other, two).empty());
  schedule_query by_hash{schedule_query::kind::by_hash, {{'a'}, {'b'}, {'c'}}};
  by_hash.shard = shard;
  by_hash.channel = one;
  CHECK(read_schedule(*other, by_hash).value().events.size() == 2);
  auto copy = load_other();
  CHECK(copy.channel(one)->scheduled.count == 2);
  CHECK(copy.scheduled_bytes() == 2 * scheduled_bytes(3));
}
