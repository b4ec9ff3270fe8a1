// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/discovered_types.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/eventing/event_type.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

task<result<void>> discovered_types::load(bus& on, std::string space) {
  using actors::string_at;
  actors::object_query query{&actors::event_type_kind, space, ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  for (const auto& object : found.objects) {
    auto document = actors::parse_document(object->document());
    if (!document)
      continue;
    const auto& owner = actors::controller_of(*document);
    if (string_at(owner, "kind") == "Broker")
      types_[{space + "/brokers/" + std::string{string_at(owner, "name")},
              std::string{string_at(*document, "spec.type")}}]
        = {object, std::string{string_at(*document, "spec.source")}};
  }
  co_return result<void>{};
}

void discovered_types::note_erased(const std::string& log_key,
                                   const event_view& event) {
  if (types_.empty())
    return;
  if (auto found = types_.find({log_key, std::string{event.type()}});
      found != types_.end() && found->second.source == event.source())
    noted_.insert(found->first);
}

void discovered_types::note_sources(const std::string& log_key,
                                    const std::set<std::string>& sources) {
  for (auto type = types_.lower_bound({log_key, ""});
       type != types_.end() && type->first.first == log_key; ++type)
    if (sources.contains(type->second.source))
      noted_.insert(type->first);
}

task<result<void>> discovered_types::blank_noted(bus& on) {
  namespace json = boost::json;
  while (!noted_.empty()) {
    auto key = *noted_.begin();
    auto object = types_.at(key).object;
    json::object type{
      {"name", "type"}, {"required", true}, {"value", key.second}};
    json::object spec{{"source", nullptr},
                      {"schema", nullptr},
                      {"attributes", json::array(1, type)}};
    auto request
      = creation_of(actors::event_type_kind, object->namespace_name(),
                    json::serialize(json::object{{"spec", spec}}));
    request.verb = actors::object_verb::patch;
    request.patch = actors::patch_kind::merge;
    request.name = object->name();
    if (auto done = co_await on.change_object(request);
        !done && done.error() != ec::not_found)
      co_return done.error();
    types_.erase(key);
    noted_.erase(key);
  }
  co_return result<void>{};
}

} // namespace eventd::runtime
