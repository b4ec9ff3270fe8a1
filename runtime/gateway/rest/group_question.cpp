// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/group_question.hpp"

#include "runtime/base/net/status.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/bus/call_text.hpp"
#include "runtime/gateway/bus/member_text.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

failure parameter_must_be(const query_parameter& given,
                          const std::string& expected) {
  return {ec::invalid_request, given.name + " must be " + expected, given.name};
}

template <class T>
result<void> take_count(const query_parameter& given, uint64_t most, T& to,
                        uint64_t least = 1) {
  auto number = parse_number(given.value).value_or(UINT64_MAX);
  if (number < least || number > most)
    return parameter_must_be(given, "a whole number from "
                                      + std::to_string(least) + " to "
                                      + std::to_string(most));
  to = static_cast<T>(number);
  return {};
}

result<void> take_busy(const query_parameter& given, group_question& question) {
  // This many job names fit into a URL that proxies accept.
  constexpr size_t jobs_max = 128;
  constexpr size_t name_bytes = 16;
  for (std::string_view rest = given.value; !rest.empty();) {
    auto name = take_word(rest, ',');
    if (name.size() != name_bytes || question.busy.size() == jobs_max)
      return parameter_must_be(given, "the field job of at most "
                                        + std::to_string(jobs_max)
                                        + " events, comma-separated");
    question.busy.emplace_back(name);
  }
  return {};
}

/// Reads seconds, which may have a fraction.
result<void> take_wait(const query_parameter& given, group_question& question) {
  std::string_view text = given.value;
  auto dot = std::min(text.find('.'), text.size());
  auto seconds = parse_number(text.substr(0, dot)).value_or(call_ms_max);
  auto fraction = std::string{text.substr(std::min(dot + 1, text.size()))};
  auto is_number = fraction.find_first_not_of("0123456789") == fraction.npos;
  fraction.resize(3, '0');
  auto ms = std::min<uint64_t>(seconds, call_ms_max) * 1'000
            + parse_number('1' + fraction).value_or(1'000) - 1'000;
  if (!is_number || ms > call_ms_max)
    return parameter_must_be(given, "a number of seconds from 0 to "
                                      + std::to_string(call_ms_max / 1'000));
  question.wait_ms = ms;
  return {};
}

result<void> take_parameter(const query_parameter& given,
                            group_question& question) {
  if (given.name == "watch") {
    question.watches = is_true(given.value);
  } else if (given.name == "keep") {
    question.keeps = is_true(given.value);
  } else if (given.name == "lease") {
    question.lease = given.value;
  } else if (given.name == "after") {
    question.cursor = given.value;
  } else if (given.name == "method") {
    return check_method(question.body.method = given.value);
  } else if (given.name == "timeoutMs") {
    return take_count(given, call_ms_max, question.timeout_ms);
  } else if (given.name == "max") {
    return take_count(given, limits::in_flight_max, question.max);
  } else if (given.name == "events" || given.name == "calls") {
    auto& room = given.name == "events" ? question.events : question.calls;
    return take_count(given, limits::in_flight_max, room.emplace(),
                      /*least=*/0);
  } else if (given.name == "busy") {
    return take_busy(given, question);
  } else if (given.name == "wait") {
    return take_wait(given, question);
  } else if (given.name == "require") {
    auto rule = EVENTD_TRY(parse_rule(given.value));
    question.rule = rule;
  } else if (question.since = parse_number(given.value); !question.since) {
    return parameter_must_be(given, "a revision");
  }
  return {};
}

/// @param known the route's parameters, each between two spaces
result<void> read_target(group_question& question, std::string_view known) {
  const auto& asked = question.session.request();
  auto name = asked.name;
  if (asked.resource == "operations") {
    auto dot = name.rfind('.');
    if (dot == name.npos)
      return failure{ec::not_found, "there is no such operation"};
    question.operation = name.substr(dot + 1);
    name = name.substr(0, dot);
  }
  auto group = EVENTD_TRY(
    full_name(std::string{asked.namespace_name} + '/' + std::string{name}));
  question.group = group;
  question.member = percent_decoded(asked.item).value_or("");
  if (auto ok = check_member_id(question.member); !ok && !asked.item.empty())
    return ok;
  question.watches
    = question.session.header("accept") == media_type(read_format::sse);
  auto parameters = EVENTD_TRY(split_query(asked.query));
  for (const auto& given : parameters) {
    if (known.find(' ' + given.name + ' ') == known.npos)
      return unknown_parameter(given);
    EVENTD_TRY(take_parameter(given, question));
  }
  if (auto last = question.session.header("last-event-id"); !last.empty())
    return take_parameter({"Last-Event-ID", std::string{last}}, question);
  return {};
}

} // namespace

task<result<actors::group_answer>>
group_question::ask(actors::group_verb::any verb) {
  return session.bus().ask_group({group, std::move(verb)});
}

task<> serve_group(http_session& session, group_handler handler,
                   std::string_view parameters) {
  group_question question{session};
  auto done = read_target(question, parameters);
  if (done) {
    auto body = co_await session.read_body(session.bounds().body_bytes_max);
    if (body) {
      if (session.method() == "GET")
        if (auto ok = co_await session.reserve_answer(); !ok)
          co_return co_await session.fail_as_node(ok.error());
      question.body.type = session.header("content-type");
      question.body.bytes = *body;
      done = co_await handler(question);
    } else {
      done = body.error();
    }
  }
  if (!done)
    co_await session.fail(done.error());
}

task<result<void>> answer_group_json(http_session& session, std::string text) {
  add_header(session.begin(200), "Content-Type", "application/json");
  auto sending = session.finish(std::exchange(text, {}));
  co_await std::move(sending);
  co_return result<void>{};
}

task<result<void>> answer_gone(http_session& session, failure why,
                               std::string reason) {
  auto status = http_status(why.code);
  std::string text;
  cloudevents::json_object_writer out{text};
  out.string("reason", reason);
  out.close_with(problem_json(why, status));
  add_header(session.begin(status, &why), "Content-Type", problem_media_type);
  co_await session.finish(text);
  co_return result<void>{};
}

task<result<void>> remove_from_group(group_question& question,
                                     actors::group_verb::any verb) {
  auto answer = co_await question.ask(std::move(verb));
  if (!answer && answer.error() != ec::not_found)
    co_return answer.error();
  co_return co_await answer_group_json(question.session, "{}");
}

} // namespace eventd::runtime
