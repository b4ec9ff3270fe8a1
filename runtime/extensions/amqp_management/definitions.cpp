// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads definitions. import.cpp carries them out.

#include "runtime/extensions/amqp_management/definitions.hpp"

#include <fstream>
#include <set>

#include <spdlog/fmt/fmt.h>

#include "actors/base/text/utf8.hpp"
#include "actors/kind/queues/policy.hpp"
#include "runtime/base/text/json_check.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::management {

using actors::string_at;

namespace {

bool has_items(const json::value* x) {
  return x
         && ((x->is_array() && !x->get_array().empty())
             || (x->is_object() && !x->get_object().empty()));
}

/// Moves the members of an inner object to the top, unless they are there.
void lift(json::object& entry, std::string_view key) {
  for (const auto& [name, value] : json::object{actors::object_at(entry, key)})
    entry.emplace(name, value);
}

/// Names the first field and the first tag that may be misspelt.
void name_unknown(definitions& out, const definition_list& list,
                  const json::object& given, const json::object& entry) {
  static const std::set<std::string_view> other_fields{
    "component",
    "durable",
    "exclusive",
    "limits",
    "metadata",
    "properties_key",
    "protected_from_deletion",
    "tracing",
    "value"};
  static const std::set<std::string_view> known_tags{
    "",           "administrator", "impersonator", "management",
    "monitoring", "none",          "None",         "policymaker"};
  auto note = [&](const std::string& what, std::string_view name) {
    out.left_out.push_back(what + " '" + std::string{name} + "' of "
                           + title_of(list.noun, entry)
                           + ": eventd does not know it");
  };
  for (const auto& [key, value] : given)
    if (!value.is_null() && !entry.contains(key)
        && !other_fields.contains(key)) {
      note("the field", key);
      break;
    }
  if (list.key == "users")
    for (const auto& tag : actors::strings_in(entry.if_contains("tags")))
      if (!known_tags.contains(tag))
        return note("the permissions for the tag", tag);
}

/// A queue without one of its arguments is better than no queue. But a stream
/// is not a queue: its consumers would take each other's messages.
void drop_invalid_arguments(definitions& out, json::object& queue) {
  auto& arguments = queue.at("arguments").get_object();
  while (string_at(arguments, "x-queue-type") != "stream") {
    auto rules = actors::read_queue_rules(arguments, "");
    auto key = rules ? "" : rules.error().field;
    if (rules || !arguments.contains(key))
      return;
    if (auto number = parse_number(string_at(arguments, key));
        number && *number <= INT64_MAX) {
      arguments[key] = static_cast<int64_t>(*number);
      continue;
    }
    arguments.erase(key);
    if (key == "x-overflow") // The default would drop messages.
      arguments[key] = "reject-publish";
    out.left_out.push_back("the argument " + key + " of "
                           + title_of("queue", queue)
                           + ", but not the queue: " + rules.error().detail);
  }
}

/// The same for the keys of a policy, which may have a dead letter exchange.
void drop_invalid_keys(definitions& out, std::string_view noun,
                       json::object& policy) {
  auto& keys = policy.at("definition").get_object();
  for (const auto& [key, value] : json::object{keys}) {
    auto valid = actors::check_policy_key(key, value);
    if (valid || keys.size() == 1)
      continue;
    keys.erase(key);
    out.left_out.push_back("a key of " + title_of(noun, policy) + ": "
                           + valid.error().detail);
  }
}

/// Whether the queue lives only as long as the program that has declared it.
/// An export has those of all connected programs. Here they would never get a
/// consumer, and so fill up and stop the publishers.
bool is_temporary(const definitions& out, const json::object& given,
                  const json::object& queue) {
  if (actors::is_true_at(given, "exclusive")
      || string_at(queue, "name").starts_with("amq.gen-"))
    return true;
  auto auto_deletes = queue.at("auto_delete") == true;
  if (queue.at("durable") == true)
    return auto_deletes && out.is_export;
  return auto_deletes || actors::find_path(queue, "arguments.x-expires");
}

/// Drops the bindings of the temporary queues, and notes all in one line.
void drop_temporary(definitions& out) {
  if (out.temporary.empty())
    return;
  std::erase_if(out.lists.at("bindings"), [&](const json::object& x) {
    return x.at("destination_type") == "queue"
           && out.temporary.contains(
             {bytes_at(x, "vhost"), bytes_at(x, "destination")});
  });
  std::set<std::string> names;
  for (const auto& [host, name] : out.temporary)
    names.insert(name);
  out.left_out.push_back(
    "the temporary queues, because their programs declare them again: "
    + some_of(names));
}

/// @errors `ec::invalid_request`, which begins with the member's key
result<void> add_entry(definitions& out, const definition_list& list,
                       json::object given) {
  if (list.key == "parameters" && given["component"] != "operator_policy") {
    out.left_out.push_back(
      title_of(bytes_at(given, "component") + " parameter", given)
      + ": eventd does not have this component");
    return {};
  }
  if (has_items(given.if_contains("limits")))
    out.left_out.push_back("the limits of " + title_of(list.noun, given)
                           + ": eventd has quotas instead");
  lift(given, list.key == "vhosts" ? "metadata" : "value");
  if (actors::is_true_at(given, "protected_from_deletion"))
    out.left_out.push_back("the protection from deletion of "
                           + title_of(list.noun, given) + ": eventd has none");
  given.emplace("durable", true);
  auto entry = EVENTD_TRY(read_shape(given, list.fields));
  if (auto to = string_at(entry, "destination_type");
      !to.empty() && to != "queue" && to != "exchange")
    return failure{ec::invalid_request,
                   "destination_type must be queue or exchange"};
  if (list.key == "queues" && is_temporary(out, given, entry)) {
    out.temporary.emplace(bytes_at(entry, "vhost"), bytes_at(entry, "name"));
    return {};
  }
  // The default exchange has no topics, so this restricts nothing.
  if (list.key == "topic_permissions" && bytes_at(entry, "exchange").empty()) {
    out.left_out.push_back(title_of(list.noun, entry)
                           + ": it has no effect on the default exchange");
    return {};
  }
  // rabbitmqctl writes the type beside the arguments.
  if (auto type = string_at(entry, "type");
      list.key == "queues"
      && (type == "classic" || type == "quorum" || type == "stream"))
    entry.at("arguments").get_object().emplace("x-queue-type", type);
  if (list.key == "queues")
    drop_invalid_arguments(out, entry);
  if (entry.contains("definition"))
    drop_invalid_keys(out, list.noun, entry);
  name_unknown(out, list, given, entry);
  out.lists[list.key].push_back(std::move(entry));
  return {};
}

result<void> add_list(definitions& out, const definition_list& list,
                      json::object& all, std::string_view host,
                      std::string_view fallback) {
  std::string key{list.key};
  out.lists[list.key];
  auto* given = all.if_contains(key);
  if (!given || given->is_null())
    return {};
  if (!given->is_array())
    return failure{ec::invalid_request, key + " must be a list"};
  if (!host.empty() && !list.is_in_vhost) {
    if (has_items(given))
      out.left_out.push_back("all " + key
                             + ": the import is for one virtual host");
    return {};
  }
  for (size_t i = 0; auto& item : given->get_array()) {
    auto place = key + '[' + std::to_string(i++) + ']';
    auto* entry = item.if_object();
    if (!entry)
      return failure{ec::invalid_request, place + " must be an object"};
    if (!host.empty())
      (*entry)["vhost"] = actors::to_stored(host);
    else if (list.is_in_vhost && !fallback.empty()
             && entry->emplace("vhost", fallback).second)
      out.assumed_vhost = fallback;
    if (auto ok = add_entry(out, list, std::move(*entry)); !ok)
      return failure{ec::invalid_request, place + '.' + ok.error().detail};
  }
  return {};
}

/// Returns the virtual host for entries that name none, or an empty text. If
/// this is the export of one, it adds that to the list of virtual hosts.
std::string settle_vhost(json::object& all) {
  if (all.contains("vhosts"))
    return {};
  std::string name{string_at(all, "original_vhost_name")};
  if (name.empty())
    return "/";
  json::object entry{{"name", name},
                     {"metadata", actors::object_at(all, "metadata")}};
  all.erase("metadata");
  all["vhosts"].emplace_array().emplace_back(std::move(entry));
  return name;
}

/// Names the members that are not in `definition_lists`, if they could matter.
void name_the_rest(definitions& out, const json::object& all) {
  for (const auto* x : actors::objects_at(all, "global_parameters"))
    if (auto name = string_at(*x, "name");
        name != "internal_cluster_id" && name != "cluster_name"
        && name != "cluster_tags" && name != "imported_definition_hash_value")
      out.left_out.push_back(title_of("global parameter", *x)
                             + ": eventd has none");
  if (string_at(all, "metadata.default_queue_type") == "quorum")
    out.left_out.emplace_back(
      "metadata.default_queue_type: set it with PUT /api/vhosts/NAME");
  for (const auto& [key, value] : all)
    if (!out.lists.contains(key) && key != "global_parameters"
        && key != "metadata" && has_items(&value))
      out.left_out.push_back("all of '" + std::string{key}
                             + "': eventd does not know this key");
}

} // namespace

std::string some_of(const std::set<std::string>& names) {
  constexpr size_t shown_max = 20;
  std::string text;
  for (size_t i = 0; const auto& name : names) {
    if (i == shown_max)
      return fmt::format("{}, and {} more", text, names.size() - i);
    text.append(i++ == 0 ? "" : ", ").append(actors::readable(name));
  }
  return text;
}

std::string title_of(std::string_view noun, const json::object& entry) {
  auto title = "the " + std::string{noun};
  for (auto [key, words] : {std::pair{"name", ""},
                            {"user", " of"},
                            {"exchange", " for"},
                            {"routing_key", ""},
                            {"source", " from"},
                            {"destination", " to"},
                            {"vhost", " in the virtual host"}})
    if (entry.contains(key))
      title.append(words).append(" '").append(string_at(entry, key)) += '\'';
  return title;
}

result<definitions> read_definitions(std::string_view bytes,
                                     std::string_view host) {
  std::string memory;
  auto text = decoded(bytes, memory);
  // RabbitMQ 3 takes trailing commas, so people have such files.
  auto all = EVENTD_TRY(text ? parse_json(*text, limits::definitions_values_max,
                                          /*allows_trailing_commas=*/true)
                             : text.error());
  if (!all.is_object())
    return failure{ec::invalid_request, "definitions must be a JSON object"};
  // Without --fail, curl saves a refusal in place of the export.
  if (auto error = string_at(all.get_object(), "error"); !error.empty())
    return failure{ec::invalid_request,
                   "these are not definitions, but the error "
                     + std::string{error}};
  definitions out;
  out.is_seed = actors::is_true_at(all.get_object(), "eventd_seed");
  out.is_export = all.get_object().contains("rabbit_version");
  auto fallback = host.empty() ? settle_vhost(all.get_object()) : "";
  for (const auto& list : definition_lists)
    EVENTD_TRY(add_list(out, list, all.get_object(), host, fallback));
  drop_temporary(out);
  name_the_rest(out, all.get_object());
  return out;
}

result<definitions> read_definitions_file(const std::string& path) {
  auto refuse = [&](const std::string& why) {
    return failure{ec::invalid_config,
                   "--amqp-definitions: " + path + ": " + why};
  };
  std::ifstream in{path, std::ios::binary}; // It may be a pipe.
  std::string bytes;
  for (std::array<char, 4'096> piece{};
       in && bytes.size() <= limits::definitions_bytes_max;)
    bytes.append(piece.data(), static_cast<size_t>(
                                 in.read(piece.data(), piece.size()).gcount()));
  if (bytes.size() > limits::definitions_bytes_max)
    return refuse("the file has more than "
                  + std::to_string(limits::definitions_bytes_max) + " bytes");
  if (!in.eof())
    return refuse(std::generic_category().message(errno));
  auto given = read_definitions(bytes);
  if (!given)
    return refuse(given.error().detail);
  return given;
}

} // namespace eventd::runtime::management
