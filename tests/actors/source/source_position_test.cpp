// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source_position.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/event_text.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/data_features.hpp"
#include "storage/state/command.hpp"

namespace eventd::tests {

using actors::source_marks;
using actors::source_position;
using namespace std::string_literals;

TEST_CASE("a position has fixed bytes, and older versions can read its marks",
          "[actors][source][position]") {
  source_position x;
  x.move_to({"c", incarnation{7}, shard_id{2}, log_offset{9}, true}, 3);
  auto changes = x.changes_with({{"n", "1"}}, 4);
  CHECK(changes == "\1n\0011\3\1\0\4"s);
  CHECK(actors::marks_of(changes) == source_marks{{"n", "1"}});
  x.advance({{"n", "1"}});
  x.remember({5});
  auto whole = x.next_write(true).text;
  CHECK(whole == "\1c\7\11\1n\0011\15\1\3\2\1\10\5\0\0\0\0\0\0\0"s);
  source_position read{whole};
  CHECK(read.remembers(5));
  CHECK_FALSE(read.needs_whole());
  CHECK(read.next_write(true).text == whole);
}

TEST_CASE("the storage recognizes a position that holds an event",
          "[actors][source][position]") {
  auto features = [](const std::string& name, const std::string& position) {
    std::string body;
    storage::put_varint(body, storage::no_channel.value);
    storage::put_string(body, position);
    return storage::features_of_state(
      storage::state_key(storage::state_row::cursor, shard_id{0}, name),
      storage::seal_row(body));
  };
  source_position x;
  for (const auto& event : {"event"s, ""s}) {
    source_marks update{{"n", "1"}, {actors::parked_mark(1, 0), event}};
    auto wanted = event.empty() ? 0 : storage::source_feature.bit;
    CHECK(features(actors::changes_row("u"), x.changes_with(update)) == wanted);
    x.advance(update);
    CHECK(features("u", x.next_write(false).text) == wanted);
  }
}

TEST_CASE("the position of an older version is read, without outdated changes",
          "[actors][source][position]") {
  source_position x{"\1c\7\11\1n\0015"s};
  CHECK(x.sink().channel == "c");
  CHECK(x.sink().at == log_offset{9});
  CHECK_FALSE(x.sink().is_claimed);
  x.catch_up(source_position{}.changes_with({{"n", "1"}}));
  CHECK(x.marks() == source_marks{{"n", "5"}});
  CHECK(x.step() == 1);
  x.catch_up(actors::to_text({{"n", "6"}}));
  CHECK(x.marks() == source_marks{{"n", "6"}});
}

TEST_CASE("the newest changes and the stored whole are the position",
          "[actors][source][position]") {
  source_position x;
  x.advance({{"large", std::string(100'000, 'x')}, {"0", "there"}});
  auto write = x.next_write(true);
  auto first = write.text;
  auto whole = first;
  x.stored(write.step);
  std::string older;
  size_t wholes = 0;
  for (int i = 1; i <= 300; ++i) {
    source_marks update{{std::to_string(i), "there"},
                        {std::to_string(i - 1), ""}};
    auto changes = x.changes_with(update);
    x.advance(update);
    source_position read{whole};
    read.catch_up(changes);
    read.catch_up(older);
    REQUIRE(read.marks() == x.marks());
    REQUIRE_FALSE(read.has_gap());
    older = changes;
    if (write = x.next_write(true); write.is_whole) {
      ++wholes;
      whole = write.text;
      x.stored(write.step);
    }
  }
  CHECK(wholes > 0);
  CHECK(wholes < 5);
  source_position outdated{first};
  outdated.catch_up(older);
  CHECK(outdated.has_gap());
  CHECK(x.next_write(false).is_whole);
}

} // namespace eventd::tests
