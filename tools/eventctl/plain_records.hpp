// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/client/cloudevent.hpp"

/// Makes events of records that are only data. Pure; any thread.
namespace eventd::eventctl {

/// Says how each record gets its attributes. A field is the name of a member or
/// column, or a path such as "customer.id".
struct event_recipe {
  tools::event_fields common; ///< An empty id is random, and an empty source
                              ///< is the default.
  std::string id_field = {};
  std::string type_field = {};
  std::string subject_field = {};
  /// The name of each extension, and its field.
  std::vector<std::pair<std::string, std::string>> extension_fields = {};
};

inline constexpr std::string_view default_source = "/eventctl";

/// Returns "a, b" for a JSON object with these members, of a bounded length.
std::string field_names(std::string_view object);

/// Whether a JSON object names a version of CloudEvents.
bool is_cloud_event(std::string_view object);

/// Returns the event whose data is this JSON object.
/// @errors `ec::invalid_event`: a field is missing or cannot be an attribute,
///   or there is no type
result<tools::event_fields> event_for(std::string_view object,
                                      const event_recipe& recipe);

/// Reads the NAME=VALUE of each --extension or --extension-field.
/// @errors `ec::invalid_config`
result<std::vector<std::pair<std::string, std::string>>>
parse_extensions(const std::vector<std::string>& typed, const char* flag);

} // namespace eventd::eventctl
