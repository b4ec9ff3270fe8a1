// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace eventd::storage {
struct rescued_shard;
} // namespace eventd::storage

/// Brings a damaged single node back. Blocking: all calls.
namespace eventd::runtime {

/// Checks all files. If one is damaged, it builds a new database from what is
/// readable, renews that like a backup, and moves the old files into the folder
/// `before-salvage-N`. It finishes what an interrupted call has begun.
/// @param interrupted is asked often, and ends the salvage
/// @errors `ec::invalid_config`: it belongs to a cluster;
///   `ec::data_dir_in_use`, `ec::io_error`, `ec::no_space`, `ec::shutting_down`
result<void> salvage(const std::string& data_dir,
                     const std::function<bool()>& interrupted);

/// Refuses a directory in which a salvage was exchanging the files.
/// @errors `ec::invalid_config`
result<void> refuse_partial_salvage(const std::string& data_dir);

/// Adds the ways forward to an error that tells of damage.
failure advise_salvage(failure why);

/// The step of `salvage` that makes objects, channels and cursors fit each
/// other again, and logs what is lost.
void reconcile_rescued(std::vector<storage::rescued_shard>& shards,
                       bool is_state_damaged);

} // namespace eventd::runtime
