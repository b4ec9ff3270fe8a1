// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"
#include "storage/rocks/database.hpp"
#include "storage/state/command.hpp"

namespace eventd::runtime {

/// Returns a row as it stands in the file `cursors` of a backup.
std::string saved_cursor(uint32_t shard, const storage::put_cursors::row& x);

/// Makes the database of a backup that of a new node which is alone. The old
/// node has gone on after the backup, so this one must not give out its numbers
/// again: epochs, resource versions, fences and revisions all grow by the time.
/// That also keeps two restores of one backup apart. Blocks.
/// @param cursors the file of this name in the backup
/// @param random any number
/// @errors `ec::corrupt_record`, `ec::corrupt_store`, `ec::io_error`
result<void> renew(storage::database& db, std::string_view cursors,
                   uint64_t now_ms, uint32_t random);

} // namespace eventd::runtime
