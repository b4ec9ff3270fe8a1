// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/spilled_messages.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Each `o` is an unfinished message, and each `.` a finished one.
message_line line_like(std::string_view picture) {
  message_line line{true};
  line.grow(picture.size());
  for (size_t i = 0; i < picture.size(); ++i)
    if (picture[i] == '.') {
      line.take(i);
      line.finish(i);
    }
  return line;
}

} // namespace

TEST_CASE("messages are set aside only if that frees others",
          "[actors][queue][room]") {
  using list = std::vector<uint64_t>;
  spilled_messages none;
  CHECK(none.plan(line_like("..ooo"), 9).empty());
  CHECK(none.plan(line_like("ooo.o"), 9) == list{0, 1, 2});
  CHECK(none.plan(line_like(".oo.o...o"), 9) == list{1, 2, 4});
  CHECK(none.plan(line_like("o...o..."), 4) == list{0});
  auto many = line_like(std::string(600, 'o') + '.');
  CHECK(none.plan(many, 600).size() == 512);
}

TEST_CASE(
  "a message that was set aside comes back after a restart, unless it is done",
  "[actors][queue][room]") {
  auto event = tests::node_fixture::events({"a", "b"});
  event.stored_at = log_time{7};
  spilled_messages spilled;
  CHECK_FALSE(spilled.add(event, 1));
  for (uint64_t offset : {0, 1, 3, 5}) {
    event.first_offset = log_offset{offset};
    REQUIRE(spilled.add(event, 1'000));
  }
  auto row = spilled.encode();
  CHECK(row.starts_with(std::string_view{"\0\7", 2}));
  CHECK_FALSE(spilled_messages::decode(row.substr(0, row.size() - 1)));
  auto stored = spilled_messages::decode(row).value();
  CHECK(stored.all().at(1)[0].id() == "a");
  CHECK(stored.all().at(1).stored_at.value == 7);

  auto before = line_like(".o...o.o");
  message_line line{true};
  line.restore(before.position(), 5, 8, stored.all());
  CHECK(line.ready().ranges() == before.ready().ranges());
  CHECK(stored.first_in_log(line) == 7);
  CHECK(stored.keep_only(line.unfinished()));
  CHECK(stored.bytes() == spilled.bytes() / 2);
}
