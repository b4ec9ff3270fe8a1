// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/flow_state.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view start_key = "eventd.dev/start";

bool is_part_of(const json::object& flow, const json::object& x) {
  return string_at(controller_of(x), "uid") == string_at(flow, "metadata.uid");
}

std::string title_of(const flow_part& part) {
  return std::string{part.kind->name} + " '" + part.name + "'";
}

/// Keeps the annotations of users, a pause, the start, a protection and a long
/// retention. Other options are removed: one that names a Secret would send it
/// to whatever address somebody writes into the flow.
json::object annotations_for(const flow_part& part, const json::object& old) {
  auto made = part.options;
  for (const auto& x : object_at(old, "metadata.annotations")) {
    std::string_view key = x.key();
    if (!key.starts_with("eventd.dev/") || key == "eventd.dev/paused"
        || key == start_key)
      made[key] = x.value();
  }
  if (!part.kind->read_log)
    return made;
  json::object wanted;
  set_annotations(wanted, made);
  for (const auto& [key, value] : omitted_safeguards(*part.kind, old, wanted))
    made[key] = value;
  return made;
}

/// A flow takes events before its Subscriptions run, so none may begin at the
/// end of its Channel.
std::string_view start_of_part(const json::object& flow,
                               const flow_part& part) {
  auto start = string_at(flow, "status.eventd.starts." + part.name);
  return start.empty() ? "earliest" : start;
}

/// The start of a fork is stored with the change that adds it, so it is the
/// same after a crash or a repair.
json::object starts_of(const status_frame& in,
                       const std::vector<flow_part>& parts) {
  const auto& known = object_at(in.old_status, "eventd.starts");
  json::object made;
  for (const auto& part : parts) {
    if (const auto* x = known.if_contains(part.name))
      made[part.name] = *x;
    else if (part.is_fork)
      made[part.name] = known.empty() ? "earliest" : to_rfc3339(in.now_ms);
  }
  return made;
}

condition stored_readiness(const json::object& document) {
  const auto& x = ready_in(object_at(document, "status"));
  return {"Ready", status_in(x), std::string{string_at(x, "reason")},
          std::string{string_at(x, "message")}};
}

/// Returns the object in a slot, and creates it if it is missing.
json::object& slot_in(json::object& status, const status_slot& slot) {
  auto* at = &status;
  if (!slot.list.empty()) {
    auto& x = status[slot.list];
    auto& list = x.is_array() ? x.get_array() : x.emplace_array();
    list.resize(std::max(list.size(), slot.index + 1));
    at = &ensure_object(list[slot.index]);
  }
  return slot.member.empty() ? *at : ensure_object((*at)[slot.member]);
}

json::object part_status(const flow_part& part, std::string_view space,
                         const condition& ready, const json::object& old,
                         int64_t now_ms) {
  json::object before;
  before["conditions"].emplace_array().push_back(object_at(old, "ready"));
  json::object made;
  made[part.kind->singular()] = {{"apiVersion", part.kind->api_version()},
                                 {"kind", part.kind->name},
                                 {"namespace", space},
                                 {"name", part.name}};
  made["ready"] = write_conditions({ready}, before, now_ms).front();
  return made;
}

condition worst_of(const std::vector<condition>& all, const char* type,
                   const char* reason) {
  auto made = ready_of(all);
  made.type = type;
  if (made.status != condition_status::yes)
    made.reason = reason;
  return made;
}

/// Returns the names of the spare Subscriptions.
json::array draining_names(const object_table& table, const resource_kind& kind,
                           const json::object& flow) {
  json::array names;
  for (const auto& key : spare_parts(table, kind, flow))
    if (const auto& part = *table.find(key)->object;
        part.kind->read_subscription)
      names.emplace_back(part.name());
  return names;
}

} // namespace

part_state state_of_part(const object_table& table, const json::object& flow,
                         const flow_part& part) {
  auto waits = [](part_phase phase, const char* reason, const char* message) {
    return part_state{phase,
                      {"Ready", condition_status::unknown, reason, message}};
  };
  auto space = string_at(flow, "metadata.namespace");
  const auto* row = table.find(part.kind->key(space, part.name));
  // A Channel would share the log of an InMemoryChannel of its name.
  if (!row && (!part.kind->read_log || !table.find_log(space, part.name)))
    return waits(part_phase::due, "Creating", "it does not exist yet");
  if (row && row->deleting)
    return waits(part_phase::leaving, "Deleting", "it is being deleted");
  auto stored = parse_document(row ? row->object->document() : "{}");
  if (!stored || !is_part_of(flow, *stored))
    return {part_phase::taken,
            {"Ready", condition_status::no, "NameTaken",
             "an object that this flow does not own has that name; delete it, "
             "or give the flow another name"}};
  // The spec of a Channel cannot be changed, so it keeps its first template.
  if ((!part.kind->read_log && object_at(*stored, "spec") != part.spec)
      || object_at(*stored, "metadata.annotations")
           != annotations_for(part, *stored))
    return waits(part_phase::due, "Updating", "it is not up to date yet");
  return {part_phase::done, stored_readiness(*stored)};
}

result<edit> plan_part(const json::object& flow, const flow_part& part,
                       const stored_document& current, std::string_view uid,
                       int64_t now_ms) {
  const auto* old = current.document;
  if (old && !is_part_of(flow, *old))
    return failure{ec::conflict, title_of(part) + " has another owner"};
  auto made = old ? *old : controlled_by(flow);
  auto annotations = annotations_for(part, made);
  if (!old && part.kind->read_subscription)
    annotations[start_key] = start_of_part(flow, part);
  made["metadata"].get_object()["annotations"] = std::move(annotations);
  if (!old || !part.kind->read_log)
    made["spec"] = part.spec;
  object_request request;
  request.verb = old ? object_verb::replace : object_verb::create;
  request.namespace_name = string_at(flow, "metadata.namespace");
  request.name = part.name;
  request.body = json::serialize(made);
  return plan(*part.kind, request, current, uid, now_ms);
}

std::vector<std::string> spare_parts(const object_table& table,
                                     const resource_kind& kind,
                                     const json::object& flow) {
  auto space = string_at(flow, "metadata.namespace");
  std::set<std::string> needed;
  std::set<std::string> stems;
  for (const auto& part : kind.read_flow(flow)) {
    needed.insert(part.kind->key(space, part.name));
    stems.insert(part.kind->key(space, stem_of_parts(flow)));
  }
  // Users can make the flow the owner of their own objects, too.
  auto keys = table.owned_by(string_at(flow, "metadata.uid"));
  std::erase_if(keys, [&](const std::string& key) {
    const auto* row = table.find_live(key);
    auto begins = [&](const auto& stem) { return key.starts_with(stem); };
    if (!row || needed.contains(key) || std::ranges::none_of(stems, begins))
      return true;
    auto stored = parse_document(row->object->document());
    return !stored || !is_part_of(flow, *stored);
  });
  return keys;
}

json::object flow_status(const status_frame& in, const object_table& table,
                         const json::object& flow, const std::string& problem,
                         const std::optional<condition>& further) {
  auto space = string_at(flow, "metadata.namespace");
  auto entry = in.kind.run_name(string_at(flow, "metadata.name"));
  auto parts = in.kind.read_flow(flow);
  auto old = in.old_status;
  computed_status made;
  std::vector<condition> channels;
  std::vector<condition> subscriptions;
  condition addressable;
  for (const auto& part : parts) {
    auto [phase, ready] = state_of_part(table, flow, part);
    auto is_updating = ready.reason == "Updating";
    if (phase == part_phase::due && !problem.empty())
      ready = {"Ready", condition_status::no, "WriteFailed", problem};
    slot_in(made.status, part.slot)
      = part_status(part, space, ready, slot_in(old, part.slot), in.now_ms);
    ready.message = part.field + ": " + title_of(part) + ": " + ready.message;
    auto is_log = part.kind->read_log != nullptr;
    (is_log ? channels : subscriptions).push_back(ready);
    // The Channel still takes events while its options are being changed.
    if (is_updating)
      ready.status = condition_status::yes;
    if (is_log && part.name == entry)
      addressable = worst_of({ready}, "Addressable", "EmptyAddress");
  }
  if (auto starts = starts_of(in, parts); !starts.empty())
    made.status["eventd"].emplace_object()["starts"] = std::move(starts);
  for (auto key : {branch_numbers_key, step_numbers_key})
    if (const auto* numbers = object_at(flow, "status.eventd").if_contains(key))
      ensure_object(made.status["eventd"])[key] = *numbers;
  if (auto names = draining_names(table, in.kind, flow); !names.empty())
    ensure_object(made.status["eventd"])["draining"] = std::move(names);
  if (is_true_at(flow, by_administrator))
    ensure_object(made.status["eventd"])["byAdministrator"] = true;
  made.conditions
    = {worst_of(channels, "ChannelsReady", "ChannelsNotReady"),
       worst_of(subscriptions, "SubscriptionsReady", "SubscriptionsNotReady"),
       addressable,
       {"EventPoliciesReady", condition_status::yes}};
  if (further)
    made.conditions.insert(made.conditions.begin(), *further);
  std::optional<resolution> address;
  if (addressable.status == condition_status::yes)
    address = resolution{channel_url(space, entry)};
  return status_of(in, std::move(made), address);
}

} // namespace eventd::actors
