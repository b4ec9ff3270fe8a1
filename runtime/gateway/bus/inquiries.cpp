// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/inquiries.hpp"

#include <caf/actor_cast.hpp>
#include <spdlog/fmt/fmt.h>

#include "actors/base/protocol/partition.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

task<result<actors::object_list>> find_subscription(bus& on, std::string key,
                                                    bool with_statistics) {
  constexpr auto role = actors::kind_role::subscription;
  auto named = actors::named_by(role, key);
  actors::object_query query{named.kind, std::string{named.namespace_name},
                             std::string{named.name}};
  query.statistics = with_statistics;
  for (const auto& candidate : actors::keys_of(
         role, named.namespace_name, named.kind->run_name(named.name))) {
    query.kind = actors::kind_of_key(candidate);
    auto found = co_await on.find_objects(query);
    if (!found || !found->objects.empty())
      co_return found;
  }
  co_return failure{ec::not_found, "there is no "
                                     + std::string{named.kind->name} + " '"
                                     + query.name + "' in the namespace '"
                                     + query.namespace_name + "'"};
}

task<result<std::vector<subscription_part>>> find_parts(bus& on,
                                                        std::string key) {
  auto& asks = on.asks();
  const auto& catalog = on.shared().wiring.catalog;
  EVENTD_CO_ASSIGN(auto first,
                   co_await asks.ask(catalog, actors::atom::lookup_v, key));
  EVENTD_CO_ASSIGN(auto status,
                   co_await asks.ask(first, actors::atom::status_v));
  auto log = status.namespace_name + '/' + status.channel;
  std::vector<subscription_part> all;
  all.push_back({first, log});
  auto is_partition = actors::partition_in(log).has_value();
  if (!is_partition && !on.known(actors::partition_name(log, 0)))
    co_return all;
  for (uint32_t i = is_partition ? 1 : 0; i < actors::partitions_max; ++i) {
    auto name = actors::partition_name(key, i);
    auto other = co_await asks.ask(catalog, actors::atom::lookup_v, name);
    if (!other && other.error() == ec::not_found)
      break;
    if (!other)
      co_return other.error();
    all.push_back({*other, actors::partition_name(actors::whole_name(log), i)});
  }
  co_return all;
}

result<size_t> choose_part(const std::vector<subscription_part>& parts,
                           std::optional<uint64_t> partition, bool has_offset) {
  size_t sealed
    = parts.size() > 1 && !actors::partition_in(parts.front().log) ? 1 : 0;
  auto count = static_cast<uint32_t>(parts.size() - sealed);
  if (sealed > 0
      && partition.value_or(actors::sealed_partition)
           == actors::sealed_partition)
    return size_t{0};
  if (partition ? *partition >= count : count > 1 && has_offset)
    return actors::needs_partition(count);
  return size_t{partition.value_or(0) + sealed};
}

task<result<actors::inquiry_answer>> inquire(bus& on, std::string key,
                                             actors::inquiry_request request) {
  EVENTD_CO_ASSIGN(auto actor,
                   co_await on.asks().ask(on.shared().wiring.catalog,
                                          actors::atom::lookup_v, key));
  co_return co_await on.asks().ask(actor, actors::atom::inquire_v, request);
}

task<result<actors::inquiry_answer>>
inquire_source(bus& on, std::string_view plural, std::string_view space,
               std::string_view name, actors::inquiry_request request) {
  using inquiry_actor = caf::typed_actor<
    caf::replies_to<actors::atom::inquire, std::string,
                    actors::inquiry_request>::with<actors::inquiry_answer>>;
  auto controller = caf::actor_cast<inquiry_actor>(on.shared().wiring.sources);
  std::string_view kind_name;
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::source || kind->plural != plural)
      continue;
    kind_name = kind->name;
    auto answer = co_await on.asks().ask(controller, actors::atom::inquire_v,
                                         kind->key(space, name), request);
    if (answer || answer.error() != ec::not_found)
      co_return answer;
  }
  co_return failure{ec::not_found,
                    fmt::format("there is no {} '{}' in the namespace '{}'",
                                kind_name, name, space)};
}

std::string url_view::operator()(std::string text) const {
  auto host = has_paths ? text.npos : text.find("://");
  auto path = host == text.npos ? host : text.find_first_of("/?", host + 3);
  if (path != text.npos)
    text.resize(path);
  return text;
}

void add_attempts(boost::json::object& out, const actors::failed_event& event,
                  const url_view& shown) {
  const auto& runs = event.cause.runs;
  if (runs.empty())
    return;
  if (event.cause.attempts > 0)
    out["attempts"] = event.cause.attempts;
  out["status"] = runs.back().status;
  out["error"] = shown(runs.back().error);
  out["answer"] = event.cause.answer;
  if (event.at_ms > 0)
    out["at"] = to_rfc3339(event.at_ms);
  if (runs.size() == 1)
    return;
  auto& history = out["history"].emplace_array();
  for (const auto& run : runs)
    history.push_back(boost::json::object{{"attempts", run.count},
                                          {"status", run.status},
                                          {"error", shown(run.error)}});
}

} // namespace eventd::runtime
