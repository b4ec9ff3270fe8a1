// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/binding_change.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

constexpr auto binding_subresources
  = std::to_array<std::string_view>({"bind", "unbind", "unbind-all"});

} // namespace

bool binding_change::changes_list_of(const route_target& to) const {
  return std::ranges::any_of(to.spec().bindings,
                             [this](const auto& x) { return concerns(x); })
         != (verb == binding_verb::bind);
}

object_request binding_change::as_patch(const route_target& to) const {
  auto all = to.spec().bindings;
  std::erase_if(all, [this](const auto& x) { return concerns(x); });
  if (verb == binding_verb::bind)
    all.push_back(binding);
  json::object patch;
  if (to.exchange && all.empty())
    ensure_object(patch["metadata"])["annotations"]
      = json::object{{exchange_key("bindings"), nullptr}};
  else
    set_binding_list(patch, to.queue.has_value(), bindings_to_json(all));
  return patch_of(*to.object, patch);
}

object_request binding_change::as_request(const route_target& to) const {
  auto request = patch_of(*to.object, binding_to_json(binding));
  request.subresource = binding_subresources.at(static_cast<size_t>(verb));
  request.version_wanted.clear();
  request.uid = to.uid;
  return request;
}

std::optional<binding_verb> binding_verb_of(const object_request& request) {
  const auto* found
    = std::ranges::find(binding_subresources, request.subresource);
  if (found == binding_subresources.end())
    return {};
  return static_cast<binding_verb>(found - binding_subresources.begin());
}

result<queue_binding> parse_binding(std::string_view text) {
  auto item = EVENTD_TRY(parse_json(text));
  auto all = EVENTD_TRY(read_bindings(json::array(1, item), "bindings"));
  return std::move(all.front());
}

} // namespace eventd::actors
