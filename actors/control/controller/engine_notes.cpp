// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/engine_notes.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/control/runner/engine_window.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/status.hpp"

namespace eventd::actors {

void note_topic_author(const object_table& table, const pending_change& change,
                       json::object& document) {
  if (!change.kind->read_log && !change.kind->read_flow)
    return;
  auto names_in = [](const json::object& x) {
    return json::array{
      annotation_of(x, "kafka.eventing.knative.dev/external.topic"),
      object_at(x, "spec.stream"), object_at(x, "spec.channelTemplate")};
  };
  auto old = document_in(table.find(change.key));
  if (old && names_in(*old) == names_in(document))
    return;
  // The stored topic may be one that somebody else has named before.
  auto is_pending = find_path(document, "status.eventd.topic")
                    && !is_true_at(document, "status.eventd.opened");
  auto has_engine = change.kind->read_flow
                      ? has_engine_template(document)
                      : !old || !find_path(document, "status.eventd.id")
                          || find_path(document, "status.eventd.engine");
  set_by_administrator(document, change.request.is_by_administrator
                                   && has_engine && !is_pending);
}

void warn_of_engine(object_response& response) {
  auto document = parse_document(response.body);
  if (!document)
    return;
  const auto& status = object_at(*document, "status");
  if (const auto& x = stored_condition(status, engine_settings); !x.empty())
    response.warnings.emplace_back(string_at(x, "message"));
  if (string_at(stored_condition(status, engine_ready), "status") == "Unknown")
    response.warnings.emplace_back(
      "it is not ready, because its engine has not "
      "answered yet; see its conditions");
}

void warn_of_retries(const object_table& table, const resource_kind& kind,
                     object_response& response) {
  if (auto document = parse_document(response.body))
    if (auto why = warning_of_retries(table, kind, *document); !why.empty())
      response.warnings.push_back(std::move(why));
}

} // namespace eventd::actors
