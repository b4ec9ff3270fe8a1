// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/groups.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

namespace {

/// Returns one request with each verb, and its bytes.
std::vector<std::pair<group_verb::any, std::string>> requests_as_bytes() {
  namespace verb = group_verb;
  const member_ref who{"a", "l"};
  const std::string member = "\006member\015\002id\001a\005lease\001l";
  const call_body data{"t", "b"};
  const std::string body = "\004body\017\004type\001t\005bytes\001b";
  group_member joiner;
  joiner.id = "a";
  joiner.url = "u";
  const auto event = tests::one_event("e");
  const std::string record{event.records()};
  const auto reply = "\005reply" + (static_cast<char>(record.size()) + record);
  const std::string group = "\005group\003n/g";
  auto head = [&](const std::string& number) {
    return "\004verb" + (static_cast<char>(number.size()) + number) + group;
  };
  return {
    {verb::members{2, true, 3},
     group + "\005after\0012\010hasafter\0011\004wait\0013"},
    {verb::join{joiner, "p"},
     head("1") + "\005token\001p\006member\013\002id\001a\003url\001u"},
    {verb::renew{who}, head("2") + member},
    {verb::leave{who, "left"}, head("3") + member + "\006reason\004left"},
    {verb::take{who, "x", 2, 3, 4, true},
     head("4") + member + "\004life\001x\005after\0012\005fence\0013"
       + "\004wait\0014\010stopping\0011"},
    {verb::answer{"j", who, data, 200, event, 2, true},
     head("5") + "\005token\001j" + member + body + "\006status\003200" + reply
       + "\005retry\0012\007receipt\0011"},
    {verb::progress{"j", who, data},
     head("6") + "\005token\001j" + member + body},
    {verb::receipt{"j"}, head("7") + "\005token\001j"},
    {verb::call{"c", {"a"}, data, call_rule::quorum, 3, 4, true, true},
     head("8") + "\005token\001c\006member\005\002id\001a\004wait\0014" + body
       + "\004rule\0012\007timeout\0013\005keeps\0011\011operation\0011"},
    {verb::follow{"c", 2, 3, 4},
     head("9") + "\005token\001c\005after\0012\004wait\0013\007timeout\0014"},
    {verb::cancel{"c"}, head("10") + "\005token\001c"},
    {verb::kept{}, head("11")},
    {verb::forget{}, head("12")},
    {verb::end{}, head("13")},
    {verb::miss{who, 2}, head("14") + member + "\007timeout\0012"},
    {verb::room{"s", 2, true, true},
     head("15")
       + "\005token\001s\004wait\0012\011ownwindow\0011\011throttled\0011"},
    {verb::rest{}, head("16")},
    {verb::poll{who, "p", 2, 3, 4, true, "x", 5, 6, true},
     head("17") + member + "\005token\001p\003max\0012\004wait\0013"
       + "\007timeout\0014\010hasafter\0011\004life\001x\005after\0015"
       + "\005fence\0016\011continued\0011"},
    {verb::hang_up{who, "p"}, head("18") + member + "\005token\001p"},
    {verb::drain{who}, head("19") + member},
    {verb::withdraw{"s"}, head("20") + "\005token\001s"},
    {verb::unknown{99}, head("99")},
  };
}

} // namespace

// Released nodes send and expect these bytes.
TEST_CASE("each request to a group is sent as these bytes",
          "[actors][protocol]") {
  const auto cases = requests_as_bytes();
  REQUIRE(cases.size() == std::variant_size_v<group_verb::any>);
  for (const auto& [sent, bytes] : cases) {
    INFO(sent.index());
    CHECK(encode(group_request{"n/g", sent}) == bytes);
    // A node skips fields that it does not know, or that the verb lacks.
    group_request got;
    REQUIRE(decode("\005newer\001x\006reason\004left" + bytes, got));
    CHECK(got.verb.index() == sent.index());
    CHECK(encode(got) == bytes);
    CHECK_FALSE(decode(bytes.substr(0, bytes.size() - 1), got));
  }
}

TEST_CASE("a request says what an older group would not understand",
          "[actors][protocol]") {
  group_verb::join poller;
  poller.member.polls = true;
  group_verb::call named;
  named.body.method = "m";
  group_verb::call for_holder;
  for_holder.is_for_holder = true;
  const std::vector<std::pair<group_verb::any, std::string>> cases{
    {group_verb::join{}, ""},
    {poller, "members that poll"},
    {group_verb::call{}, ""},
    {named, "methods"},
    {group_verb::drain{}, "draining"},
    {for_holder, "calls to the active consumer"}};
  for (const auto& [verb, what] : cases)
    CHECK(group_request{"n/g", verb}.novelty() == what);
}

TEST_CASE("a request with a damaged number is refused", "[actors][protocol]") {
  group_request got;
  CHECK_FALSE(decode("\004verb\001x", got));
  CHECK_FALSE(decode("\005after\001x", got));
}

TEST_CASE("a group's answer reaches another node whole, or is refused",
          "[actors][protocol]") {
  group_answer sent;
  sent.jobs.resize(2);
  sent.jobs[0].event = tests::one_event("e");
  sent.jobs[0].origin.fence = UINT64_MAX;
  sent.jobs[1].call
    = std::make_shared<call_body>(call_body{"", {'\0', '\xff'}});
  sent.call.rows.push_back({"a", row_state::gone, 0, -1, {}});
  auto text = encode(sent);
  group_answer got;
  REQUIRE(decode(text, got));
  CHECK(got.jobs.at(0).event[0].id() == "e");
  CHECK(got.jobs.at(0).origin.fence == UINT64_MAX);
  CHECK(got.jobs.at(1).body().bytes == sent.jobs[1].body().bytes);
  CHECK(got.call.rows.at(0).state == row_state::gone);
  CHECK(got.call.rows.at(0).took_ms == -1);
  text.pop_back();
  CHECK_FALSE(decode(text, got));
}

} // namespace eventd::actors
