// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a connection finds its server, and logs in.

#include <algorithm>
#include <array>
#include <memory>

#include <fcntl.h>
#include <netdb.h>
#include <openssl/ssl.h>

#include "runtime/engine/rabbitmq/connection.hpp"
#include "runtime/net/tls_context.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// Each side gives up after two such periods of silence.
constexpr int heartbeat_s = 10;

/// The library sees only the address that was checked, so we do all that needs
/// the server's name.
struct tls_handshake {
  const char* server_name = nullptr; ///< Null if the host is an address.
  int verdict = X509_V_OK;
};

tls_handshake* handshake_of(const SSL* ssl) {
  return static_cast<tls_handshake*>(
    SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
}

void send_server_name(const SSL* ssl, int where, int) {
  auto* x = handshake_of(ssl);
  if (x != nullptr && where == SSL_CB_HANDSHAKE_START)
    SSL_set_tlsext_host_name(const_cast<SSL*>(ssl), x->server_name);
}

int keep_verdict(int is_good, X509_STORE_CTX* store) {
  auto* x = handshake_of(static_cast<SSL*>(
    X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx())));
  if (x != nullptr && is_good == 0)
    x->verdict = X509_STORE_CTX_get_error(store);
  return is_good;
}

result<void> load_pem(SSL_CTX* tls, const actors::engine_access& access) {
  auto bad = [](const char* why) {
    return failure{ec::invalid_config, why, because{"ConfigInvalid"}};
  };
  if (access.ca.empty())
    SSL_CTX_set_default_verify_paths(tls);
  else if (!add_authorities(tls, access.ca))
    return bad("the CA for RabbitMQ is no certificate in PEM form");
  if (!access.certificate.empty()
      && !(use_chain(tls, "it", access.certificate)
           && use_key(tls, "it", access.key)))
    return bad("the client's certificate and key for RabbitMQ must be in PEM "
               "form, and belong together");
  return {};
}

timeval time_until(clock::time_point end) {
  auto us = std::max<int64_t>(
    (end - clock::now()) / std::chrono::microseconds{1}, 1'000);
  return {us / 1'000'000, us % 1'000'000};
}

} // namespace

result<void> connection::dial() {
  auto end = clock::now() + patience;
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
  is_certificate_refused_ = false;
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
    auto knows_why = is_certificate_refused_;
    auto done = dial(host, address.data(), static_cast<int>(*port),
                     x->ai_next != nullptr ? now + (end - now) / 2 : end);
    if (done)
      return log_in(end);
    // A refused certificate says more than a failure at another address.
    if (!knows_why)
      problem = done.error();
  }
  return problem.value_or(unreachable("cannot find RabbitMQ at " + servers));
}

result<void> connection::dial(const std::string& host,
                              const std::string& address, int port,
                              clock::time_point end) {
  state_ = amqp_new_connection();
  auto* socket = access_.has_tls ? amqp_ssl_socket_new(state_)
                                 : amqp_tcp_socket_new(state_);
  if (socket == nullptr)
    return lose(unreachable("cannot make a socket for RabbitMQ"));
  tls_handshake handshake;
  SSL_CTX* tls = nullptr;
  if (access_.has_tls) {
    tls = static_cast<SSL_CTX*>(amqp_ssl_socket_get_context(socket));
    if (auto loaded = load_pem(tls, access_); !loaded)
      return lose(loaded.error());
    auto* wanted = SSL_CTX_get0_param(tls);
    if (X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) != 1) {
      handshake.server_name = host.c_str();
      if (X509_VERIFY_PARAM_set1_host(wanted, host.data(), host.size()) != 1)
        return lose(unreachable("the name of RabbitMQ's host is not valid"));
    }
    amqp_ssl_socket_set_verify_hostname(socket, 0);
    SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
    SSL_CTX_set_verify(tls, SSL_VERIFY_PEER, keep_verdict);
    SSL_CTX_set_info_callback(tls, send_server_name);
    SSL_CTX_set_app_data(tls, &handshake);
  }
  auto timeout = time_until(end);
  auto status
    = amqp_socket_open_noblock(socket, address.c_str(), port, &timeout);
  if (tls != nullptr)
    SSL_CTX_set_app_data(tls, nullptr);
  if (handshake.verdict != X509_V_OK) {
    is_certificate_refused_ = true;
    return lose(unreachable(
      "the certificate of RabbitMQ at " + access_.servers + " is not trusted: "
      + X509_verify_cert_error_string(handshake.verdict)));
  }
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
  std::array wishes{flag("connection.blocked"), flag("consumer_cancel_notify"),
                    flag("authentication_failure_close")};
  std::array entries{text_entry("capabilities", ""),
                     text_entry("connection_name", "eventd")};
  entries[0].value.kind = AMQP_FIELD_KIND_TABLE;
  entries[0].value.value.table = {wishes.size(), wishes.data()};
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
