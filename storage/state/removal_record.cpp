// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/removal_record.hpp"

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::storage {

std::string removal_record::row_of(channel_id channel) {
  return std::string{row_prefix} + std::to_string(channel.value);
}

removal_record removal_record::decode(std::string_view row) {
  byte_reader in{row};
  removal_record record{log_offset{in.varint()}, log_time{in.varint()},
                        static_cast<dedup_loss>(in.fixed<uint8_t>())};
  return in.ok() ? record : removal_record{};
}

removal_record removal_record::load(const database& from, shard_id shard,
                                    channel_id channel) {
  auto body = body_of_row(from.get(
    state_family, state_key(state_row::cursor, shard, row_of(channel))));
  if (!body || !*body)
    return {};
  byte_reader in{**body};
  in.varint(); // The channel.
  return decode(in.string());
}

std::string removal_record::encode() const {
  std::string row;
  put_varint(row, end.value);
  put_varint(row, lost_until.value);
  put_fixed(row, static_cast<uint8_t>(cause));
  return row;
}

} // namespace eventd::storage
