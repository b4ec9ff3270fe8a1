// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/data_features.hpp"

#include <algorithm>

#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/options.hpp"

namespace eventd::storage {

namespace {

/// Reads the position of a source, as docs/internals/storage-format.md has it.
bool has_aside_event(std::string_view name, std::string_view position) {
  constexpr size_t aside_name_bytes = 9;
  byte_reader in{position};
  if (name.find('/') == name.npos) {
    in.string(); // The sink, its epoch, and an offset.
    in.varint();
    in.varint();
  } else if (!name.starts_with("changes/") && !name.starts_with("position/")) {
    return false;
  }
  while (in.ok() && !in.at_end()) {
    auto mark = in.string();
    auto event = in.string();
    if (mark.size() == aside_name_bytes && mark[0] == '\0' && !event.empty())
      return true;
  }
  return false;
}

/// Whether an object's status has the fields of a topic in an engine.
bool has_topic(std::string_view document) {
  return std::ranges::all_of(
    std::array{R"("engine":")", R"("topic":")", R"("owner":")"},
    [document](const char* field) {
      return document.find(field) != document.npos;
    });
}

/// Whether an object has annotations that versions before 0.14 cannot read, a
/// sealed log that they would overlook, or branches that they would mix up.
bool has_newer_retention(std::string_view document) {
  for (std::string_view key :
       {R"("eventd.dev/retention-age":")", R"("eventd.dev/dedup-window":")"})
    if (auto at = document.find(key);
        at != document.npos
        && !document.substr(at + key.size()).starts_with('P'))
      return true;
  return document.find(R"("eventd.dev/protect":)") != document.npos
         || document.find(R"("movedAt":")") != document.npos
         || document.find(R"("branchNumbers":[)") != document.npos;
}

feature_set features_of_resource(std::string_view key,
                                 std::string_view document) {
  if (key.starts_with(binding_row_prefix))
    return queue_feature.bit;
  feature_set found = has_topic(document) ? later_feature.bit : 0;
  if (key.starts_with("queuepolicies.eventd.dev/")
      || key.starts_with("amqpusers.eventd.dev/")
      || (key.starts_with("queues.eventd.dev/")
          && document.find(R"("x-max-priority":)") != document.npos))
    found |= deployment_feature.bit;
  // 0.14 would give each step the parts of its position.
  if (key.starts_with("sequences.flows.knative.dev/")
      && document.contains(R"("stepNumbers":[)"))
    found |= spill_feature.bit;
  return found | (has_newer_retention(document) ? retention_feature.bit : 0);
}

} // namespace

std::string data_feature::mark() const {
  return std::string{feature_mark_prefix} + "0." + std::to_string(since)
         + ".0 or newer (run the newer eventd with --prepare-downgrade)";
}

feature_set features_of_entry(std::string_view record) {
  return features_of_entry(
    record, record.substr(std::min(record.size(), record_header_bytes)));
}

feature_set features_of_cursor(std::string_view name, channel_id channel,
                               std::string_view cursor) {
  if (name.starts_with(aside_row_prefix))
    return queue_feature.bit;
  if (name.starts_with("spilled/"))
    return spill_feature.bit;
  auto has_no_channel = channel.value == UINT32_MAX;
  return has_no_channel && has_aside_event(name, cursor) ? source_feature.bit
                                                         : 0;
}

feature_set features_of_state(std::string_view key, std::string_view value) {
  if (key.size() <= state_key_prefix_bytes)
    return 0;
  auto name = key.substr(state_key_prefix_bytes);
  switch (static_cast<state_row>(key[0])) {
  case state_row::schedule:
    return later_feature.bit;
  case state_row::erased:
    return retention_feature.bit;
  case state_row::resource:
    return features_of_resource(name, value);
  case state_row::cursor: {
    constexpr size_t seal_bytes = 5;
    byte_reader body{value};
    body.take(seal_bytes);
    channel_id channel{body.varint()};
    return features_of_cursor(name, channel, body.string());
  }
  default:
    return 0;
  }
}

result<feature_set> features_of_state(const database& db) {
  feature_set found = 0;
  auto rows = db.walk(state_family);
  for (rows.seek({}); rows.valid(); rows.next())
    found |= features_of_state(rows.key(), rows.value());
  EVENTD_TRY(rows.status());
  return found;
}

result<void> database::impl::add_marks(feature_set wanted) {
  for (const auto& x : data_features) {
    if ((wanted & ~marked & x.bit) == 0)
      continue;
    rocksdb::ColumnFamilyHandle* handle = nullptr;
    auto s = db->CreateColumnFamily(family_options(), x.mark(), &handle);
    if (handle != nullptr)
      marks.emplace_back(handle);
    if (!s.ok())
      return failure_of(s, db->GetName());
    marked |= x.bit;
  }
  return {};
}

result<void> database::mark_features() {
  auto found = EVENTD_TRY(features_of_state(*this));
  std::lock_guard guard{impl_->write_mutex};
  return impl_->add_marks(found);
}

result<void> database::remove_marks() {
  std::lock_guard guard{impl_->write_mutex};
  for (auto& marks = impl_->marks; !marks.empty(); marks.pop_back())
    if (auto s = impl_->db->DropColumnFamily(marks.back().get()); !s.ok())
      return failure_of(s, impl_->db->GetName());
  impl_->marked = 0;
  return flush();
}

} // namespace eventd::storage
