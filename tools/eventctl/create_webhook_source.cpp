// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <chrono>
#include <iostream>
#include <thread>

#include <boost/json/serialize.hpp>

#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/creation.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

constexpr auto webhook_secret_key = "secret";

json::value secret_selector(const std::string& name, const std::string& key) {
  return json::object{
    {"secretKeyRef", json::object{{"name", name}, {"key", key}}}};
}

/// Reads NAME or NAME/KEY.
field_value existing_secret(const std::string& text) {
  auto slash = text.find('/');
  return secret_selector(text.substr(0, slash), slash == text.npos
                                                  ? webhook_secret_key
                                                  : text.substr(slash + 1));
}

/// Puts the file into a new Secret, and returns the reference to that.
field_value secret_from_file(creation& x, const std::string& path) {
  auto text = EVENTD_TRY(tools::read_text(path));
  if (text.find_first_not_of(" \t\r\n") == text.npos)
    return failure{ec::invalid_config, tools::shown_path(path) + " is empty"};
  auto name = x.name.substr(x.name.rfind('/') + 1) + "-webhook";
  x.companion = json::object{
    {"apiVersion", "v1"},
    {"kind", "Secret"},
    {"metadata", json::object{{"name", name}, {"namespace", x.ns}}},
    {"data", json::object{{webhook_secret_key, to_base64(text)}}}};
  return secret_selector(name, webhook_secret_key);
}

/// Whether the Secret belongs to this source, or to an earlier one of its name.
bool is_left_by(const json::value& secret, const std::string& source) {
  boost::system::error_code missing;
  const auto* owner
    = secret.find_pointer("/metadata/ownerReferences/0", missing);
  return owner != nullptr && text_at(*owner, {"kind"}) == "WebhookSource"
         && text_at(*owner, {"name"}) == source;
}

/// The source owns its Secret, so that both are deleted together.
result<void> store_secret(creation& x, const json::value& source) {
  auto secret = *x.companion;
  auto name = text_at(source, {"metadata", "name"});
  secret["metadata"].as_object()["ownerReferences"].emplace_array().push_back(
    json::object{{"apiVersion", x.what.api_version},
                 {"kind", x.what.name},
                 {"name", name},
                 {"uid", text_at(source, {"metadata", "uid"})}});
  auto all = "/api/v1/namespaces/" + x.ns + "/secrets";
  auto own = all + '/' + text_at(secret, {"metadata", "name"});
  auto old = fetch(*x.server, own);
  auto replaces = old && is_left_by(*old, name);
  // The Secret of an earlier source may be deleted at any moment.
  if (replaces && !x.is_update)
    if (auto gone = x.server->call({.method = "DELETE", .target = own});
        !gone && gone.error() != ec::not_found)
      return gone.error();
  auto is_put = replaces && x.is_update;
  auto stored
    = x.server->call({.method = is_put ? "PUT" : "POST",
                      .target = is_put ? own : all,
                      .headers = {{"Content-Type", "application/json"}},
                      .body = json::serialize(secret)});
  if (stored)
    return {};
  auto why = stored.error();
  if (why == ec::already_exists)
    why.detail += "; to use it, give --secret instead of --secret-file";
  return why;
}

json::value ready_condition(const json::value& object) {
  boost::system::error_code missing;
  const auto* all = object.find_pointer("/status/conditions", missing);
  if (all != nullptr && all->is_array())
    for (const auto& condition : all->get_array())
      if (text_at(condition, {"type"}) == "Ready")
        return condition;
  return json::object{};
}

/// Returns the source once it is Ready. Senders check a new URL at once, so
/// the user must hear now if it does not work.
json::value await_source(creation& x, const std::string& path) {
  using namespace std::chrono_literals;
  auto end = std::chrono::steady_clock::now() + 10s;
  for (;; std::this_thread::sleep_for(50ms)) {
    auto source = fetch(*x.server, path);
    if (!source) // The user may not be allowed to read it.
      return json::object{};
    auto ready = ready_condition(*source);
    auto status = text_at(ready, {"status"});
    if (status == "True")
      return *source;
    // The source may have started before its Secret was stored.
    auto is_early
      = x.companion && text_at(ready, {"reason"}) == "SecretNotFound";
    if ((status == "False" && !is_early)
        || std::chrono::steady_clock::now() >= end) {
      std::cerr << "warning: it is not Ready: "
                << tools::printable(text_at(ready, {"message"})) << '\n';
      return *source;
    }
  }
}

result<std::string> complete_source(creation& x, const json::value& source) {
  auto name = text_at(source, {"metadata", "name"});
  auto path = x.what.path(x.ns) + '/' + name;
  if (auto ok = x.companion ? store_secret(x, source) : result<void>{}; !ok) {
    auto why = ok.error();
    if (x.is_update || !x.server->call({.method = "DELETE", .target = path}))
      why.detail += "; the WebhookSource exists without this Secret";
    return why;
  }
  auto url = text_at(await_source(x, path), {"status", "url"});
  if (!url.starts_with("http"))
    url = x.server->address().base() + '/' + x.ns + "/webhooksources/" + name;
  return "Give the sender this URL:\n" + tools::printable(url) + '\n';
}

void add_place_flags(creation& x, const std::string& attribute) {
  x.flags.add("--" + attribute + "-field", {"spec", attribute, "field"},
              "Take the " + attribute
                + " of the event from this path in the body, such as data."
                + attribute);
  x.flags.add("--" + attribute + "-header", {"spec", attribute, "header"},
              "Take it from this header");
}

void add_webhook_flags(creation& x) {
  auto& flags = x.flags;
  x.require_to_create(
    flags
      .add("--provider", {"spec", "provider"},
           "Webhook provider. hmac and token are for other senders; 'none' "
           "turns authentication off")
      .one_of({"stripe", "shopify", "gitlab", "slack", "standard", "hmac",
               "token", "none"}));
  flags.add(
    "--secret-file", {"spec", "secretToken"},
    "File with the signing secret or token, or - for stdin. It is stored as "
    "the Secret NAME-webhook",
    [&x](const std::string& path) { return secret_from_file(x, path); });
  flags
    .add("--secret", {"spec", "secretToken"},
         "An existing Secret: NAME/KEY, or NAME with the key 'secret'",
         existing_secret)
    .excludes("--secret-file");
  x.require_to_create(flags.add(
    "-s,--sink", {"spec", "sink"},
    "Where the events go: channel:NAME, broker:NAME, or the NAME of one "
    "that exists",
    sink_reader(x)));
  flags.add("--signature-header,--token-header", {"spec", "header"},
            "For hmac and token; default: X-Signature or Authorization");
  for (const auto* attribute : {"id", "type", "subject"})
    add_place_flags(x, attribute);
  flags.add("--partition-key-field", {"spec", "partitionKey", "field"},
            "Take the extension partitionkey from this path in the body");
  flags.add("--type", {"spec", "type", "value"},
            "Default event type, if that field or header is missing");
  x.prepare = [&x](json::object& stored) {
    // The new place of an attribute replaces the old one.
    for (const std::string name : {"id", "type", "subject"})
      if (x.command.has("--" + name + "-field")
          || x.command.has("--" + name + "-header"))
        for (const auto* place : {"field", "header"})
          erase_field(stored, manifest_flags::path{"spec", name, place});
  };
  x.finish = [&x](json::object& manifest) -> result<void> {
    if (x.is_update)
      return {};
    const auto& spec = manifest["spec"].as_object();
    if (spec.contains("secretToken") || spec.at("provider") == "none")
      return {};
    return failure{ec::invalid_config,
                   "give the sender's secret with --secret-file or --secret"};
  };
  x.follow_up
    = [&x](const json::value& source) { return complete_source(x, source); };
}

} // namespace

creatable webhook_source_kind() {
  return {"eventd.dev/v1",
          "WebhookSource",
          "a URL for webhooks from Stripe, Slack or any other sender",
          "  eventctl create webhooksource payments --provider stripe \\\n"
          "    --secret-file key.txt --sink orders\n"
          "  eventctl create webhooksource alerts --provider token \\\n"
          "    --secret-file token.txt --type-field status --sink "
          "broker:default",
          "  eventctl update webhooksource payments --secret-file new-key.txt",
          add_webhook_flags};
}

} // namespace eventd::eventctl
