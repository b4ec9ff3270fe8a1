// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/access.hpp"

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/engines/entries.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// A client needs only a few to find the rest. A longer list is refused.
constexpr size_t kafka_servers_max = 64;

/// Whether it is a host name, an IPv4 address, or an IPv6 one in brackets.
bool is_engine_host(std::string_view host) {
  auto lower = ascii::lower(host);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']')
    return lower.find_first_not_of("0123456789abcdef:.", 1) == host.size() - 1;
  return is_alnum_or(host, ".-_", 253);
}

bool is_engine_port(std::string_view text) {
  auto port = parse_number(text).value_or(0);
  return port >= 1 && port <= UINT16_MAX;
}

result<std::string> read_kafka_server(std::string_view text) {
  if (text.find('@') != text.npos)
    return engines::invalid_config(
      "a server cannot have a user name or password; put them in a Secret");
  auto host = text;
  if (auto mark = host.find("://"); mark != host.npos)
    host.remove_prefix(mark + 3);
  std::string_view port = "9092";
  if (auto colon = host.rfind(':'); colon != host.npos && host.back() != ']') {
    port = host.substr(colon + 1);
    host = host.substr(0, colon);
  }
  if (!is_engine_host(host) || !is_engine_port(port))
    return engines::invalid_config(
      "'" + std::string{text.substr(0, 300)}
      + "' must be a host and a port, such as kafka:9092");
  return std::string{host} + ':' + std::string{port};
}

/// Reads the address, and what else the `uri` of a Secret says.
result<void> read_rabbitmq_uri(const engines::entry_map& secret,
                               engine_access& made) {
  auto uri = secret.word({"uri", "host"});
  if (uri.empty())
    return secret.lacks("uri or host");
  bool is_bare = uri.find("://") == uri.npos;
  if (is_bare)
    uri.insert(0, "amqp://");
  auto parsed = boost::urls::parse_uri(uri);
  auto scheme = parsed ? ascii::lower(parsed->scheme()) : "";
  bool is_amqp = scheme == "amqp" || scheme == "amqps";
  if ((!is_amqp && scheme != "http" && scheme != "https")
      || !is_engine_host(parsed->encoded_host()))
    return engines::invalid_config(
      "the uri in " + secret.title
      + " must be a host, or a URL with amqp, amqps, http or https");
  auto port = secret.word({"port"});
  // Knative's uri is that of the management API, whose port is of no use here.
  if (port.empty() && is_amqp
      && !(is_bare && (parsed->port() == "15672" || parsed->port() == "15671")))
    port = parsed->port();
  made.has_tls
    = is_bare ? !made.ca.empty() || port == "5671" : scheme.ends_with('s');
  if (port.empty())
    port = made.has_tls ? "5671" : "5672";
  if (!is_engine_port(port))
    return engines::invalid_config("the port in " + secret.title
                                   + " must be 1 to 65535");
  made.servers = std::string{parsed->encoded_host()} + ':' + port;
  if (made.user.empty())
    made.user = parsed->user();
  if (made.password.empty())
    made.password = parsed->password();
  if (made.space.empty() && is_amqp && parsed->path().size() > 1)
    made.space = parsed->path().substr(1);
  return {};
}

} // namespace

result<engine_access>
read_rabbitmq_access(const json::object& cluster_reference,
                     std::string_view vhost, std::string_view namespace_name,
                     const object_finder& find) {
  if (auto given = string_at(cluster_reference, "namespace");
      !given.empty() && given != namespace_name)
    return engines::invalid_config(
      "spec.rabbitmqClusterReference.namespace must be '"
      + std::string{namespace_name}
      + "': eventd reads no Secret of another namespace");
  std::string name{string_at(cluster_reference, "connectionSecret.name")};
  if (auto cluster = string_at(cluster_reference, "name");
      name.empty() && !cluster.empty())
    name = std::string{cluster} + "-default-user";
  if (name.empty())
    return engines::invalid_config(
      "spec.rabbitmqClusterReference must have a connectionSecret or a name");
  auto secret = EVENTD_TRY(engines::find_secret(namespace_name, name, find));
  engine_access made;
  made.kind = engine_kind::rabbitmq;
  made.is_guarded = true;
  made.space = vhost;
  made.user = secret.word({"username"});
  made.password = secret.first_of({"password"});
  made.ca = secret.first_of({"ca.crt"});
  made.certificate = secret.first_of({"tls.crt"});
  made.key = secret.first_of({"tls.key"});
  if (auto other = secret.word({"caSecretName"}); !other.empty()) {
    auto ca = EVENTD_TRY(
      engines::find_secret_entry(namespace_name, other, "ca.crt", find));
    made.ca = ca;
  }
  EVENTD_TRY(read_rabbitmq_uri(secret, made));
  if (made.key.empty()) // Then it is the server's certificate.
    made.certificate.clear();
  if (made.user.empty() || made.password.empty())
    return secret.lacks(made.user.empty() ? "username" : "password");
  if (made.space.empty())
    made.space = "/";
  return made;
}

result<std::string> read_kafka_servers(const json::value* servers) {
  std::string made;
  size_t count = 0;
  for (const auto& text : strings_in(servers))
    for (std::string_view rest = text; !rest.empty();) {
      auto word = engines::trimmed(take_word(rest, ','));
      if (word.empty())
        continue;
      auto server = EVENTD_TRY(read_kafka_server(word));
      if (++count > kafka_servers_max)
        return engines::invalid_config("must name at most "
                                       + std::to_string(kafka_servers_max)
                                       + " servers");
      made.append(made.empty() ? "" : ",").append(server);
    }
  if (made.empty())
    return engines::invalid_config("must name a server, such as kafka:9092");
  return made;
}

result<std::string> read_sasl_mechanism(std::string_view text) {
  auto name = ascii::upper(engines::trimmed(text));
  if (name.empty())
    name = "PLAIN";
  if (name == "PLAIN" || name == "SCRAM-SHA-256" || name == "SCRAM-SHA-512")
    return name;
  // Any other text may be a password under the wrong key.
  return engines::invalid_config(
    (name == "OAUTHBEARER" || name == "GSSAPI"
       ? "eventd does not support " + name + "; it "
       : "")
    + "must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
}

} // namespace eventd::actors
