// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/subscribers.hpp"

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/kind/status.hpp"
#include "actors/registry/registry.hpp"

namespace eventd::actors {

namespace {

/// Each object that refers to the channel is parsed for each request. The list
/// lacks those beyond this many.
constexpr size_t subscribers_shown_max = 100;

json::object subscriber_status(const json::object& subscription) {
  const auto& ready = ready_in(object_at(subscription, "status"));
  json::object made{
    {"uid", string_at(subscription, "metadata.uid")},
    {"observedGeneration",
     number_at(subscription, "status.observedGeneration")},
    {"ready", ready.empty() ? "Unknown" : string_at(ready, "status")}};
  if (auto why = string_at(ready, "message"); !why.empty())
    made["message"] = why;
  return made;
}

} // namespace

object_ptr with_subscribers(const controller_core& core, object_ptr x) {
  if (!x->kind || x->kind->role != kind_role::log || x->kind->has_own_names)
    return x;
  json::array list;
  std::set<std::string> seen;
  std::vector<std::string> users;
  for (const auto* kind : kinds())
    if (kind->read_subscription)
      for (auto& key : core.users_of(*x, kind->key(x->namespace_name(), ""),
                                     subscribers_shown_max))
        users.push_back(std::move(key));
  for (const auto& key : users) {
    if (seen.size() == subscribers_shown_max)
      break;
    const auto* row = core.table.find_live(key);
    if (!row || !seen.insert(key).second)
      continue;
    auto user = document_in(row);
    if (user && string_at(*user, "spec.channel.name") == x->name())
      list.push_back(subscriber_status(*user));
  }
  auto document = parse_document(x->document());
  if (list.empty() || !document)
    return x;
  ensure_object((*document)["status"])["subscribers"] = std::move(list);
  auto made = std::make_shared<stored_object>(*x);
  made->text = std::make_shared<const std::string>(json::serialize(*document));
  return made;
}

} // namespace eventd::actors
