// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/project.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/group/group_kind.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::rancher {

namespace json = boost::json;

namespace {

json::object reference_to(const actors::resource_kind& kind,
                          const std::string& name) {
  return {
    {"apiVersion", kind.api_version()}, {"kind", kind.name}, {"name", name}};
}

/// The channel is created last, so whoever finds it can rely on the rest.
std::vector<actors::object_request> objects_for(const std::string& space,
                                                const std::string& group) {
  auto name = channel_for(group);
  json::object channel{{"metadata", {{"name", name}}}};
  auto last = request_for(actors::channel_kind, space, std::move(channel));
  if (group.empty())
    return {last};
  // Clients drop an event for a resource that they are working on. Without a
  // window, each socket gets as many events as `group_member::share` says.
  json::object annotations{{"eventd.dev/start", "earliest"},
                           {"eventd.dev/mode", "shared"},
                           {"eventd.dev/ordering", "by-key"}};
  // Busy clients drop requests, so they are repeated. The retries are limited,
  // because a handler may never reply. The timeout is Rancher's.
  json::object spec{
    {"channel", reference_to(actors::channel_kind, name)},
    {"subscriber", {{"ref", reference_to(actors::group_kind, group)}}},
    {"delivery", {{"retry", 3}, {"timeout", "PT45S"}}}};
  json::object feed{
    {"metadata", {{"name", name}, {"annotations", annotations}}},
    {"spec", spec}};
  return {request_for(actors::subscription_kind, space, std::move(feed)), last};
}

} // namespace

result<project> project_of(const http_session& session) {
  const auto& request = session.request();
  auto query = EVENTD_TRY(read_parameters(request.query));
  std::string name{request.namespace_name};
  if (name.empty())
    name = session.header("x-api-project-id");
  if (name.empty())
    name = value_of(query, "projectId");
  auto api = session.base_url().append("/").append(request.version);
  if (name.empty())
    return project{"default", api, api, std::move(query)};
  if (auto ok = actors::check_namespace(name); !ok)
    return failure{ec::invalid_request,
                   "a project is a namespace: " + ok.error().detail,
                   "projectId"};
  return project{name, api, api + "/projects/" + name, std::move(query)};
}

actors::object_request request_for(const actors::resource_kind& kind,
                                   const std::string& space,
                                   json::object body) {
  body["apiVersion"] = kind.api_version();
  body["kind"] = kind.name;
  return creation_of(kind, space, json::serialize(body));
}

task<result<void>> create_objects(bus& on, std::string space,
                                  std::string group) {
  auto requests = objects_for(space, group);
  for (const auto& request : requests) {
    auto made = co_await on.change_object(request);
    if (!made && made.error() != ec::already_exists)
      co_return made.error();
  }
  co_return result<void>{};
}

task<result<std::string>> provide_channel(bus& on, std::string space,
                                          std::string group) {
  auto key = space + '/' + channel_for(group);
  // Another request may be creating it, or this node learns of it a bit later.
  for (int64_t waited_ms = 0; waited_ms < limits::owner_patience_ms;
       waited_ms += limits::owner_retry_ms) {
    auto route = co_await on.look_up(key);
    if (route || route.error() != ec::not_found)
      break;
    if (waited_ms > 0) {
      co_await sleep_ms(limits::owner_retry_ms);
      continue;
    }
    EVENTD_CO_TRY(co_await create_objects(on, space, group));
  }
  co_return key;
}

} // namespace eventd::runtime::rancher
