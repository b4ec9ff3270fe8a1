// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Members, calls and operations over HTTP.

#include "runtime/gateway/event_text.hpp"
#include "runtime/gateway/http_session.hpp"
#include "runtime/gateway/object_address.hpp"
#include "runtime/gateway/read_query.hpp"
#include "runtime/gateway/response.hpp"
#include "runtime/gateway/worker.hpp"
#include "runtime/group/ask_group.hpp"
#include "runtime/group/call_text.hpp"
#include "runtime/net/url.hpp"
#include "runtime/text/unicode.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using actors::group_request, actors::group_verb;

namespace {

/// An HTTP request about a group, as far as all routes read it alike.
struct group_question {
  http_session& session;
  group_request request = {}; ///< With its group, member and body.
  bool watches = false;
  std::optional<uint64_t> since = {};

  task<result<actors::group_answer>> ask(group_verb verb) {
    request.verb = verb;
    return ask_group(session.worker(), request);
  }
};

/// What it fails with is answered for it.
using group_handler = task<result<void>> (*)(group_question& x);

result<void> take_parameter(const query_parameter& given, group_question& x) {
  if (given.name == "watch") {
    x.watches = is_true(given.value);
  } else if (given.name == "keep") {
    x.request.keeps = is_true(given.value);
  } else if (given.name == "require") {
    auto rule = parse_rule(given.value);
    if (!rule)
      return rule.error();
    x.request.rule = *rule;
  } else if (x.since = parse_number(given.value); !x.since) {
    return failure{ec::invalid_request, given.name + " must be a revision",
                   given.name};
  }
  return {};
}

/// @param known the route's parameters, each between two spaces
result<void> read_target(group_question& x, std::string_view known) {
  const auto& asked = x.session.request();
  auto name = asked.name;
  if (asked.resource == "operations") {
    auto dot = name.rfind('.');
    if (dot == name.npos)
      return failure{ec::not_found, "there is no such operation"};
    x.request.token = name.substr(dot + 1);
    name = name.substr(0, dot);
  }
  auto group
    = full_name(std::string{asked.namespace_name} + '/' + std::string{name});
  if (!group)
    return group.error();
  x.request.group = *group;
  x.request.member.id = percent_decoded(asked.item).value_or("");
  if (auto ok = check_member_id(x.request.member.id);
      !ok && !asked.item.empty())
    return ok;
  x.watches = x.session.header("accept") == media_type(read_format::sse);
  auto parameters = split_query(asked.query);
  if (!parameters)
    return parameters.error();
  for (const auto& given : *parameters) {
    if (known.find(' ' + given.name + ' ') == known.npos)
      return failure{ec::invalid_request, "unknown parameter " + given.name,
                     given.name};
    if (auto ok = take_parameter(given, x); !ok)
      return ok;
  }
  if (auto last = x.session.header("last-event-id"); !last.empty())
    return take_parameter({"Last-Event-ID", std::string{last}}, x);
  return {};
}

task<> serve_group(http_session& session, group_handler handler,
                   std::string_view parameters = {}) {
  group_question x{session};
  auto done = read_target(x, parameters);
  if (done) {
    const auto& bounds = session.worker().shared().options.bounds;
    auto body = co_await session.read_body(bounds.body_bytes_max);
    if (body) {
      x.request.body.type = session.header("content-type");
      x.request.body.bytes = *body;
      done = co_await handler(x);
    } else {
      done = body.error();
    }
  }
  if (!done)
    co_await session.fail(done.error());
}

task<result<void>> answer_json(http_session& session, std::string text) {
  add_header(session.begin(200), "Content-Type", "application/json");
  co_await session.finish(text);
  co_return result<void>{};
}

task<result<void>> answer_outcome(http_session& session, const call_outcome& x,
                                  uint64_t kept_number = 0) {
  auto& out = session.begin(x.status);
  if (!x.body.type.empty())
    add_header(out, "Content-Type", x.body.type);
  if (!x.member.empty())
    add_header(out, "Eventd-Member", x.member);
  if (kept_number != 0)
    add_header(out, "Eventd-Kept-Number", std::to_string(kept_number));
  // The body is somebody else's: a browser must not run it as a page of ours.
  add_header(out, "Content-Security-Policy", "sandbox");
  add_header(out, "X-Content-Type-Options", "nosniff");
  co_await session.finish(x.body.bytes);
  co_return result<void>{};
}

task<bool> begin_sse(http_session& session) {
  auto& out = session.begin(200);
  add_header(out, "Content-Type", media_type(read_format::sse));
  add_header(out, "Cache-Control", "no-cache");
  return session.begin_stream();
}

// -- members ------------------------------------------------------------------

task<result<void>> list_members(group_question& x) {
  member_watch watch{x.session.worker(), x.request.group,
                     x.watches ? x.since : std::nullopt};
  auto notes = co_await watch.next();
  if (!notes)
    co_return notes.error();
  if (!x.watches)
    co_return co_await answer_json(x.session, notes->front().json);
  co_await begin_sse(x.session);
  while (notes) {
    std::string text;
    for (const auto& note : *notes)
      append_sse(text, std::to_string(note.revision), note.change, note.json);
    if (text.empty())
      append_heartbeat(text);
    if (!co_await x.session.write(text))
      co_return result<void>{};
    notes = co_await watch.next();
  }
  co_await x.session.end_stream(); // The next request is told why.
  co_return result<void>{};
}

/// The key of the channel that takes what is sent to this URL, or empty.
std::string channel_at(http_session& session, std::string_view text) {
  const auto& own_urls = session.worker().shared().own_urls;
  auto url = parse_http_url(without_address(text, own_urls));
  return url ? channel_of_host(url->host).value_or("") : "";
}

result<void> read_settings(http_session& session, group_request& x) {
  auto body = std::exchange(x.body, {});
  std::string memory;
  auto text = decoded(body.bytes, memory);
  if (!text)
    return text.error();
  cloudevents::json_fields in{*text};
  x.member = read_member(in, x.group, x.member.id, false);
  auto ok = in.done();
  for (const auto& channel :
       {channel_of_will(x), channel_at(session, x.member.url)})
    if (ok && !channel.empty())
      ok = session.caller()->check(access::on_events("create", channel));
  return ok ? session.check_target(x.member.url) : ok;
}

task<result<void>> put_member(group_question& x) {
  auto joins = !x.request.body.bytes.empty();
  if (auto ok = joins ? read_settings(x.session, x.request) : result<void>{};
      !ok)
    co_return ok;
  auto answer = co_await x.ask(joins ? group_verb::join : group_verb::renew);
  if (!answer && (joins || answer.error() != ec::not_found))
    co_return answer.error();
  if (!answer || answer->members.empty() || answer->members[0].is_session)
    co_return failure{ec::not_found,
                      "the group " + x.request.group + " has no endpoint "
                        + x.request.member.id
                        + "; to join, send a JSON object as the body"};
  std::string text;
  cloudevents::json_object_writer out{text};
  out.string("lease", answer->members[0].lease);
  out.number("expiresInMs", answer->members[0].lease_ms);
  write_mark(out, answer->mark);
  out.close();
  co_return co_await answer_json(x.session, std::move(text));
}

/// Removing what is not there is no error, so that it can be repeated.
task<result<void>> remove_from_group(group_question& x) {
  x.request.reason = actors::leave_reason::left;
  auto answer = co_await x.ask(x.request.member.id.empty() ? group_verb::forget
                                                           : group_verb::leave);
  if (!answer && answer.error() != ec::not_found)
    co_return answer.error();
  co_return co_await answer_json(x.session, "{}");
}

// -- calls --------------------------------------------------------------------

task<result<void>> call_group(group_question& x) {
  auto& session = x.session;
  if (auto ok = read_preferences(session.header_list("prefer"), x.request); !ok)
    co_return ok;
  if (auto ok = decode_json_body(x.request.body); !ok)
    co_return ok;
  auto is_operation = x.request.is_operation;
  auto group = x.request.group;
  open_call call{session.worker(), std::move(x.request)};
  if (!is_operation)
    session.when_client_leaves([&call] { call.cancel(); });
  auto view = co_await call.run();
  session.when_client_leaves({});
  if (!view)
    co_return view.error();
  if (!is_operation || view->id.empty()) {
    auto outcome = outcome_of(*view);
    co_return co_await answer_outcome(session, outcome);
  }
  auto& out = session.begin(202);
  add_header(out, "Location",
             session.worker().shared().options.web.public_url
               + "/v1/namespaces/"
               + std::string{session.request().namespace_name} + "/operations/"
               + operation_id(group, *view));
  add_header(out, "Preference-Applied", "respond-async");
  add_header(out, "Content-Type", "application/json");
  auto text = operation_json(group, *view);
  co_await session.finish(text);
  co_return result<void>{};
}

task<result<void>> call_all(group_question& x) {
  if (x.request.rule == actors::call_rule::one)
    x.request.rule = actors::call_rule::all;
  return call_group(x);
}

task<result<void>> report_progress(group_question& x) {
  x.request.token = x.session.request().item;
  auto answer = co_await x.ask(group_verb::progress);
  if (!answer)
    co_return answer.error();
  co_return co_await answer_json(x.session, "{}");
}

task<result<void>> show_kept(group_question& x) {
  auto answer = co_await x.ask(group_verb::kept);
  if (!answer)
    co_return answer.error();
  call_outcome kept{200, std::move(answer->kept)};
  co_return co_await answer_outcome(x.session, kept, answer->kept_number);
}

task<result<void>> show_operation(group_question& x) {
  auto cancels = x.session.method() == "DELETE";
  auto answer
    = co_await x.ask(cancels ? group_verb::cancel : group_verb::follow);
  if (!answer)
    co_return answer.error();
  const auto& group = x.request.group;
  if (!x.watches)
    co_return co_await answer_json(x.session,
                                   operation_json(group, answer->call));
  co_await begin_sse(x.session);
  x.request.wait_ms = actors::group_wait_ms_max;
  while (answer) {
    const auto& view = answer->call;
    std::string text;
    if (view.revision != x.request.after || view.has_ended())
      append_sse(text, std::to_string(view.revision), {},
                 operation_json(group, view));
    else
      append_heartbeat(text);
    x.request.after = view.revision;
    auto is_read = co_await x.session.write(text);
    if (!is_read || view.has_ended())
      break;
    answer = co_await x.ask(group_verb::follow);
  }
  co_await x.session.end_stream();
  co_return result<void>{};
}

} // namespace

task<> handle_members(http_session& session) {
  return serve_group(session, list_members, " watch since ");
}

task<> handle_member(http_session& session) {
  return serve_group(session, session.method() == "PUT" ? put_member
                                                        : remove_from_group);
}

task<> handle_call(http_session& session) {
  return serve_group(session, call_group);
}

task<> handle_call_all(http_session& session) {
  return serve_group(session, call_all, " require keep ");
}

task<> handle_progress(http_session& session) {
  return serve_group(session, report_progress);
}

task<> handle_kept(http_session& session) {
  return serve_group(session,
                     session.method() == "GET" ? show_kept : remove_from_group);
}

task<> handle_operation(http_session& session) {
  return serve_group(session, show_operation, " watch ");
}

} // namespace eventd::runtime
