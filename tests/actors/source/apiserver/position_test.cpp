// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/position.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/source/event_text.hpp"

namespace eventd::actors {

namespace {

const std::string pod_reader = "v1/Pod default";
constexpr int64_t noon_ms = 1'700'000'000'000;

/// Reads a whole list, and returns its changes: "add a-1 update b-1".
std::string told_of_list(watch_position& at,
                         const std::vector<seen_object>& all,
                         const std::string& version) {
  std::string told;
  auto tell = [&](std::string_view what, const std::string& uid) {
    told.append(told.empty() ? "" : " ").append(what).append(" ").append(uid);
  };
  at.begin_list();
  for (const auto& x : all) {
    auto changes = at.compare(x);
    if (!changes.replaced.empty())
      tell("remove", changes.replaced);
    if (changes.change)
      tell(*changes.change == change_type::add ? "add" : "update", x.uid);
    at.pass(x, version);
  }
  for (const auto& x : at.gone())
    tell("remove", x.uid);
  at.end_list(version, noon_ms);
  return told;
}

/// Returns the marks of a position that has seen a and b.
source_marks marks_with_a_and_b() {
  watch_position at{pod_reader, true, {}};
  told_of_list(at, {{"a", "a-1", "5", 0}, {"b", "b-1", "9", 0}}, "10");
  source_marks marks;
  update(marks, at.take_marks());
  return marks;
}

} // namespace

TEST_CASE("a list after an absence tells what is new, changed and gone",
          "[source][apiserver][position]") {
  watch_position at{pod_reader, true, marks_with_a_and_b()};
  CHECK(at.version() == "10");
  CHECK(told_of_list(at, {{"a", "a-1", "5", 0}, {"c", "c-1", "12", 0}}, "20")
        == "add c-1 remove b-1");
  CHECK(told_of_list(at, {{"a", "a-1", "21", 0}, {"c", "c-2", "22", 0}}, "30")
        == "update a-1 remove c-1 add c-2");
  CHECK(told_of_list(at, {{"a", "a-1", "21", 0}, {"c", "c-2", "22", 0}}, "40")
          .empty());
}

TEST_CASE("changes that a watch has sent are not sent by a later list",
          "[source][apiserver][position]") {
  source_marks marks = marks_with_a_and_b();
  watch_position at{pod_reader, true, marks};
  at.take(change_type::add, {"c", "c-1", "11", 0}, noon_ms);
  at.take(change_type::remove, {"a", "a-1", "12", 0}, noon_ms);
  at.take(change_type::update, {"b", "b-1", "13", 0}, noon_ms);
  // Only what has changed is marked.
  auto changes = at.take_marks();
  CHECK(changes
        == source_marks{{pod_reader, "13 1700000000000"},
                        {pod_reader + "/a", ""},
                        {pod_reader + "/c", "c-1"}});
  update(marks, changes);
  watch_position again{pod_reader, true, marks};
  CHECK(
    told_of_list(again, {{"b", "b-1", "13", 0}, {"c", "c-1", "11", 0}}, "20")
      .empty());
}

TEST_CASE("a list that was not finished goes on where it was",
          "[source][apiserver][position]") {
  source_marks marks = marks_with_a_and_b();
  {
    watch_position at{pod_reader, true, marks};
    at.begin_list();
    at.pass({"a", "a-1", "15", 0}, "20"); // Its update was emitted.
    update(marks, at.take_marks());
  }
  watch_position at{pod_reader, true, marks};
  CHECK(told_of_list(at, {{"a", "a-1", "15", 0}, {"b", "b-1", "16", 0}}, "25")
        == "update b-1");
}

TEST_CASE("with too many objects to know, the time tells what is new",
          "[source][apiserver][position]") {
  std::vector<seen_object> many;
  for (int i = 1'000; i < 6'000; ++i)
    many.push_back({"pod-" + std::to_string(i), "uid-" + std::to_string(i), "5",
                    noon_ms - 60'000});
  watch_position at{pod_reader, true, {}};
  at.begin_list();
  CHECK_FALSE(at.has_enough());
  for (const auto& x : many)
    at.pass(x, "10");
  CHECK(at.has_enough());
  at.end_list("10", noon_ms);
  auto marks = at.take_marks();
  size_t bytes = 0;
  for (const auto& [name, value] : marks)
    bytes += value.size();
  CHECK(bytes < 100);
  watch_position again{pod_reader, true, marks};
  CHECK(told_of_list(again,
                     {{"pod-1000", "uid-1000", "12", noon_ms - 60'000},
                      {"pod-new", "uid-new", "13", noon_ms + 60'000}},
                     "20")
        == "update uid-1000 add uid-new");
}

TEST_CASE("objects are forgotten when they become too many",
          "[source][apiserver][position]") {
  source_marks marks = marks_with_a_and_b();
  watch_position at{pod_reader, true, marks};
  at.take(change_type::add,
          {"c", std::string(watch_position::known_bytes_max, 'x'), "11", 0},
          noon_ms);
  update(marks, at.take_marks());
  CHECK(marks == source_marks{{pod_reader, "11 1700000000000 ?"}});
}

TEST_CASE("another object with a known name is new, whatever its version",
          "[source][apiserver][position]") {
  watch_position at{pod_reader, true, marks_with_a_and_b()};
  CHECK(told_of_list(at, {{"a", "a-2", "3", 0}, {"b", "b-1", "9", 0}}, "20")
        == "remove a-1 add a-2");
}

TEST_CASE("a reader knows its marks from those of others",
          "[source][apiserver][position]") {
  for (const auto* own : {"", "/a", "/a/b", " list"})
    CHECK(watch_position::owns(pod_reader, pod_reader + own));
  for (const auto* other : {"#2", "#2/a", "2"})
    CHECK_FALSE(watch_position::owns(pod_reader, pod_reader + other));
  CHECK_FALSE(watch_position::owns(pod_reader, "v1/Pod"));
}

TEST_CASE("versions are compared as numbers of any length",
          "[source][apiserver][position]") {
  CHECK(is_later_version("10", "9"));
  CHECK(is_later_version("18446744073709551617", "18446744073709551616"));
  CHECK_FALSE(is_later_version("9", "10"));
  CHECK_FALSE(is_later_version("9", "9"));
  CHECK(is_later_version("1", ""));
}

} // namespace eventd::actors
