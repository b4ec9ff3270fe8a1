// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/write_job.hpp"

#include "storage/codec/key.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

void stage_records(const write_job& job, write_batch& out) {
  auto index = job.first;
  for (const auto& record : job.records) {
    auto header
      = encode_record_header({record.type, record.term}, *record.payload);
    out.put(log_family(job.shard), log_key(index), header, *record.payload);
    ++index;
  }
  std::string end;
  put_fixed(end, index.value - 1);
  out.put(state_family, state_key(state_row::log_end, job.shard),
          seal_row(end));
}

void stage_row(const row_change& row, write_batch& out) {
  switch (row.what) {
  case row_change::kind::put:
    out.put(row.where, row.key, row.value);
    break;
  case row_change::kind::remove:
    out.remove(row.where, row.key);
    break;
  case row_change::kind::remove_range:
    out.remove_range(row.where, row.key, row.value);
    break;
  }
}

} // namespace

row_change put_row(std::string key, std::string_view body) {
  return {row_change::kind::put, state_family, std::move(key), seal_row(body)};
}

row_change remove_row(std::string key) {
  return {row_change::kind::remove, state_family, std::move(key), {}};
}

row_change put_index(std::string key, raft_index index) {
  std::string body;
  put_fixed(body, index.value);
  return put_row(std::move(key), body);
}

void stage(const write_job& job, write_batch& out) {
  if (job.truncate.value != 0) {
    EVENTD_ASSERT(job.truncate <= job.log_end);
    // One by one: in a walk, what is removed by range would come back.
    for (auto index = job.truncate; index <= job.log_end; ++index)
      out.remove(log_family(job.shard), log_key(index));
  }
  if (!job.records.empty()) {
    auto end = job.truncate.value != 0 ? job.truncate : job.log_end + 1;
    EVENTD_ASSERT(job.first == end);
    stage_records(job, out);
  }
  for (const auto& row : job.rows)
    stage_row(row, out);
}

result<void> write_changes(database& db, const std::vector<row_change>& rows,
                           bool sync) {
  write_batch batch{db};
  for (const auto& row : rows)
    stage_row(row, batch);
  return db.write(batch, sync);
}

} // namespace eventd::storage
