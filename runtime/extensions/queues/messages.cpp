// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/queues/messages.hpp"

#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "runtime/gateway/bus/losses.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

task<result<actors::target_ptr>> look_up_queue(bus& on, std::string space,
                                               std::string name) {
  actors::object_query query{&actors::queue_kind, space, name};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  const auto& hub = on.shared().wiring.queues;
  auto target
    = found.objects.empty() ? nullptr : actors::read_target(found.objects[0]);
  if (!hub || !target || hub->has_ended(*target))
    co_return failure{ec::not_found,
                      "the queue " + space + '/' + name + " does not exist"};
  co_return target;
}

task<result<actors::queue_answer>> call_queue(bus& on,
                                              actors::queue_request request) {
  using enum actors::queue_verb;
  const auto& hub = *on.shared().wiring.queues;
  const auto& queue = request.to->queue.value();
  auto title = "the queue " + request.to->namespace_name + '/'
               + actors::to_stored(queue.name);
  if (!queue.connection.empty()
      && (request.verb == purge || request.verb == peek))
    co_return failure{ec::conflict,
                      title + " is exclusive: only its connection can "
                        + (request.verb == purge ? "purge it" : "read it")};
  if (request.peek.count > 0)
    EVENTD_CO_TRY(
      hub.members.all_speak(actors::feature::amqp_management, "this request"));
  auto answer = co_await on.ask_owner<actors::queue_answer>(
    hub.forwarder, actors::atom::call_v, request);
  if (!answer) {
    auto why = answer.error();
    why.detail = title + ": " + why.detail;
    co_return why;
  }
  if (request.verb == purge)
    co_await announce_purge(on, request.to->object, answer->count);
  if (auto only = request.peek.only; only && answer->messages.empty())
    co_return failure{
      ec::not_found,
      title + " has no message at offset " + std::to_string(*only), "offset"};
  co_return answer;
}

boost::json::object properties_to_json(actors::message_properties properties) {
  constexpr auto forms
    = std::to_array<actors::table_field>({{"content_type", 'S'},
                                          {"content_encoding", 'S'},
                                          {"headers", 'F'},
                                          {"delivery_mode", 'B'},
                                          {"priority", 'B'},
                                          {"correlation_id", 'S'},
                                          {"reply_to", 'S'},
                                          {"expiration", 'S'},
                                          {"message_id", 'S'},
                                          {"timestamp", 'T'},
                                          {"type", 'S'},
                                          {"user_id", 'S'},
                                          {"app_id", 'S'},
                                          {"cluster_id", 'S'}});
  boost::json::object all;
  uint8_t index = 0;
  for (auto field : forms)
    if (auto value = properties[actors::property{index++}]) {
      field.value = *value;
      all[field.name] = field.to_json();
    }
  return all;
}

} // namespace eventd::runtime
