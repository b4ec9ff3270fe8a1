// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Members, calls and operations over HTTP.

#include "actors/delivery/channel_target.hpp"
#include "runtime/bus/call_text.hpp"
#include "runtime/bus/member_watch.hpp"
#include "runtime/bus/open_call.hpp"
#include "runtime/bus/read_query.hpp"
#include "runtime/cloudevents/text.hpp"
#include "runtime/http/event_stream.hpp"
#include "runtime/http/http_session.hpp"
#include "runtime/http/worker.hpp"
#include "runtime/net/response.hpp"
#include "runtime/net/url.hpp"
#include "runtime/rest/routes.hpp"
#include "runtime/text/unicode.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

/// The parts of an HTTP request that all routes of groups read in the same way.
struct group_question {
  http_session& session;
  std::string group = {};
  std::string member = {};
  std::string operation = {};
  actors::call_body body = {};
  actors::call_rule rule = actors::call_rule::one;
  bool keeps = false;
  bool watches = false;
  std::optional<uint64_t> since = {};

  task<result<actors::group_answer>> ask(group_verb::any verb) {
    return session.bus().ask_group({group, std::move(verb)});
  }
};

/// If a handler fails, its caller sends the error response.
using group_handler = task<result<void>> (*)(group_question& x);

result<void> take_parameter(const query_parameter& given, group_question& x) {
  if (given.name == "watch") {
    x.watches = is_true(given.value);
  } else if (given.name == "keep") {
    x.keeps = is_true(given.value);
  } else if (given.name == "require") {
    auto rule = parse_rule(given.value);
    if (!rule)
      return rule.error();
    x.rule = *rule;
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
    x.operation = name.substr(dot + 1);
    name = name.substr(0, dot);
  }
  auto group
    = full_name(std::string{asked.namespace_name} + '/' + std::string{name});
  if (!group)
    return group.error();
  x.group = *group;
  x.member = percent_decoded(asked.item).value_or("");
  if (auto ok = check_member_id(x.member); !ok && !asked.item.empty())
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
      x.body.type = session.header("content-type");
      x.body.bytes = *body;
      done = co_await handler(x);
    } else {
      done = body.error();
    }
  }
  if (!done)
    co_await session.fail(done.error());
}

task<result<void>> answer_group_json(http_session& session, std::string text) {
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
  // The body comes from a member. A browser must not run it as one of our
  // pages.
  add_header(out, "Content-Security-Policy", "sandbox");
  add_header(out, "X-Content-Type-Options", "nosniff");
  co_await session.finish(x.body.bytes);
  co_return result<void>{};
}

// -- members ------------------------------------------------------------------

task<result<void>> list_members(group_question& x) {
  member_watch watch{x.session.bus(), x.group,
                     x.watches ? x.since : std::nullopt};
  auto notes = co_await watch.next();
  if (!notes)
    co_return notes.error();
  if (!x.watches)
    co_return co_await answer_group_json(x.session, notes->front().json);
  event_stream out{x.session};
  co_await out.begin();
  while (notes) {
    for (const auto& note : *notes)
      append_sse(out.text, std::to_string(note.revision), note.change,
                 note.json);
    if (notes->empty())
      out.ping();
    co_await out.send();
    if (!out.is_open())
      break;
    notes = co_await watch.next();
  }
  co_await out.end(); // The client learns the reason when it connects again.
  co_return result<void>{};
}

/// Returns the key of the channel at this URL, or an empty text.
std::string channel_at(http_session& session, std::string_view text) {
  const auto& own_urls = session.worker().shared().own_urls;
  auto channel = actors::channel_target_of(text, own_urls);
  return channel ? channel->key : "";
}

result<void> read_settings(group_question& x, actors::group_member& member) {
  auto& session = x.session;
  std::string memory;
  auto text = decoded(x.body.bytes, memory);
  if (!text)
    return text.error();
  cloudevents::json_fields in{*text};
  member = read_member(in, x.group, x.member, false);
  auto ok = in.done();
  for (const auto& channel :
       {channel_of_will(x.group, member), channel_at(session, member.url)})
    if (ok && !channel.empty())
      ok = session.caller()->check(access::on_events("create", channel));
  return ok ? session.check_target(member.url) : ok;
}

task<result<void>> put_member(group_question& x) {
  auto joins = !x.body.bytes.empty();
  group_verb::any verb = group_verb::renew{{x.member}};
  if (joins)
    if (auto ok = read_settings(x, verb.emplace<group_verb::join>().member);
        !ok)
      co_return ok;
  auto answer = co_await x.ask(std::move(verb));
  if (!answer && (joins || answer.error() != ec::not_found))
    co_return answer.error();
  if (!answer || answer->members.empty() || answer->members[0].is_session)
    co_return failure{ec::not_found,
                      "the group " + x.group + " has no endpoint " + x.member
                        + "; to join, send a JSON object as the body"};
  std::string text;
  cloudevents::json_object_writer out{text};
  out.string("lease", answer->members[0].lease);
  out.number("expiresInMs", answer->members[0].lease_ms);
  write_mark(out, answer->mark);
  out.close();
  co_return co_await answer_group_json(x.session, std::move(text));
}

/// It is no error to remove something that is missing, so a client can repeat
/// it.
task<result<void>> remove_from_group(group_question& x) {
  group_verb::any verb = group_verb::forget{};
  if (!x.member.empty())
    verb = group_verb::leave{{x.member}, actors::leave_reason::left};
  auto answer = co_await x.ask(std::move(verb));
  if (!answer && answer.error() != ec::not_found)
    co_return answer.error();
  co_return co_await answer_group_json(x.session, "{}");
}

// -- calls --------------------------------------------------------------------

/// Sets `timeout_ms` and `is_operation` from the header `Prefer` (RFC 7240).
result<void> read_preferences(std::string_view prefer, group_verb::call& x) {
  using cloudevents::trimmed;
  while (!prefer.empty()) {
    auto item = prefer.substr(0, prefer.find_first_of(",;"));
    prefer.remove_prefix(std::min(item.size() + 1, prefer.size()));
    auto name = trimmed(item.substr(0, item.find('=')));
    x.is_operation = x.is_operation || ascii::iequals(name, "respond-async");
    if (!ascii::iequals(name, "wait"))
      continue;
    std::string value{trimmed(item.substr(item.find('=') + 1))};
    std::erase(value, '"');
    auto seconds = parse_number(value).value_or(0);
    if (seconds == 0 || seconds > call_ms_max / 1'000)
      return failure{ec::invalid_request,
                     "Prefer: wait must be a whole number of seconds from 1 to "
                       + std::to_string(call_ms_max / 1'000),
                     "prefer"};
    x.timeout_ms = seconds * 1'000;
  }
  if (x.timeout_ms == 0)
    x.timeout_ms = x.is_operation ? operation_ms_default : call_ms_default;
  return {};
}

task<result<void>> call_group(group_question& x) {
  auto& session = x.session;
  group_verb::call asked{{}, {x.member}, std::move(x.body), x.rule};
  asked.keeps = x.keeps;
  if (auto ok = read_preferences(session.header_list("prefer"), asked); !ok)
    co_return ok;
  if (auto ok = decode_json_body(asked.body); !ok)
    co_return ok;
  auto is_operation = asked.is_operation;
  const auto& group = x.group;
  open_call call{session.bus(), {group, std::move(asked)}};
  if (!is_operation)
    session.when_client_leaves([&call] { call.cancel(); });
  auto view = co_await call.run();
  session.when_client_leaves({});
  if (!view)
    co_return view.error();
  if (!is_operation || view->id.empty()) {
    auto outcome = outcome_of(std::move(*view));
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
  if (x.rule == actors::call_rule::one)
    x.rule = actors::call_rule::all;
  return call_group(x);
}

task<result<void>> report_progress(group_question& x) {
  group_verb::any verb = group_verb::progress{
    std::string{x.session.request().item}, {}, std::move(x.body)};
  auto answer = co_await x.ask(std::move(verb));
  if (!answer)
    co_return answer.error();
  co_return co_await answer_group_json(x.session, "{}");
}

task<result<void>> show_kept(group_question& x) {
  group_verb::any verb = group_verb::kept{};
  auto answer = co_await x.ask(std::move(verb));
  if (!answer)
    co_return answer.error();
  call_outcome kept{200, std::move(answer->kept)};
  co_return co_await answer_outcome(x.session, kept, answer->kept_number);
}

task<result<void>> show_operation(group_question& x) {
  group_verb::any verb = group_verb::follow{x.operation};
  if (x.session.method() == "DELETE")
    verb = group_verb::cancel{x.operation};
  auto answer = co_await x.ask(verb);
  if (!answer)
    co_return answer.error();
  const auto& group = x.group;
  if (!x.watches)
    co_return co_await answer_group_json(x.session,
                                         operation_json(group, answer->call));
  event_stream out{x.session};
  co_await out.begin();
  verb = group_verb::follow{x.operation, 0, actors::group_wait_ms_max};
  auto& after = std::get<group_verb::follow>(verb).after;
  while (answer) {
    const auto& view = answer->call;
    if (view.revision != after || view.has_ended())
      append_sse(out.text, std::to_string(view.revision), {},
                 operation_json(group, view));
    else
      out.ping();
    after = view.revision;
    co_await out.send();
    if (!out.is_open() || view.has_ended())
      break;
    answer = co_await x.ask(verb);
  }
  co_await out.end();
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
