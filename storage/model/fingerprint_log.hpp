// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/model/units.hpp"

/// A channel whose dedup window outlasts its retention has a second log in its
/// shard, with the fingerprints of the removed events (decision 70). To the
/// storage, that log is one more channel.
namespace eventd::storage {

inline constexpr uint64_t fingerprint_log_bit = uint64_t{1} << 31;

/// While the ids of all channels are below this, each has room for such a log.
inline constexpr uint64_t fingerprinted_ids_end = fingerprint_log_bit - 1;

/// No object's log has a name that begins like this.
inline constexpr std::string_view fingerprint_log_prefix = "fingerprints/";

constexpr channel_id fingerprint_log_of(channel_id channel) {
  return channel_id{channel.value | fingerprint_log_bit};
}

constexpr channel_id channel_of_fingerprint_log(channel_id log) {
  return channel_id{log.value & ~fingerprint_log_bit};
}

inline std::string fingerprint_log_name(channel_id channel) {
  return std::string{fingerprint_log_prefix} + std::to_string(channel.value);
}

constexpr bool is_fingerprint_log(std::string_view name) {
  return name.starts_with(fingerprint_log_prefix);
}

/// Why a dedup window has forgotten events. Nodes send and store these numbers.
enum class dedup_loss : uint8_t {
  expiry,    ///< Their time was over, by the length that the window had then.
  memory,    ///< The node's memory budget was used up.
  retention, ///< The window was not asked to outlast them.
  engine,    ///< A window in an engine holds a fixed number of events.
  restart,   ///< A channel in memory begins empty.
  quota,     ///< Their fingerprints did not fit into the namespace's quota.
  disk,      ///< The same for the disk.
  damage,    ///< Their fingerprints cannot be read.
  upgrade,   ///< They were removed while a node ran a version before 0.14.0.
};

} // namespace eventd::storage
