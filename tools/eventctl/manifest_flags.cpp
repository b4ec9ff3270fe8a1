// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/manifest_flags.hpp"

#include <utility>

#include "storage/model/try.hpp"
#include "tools/eventctl/shorthand.hpp"
#include <algorithm>

namespace eventd::eventctl {

namespace json = boost::json;

namespace {

json::object& object_in(json::value& field) {
  return field.is_object() ? field.get_object() : field.emplace_object();
}

/// As a merge patch (RFC 7386), but it adds the new elements of a list.
void merge_into(json::object& stored, const json::object& changes) {
  for (const auto& [key, value] : changes) {
    if (value.is_null()) {
      stored.stable_erase(key);
    } else if (value.is_object()) {
      merge_into(object_in(stored[key]), value.get_object());
    } else if (auto* list = stored[key].if_array(); list && value.is_array()) {
      for (const auto& element : value.get_array())
        if (std::ranges::count(*list, element) == 0)
          list->push_back(element);
    } else {
      stored[key] = value;
    }
  }
}

} // namespace

void erase_field(json::object& from, std::span<const std::string> field) {
  auto* member = from.if_contains(field.front());
  auto* inner = member != nullptr ? member->if_object() : nullptr;
  if (field.size() > 1 && inner != nullptr)
    erase_field(*inner, field.subspan(1));
  if (field.size() == 1
      || (inner != nullptr && inner->empty() && field.front() != "spec"))
    from.stable_erase(field.front());
}

manifest_flags::flag& manifest_flags::add_flag(const std::string& names,
                                               path field) {
  auto name = names.substr(names.find("--"));
  flags_.push_back({name.substr(0, name.find(',')), std::move(field), names});
  return flags_.back();
}

tools::option manifest_flags::add(const std::string& names, path field,
                                  const std::string& about, reader read) {
  auto& x = add_flag(names, std::move(field));
  x.read = std::move(read);
  return command_.add_option(names, &x.value, about).not_empty();
}

void manifest_flags::add_list(const std::string& names, path field,
                              const std::string& about, collector collect) {
  auto& added = add_flag(names, std::move(field));
  added.collect = std::move(collect);
  command_.add_option(names, &added.values, about).one_at_a_time();
}

void manifest_flags::add_pairs(const std::string& names, path field,
                               const std::string& about) {
  add_list(names, std::move(field), "KEY=VALUE: " + about,
           [](const std::string& text, json::value& members) -> result<void> {
             if (auto key = removed_key(text)) {
               object_in(members)[*key] = nullptr;
               return {};
             }
             auto [key, value] = EVENTD_TRY(parse_pair(text));
             if (!object_in(members).emplace(key, value).second)
               return failure{ec::invalid_config, key + " is set twice"};
             return {};
           });
}

result<void> manifest_flags::set(const flag& x, json::object& manifest,
                                 bool may_remove) {
  auto* at = &manifest[x.field.front()];
  for (size_t i = 1; i < x.field.size(); ++i)
    at = &object_in(*at)[x.field[i]];
  for (const auto& text : x.values)
    EVENTD_TRY(x.collect(text, *at));
  if (!may_remove && at->is_object())
    for (const auto& member : at->get_object())
      if (member.value().is_null())
        return failure{ec::invalid_config,
                       "write KEY=VALUE; KEY- is only for an update"};
  if (x.value.empty())
    return {};
  auto value = EVENTD_TRY(x.read ? x.read(x.value) : json::value(x.value));
  *at = std::move(value);
  return {};
}

bool manifest_flags::has_any() const {
  return std::ranges::any_of(flags_, [](const flag& each) {
    return !each.value.empty() || !each.values.empty();
  });
}

void manifest_flags::update(json::object& stored,
                            const json::object& filled) const {
  for (const auto& given : flags_)
    if (!given.value.empty())
      erase_field(stored, given.field);
  merge_into(stored, filled);
}

result<void> manifest_flags::unset(std::string_view name,
                                   json::object& stored) const {
  auto wanted = (name.starts_with("--") ? "" : "--") + std::string{name} + ',';
  auto found = std::ranges::find_if(flags_, [&](const flag& each) {
    return (each.all_names + ',').find(wanted) != std::string::npos;
  });
  if (found == flags_.end())
    return failure{ec::invalid_config,
                   "'" + std::string{name} + "' is no flag of this command",
                   "--unset"};
  // These fields also hold what other flags and other people have set.
  if (found->collect && found->field.front() != "spec")
    return failure{ec::invalid_config,
                   "to remove one entry, write " + found->name + " KEY-",
                   "--unset"};
  erase_field(stored, found->field);
  return {};
}

result<void> manifest_flags::fill(json::object& manifest,
                                  bool may_remove) const {
  for (const auto& x : flags_)
    if (!x.value.empty() || !x.values.empty())
      if (auto done = set(x, manifest, may_remove); !done)
        return failure{done.error().code, done.error().detail, x.name};
  return {};
}

std::string manifest_flags::flag_of(const std::string& field) const {
  for (const auto& x : flags_) {
    if (x.value.empty() && x.values.empty())
      continue;
    // The server writes the key of an annotation in brackets.
    size_t at = 0;
    for (const auto& key : x.field)
      at = field.find(key, at);
    if (at != field.npos)
      return x.name;
  }
  return {};
}

} // namespace eventd::eventctl
