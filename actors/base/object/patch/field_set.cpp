// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/field_set.hpp"

#include <string_view>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace eventd::actors {

namespace json = boost::json;

namespace {

/// Stands for the field itself, if the field also has inner branches.
constexpr std::string_view itself = ".";

/// Returns ".name", "[port=80]" or "[=\"x\"]".
std::string step_of(const std::string& branch) {
  auto text = branch.substr(2);
  if (branch.starts_with("f:"))
    return '.' + text;
  if (branch.starts_with("v:"))
    return "[=" + text + ']';
  boost::system::error_code error;
  auto key = json::parse(text, error);
  if (error || !key.is_object())
    return '[' + text + ']';
  std::string made;
  for (const auto& [name, x] : key.get_object())
    made += (made.empty() ? "" : ",") + std::string{name} + '='
            + json::serialize(x);
  return '[' + made + ']';
}

void collect(const field_set& x, const std::string& path,
             std::vector<std::string>& out) {
  if (x.has_itself)
    out.push_back(path);
  for (const auto& [branch, fields] : x.inner)
    collect(fields, path + step_of(branch), out);
}

} // namespace

const field_set* field_set::find(const std::string& branch) const {
  auto found = inner.find(branch);
  return found == inner.end() ? nullptr : &found->second;
}

void field_set::put(const std::string& branch, field_set fields) {
  if (!fields.empty())
    inner.insert_or_assign(branch, std::move(fields));
}

void field_set::add(const field_set& more) {
  has_itself = has_itself || more.has_itself;
  for (const auto& [branch, fields] : more.inner)
    inner[branch].add(fields);
}

void field_set::remove(const field_set& fewer) {
  has_itself = has_itself && !fewer.has_itself;
  for (const auto& [branch, fields] : fewer.inner)
    if (auto found = inner.find(branch); found != inner.end()) {
      found->second.remove(fields);
      if (found->second.empty())
        inner.erase(found);
    }
}

field_set common(const field_set& x, const field_set& y) {
  field_set made;
  made.has_itself = x.has_itself && y.has_itself;
  for (const auto& [branch, fields] : x.inner)
    if (const auto* other = y.find(branch))
      made.put(branch, common(fields, *other));
  return made;
}

json::object to_fields_v1(const field_set& x) {
  json::object made;
  if (x.has_itself && !x.inner.empty())
    made[itself] = json::object{};
  for (const auto& [branch, fields] : x.inner)
    made[branch] = to_fields_v1(fields);
  return made;
}

std::optional<field_set> from_fields_v1(const json::value& x) {
  if (!x.is_object())
    return {};
  field_set made;
  made.has_itself = x.get_object().empty();
  for (const auto& [key, value] : x.get_object()) {
    std::string branch{key};
    if (branch == itself) {
      made.has_itself = true;
      continue;
    }
    auto fields = from_fields_v1(value);
    bool is_known = branch.starts_with("f:") || branch.starts_with("k:")
                    || branch.starts_with("v:") || branch.starts_with("i:");
    if (!fields || !is_known)
      return {};
    made.put(branch, std::move(*fields));
  }
  return made;
}

std::vector<std::string> paths_of(const field_set& x) {
  std::vector<std::string> made;
  collect(x, "", made);
  return made;
}

} // namespace eventd::actors
