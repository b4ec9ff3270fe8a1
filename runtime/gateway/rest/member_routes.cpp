// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Joining, leaving and listing the members of a group over HTTP.

#include "actors/objects/registry/channel_target.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/gateway/bus/member_watch.hpp"
#include "runtime/gateway/http/event_stream.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/group_question.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

task<result<void>> list_members(group_question& question) {
  member_watch watch{question.session.bus(), question.group,
                     question.watches ? question.since : std::nullopt};
  auto notes = co_await watch.next();
  if (!notes)
    co_return notes.error();
  if (!question.watches)
    co_return co_await answer_group_json(question.session,
                                         std::move(notes->front().json));
  event_stream out{question.session};
  co_await out.begin();
  while (notes) {
    for (const auto& note : *notes)
      append_sse(out.text, std::to_string(note.revision), note.change,
                 note.json);
    if (notes->empty())
      out.ping();
    notes->clear();
    co_await out.send();
    if (!out.is_open())
      break;
    question.session.close_when_client_leaves();
    notes = co_await watch.next();
  }
  co_await out.end(); // The client learns the reason when it connects again.
  co_return result<void>{};
}

/// Returns the key of the channel at this URL, or an empty string.
std::string channel_at(http_session& session, std::string_view text) {
  const auto& own_urls = session.shared().own_urls;
  auto channel = actors::channel_target_of(text, own_urls);
  return channel ? channel->key : "";
}

result<void> read_settings(group_question& question,
                           actors::group_member& member) {
  auto& session = question.session;
  std::string memory;
  auto text = EVENTD_TRY(decoded(question.body.bytes, memory));
  cloudevents::json_fields in{text};
  member
    = read_member(in, question.group, question.member, /*is_session=*/false);
  auto ok = in.done();
  for (const auto& channel : {channel_of_will(question.group, member),
                              channel_at(session, member.url)})
    if (ok && !channel.empty())
      ok = session.caller()->check(access::on_events("create", channel));
  return ok ? session.check_target(member.url) : ok;
}

task<result<void>> put_member(group_question& question) {
  auto joins = !question.body.bytes.empty();
  group_verb::any verb = group_verb::renew{{question.member}};
  if (joins)
    EVENTD_CO_TRY(
      read_settings(question, verb.emplace<group_verb::join>().member));
  auto answer = co_await question.ask(std::move(verb));
  if (!answer && (joins || answer.error() != ec::not_found))
    co_return answer.error();
  if (!answer || answer->members.empty()
      || answer->members[0].has_connection()) {
    failure why{ec::not_found, "the group " + question.group
                                 + " has no endpoint " + question.member
                                 + "; to join, send a JSON object as the body"};
    if (!answer || answer->reason.empty())
      co_return why;
    co_return co_await answer_gone(question.session, why, answer->reason);
  }
  std::string text;
  cloudevents::json_object_writer out{text};
  out.string("lease", answer->members[0].lease);
  out.number("expiresInMs", answer->members[0].lease_ms);
  write_mark(out, answer->mark);
  out.close();
  co_return co_await answer_group_json(question.session, std::move(text));
}

task<result<void>> remove_member(group_question& question) {
  return remove_from_group(
    question, group_verb::leave{question.ref(), actors::leave_reason::left});
}

/// Whether the answer to `group_verb::members` shows that this member is gone.
bool shows_end_of(const actors::group_answer& answer,
                  const actors::group_member& member) {
  // A session that connects again has a new lease, but keeps its place.
  auto is_it = [&](const actors::group_member& other) {
    return other.id == member.id && other.since_ms == member.since_ms;
  };
  if (answer.is_snapshot)
    return std::ranges::none_of(answer.members, is_it);
  return std::ranges::any_of(answer.changes, [&](const auto& change) {
    return change.kind == actors::change_kind::leave && is_it(change.member);
  });
}

task<result<void>> drain_member(group_question& question) {
  auto& on = question.session.bus();
  auto until_ms = on.now_ms() + question.wait_ms.value_or(0);
  group_verb::any verb = group_verb::drain{question.ref()};
  auto answer = co_await question.ask(verb);
  auto has_left = answer && answer->members.empty();
  auto member
    = answer && !has_left ? answer->members[0] : actors::group_member{};
  while (answer && !has_left && on.now_ms() < until_ms
         && !question.session.has_client_left()) {
    question.session.close_when_client_leaves();
    verb = group_verb::members{answer->mark.revision, true,
                               std::clamp<int64_t>(until_ms - on.now_ms(), 1,
                                                   actors::group_wait_ms_max)};
    answer = co_await question.ask(verb);
    has_left = answer && shows_end_of(*answer, member);
  }
  if (!answer && answer.error() != ec::not_found)
    co_return answer.error();
  std::string text
    = !answer || has_left ? R"({"left":true})" : R"({"left":false})";
  co_return co_await answer_group_json(question.session, std::move(text));
}

} // namespace

task<> handle_members(http_session& session) {
  return serve_group(session, list_members, " watch since ");
}

task<> handle_member(http_session& session) {
  return session.method() == "PUT"
           ? serve_group(session, put_member)
           : serve_group(session, remove_member, " lease ");
}

task<> handle_drain(http_session& session) {
  return serve_group(session, drain_member, " lease wait ");
}

} // namespace eventd::runtime
