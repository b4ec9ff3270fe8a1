// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Members that poll: docs/reference/polling.md. The node keeps nothing about
// them, so each request may go to a different node.

#include <boost/algorithm/string/split.hpp>

#include "actors/base/text/debug_log.hpp"
#include "actors/base/text/token.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/gateway/bus/group_client.hpp"
#include "runtime/gateway/bus/member_text.hpp"
#include "runtime/gateway/bus/server_message.hpp"
#include "runtime/gateway/bus/session_member.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/group_question.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

/// Shorter than the time after which proxies usually end a request.
constexpr int64_t take_wait_ms_default = 20'000;

/// Enough for all events and calls that a member can have.
constexpr size_t posted_messages_max = size_t{2} * limits::in_flight_max;

// -- take ---------------------------------------------------------------------

result<group_verb::poll> poll_of(const group_question& question) {
  group_verb::poll poll{question.ref(), actors::new_token(), question.max};
  poll.whole_wait_ms = question.wait_ms.value_or(take_wait_ms_default);
  poll.fewer_events
    = question.max
      - std::min(question.max, question.events.value_or(question.max));
  poll.fewer_calls
    = question.max
      - std::min(question.max, question.calls.value_or(question.max));
  poll.busy = question.busy;
  poll.has_cursor = question.cursor.has_value();
  if (!question.cursor || *question.cursor == "0")
    return poll;
  std::vector<std::string> parts;
  boost::split(parts, *question.cursor, [](char c) { return c == '.'; });
  auto after = parts.size() == 3 ? parse_number(parts[1]) : std::nullopt;
  auto role = after ? parse_number(parts[2]) : std::nullopt;
  if (!role)
    return failure{ec::invalid_request,
                   "after must be the cursor of the last answer, or 0",
                   "after"};
  poll.life = parts[0];
  poll.after = *after;
  poll.role = *role;
  return poll;
}

/// Polls until the GROUP has updates, the time is over, or the client has left.
task<result<actors::group_answer>> wait_for_jobs(group_question& question,
                                                 group_verb::poll poll,
                                                 const bool& has_left) {
  auto& on = question.session.bus();
  auto until_ms = on.now_ms() + poll.whole_wait_ms;
  for (;; poll.is_continued = true) {
    auto asked_ms = on.now_ms();
    poll.wait_ms
      = std::clamp<int64_t>(until_ms - asked_ms, 0, actors::group_wait_ms_max);
    group_ask asked{shared_request({question.group, poll})};
    asked.is_given_up = &has_left;
    auto answer = co_await on.groups().answer_to(std::move(asked));
    if (!answer || !answer->reason.empty() || has_left)
      co_return answer;
    // A call seems to have expired in transit. If the delay was on the way to
    // the group, the call is still valid, and the same poll gets it again.
    if (deduct_travel(answer->jobs, on.now_ms() - asked_ms - answer->held_ms))
      continue;
    if (!answer->jobs.empty() || answer->held_ms < poll.wait_ms
        || poll.wait_ms < actors::group_wait_ms_max || on.now_ms() >= until_ms
        || !question.session.check_caller_again())
      co_return answer;
  }
}

std::string taken_json(const actors::group_answer& answer,
                       const std::string& member, int64_t wall_ms) {
  std::string text;
  cloudevents::json_object_writer out{text};
  out.raw("items", "[");
  for (const auto& job : answer.jobs)
    text.append(&job == answer.jobs.data() ? "" : ",")
      .append(job_message(/*tag=*/{}, job, wall_ms));
  text.push_back(']');
  auto role = answer.mark.holder == member ? answer.mark.fence : 0;
  out.string("cursor", answer.life + '.' + std::to_string(answer.after) + '.'
                         + std::to_string(role));
  write_mark(out, answer.mark);
  out.close();
  return text;
}

task<result<void>> take_for_poller(group_question& question) {
  auto& session = question.session;
  EVENTD_CO_ASSIGN(auto poll, poll_of(question));
  auto hang_up = [&] {
    session.bus().tell_group(
      {question.group, group_verb::hang_up{question.ref(), poll.id}});
  };
  bool has_left = false;
  session.when_client_leaves([&] {
    has_left = true;
    hang_up();
  });
  auto answer = co_await wait_for_jobs(question, poll, has_left);
  session.when_client_leaves({});
  if (auto ok = session.check_caller_again(); !ok)
    answer = ok.error();
  // The jobs go to the next poll, instead of waiting for their timeouts.
  if (!answer || (!answer->jobs.empty() && session.has_client_left())) {
    hang_up();
    if (answer)
      answer = failure{ec::unreachable, "the client has closed the connection"};
  }
  if (!answer && answer.error() != ec::not_found)
    co_return answer.error();
  std::string reason = answer ? answer->reason : actors::leave_reason::deleted;
  if (!reason.empty()) {
    auto why
      = reason == actors::leave_reason::replaced
          ? failure{ec::fenced,
                    "another process has joined as " + question.member}
          : failure{ec::not_found, "the group " + question.group
                                     + " has no member " + question.member
                                     + "; to join, PUT {\"poll\": true}"};
    co_return co_await answer_gone(session, why, reason);
  }
  auto text
    = taken_json(*answer, question.member, session.shared().options.wall_ms());
  co_return co_await answer_group_json(session, std::move(text));
}

// -- ack ----------------------------------------------------------------------

struct posted_messages {
  std::vector<group_verb::any> verbs;
  bool is_list = false;
};

result<posted_messages> read_posted(std::string_view body) {
  std::string memory;
  auto text = EVENTD_TRY(decoded(body, memory));
  posted_messages all;
  auto first = text.find_first_not_of(" \t\r\n");
  all.is_list = first != text.npos && text[first] == '[';
  if (!all.is_list) {
    auto verb = EVENTD_TRY(read_posted_message(text));
    all.verbs.push_back(std::move(verb));
    return all;
  }
  cloudevents::json_reader in{text, limits::json_depth_max + 2};
  in.open_array();
  for (cloudevents::json_value one; in.next_element() && in.read_value(one);) {
    if (all.verbs.size() == posted_messages_max)
      return failure{ec::invalid_request,
                     "a list may have at most "
                       + std::to_string(posted_messages_max) + " messages"};
    auto verb = read_posted_message(one.raw);
    if (!verb)
      return failure{verb.error().code,
                     "message " + std::to_string(all.verbs.size() + 1) + ": "
                       + verb.error().detail,
                     verb.error().field};
    all.verbs.push_back(std::move(*verb));
  }
  if (in.failed() || !in.at_end())
    return failure_at(text, in.position(), "the body is not valid JSON");
  return all;
}

/// Sends all messages to the group at once, and returns the outcome of each.
task<std::vector<result<void>>> post_all(group_question& question,
                                         std::vector<group_verb::any> verbs) {
  struct progress {
    std::vector<result<void>> outcomes;
    size_t open;
    wakeup done;
  };
  auto& on = question.session.bus();
  std::shared_ptr<progress> all{
    new progress{std::vector<result<void>>(verbs.size()), verbs.size(),
                 wakeup{on.context()}}};
  on.tell_group({question.group, group_verb::renew{question.ref()}});
  for (size_t i = 0; i < verbs.size(); ++i) {
    actors::set_member(verbs[i], question.ref());
    auto leaves = std::holds_alternative<group_verb::leave>(verbs[i]);
    auto then = [all, i, leaves](const result<actors::group_answer>& answer) {
      if (!answer)
        all->outcomes[i] = answer.error();
      else if (!answer->reason.empty() && !leaves)
        all->outcomes[i]
          = failure{ec::fenced, "this member is gone: " + answer->reason};
      if (--all->open == 0)
        all->done.notify();
    };
    on.groups().ask(
      {shared_request({question.group, std::move(verbs[i])}), then});
  }
  // This loop ends, because the bus times out each request.
  while (all->open > 0)
    co_await all->done.wait_ms(limits::stream_retry_ms);
  co_return std::move(all->outcomes);
}

task<result<void>> ack_for_poller(group_question& question) {
  EVENTD_CO_ASSIGN(auto posted, read_posted(question.body.bytes));
  auto outcomes = co_await post_all(question, std::move(posted.verbs));
  constexpr std::string_view acked = R"({"op":"acked"})";
  // If the group was not reached at all, the client should try another node.
  auto may_work_later
    = [](const result<void>& ok) { return !ok && is_retryable(ok.error()); };
  if (!outcomes.empty() && !outcomes[0]
      && (!posted.is_list || std::ranges::all_of(outcomes, may_work_later)))
    co_return outcomes[0];
  std::string text{posted.is_list ? R"({"items":[)" : ""};
  for (const auto& ok : outcomes) {
    text.append(&ok == outcomes.data() ? "" : ",");
    text.append(ok ? std::string_view{acked}
                   : error_message(/*tag=*/{}, ok.error()));
    if (!ok)
      EVENTD_DEBUG("{}: refused an item: {}", question.session.request().path,
                   loggable(ok.error()));
  }
  text.append(posted.is_list ? "]}" : "");
  co_return co_await answer_group_json(question.session, std::move(text));
}

} // namespace

task<> handle_take(http_session& session) {
  return serve_group(session, take_for_poller,
                     " max events calls busy wait lease after ");
}

task<> handle_ack(http_session& session) {
  return serve_group(session, ack_for_poller, " lease ");
}

} // namespace eventd::runtime
