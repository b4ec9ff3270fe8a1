// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_rabbitmq.hpp"

namespace eventd::bench {

namespace {

namespace amqp {

// The types of frames.
constexpr char method = 1;
constexpr char header = 2;
constexpr char body = 3;

constexpr size_t head_bytes = 7;      ///< Type, channel and size.
constexpr size_t frame_max = 131'072; ///< RabbitMQ's default.

/// Returns the number of a method of a class.
constexpr uint64_t id(uint64_t of_class, uint64_t number) {
  return of_class << 16 | number;
}

constexpr auto start = id(10, 10), start_ok = id(10, 11);
constexpr auto tune = id(10, 30), tune_ok = id(10, 31);
constexpr auto open = id(10, 40), open_ok = id(10, 41), close = id(10, 50);
constexpr auto channel_open = id(20, 10), channel_open_ok = id(20, 11);
constexpr auto channel_close = id(20, 40);
constexpr auto declare = id(50, 10), declare_ok = id(50, 11);
constexpr auto purge = id(50, 30), purge_ok = id(50, 31);
constexpr auto publish = id(60, 40), ack = id(60, 80);
constexpr auto select = id(85, 10), select_ok = id(85, 11);

std::string number(uint64_t x, size_t bytes) {
  std::string out;
  append_big_endian(out, x, bytes);
  return out;
}

std::string short_text(const std::string& x) {
  return number(x.size(), 1) + x;
}

std::string long_text(const std::string& x) {
  return number(x.size(), 4) + x;
}

void append_frame(std::string& out, char type, uint64_t channel,
                  std::string_view payload) {
  out += type + number(channel, 2) + number(payload.size(), 4);
  out.append(payload).append("\xce");
}

/// The methods of the connection have channel 0, and all others channel 1.
std::string call(uint64_t what, const std::string& fields) {
  std::string out;
  append_frame(out, method, what < channel_open ? 0 : 1,
               number(what, 4) + fields);
  return out;
}

} // namespace amqp

} // namespace

std::string rabbitmq_dialect::hello() {
  return "AMQP" + amqp::number(0x0901, 4);
}

std::string rabbitmq_dialect::prepare() {
  using namespace amqp;
  constexpr uint64_t durable = 2;
  auto queue = number(0, 2) + short_text(queue_);
  auto table = short_text("x-queue-type") + "S" + long_text("quorum");
  return call(declare, queue + number(durable, 1) + long_text(table))
         + call(purge, queue + number(0, 1));
}

void rabbitmq_dialect::append_publish(std::string& out,
                                      std::string_view event) {
  using namespace amqp;
  constexpr uint64_t mandatory = 1; // Or a message for no queue is confirmed.
  constexpr uint64_t has_delivery_mode = 0x1000;
  constexpr uint64_t persistent = 2;
  out += call(amqp::publish, number(0, 2) + short_text("") + short_text(queue_)
                               + number(mandatory, 1));
  append_frame(out, header, 1,
               number(id(60, 0), 4) + number(event.size(), 8)
                 + number(has_delivery_mode, 2) + number(persistent, 1));
  constexpr auto piece = frame_max - head_bytes - 1;
  for (size_t at = 0; at < event.size(); at += piece)
    append_frame(out, body, 1, event.substr(at, piece));
}

result<void> rabbitmq_dialect::take_one(std::string_view& input,
                                        peer_news& news) {
  if (input.size() < amqp::head_bytes)
    return {};
  auto size = read_big_endian(input.substr(3, 4));
  if (input.size() <= amqp::head_bytes + size)
    return {};
  auto is_method = input.front() == amqp::method && size >= 4;
  auto payload = input.substr(amqp::head_bytes, size);
  input.remove_prefix(amqp::head_bytes + size + 1);
  if (!is_method)
    return {};
  return note(read_big_endian(payload.substr(0, 4)), payload.substr(4), news);
}

result<void> rabbitmq_dialect::note(uint64_t method, std::string_view fields,
                                    peer_news& news) {
  using amqp::call, amqp::long_text, amqp::number, amqp::short_text;
  if (method == amqp::ack && fields.size() == 9) {
    // With the flag "multiple" it confirms all up to its number.
    auto count
      = fields[8] != 0 ? read_big_endian(fields.substr(0, 8)) - confirmed_ : 1;
    confirmed_ += count;
    news.stored += count;
  } else if (method == amqp::start) {
    auto guest = number(0, 1) + "guest";
    news.reply += call(amqp::start_ok, long_text("") + short_text("PLAIN")
                                         + long_text(guest + guest)
                                         + short_text("en_US"));
  } else if (method == amqp::tune) {
    // One channel, and no heartbeats.
    news.reply += call(amqp::tune_ok, number(1, 2) + number(amqp::frame_max, 4)
                                        + number(0, 2));
    news.reply += call(amqp::open, short_text("/") + number(0, 2));
  } else if (method == amqp::open_ok) {
    news.reply += call(amqp::channel_open, short_text(""));
  } else if (method == amqp::channel_open_ok) {
    news.reply += call(amqp::select, number(0, 1));
  } else if (method == amqp::select_ok || method == amqp::purge_ok) {
    ++news.ready;
  } else if ((method == amqp::close || method == amqp::channel_close)
             && fields.size() > 3) {
    auto words = fields.substr(3, read_big_endian(fields.substr(2, 1)));
    return failure{ec::io_error, "rabbitmq: " + std::string{words}};
  } else if (method != amqp::declare_ok) {
    return failure{ec::io_error, "rabbitmq: a message was not stored"};
  }
  return {};
}

} // namespace eventd::bench
