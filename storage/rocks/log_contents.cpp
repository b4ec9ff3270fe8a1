// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/log_contents.hpp"

#include <algorithm>
#include <unordered_map>

#include <rocksdb/table_properties.h>

#include "storage/codec/entry.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

class collector : public rocksdb::TablePropertiesCollector {
public:
  const char* Name() const override { return log_contents_name; }

  /// Reads only the headers. A record's CRC is checked when it is read.
  rocksdb::Status AddUserKey(const rocksdb::Slice& key,
                             const rocksdb::Slice& value, rocksdb::EntryType,
                             rocksdb::SequenceNumber, uint64_t) override {
    auto bytes = key.size() + value.size();
    auto record = value.ToStringView();
    auto payload = record.substr(std::min(record.size(), record_header_bytes));
    if (!holds_events(payload)
        || static_cast<entry_type>(record[1]) != entry_type::command) {
      contents_.other_bytes += bytes;
      return rocksdb::Status::OK();
    }
    if (auto header = decode_events_header(payload))
      note(*header, bytes);
    else
      contents_.unlisted_bytes += bytes;
    return rocksdb::Status::OK();
  }

  rocksdb::Status
  Finish(rocksdb::UserCollectedProperties* properties) override {
    (*properties)[log_contents_name] = contents_.encode();
    return rocksdb::Status::OK();
  }

  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return {{log_contents_name,
             std::to_string(contents_.channels.size()) + " channels"}};
  }

private:
  void note(const events_header& x, size_t bytes) {
    auto end = x.first + x.count;
    if (auto known = places_.find(x.channel); known != places_.end()) {
      auto& channel = contents_.channels[known->second];
      channel.first_end = std::min(channel.first_end, end);
      channel.end = std::max(channel.end, end);
      channel.bytes += bytes;
    } else if (contents_.channels.size() < listed_channels_max) {
      places_.emplace(x.channel, contents_.channels.size());
      contents_.channels.push_back({x.channel, end, end, bytes});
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
    return std::nullopt;
  return x;
}

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> log_contents_noted() {
  return std::make_shared<factory>();
}

} // namespace eventd::storage
