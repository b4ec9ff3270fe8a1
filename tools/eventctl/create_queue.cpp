// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/parse.hpp>

#include "actors/base/object/duration.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/eventctl/creation.hpp"
#include "tools/eventctl/shorthand.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

manifest_flags::path queue_argument(const std::string& name) {
  return {"spec", "arguments", "x-" + name};
}

field_value milliseconds_field(const std::string& text) {
  auto ms = actors::parse_typed_duration(text);
  if (!ms)
    return failure{ec::invalid_config, ms.error().detail};
  return json::value(*ms);
}

/// Reads EXCHANGE or EXCHANGE=KEY.
result<void> add_binding(const std::string& text, json::value& all) {
  std::string_view key = text;
  json::object binding{{"exchange", take_word(key, '=')}};
  if (!key.empty())
    binding["routingKey"] = key;
  (all.is_array() ? all.get_array() : all.emplace_array())
    .push_back(std::move(binding));
  return {};
}

/// A number, true and false keep their type, as RabbitMQ's arguments need.
result<void> add_queue_argument(const std::string& text, json::value& all) {
  auto& arguments = all.is_object() ? all.get_object() : all.emplace_object();
  if (auto key = removed_key(text)) {
    arguments[*key] = nullptr;
    return {};
  }
  auto [key, value] = EVENTD_TRY(parse_pair(text));
  boost::system::error_code is_text;
  auto typed = json::parse(value, is_text);
  auto is_typed = !is_text && (typed.is_int64() || typed.is_bool());
  if (!arguments.emplace(key, is_typed ? typed : json::value(value)).second)
    return failure{ec::invalid_config, key + " is set twice"};
  return {};
}

void add_queue_flags(creation& queue) {
  auto& flags = queue.flags;
  flags.add_list("--bind", {"spec", "bindings"},
                 "EXCHANGE or EXCHANGE=KEY: also get these messages; may be "
                 "repeated",
                 add_binding);
  flags.add("--message-ttl", queue_argument("message-ttl"),
            "How long a message may wait, such as 10m", milliseconds_field);
  flags.add("--max-length", queue_argument("max-length"),
            "How many messages may wait", count_field);
  flags.add("--dead-letter-exchange", queue_argument("dead-letter-exchange"),
            "Exchange for rejected and expired messages");
  flags.add_list("--argument", {"spec", "arguments"},
                 "KEY=VALUE: any argument of queue.declare, such as "
                 "x-max-priority=5",
                 add_queue_argument);
  add_retention_flags(queue, "1h after they are consumed");
}

} // namespace

creatable queue_kind() {
  return {"eventd.dev/v1",
          "Queue",
          "a durable Queue for AMQP (RabbitMQ) consumers",
          "  eventctl create queue invoice_jobs\n"
          "  eventctl create queue paid --bind amq.topic=order.paid "
          "--message-ttl 1d",
          "  eventctl update queue paid --max-length 100000",
          add_queue_flags};
}

} // namespace eventd::eventctl
