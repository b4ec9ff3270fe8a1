// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a connection finds its server, and logs in.

#include <algorithm>
#include <array>
#include <memory>

#include <fcntl.h>
#include <netdb.h>

#include "runtime/extensions/engine/rabbitmq/connection.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// Each side gives up after two such periods of silence.
constexpr int heartbeat_s = 10;

timeval time_until(clock::time_point end) {
  auto us = std::max<int64_t>(
    (end - clock::now()) / std::chrono::microseconds{1}, 1'000);
  return {us / 1'000'000, us % 1'000'000};
}

} // namespace

result<void> connection::dial() {
  auto end = clock::now() + max_wait;
  const auto& servers = access_.servers;
  auto colon = servers.rfind(':');
  auto port = parse_number(std::string_view{servers}.substr(colon + 1));
  if (colon == servers.npos || !port || *port > UINT16_MAX)
    return failure{ec::invalid_config,
                   "the address of RabbitMQ must have the form HOST:PORT",
                   because{"ConfigInvalid"}};
  auto host = servers.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (auto code = getaddrinfo(host.c_str(), std::to_string(*port).c_str(),
                              &hints, &found))
    return unreachable("cannot find RabbitMQ at " + servers + ": "
                       + gai_strerror(code));
  std::unique_ptr<addrinfo, void (*)(addrinfo*)> all{found, freeaddrinfo};
  std::optional<failure> problem;
  std::optional<failure> tls_problem;
  for (auto* x = found; x != nullptr; x = x->ai_next) {
    if (access_.is_guarded) {
      auto allowed = wiring_.check_target(host, *x->ai_addr, access_.has_tls);
      if (!allowed) {
        problem = problem.value_or(
          failure{ec::forbidden, allowed.error().detail, because{"Forbidden"}});
        continue;
      }
    }
    std::array<char, NI_MAXHOST> address{};
    if (getnameinfo(x->ai_addr, x->ai_addrlen, address.data(), address.size(),
                    nullptr, 0, NI_NUMERICHOST)
        != 0)
      continue;
    // A silent address must leave time for the next one.
    auto now = clock::now();
    tls_setup tls{access_};
    auto done = dial(tls, host, address.data(), static_cast<int>(*port),
                     x->ai_next != nullptr ? now + (end - now) / 2 : end);
    auto is_reached = done.has_value();
    // TLS 1.3 refuses a client's certificate only after the handshake.
    if (is_reached)
      done = log_in(end);
    if (done)
      return done;
    auto why = tls.problem("RabbitMQ at " + servers);
    if (is_reached)
      return why.value_or(done.error());
    // A refused certificate says more than a failure at another address.
    if (why)
      tls_problem = why;
    problem = tls_problem.value_or(done.error());
  }
  return problem.value_or(unreachable("cannot find RabbitMQ at " + servers));
}

result<void> connection::dial(tls_setup& tls, const std::string& host,
                              const std::string& address, int port,
                              clock::time_point end) {
  state_ = amqp_new_connection();
  auto* socket = access_.has_tls ? amqp_ssl_socket_new(state_)
                                 : amqp_tcp_socket_new(state_);
  if (socket == nullptr)
    return lose(unreachable("cannot make a socket for RabbitMQ"));
  if (access_.has_tls) {
    // The library sees only the address that was checked, and not the name.
    amqp_ssl_socket_set_verify_hostname(socket, 0);
    if (auto done = tls.apply(host); !done)
      return lose(done.error());
  }
  auto timeout = time_until(end);
  auto status
    = amqp_socket_open_noblock(socket, address.c_str(), port, &timeout);
  if (status != AMQP_STATUS_OK)
    return lose(unreachable("cannot connect to RabbitMQ at " + access_.servers
                            + ": " + amqp_error_string2(status)));
  auto copy = fcntl(amqp_get_sockfd(state_), F_DUPFD_CLOEXEC, 0);
  if (copy < 0)
    return lose(unreachable("eventd has too many open files"));
  std::lock_guard lock{mutex_};
  socket_ = copy;
  return {};
}

result<void> connection::log_in(clock::time_point end) {
  auto flag = [](std::string_view name) {
    amqp_table_entry_t made{bytes_of(name), {AMQP_FIELD_KIND_BOOLEAN, {}}};
    made.value.value.boolean = 1;
    return made;
  };
  std::array demands{flag("connection.blocked"), flag("consumer_cancel_notify"),
                     flag("authentication_failure_close")};
  std::array entries{text_entry("capabilities", ""),
                     text_entry("connection_name", "eventd")};
  entries[0].value.kind = AMQP_FIELD_KIND_TABLE;
  entries[0].value.value.table = {demands.size(), demands.data()};
  amqp_table_t properties{entries.size(), entries.data()};
  auto timeout = time_until(end);
  amqp_set_handshake_timeout(state_, &timeout);
  amqp_set_rpc_timeout(state_, &timeout);
  auto reply = amqp_login_with_properties(
    state_, access_.space.empty() ? "/" : access_.space.c_str(), 1,
    AMQP_DEFAULT_FRAME_SIZE, heartbeat_s, &properties, AMQP_SASL_METHOD_PLAIN,
    access_.user.c_str(), access_.password.c_str());
  if (reply.reply_type == AMQP_RESPONSE_NORMAL)
    return {};
  if (reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION)
    if (auto taken = take_method(reply.reply); !taken)
      return lose(taken.error());
  return lose(unreachable("cannot log in to RabbitMQ at " + access_.servers
                          + ": " + amqp_error_string2(reply.library_error)));
}

} // namespace eventd::runtime::engine::rabbitmq
