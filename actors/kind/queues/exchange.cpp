// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The annotations that make a Channel an exchange.

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/queues.hpp"

namespace eventd::actors {

namespace {

/// Older versions refuse a Channel with an unknown "eventd.dev/" annotation.
constexpr std::string_view exchange_prefix = "amqp.eventd.dev/";

constexpr auto ignored_arguments_key = "exchange.eventd.dev/ignored-arguments";

exchange_spec exchange_in(strict_reader& own, std::string_view object_name) {
  auto flag = [&](std::string_view name, const char* absent) {
    auto text = own.string(exchange_key(name)).value_or(absent);
    if (text != "true" && text != "false")
      own.refuse(exchange_key(name), "must be true or false");
    return text == "true";
  };
  exchange_spec made;
  made.is_delayed = own.string(exchange_key("type")) == delayed_exchange_type;
  auto type_key = exchange_key(made.is_delayed ? "delayed-type" : "type");
  const auto* type
    = std::ranges::find(exchange_types, own.string(type_key).value_or(""));
  made.type = static_cast<exchange_type>(type - exchange_types.begin());
  made.name = read_short_string(own, exchange_key("name"))
                .value_or(std::string{object_name});
  if (made.name.empty())
    own.refuse(exchange_key("name"), "must not be empty");
  if (auto name = object_name_for(made.name); name != object_name)
    own.refuse(invalid_field("metadata.name",
                             "must be " + name + " for this exchange's name"));
  made.is_durable = flag("durable", "true");
  made.auto_deletes = flag("auto-delete", "false");
  made.is_internal = flag("internal", "false");
  made.owns_channel = flag("owns-channel", "false");
  auto copies = own.string(copies_key).value_or("if-room");
  made.keeps_no_copies = copies == "none";
  if (!made.keeps_no_copies && copies != "if-room")
    own.refuse(copies_key, "must be if-room or none");
  made.alternate = read_short_string(own, exchange_key("alternate-exchange"));
  auto key = exchange_key("bindings");
  auto list = parse_json(own.string(key).value_or("[]"));
  if (!list || !list->is_array())
    own.refuse(key, "must be a list in JSON");
  else if (auto all = read_bindings(list->get_array(), own.path_of(key)))
    made.bindings = std::move(*all);
  else
    own.refuse(all.error());
  own.done();
  // Last, so that a key with a typing error is named first.
  if (type == exchange_types.end())
    own.refuse(type_key, made.is_delayed
                           ? "must be direct, fanout, topic or headers"
                           : "must be direct, fanout, topic, headers or "
                             "x-delayed-message");
  return made;
}

} // namespace

std::string exchange_key(std::string_view name) {
  return std::string{exchange_prefix}.append(name);
}

size_t count_retention_limits(const json::object& document) {
  return std::ranges::count_if(
    object_at(document, "metadata.annotations"),
    [](const auto& x) { return x.key().starts_with("eventd.dev/retention-"); });
}

void add_exchange_retention(const json::object& document,
                            channel_manifest& log) {
  auto& settings = log.settings;
  settings.keep_from = log_offset{0};
  auto copies = annotation_of(document, copies_key);
  auto is_declared
    = annotation_of(document, exchange_key("owns-channel")) == "true";
  auto limits = count_retention_limits(document);
  // Before 0.7.0, a declare wrote the default as an annotation.
  auto has_old_default = is_declared && limits == 1
                         && settings.retention_bytes == durable_exchange_bytes;
  settings.is_size_default = settings.is_size_default || has_old_default;
  if (copies == "none")
    settings.copies = copy_policy::none;
  else if (copies.empty() ? has_old_default : limits == 0)
    settings.copies = copy_policy::if_room;
  if (is_declared && !copies.empty() && !log.in_memory
      && annotation_of(document, "eventd.dev/retention-bytes").empty())
    settings.retention_bytes = durable_exchange_bytes;
}

bool is_exchange_key(std::string_view key) {
  return key.starts_with(exchange_prefix) || key == copies_key
         || key == ignored_arguments_key;
}

bool may_be_exchange(const stored_object& x) {
  return x.kind == &channel_kind && x.text
         && x.document().find(exchange_prefix) != std::string::npos;
}

result<std::optional<exchange_spec>>
read_exchange(const json::object& document) {
  json::object annotations;
  for (const auto& [key, x] : object_at(document, "metadata.annotations"))
    if (key.starts_with(exchange_prefix))
      annotations[key] = x;
  if (annotations.empty())
    return std::nullopt;
  if (auto copies = annotation_of(document, copies_key); !copies.empty())
    annotations[copies_key] = copies;
  std::optional<failure> problem;
  strict_reader own{annotations, "metadata.annotations", problem};
  auto log = read_channel(document);
  if (kind_of_manifest(string_at(document, "apiVersion"),
                       string_at(document, "kind"))
      != &channel_kind)
    own.refuse(exchange_key("type"), "only a Channel can be an exchange");
  else if (log && log->engine != engine_kind::none)
    own.refuse(exchange_key("type"),
               "a Channel in an engine cannot be an exchange");
  auto made = exchange_in(own, string_at(document, "metadata.name"));
  if (problem)
    return *problem;
  made.is_protected = is_protected(document);
  if (auto text = annotation_of(document, ignored_arguments_key); !text.empty())
    if (auto arguments = parse_document(text))
      made.ignored_arguments = std::move(*arguments);
  return std::optional{std::move(made)};
}

json::object exchange_annotations(const exchange_spec* given) {
  auto x = given ? *given : exchange_spec{};
  json::object made;
  auto put = [&](std::string_view name, bool is_needed, std::string_view text) {
    auto& place = made[exchange_key(name)];
    if (given && is_needed)
      place = text;
  };
  auto type = exchange_types.at(static_cast<size_t>(x.type));
  put("type", true, x.is_delayed ? delayed_exchange_type : type);
  put("delayed-type", x.is_delayed, type);
  put("name", object_name_for(x.name) != x.name, to_stored(x.name));
  put("durable", !x.is_durable, "false");
  put("auto-delete", x.auto_deletes, "true");
  put("internal", x.is_internal, "true");
  put("owns-channel", x.owns_channel, "true");
  if (!given) // Otherwise it stays as it is.
    made[copies_key] = nullptr;
  made[ignored_arguments_key] = nullptr;
  if (!x.ignored_arguments.empty())
    made[ignored_arguments_key] = json::serialize(x.ignored_arguments);
  put("alternate-exchange", x.alternate.has_value(),
      to_stored(x.alternate.value_or("")));
  put("bindings", !x.bindings.empty(),
      json::serialize(bindings_to_json(x.bindings)));
  return made;
}

std::optional<exchange_spec> built_in_exchange(std::string_view name) {
  if (!name.starts_with("amq."))
    return {};
  const auto* type = std::ranges::find(
    exchange_types, name == "amq.match" ? "headers" : name.substr(4));
  if (type == exchange_types.end())
    return {};
  exchange_spec made;
  made.name = name;
  made.type = static_cast<exchange_type>(type - exchange_types.begin());
  return made;
}

} // namespace eventd::actors
