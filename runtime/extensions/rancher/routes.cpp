// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/routes.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/token.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/extensions/rancher/project.hpp"
#include "runtime/extensions/rancher/resources.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::rancher {

namespace json = boost::json;

namespace {

/// Makes the JSON of an answer.
using page = task<result<std::string>>;

task<> answer_with(http_session& session, unsigned status,
                   page (*make)(http_session&, const project&)) {
  if (session.method() == "GET")
    if (auto ok = co_await session.reserve_answer(); !ok)
      co_return co_await session.fail_as_node(ok.error());
  auto in = project_of(session);
  result<std::string> text;
  if (in)
    text = co_await make(session, *in);
  else
    text = in.error();
  if (!text)
    co_return co_await session.fail(text.error());
  auto& out = session.begin(status);
  add_header(out, "Content-Type", "application/json");
  add_header(out, "X-API-Schemas", in->url + "/schemas");
  co_await session.finish(*text);
}

access::action on_handler(std::string_view verb, const project& in,
                          std::string_view name) {
  const auto& kind = actors::subscription_kind;
  return {verb, kind.group, kind.plural, "", in.name, name};
}

task<result<actors::object_list>>
find_objects(http_session& session, const actors::resource_kind& kind,
             std::string_view verb, std::string_view space,
             std::string_view name = {}) {
  access::action wanted{verb, kind.group, kind.plural, "", space, name};
  EVENTD_CO_TRY(session.caller()->check(wanted));
  actors::object_query what{&kind, std::string{space}, std::string{name}};
  co_return co_await session.bus().find_objects(what);
}

// -- what clients look up -----------------------------------------------------

page show_root(http_session& session, const project& in) {
  if (!session.request().namespace_name.empty())
    co_return json::serialize(root_at(in.url, "project", in.name));
  co_return json::serialize(
    root_at(in.url, "apiVersion", session.request().version));
}

page show_schemas(http_session&, const project& in) {
  co_return json::serialize(schemas_at(in.url));
}

page list_projects(http_session& session, const project& in) {
  EVENTD_CO_ASSIGN(auto found, co_await find_objects(
                                 session, actors::namespace_kind, "list", ""));
  json::array all;
  for (const auto& x : found.objects)
    all.push_back(root_at(in.api_url + "/projects/" + std::string{x->name()},
                          "project", x->name()));
  co_return json::serialize(collection_of("project", std::move(all)));
}

// -- publish ------------------------------------------------------------------

std::string echo_of(const bus_event& x, std::string_view ignored = {}) {
  std::string text;
  cloudevents::json_object_writer out{text};
  out.string("type", "publish");
  if (!x.previous_id.empty())
    out.raw("previousIds",
            json::serialize(json::array(1, json::string{x.previous_id})));
  out.string_if_set("ignored", ignored);
  out.close_with(frame_of(x));
  return text;
}

/// A reply that nobody waits for is no error. An error would make the handler
/// give up its work.
page pass_reply(http_session& session, const bus_event& x,
                const reply_address& to) {
  EVENTD_CO_TRY(
    session.caller()->check(access::on_group("create", "members", to.group)));
  if (actors::stable_hash(x.previous_id) != to.id_hash)
    co_return echo_of(x, "previousIds must begin with the id of the request");
  actors::group_request request{to.group, answer_of(x, to.token)};
  auto done = co_await session.bus().ask_group(std::move(request));
  if (done)
    co_return echo_of(x);
  if (is_retryable(done.error()))
    co_return done.error();
  co_return echo_of(x, done.error().detail);
}

page publish(http_session& session, const project& in) {
  auto& on = session.bus();
  const auto& options = session.shared().options;
  auto body = co_await session.read_body(options.bounds.body_bytes_max);
  std::string memory;
  if (body)
    body = decoded(*body, memory);
  if (!body)
    co_return body.error();
  EVENTD_CO_ASSIGN(auto x, read_event(*body));
  if (x.id.empty())
    x.id = actors::new_token();
  if (x.time_ms == 0)
    x.time_ms = options.wall_ms();
  if (auto to = read_reply_name(x.name))
    co_return co_await pass_reply(session, x, *to);
  EVENTD_CO_ASSIGN(auto name, read_name(x.name));
  auto key = in.name + '/' + channel_for(name.group);
  EVENTD_CO_TRY(session.caller()->check(access::on_events("create", key)));
  EVENTD_CO_ASSIGN(auto channel,
                   co_await provide_channel(on, in.name, name.group));
  auto event = cloud_event_of(x, name.type);
  EVENTD_CO_TRY(co_await on.publish(channel, event));
  co_return echo_of(x);
}

// -- external handlers --------------------------------------------------------

result<std::string> handler_text(std::string_view subscription,
                                 const project& in) {
  if (auto x = handler_in(subscription, in.url))
    return json::serialize(*x);
  return failure{ec::not_found, "there is no such external handler"};
}

page change_handler(http_session& session, const project& in,
                    std::string_view group, const json::object& patch) {
  EVENTD_CO_TRY(session.admit_change());
  auto request = request_for(actors::subscription_kind, in.name, patch);
  request.verb = actors::object_verb::patch;
  request.patch = actors::patch_kind::merge;
  request.name = channel_for(group);
  EVENTD_CO_ASSIGN(auto done, co_await session.bus().change_object(request));
  session.caller()->note_change(on_handler("patch", in, request.name), 200,
                                "an external handler");
  co_return handler_text(done.body, in);
}

page create_handler(http_session& session, const project& in) {
  auto body = co_await session.read_body(actors::annotations_bytes_max);
  std::string memory;
  if (body)
    body = decoded(*body, memory);
  if (!body)
    co_return body.error();
  EVENTD_CO_ASSIGN(auto x, read_handler(*body));
  auto name = channel_for(x.group);
  for (const auto* verb : {"create", "patch"})
    EVENTD_CO_TRY(session.caller()->check(on_handler(verb, in, name)));
  EVENTD_CO_TRY(session.admit_change());
  EVENTD_CO_TRY(co_await create_objects(session.bus(), in.name, x.group));
  co_return co_await change_handler(session, in, x.group, x.patch);
}

bool is_listed(const json::object& handler, const parameters& query) {
  for (const auto* key : {"name", "uuid", "state"})
    if (query.contains(key)
        && value_of(query, key) != actors::string_at(handler, key))
      return false;
  return query.contains("state")
         || actors::string_at(handler, "state") != "removed";
}

page list_handlers(http_session& session, const project& in) {
  EVENTD_CO_ASSIGN(
    auto found,
    co_await find_objects(session, actors::subscription_kind, "list", in.name));
  json::array all;
  turn_meter turn;
  for (const auto& object : found.objects) {
    co_await turn.count(object->document().size());
    if (auto x = handler_in(object->document(), in.url);
        x && is_listed(*x, in.query))
      all.push_back(std::move(*x));
  }
  co_return json::serialize(collection_of("externalHandler", std::move(all)));
}

page show_handler(http_session& session, const project& in) {
  auto name = channel_for(session.request().name);
  const auto* verb = session.method() == "GET" ? "get" : "patch";
  EVENTD_CO_ASSIGN(auto found,
                   co_await find_objects(session, actors::subscription_kind,
                                         verb, in.name, name));
  if (found.objects.empty())
    co_return handler_text("", in);
  co_return handler_text(found.objects.front()->document(), in);
}

page act_on_handler(http_session& session, const project& in) {
  EVENTD_CO_ASSIGN(auto patch,
                   patch_for_action(session.method() == "DELETE"
                                      ? "remove"
                                      : value_of(in.query, "action")));
  EVENTD_CO_TRY(co_await show_handler(session, in));
  co_return co_await change_handler(session, in, session.request().name, patch);
}

} // namespace

task<> handle_root(http_session& session) {
  return answer_with(session, 200, show_root);
}

task<> handle_schemas(http_session& session) {
  return answer_with(session, 200, show_schemas);
}

task<> handle_projects(http_session& session) {
  return answer_with(session, 200, list_projects);
}

task<> handle_publish(http_session& session) {
  return answer_with(session, 201, publish);
}

task<> handle_handlers(http_session& session) {
  return session.method() == "GET" ? answer_with(session, 200, list_handlers)
                                   : answer_with(session, 201, create_handler);
}

task<> handle_handler(http_session& session) {
  return session.method() == "GET" ? answer_with(session, 200, show_handler)
                                   : answer_with(session, 202, act_on_handler);
}

} // namespace eventd::runtime::rancher
