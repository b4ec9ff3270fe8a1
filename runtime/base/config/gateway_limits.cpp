// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/gateway_limits.hpp"

#include <string>

#include "actors/base/object/duration.hpp"
#include "runtime/base/config/options.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// What an option counts.
enum class unit { things, bytes, seconds };

/// One option: a number in a range.
struct row {
  const char* name;
  uint64_t& value;
  uint64_t min;
  uint64_t max;
  const char* help;
  unit of = unit::things;
};

/// Turns "1 MiB" into bytes. Refuses "10s" with the number to write.
std::string read_unit(unit of, std::string& text) {
  if (of == unit::bytes)
    if (auto bytes = parse_size(text))
      text = std::to_string(*bytes);
  if (of == unit::seconds) {
    auto digits = text.substr(0, text.find_first_not_of("0123456789"));
    auto rest = std::string_view{text}.substr(digits.size());
    if (!digits.empty() && (rest == "s" || rest == " s"))
      return "'" + text + "' must be a number of seconds: write " + digits;
  }
  return {};
}

/// Turns "2h" and "off" into milliseconds.
std::string read_consumer_timeout(std::string& text) {
  // RabbitMQ's configuration says "undefined".
  if (text == "off" || text == "undefined")
    text = "0";
  else if (auto ms = actors::parse_typed_duration(text);
           ms && !parse_number(text))
    text = std::to_string(*ms);
  auto ms = parse_number(text);
  return ms == 0U || ms >= 1'000U ? ""
                                  : "must be off, or at least a second: write "
                                    "a duration such as 2h, or milliseconds";
}

void add_amqp_limits(CLI::App& app, gateway_limits& x) {
  add_setting(
    app, "--amqp-consumer-timeout", x.amqp_consumer_timeout_ms,
    "Time for an AMQP consumer's ack: a duration, milliseconds, or off")
    ->transform(CLI::Validator(read_consumer_timeout, ""))
    ->type_name("TIME")
    ->default_str("30m");
  const auto* own = app.get_option("--amqp-message-bytes-max");
  app.get_option("--body-bytes-max")->each([own, &x](const std::string& text) {
    if (own->count() == 0)
      x.amqp_message_bytes_max
        = parse_number(text).value_or(x.amqp_message_bytes_max);
  });
}

} // namespace

void add_gateway_options(CLI::App& app, gateway_limits& x) {
  constexpr uint64_t kib = 1'024;
  for (const auto& option : std::initializer_list<row>{
         {"header-bytes-max", x.header.bytes_max, kib, 64 * kib,
          "Largest request header, in bytes", unit::bytes},
         {"header-fields-max", x.header.fields_max, 10, 1'000,
          "Fields of one request header"},
         {"body-bytes-max", x.body_bytes_max, 1, limits::body_bytes_max,
          "Largest request body, in bytes", unit::bytes},
         {"amqp-message-bytes-max", x.amqp_message_bytes_max, 1,
          limits::body_bytes_max,
          "Largest body of an AMQP message; follows --body-bytes-max if only "
          "that is given",
          unit::bytes},
         {"batch-events-max", x.batch_events_max, 1, 10'000,
          "Events of one batch request"},
         {"json-depth-max", x.json_depth_max, 1, limits::json_depth_max,
          "Nesting of JSON in a published event"},
         {"connections-max", x.connections_max, 0, 1'000'000,
          "Connections of clients; 0: three quarters of the files that may be "
          "open, 16384 at most"},
         {"connections-per-address-max", x.connections_per_address_max, 1,
          1'000'000,
          "Connections from one IP address, except loopback and proxies"},
         {"header-timeout", x.header_timeout_s, 2, 300,
          "Seconds that a request header may take", unit::seconds},
         {"body-bytes-per-second-min", x.body_bytes_per_s_min, 1, kib * kib,
          "eventd ends a request whose body is slower than this for 10 seconds",
          unit::bytes},
         {"identity-requests-per-second", x.identity_requests_per_s, 0,
          10'000'000,
          "Requests a second that one user may send to this node; 0: no limit"},
         {"identity-bytes-per-second", x.identity_bytes_per_s, 0,
          16 * kib * kib * kib,
          "Bytes a second that one user may send to this node; 0: no limit",
          unit::bytes},
         {"shutdown-delay", x.shutdown_delay_s, 0, 600,
          "Seconds that a node serves on after SIGTERM, if a balancer probes "
          "/readyz/balancer",
          unit::seconds},
         {"idle-timeout", x.idle_timeout_s, 1, 3'600,
          "Seconds until a connection without a request is closed",
          unit::seconds}})
    add_setting(app, std::string{"--"} + option.name, option.value, option.help)
      ->check(CLI::Range(option.min, option.max))
      // Comes before the check, though it is added after it.
      ->transform(CLI::Validator(
        [of = option.of](std::string& text) { return read_unit(of, text); },
        ""));
  add_amqp_limits(app, x);
}

} // namespace eventd::runtime
