// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/system_records.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

task<result<void>> change_record(bus& on, actors::object_verb verb,
                                 std::string name, boost::json::object data) {
  namespace json = boost::json;
  json::object manifest{{"apiVersion", "v1"},
                        {"kind", "ConfigMap"},
                        {"metadata", json::object{{"name", name}}},
                        {"data", std::move(data)}};
  auto request = creation_of(
    actors::config_map_kind, actors::system_namespace,
    verb == actors::object_verb::remove ? "" : json::serialize(manifest));
  request.verb = verb;
  if (verb != actors::object_verb::create)
    request.name = name;
  auto done = co_await on.change_object(request);
  co_return done ? result<void>{} : done.error();
}

} // namespace

task<result<std::vector<actors::object_ptr>>> find_records(bus& on,
                                                           std::string prefix) {
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace}, ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  std::erase_if(found.objects,
                [&](const auto& x) { return !x->name().starts_with(prefix); });
  std::ranges::sort(found.objects, std::greater{},
                    [](const auto& x) { return x->version; });
  co_return std::move(found.objects);
}

task<result<void>> create_record(bus& on, std::string name,
                                 boost::json::object data) {
  return change_record(on, actors::object_verb::create, std::move(name),
                       std::move(data));
}

task<result<void>> put_record(bus& on, std::string name,
                              boost::json::object data) {
  auto done
    = co_await change_record(on, actors::object_verb::replace, name, data);
  if (!done && done.error() == ec::not_found)
    done = co_await create_record(on, name, data);
  co_return done;
}

task<result<void>> remove_record(bus& on, std::string name) {
  auto done = co_await change_record(on, actors::object_verb::remove, name,
                                     boost::json::object{});
  co_return !done && done.error() == ec::not_found ? result<void>{} : done;
}

} // namespace eventd::runtime
