// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/translation.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/cluster/link/link_bytes.hpp"
#include "actors/cluster/link/older_nodes.hpp"
#include "actors/cluster/link/short_forms.hpp"
#include "storage/model/bytes.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

namespace {

/// Names and values in turn, each after its length.
std::string wire_text(const std::vector<std::string>& parts) {
  std::string made;
  for (const auto& x : parts)
    storage::put_string(made, x);
  return made;
}

struct wire_world : tests::actor_fixture {
  std::string bytes(call_part part, caf::message x, uint32_t version) {
    std::string made;
    auto is_put = put_message(system, made, call, part, std::move(x), version);
    REQUIRE(is_put);
    return made;
  }

  /// What CAF alone makes of a message, as in the released versions.
  template <class... Ts>
  std::string released(Ts... xs) {
    std::string made;
    auto x = caf::make_message(std::move(xs)...);
    REQUIRE(put_message(system, made, {}, call_part::request, x, 1));
    return made;
  }

  template <class T>
  result<T> payload(call_part part, std::string_view bytes) {
    auto x = read_message(system, bytes);
    REQUIRE(x.has_value());
    if (auto done = from_wire(call, part, *x, bytes); !done)
      return done.error();
    REQUIRE(x->match_element<T>(x->size() - 1));
    return x->get_as<T>(x->size() - 1);
  }

  /// Checks that `x` is written as `old`, and that nothing is lost in reading.
  template <class T, class Old, class... Head>
  void check_form(call_part part, const T& x, const Old& old, Head... head) {
    auto wanted = released(head..., old);
    CHECK(bytes(part, caf::make_message(head..., x), 4) == wanted);
    auto read = payload<T>(part, wanted);
    REQUIRE(read.has_value());
    CHECK(bytes(part, caf::make_message(head..., *read), 4) == wanted);
  }

  call_name call;
};

subscription_status status_with_statistics() {
  subscription_status x;
  x.channel = "orders";
  x.filter_errors = 1;
  x.filter_passed = 2;
  x.filter_rejected = 3;
  x.failed = 4;
  x.failed_lacking = 5;
  x.failures_in_row = 6;
  x.last_status = 401;
  x.filter_error = "two\nlines";
  x.oldest.pending = 7;
  return x;
}

constexpr auto statistics_of_version_4
  = "orders\n1\n2\n3\n4\n5\n6\n401\ntwo\nlines";

} // namespace

TEST_CASE_METHOD(wire_world, "a change is sent as released nodes send it",
                 "[actors][link][versions]") {
  call = {call_target::store, atom::change::value};
  object_request x;
  x.verb = object_verb::patch;
  x.plural = "things";
  x.name = "a";
  x.body = "{}";
  x.force = true;
  auto request = released(atom::change_v,
                          wire_text({"verb", "2", "plural", "things", "name",
                                     "a", "body", "{}", "force", "1"}));
  auto asked = caf::make_message(atom::change_v, forwarded_change{x});
  CHECK(bytes(call_part::request, asked, 2) == request);
  CHECK(payload<forwarded_change>(call_part::request, request)->request == x);

  object_response y{true, false, "{}", 7, {"w"}};
  auto answer = released(
    wire_text({"created", "1", "at", "7", "body", "{}", "warning", "w"}));
  CHECK(bytes(call_part::answer, caf::make_message(y), 2) == answer);
  CHECK(*payload<object_response>(call_part::answer, answer) == y);
  CHECK(
    payload<object_response>(call_part::answer, released(uint64_t{1})).error()
    == ec::invalid_request);
}

TEST_CASE_METHOD(wire_world, "a webhook is sent as released nodes send it",
                 "[actors][link][versions]") {
  call = {call_target::controller, atom::hook::value};
  check_form(call_part::request,
             hook_request{{{"X-Empty", ""}, {"X-Time", "12:30"}}, "\xff\r\n"},
             wire_text({"header", "X-Empty:", "header", "X-Time:12:30", "body",
                        "\xff\r\n"}),
             atom::hook_v, std::string{"key"});
  check_form(call_part::answer, hook_response{401, "wrong"},
             wire_text({"status", "401", "message", "wrong"}));
  for (const auto& bad : {wire_text({"status", "99"}), wire_text({"status"})})
    CHECK(payload<hook_response>(call_part::answer, released(bad)).error()
          == ec::invalid_request);
}

TEST_CASE_METHOD(wire_world, "an inquiry is sent as released nodes send it",
                 "[actors][link][versions]") {
  call = {call_target::subscription, atom::inquire::value};
  CHECK(version_for(call) == 4);
  check_form(call_part::request, inquiry_request{inquiry_verb::drop, 3, 4},
             wire_text({"verb", "2", "first", "3", "end", "4"}), atom::find_v);
  inquiry_answer x;
  x.events.emplace_back().id = "e";
  x.total = 1;
  check_form(call_part::answer, x,
             wire_text({"event", wire_text({"id", "e"}), "total", "1"}));
}

TEST_CASE_METHOD(wire_world, "reports are sent as released nodes send them",
                 "[actors][link][versions]") {
  using namespace std::string_literals;
  call = {call_target::channel, atom::produce::value};
  check_form(call_part::answer,
             append_report{{{ec::none, true, log_offset{3}}, {}}, "no"},
             "\2no\0\7\0\0"s);
  call = {call_target::controller, atom::sources::value};
  std::vector<source_report> reports{{"u",
                                      "default/a",
                                      "PingSource",
                                      source_standing::broken,
                                      "R",
                                      "m",
                                      7,
                                      2,
                                      {{"a", 1}},
                                      {{"b", 2}}}};
  std::vector<std::string> texts{
    R"({"uid":"u","name":"default/a","kind":"PingSource","standing":3,)"
    R"("reason":"R","message":"m","events":7,"failures":2,)"
    R"("figures":{"a":1},"status":{"b":2}})"};
  check_form(call_part::answer, reports, texts);
  check_form(call_part::answer, reports, texts, uint64_t{9});
  texts = {"no JSON", R"({"new":1,"uid":"v"})"};
  auto read = payload<decltype(reports)>(call_part::answer, released(texts));
  REQUIRE(read->size() == 1);
  CHECK(read->front().uid == "v");
}

TEST_CASE_METHOD(wire_world, "a change of members is sent as three values",
                 "[actors][link][versions]") {
  using namespace std::string_literals;
  call = {call_target::membership, atom::change::value};
  member_change x{member_change::kind::replace, 4, "h:1"};
  auto request = released(atom::change_v, "replace"s, uint64_t{4}, "h:1"s);
  CHECK(bytes(call_part::request, caf::make_message(atom::change_v, x), 1)
        == request);
  CHECK(*payload<member_change>(call_part::request, request) == x);
  request = released(atom::change_v, "paint"s, uint64_t{4}, ""s);
  CHECK(payload<member_change>(call_part::request, request).error()
        == ec::invalid_request);
}

TEST_CASE_METHOD(wire_world, "a view of the cluster is sent as JSON",
                 "[actors][link][versions]") {
  call = {call_target::membership, atom::change::value};
  check_form(call_part::answer,
             cluster_view{json::object{{"self", 2}, {"changed", true}}},
             std::string{R"({"self":2,"changed":true})"});
  auto cut = released(std::string{R"({"self":)"});
  CHECK(payload<cluster_view>(call_part::answer, cut).error()
        == ec::invalid_request);
}

TEST_CASE_METHOD(wire_world, "an older node is asked for reports by one prefix",
                 "[actors][link][versions]") {
  call = {call_target::supervisor, atom::subs::value};
  report_query x{"a/", {"a/x ", "a/y "}};
  check_form(call_part::request, x, x.prefix, atom::subs_v);
  auto sent = bytes(call_part::request, caf::make_message(atom::subs_v, x), 5);
  CHECK(payload<report_query>(call_part::request, sent)->chosen == x.chosen);
  sent = released(atom::subs_v, uint64_t{7});
  CHECK(*payload<uint64_t>(call_part::request, sent) == 7);
}

TEST_CASE_METHOD(wire_world, "a node before version 4 is asked for all reports",
                 "[actors][link][versions]") {
  auto sent = [this](call_target whom, uint32_t version, auto... xs) {
    auto request = caf::make_message(xs...);
    call = name_call(whom, request);
    return bytes(call_part::request, request, version);
  };
  const report_query query{"a/"};
  const uint64_t after = 7;
  auto whom = call_target::supervisor;
  CHECK(sent(whom, 1, atom::chans_v, query) == released(atom::chans_v));
  CHECK(sent(whom, 3, atom::subs_v, query) == released(atom::subs_v));
  CHECK(sent(whom, 3, atom::subs_v, after) == released(atom::subs_v));
  CHECK(sent(whom, 4, atom::subs_v, after) == released(atom::subs_v, after));
  whom = call_target::controller;
  auto all = released(atom::sources_v, false);
  CHECK(sent(whom, 3, atom::sources_v, query) == all);
  CHECK(sent(whom, 3, atom::sources_v, after) == all);
  CHECK(sent(whom, 3, atom::probe_v, after) == released(atom::probe_v, after));
}

TEST_CASE_METHOD(wire_world, "news that come without a number get the number 0",
                 "[actors][link][versions]") {
  using reports = std::vector<source_report>;
  auto answer = [](auto asked, auto... xs) {
    auto request = caf::make_message(atom::sources_v, asked);
    auto x = caf::make_message(xs..., std::vector<std::string>{"{}"});
    auto name = name_call(call_target::controller, request);
    REQUIRE(from_wire(name, call_part::answer, x, "").has_value());
    return x;
  };
  auto old = answer(uint64_t{7});
  REQUIRE(old.match_elements<uint64_t, reports>());
  CHECK(old.get_as<uint64_t>(0) == 0);
  CHECK(old.get_as<reports>(1).size() == 1);
  CHECK(answer(uint64_t{7}, uint64_t{9}).get_as<uint64_t>(0) == 9);
  CHECK(answer(report_query{}).match_elements<reports>());
}

TEST_CASE("an older node finds the figures it knows after the channel's name",
          "[actors][link][versions]") {
  auto channel_for = [](subscription_status x, uint32_t version) {
    for_older_node(x, version);
    return x.channel;
  };
  CHECK(channel_for(status_with_statistics(), 4) == statistics_of_version_4);
  CHECK(channel_for(status_with_statistics(), 3) == "orders\n1");
  subscription_status plain;
  plain.channel = "orders";
  CHECK(channel_for(plain, 4) == "orders");
  plain.failed = 10;
  CHECK(channel_for(plain, 4) == "orders\n0\n0\n0\n10");
  CHECK(channel_for(plain, 1) == "orders");
}

TEST_CASE_METHOD(wire_world, "a status arrives with what both nodes know",
                 "[actors][link][versions]") {
  using list = std::vector<subscription_status>;
  auto sent = caf::make_message(uint64_t{9}, list(2, status_with_statistics()));
  for (uint32_t version : {4U, 5U}) {
    auto got = payload<list>(call_part::answer,
                             bytes(call_part::answer, sent, version));
    REQUIRE(got.has_value());
    auto& last = got->at(1);
    CHECK(last.channel == "orders");
    CHECK(last.oldest.pending == (version == 5 ? 7U : 0U));
    for_older_node(last, 4);
    CHECK(last.channel == statistics_of_version_4);
  }
}

TEST_CASE_METHOD(wire_world,
                 "a reason travels, or follows from an older node's text",
                 "[actors][link][versions]") {
  auto reason_of = [&](const char* text, attempt_reason sent) {
    delivery_outcome outcome;
    outcome.error = text;
    outcome.hints.reason = sent;
    return payload<delivery_outcome>(
             call_part::answer,
             bytes(call_part::answer, caf::make_message(outcome), 12))
      ->hints.reason;
  };
  using enum attempt_reason;
  CHECK(reason_of("any words", loop) == loop);
  CHECK(reason_of("any words", other) == other);
  CHECK(reason_of("a loop was ended: x", other) == loop);
  CHECK(reason_of("it redirects to x", other) == redirect);
  CHECK(reason_of("EventTransform a/b: x", other) == transform);
  call = {call_target::subscription, atom::inquire::value};
  auto older = released(wire_text(
    {"detail",
     "the next channel has dropped a duplicate: it already had the result of "
     "this event, or of one with the same source and id"}));
  CHECK(payload<inquiry_answer>(call_part::answer, older)->is_duplicate);
}

TEST_CASE_METHOD(wire_world, "a tail may have unknown fields, but not be cut",
                 "[actors][link][versions]") {
  auto text = released(subscription_status{})
              + wire_text({wire_text({"colour", "red", "failed", "3"})});
  CHECK(payload<subscription_status>(call_part::answer, text)->failed == 3);
  text.pop_back();
  CHECK(payload<subscription_status>(call_part::answer, text).error()
        == ec::invalid_request);
}

TEST_CASE_METHOD(wire_world,
                 "only an older node gets flow control and secrets as headers",
                 "[actors][link][versions]") {
  const std::string hint = "eventd-group-hint";
  delivery_request x;
  x.headers = {{"x-request-id", "alone"}};
  auto old = x;
  SECTION("to a group") {
    x.target = old.target = "group://shop/g";
    x.flow = {true, window_of_members, 8};
    old.headers.insert(
      old.headers.end(),
      {{hint, "alone"}, {hint, "window=0"}, {hint, "backlog=8"}});
  }
  SECTION("to a workload") {
    x.target = old.target = "http://a.shop.svc";
    x.secrets.signing = "key";
    x.signed_id = "u_1_2";
    old.headers.insert(old.headers.end(), {{"eventd token", ""},
                                           {"eventd signing", "key"},
                                           {"eventd id", "u_1_2"}});
  }
  auto sent = caf::make_message(atom::deliver_v, x);
  CHECK(bytes(call_part::request, sent, 4) == released(atom::deliver_v, old));
  for (uint32_t version : {3U, 4U, 5U}) {
    auto got = payload<delivery_request>(
      call_part::request, bytes(call_part::request, sent, version));
    REQUIRE(got.has_value());
    CHECK(got->headers == x.headers);
    CHECK(got->flow.is_alone == x.flow.is_alone);
    CHECK(got->flow.window == x.flow.window);
    CHECK(got->flow.backlog == x.flow.backlog);
    CHECK(got->secrets.signing == x.secrets.signing);
    CHECK(got->signed_id == x.signed_id);
  }
}

TEST_CASE_METHOD(wire_world,
                 "only an older node gets an outcome's hints as headers",
                 "[actors][link][versions]") {
  delivery_outcome x;
  auto old = x;
  x.hints = {true, true, true, true, 0};
  for (const auto* value : {"broken", "unconfirmed", "one-member", "busy=0"})
    old.headers.emplace_back("eventd-group-hint", value);
  for (uint32_t version : {4U, 5U}) {
    auto got = payload<delivery_outcome>(
      call_part::answer,
      bytes(call_part::answer, caf::make_message(x), version));
    REQUIRE(got.has_value());
    CHECK(got->headers.empty());
    CHECK(got->hints.is_unreachable == (version == 5));
    CHECK(bytes(call_part::answer, caf::make_message(*got), 4)
          == released(old));
  }
}

TEST_CASE_METHOD(wire_world, "a workload is asked as released nodes ask it",
                 "[actors][link][versions]") {
  const std::string key = "kind/shop/a";
  auto check = [&]<class Ask, class Answer>(auto verb, Ask x,
                                            const std::string& asked, Answer y,
                                            const std::string& answered) {
    call = name_call(call_target::workload, caf::make_message(verb));
    auto request = released(verb, key, asked);
    CHECK(bytes(call_part::request, caf::make_message(verb, key, x), 4)
          == request);
    CHECK(payload<Ask>(call_part::request, request).has_value());
    CHECK(bytes(call_part::answer, caf::make_message(y), 4)
          == released(answered));
    CHECK(payload<Answer>(call_part::answer, released(answered)).has_value());
  };
  auto header = wire_text({"name", "A", "value", "b"});
  check(atom::hook_v, proxied_request{"PUT", "/x", {{"A", "b"}}, "in"},
        wire_text(
          {"method", "PUT", "target", "/x", "header", header, "body", "in"}),
        proxied_answer{201, {{"A", "b"}}, "out"},
        wire_text({"status", "201", "header", header, "body", "out"}));
  check(atom::read_v, log_request{"p", true, 2, true, 3, 4, true, 5},
        wire_text({"pod", "p", "previous", "1", "from", "2", "tails", "1",
                   "tail", "3", "since", "4", "timestamps", "1", "wait", "5"}),
        log_answer{"line", 6, true},
        wire_text({"text", "line", "next", "6", "ended", "1"}));
  check(atom::stop_v, end_request{}, "", end_answer{}, "");
}

TEST_CASE_METHOD(wire_world, "an older node is asked for its whole state",
                 "[actors][link][versions]") {
  auto request = caf::make_message(
    atom::fetch_v, state_request{shard_id{1}, 2, 3, state_part::waiting,
                                 raft_index{4}, "key", 5});
  call = name_call(call_target::reader, request);
  CHECK(bytes(call_part::request, request, 8)
        == released(atom::fetch_v, shard_id{1}, uint64_t{2}, uint64_t{3}));
  auto got = payload<state_request>(call_part::request,
                                    bytes(call_part::request, request, 9))
               .value();
  CHECK(std::vector<uint64_t>{got.shard.value, got.token, got.offset,
                              got.applied_min.value, got.bytes_max}
        == std::vector<uint64_t>{1, 2, 3, 4, 5});
  CHECK(got.part == state_part::waiting);
  CHECK(got.from == "key");
}

TEST_CASE_METHOD(wire_world, "a renamed verb keeps its name between nodes",
                 "[actors][link][versions]") {
  auto check
    = [&](call_target whom, auto own, caf::atom_value old, auto... xs) {
        auto request = caf::make_message(own, xs...);
        call = name_call(whom, request);
        auto sent = bytes(call_part::request, request, 6);
        std::string_view rest = sent;
        auto got = read_message(system, rest).value();
        CHECK(got.template get_as<caf::atom_value>(0) == old);
        REQUIRE(from_wire(name_call(whom, got), call_part::request, got, rest)
                  .has_value());
        CHECK(got.template match_elements<decltype(own), decltype(xs)...>());
        CHECK(got.template get_as<caf::atom_value>(0) == decltype(own)::value);
        return sent;
      };
  using enum call_target;
  const std::string key = "a";
  check(channel, atom::claim_v, caf::atom("open"), key, uint64_t{1});
  check(channel, atom::produce_v, caf::atom("write"), event_batch{});
  check(reader, atom::fetch_row_v, caf::atom("mend"), damaged_place{});
  check(subscription, atom::inquire_v, caf::atom("find"), inquiry_request{});
  check(workload, atom::proxy_v, caf::atom("hook"), key, proxied_request{});
  CHECK(check(reader, atom::fetch_v, caf::atom("fetch"),
              state_request{shard_id{1}, 2, 3})
        == released(atom::fetch_v, shard_id{1}, uint64_t{2}, uint64_t{3}));
}

TEST_CASE_METHOD(wire_world,
                 "a publish and its answer are short, except for older nodes",
                 "[actors][link][versions]") {
  using namespace std::string_literals;
  call = {call_target::channel, atom::append::value};
  std::string records;
  tests::add_event(records, "a", "1");
  tests::add_event(records, "b", "2");
  auto check
    = [&](call_part part, const caf::message& x, const std::string& form) {
        CHECK(bytes(part, x, feature::short_forms) == form);
        auto old = bytes(part, x, feature::short_forms - 1);
        CHECK(old.starts_with('\0'));
        CHECK(bytes(part, read_short_form(form).value(), 1) == old);
        CHECK_FALSE(read_short_form(form + 'x').has_value());
        for (size_t n = 0; n < form.size(); ++n) {
          std::string_view cut{form.data(), n};
          CHECK(read_message(system, cut).error() == ec::corrupt_record);
        }
      };
  joined_append both{tests::open_events(records, 2), {1, 1}};
  check(call_part::request, caf::make_message(atom::append_v, both),
        "\xf0\2" + wire_text({records}) + "\2\1\1");
  std::vector<append_result> results{{log_offset{129}, 2, 3},
                                     {{}, 0, 1, {}, false}};
  check(call_part::answer, caf::make_message(results),
        "\xf1\2\x81\1\2\3\1\0\0\1\0"s);
  // Only 0.15 reads the refusal of one request.
  results = {{.first = {},
              .refusal = std::make_shared<failure>(ec::id_reused, "why", 7U)}};
  auto answer = caf::make_message(results);
  CHECK(bytes(call_part::answer, answer, feature::v0_15 - 1)
        == "\xf1\1\0\0\0\1"s);
  auto read = read_short_form(bytes(call_part::answer, answer, feature::v0_15));
  auto refusal = read.value().get_as<std::vector<append_result>>(0)[0].refusal;
  REQUIRE(refusal);
  CHECK(*refusal == ec::id_reused);
  CHECK(refusal->offset == 7U);
}

} // namespace eventd::actors
