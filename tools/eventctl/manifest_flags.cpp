// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/manifest_flags.hpp"

#include <utility>

#include "storage/model/try.hpp"
#include "tools/eventctl/shorthand.hpp"

namespace eventd::eventctl {

namespace json = boost::json;

manifest_flags::flag& manifest_flags::add_flag(const std::string& names,
                                               path field) {
  auto name = names.substr(names.find("--"));
  flags_.push_back({name.substr(0, name.find(',')), std::move(field)});
  return flags_.back();
}

tools::option manifest_flags::add(const std::string& names, path field,
                                  const std::string& about, reader read) {
  auto& x = add_flag(names, std::move(field));
  x.read = std::move(read);
  return command_.add_option(names, &x.value, about).not_empty();
}

void manifest_flags::add_pairs(const std::string& names, path field,
                               const std::string& about) {
  auto& x = add_flag(names, std::move(field));
  command_.add_option(names, &x.pairs, "KEY=VALUE: " + about).one_at_a_time();
}

result<void> manifest_flags::set(const flag& x, json::object& manifest) {
  auto* at = &manifest[x.field.front()];
  auto member = [&at](const std::string& key) {
    return &(at->is_object() ? at->get_object() : at->emplace_object())[key];
  };
  for (size_t i = 1; i < x.field.size(); ++i)
    at = member(x.field[i]);
  for (const auto& text : x.pairs) {
    auto pair = EVENTD_TRY(parse_pair(text));
    auto* value = member(pair.first);
    if (!value->is_null())
      return failure{ec::invalid_config, pair.first + " is set twice"};
    *value = pair.second;
  }
  if (x.value.empty())
    return {};
  auto value = EVENTD_TRY(x.read ? x.read(x.value) : json::value(x.value));
  *at = std::move(value);
  return {};
}

result<void> manifest_flags::fill(json::object& manifest) const {
  for (const auto& x : flags_)
    if (!x.value.empty() || !x.pairs.empty())
      if (auto done = set(x, manifest); !done)
        return failure{done.error().code, done.error().detail, x.name};
  return {};
}

std::string manifest_flags::flag_of(const std::string& field) const {
  for (const auto& x : flags_) {
    if (x.value.empty() && x.pairs.empty())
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
