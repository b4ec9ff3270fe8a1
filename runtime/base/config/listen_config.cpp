// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/listen_config.hpp"

#include <boost/asio/ip/address.hpp>

#include "runtime/base/config/options.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// Splits "HOST:PORT" or "[IPv6]:PORT".
/// @returns whether it is on loopback
result<bool> read_listen(const std::string& flag, const std::string& text,
                         std::string& host, uint16_t& port) {
  auto is_not = [&](const std::string& part, const char* what) {
    return bad_option(flag, "'" + part + "' is not " + what);
  };
  auto colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0)
    return is_not(text, "HOST:PORT");
  host = text.substr(0, colon);
  if (host.front() == '[' && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  auto digits = text.substr(colon + 1);
  auto number = parse_number(digits);
  if (!number || *number > 65'535)
    return is_not(digits, "a port (0 to 65535)");
  port = static_cast<uint16_t>(*number);
  if (host == "localhost")
    host = "127.0.0.1";
  boost::system::error_code code;
  auto address = boost::asio::ip::make_address(host, code);
  if (code)
    return is_not(host, "an IP address");
  return address.is_loopback();
}

result<void> check_amqp_listen(config& x) {
  auto is_local = EVENTD_TRY(
    read_listen("amqp-listen", x.amqp_listen, x.amqp_host, x.amqp_port));
  if (!is_local && !x.insecure && !x.access.tls)
    return bad_option(
      "amqp-listen",
      "this is not a loopback address; add --tls, or --tls-cert and --tls-key, "
      "or accept passwords without TLS with --amqp-plain-listen, or turn "
      "authentication off with --insecure");
  return {};
}

result<void> check_management_listen(config& x) {
  auto is_local
    = EVENTD_TRY(read_listen("amqp-management-listen", x.amqp_management_listen,
                             x.amqp_management_host, x.amqp_management_port));
  x.is_management_local = is_local;
  if (!is_local && !x.insecure && !x.access.tls && x.amqp_plain_listen.empty())
    return bad_option("amqp-management-listen",
                      "this is not a loopback address; add --tls, or accept "
                      "passwords without TLS with --amqp-plain-listen");
  return {};
}

result<void> check_amqp(config& x) {
  auto has_plain = !x.amqp_plain_listen.empty();
  auto has_management = !x.amqp_management_listen.empty();
  x.access.has_amqp = has_plain || has_management || !x.amqp_listen.empty();
  x.access.has_definitions = !x.amqp_definitions.empty();
  x.access.expects_passwords
    = has_plain || has_management || x.access.has_definitions;
  if (!x.access.has_amqp)
    return {};
  for (const auto& name : x.amqp_no_copies)
    if (name.empty() || name.find('*') < name.size() - 1)
      return bad_option("amqp-no-copies",
                        "'" + name
                          + "' must be a name, with * only at its end");
  if (has_plain)
    EVENTD_TRY(read_listen("amqp-plain-listen", x.amqp_plain_listen,
                           x.amqp_plain_host, x.amqp_plain_port));
  auto ok = has_management ? check_management_listen(x) : result<void>{};
  return ok && !x.amqp_listen.empty() ? check_amqp_listen(x) : ok;
}

} // namespace

void add_listen_options(CLI::App& app, config& x) {
  add_setting(app, "--listen", x.listen, "HOST:PORT of the HTTP gateway");
  add_setting(app, "--plain-listen", x.plain_listen,
              "HOST:PORT on loopback for plain HTTP, in addition to TLS");
  add_setting(app, "--probe-listen", x.probe_listen,
              "HOST:PORT for health checks only, without TLS and with its own "
              "connection limit");
  add_setting(
    app, "--amqp-listen", x.amqp_listen,
    "HOST:PORT for AMQP 0-9-1 (RabbitMQ) clients; uses TLS if --listen does");
  add_setting(
    app, "--amqp-plain-listen", x.amqp_plain_listen,
    "HOST:PORT for AMQP clients without TLS; they are always authenticated");
  add_setting(app, "--amqp-management-listen", x.amqp_management_listen,
              "HOST:PORT for RabbitMQ's management API only; uses TLS if "
              "--listen does, unless --amqp-plain-listen is set");
  add_setting(app, "--amqp-definitions", x.amqp_definitions,
              "RabbitMQ's definitions.json, to import at startup");
  add_list_setting(app, "--amqp-no-copies", x.amqp_no_copies,
                   "NAME or PREFIX* of new exchanges that keep no copies for a "
                   "replay; may be repeated");
}

result<void> check_listen(config& x) {
  EVENTD_TRY(read_listen("sink-listen", x.sources.sink_listen,
                         x.sources.sink_host, x.sources.sink_port));
  if (!x.probe_listen.empty())
    EVENTD_TRY(
      read_listen("probe-listen", x.probe_listen, x.probe_host, x.probe_port));
  auto is_local = read_listen("listen", x.listen, x.host, x.port);
  auto is_behind_proxy
    = !x.web.public_url.empty() || !x.balancers.network_texts.empty();
  auto ok = is_local
              ? check_access(x.access, *is_local, is_behind_proxy, x.insecure)
              : is_local.error();
  if (ok)
    ok = check_amqp(x);
  if (!ok || x.plain_listen.empty())
    return ok;
  is_local
    = read_listen("plain-listen", x.plain_listen, x.plain_host, x.plain_port);
  if (!is_local)
    return is_local.error();
  if (!x.access.tls)
    return bad_option(
      "plain-listen",
      "needs --tls or --tls-cert; without them, --listen is plain");
  if (!*is_local && !x.insecure)
    return bad_option("plain-listen", "must be a loopback address, or tokens "
                                      "would cross the network in plain text");
  return {};
}

} // namespace eventd::runtime
