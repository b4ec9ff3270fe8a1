// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/change_log.hpp"

#include "actors/base/text/debug_log.hpp"
#include "actors/control/controller/binding_editor.hpp"
#include "actors/kind/status.hpp"

namespace eventd::actors {

std::string_view verb_for_log(const object_request& request) {
  if (binding_editor::is_binding(request))
    return "change a binding of";
  return request.verb == object_verb::create    ? "create"
         : request.verb == object_verb::replace ? "replace"
         : request.verb == object_verb::patch   ? "patch"
                                                : "delete";
}

void log_object_change(std::string_view verb, std::string_view key,
                       const result<void>& done) {
  EVENTD_DEBUG("{} {}: {}", verb, key,
               done ? "stored" : loggable(done.error(), true));
}

void log_ready_change(const stored_object* before, const stored_object& now) {
  if (!is_logged(verbosity::debug))
    return;
  auto ready_of = [](const stored_object* object) {
    auto document = parse_document(object ? object->document() : "{}");
    auto ready
      = document ? ready_in(object_at(*document, "status")) : json::object{};
    auto reason = string_at(ready, "reason");
    return fmt::format("{}{}{}", string_at(ready, "status"),
                       reason.empty() ? "" : ": ", reason);
  };
  if (auto ready = ready_of(&now); ready != ready_of(before))
    EVENTD_DEBUG("{}: Ready is {}", now.key, ready);
}

} // namespace eventd::actors
