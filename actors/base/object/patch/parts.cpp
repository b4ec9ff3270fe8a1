// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/parts.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "actors/base/object/object_meta.hpp"

namespace eventd::actors {

namespace json = boost::json;

namespace {

bool is_element(const part& x) {
  return !x.branch.starts_with("f:");
}

std::map<std::string_view, const part*> by_branch(const std::vector<part>& x) {
  std::map<std::string_view, const part*> made;
  for (const auto& one : x)
    made.emplace(one.branch, &one);
  return made;
}

/// Returns the elements of a list, or none unless each has a unique key.
std::vector<part> elements_of(const schema& shape, const json::array& list) {
  std::vector<part> made;
  for (const auto& x : list) {
    auto branch = branch_of(shape, x);
    if (!branch)
      return {};
    made.push_back({std::move(*branch), &x, &items_of(shape)});
  }
  return by_branch(made).size() == made.size() ? made : std::vector<part>{};
}

/// Returns the fields of one part. A list element also counts as a field.
field_set fields_of_part(const part& x) {
  auto made = fields_of(*x.shape, *x.value);
  made.has_itself = made.has_itself || is_element(x);
  return made;
}

bool is_empty(const json::value& x) {
  return (x.is_object() && x.get_object().empty())
         || (x.is_array() && x.get_array().empty());
}

/// Builds an object or a list from parts, depending on the type of `like`.
class assembly {
public:
  explicit assembly(const json::value& like) {
    if (like.is_object())
      made_.emplace_object();
    else
      made_.emplace_array();
  }

  void add(const part& x, json::value value) {
    if (made_.is_object())
      made_.get_object()[std::string_view{x.branch}.substr(2)]
        = std::move(value);
    else
      made_.get_array().push_back(std::move(value));
  }

  json::value end() { return std::move(made_); }

private:
  json::value made_;
};

} // namespace

document_schema::document_schema(const schema& fields)
  : fields_(fields.fields.begin(), fields.fields.end()) {
  auto common_fields = schemas::every_object.fields;
  fields_.insert(fields_.end(), common_fields.begin(), common_fields.end());
  all_ = {value_type::object, fields_};
}

const schema& items_of(const schema& shape) {
  return shape.items ? *shape.items : schemas::any;
}

const schema& schema_of(const schema& shape, std::string_view name) {
  if (shape.type == value_type::map)
    return items_of(shape);
  auto found = std::ranges::find(shape.fields, name, &field::name);
  return found == shape.fields.end() ? schemas::any : *found->type;
}

std::optional<std::string> branch_of(const schema& list,
                                     const json::value& element) {
  if (list.is_set)
    return "v:" + json::serialize(element);
  if (list.merge_key.empty() || !element.is_object())
    return {};
  const auto* key = element.get_object().if_contains(list.merge_key);
  if (!key || key->is_null())
    return {};
  return "k:" + json::serialize(json::object{{list.merge_key, *key}});
}

std::vector<part> parts_of(const schema& shape, const json::value& x) {
  if (x.is_array())
    return elements_of(shape, x.get_array());
  std::vector<part> made;
  if (x.is_object())
    for (const auto& [key, value] : x.get_object())
      made.push_back({"f:" + std::string{key}, &value, &schema_of(shape, key)});
  return made;
}

field_set fields_of(const schema& shape, const json::value& x) {
  field_set made;
  auto parts = parts_of(shape, x);
  made.has_itself = parts.empty();
  for (const auto& one : parts)
    made.inner.emplace(one.branch, fields_of_part(one));
  return made;
}

difference compare(const schema& shape, const json::value& was,
                   const json::value& is) {
  difference made;
  auto before = parts_of(shape, was);
  auto after = parts_of(shape, is);
  if (before.empty() && after.empty()) {
    made.set.has_itself = was != is;
    return made;
  }
  made.gone.has_itself = before.empty() && !is_empty(was);
  made.set.has_itself = after.empty() && !is_empty(is);
  auto old = by_branch(before);
  for (const auto& one : after) {
    auto found = old.find(one.branch);
    if (found == old.end()) {
      made.set.put(one.branch, fields_of_part(one));
      continue;
    }
    auto inner = compare(*one.shape, *found->second->value, *one.value);
    made.set.put(one.branch, std::move(inner.set));
    made.gone.put(one.branch, std::move(inner.gone));
    old.erase(found);
  }
  for (const auto& [branch, one] : old)
    made.gone.put(std::string{branch}, fields_of_part(*one));
  return made;
}

json::value merged(const schema& shape, const json::value& x,
                   const json::value& more) {
  auto old = parts_of(shape, x);
  auto given = parts_of(shape, more);
  bool is_alike = x.kind() == more.kind();
  if (given.empty())
    // An empty object does not remove the fields that are already there.
    return is_alike && !old.empty() && is_empty(more) ? x : more;
  if (!is_alike || (old.empty() && !is_empty(x)))
    return more;
  auto wanted = by_branch(given);
  assembly made{x};
  for (const auto& one : old) {
    auto found = wanted.find(one.branch);
    if (found == wanted.end()) {
      made.add(one, *one.value);
      continue;
    }
    made.add(one, merged(*one.shape, *one.value, *found->second->value));
    wanted.erase(found);
  }
  for (const auto& one : given)
    if (wanted.contains(one.branch))
      made.add(one, *one.value);
  return made.end();
}

json::value pruned(const schema& shape, const json::value& x,
                   const field_set& gone, const field_set& kept) {
  static const field_set nothing;
  assembly made{x};
  for (const auto& one : parts_of(shape, x)) {
    const auto* lost = gone.find(one.branch);
    const auto* held = kept.find(one.branch);
    if (!lost) {
      made.add(one, *one.value);
      continue;
    }
    bool is_whole = is_element(one) || parts_of(*one.shape, *one.value).empty();
    if (is_whole && lost->has_itself && !held)
      continue;
    auto inner = *lost;
    if (is_element(one))
      inner.inner.erase("f:" + std::string{shape.merge_key});
    auto rest = pruned(*one.shape, *one.value, inner, held ? *held : nothing);
    if (!is_empty(rest) || is_empty(*one.value) || (held && held->has_itself))
      made.add(one, std::move(rest));
  }
  return made.end();
}

} // namespace eventd::actors
