// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/due_cursor.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using eventd::actors::due_cursor;

namespace {

/// Has read that the first event is due at 10.
due_cursor cursor_at_ten() {
  due_cursor made;
  made.on_totals({raft_index{1}, 3, 300, {5}});
  CHECK(made.read_ms() == 0);
  made.on_read({{}, due_key{10}});
  return made;
}

} // namespace

TEST_CASE("a due cursor reads again only when the first event is due, or gone",
          "[schedule]") {
  auto x = cursor_at_ten();
  CHECK(x.read_ms() == 10);
  x.on_added({20});
  x.on_cancelled({20});
  CHECK(x.read_ms() == 10);
  x.on_added({7});
  CHECK(x.read_ms() == 7);
  x.on_cancelled({7});
  CHECK(x.read_ms() == 0);
}

TEST_CASE("a due cursor keeps an event that came while others were entering",
          "[schedule]") {
  for (due_key added : {due_key{3}, due_key{15}}) {
    auto x = cursor_at_ten();
    x.on_added(added);
    x.on_entered({10}, {20});
    CHECK(x.first() == added);
    CHECK(x.next() == added);
  }
}

TEST_CASE("a due cursor passes a refused event, and comes back to it",
          "[schedule]") {
  auto x = cursor_at_ten();
  x.on_refused({10});
  x.on_read({{{due_key{11}}}, {}});
  x.on_entered({11}, {12});
  CHECK(x.has_skipped({10}));
  CHECK_FALSE(x.has_skipped({13}));
  CHECK(x.first() == due_key{10});
  x.rewind();
  CHECK(x.next() == due_key{10});
}
