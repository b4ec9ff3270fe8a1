// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/json_fields.hpp"

#include "storage/model/words.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// More than any message has.
constexpr size_t json_fields_max = 32;

/// Events inside are checked again, against the configured depth.
constexpr size_t json_fields_depth_max = 513;

/// An error quotes at most this much of an unknown name.
constexpr size_t shown_name_bytes_max = 64;

} // namespace

json_fields::json_fields(std::string_view text) {
  entries_.reserve(8);
  json_reader in{text, json_fields_depth_max};
  json_member x;
  for (auto is_open = in.open_object(); is_open && in.next_member(x);) {
    if (entries_.size() == json_fields_max) {
      refuse(x.name.inside(), "is one field too many");
      return;
    }
    entries_.push_back({x});
  }
  if (in.failed() || !in.at_end())
    problem_
      = failure{ec::invalid_request, "this is not one JSON object: see byte "
                                       + std::to_string(in.position() + 1)};
}

std::optional<json_value> json_fields::any(std::string_view name) {
  for (auto& x : entries_) {
    if (x.member.name.inside() != name)
      continue;
    x.is_used = true;
    if (x.member.value.kind == json_kind::null)
      break;
    return x.member.value;
  }
  return {};
}

bool json_fields::has(std::string_view name) const {
  return std::ranges::any_of(entries_, [name](const entry& x) {
    return x.member.name.inside() == name;
  });
}

std::optional<std::string> json_fields::text(std::string_view name) {
  auto x = any(name);
  if (!x)
    return {};
  if (x->kind == json_kind::string && !x->escaped)
    return std::string{x->inside()};
  arena memory;
  if (x->kind == json_kind::string)
    if (auto characters = text_of(*x, memory))
      return std::string{*characters};
  refuse(name, "must be a string");
  return {};
}

std::optional<std::string> json_fields::word(std::string_view name) {
  auto x = any(name);
  return x && x->kind != json_kind::string ? std::string{x->raw} : text(name);
}

std::optional<uint64_t> json_fields::number(std::string_view name,
                                            uint64_t least, uint64_t most) {
  auto x = any(name);
  if (!x)
    return {};
  if (auto n = parse_number(x->raw); n && *n >= least && *n <= most)
    return n;
  refuse(name, "must be a whole number from " + std::to_string(least) + " to "
                 + std::to_string(most));
  return {};
}

bool json_fields::flag(std::string_view name) {
  auto x = any(name);
  if (x && x->kind != json_kind::boolean)
    refuse(name, "must be true or false");
  return x && x->raw == "true";
}

void json_fields::need(std::string_view name) {
  if (!any(name))
    refuse(name, "is required");
}

void json_fields::refuse(std::string_view name, const std::string& why) {
  std::string shown{name.substr(0, shown_name_bytes_max)};
  if (!problem_)
    problem_ = failure{ec::invalid_request, shown + ' ' + why, shown};
}

result<void> json_fields::done() {
  for (const auto& x : entries_)
    if (!x.is_used)
      refuse(x.member.name.inside(), "is not a field here, or is given twice");
  if (problem_)
    return *problem_;
  return {};
}

} // namespace eventd::runtime::cloudevents
