// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/strategic_patch.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/object/patch/parts.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view patch_word = "$patch";
constexpr std::string_view retain_word = "$retainKeys";
constexpr std::string_view order_prefix = "$setElementOrder/";
constexpr std::string_view delete_prefix = "$deleteFromPrimitiveList/";

/// All that a patch says about one list.
struct list_change {
  const json::array* elements = nullptr;
  const json::array* order = nullptr;
  const json::array* deleted = nullptr;
};

bool is_merged(const schema& list) {
  return list.is_set || !list.merge_key.empty();
}

/// Returns the index of each element by its key. If two elements have the same
/// key, the first counts.
std::map<std::string, size_t> places_of(const schema& shape,
                                        const json::array& list) {
  std::map<std::string, size_t> made;
  for (size_t i = 0; i < list.size(); ++i)
    if (auto branch = branch_of(shape, list[i]))
      made.emplace(std::move(*branch), i);
  return made;
}

/// An element, and its index before the patch.
struct placed {
  json::value value;
  std::optional<size_t> before;
};

/// Merges two sorted lists. A new element goes as far to the front as it can.
json::array joined(std::vector<placed> left, std::vector<placed> right) {
  json::array made;
  auto i = left.begin();
  auto j = right.begin();
  while (i != left.end() || j != right.end()) {
    bool is_left = j == right.end()
                   || (i != left.end() && i->before && j->before
                       && *i->before < *j->before);
    made.push_back(std::move((is_left ? i++ : j++)->value));
  }
  return made;
}

class strategic_merge {
public:
  void merge(const schema& shape, json::object& target,
             const json::object& patch, const std::string& path) {
    if (auto* word = patch.if_contains(patch_word)) {
      if (*word != "delete" && *word != "replace")
        return refuse(path, "$patch must be delete or replace");
      target.clear();
      if (*word == "delete")
        return;
    }
    retain(target, patch, path);
    std::map<std::string, list_change, std::less<>> lists;
    for (const auto& [key, x] : patch) {
      auto field = step(path, key);
      if (key.starts_with('$'))
        read_directive(key, x, field, lists);
      else if (x.is_null())
        target.erase(key);
      else if (x.is_array())
        lists[key].elements = &x.get_array();
      else if (x.is_object())
        merge(schema_of(shape, key), ensure_object(target[key]), x.get_object(),
              field);
      else
        target[key] = x;
    }
    for (const auto& [key, change] : lists)
      merge_list(schema_of(shape, key), target, key, change, step(path, key));
  }

  std::optional<failure> problem;

private:
  static std::string step(const std::string& path, std::string_view key) {
    return (path.empty() ? "" : path + '.') + std::string{key};
  }

  void refuse(const std::string& path, const std::string& why) {
    if (!problem)
      problem = failure{ec::invalid_request, path + ": " + why, path};
  }

  void retain(json::object& target, const json::object& patch,
              const std::string& path) {
    const auto* keys = patch.if_contains(retain_word);
    if (!keys)
      return;
    if (!keys->is_array())
      return refuse(path, "$retainKeys must be a list");
    json::object kept;
    for (const auto& key : keys->get_array())
      if (auto* name = key.if_string())
        if (auto* x = target.if_contains(*name))
          kept[*name] = std::move(*x);
    target = std::move(kept);
  }

  void read_directive(std::string_view key, const json::value& x,
                      const std::string& path,
                      std::map<std::string, list_change, std::less<>>& lists) {
    if (key == patch_word || key == retain_word)
      return;
    bool is_order = key.starts_with(order_prefix);
    if (!is_order && !key.starts_with(delete_prefix))
      return refuse(path, "is not a directive of a strategic merge patch");
    if (!x.is_array())
      return refuse(path, "must be a list");
    auto& list = lists[std::string{key.substr(key.find('/') + 1)}];
    (is_order ? list.order : list.deleted) = &x.get_array();
  }

  void merge_list(const schema& shape, json::object& target,
                  const std::string& key, const list_change& change,
                  const std::string& path) {
    auto* x = target.if_contains(key);
    if (change.elements && !is_merged(shape)) {
      target[key] = *change.elements;
      return;
    }
    json::array list;
    if (x && x->is_array())
      list = std::move(x->get_array());
    else if (!change.elements)
      return;
    auto before = places_of(shape, list);
    if (change.deleted)
      remove(list, *change.deleted);
    if (change.elements)
      merge_elements(shape, list, *change.elements, path);
    if (change.order)
      list = sorted(shape, std::move(list), before, *change.order);
    target[key] = std::move(list);
  }

  static void remove(json::array& list, const json::array& gone) {
    std::set<std::string> texts;
    for (const auto& x : gone)
      texts.insert(json::serialize(x));
    list.erase(std::remove_if(list.begin(), list.end(),
                              [&](const auto& x) {
                                return texts.contains(json::serialize(x));
                              }),
               list.end());
  }

  void merge_elements(const schema& shape, json::array& list,
                      const json::array& patch, const std::string& path) {
    auto says = [](const json::value& x, std::string_view what) {
      return x.is_object() && string_at(x.get_object(), patch_word) == what;
    };
    auto replaces = [&](const auto& x) { return says(x, "replace"); };
    if (std::any_of(patch.begin(), patch.end(), replaces))
      list.clear();
    auto places = places_of(shape, list);
    std::vector<bool> gone(list.size());
    for (const auto& x : patch) {
      if (replaces(x))
        continue;
      auto branch = branch_of(shape, x);
      if (!branch)
        return refuse(path, "each element needs its '"
                              + std::string{shape.merge_key} + "'");
      auto [place, is_new] = places.emplace(*branch, list.size());
      if (says(x, "delete")) {
        if (is_new)
          places.erase(place);
        else
          gone[place->second] = true;
        continue;
      }
      if (is_new) {
        list.emplace_back(x.is_object() ? json::value(json::object{}) : x);
        gone.push_back(false);
      }
      gone[place->second] = false;
      if (x.is_object())
        merge(items_of(shape), list[place->second].get_object(), x.get_object(),
              path);
    }
    json::array left;
    for (size_t i = 0; i < list.size(); ++i)
      if (!gone[i])
        left.push_back(std::move(list[i]));
    list = std::move(left);
  }

  /// Sorts the elements that `order` names, and merges them with the others.
  static json::array sorted(const schema& shape, json::array list,
                            const std::map<std::string, size_t>& before,
                            const json::array& order) {
    auto ranks = places_of(shape, order);
    std::vector<placed> others;
    std::multimap<size_t, placed> named;
    for (auto& x : list) {
      auto branch = branch_of(shape, x).value_or("");
      auto old = before.find(branch);
      placed one{std::move(x), {}};
      if (old != before.end())
        one.before = old->second;
      if (auto rank = ranks.find(branch); rank != ranks.end())
        named.emplace(rank->second, std::move(one));
      else
        others.push_back(std::move(one));
    }
    std::vector<placed> first;
    first.reserve(named.size());
    for (auto& [rank, one] : named)
      first.push_back(std::move(one));
    return joined(std::move(others), std::move(first));
  }
};

} // namespace

bool takes_strategic_patches(std::string_view group) {
  return group.empty() || group == "apps" || group.ends_with(".k8s.io");
}

result<void> apply_strategic_patch(json::object& target,
                                   const json::object& patch,
                                   const schema& shape) {
  strategic_merge merge;
  merge.merge(shape, target, patch, "");
  if (merge.problem)
    return *merge.problem;
  return {};
}

} // namespace eventd::actors
