// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/base/protocol/groups.hpp"

/// How jobs are matched with members that take only some names, as Rancher's
/// clients do. Pure.
namespace eventd::actors {

struct job_label {
  std::string name = {};     ///< Empty: every member takes it.
  std::string resource = {}; ///< "host/1h1"; empty: it names none.
};

/// Returns the type as the name, and the subject as the resource.
job_label label_of(const event_view& event);

/// Reads `name`, `resourceType` and `resourceId`, if the body is a JSON object.
job_label label_of(const call_body& body);

/// In the pattern, `*` stands for any text.
bool fits_pattern(std::string_view text, std::string_view pattern);

bool takes_name(const group_member& member, std::string_view name);

} // namespace eventd::actors
