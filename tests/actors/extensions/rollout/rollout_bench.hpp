// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/extensions/rollout/derived_objects.hpp"
#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

/// An empty reason means that it is ready.
inline pod_state pod_of_revision(uint64_t revision,
                                 const std::string& reason = "",
                                 trial_state trial = trial_state::passed) {
  pod_state made;
  made.name = "shop-x";
  made.revision = revision;
  made.is_ready = reason.empty();
  made.phase = made.is_ready ? pod_phase::running : pod_phase::waiting;
  made.reason = reason;
  made.trial = trial;
  return made;
}

/// Stores the workload `prod/shop` and its derived objects, as the leader does.
struct rollout_bench {
  history past() const { return {*kind, stored, {table, allowed, services}}; }

  void write_template(const json::value& pod,
                      template_author by = template_author::allowed) {
    auto made
      = stored.empty() ? tests::object_of(*kind, R"("spec": {})") : stored;
    made["metadata"].get_object()["uid"] = "u";
    made["spec"].get_object()["template"] = pod;
    note_template(*kind, made, stored.empty() ? nullptr : &stored, by,
                  past().in);
    stored = made;
    settle();
  }

  void write(const std::string& program,
             template_author by = template_author::allowed,
             const std::string& more = "") {
    write_template(tests::document(tests::template_with(
                     R"("name": "c", "command": [")" + program + "\"]" + more)),
                   by);
  }

  void write_and_prove(const std::string& program) {
    write(program);
    settle({pod_of_revision(revision_of(stored))});
  }

  void route(const std::string& traffic) {
    stored["spec"].get_object()["traffic"] = parse_json(traffic).value();
  }

  /// Returns the status and the reason of one condition.
  std::string settle(const std::vector<pod_state>& pods = {},
                     const char* type = "Ready") {
    auto before = past();
    advance(before, pods, now_ms);
    if (stores_objects)
      objects = derived_objects({before, pods}, now_ms);
    for (const auto& [key, x] : objects)
      table.put(key, std::make_shared<std::string>(json::serialize(x)),
                ++version);
    auto after = past();
    advance(after, pods, now_ms);
    status_frame in{*kind, object_at(stored, "status"), 1, now_ms};
    auto status = kind == &deployment_kind
                    ? deployment_status(in, {after, pods, problem})
                    : knative_service_status(in, {after, pods, problem});
    stored["status"] = status;
    for (const auto& key : table.owned_by("u"))
      if (!objects.contains(key))
        table.remove(key, ++version);
    const auto& found = stored_condition(status, type);
    return std::string{string_at(found, "status")} + ' '
           + std::string{string_at(found, "reason")};
  }

  /// Returns the program that would start, or the reason why none does.
  std::string start() const {
    auto now = past();
    auto spec = now.startable(now.present());
    return spec ? spec->program.command.at(0) : spec.error().reason;
  }

  /// Returns "1:90 2:10 ".
  std::string shares() const {
    std::string made;
    for (const auto& x : past().traffic)
      made
        += std::to_string(x.revision) + ':' + std::to_string(x.percent) + ' ';
    return made;
  }

  const json::object& object_of(uint64_t number) const {
    return objects.at(
      kind_of_revisions(*kind)->key("prod", past().find(number)->name));
  }

  const resource_kind* kind = &knative_service_kind;
  workload_policy allowed{{"/opt"}, false, {}};
  service_map services;
  object_table table;
  json::object stored;
  std::map<std::string, json::object> objects;
  bool stores_objects = true;
  std::string problem;
  uint64_t version = 0;
  int64_t now_ms = 1'000;
};

} // namespace eventd::actors
