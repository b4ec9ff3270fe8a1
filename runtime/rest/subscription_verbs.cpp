// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/registry/registry.hpp"
#include "runtime/api/shown.hpp"
#include "runtime/http/http_session.hpp"
#include "runtime/http/worker.hpp"
#include "runtime/net/response.hpp"
#include "runtime/rest/routes.hpp"

/// Pauses, resumes and moves subscriptions.
namespace eventd::runtime {

namespace {

/// Returns the object as it is now. The path "subscriptions" stands for the
/// Subscriptions of all API groups.
task<result<std::string>> current_text(http_session& session) {
  const auto& request = session.request();
  actors::object_query query{request.kind, std::string{request.namespace_name},
                             std::string{request.name}};
  query.figures = true;
  auto keys
    = actors::keys_of(actors::kind_role::subscription, request.namespace_name,
                      request.kind->run_name(request.name));
  for (const auto& key : keys) {
    query.kind = actors::kind_of_key(key);
    auto found = co_await session.bus().find_objects(query);
    if (!found)
      co_return found.error();
    if (!found->objects.empty())
      co_return boost::json::serialize(
        shown(*found->objects[0], session.base_url(), found->figures.get()));
  }
  co_return failure{ec::not_found,
                    "'" + query.name + "' has just been deleted"};
}

/// Sets or removes the annotation `paused`.
task<> set_paused(http_session& session, bool paused) {
  const auto& request = session.request();
  if (!request.query.empty())
    co_return co_await session.fail({ec::invalid_request,
                                     "this request takes no parameter",
                                     std::string{request.query}});
  const auto& resources = session.worker().shared().wiring.resources;
  std::string space{request.namespace_name};
  auto name = request.kind->run_name(request.name);
  auto changed = co_await session.bus().ask_owner<actors::resource_response>(
    resources, actors::atom::pause_v, space, name, paused);
  if (!changed)
    co_return co_await session.fail(changed.error());
  spdlog::info("subscription {} {}", request.key,
               paused ? "paused" : "resumed");
  auto text = co_await current_text(session);
  if (!text)
    co_return co_await session.fail(text.error());
  add_header(session.begin(200), "Content-Type", "application/json");
  co_await session.finish(*text);
}

task<result<log_offset>> seek(http_session& session, position to) {
  auto& worker = session.worker();
  auto& asks = worker.bus().asks();
  std::string key{session.request().key};
  auto subscription = co_await asks.ask(worker.shared().wiring.catalog,
                                        actors::atom::lookup_v, key);
  if (!subscription)
    co_return subscription.error();
  auto status = co_await asks.ask(*subscription, actors::atom::status_v);
  if (!status)
    co_return status.error();
  auto channel = status->namespace_name + '/' + status->channel;
  auto log = co_await session.bus().status_of(channel);
  if (!log)
    co_return log.error();
  auto offset = co_await session.bus().find_offset(channel, *log, to);
  if (!offset)
    co_return offset.error();
  co_return co_await asks.ask(*subscription, actors::atom::seek_v, *offset);
}

} // namespace

task<> handle_pause(http_session& session) {
  return set_paused(session, true);
}

task<> handle_resume(http_session& session) {
  return set_paused(session, false);
}

task<> handle_seek(http_session& session) {
  auto to = parse_seek_query(session.request().query);
  if (!to)
    co_return co_await session.fail(to.error());
  auto offset = co_await seek(session, *to);
  if (!offset)
    co_return co_await session.fail(offset.error());
  spdlog::info("subscription {} goes on from offset {}", session.request().key,
               offset->value);
  auto text = "{\"offset\":" + std::to_string(offset->value) + '}';
  add_header(session.begin(200), "Content-Type", "application/json");
  co_await session.finish(text);
}

} // namespace eventd::runtime
