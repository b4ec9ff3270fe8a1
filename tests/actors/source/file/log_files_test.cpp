// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_files.hpp"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

namespace {

/// Returns the logs of a source that has these marks.
log_files logs_of(const source_marks& marks, std::string pattern = "*") {
  file_spec spec;
  spec.pattern = std::move(pattern);
  return {std::make_shared<const file_spec>(std::move(spec)), marks};
}

/// Lists these files, all of which match the pattern.
void list_files(log_files& logs, std::vector<folder_entry> files) {
  for (auto& x : files)
    x.is_match = true;
  folder_listing listing;
  listing.files = std::move(files);
  logs.update(listing, 0);
}

/// Reads all of the next file that is due, and returns its name, if any.
std::string read_next(log_files& logs, int64_t now_ms) {
  auto* next = logs.next(now_ms);
  if (!next)
    return {};
  next->looked = next->version;
  next->is_done = true;
  return next->file.name;
}

/// Returns the marks that a node of protocol version 3 can read.
source_marks take_short_marks(log_files& logs) {
  auto marks = logs.take_marks();
  std::erase_if(marks, [](const auto& x) { return x.first.starts_with("~/"); });
  return marks;
}

} // namespace

TEST_CASE("marks follow a log to its new name, and end with its file",
          "[source][files]") {
  auto logs = logs_of({{"a", "10 stamp 7 1 0"}, {"b", "20 stamp 8 2 3"}});
  list_files(logs, {{"a", 3, 5}, {"b", 1, 10}, {"c", 2, 20}});
  CHECK(take_short_marks(logs)
        == source_marks{
          {"a", ""}, {"b", "10 stamp 7 1 0"}, {"c", "20 stamp 8 2 3"}});
  list_files(logs, {{"b", 1, 10}});
  CHECK(take_short_marks(logs) == source_marks{{"c", ""}});
  list_files(logs, {});
  CHECK(take_short_marks(logs) == source_marks{{"b", ""}});
}

TEST_CASE("a file that only has the inode of a log is another file",
          "[source][files]") {
  auto logs = logs_of({});
  list_files(logs, {{"a", 1, 5, 9, 2, 7}});
  CHECK(read_next(logs, 0) == "a");
  // One was made later, and one is on another device.
  list_files(logs, {{"a", 1, 5, 9, 3, 7}, {"b", 1, 5, 9, 4, 8}});
  CHECK(read_next(logs, 0) == "a");
  CHECK(read_next(logs, 0) == "b");
}

TEST_CASE("marks that say nothing about a log are removed", "[source][files]") {
  for (const auto* bad :
       {"5120 1767323045678 131 0f3a5c7e9b1d2f40", "x stamp 7 1 0",
        "10 stamp 7 1 9", "10 stamp 7 1", "0 stamp 7 1 0", "10 s 7 1 0 0"}) {
    INFO(bad);
    CHECK(logs_of({{"a", bad}}).take_marks() == source_marks{{"a", ""}});
  }
}

TEST_CASE("the log that was written to first is read first",
          "[source][files]") {
  auto logs = logs_of({{"b", "10 stamp 7 1 0"}});
  list_files(logs, {{"a", 3, 5, 30},
                    {"b", 4, 5, 40, 2},
                    {"c", 5, 5, 40, 1},
                    {"d", 1, 20, 40, 9},
                    {"e", 6, 0, 50}});
  CHECK(read_next(logs, 0) == "a");
  CHECK(read_next(logs, 0) == "d"); // It was "b" before.
  CHECK(read_next(logs, 0) == "c");
  CHECK(read_next(logs, 0) == "b");
  CHECK(read_next(logs, 0) == "e");
  CHECK(read_next(logs, 0) == "");
}

TEST_CASE("a file becomes a log when a link that fits leads to it",
          "[source][files]") {
  auto logs = logs_of({}, "current");
  folder_listing listing;
  listing.files.push_back({"app-2", 1, 5});
  logs.update(listing, 0);
  CHECK(read_next(logs, 0) == "");
  listing.files.push_back({"current", 1, 5});
  listing.files.back().is_match = true;
  logs.update(listing, 0);
  CHECK(read_next(logs, 0) == "current");
}

TEST_CASE("a file with two names is read once", "[source][files]") {
  auto logs = logs_of({});
  list_files(logs, {{"a", 1, 5}, {"b", 1, 5}});
  CHECK(read_next(logs, 0) == "a");
  CHECK(read_next(logs, 0) == "");
}
