// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "actors/extensions/queue/topology.hpp"
#include "runtime/extensions/amqp/frames.hpp"
#include "runtime/extensions/engine/amqp_event.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::runtime::amqp;

namespace {

void require(bool claim) {
  if (!claim)
    std::abort();
}

void try_method(const method& x) {
  auto arguments = table_to_json(x.table);
  require(is_valid_table(without_field(x.table, x.key)));
  require(from_stored(to_stored(x.queue)) == x.queue);
  auto name = object_name_for(x.queue);
  require(object_name_for(name) == name);
  for (auto type : {exchange_type::topic, exchange_type::headers}) {
    route_index index{type};
    for (auto key : {x.key, x.exchange, x.queue})
      index.add({"x", std::string{key}, arguments}, nullptr);
    std::string_view key = x.key;
    require(!index.find({&key, 1}, arguments).paths.empty()
            || type == exchange_type::headers);
  }
  (void)read_queue_rules(arguments, "");
  (void)decode_login(x.type, x.secret);
}

/// Checks that another node would take the event, and returns its envelope.
envelope stored_envelope(const event_batch& x, std::string_view body) {
  require(event_batch::open(std::make_shared<std::string>(x.records()), 0, 1)
            .has_value());
  require(body_of(x[0]) == body);
  return envelope::of(x[0]).value();
}

void try_message(const envelope& x, std::string_view body) {
  require(x.parsed().encode() == x.properties);
  table_to_json(x.parsed().get(property::headers));
  auto events = eventd::runtime::engine::events_of(x, body, "1", "/fuzz");
  for (const auto& each : {events.for_exchange, events.for_queue})
    require(stored_envelope(each, body).encode() == x.encode());
  queue_spec queue;
  queue.name = "q";
  auto letter = events.for_queue;
  for (int i = 0; i < 2; ++i) {
    letter = dead_letter_of(letter[0], queue, death_reason::expired, 1, 1);
    auto headers
      = stored_envelope(letter, body).parsed().get(property::headers);
    require(is_valid_table(headers) && closes_cycle(headers, queue.name));
    queue.rules.dead_letter_key = "k";
  }
}

} // namespace

/// Called by libFuzzer with each input: the frames of an AMQP client. A message
/// comes out as it went in, and its dead letter is a valid message.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view input{reinterpret_cast<const char*>(data), size};
  envelope message{"", "", {"\0\0", 2}};
  for (;;) {
    auto next = take_frame(input, 131'072);
    if (!next || !*next)
      return 0;
    auto [type, channel, payload] = **next;
    if (type == frame_type::body) {
      try_message(message, payload);
    } else if (type == frame_type::header) {
      if (auto x = decode_header(payload))
        message.properties = x->properties;
    } else if (auto x = decode_method(payload)) {
      try_method(*x);
      message = {x->exchange, x->key, message.properties};
    } else {
      require(!x.error().text().empty());
    }
  }
}
