// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// POST …/move: moves a Channel or Broker into Kafka or NATS while it is in use.

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/protocol/partition.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/replay_query.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// Kafka counts replicas in 16 bits.
constexpr uint64_t moved_replicas_max = INT16_MAX;

result<void> take_move_parameter(const query_parameter& given,
                                 boost::json::object& order, bool& is_dry_run) {
  auto refuse = [&given](const std::string& wanted) {
    return failure{ec::invalid_request,
                   "parameter " + given.name + " must be " + wanted,
                   given.name};
  };
  if (given.name == "to") {
    auto name = ascii::lower(given.value);
    if (name != "kafka" && name != "nats" && name != "jetstream")
      return refuse("kafka or nats");
    order["engine"] = name == "kafka" ? "kafka" : "jetstream";
  } else if (given.name == "partitions" || given.name == "replicas") {
    auto most
      = given.name == "replicas" ? moved_replicas_max : actors::partitions_max;
    auto number = parse_number(given.value).value_or(0);
    if (number == 0 || number > most)
      return refuse("a whole number from 1 to " + std::to_string(most));
    order[given.name] = number;
  } else if (given.name == "dryRun") {
    is_dry_run = given.value == "true";
    if (!is_dry_run && given.value != "false")
      return refuse("true or false");
  } else {
    return unknown_parameter(given);
  }
  return {};
}

/// Objects of several kinds can stand for the log in the path.
task<result<const actors::resource_kind*>> kind_of_log(http_session& session) {
  const auto& request = session.request();
  std::string space{request.namespace_name};
  for (const auto& key : actors::keys_of(
         actors::kind_role::log, space, request.kind->run_name(request.name))) {
    const auto* kind = actors::kind_of_key(key);
    EVENTD_CO_ASSIGN(auto found, co_await session.bus().find_objects(
                                   {kind, space, std::string{request.name}}));
    if (!found.objects.empty())
      co_return kind;
  }
  co_return actors::no_such_channel(std::string{request.key});
}

std::string answer_of(const actors::object_response& response,
                      bool is_dry_run) {
  auto document = actors::parse_document(response.body).value();
  const auto& own = actors::object_at(document, "status.eventd");
  boost::json::object answer{{"dryRun", is_dry_run}};
  for (const auto* name :
       {"engine", "topic", "partitions", "replicas", "movedAt"})
    if (const auto* value = own.if_contains(name))
      answer[name] = *value;
  // A request that is repeated changes nothing, and so has no warnings.
  answer["wasMoved"] = response.warnings.empty();
  if (is_dry_run && !response.warnings.empty())
    answer.erase("movedAt");
  answer["losses"]
    = boost::json::array(response.warnings.begin(), response.warnings.end());
  return boost::json::serialize(answer);
}

task<result<std::string>> move_for(http_session& session) {
  const auto& request = session.request();
  EVENTD_CO_ASSIGN(auto body,
                   co_await session.read_body(limits::small_body_bytes_max));
  EVENTD_CO_ASSIGN(auto parameters, parameters_of(request.query, body));
  boost::json::object order;
  auto is_dry_run = false;
  for (const auto& given : parameters)
    EVENTD_CO_TRY(take_move_parameter(given, order, is_dry_run));
  if (!order.contains("engine"))
    co_return failure{
      ec::invalid_request,
      "say where to move it: parameter to must be kafka or nats", "to"};
  if (is_dry_run)
    session.mark_dry_run();
  EVENTD_CO_TRY(session.shared().wiring.members.all_speak(
    actors::feature::moved_logs, "how to move a channel"));
  EVENTD_CO_ASSIGN(const auto* kind, co_await kind_of_log(session));
  auto change
    = creation_of(*kind, request.namespace_name, boost::json::serialize(order));
  change.verb = actors::object_verb::patch;
  change.name = request.name;
  change.subresource = "move";
  change.dry_run = is_dry_run;
  EVENTD_CO_ASSIGN(auto response, co_await session.bus().change_object(change));
  if (!is_dry_run && !response.warnings.empty())
    spdlog::info("channel {} has moved to {}", request.key,
                 actors::string_at(order, "engine"));
  co_return answer_of(response, is_dry_run);
}

} // namespace

task<> handle_channel_move(http_session& session) {
  auto text = co_await move_for(session);
  co_await session.answer_json(text);
}

} // namespace eventd::runtime
