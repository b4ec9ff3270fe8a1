// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/rbac/user.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "actors/base/object/schema_types.hpp"
#include "actors/base/protocol/queues.hpp"
#include "actors/base/text/name_pattern.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"

namespace eventd::actors {

namespace {

namespace user_parts {

constexpr size_t name_bytes_max = 255;

constexpr field vhost{
  "vhost", &schemas::text,
  "The virtual host, exactly as clients write it, such as / or prod.", 0, true};

constexpr object_schema permission({
  vhost,
  {"configure", &schemas::text,
   "A regular expression for the queues and exchanges that the user may "
   "declare and delete. If empty, there are none."},
  {"write", &schemas::text,
   "The same for publishing, and for the destination of a binding."},
  {"read", &schemas::text,
   "The same for consuming and purging, and for the source of a binding."},
});
constexpr schema permissions{value_type::list, {}, &permission};

constexpr object_schema topic({
  vhost,
  {"exchange", &schemas::text, "The name of a topic exchange.", 0, true},
  {"write", &schemas::text,
   "A regular expression for the routing keys that the user may publish with. "
   "It may contain {username} and {vhost}."},
  {"read", &schemas::text, "The same for the keys of bindings."},
});
constexpr schema topics{value_type::list, {}, &topic};

constexpr object_schema spec({
  {"name", &schemas::text,
   "The user name for logins. The default is metadata.name."},
  {"tags", &schemas::texts,
   "RabbitMQ's tags. These have an effect: management, policymaker, "
   "monitoring, administrator and impersonator."},
  {"loopbackOnly", &schemas::boolean,
   "If true, the user can log in only from the node's own machine."},
  {"permissions", &permissions, "What the user may do in each virtual host."},
  {"topicPermissions", &topics, "Further limits for single topic exchanges."},
});

constexpr object_schema whole({
  {"spec", &spec, "The user's name and permissions."},
  {"passwordHash", &schemas::text,
   "The hash that eventctl create user computes. Without it, the user cannot "
   "log in."},
});

std::string show_login(const json::object& document) {
  auto name = string_at(document, "spec.name");
  return std::string{name.empty() ? string_at(document, "metadata.name")
                                  : name};
}

std::string show_tags(const json::object& document) {
  std::string text;
  for (const auto& tag : strings_in(find_path(document, "spec.tags")))
    text += (text.empty() ? "" : ",") + tag;
  return text;
}

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Login", "spec.name", "The user name for logins.", false, false, show_login},
  {"Tags", "spec.tags", "RabbitMQ's tags.", false, false, show_tags},
  {"Vhosts", "spec.permissions[*].vhost", "Where it has permissions."},
  age_column,
});

/// Checks the permissions or the topic permissions.
result<void> admit_list(const json::object& given, const std::string& path) {
  auto entries = objects_at(given, path);
  if (entries.size() > limits::user_permissions_max)
    return invalid_field(path, "must have at most "
                                 + std::to_string(limits::user_permissions_max)
                                 + " entries");
  std::set<std::pair<std::string, std::string_view>> seen;
  for (const auto* entry : entries) {
    auto place = path + '[' + std::to_string(seen.size()) + "].";
    auto host = string_at(*entry, "vhost");
    if (host.empty() || host.size() > name_bytes_max)
      return invalid_field(place + "vhost", "must have 1 to 255 bytes");
    auto space = namespace_of_vhost(host);
    if (!seen.emplace(space, string_at(*entry, "exchange")).second)
      return invalid_field(
        place + "vhost", "an earlier entry is also for the namespace " + space);
    for (const auto* right : {"configure", "write", "read"}) {
      std::string text{string_at(*entry, right)};
      if (entry->contains("exchange"))
        text = expand_topic_pattern(text, show_login(given), host);
      if (auto pattern = name_pattern::compile(text); !pattern)
        return invalid_field(place + right, pattern.error().detail);
    }
  }
  return {};
}

result<void> admit_user(const json::object& given, const json::object*) {
  auto name = show_login(given);
  if (name.size() > name_bytes_max
      || std::ranges::any_of(name, [](unsigned char c) { return c < ' '; }))
    return invalid_field(
      "spec.name", "must have at most 255 bytes, and no control characters");
  if (auto wanted = object_name_for(name);
      wanted != string_at(given, "metadata.name"))
    return invalid_field("metadata.name",
                         "must be " + wanted + " for this spec.name");
  if (auto hash = string_at(given, "passwordHash");
      !hash.empty()
      && from_base64(hash).value_or("").size() != password_hash_bytes)
    return invalid_field("passwordHash",
                         "is not an eventd password hash; eventctl create user "
                         "--dry-run prints one");
  auto ok = admit_list(given, "spec.permissions");
  return ok ? admit_list(given, "spec.topicPermissions") : ok;
}

constexpr auto short_names = std::to_array<std::string_view>({"user"});

} // namespace user_parts

} // namespace

// With the plural "users", kubectl would take the right to impersonate users
// for one on this kind.
const resource_kind user_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "AmqpUser",
  .plural = "amqpusers",
  .about = "A user with a password for AMQP and the management API, with its "
           "permissions.",
  .short_names = user_parts::short_names,
  .is_namespaced = false,
  .names = name_form::label,
  .since = feature::amqp_management,
  .fields = &user_parts::whole,
  .columns = user_parts::columns,
  .secret_field = "passwordHash",
  .admit = user_parts::admit_user,
};

bool amqp_user::has_tag(std::string_view tag) const {
  auto is_middle = [](std::string_view x) {
    return x == "policymaker" || x == "monitoring";
  };
  return std::ranges::any_of(tags, [&](std::string_view own) {
    if (own == "administrator" && (is_middle(tag) || tag == "management"))
      return true;
    return own == tag || (is_middle(own) && tag == "management");
  });
}

amqp_user read_user(const json::object& document) {
  auto text = [](const json::object* from, std::string_view key) {
    return std::string{string_at(*from, key)};
  };
  amqp_user user{user_parts::show_login(document),
                 text(&document, "passwordHash"),
                 strings_in(find_path(document, "spec.tags")),
                 is_true_at(document, "spec.loopbackOnly")};
  for (const auto* x : objects_at(document, "spec.permissions"))
    user.permissions.push_back({text(x, "vhost"), text(x, "configure"),
                                text(x, "write"), text(x, "read")});
  for (const auto* x : objects_at(document, "spec.topicPermissions"))
    user.topics.push_back({text(x, "vhost"), text(x, "exchange"),
                           text(x, "write"), text(x, "read")});
  return user;
}

json::object user_manifest(const amqp_user& user) {
  json::object spec;
  auto append = [&](std::string_view key, json::value entry) {
    spec.emplace(key, json::array{})
      .first->value()
      .get_array()
      .push_back(std::move(entry));
  };
  spec["name"] = user.name;
  if (user.is_loopback_only)
    spec["loopbackOnly"] = true;
  for (const auto& tag : user.tags)
    append("tags", json::value(tag));
  for (const auto& x : user.permissions)
    append("permissions", json::object{{"vhost", x.vhost},
                                       {"configure", x.configure},
                                       {"write", x.write},
                                       {"read", x.read}});
  for (const auto& x : user.topics)
    append("topicPermissions", json::object{{"vhost", x.vhost},
                                            {"exchange", x.exchange},
                                            {"write", x.write},
                                            {"read", x.read}});
  json::object manifest{{"apiVersion", user_kind.api_version()},
                        {"kind", user_kind.name}};
  ensure_object(manifest["metadata"])["name"] = object_name_for(user.name);
  manifest["passwordHash"] = user.password_hash;
  manifest["spec"] = std::move(spec);
  return manifest;
}

std::string namespace_of_vhost(std::string_view vhost) {
  vhost.remove_prefix(vhost.starts_with('/') ? 1 : 0);
  return vhost.empty() ? "default" : object_name_for(vhost);
}

std::string expand_topic_pattern(std::string pattern, std::string_view user,
                                 std::string_view vhost) {
  auto fill = [&](std::string_view variable, std::string_view value) {
    std::string escaped;
    for (size_t i = 0; i < value.size(); ++i)
      escaped += "\\x" + ascii::hex(value.substr(i, 1));
    // A pattern that is too long is refused anyway.
    for (auto at = pattern.find(variable);
         at != pattern.npos && pattern.size() <= limits::pattern_bytes_max;
         at = pattern.find(variable, at))
      pattern.replace(at, variable.size(), escaped);
  };
  fill("{username}", user);
  fill("{vhost}", vhost);
  return pattern;
}

} // namespace eventd::actors
