// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/api_call.hpp"

#include <algorithm>
#include <utility>

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "actors/source/origin_reply.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// Asks for metadata only, but accepts whole objects from a server that cannot
/// leave out the rest.
constexpr std::string_view metadata_form
  = ";g=meta.k8s.io;v=v1, application/json";

std::string escaped(const std::string& text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

std::string path_of_version(const watch_order& order) {
  const auto& version = order.pattern.api_version;
  return (version.find('/') == version.npos ? "/api/" : "/apis/") + version;
}

std::string path_of_resource(const watch_order& order,
                             const api_resource& resource,
                             const std::string& namespace_name) {
  auto path = path_of_version(order);
  if (resource.is_namespaced && !namespace_name.empty())
    path += "/namespaces/" + escaped(namespace_name);
  return path + '/' + resource.plural;
}

std::string list_form(bool only_metadata) {
  std::string accept = "application/json";
  if (only_metadata)
    accept.append(";as=PartialObjectMetadataList").append(metadata_form);
  return accept;
}

/// An error within a watch has no headers, and names the pause in its body.
int64_t pause_asked_by_api(const http_reply& reply) {
  auto body = parse_document(reply.body);
  auto seconds = std::min<uint64_t>(
    body ? number_at(*body, "details.retryAfterSeconds") : 0,
    limits::retry_after_ms_max / 1'000);
  return std::max(retry_after_in(reply), static_cast<int64_t>(seconds) * 1'000);
}

/// Any answer can be long, so the reader reads it in pieces.
http_call call(const watch_order& order, const std::string& target,
               std::string accept) {
  http_call request;
  auto api = order.access.api.now();
  request.url = api.url + target;
  request.headers.emplace_back("Accept", std::move(accept));
  if (!api.token.empty())
    request.headers.emplace_back("Authorization", "Bearer " + api.token);
  request.token_file = api.token_file;
  request.trust = api.trust;
  request.trust.is_configured = true;
  request.timeout_ms = answer_wait_ms;
  request.is_stream = true;
  return request;
}

std::string label_query(const std::string& labels) {
  return labels.empty() ? "" : "&labelSelector=" + escaped(labels);
}

bool can_watch(const json::object& resource) {
  const auto* verbs = resource.if_contains("verbs");
  if (!verbs || !verbs->is_array())
    return true;
  const auto& all = verbs->get_array();
  return std::find(all.begin(), all.end(), "watch") != all.end();
}

} // namespace

http_call discovery_call(const watch_order& order) {
  return call(order, path_of_version(order), "application/json");
}

result<api_resource> find_resource(const watch_order& order,
                                   std::string_view body) {
  auto document = EVENTD_TRY(parse_document(body));
  auto name = order.pattern.api_version + ' ' + order.pattern.kind;
  for (const auto* resource : objects_at(document, "resources")) {
    if (string_at(*resource, "kind") != order.pattern.kind)
      continue;
    api_resource found{std::string{string_at(*resource, "name")}, true};
    if (found.plural.empty() || found.plural.find('/') != found.plural.npos)
      continue; // "pods/status" is a subresource with the same kind.
    if (!can_watch(*resource))
      return failure{ec::invalid_request, name + " cannot be watched"};
    const auto* scope = resource->if_contains("namespaced");
    found.is_namespaced = !scope || *scope != false;
    return found;
  }
  return failure{ec::not_found,
                 "there is no kind " + name + " at " + order.access.api.url};
}

http_call namespaces_call(const watch_order& order) {
  return call(order,
              "/api/v1/namespaces?labelSelector="
                + escaped(order.namespace_labels),
              list_form(/*only_metadata=*/true));
}

http_call list_call(const watch_order& order, const api_resource& resource,
                    const std::string& page, size_t limit, bool only_metadata) {
  auto target = path_of_resource(order, resource, order.namespace_name)
                + "?limit=" + std::to_string(limit) + label_query(order.labels);
  if (!page.empty())
    target += "&continue=" + escaped(page);
  return call(order, target, list_form(only_metadata));
}

http_call version_call(const watch_order& order, const api_resource& resource,
                       const std::string& version) {
  return call(order,
              path_of_resource(order, resource, order.namespace_name)
                + "?limit=1&resourceVersionMatch=NotOlderThan&resourceVersion="
                + escaped(version),
              list_form(/*only_metadata=*/true));
}

http_call lookup_call(const watch_order& order, const api_resource& resource,
                      const json::object& object) {
  // These characters are special in a field selector.
  std::string selector = "metadata.name=";
  for (auto c : string_at(object, "metadata.name"))
    selector.append(c == '\\' || c == ',' || c == '=' ? "\\" : "").push_back(c);
  std::string space{string_at(object, "metadata.namespace")};
  auto request = call(order,
                      path_of_resource(order, resource, space)
                        + "?fieldSelector=" + escaped(selector),
                      list_form(/*only_metadata=*/true));
  request.is_stream = false;
  return request;
}

http_call watch_call(const watch_order& order, const api_resource& resource,
                     const std::string& version) {
  auto target = path_of_resource(order, resource, order.namespace_name)
                + "?watch=true&allowWatchBookmarks=true&resourceVersion="
                + escaped(version) + "&timeoutSeconds="
                + std::to_string(watch_s) + label_query(order.labels);
  std::string accept = "application/json";
  if (order.pattern.form == event_form::reference)
    accept.append(";as=PartialObjectMetadata").append(metadata_form);
  return call(order, target, std::move(accept));
}

bool is_version_lost(const http_reply& reply) {
  return reply.status == 410
         || reply.body.find("Too large resource version") != std::string::npos;
}

give_up refusal(const watch_order& order, std::string_view verb,
                std::string_view resource, const http_reply& reply) {
  auto said = quoted_reason(reply.body);
  const auto& account = order.access.account;
  auto demand = std::string{verb} + ' ' + std::string{resource};
  give_up why{reply.status == 429 ? "RateLimited" : "ApiServerFailed",
              order.access.api.url + " answers " + std::to_string(reply.status)
                + " to a " + std::string{verb} + " of " + std::string{resource}
                + said};
  if (reply.status == 401)
    why
      = {"Unauthorized", order.access.api.url + " does not accept the token of "
                           + account + ", which wants to " + demand + said};
  if (reply.status == 403) {
    auto place = order.namespace_name.empty() || resource == "namespaces"
                   ? "in all namespaces: bind a ClusterRole with this verb"
                   : "in the namespace " + order.namespace_name
                       + ": bind a Role with this verb";
    why = {"Forbidden", account + " may not " + demand + ' ' + place + " to it"
                          + (said.empty() ? "" : " (" + said.substr(2) + ')')};
  }
  why.pause_ms = pause_asked_by_api(reply);
  return why;
}

} // namespace eventd::actors
