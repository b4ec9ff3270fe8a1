// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/managers.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view joined_name = "ancient-changes";

/// The most fields that a conflict names. It only counts the others.
constexpr size_t paths_shown_max = 50;

/// Returns a text as kubectl shows it: "kubectl-edit" using v1 at
/// 2026-01-02T03:04:05Z.
std::string described(const field_manager& x) {
  auto made = json::serialize(json::string{x.name});
  if (!x.subresource.empty())
    made += " with subresource \"" + x.subresource + '"';
  if (!x.applies)
    made += " using " + x.api_version + (x.time.empty() ? "" : " at " + x.time);
  return made;
}

struct field_conflict {
  const field_manager* with;
  std::vector<std::string> paths;
};

/// The words are those of Kubernetes, because people search for them.
failure describe(const std::vector<field_conflict>& all) {
  size_t count = 0;
  std::string text;
  for (const auto& x : all) {
    text += (text.empty() ? "" : "\n") + std::string{"conflicts with "}
            + described(*x.with) + ':';
    for (const auto& path : x.paths)
      if (count++ < paths_shown_max)
        text += "\n- " + path;
  }
  if (count > paths_shown_max)
    text += "\nand " + std::to_string(count - paths_shown_max) + " more";
  const auto& first = all.front();
  if (count == 1)
    text
      = "conflict with " + described(*first.with) + ": " + first.paths.front();
  return {ec::conflict,
          "Apply failed with " + std::to_string(count)
            + (count == 1 ? " conflict: " : " conflicts: ") + text,
          first.paths.front().substr(1)};
}

std::optional<field_manager> read_one(const json::value& x) {
  if (!x.is_object())
    return {};
  const auto& members = x.get_object();
  const auto* fields = members.if_contains("fieldsV1");
  auto operation = string_at(members, "operation");
  if (!fields || (operation != "Apply" && operation != "Update"))
    return {};
  auto read = from_fields_v1(*fields);
  if (!read)
    return {};
  read->has_itself = false; // The object as a whole has no manager.
  return field_manager{std::string{string_at(members, "manager")},
                       operation == "Apply",
                       std::string{string_at(members, "subresource")},
                       std::string{string_at(members, "apiVersion")},
                       std::string{string_at(members, "time")},
                       std::move(*read)};
}

} // namespace

std::optional<field_managers> field_managers::read(const json::value& list) {
  if (!list.is_array())
    return {};
  field_managers made;
  for (const auto& x : list.get_array()) {
    auto one = read_one(x);
    if (!one)
      return {};
    made.enter(std::move(*one));
  }
  return made;
}

json::array field_managers::write() const {
  json::array made;
  for (const auto& x : all_) {
    json::object one{{"manager", x.name},
                     {"operation", x.applies ? "Apply" : "Update"},
                     {"apiVersion", x.api_version},
                     {"time", x.time},
                     {"fieldsType", "FieldsV1"},
                     {"fieldsV1", to_fields_v1(x.fields)}};
    if (!x.subresource.empty())
      one["subresource"] = x.subresource;
    made.push_back(std::move(one));
  }
  return made;
}

void field_managers::update(field_manager who, const difference& changes) {
  take_from_others(who, changes);
  for (const auto& x : all_)
    if (x.is(who))
      who.fields = x.fields;
  who.fields.remove(changes.gone);
  who.fields.add(changes.set);
  enter(std::move(who));
  join_oldest();
}

result<json::value> field_managers::apply(field_manager who,
                                          const schema& shape,
                                          const json::value& live,
                                          const json::value& wanted,
                                          const field_set& free, bool force) {
  auto others = std::count_if(all_.begin(), all_.end(), [&](const auto& x) {
    return x.applies && !x.is(who);
  });
  if (static_cast<size_t>(others) >= count_max)
    return failure{ec::invalid_request,
                   "fieldManager: the object has " + std::to_string(count_max)
                     + " managers already; use one of their names",
                   "fieldManager"};
  who.fields = fields_of(shape, wanted);
  who.fields.has_itself = false;
  field_set given_up;
  auto kept = who.fields;
  for (const auto& x : all_)
    (x.is(who) ? given_up : kept).add(x.fields);
  given_up.remove(kept);
  auto made = pruned(shape, merged(shape, live, wanted), given_up, kept);
  auto changes = compare(shape, live, made);
  std::vector<field_conflict> conflicts;
  for (const auto& x : all_) {
    auto taken = common(x.fields, changes.set);
    taken.remove(free);
    if (!x.is(who) && !taken.empty())
      conflicts.push_back({&x, paths_of(taken)});
  }
  if (!conflicts.empty() && !force)
    return describe(conflicts);
  take_from_others(who, changes);
  enter(std::move(who));
  join_oldest();
  return made;
}

void field_managers::take_from_others(const field_manager& who,
                                      const difference& changes) {
  for (auto& x : all_)
    if (!x.is(who)) {
      x.fields.remove(changes.set);
      x.fields.remove(changes.gone);
    }
  std::erase_if(all_, [](const auto& x) { return x.fields.empty(); });
}

void field_managers::enter(field_manager who) {
  auto found = std::find_if(all_.begin(), all_.end(),
                            [&](const auto& x) { return x.is(who); });
  if (found != all_.end()) {
    if (found->fields == who.fields)
      return;
    all_.erase(found);
  }
  if (who.fields.empty())
    return;
  auto order = [](const field_manager& x) {
    return std::tie(x.applies, x.time, x.name, x.subresource);
  };
  auto before
    = [&](const auto& x, const auto& y) { return order(x) < order(y); };
  all_.insert(std::upper_bound(all_.begin(), all_.end(), who, before),
              std::move(who));
}

void field_managers::join_oldest() {
  // Managers that apply are sorted last, so the first two are updates.
  while (all_.size() > count_max && !all_[1].applies) {
    auto joined = std::move(all_[1]);
    joined.fields.add(all_[0].fields);
    joined.name = joined_name;
    all_.erase(all_.begin(), all_.begin() + 2);
    enter(std::move(joined));
  }
}

} // namespace eventd::actors
