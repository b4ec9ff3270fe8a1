// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/engine_config.hpp"

#include "runtime/base/config/options.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// Whether it is HOST or HOST:PORT. An IPv6 address is in brackets.
bool is_engine_server(std::string_view x) {
  auto colon = x.rfind(':');
  if (colon != x.npos && !x.ends_with(']')) {
    auto port = parse_number(x.substr(colon + 1));
    if (!port || *port == 0 || *port > 65'535)
      return false;
    x = x.substr(0, colon);
  }
  auto in_brackets = x.starts_with('[') && x.ends_with(']');
  return !x.empty()
         && x.find_first_of(in_brackets ? " /@?" : " /@?:[]") == x.npos;
}

bool is_nats_server(std::string_view x) {
  for (std::string_view scheme : {"nats://", "tls://"})
    if (x.starts_with(scheme))
      x.remove_prefix(scheme.size());
  if (x.find("://") != x.npos)
    return false;
  if (auto at = x.rfind('@'); at != x.npos)
    x.remove_prefix(at + 1);
  return is_engine_server(x);
}

/// Checks each item of a list with commas, and drops the spaces before it.
bool tidy_servers(std::string& list, bool (*is_server)(std::string_view)) {
  std::string made;
  for (std::string_view rest = list; !rest.empty();) {
    auto item = take_word(rest, ',');
    item.remove_prefix(std::min(item.find_first_not_of(' '), item.size()));
    if (!is_server(item))
      return false;
    made.append(made.empty() ? "" : ",").append(item);
  }
  list = std::move(made);
  return true;
}

bool is_key_of_secret(std::string_view x) {
  auto space = take_word(x, '/');
  auto name = take_word(x, '/');
  return is_label(space) && is_subdomain(name) && !x.empty()
         && x.find_first_of("/ ") == x.npos;
}

} // namespace

void add_engine_options(CLI::App& app, actors::engine_flags& x) {
  add_setting(app, "--kafka-servers", x.kafka_servers,
              "HOST:PORT,... of the Kafka brokers for channels on Kafka");
  add_setting(
    app, "--nats-url", x.nats_url,
    "nats://HOST:PORT,... of the NATS servers for channels on JetStream");
  add_setting(app, "--pubsub-project", x.pubsub_project,
              "Google Cloud project for channels on Pub/Sub");
  add_setting(app, "--pubsub-url", x.pubsub_url,
              "URL of the Pub/Sub API for those channels; default: Google's");
  add_setting(app, "--pubsub-secret", x.pubsub_secret,
              "NAMESPACE/NAME/KEY of the Secret with the service account key "
              "for Pub/Sub");
}

result<void> check_engines(actors::engine_flags& x) {
  if (!tidy_servers(x.kafka_servers, is_engine_server))
    return bad_option("kafka-servers",
                      "must be HOST:PORT, or a comma-separated list of them, "
                      "such as kafka-1:9092,kafka-2:9092");
  if (!tidy_servers(x.nats_url, is_nats_server))
    return bad_option(
      "nats-url",
      "must be nats://HOST:PORT or tls://HOST:PORT, or a comma-separated list "
      "of them; USER:PASSWORD@ may come before HOST");
  if (x.pubsub_project.find_first_of(" /?#%") != std::string::npos)
    return bad_option("pubsub-project",
                      "must be the id of a project, such as my-shop-1234");
  if (!x.pubsub_url.empty() && !actors::problem_of_url(x.pubsub_url).empty())
    return bad_option("pubsub-url", "must be an http or https URL without a "
                                    "user name, such as http://127.0.0.1:8085");
  if (!x.pubsub_secret.empty() && !is_key_of_secret(x.pubsub_secret))
    return bad_option("pubsub-secret",
                      "must be NAMESPACE/NAME/KEY, such as "
                      "knative-eventing/google-cloud-key/key.json");
  return {};
}

} // namespace eventd::runtime
