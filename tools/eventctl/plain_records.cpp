// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/plain_records.hpp"

#include <algorithm>

#include "actors/base/text/utf8.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/address.hpp"
#include "tools/client/event_text.hpp"
#include "tools/eventctl/shorthand.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

/// Returns the text of a field, which is empty for null. A number keeps its
/// digits.
result<std::string> field_text(std::string_view object,
                               const std::string& field) {
  auto parent = object;
  std::string_view name = field;
  // The name of a column may have a dot of its own.
  while (raw_at(parent, name).empty() && name.find('.') != name.npos)
    parent = raw_at(parent, take_word(name, '.'));
  auto raw = raw_at(parent, name);
  if (raw.empty())
    return failure{ec::invalid_event,
                   "there is no field '" + field
                     + "', but only: " + field_names(object)};
  if (raw == "null")
    return std::string{};
  auto text = string_at(parent, name);
  if (raw.front() == '{' || raw.front() == '[' || !actors::is_utf8(text)
      || !actors::is_clean_string(text))
    return failure{ec::invalid_event,
                   "the field '" + field
                     + "' must be a number or a text without line breaks"};
  return text;
}

result<std::string> required_text(std::string_view object,
                                  const std::string& field) {
  auto text = EVENTD_TRY(field_text(object, field));
  if (text.empty())
    return failure{ec::invalid_event, "the field '" + field + "' is empty"};
  return text;
}

} // namespace

std::string field_names(std::string_view object) {
  constexpr size_t names_bytes_max = 200;
  std::string names;
  if (auto members = tools::members_of(object))
    for (const auto& member : *members)
      names.append(names.empty() ? "" : ", ").append(member.key);
  return actors::start_and_end(names, names_bytes_max);
}

bool is_cloud_event(std::string_view object) {
  auto members = tools::members_of(object);
  return members && std::ranges::any_of(*members, [](const auto& member) {
           return member.key == "specversion"
                  || member.key == "cloudEventsVersion";
         });
}

result<tools::event_fields> event_for(std::string_view object,
                                      const event_recipe& recipe) {
  auto event = recipe.common;
  if (!recipe.type_field.empty())
    event.type = EVENTD_TRY(required_text(object, recipe.type_field));
  if (event.type.empty())
    return failure{ec::invalid_event,
                   "'specversion' is missing, so this is not a CloudEvent; to "
                   "publish plain data, give --type or --type-field"};
  event.id = recipe.id_field.empty()
               ? tools::random_id()
               : EVENTD_TRY(required_text(object, recipe.id_field));
  // Order 1 and customer 1 must not count as duplicates of each other.
  if (event.source.empty())
    event.source
      = std::string{default_source}
        + (recipe.id_field.empty() ? ""
                                   : '/' + tools::percent_encoded(event.type));
  if (!recipe.subject_field.empty())
    event.subject = EVENTD_TRY(field_text(object, recipe.subject_field));
  for (const auto& [name, field] : recipe.extension_fields)
    if (auto value = EVENTD_TRY(field_text(object, field)); !value.empty())
      event.extensions.emplace_back(name, std::move(value));
  event.content_type = "application/json";
  event.data = object;
  return event;
}

result<std::vector<std::pair<std::string, std::string>>>
parse_extensions(const std::vector<std::string>& typed, const char* flag) {
  auto refuse = [flag](const std::string& why) {
    return failure{ec::invalid_config, why, flag};
  };
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& text : typed) {
    auto pair = parse_pair(text);
    if (!pair)
      return refuse(pair.error().detail);
    const auto& name = pair->first;
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789")
        != name.npos)
      return refuse("'" + name
                    + "' may have only lower-case letters and digits");
    for (const auto* own : {"id", "source", "type", "subject", "data",
                            "specversion", "datacontenttype"})
      if (name == own)
        return refuse("'" + name + "' is not an extension");
    if (std::ranges::count(all, name, [](auto& x) { return x.first; }) > 0)
      return refuse(name + " is set twice");
    all.push_back(std::move(*pair));
  }
  return all;
}

} // namespace eventd::eventctl
