// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/log_contents.hpp"

#include <algorithm>
#include <unordered_map>

#include <rocksdb/table_properties.h>

#include "storage/codec/blanks.hpp"
#include "storage/codec/entry.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

/// More events than one entry has.
constexpr uint64_t entry_events_bound = 65'536;

/// Whether it is a cursor of actors/subscription/cursor.hpp with no event that
/// waits or was given up. Those come with replies and error texts.
bool is_plain_cursor(std::string_view cursor) {
  byte_reader in{cursor};
  if (in.fixed<uint8_t>() != 1)
    return false;
  constexpr int head_numbers = 5;
  for (int i = 0; i < head_numbers; ++i)
    in.varint();
  for (auto ends = 2 * in.varint(); ends > 0 && in.ok(); --ends)
    in.varint();
  // The history and the cursor's times stand in the places of URLs.
  for (auto urls = in.varint(); urls > 0; --urls)
    if (auto url = in.string(); !url.starts_with('\0') && !url.starts_with('\5')
                                && !url.starts_with('\6'))
      return false;
  auto waiting = in.varint();
  auto given_up = in.varint();
  return waiting == 0 && given_up == 0 && in.at_end();
}

/// Sources, groups and lists of failed events store their rows as cursors, too.
/// They have no channel, or a '/' in their name.
bool has_only_plain_cursors(byte_reader in) {
  in.fixed<uint16_t>(); // The kind and the format.
  for (auto rows = in.varint(); rows > 0 && in.ok(); --rows) {
    auto name = in.string();
    auto has_channel = in.varint() != UINT32_MAX;
    auto cursor = in.string();
    auto has_only_numbers = name.starts_with("clock/")
                            || name.starts_with("removed/")
                            || name.starts_with("holds/");
    if (!has_only_numbers
        && (name.find('/') != name.npos || !has_channel
            || !is_plain_cursor(cursor)))
      return false;
  }
  return in.at_end();
}

class collector : public rocksdb::TablePropertiesCollector {
public:
  const char* Name() const override { return log_contents_name; }

  /// Reads only the headers. A record's CRC is checked when it is read.
  rocksdb::Status AddUserKey(const rocksdb::Slice& key,
                             const rocksdb::Slice& value, rocksdb::EntryType,
                             rocksdb::SequenceNumber, uint64_t) override {
    auto bytes = key.size() + value.size();
    auto payload = command_of_record(value.ToStringView());
    // The placeholder of a lost entry may stand for events that are needed.
    auto is_placeholder = !value.empty() && value[0] == '\0';
    if (!holds_events(payload) && !is_placeholder) {
      contents_.other_bytes += bytes;
      if (!may_hold_text(payload))
        contents_.textless_bytes += bytes;
      return rocksdb::Status::OK();
    }
    if (auto header = decode_events_header(payload))
      note(*header, bytes, count_blanks(payload, *header));
    else
      contents_.unlisted_bytes += bytes;
    return rocksdb::Status::OK();
  }

  rocksdb::Status
  Finish(rocksdb::UserCollectedProperties* properties) override {
    (*properties)[log_contents_name] = contents_.encode();
    std::string textless;
    put_varint(textless, contents_.textless_bytes);
    (*properties)[textless_bytes_name] = std::move(textless);
    (*properties)[blanks_name] = contents_.encode_blanks();
    return rocksdb::Status::OK();
  }

  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return {{log_contents_name,
             std::to_string(contents_.channels.size()) + " channels"}};
  }

private:
  void note(const events_header& x, size_t bytes, uint32_t blanks) {
    auto end = x.first + x.count;
    if (auto known = places_.find(x.channel); known != places_.end()) {
      auto& channel = contents_.channels[known->second];
      channel.first_end = std::min(channel.first_end, end);
      channel.end = std::max(channel.end, end);
      channel.bytes += bytes;
      channel.first = std::min(channel.first, x.first);
      channel.blanks += blanks;
    } else if (contents_.channels.size() < listed_channels_max) {
      places_.emplace(x.channel, contents_.channels.size());
      contents_.channels.push_back(
        {x.channel, end, end, bytes, x.first, blanks});
    } else {
      contents_.unlisted_bytes += bytes;
    }
  }

  log_contents contents_;
  std::unordered_map<channel_id, size_t> places_; ///< Indexes into `channels`.
};

class factory : public rocksdb::TablePropertiesCollectorFactory {
public:
  const char* Name() const override { return log_contents_name; }

  rocksdb::TablePropertiesCollector*
  CreateTablePropertiesCollector(Context) override {
    return new collector; // RocksDB owns it.
  }
};

} // namespace

std::string_view command_of_record(std::string_view record) {
  if (record.size() < record_header_bytes
      || static_cast<entry_type>(record[1]) != entry_type::command)
    return {};
  return record.substr(record_header_bytes);
}

bool may_hold_text(std::string_view command) {
  if (command.empty())
    return false;
  switch (static_cast<payload_kind>(command[0])) {
  case payload_kind::close_channel:
  case payload_kind::trim_channel:
  case payload_kind::erase_events:
  case payload_kind::unschedule_events:
    return false;
  case payload_kind::put_cursors:
    return !has_only_plain_cursors(byte_reader{command});
  default:
    return true;
  }
}

std::string log_contents::encode() const {
  std::string out;
  put_varint(out, format_version);
  put_varint(out, unlisted_bytes);
  put_varint(out, other_bytes);
  put_varint(out, channels.size());
  for (const auto& x : channels) {
    put_varint(out, x.id.value);
    put_varint(out, x.first_end.value);
    put_varint(out, x.end - x.first_end);
    put_varint(out, x.bytes);
  }
  return out;
}

std::string log_contents::encode_blanks() const {
  std::string out;
  for (const auto& x : channels) {
    put_varint(out, x.first_end - x.first);
    put_varint(out, x.blanks);
  }
  return out;
}

std::optional<log_contents> log_contents::decode(std::string_view text) {
  byte_reader in{text};
  if (in.varint() != format_version)
    return std::nullopt;
  log_contents x;
  x.unlisted_bytes = in.varint();
  x.other_bytes = in.varint();
  auto n = in.varint();
  if (n > listed_channels_max)
    return std::nullopt;
  for (uint64_t i = 0; i < n; ++i) {
    channel y;
    y.id = channel_id{in.varint()};
    y.first_end = log_offset{in.varint()};
    y.end = y.first_end + in.varint();
    y.bytes = in.varint();
    x.channels.push_back(y);
  }
  if (!in.at_end())
    x.textless_bytes = in.varint();
  auto has_blanks = !in.at_end();
  for (auto& y : x.channels) {
    auto first_events = has_blanks ? in.varint() : entry_events_bound;
    y.first.value
      = y.first_end.value - std::min(y.first_end.value, first_events);
    y.blanks = has_blanks ? in.varint() : 0;
  }
  if (!in.at_end() || x.textless_bytes > x.other_bytes)
    return std::nullopt;
  return x;
}

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> log_contents_noted() {
  return std::make_shared<factory>();
}

} // namespace eventd::storage
