// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_reader.hpp"

#include <set>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/file/line_text.hpp"
#include "storage/codec/crc32c.hpp"
#include "tests/actors/source/file/fake_folder.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;
using namespace std::string_literals;

TEST_CASE("each line of a log is an event, also after a restart",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("app.log", "one\ntwo\r\n\nthr");
  auto events = in.look();
  CHECK(in.text_of(events) == "one|two||");
  REQUIRE(events.size() == 3);
  CHECK(events[0].type == "dev.eventd.file.line");
  CHECK(events[0].kind == data_kind::text);
  CHECK(events[0].attributes
        == std::vector<std::pair<std::string, std::string>>{
          {"subject", "app.log"},
          {"time", "2026-01-02T03:04:05.678Z"},
          {"datacontenttype", "text/plain"}});
  CHECK(events[1].id == events[0].id.substr(0, 17) + "4");
  in.restart();
  in.append("app.log", "ee\nfour\n");
  CHECK(in.lines() == "three|four|");
  CHECK(in.lines_after(60'000) == "");
}

TEST_CASE("a last line without an end counts once nothing follows it",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("a", "one\ntwo");
  CHECK(in.lines() == "one|");
  CHECK(in.wait_ms == 2'000);
  CHECK(in.lines_after(1'999) == "");
  CHECK(in.lines_after(1) == "two|");
  CHECK(in.wait_ms == folder_wait_ms);
  // The line's end comes late, which does not make an empty line.
  in.append("a", "\n");
  CHECK(in.lines() == "");
  in.append("a", "\nthree\n");
  CHECK(in.lines() == "|three|");
}

TEST_CASE("a log may be renamed, emptied or replaced, and no line is lost or "
          "doubled",
          "[source][files]") {
  for (const auto* pattern : {"*", "app.log"}) {
    for (auto is_down : {false, true}) {
      INFO(pattern << (is_down ? ", while no node runs" : ""));
      fake_folder in{make_line_reader};
      in.spec.pattern = pattern;
      in.write("app.log", "1\n2\n");
      CHECK(in.lines() == "1|2|");
      auto pause = [&] {
        if (is_down)
          in.restart();
      };
      pause();
      in.append("app.log", "3\n"); // Renamed before it was read.
      in.rename("app.log", "app.log.1");
      in.write("app.log", "4\n5\n6\n7\n");
      CHECK(in.lines() == "3|4|5|6|7|");
      pause();
      in.rename("app.log.1", "app.log.2");
      in.rename("app.log", "app.log.1");
      in.append("app.log.1", "8\n"); // By a program that still has it open.
      in.write("app.log", "9\n");
      CHECK(in.lines() == "8|9|");
      pause();
      in.append("app.log", "10\n"); // Copied before it was read, and emptied.
      in.write("app.log.3", in.files["app.log"].bytes);
      in.write("app.log", "11\n12\n");
      CHECK(in.lines() == "10|11|12|");
      pause();
      in.write("app.log", "");
      CHECK(in.lines() == "");
      pause();
      in.write("app.log", "13\n");
      CHECK(in.lines() == "13|");
      pause();
      auto inode = in.files["app.log"].inode; // The next file reuses it.
      in.files.erase("app.log");
      in.write("app.log", "14\n15\n16\n17\n");
      in.files["app.log"].inode = inode;
      CHECK(in.lines() == "14|15|16|17|");
      pause();
      auto copy = in.files["app.log"].bytes; // As rsync replaces it.
      in.files.erase("app.log");
      in.write("app.log", copy + "18\n");
      CHECK(in.lines() == "18|");
      CHECK(in.lines_after(60'000) == "");
    }
  }
}

TEST_CASE("a log that is renamed just before it is read keeps its position",
          "[source][files]") {
  for (auto has_next : {false, true}) {
    fake_folder in{make_line_reader};
    in.write("app.log", "1\n2\n");
    CHECK(in.lines() == "1|2|");
    in.append("app.log", "3\n");
    in.before_read = [&] {
      in.rename("app.log", "app.log.1");
      if (has_next)
        in.write("app.log", "4\n");
    };
    auto lines = in.lines();
    lines += in.lines();
    CHECK(lines == (has_next ? "3|4|" : "3|"));
  }
}

TEST_CASE("a log that was begun and rotated while no node ran is read",
          "[source][files]") {
  for (const auto* pattern : {"app.log*", "app.log"}) {
    fake_folder in{make_line_reader};
    in.spec.pattern = pattern;
    in.write("app.log", "1\n");
    CHECK(in.lines() == "1|");
    in.restart();
    in.append("app.log", "2\n");
    in.rename("app.log", "app.log.2");
    ++in.now_ms;
    in.write("app.log.1", "3\n");
    ++in.now_ms;
    in.write("app.log", "4\n");
    CHECK(in.lines() == "2|3|4|");
  }
}

TEST_CASE("what was rotated before the source began is not read",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log";
  in.write("app.log.1", "old\n");
  in.write("app.log", "1\n");
  CHECK(in.lines() == "1|");
  in.restart();
  in.write("app.log.notes", "no log\n");
  CHECK(in.lines() == "");
  CHECK(in.lines_after(60'000) == "");
}

TEST_CASE("logs that are rotated and deleted while the sink is slow are read",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log*";
  in.write("app.log", "0\n");
  CHECK(in.lines() == "0|");
  for (const auto& n : {"1"s, "2"s, "3"s}) {
    in.append("app.log", n + '\n');
    in.rename("app.log", "app.log.1");
    in.follow();
    in.files.erase("app.log.1");
    in.write("app.log." + n + ".gz", "\x1f\x8b\x08 and\nso on");
    ++in.now_ms;
    in.write("app.log", "");
    in.follow();
  }
  CHECK(in.lines() == "1|2|3|");
  CHECK(in.lines_after(2'000) == "");
  CHECK(in.lines_after(2'000) == "");
  CHECK(in.note().starts_with("app.log.1.gz: it is compressed"));
  CHECK(in.held.size() == in.files.size());
  CHECK(in.warnings == "");
}

TEST_CASE("a deleted log stays open as long as it may be written to",
          "[source][files]") {
  for (auto [writers, open_ms] : {std::pair{file_writers::none, 2'000},
                                  {file_writers::unknown, 60'000},
                                  {file_writers::some, 3'600'000}}) {
    fake_folder in{make_line_reader};
    in.write("a", "1\n");
    CHECK(in.lines() == "1|");
    in.files.clear();
    auto& file = in.held.begin()->second.last;
    file.writers = writers;
    file.bytes += "2\n";
    CHECK(in.lines() == "2|");
    in.look_after(open_ms - 1);
    REQUIRE(in.held.size() == 1);
    if (writers == file_writers::some)
      file.writers = file_writers::none;
    in.look_after(1);
    CHECK(in.held.empty());
    CHECK(in.marks.empty());
  }
}

TEST_CASE("a log that went away while no node ran is reported",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("a", "1\n");
  in.look();
  in.restart();
  in.files.clear();
  in.look();
  CHECK(in.warnings.starts_with("'a' was emptied or removed after 2 bytes"));
  CHECK(in.marks.empty());
}

TEST_CASE("a hole is skipped, and NUL bytes at the end may still be filled",
          "[source][files]") {
  for (auto size : {size_t{5}, 3 * log_piece_bytes + 1}) {
    fake_folder in{make_line_reader};
    std::string hole(size, '\0');
    in.write("a", "1\n");
    CHECK(in.lines() == "1|");
    in.write("a", hole + "2\n" + hole);
    CHECK(in.lines() == "2|");
    CHECK(in.lines_after(9'000) == "");
    in.restart();
    in.write("a", hole + "2\n3\n" + hole.substr(2));
    CHECK(in.lines() == "3|");
  }
}

TEST_CASE("half a line of JSON waits for its end, and its loss is reported",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.content_type = "application/json";
  in.write("a", "\n[1]\n\n[2");
  CHECK(in.lines() == "[1]|");
  CHECK(in.lines_after(60'000) == "");
  CHECK(in.note() == "a: its last line is not complete yet\n");
  in.append("a", "]\n[3");
  CHECK(in.lines() == "[2]|");
  in.files.clear();
  CHECK(in.lines() == "");
  CHECK(in.lines_after(2'000) == "");
  CHECK(in.warnings.starts_with("'a' ended in the middle of a line"));
}

TEST_CASE("a log goes on from the mark of protocol version 3",
          "[source][files]") {
  for (const auto* name : {"app.log", "app.log.1"}) { // Itself, or a copy.
    fake_folder in{make_line_reader};
    in.write("app.log", "");
    in.write(name, "12345678\n2\n");
    in.marks["app.log"]
      = "9 stamp " + std::to_string(storage::crc32c("12345678\n")) + " 100 0";
    auto events = in.look();
    REQUIRE(in.text_of(events) == "2|");
    CHECK(events[0].id == "stamp-9");
    in.restart();
    in.append(name, "3\n");
    CHECK(in.lines() == "3|");
  }
}

TEST_CASE("the same line has the same id after a crash, a new one has its own",
          "[source][files]") {
  fake_folder in{make_line_reader};
  std::set<std::string> ids;
  auto crash = [&] {
    in.loses_next_marks = true;
    auto first = in.look();
    auto again = in.look();
    REQUIRE(first.size() == 1);
    REQUIRE(again.size() == 1);
    CHECK(first[0].id == again[0].id);
    CHECK(ids.insert(first[0].id).second);
  };
  in.write("a", "x\n");
  crash();
  in.append("a", "x\n");
  crash();
  in.write("a", "x\n"); // Emptied, then written with the same text.
  crash();
  in.files.erase("a");
  CHECK(in.lines_after(2'000) == "");
  CHECK(in.marks.empty());
  --in.next_inode;
  in.write("a", "x\n");
  crash();
  in.spec.uid = "uid-2"; // Another FileSource reads it again.
  in.marks.clear();
  in.restart();
  crash();
}

TEST_CASE("text in any encoding becomes UTF-8, and anything else stays",
          "[source][files]") {
  struct row {
    std::string encoding;
    std::string first;
    std::string more;
    std::string lines;
  };
  for (const auto& x : std::initializer_list<row>{
         {"", "\xef\xbb\xbfé\n", "€\n", "é|€|"},
         {"", "\xff\xfe\xe9\0\n\0"s, "\xac\x20\r\0\n\0"s, "é|€|"},
         {"", "\xfe\xff\0\xe9\0\n"s, "\x20\xac\0\r\0\n"s, "é|€|"},
         {"", "caf\xe9\n", "é\n", "caf\xe9|é|"},
         {"WINDOWS-1252", "\x8a\n", "\xe9\n", "Š|é|"},
         {"UTF-16LE", "a\0\n\0"s, "b\0\n\0"s, "a|b|"},
         {"SHIFT_JIS", "\x83\x65\n", "a\n", "テ|a|"},
         {"", "\x81\xff\n", "a\n", "\x81\xff|a|"},
       }) {
    fake_folder in{make_line_reader};
    in.spec.encoding = x.encoding;
    in.write("a", x.first);
    auto lines = in.lines();
    in.restart();
    in.append("a", x.more);
    CHECK(lines + in.lines() == x.lines);
  }
  fake_folder in{make_line_reader};
  in.write("a", "\x81\xff\n");
  CHECK(in.look().at(0).kind == data_kind::binary);
}

TEST_CASE("a line that is too long comes in parts", "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("a", std::string(2 * line_bytes_max + 5, 'x') + "\nend\n");
  auto events = in.look();
  REQUIRE(events.size() == 4);
  CHECK(events[0].data.size() == line_bytes_max);
  CHECK(attribute_of(events[0], "continued") == "true");
  CHECK(attribute_of(events[1], "continued") == "true");
  CHECK(events[2].data == "xxxxx");
  CHECK(attribute_of(events[2], "continued") == "");
  CHECK(events[3].data == "end");
}

TEST_CASE("long logs come in batches, each with its marks", "[source][files]") {
  fake_folder in{make_line_reader};
  std::string line(99, 'x');
  std::string all;
  for (auto i = 0; i < 30'000; ++i)
    all += line + '\n';
  in.write("a", all);
  in.write("b", "b\n");
  CHECK(in.look().size() == 30'001);
  CHECK(in.batches >= 31);
  CHECK(in.marks.contains("b"));
  CHECK(in.marks["a"].starts_with("3000000 "));
}

TEST_CASE("a log that cannot be read holds up no other", "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("a", "a\n");
  in.write("b", "b\n");
  in.files["a"].problem = "Permission denied";
  CHECK(in.lines() == "b|");
  CHECK(in.obstacle() == "");
  in.files.erase("b");
  in.look_after(2'000);
  CHECK(in.obstacle() == "no file can be read; a: Permission denied");
  in.files["a"].problem = "";
  CHECK(in.lines_after(folder_wait_ms) == "a|");
  CHECK(in.obstacle() == "");
  CHECK(in.note() == "");
}

TEST_CASE("a log that a new pattern leaves out is not read on",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("app.log", "a\n");
  in.write("secret.log", "s\n");
  CHECK(in.lines() == "a|s|");
  in.spec.pattern = "app.log";
  in.restart();
  in.append("secret.log", "t\n");
  in.rename("app.log", "elsewhere");
  in.append("elsewhere", "b\n");
  CHECK(in.lines() == "b|");
  CHECK(in.warnings == "");
}
