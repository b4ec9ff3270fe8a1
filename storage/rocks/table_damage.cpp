// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/table_damage.hpp"

#include <utility>

#include <rocksdb/db.h>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/rocks/lost_block.hpp"
#include "storage/rocks/row_kinds.hpp"

namespace eventd::storage {

namespace {

/// The compaction that failed last on this thread: the error itself comes next,
/// on the same thread, and does not say whose it is.
struct failed_compaction {
  std::string family;
  rocksdb::DB* db = nullptr;
};

failed_compaction& failing() {
  thread_local failed_compaction x;
  return x;
}

/// A channel's rows follow from each other, and from no other channel's.
bool may_follow(const block_row& before, const block_row& x) {
  auto a = position_of_idx_key(before.key);
  auto b = position_of_idx_key(x.key);
  auto row = decode_idx_row(before.value);
  auto next = decode_idx_row(x.value);
  if (!a || !b || !row || !next)
    return false;
  auto follows = a->first + row->count == b->first
                 && row->bytes_below + row->bytes == next->bytes_below;
  return follows == (a->channel == b->channel);
}

row_form form_of(const row_kind& kind, decltype(row_form::may_follow) order) {
  return {kind.rest_bytes,
          [&kind](std::string_view x) { return kind.checksum(x).has_value(); },
          std::move(order)};
}

} // namespace

const row_form* resealed_rows(const std::string& family) {
  static const auto idx = form_of(index_kind, may_follow);
  static const auto log = form_of(entry_kind, {});
  if (family == "idx")
    return &idx;
  return family.starts_with("log-") ? &log : nullptr;
}

void table_damage::OnCompactionCompleted(rocksdb::DB* db,
                                         const rocksdb::CompactionJobInfo& x) {
  failing() = {};
  if (x.status.IsCorruption())
    failing() = {x.cf_name, db};
}

void table_damage::OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                                     rocksdb::Status* error) {
  auto [family, db] = std::exchange(failing(), {});
  const auto* rows = resealed_rows(family);
  if (reason != rocksdb::BackgroundErrorReason::kCompaction
      || !error->IsCorruption()
      || (rows == nullptr && family != rocksdb::kDefaultColumnFamilyName))
    return;
  auto can_go_on
    = rows != nullptr
      && (reseal_block(env_, *error, *rows, db->GetLatestSequenceNumber())
          || replace_block(*db, family, *error));
  if (can_go_on) {
    ++repairs_;
  } else {
    std::lock_guard guard{mutex_};
    found_.insert(std::move(family));
    has_found_ = true;
  }
  *error = rocksdb::Status::OK();
}

void table_damage::set_families(
  std::vector<rocksdb::ColumnFamilyHandle*> families) {
  std::lock_guard guard{families_mutex_};
  families_ = std::move(families);
}

bool table_damage::replace_block(rocksdb::DB& db, const std::string& family,
                                 const rocksdb::Status& why) {
  std::lock_guard guard{families_mutex_};
  for (auto* handle : families_)
    if (handle->GetName() == family)
      return replace_lost_block(db, handle, why);
  return true; // The database is opening or closing.
}

void table_damage::forget(const std::string& family) {
  std::lock_guard guard{mutex_};
  found_.erase(family);
  has_found_ = !found_.empty();
}

std::set<std::string> table_damage::found() const {
  std::lock_guard guard{mutex_};
  return found_;
}

} // namespace eventd::storage
