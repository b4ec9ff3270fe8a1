// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/listing.hpp"

#include <iterator>
#include <utility>

#include "storage/model/try.hpp"
#include "tools/client/address.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// Each page is read into memory, so it needs a limit.
constexpr auto page_objects = "500";

/// How many seconds a watch lasts before we renew it. This must be less than
/// the time that the client waits for a silent server.
constexpr auto watch_seconds = "50";

tools::http_request get(const listing& x, std::string path) {
  return {
    "GET",
    std::move(path),
    {{"Accept", x.as_table ? "application/json;as=Table;v=v1;g=meta.k8s.io, "
                             "application/json"
                           : "application/json"}},
    {}};
}

/// Returns the elements of a list or Table, or null.
json::array* elements_of(json::value& answer) {
  for (auto key : {"items", "rows"})
    if (auto found
        = answer.is_object() ? answer.get_object().if_contains(key) : nullptr;
        found && found->is_array())
      return &found->get_array();
  return nullptr;
}

void complete(json::value& answer, const kind& of) {
  auto items = answer.as_object().if_contains("items");
  if (items == nullptr || !items->is_array())
    return;
  for (auto& x : items->get_array())
    if (auto object = x.if_object()) {
      object->emplace("apiVersion", of.api_version);
      object->emplace("kind", of.name);
    }
}

} // namespace

tools::http_request listing::request(const std::string& next_page) const {
  auto path = kind.path(ns);
  if (!name.empty())
    return get(*this, path + "/" + tools::percent_encoded(name));
  return get(*this,
             path
               + tools::query_of({{"labelSelector", labels},
                                  {"fieldSelector", fields},
                                  {"limit", in_pages ? page_objects : ""},
                                  {"continue", next_page}}));
}

tools::http_request listing::watch_request(const std::string& version) const {
  return get(*this, kind.path(ns)
                      + tools::query_of({{"watch", "true"},
                                         {"resourceVersion", version},
                                         {"labelSelector", labels},
                                         {"fieldSelector", fields},
                                         {"allowWatchBookmarks", "true"},
                                         {"timeoutSeconds", watch_seconds}}));
}

result<json::value> fetch_all(tools::http_client& server, const listing& x) {
  json::value all;
  std::string next;
  do {
    auto request = x.request(next);
    auto page = EVENTD_TRY(
      fetch(server, request.target, request.headers.front().second));
    if (!page.is_object())
      return failure{ec::internal, "the server's answer is not an object"};
    next = text_at(page, {"metadata", "continue"});
    auto known = elements_of(all);
    auto more = elements_of(page);
    if (known == nullptr || more == nullptr)
      all = std::move(page);
    else
      known->insert(known->end(), std::make_move_iterator(more->begin()),
                    std::make_move_iterator(more->end()));
  } while (!next.empty());
  for (auto key : {"continue", "remainingItemCount"})
    if (auto metadata = all.get_object().if_contains("metadata");
        metadata && metadata->is_object())
      metadata->get_object().erase(key);
  complete(all, x.kind);
  return all;
}

} // namespace eventd::eventctl
