// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/units.hpp"

namespace rocksdb {
class TablePropertiesCollectorFactory;
}

namespace eventd::storage {

/// The most channels that a table file lists. The bytes of all others are
/// counted together, and are assumed to be hidden in the same proportion.
inline constexpr size_t listed_channels_max = 1'000;

/// Describes what a table file of a shard's log contains. RocksDB writes this
/// into each file that it creates, so we can tell how much of a file is still
/// needed without reading it.
struct log_contents {
  struct channel {
    channel_id id;
    /// The end of the channel's first entry in this file.
    log_offset first_end;
    log_offset end; ///< The end of its last entry in this file.
    uint64_t bytes = 0;
    /// Where its first entry begins. For a file of an older version it is a
    /// lower bound.
    log_offset first = {};
    uint64_t blanks = 0; ///< Its erased events that are blank already.
  };

  std::vector<channel> channels;
  uint64_t unlisted_bytes = 0; ///< Events of the channels that are not listed.
  uint64_t other_bytes = 0;    ///< Commands, barriers and changes.
  uint64_t textless_bytes = 0; ///< Those of them without a user's text.

  /// Leaves out the fields that older versions would not accept.
  std::string encode() const;

  /// Returns `first` and `blanks` of each channel.
  std::string encode_blanks() const;

  /// Reads all properties, one after the other. Later ones may be missing.
  /// Returns none if it is malformed, or from another version of eventd.
  static std::optional<log_contents> decode(std::string_view text);
};

/// The names of the table properties that hold it.
inline constexpr const char* log_contents_name = "eventd.log";
inline constexpr const char* textless_bytes_name = "eventd.log.textless";
inline constexpr const char* blanks_name = "eventd.log.blanks";

/// Returns the payload of a record if it is a command, or else nothing. It does
/// not check the CRC.
std::string_view command_of_record(std::string_view record);

/// Whether a command may hold anything that a user has written. Trims and plain
/// cursors do not, so an erasure rewrites no file because of them.
bool may_hold_text(std::string_view command);

/// Returns a factory that makes RocksDB write `log_contents` into each table
/// file of a log.
std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> log_contents_noted();

} // namespace eventd::storage
