// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_copies.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/file/arrival_reader.hpp"
#include "actors/source/file/line_reader.hpp"
#include "tests/actors/source/file/fake_folder.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE("only a file that begins with all that was read is a copy",
          "[source][files]") {
  std::string edge(2 * log_head_bytes, 'x');
  auto text = [&](const std::string& middle) {
    return edge + '\n' + middle + '\n' + edge + '\n';
  };
  struct row {
    const char* name;
    std::string bytes;
    size_t events;
    bool is_new_file = true;
  };
  for (auto is_down : {false, true})
    for (const auto& x : std::initializer_list<row>{
           {"job1.log.1", text("a") + "more\n", 1},
           {"job1.log.1", text("b") + "more\n", 4},
           {"job1.log", text("a") + "more\n", 1},
           {"job1.log", text("b"), 3},
           {"job1.log", text("a"), 0, false},
           {"job1.log", text("b"), 3, false},
           {"job10.log", text("a"), 3},
         }) {
      INFO(x.name << ' ' << x.events << (is_down ? ", down" : ""));
      fake_folder in{make_line_reader};
      in.write("job1.log", text("a"));
      CHECK(in.look().size() == 3);
      if (is_down)
        in.restart();
      ++in.now_ms;
      if (x.is_new_file)
        in.files.erase(x.name);
      in.write(x.name, x.bytes);
      auto events = in.look().size();
      CHECK(events + in.look_after(copy_quiet_ms).size() == x.events);
    }
}

TEST_CASE("a copy that is still being written is not taken for a new log",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("app.log", "1\n2\n3\n");
  CHECK(in.lines() == "1|2|3|");
  in.write("app.log.1", "1\n2");
  CHECK(in.lines_after(100) == "");
  in.append("app.log", "4\n");
  in.write("app.log.1", "1\n2\n3\n4\n");
  CHECK(in.lines_after(1'000) == "4|");
  // A file that only has a similar name is read after a while.
  in.write("app.log.new", "a\n");
  CHECK(in.lines_after(100) == "");
  CHECK(in.lines_after(copy_quiet_ms) == "a|");
}

TEST_CASE("a copy that lacks the newest lines of its log is not sent again",
          "[source][files]") {
  for (const auto* copy : {"one\ntwo\n", "one\ntwo\nthr"}) {
    fake_folder in{make_line_reader};
    in.write("app.log", "one\ntwo\nthree\n");
    CHECK(in.lines() == "one|two|three|");
    in.write("app.log.1", copy);
    in.write("app.log", "four\n");
    CHECK(in.lines() == "four|");
    in.restart();
    in.look();
    CHECK(in.lines_after(9'000) == "");
    CHECK(in.warnings == "");
  }
}

TEST_CASE("a log with a rotated name does not wait as long as it grows",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("worker.log", std::string(log_head_bytes, 'x') + '\n');
  in.look();
  std::string lines;
  for (auto i = 0; i < 5; ++i) {
    in.append("worker-2.log", "a\n");
    lines += in.lines_after(1'000);
  }
  CHECK(lines == "a|a|a|a|a|");
}

TEST_CASE("a copy that cannot be read at first is still known as one",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.write("app.log", "1\n");
  CHECK(in.lines() == "1|");
  in.write("app.log.1", "1\n2\n");
  in.files["app.log.1"].problem = "Permission denied";
  in.write("app.log", "");
  CHECK(in.lines() == "");
  in.files["app.log.1"].problem = "";
  CHECK(in.lines_after(folder_wait_ms) == "2|");
}

TEST_CASE("several copies that were made while the sink was slow are read",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log";
  in.write("app.log", "1\n");
  CHECK(in.lines() == "1|");
  in.write("app.log.2", "1\n2\n");
  ++in.now_ms;
  in.write("app.log.1", "3\n");
  ++in.now_ms;
  in.write("app.log", "4\n");
  CHECK(in.lines() == "2|3|4|");
}

TEST_CASE("a backup that is written again repeats nothing, and stands in for "
          "a log that is emptied",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log";
  std::string sent;
  for (const auto* line : {"1\n", "2\n", "3\n"}) {
    in.append("app.log", line);
    sent += in.lines_after(1);
    in.write("app.log.bak", in.files["app.log"].bytes);
    sent += in.lines_after(1);
    sent += in.lines_after(copy_quiet_ms);
  }
  CHECK(sent == "1|2|3|");
  in.write("app.log.bak", "1\n2\n3\n4\n");
  ++in.now_ms;
  in.write("app.log", "5\n");
  sent = in.lines_after(1);
  CHECK(sent + in.lines_after(copy_quiet_ms) == "4|5|");
  CHECK(in.warnings == "");
}

TEST_CASE("a file from before a log is no copy of it", "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log";
  in.write("app.log.1", "banner\nold\n");
  ++in.now_ms;
  in.write("app.log", "banner\n");
  CHECK(in.lines() == "banner|");
  in.restart();
  CHECK(in.lines() == "");
  CHECK(in.lines_after(9'000) == "");
}

TEST_CASE("what an empty log got while eventd was down is sent or reported",
          "[source][files]") {
  fake_folder in{make_line_reader};
  in.spec.pattern = "app.log";
  in.write("app.log.3.gz", "\x1f\x8b");
  in.write("app.log", "");
  in.look();
  in.restart();
  in.look();
  CHECK(in.warnings == "");
  in.restart();
  in.now_ms += 1'000;
  in.write("app.log.2.gz", "\x1f\x8b");
  in.write("app-2026-01-02.log", "a\n");
  CHECK(in.lines() == "a|");
  CHECK(in.warnings.starts_with("'app.log.2.gz' was written and compressed"));
}

TEST_CASE("a file that is out of reach for a moment is not sent again",
          "[source][files]") {
  for (auto make : {make_line_reader, make_arrival_reader}) {
    fake_folder in{make};
    in.write("a", "line\n");
    auto events = in.look().size();
    CHECK(events + in.look_after(9'000).size() == 1);
    for (auto is_refused : {true, false}) {
      in.restart();
      in.files["a"].is_refused = is_refused;
      CHECK(in.look().empty());
      CHECK(in.look_after(9'000).empty());
    }
  }
}
