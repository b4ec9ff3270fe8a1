// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/description.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/object/metadata.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// kubectl keeps the last manifest here, with the values of a Secret.
constexpr auto last_applied
  = "kubectl.kubernetes.io/last-applied-configuration";

std::string indented(std::string_view text) {
  std::string out;
  while (!text.empty())
    out.append("  ").append(take_word(text, '\n')).append("\n");
  return out;
}

/// "roleRef" as "RoleRef".
std::string title_of(std::string_view key) {
  std::string out{key};
  if (!out.empty())
    out.front() = ascii::upper(out.front());
  return out;
}

void add_section(std::string& out, const std::string& title,
                 const json::value& x) {
  auto empty = x.is_null() || (x.is_object() && x.get_object().empty())
               || (x.is_array() && x.get_array().empty());
  if (!empty)
    out += title
           + (x.is_structured() ? ":\n" + indented(to_readable_yaml(x))
                                : ": " + to_readable_yaml(x));
}

/// The object at a path without one of its members.
json::value without(const json::value* from, std::string_view key) {
  if (from == nullptr || !from->is_object())
    return nullptr;
  auto rest = from->get_object();
  rest.stable_erase(key);
  // Braces would make an array of it.
  return json::value(std::move(rest));
}

/// How long the values of a Secret are, in place of the values.
json::value sizes_of(const json::value& secret) {
  json::object out;
  if (auto values = secret.if_object())
    for (auto& x : *values) {
      auto text = x.value().is_string()
                    ? std::string_view{x.value().get_string()}
                    : std::string_view{};
      auto bytes = text.size() / 4 * 3;
      for (; text.ends_with('='); text.remove_suffix(1))
        --bytes;
      out[x.key()] = "(" + std::to_string(bytes) + " bytes)";
    }
  return json::value(std::move(out));
}

/// What makes the kind what it is: spec, data, rules and so on.
void add_own_fields(std::string& out, const json::value& object) {
  auto is_secret = text_at(object, {"kind"}) == "Secret"
                   && text_at(object, {"apiVersion"}) == "v1";
  for (auto& x : object.as_object()) {
    auto is_known = x.key() == "apiVersion" || x.key() == "kind"
                    || x.key() == "metadata" || x.key() == "status";
    auto is_hidden = is_secret && x.value().is_object();
    if (!is_known && x.key() != "passwordHash")
      add_section(out, title_of(x.key()),
                  is_hidden ? sizes_of(x.value()) : x.value());
  }
}

/// Age of a time in RFC 3339, or empty.
std::string age_since(const std::string& time, int64_t now_ms) {
  auto then = parse_rfc3339(time);
  return then ? short_age(now_ms - *then) : "";
}

void add_conditions(std::string& out, const json::value& object, bool colors,
                    int64_t now_ms) {
  const auto& conditions = array_at(object, {"status", "conditions"});
  if (conditions.empty())
    return;
  std::vector<table_row> rows{{"OK", "TYPE", "SINCE", "REASON", "MESSAGE"}};
  for (auto& x : conditions) {
    auto since = age_since(text_at(x, {"lastTransitionTime"}), now_ms);
    rows.push_back({text_at(x, {"status"}), text_at(x, {"type"}),
                    since.empty() ? "<unknown>" : since, text_at(x, {"reason"}),
                    text_at(x, {"message"})});
  }
  out += "Conditions:\n" + indented(to_text(rows, colors));
}

/// When an Event happened last. The newer API of Kubernetes has `eventTime`.
std::string time_of(const json::value& event) {
  for (auto key : {"lastTimestamp", "eventTime", "firstTimestamp"})
    if (auto found = text_at(event, {key}); !found.empty())
      return found;
  return text_at(event, {"metadata", "creationTimestamp"});
}

void add_events(std::string& out, const json::value& events, int64_t now_ms) {
  auto items = find_at(events, {"items"});
  if (items == nullptr || !items->is_array())
    return;
  std::vector<const json::value*> all;
  for (auto& x : items->get_array())
    all.push_back(&x);
  std::ranges::stable_sort(all, {}, [](auto* x) { return time_of(*x); });
  std::vector<table_row> rows{{"TYPE", "REASON", "AGE", "FROM", "MESSAGE"}};
  for (auto* x : all) {
    auto count = text_at(*x, {"count"});
    auto often = count.empty() || count == "0" || count == "1";
    rows.push_back(
      {text_at(*x, {"type"}), text_at(*x, {"reason"}),
       age_since(time_of(*x), now_ms) + (often ? "" : " (x" + count + ")"),
       text_at(*x, {"source", "component"}), text_at(*x, {"message"})});
  }
  out += all.empty() ? "Events: none\n"
                     : "Events:\n" + indented(to_text(rows, false));
}

/// "Sequence/orders, …" of the objects that own this one.
std::string owners_of(const json::value& object) {
  std::string out;
  for (auto& x : array_at(object, {"metadata", "ownerReferences"}))
    out += (out.empty() ? "" : ", ") + text_at(x, {"kind"}) + "/"
           + text_at(x, {"name"});
  return out;
}

std::string storage_in_words(const json::value& object,
                             const std::string& storage) {
  if (storage == "memory")
    return "in memory only; the events are lost when their node stops";
  if (storage != "disk")
    return "in the engine " + storage;
  auto is_misnamed = text_at(object, {"kind"}) == "InMemoryChannel"
                     || text_at(object, {"spec", "channelTemplate", "kind"})
                          == "InMemoryChannel";
  return std::string{"on disk, synced before each answer"}
         + (is_misnamed ? " (InMemoryChannel is only Knative's name)" : "");
}

} // namespace

std::string description_of(const json::value& object, const json::value& events,
                           int64_t now_ms, bool colors) {
  std::vector<table_row> facts;
  auto add = [&](const char* title, std::string text) {
    if (!text.empty())
      facts.push_back({title, std::move(text)});
  };
  add("Name:", text_at(object, {"metadata", "name"}));
  add("AMQP name:", amqp_name_of(object));
  add("Namespace:", text_at(object, {"metadata", "namespace"}));
  add("Kind:", text_at(object, {"kind"}));
  add("API version:", text_at(object, {"apiVersion"}));
  add("Owner:", owners_of(object));
  add("Generation:", text_at(object, {"metadata", "generation"}));
  add("Age:", age_of(object, now_ms));
  add("Deleted since:",
      age_since(text_at(object, {"metadata", "deletionTimestamp"}), now_ms));
  if (auto log = log_facts_of(object); !log.storage.empty()) {
    add("Storage:", storage_in_words(object, log.storage));
    add("Retention:", log.retention);
    add("Stored:", log.events.empty()
                     ? ""
                     : log.events + " event(s)" + (log.size.empty() ? "" : ", ")
                         + log.size);
  }
  auto out = to_text(facts, false);
  if (auto x = find_at(object, {"metadata", "labels"}))
    add_section(out, "Labels", *x);
  auto annotations
    = without(find_at(object, {"metadata", "annotations"}), last_applied);
  add_section(
    out, "Annotations",
    without(&annotations, actors::applied_fields_key));
  add_own_fields(out, object);
  add_section(out, "Status",
              without(find_at(object, {"status"}), "conditions"));
  add_conditions(out, object, colors, now_ms);
  add_events(out, events, now_ms);
  return out;
}

} // namespace eventd::eventctl
