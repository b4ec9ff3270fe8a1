// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/records.hpp"

#include <memory>

#include "storage/codec/entry.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"

namespace eventd::storage {

result<std::optional<std::string>>
read_record(const database& from, shard_id shard, raft_index index) {
  auto damaged = [&](const failure& why) {
    failure x{ec::corrupt_record, "shard " + std::to_string(shard.value)
                                    + ", entry " + std::to_string(index.value)
                                    + ": " + why.detail};
    x.damage = damaged_place{shard, index, {}, {}, 0};
    return x;
  };
  auto record = from.get(log_family(shard), log_key(index));
  if (!record)
    return record.error() == ec::corrupt_store ? damaged(record.error())
                                               : record.error();
  if (*record)
    if (auto ok = decode_record(**record); !ok)
      return ok.error() == ec::corrupt_record ? damaged(ok.error())
                                              : ok.error();
  return record;
}

namespace {

log_record log_record_from(std::string_view bytes) {
  auto header = decode_record(bytes);
  return {
    header->type, header->term,
    std::make_shared<const std::string>(bytes.substr(record_header_bytes))};
}

} // namespace

result<std::vector<log_record>> read_records(const database& from,
                                             shard_id shard, raft_index first,
                                             raft_index last,
                                             uint64_t bytes_max) {
  std::vector<log_record> out;
  if (first > last)
    return out;
  auto walk = from.walk(log_family(shard));
  auto expected = first;
  uint64_t bytes = 0;
  auto add = [&](std::string_view record) {
    out.push_back(log_record_from(record));
    bytes += record.size();
    if (bytes >= bytes_max)
      last = expected;
  };
  walk.seek(log_key(first));
  for (; walk.valid() && expected <= last; walk.next(), ++expected) {
    if (index_of_log_key(walk.key()) != expected
        || !decode_record(walk.value()))
      break;
    add(walk.value());
  }
  // One by one from where the walk met damage: what was written anew is read
  // past the damaged block.
  for (; expected <= last; ++expected) {
    auto record = EVENTD_TRY(read_record(from, shard, expected));
    if (!record) {
      failure x{ec::corrupt_store,
                "shard " + std::to_string(shard.value) + ", entry "
                  + std::to_string(expected.value) + ": it is missing"};
      x.damage = damaged_place{shard, expected, {}, {}, 0};
      return x;
    }
    add(*record);
  }
  return out;
}

result<std::optional<std::string>>
body_of_row(result<std::optional<std::string>> row) {
  if (!row || !*row)
    return row;
  auto body = EVENTD_TRY(open_row(**row));
  return std::optional<std::string>{body};
}

result<void> each_row(const database& from, state_row kind, shard_id shard,
                      const std::function<void(std::string, byte_reader)>& take,
                      bool is_in_use) {
  auto prefix = state_key(kind, shard);
  auto walk = is_in_use ? from.walk_now().state : from.walk(state_family);
  for (walk.seek(prefix); walk.valid() && walk.key().starts_with(prefix);
       walk.next()) {
    auto body = EVENTD_TRY(open_row(walk.value()));
    take(std::string{walk.key().substr(prefix.size())}, byte_reader{body});
  }
  return walk.status();
}

result<raft_index> load_index(const database& from, state_row kind,
                              shard_id shard) {
  auto body
    = EVENTD_TRY(body_of_row(from.get(state_family, state_key(kind, shard))));
  if (!body)
    return raft_index{};
  return raft_index{byte_reader{*body}.fixed<uint64_t>()};
}

} // namespace eventd::storage
