// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The client of tools/bench/amqp, for eventd and RabbitMQ alike. It prints a
// line of JSON for each phase of its work. Any error ends it, and so does a
// message that is missing, repeated, changed or out of order.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>
#include <string_view>
#include <vector>

#include "tools/bench/amqp_client/connection.hpp"

namespace amqp_client {

constexpr auto usage
  = "amqp-client queue|exchange|priorities|call|idle|fanout|topics|binds "
    "HOST PORT COUNT OPEN BODY_BYTES [SERVER_PID]";
constexpr int idle_ms = 2'000;
constexpr size_t body_bytes_min = 20; ///< Holds the message's number.
constexpr size_t body_bytes_max = 1'000'000;

class stopwatch {
public:
  double seconds() const {
    return std::chrono::duration<double>(clock::now() - begin_).count();
  }

  /// "busy" is the part of the time that this program spent on a processor.
  void report(const char* phase, double value) const {
    auto cpu_s = static_cast<double>(std::clock() - cpu_) / CLOCKS_PER_SEC;
    std::printf("{\"phase\":\"%s\",\"value\":%f,\"busy\":%f}\n", phase, value,
                cpu_s / seconds());
  }

private:
  using clock = std::chrono::steady_clock;
  clock::time_point begin_ = clock::now();
  std::clock_t cpu_ = std::clock();
};

void publish_confirmed(const job& x, connection& link, amqp_bytes_t exchange,
                       amqp_bytes_t key) {
  link.ask(AMQP_CONFIRM_SELECT_METHOD, amqp_confirm_select_t{});
  amqp_basic_properties_t properties{};
  properties._flags = AMQP_BASIC_DELIVERY_MODE_FLAG;
  if (x.priorities > 1)
    properties._flags |= AMQP_BASIC_PRIORITY_FLAG;
  properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
  std::vector<uint64_t> open; // Sorted. Confirms may come in any order.
  stopwatch watch;
  for (size_t sent = 0; sent < x.count || !open.empty();) {
    while (sent < x.count && open.size() < x.open) {
      properties.priority = sent % x.priorities;
      link.publish(exchange, key, properties, x.body(sent));
      open.push_back(++sent);
    }
    auto ack = *link.expect<amqp_basic_ack_t>(AMQP_BASIC_ACK_METHOD);
    auto [at, end]
      = std::equal_range(open.begin(), open.end(), ack.delivery_tag);
    open.erase(ack.multiple ? open.begin() : at, end);
  }
  watch.report("publish", x.count / watch.seconds());
}

/// Reports messages per second, into a durable queue and then out of it.
void fill_and_drain(const job& x, bool has_exchange) {
  auto queue = amqp_cstring_bytes("backlog");
  auto exchange = amqp_cstring_bytes(has_exchange ? "bench" : "");
  connection link{x};
  link.declare(queue, true, x.priorities);
  if (has_exchange) {
    amqp_exchange_declare_t fields{};
    fields.exchange = exchange;
    fields.type = amqp_cstring_bytes("direct");
    fields.durable = true;
    link.ask(AMQP_EXCHANGE_DECLARE_METHOD, fields);
    link.ask(AMQP_QUEUE_BIND_METHOD,
             amqp_queue_bind_t{0, queue, exchange, queue, false, {}});
  }
  publish_confirmed(x, link, exchange, queue);
  stopwatch watch;
  link.consume(queue);
  for (auto level = x.priorities; level > 0; --level)
    for (auto n = level - 1; n < x.count; n += x.priorities)
      link.receive(x.body(n));
  watch.report("consume", x.count / watch.seconds());
  link.remove(queue);
}

/// Sends one message to many durable queues, and then takes it from each.
void fan_out(job x) {
  auto exchange = amqp_cstring_bytes("amq.fanout");
  connection link{x};
  std::vector<std::string> names;
  while (names.size() < x.count) {
    names.push_back("device-" + std::to_string(names.size()));
    auto queue = amqp_cstring_bytes(names.back().c_str());
    link.declare(queue, true);
    link.ask(AMQP_QUEUE_BIND_METHOD,
             amqp_queue_bind_t{0, queue, exchange, queue, false, {}});
  }
  x.count = 1;
  publish_confirmed(x, link, exchange, {});
  for (const auto& name : names) {
    link.consume(amqp_cstring_bytes(name.c_str()));
    link.receive(x.body(0));
  }
}

/// Reports the server's processor time for each of COUNT steps of the work,
/// in microseconds.
void report_cost(const job& x, auto work) {
  auto used_us = [&] {
    clockid_t clock{};
    timespec used{};
    require(x.server > 0 && clock_getcpuclockid(x.server, &clock) == 0
              && clock_gettime(clock, &used) == 0,
            "cannot read the CPU time of SERVER_PID");
    return used.tv_sec * 1e6 + used.tv_nsec / 1e3;
  };
  stopwatch watch;
  auto before_us = used_us();
  work();
  watch.report("cost", (used_us() - before_us) / x.count);
}

/// Binds a transient queue once for each user. It reports the cost of a bind,
/// or with `has_patterns` that of a message to one user.
void bind_users(const job& x, bool has_patterns) {
  auto name = amqp_cstring_bytes("users");
  connection link{x};
  amqp_exchange_declare_t fields{};
  fields.exchange = name;
  fields.type = amqp_cstring_bytes(has_patterns ? "topic" : "direct");
  link.ask(AMQP_EXCHANGE_DECLARE_METHOD, fields);
  link.declare(name, false);
  auto bind_all = [&] {
    for (size_t n = 0; n < x.count; ++n) {
      auto key = "user." + std::to_string(n) + (has_patterns ? ".*.#" : "");
      link.ask(AMQP_QUEUE_BIND_METHOD,
               amqp_queue_bind_t{
                 0, name, name, amqp_cstring_bytes(key.c_str()), false, {}});
    }
  };
  auto publish = [&](const char* key) {
    publish_confirmed(x, link, name, amqp_cstring_bytes(key));
  };
  if (has_patterns) {
    bind_all();
    report_cost(x, [&] { publish("user.0.web.login"); });
  } else {
    report_cost(x, bind_all);
    publish("user.0");
  }
  link.consume(name);
  for (size_t n = 0; n < x.count; ++n)
    link.receive(x.body(n));
  link.ask(AMQP_EXCHANGE_DELETE_METHOD,
           amqp_exchange_delete_t{0, name, false, false});
  link.remove(name);
}

/// Reports the median of a call and its reply, in microseconds.
void call(const job& x) {
  auto calls = amqp_cstring_bytes("calls");
  auto replies = amqp_cstring_bytes("replies");
  connection caller{x};
  connection worker{x};
  worker.declare(calls, false);
  worker.consume(calls);
  caller.declare(replies, false);
  caller.consume(replies);
  std::vector<double> times_us;
  stopwatch all;
  for (size_t n = 0; n < x.count; ++n) {
    auto body = x.body(n);
    amqp_basic_properties_t reply{};
    reply._flags = AMQP_BASIC_CORRELATION_ID_FLAG;
    reply.correlation_id = {body_bytes_min, body.data()};
    auto request = reply;
    request._flags |= AMQP_BASIC_REPLY_TO_FLAG;
    request.reply_to = replies;
    auto begin_s = all.seconds();
    caller.publish({}, calls, request, body);
    caller.flush();
    worker.receive(body);
    worker.publish({}, replies, reply, body);
    worker.flush();
    caller.receive(body);
    times_us.push_back((all.seconds() - begin_s) * 1e6);
  }
  std::sort(times_us.begin(), times_us.end());
  all.report("call", times_us[x.count / 2]);
  worker.remove(calls);
  caller.remove(replies);
}

/// Holds connections for a while. It keeps only their sockets, to save memory.
void idle(const job& x) {
  std::vector<pollfd> sockets(x.count);
  for (auto& one : sockets) {
    one = {dup(connection{x}.fd()), POLLIN, 0};
    require(one.fd >= 0, "too many open files");
  }
  require(poll(sockets.data(), sockets.size(), idle_ms) == 0,
          "the server has closed an idle connection");
}

} // namespace amqp_client

int main(int argc, char** argv) {
  namespace client = amqp_client;
  client::require(argc == 7 || argc == 8, client::usage);
  auto number = [&](int i) { return std::strtoul(argv[i], nullptr, 10); };
  client::job x{argv[2], static_cast<int>(number(3)), number(4), number(5),
                number(6)};
  x.server = argc == 8 ? static_cast<int>(number(7)) : 0;
  client::require(x.count > 0 && x.open > 0, "COUNT and OPEN must be above 0");
  client::require(x.body_bytes >= client::body_bytes_min
                    && x.body_bytes <= client::body_bytes_max,
                  "BODY_BYTES must be from 20 to 1000000");
  std::string_view verb = argv[1];
  x.priorities = verb == "priorities" ? 10 : 1;
  if (verb == "queue" || verb == "priorities" || verb == "exchange")
    client::fill_and_drain(x, verb == "exchange");
  else if (verb == "fanout")
    client::fan_out(x);
  else if (verb == "topics" || verb == "binds")
    client::bind_users(x, verb == "topics");
  else if (verb == "call")
    client::call(x);
  else if (verb == "idle")
    client::idle(x);
  else
    client::require(false, client::usage);
  return 0;
}
