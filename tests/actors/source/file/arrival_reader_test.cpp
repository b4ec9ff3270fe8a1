// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/arrival_reader.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/source/file/fake_folder.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// Returns the names of the files that have arrived.
std::string names_of(const std::vector<source_event>& events) {
  std::string out;
  for (const auto& x : events)
    out += attribute_of(x, "subject") + ' ';
  return out;
}

} // namespace

TEST_CASE("a file arrives once it has not changed for the settle time",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.write("a b.csv", "one");
  CHECK(in.look().empty());
  CHECK(in.wait_ms == 2'000);
  in.now_ms += 1'999;
  in.append("a b.csv", ",two");
  CHECK(in.look().empty());
  CHECK(in.look_after(1'999).empty());
  auto events = in.look_after(1);
  REQUIRE(events.size() == 1);
  const auto& event = events.front();
  CHECK(event.type == "dev.eventd.file.arrived");
  CHECK(event.source == "/source");
  CHECK(event.kind == data_kind::none);
  CHECK(event.attributes
        == std::vector<std::pair<std::string, std::string>>{
          {"subject", "a b.csv"},
          {"time", "2026-01-02T03:04:07.677Z"},
          {"filesize", "7"},
          {"sha256", "digest-of-one,two"},
          {"dataref", "file:///in/a%20b.csv"}});
  CHECK(in.look_after(60'000).empty());
  in.restart();
  CHECK(in.look_after(60'000).empty());
}

TEST_CASE("what came while nobody looked is found, the oldest first",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  for (const auto* name : {"c", "a", "b"}) {
    in.write(name, name);
    in.now_ms += 10;
  }
  in.look();
  CHECK(names_of(in.look_after(2'000)) == "c a b ");
  in.restart();
  in.write("d", "d");
  in.look();
  CHECK(names_of(in.look_after(2'000)) == "d ");
}

TEST_CASE("the same file has the same id after a crash, another one has not",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.write("a", "1");
  in.look();
  in.loses_next_marks = true;
  auto first = in.look_after(2'000);
  in.look();
  auto again = in.look_after(2'000);
  REQUIRE(first.size() == 1);
  REQUIRE(again.size() == 1);
  CHECK(first[0].id == again[0].id);
  in.write("a", "1");
  in.look();
  auto next = in.look_after(2'000);
  REQUIRE(next.size() == 1);
  CHECK(next[0].id != first[0].id);
}

TEST_CASE("a replaced file arrives again, new inodes alone bring nothing",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.write("a", "old");
  in.write("b", "old");
  in.look();
  CHECK(in.look_after(2'000).size() == 2);
  in.files["a"].inode = 900;
  in.files["a"].bytes = "new"; // Size and time stay.
  in.files["b"].inode = 901;
  in.look();
  CHECK(names_of(in.look_after(2'000)) == "a ");
  in.restart();
  in.look();
  CHECK(in.look_after(2'000).empty());
}

TEST_CASE("an upload under another name arrives when it gets its own",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.spec.pattern = "*.csv";
  in.write("a.csv.part", "1");
  in.write(".hidden.csv", "1");
  in.look();
  CHECK(in.look_after(9'000).empty());
  in.rename("a.csv.part", "a.csv");
  in.look();
  CHECK(names_of(in.look_after(2'000)) == "a.csv ");
}

TEST_CASE("the content of a file is the data, up to its limit",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.spec.content = true;
  in.spec.settle_ms = 0;
  in.write("full", std::string(file_content_max, 'x'));
  in.write("large", std::string(file_content_max + 1, 'x'));
  in.write("small", "\xff");
  auto events = in.look();
  REQUIRE(events.size() == 3);
  CHECK(in.batches == 2); // One MiB is a batch of its own.
  CHECK(events[0].data.size() == file_content_max);
  CHECK(attribute_of(events[1], "filesize") == "1048577");
  CHECK(events[1].kind == data_kind::none);
  CHECK(attribute_of(events[1], "datacontenttype") == "");
  CHECK(events[2].data == "\xff");
  CHECK(events[2].kind == data_kind::binary);
  CHECK(attribute_of(events[2], "datacontenttype")
        == "application/octet-stream");
}

TEST_CASE("a file that cannot be read holds up no other", "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.write("a", "1");
  in.write("b", "1");
  in.files["a"].problem = "Permission denied";
  in.look();
  CHECK(names_of(in.look_after(2'000)) == "b ");
  CHECK(in.note() == "a: Permission denied\n");
  CHECK(in.obstacle() == "");
  in.files["a"].problem = "";
  CHECK(in.look_after(folder_wait_ms - 1).empty());
  CHECK(names_of(in.look_after(1)) == "a ");
}

TEST_CASE("an upload arrives only when it is not open for writing any more",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  in.write("a", "half");
  in.files["a"].writers = file_writers::some;
  in.write("b", "1");
  in.files["b"].writers = file_writers::unknown;
  in.look();
  CHECK(names_of(in.look_after(60'000)) == "b ");
  CHECK(in.note() == "a: it is still open for writing\n");
  in.files["a"].writers = file_writers::none;
  CHECK(names_of(in.look_after(1'000)) == "a ");
  CHECK(in.note() == "");
}

TEST_CASE("many files arrive in batches, and their marks go with them",
          "[source][files]") {
  fake_folder in{make_arrival_reader};
  for (auto i = 0; i < 2'500; ++i)
    in.write("file-" + std::to_string(i), "1");
  in.look();
  CHECK(in.look_after(2'000).size() == 2'500);
  CHECK(in.batches == 3);
  CHECK(in.marks.size() == 2'500);
  in.files.clear();
  CHECK(in.look().empty());
  CHECK(in.marks.empty());
}
