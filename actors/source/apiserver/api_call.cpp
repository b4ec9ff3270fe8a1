// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/api_call.hpp"

#include <algorithm>
#include <utility>

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace eventd::actors {

namespace {

/// Asks for metadata only, and takes whole objects of a server that knows no
/// other.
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
                             const api_resource& resource) {
  auto path = path_of_version(order);
  if (resource.is_namespaced && !order.namespace_name.empty())
    path += "/namespaces/" + order.namespace_name;
  return path + '/' + resource.plural;
}

/// All answers can be long, so they are read in pieces.
http_call call(const watch_order& order, const std::string& target,
               std::string accept) {
  http_call made;
  made.url = order.access.api.url + target;
  made.headers.emplace_back("Accept", std::move(accept));
  if (const auto& token = order.access.api.token; !token.empty())
    made.headers.emplace_back("Authorization", "Bearer " + token);
  made.token_file = order.access.api.token_file;
  made.trust = order.access.api.trust;
  made.trust.is_configured = true;
  made.timeout_ms = answer_wait_ms;
  made.is_stream = true;
  return made;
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
  auto document = parse_document(body);
  if (!document)
    return document.error();
  auto name = order.pattern.api_version + ' ' + order.pattern.kind;
  const auto* all = find_path(*document, "resources");
  if (all && all->is_array())
    for (const auto& x : all->get_array()) {
      const auto* resource = x.if_object();
      if (!resource || string_at(*resource, "kind") != order.pattern.kind)
        continue;
      api_resource made{std::string{string_at(*resource, "name")}, true};
      if (made.plural.empty() || made.plural.find('/') != made.plural.npos)
        continue; // "pods/status" is a part of the same kind.
      if (!can_watch(*resource))
        return failure{ec::invalid_request, name + " cannot be watched"};
      const auto* scope = resource->if_contains("namespaced");
      made.is_namespaced = !scope || *scope != false;
      return made;
    }
  return failure{ec::not_found,
                 "there is no kind " + name + " at " + order.access.api.url};
}

http_call namespaces_call(const watch_order& order) {
  return call(order,
              "/api/v1/namespaces?labelSelector="
                + escaped(order.namespace_labels),
              "application/json;as=PartialObjectMetadataList"
                + std::string{metadata_form});
}

http_call list_call(const watch_order& order, const api_resource& resource,
                    const std::string& page, size_t limit, bool only_metadata) {
  auto target = path_of_resource(order, resource)
                + "?limit=" + std::to_string(limit) + label_query(order.labels);
  if (!page.empty())
    target += "&continue=" + escaped(page);
  std::string accept = "application/json";
  if (only_metadata)
    accept.append(";as=PartialObjectMetadataList").append(metadata_form);
  return call(order, target, std::move(accept));
}

http_call watch_call(const watch_order& order, const api_resource& resource,
                     const std::string& version) {
  auto target = path_of_resource(order, resource)
                + "?watch=true&allowWatchBookmarks=true&resourceVersion="
                + escaped(version) + "&timeoutSeconds="
                + std::to_string(watch_s) + label_query(order.labels);
  std::string accept = "application/json";
  if (order.pattern.form == event_form::reference)
    accept.append(";as=PartialObjectMetadata").append(metadata_form);
  return call(order, target, std::move(accept));
}

bool is_version_lost(int32_t status, const json::object& body) {
  return status == 410
         || string_at(body, "message").find("Too large resource version")
              != std::string_view::npos;
}

give_up refusal(const watch_order& order, std::string_view verb,
                std::string_view what, int32_t status,
                const json::object& body) {
  std::string said{string_at(body, "message")};
  auto tail = said.empty() ? "" : ": " + said;
  const auto& account = order.access.account;
  if (status == 401)
    return {"Unauthorized", order.access.api.url
                              + " does not accept the token of " + account
                              + ", which wants to " + std::string{verb} + ' '
                              + std::string{what} + tail};
  if (status == 403) {
    auto place = order.namespace_name.empty() || what == "namespaces"
                   ? "in all namespaces: bind a ClusterRole with this verb"
                   : "in the namespace " + order.namespace_name
                       + ": bind a Role with this verb";
    return {"Forbidden", account + " may not " + std::string{verb} + ' '
                           + std::string{what} + ' ' + place + " to it"
                           + (said.empty() ? "" : " (" + said + ')')};
  }
  return {"ApiServerFailed",
          order.access.api.url + " answers " + std::to_string(status) + " to a "
            + std::string{verb} + " of " + std::string{what} + tail};
}

} // namespace eventd::actors
