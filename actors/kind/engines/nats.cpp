// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/duration.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/kind/engines/draft.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"

namespace eventd::actors::engines {

namespace {

/// JetStream's own limit.
constexpr uint32_t stream_replicas_max = 5;

/// Returns JetStream's name for one of Knative's: "max_age" for "maxAge".
std::string api_name(std::string_view name) {
  if (name == "apiPrefix" || name == "deliverPrefix")
    return std::string{name.substr(0, name.find('P'))};
  std::string made;
  for (auto c : name)
    made.append(c == ascii::lower(c) ? "" : "_").push_back(ascii::lower(c));
  return made;
}

json::value with_api_names(json::value x) {
  if (auto* list = x.if_array())
    for (auto& item : *list)
      item = with_api_names(std::move(item));
  if (!x.is_object())
    return x;
  json::object made;
  for (auto& member : x.get_object())
    made[api_name(member.key())] = with_api_names(std::move(member.value()));
  return made;
}

bool is_one_of(std::string_view x,
               std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, x) != words.end();
}

/// Reads a member of `stream.config` that reaches beyond the stream.
std::string read_reach(topic_plan& plan, std::string_view key,
                       const json::value& x) {
  if (key == "mirror")
    return "cannot be used, because nobody can publish to a mirror";
  if (!x.is_array())
    return mismatch("a list", x);
  if (key != "additionalSubjects") {
    plan.options[std::string{key}] = json::serialize(with_api_names(x));
    return {};
  }
  json::array subjects; // The driver adds `plan.subject`.
  for (const auto& subject : x.get_array()) {
    if (!subject.is_string() || subject.get_string().empty()
        || !is_host_name(subject.get_string()))
      return "must be a list of subjects, without spaces";
    if (std::find(subjects.begin(), subjects.end(), subject) == subjects.end())
      subjects.push_back(subject);
  }
  plan.options["subjects"] = json::serialize(subjects);
  return {};
}

/// Reads one member of `stream.config`, and returns what is wrong with it.
std::string read_stream_option(topic_draft& draft, const std::string& path,
                               std::string_view key, const json::value& x) {
  auto& plan = draft.made.plan;
  std::string_view text = x.is_string() ? x.get_string().subview() : "";
  auto word = ascii::lower(text);
  auto set = [&](const json::value& value) {
    plan.options[api_name(key)] = json::serialize(value);
    return std::string{};
  };
  if (key == "retention")
    return word == "limits" ? ""
                            : "must be Limits: otherwise NATS removes events "
                              "that eventd has not delivered";
  if (key == "noAck")
    return x == false
             ? ""
             : "must be false: eventd must know that an event is stored";
  if (key == "discard")
    return is_one_of(word, {"old", "new"}) ? set(json::string{word})
                                           : "must be Old or New";
  if (key == "storage")
    return is_one_of(word, {"file", "memory"}) ? set(json::string{word})
                                               : "must be File or Memory";
  if (key == "placement")
    return x.is_object() ? set(x) : mismatch("an object", x);
  if (is_one_of(key, {"maxMsgs", "maxBytes", "maxMsgSize", "maxConsumers",
                      "maxMsgsPerSubject"}))
    return x.is_int64() && x.get_int64() >= -1
             ? set(x)
             : "must be a whole number, or -1 for no limit";
  if (key == "maxAge" || key == "duplicateWindow") {
    auto ns = parse_go_duration(text);
    if (!ns)
      return "must be a duration such as 90s or 1h30m";
    (key == "maxAge" ? plan.retention_age_ms : plan.dedup_window_ms)
      = *ns / 1'000'000;
    return set(*ns);
  }
  if (key == "replicas")
    plan.replicas = draft.count("stream.config.replicas", stream_replicas_max);
  else if (!is_one_of(key, {"additionalSubjects", "mirror", "sources"}))
    draft.warn(path + " has no effect: eventd does not know it");
  else if (draft.in.is_by_administrator)
    return read_reach(plan, key, x);
  else
    draft.warn(path + " has no effect: only an administrator can set it");
  return {};
}

void override_name(topic_draft& draft, const json::value& x,
                   const std::string& setting) {
  std::string name{x.is_string() ? x.get_string().subview() : ""};
  if (!is_alnum_or(name, "_-", 255))
    draft.refuse(setting + " must be 1 to 255 letters, digits, '_' and '-'");
  else if (!draft.in.is_by_administrator && name.starts_with("KN_")
           && name != draft.made.plan.name
           && name != string_at(draft.document, "status.eventd.topic"))
    draft.refuse(setting
                 + " begins with KN_, like the streams of other objects; only "
                   "an administrator can choose such a name");
  else
    draft.choose_name(std::move(name), setting);
}

/// Warns of the members of an object that eventd does not read.
void warn_of_others(topic_draft& draft, const json::object& all,
                    std::initializer_list<std::string_view> known,
                    const std::string& where) {
  for (const auto& x : all)
    if (!x.value().is_null() && !is_one_of(x.key(), known))
      draft.warn(
        (is_alnum_or(x.key(), "", 32) ? std::string{x.key()} : "a field")
        + " in " + where + " has no effect");
}

void read_nats_broker(topic_draft& draft) {
  const std::string prefix = "natsjetstream.eventing.knative.dev/";
  auto key = prefix + "stream-name";
  if (auto name = annotation_of(draft.document, key); !name.empty()) {
    if (draft.in.origin)
      draft.choose_name(std::string{name}, key);
    else
      override_name(draft, json::string{name}, key);
  }
  const std::string advice
    = "use the annotations eventd.dev/retention-*, or edit the stream in NATS";
  draft.ignore_annotation(prefix + "config", advice);
  if (auto map = find_config_map(operator_namespace,
                                 "natsjetstream-broker-config", draft.in.find);
      map && !map->word({"config"}).empty())
    draft.warn(map->title + " has no effect: " + advice);
  if (find_path(draft.document, "spec.config"))
    draft.warn("spec.config has no effect on a Broker in NATS");
}

void read_stream(topic_draft& draft) {
  auto& plan = draft.made.plan;
  plan.replicas = 0;
  plan.name = ascii::upper((draft.is_broker ? "KN_BROKER_" : "KN_")
                           + draft.namespace_name + "__" + draft.name);
  std::ranges::replace(plan.name, '-', '_');
  plan.subject
    = draft.is_of_2019
        ? draft.name + '.' + draft.namespace_name
        : draft.namespace_name + '.' + draft.name
            + (draft.is_broker ? "._knative_broker.events" : "._knative");
  auto stream = draft.spec_path + ".stream";
  if (const auto* x = draft.option("stream.overrideName"); x && *x != "")
    override_name(draft, *x, stream + ".overrideName");
  if (const auto* x = draft.option("stream.config"); x && !x->is_object())
    draft.refuse(stream + ".config " + mismatch("an object", *x));
  for (const auto& member : object_at(draft.document, stream + ".config")) {
    const auto& x = member.value();
    if (x.is_null() || x == "" || x == json::array{} || x == json::object{})
      continue;
    auto path = path_to(stream + ".config", member.key().substr(0, 64));
    if (auto why = read_stream_option(draft, path, member.key(), x);
        !why.empty())
      draft.refuse(path.append(" ").append(why));
  }
  for (const auto* key : {"consumerConfigTemplate", "deploymentSpecTemplate"})
    if (const auto* x = draft.option(key); x && *x != json::object{})
      draft.warn(draft.spec_path + '.' + key
                 + " has no effect: eventd delivers the events itself");
  warn_of_others(draft, object_at(draft.document, stream),
                 {"overrideName", "config"}, stream);
  if (draft.is_broker)
    read_nats_broker(draft);
}

void read_nats_login(topic_draft& draft, const json::object& config,
                     const std::string& where) {
  auto& access = draft.made.plan.access;
  auto entry = [&](const std::string& path, std::string_view key) {
    const auto* x = find_path(config, path);
    if (!x || x->is_null())
      return std::string{};
    auto name = string_at(config, path + ".name");
    if (name.empty())
      draft.refuse(where + " has no " + path + ".name");
    return draft.take(
      find_secret_entry(operator_namespace, name, key, draft.in.find));
  };
  warn_of_others(draft, config, {"url", "auth", "tls"}, where);
  warn_of_others(draft, object_at(config, "auth"), {"credentialFile", "tls"},
                 "auth of " + where);
  warn_of_others(draft, object_at(config, "tls"), {"secret", "caBundle"},
                 "tls of " + where);
  auto key = string_at(config, "auth.credentialFile.secret.key");
  access.key_file
    = entry("auth.credentialFile.secret", key.empty() ? "nats.creds" : key);
  // The last line of such a file counts only if it ends.
  if (!access.key_file.empty())
    access.key_file += '\n';
  access.certificate = entry("auth.tls.secret", "tls.crt");
  access.key = entry("auth.tls.secret", "tls.key");
  access.ca = entry("tls.secret", "ca.crt");
  if (auto bundle = string_at(config, "tls.caBundle"); !bundle.empty()) {
    access.ca = from_base64(bundle).value_or("");
    if (access.ca.empty())
      draft.refuse("tls.caBundle of " + where + " must be base64");
  }
  if (access.ca.empty() && !access.key.empty())
    if (auto ca = find_secret_entry(operator_namespace,
                                    string_at(config, "auth.tls.secret.name"),
                                    "ca.crt", draft.in.find)) {
      access.ca = *ca;
      access.also_system = true; // It may have signed only the client.
    }
  access.has_tls = !access.ca.empty() || !access.key.empty();
}

std::string without_spaces(std::string_view text) {
  std::string made{trimmed(text)};
  std::erase(made, ' ');
  return made;
}

} // namespace

std::string read_nats_stream(topic_draft& draft) {
  read_stream(draft);
  const std::string where
    = "eventing-nats in the ConfigMap knative-eventing/config-nats";
  draft.made.origin = "knative-eventing/config-nats";
  auto map = find_config_map(operator_namespace, "config-nats", draft.in.find);
  auto text = map ? map->first_of({"eventing-nats"}) : "";
  auto config = draft.in.flags.parse_settings(text.empty() ? "{}" : text);
  if (!config) {
    draft.refuse(where + ": " + config.error().detail);
    return {};
  }
  auto url = without_spaces(string_at(*config, "url"));
  auto flag = without_spaces(draft.in.flags.nats_url);
  auto& servers = draft.made.plan.access.servers;
  servers = url;
  if (draft.is_bound_to_map() && url.empty())
    return "the events are on the servers of " + where
           + ", which is gone or has no url";
  if (!flag.empty() && (url.empty() || draft.in.origin == "flag")) {
    draft.made.origin = "flag";
    servers = flag;
  }
  if (servers.empty())
    return "NATS is not configured: start eventd with --nats-url, or set url "
           "under "
           + where;
  if (url.empty() || url == servers)
    read_nats_login(draft, *config, where);
  else
    draft.warn(where + " has no effect: the events stay on --nats-url");
  return {};
}

} // namespace eventd::actors::engines
