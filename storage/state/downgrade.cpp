// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/downgrade.hpp"

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/data_features.hpp"
#include "storage/rocks/log_contents.hpp"
#include "storage/state/command.hpp"

namespace eventd::storage {

namespace {

/// Returns the features of the rows that this record will write.
feature_set features_when_applied(std::string_view record) {
  auto change = decode_command(command_of_record(record));
  if (!change)
    return 0;
  if (const auto* x = std::get_if<put_resource>(&*change))
    return features_of_state(state_key(state_row::resource, {}, x->key),
                             x->document);
  feature_set found = 0;
  if (const auto* x = std::get_if<put_cursors>(&*change))
    for (const auto& row : x->rows)
      if (!row.cursor.empty())
        found
          |= features_of_cursor(row.subscription_uid, row.channel, row.cursor);
  return found;
}

result<feature_set> features_of_log(const database& db, shard_id shard) {
  auto applied = EVENTD_TRY(load_index(db, state_row::applied, shard));
  feature_set found = 0;
  auto rows = db.walk(log_family(shard), true);
  for (rows.seek({}); rows.valid(); rows.next()) {
    found |= features_of_entry(rows.value());
    if (index_of_log_key(rows.key()) > applied)
      found |= features_when_applied(rows.value());
  }
  EVENTD_TRY(rows.status());
  return found;
}

result<void> check_readable(const result<feature_set>& found, uint32_t minor) {
  if (!found)
    return found.error();
  for (const auto& x : data_features)
    if ((*found & x.bit) != 0 && x.since > minor)
      return failure{ec::format_too_new,
                     "the data has " + std::string{x.description}
                       + ", which version 0." + std::to_string(minor)
                       + " would misread"};
  return {};
}

} // namespace

result<void> prepare_downgrade(database& db, uint32_t minor) {
  if (minor >= data_features.back().since)
    return db.remove_marks();
  auto done = check_readable(features_of_state(db), minor);
  for (shard_id i; done && i.value < db.shards(); ++i)
    done = check_readable(features_of_log(db, i), minor);
  return done ? db.remove_marks() : done;
}

} // namespace eventd::storage
