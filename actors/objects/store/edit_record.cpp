// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_record.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/base/object/canonical_json.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/kind/delivery.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/objects/store/edit_document.hpp"

namespace eventd::actors {

namespace {

namespace recording {

/// An object with more names gets no record, and so is replaced.
constexpr size_t record_bytes_max = size_t{64} << 10;

/// The member of a record that lists the manifest's bindings, as hashes. The
/// others mirror the manifest.
constexpr std::string_view bindings_member = ".bindings";

/// Returns the fields that a manifest can set, with labels and annotations at
/// the top.
json::object settable_part(const json::object& document) {
  json::object part;
  for (const auto& [key, value] : document)
    if (!is_frame(key))
      part[key] = value;
  part["labels"] = object_at(document, "metadata.labels");
  auto annotations = object_at(document, "metadata.annotations");
  annotations.erase(applied_fields_key);
  part["annotations"] = std::move(annotations);
  return part;
}

/// Replaces each value that is no object by 0.
json::object names_in(const json::object& fields) {
  json::object names;
  for (const auto& [key, value] : fields)
    if (!value.is_object())
      names[key] = 0;
    else if (!value.get_object().empty())
      names[key] = names_in(value.get_object());
  return names;
}

/// The names that lead to a field in the result of `settable_part`.
using field_path = std::vector<std::string_view>;

/// The fields that make up one setting. A mix of a manifest's values with those
/// of somebody else would be refused, or mean what nobody has asked for.
using setting = std::vector<field_path>;

const setting& filter_setting() {
  static const setting paths{{"spec", "filter"},
                             {"spec", "filters"},
                             {"annotations", "eventd.dev/filter"}};
  return paths;
}

const std::vector<setting>& whole_settings() {
  static const std::vector<setting> all{
    filter_setting(),
    {{"annotations", "eventd.dev/ordering"},
     {"annotations", kafka_order_key},
     {"annotations", rabbitmq_parallelism_key}},
    {{"spec", "subscriber"}},
    {{"spec", "reply"}},
    {{"spec", "sink"}},
    {{"spec", "delivery", "deadLetterSink"}},
    // A PingSource.
    {{"spec", "data"}, {"spec", "dataBase64"}},
    // A WebhookSource. A SinkBinding has a subject, too.
    {{"spec", "provider"},
     {"spec", "header"},
     {"spec", "algorithm"},
     {"spec", "signedContent"},
     {"spec", "timestampHeader"}},
    {{"spec", "secretToken"}},
    {{"spec", "id"}},
    {{"spec", "type"}},
    {{"spec", "subject"}},
    {{"spec", "partitionKey"}},
  };
  return all;
}

const json::value* find_field(const json::object& fields,
                              std::span<const std::string_view> path) {
  const auto* value = fields.if_contains(path.front());
  if (!value || path.size() == 1)
    return value;
  return value->is_object() ? find_field(value->get_object(), path.subspan(1))
                            : nullptr;
}

bool has_any(const json::object& fields, const setting& paths) {
  return std::ranges::any_of(paths, [&](const field_path& path) {
    return find_field(fields, path) != nullptr;
  });
}

bool is_same_field(const json::object& one, const json::object& other,
                   const field_path& path) {
  const auto* left = find_field(one, path);
  const auto* right = find_field(other, path);
  return left && right ? *left == *right : left == right;
}

/// Makes the fields of a setting in `merged` what they are in `manifest`.
void restore(const setting& paths, const json::object& manifest,
             json::object& merged) {
  for (const auto& path : paths) {
    if (is_same_field(manifest, merged, path))
      continue;
    auto* parent = &merged;
    for (auto name : std::span{path}.first(path.size() - 1))
      parent = &ensure_object((*parent)[name]);
    if (const auto* wanted = find_field(manifest, path))
      (*parent)[path.back()] = *wanted;
    else
      parent->stable_erase(path.back());
  }
}

/// The reverse of `settable_part`.
void set_settable_part(json::object& document, json::object part) {
  for (auto& [key, value] : part)
    if (key == "labels" || key == "annotations")
      document["metadata"].get_object()[key] = std::move(value);
    else
      document[key] = std::move(value);
}

/// Adds the members of `old` that neither `record` nor `next` has. A nested
/// object goes as a whole with its line in the manifest.
void keep_foreign(const json::object& old, const json::object& record,
                  json::object& next, bool is_top = false) {
  static const json::object nothing;
  for (const auto& [key, value] : old) {
    const auto* recorded = record.if_contains(key);
    auto* given = next.if_contains(key);
    if (!given && !recorded) {
      next[key] = value;
    } else if (value.is_object() && (given ? given->is_object() : is_top)) {
      keep_foreign(value.get_object(),
                   recorded && recorded->is_object() ? recorded->get_object()
                                                     : nothing,
                   ensure_object(next[key]));
    }
  }
}

/// Two spellings of one binding have the same hash.
json::value hash_of_binding(const json::value& binding) {
  auto read = read_bindings(json::array(1, binding), "");
  auto plain = read ? json::value(binding_to_json(read->front())) : binding;
  return json::string{std::to_string(stable_hash(canonical_json(plain)))};
}

json::array hashes_of(const json::array& bindings) {
  json::array hashes;
  for (const auto& binding : bindings)
    hashes.push_back(hash_of_binding(binding));
  return hashes;
}

/// Adds the bindings of applications to those that the manifest lists.
void keep_foreign_bindings(const json::object& old, const json::object& record,
                           json::array own, bool is_queue, json::object& next) {
  auto known = hashes_of(own);
  if (const auto* listed = record.if_contains(bindings_member);
      listed && listed->is_array())
    known.insert(known.end(), listed->get_array().begin(),
                 listed->get_array().end());
  auto count = own.size();
  for (const auto& binding : binding_list_in(old, is_queue))
    if (std::ranges::count(known, hash_of_binding(binding)) == 0)
      own.push_back(binding);
  if (own.size() > count)
    set_binding_list(next, is_queue, std::move(own));
}

void merge_by_record(const resource_kind& kind, const json::object& old,
                     const json::object& record, json::object& manifest) {
  auto is_queue = &kind == &queue_kind;
  auto own_bindings = binding_list_in(manifest, is_queue);
  const auto own = settable_part(manifest);
  auto next = own;
  keep_foreign(settable_part(old), record, next, true);
  for (const auto& paths : whole_settings())
    if (has_any(own, paths) || has_any(record, paths))
      restore(paths, own, next);
  // A manifest without a filter asks for all events.
  if (kind.read_subscription)
    restore(filter_setting(), own, next);
  auto& annotations = next["annotations"].get_object();
  auto is_exchange = annotations.contains(exchange_key("type"));
  // An exchange's other settings go with its type.
  if (!is_exchange)
    for (const auto& [key, value] : object_at(old, "metadata.annotations"))
      if (is_exchange_key(key) && annotation_of(manifest, key).empty())
        annotations.erase(key);
  set_settable_part(manifest, std::move(next));
  if (is_queue || is_exchange)
    keep_foreign_bindings(old, record, std::move(own_bindings), is_queue,
                          manifest);
}

/// Applications declare these over AMQP, so manifests seldom have them.
void keep_routing(const resource_kind& kind, const json::object& old,
                  json::object& manifest) {
  if (const auto* bindings = find_path(old, "spec.bindings");
      &kind == &queue_kind && bindings && !find_path(manifest, "spec.bindings"))
    ensure_object(manifest["spec"])["bindings"] = *bindings;
  if (&kind != &channel_kind)
    return;
  auto has_type = !annotation_of(manifest, exchange_key("type")).empty();
  json::object kept;
  for (const auto& [key, value] : object_at(old, "metadata.annotations"))
    if ((has_type ? key == exchange_key("bindings") : is_exchange_key(key))
        && annotation_of(manifest, key).empty())
      kept[key] = value;
  set_annotations(manifest, kept);
}

/// Without a record, nobody knows which bindings a manifest has set.
void keep_all_routing(const resource_kind& kind, const json::object& old,
                      json::object& manifest) {
  auto is_queue = &kind == &queue_kind;
  keep_routing(kind, old, manifest);
  keep_foreign_bindings(old, {}, binding_list_in(manifest, is_queue), is_queue,
                        manifest);
}

} // namespace recording

} // namespace

bool wants_record(const json::object& manifest) {
  return object_at(manifest, "metadata.annotations")
    .contains(applied_fields_key);
}

void merge_manifest(const resource_kind& kind, const json::object* old,
                    json::object& manifest) {
  using namespace recording;
  if (!wants_record(manifest)) {
    if (old)
      keep_routing(kind, *old, manifest);
    return;
  }
  auto names = names_in(settable_part(manifest));
  if (auto bindings = binding_list_in(manifest, &kind == &queue_kind);
      !bindings.empty())
    names[bindings_member] = hashes_of(bindings);
  if (old) {
    if (auto record = parse_document(annotation_of(*old, applied_fields_key)))
      merge_by_record(kind, *old, *record, manifest);
    else
      keep_all_routing(kind, *old, manifest);
  }
  auto text = json::serialize(names);
  set_annotations(manifest, {{applied_fields_key,
                              text.size() <= record_bytes_max ? text : ""}});
}

void restore_changed_settings(const json::object& old,
                              const json::object& previous,
                              const json::object& manifest,
                              json::object& merged) {
  using namespace recording;
  const auto own = settable_part(manifest);
  const auto earlier = settable_part(previous);
  const auto before = settable_part(old);
  const auto after = settable_part(merged);
  auto next = after;
  for (const auto& paths : whole_settings()) {
    auto is_unchanged = std::ranges::all_of(paths, [&](const field_path& path) {
      return is_same_field(before, after, path);
    });
    if (has_any(own, paths) ? !is_unchanged : has_any(earlier, paths))
      restore(paths, own, next);
  }
  if (next == after)
    return;
  if (object_at(merged, "metadata.annotations").contains(applied_fields_key))
    next["annotations"].get_object()[applied_fields_key]
      = annotation_of(merged, applied_fields_key);
  set_settable_part(merged, std::move(next));
}

} // namespace eventd::actors
