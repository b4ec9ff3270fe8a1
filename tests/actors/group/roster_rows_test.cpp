// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/roster_rows.hpp"

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE("a roster is stored as these bytes", "[group]") {
  roster all;
  REQUIRE(all.join(session_named("a"), ""));
  const std::string mark
    = "\004mark\034\010revision\0011\006holder\001a\005fence\0011";
  const std::string member = "\002id\001a\005lease\001a\002ms\0046000"
                             "\006credit\0018\005calls\0018\007session\0011";
  const auto whole = mark + "\006member\060" + member;
  CHECK(roster_rows{}.changes_of(all, false) == group_rows{{"", whole}});
  CHECK(roster_rows{}.changes_of(all, true)
        == group_rows{{"", mark + "\005slots\0011"},
                      {"/0", member + "\005place\0011"}});
  roster read;
  CHECK(roster_rows{}.load({{"", whole + "\005newer\001x"}}, read));
  CHECK(roster_rows{}.changes_of(read, false).at("") == whole);
  CHECK_FALSE(roster_rows{}.load({{"", whole.substr(0, 50)}}, read));
}

TEST_CASE_METHOD(group_stage,
                 "a join stores as much in a large group as in a small one",
                 "[group]") {
  ask(of<group_verb::join>("m1000"));
  auto first = written_bytes;
  for (int i = 1'001; i < 1'400; ++i)
    ask(of<group_verb::join>("m" + std::to_string(i)));
  CHECK(written_bytes < first + 10);
  fail_over();
  CHECK(size() == 400);
}

TEST_CASE_METHOD(
  group_stage,
  "members keep their order through an upgrade, reused slots and failed writes",
  "[group]") {
  auto ids = [this] {
    fail_over();
    std::string all;
    auto answer = ask({});
    for (const auto& x : answer->value().members)
      all += x.id;
    return all;
  };
  has_slots = false;
  for (const char* id : {"c", "b", "a"})
    ask(of<group_verb::join>(id));
  CHECK(rows.size() == 1);
  CHECK(ids() == "cba");
  has_slots = true;
  ask(of<group_verb::join>("d"));
  CHECK(ids() == "cbad");
  ask(of<group_verb::leave>("c"), false);
  std::exchange(writing, {})(failure{ec::no_space});
  ask(of<group_verb::join>("e"));
  pass(1'000);
  CHECK(ids() == "bade");
  CHECK(roster_rows::slots_of(rows.at("")).size() == 4);
}

} // namespace eventd::actors
