// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include "storage/log/write_job.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"
#include "storage/state/copy.hpp"

/// How one replica writes anew what is damaged, from what another one has.
namespace eventd::storage {

/// What this node has of a place that is damaged on another: the record, or up
/// to `limits::mend_rows_max` rows of `idx` from the one on that holds the
/// offset. Only what is applied here, because that can be no other on any
/// node. Blocking.
/// @errors `ec::not_found`; `ec::conflict`: not applied here yet;
///   `ec::corrupt_record`: damaged here, too; `ec::invalid_request`
result<copied_entries> read_for_mending(const database& from,
                                        const damaged_place& place);

/// The rows that mend the place, from what another node gave. Everything is
/// checked: CRC, the entry's `term` where it is known (else 0), the channel,
/// offsets and number of events where the row tells them.
/// @errors `ec::corrupt_record`: it is not what is wanted
result<std::vector<row_change>> rows_of_mended(const damaged_place& place,
                                               raft_term term,
                                               const copied_entries& from);

/// The rows that mend a damaged row of `idx` from this node's own log, up to
/// the one that holds the offset. Blocking: may read much of the log.
/// @errors `ec::not_found`: there is no such row; `ec::corrupt_record`: the log
///   is damaged there, too, or the place is a record; `ec::io_error`
result<std::vector<row_change>> rows_from_own_log(const database& db,
                                                  const damaged_place& place);

} // namespace eventd::storage
