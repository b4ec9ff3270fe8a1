// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <sys/types.h>

#include "storage/model/error.hpp"

/// Keeps the machine's other accounts out of the data directory. Blocks.
namespace eventd::runtime {

/// The umask with which eventd was started. The programs that it runs get it
/// back, because podman needs its own.
inline mode_t inherited_umask = 0022;

/// Makes all future files private, and those in the data directory that an
/// earlier release has left open. If the directory has the set-group-ID bit, as
/// from Kubernetes' `fsGroup`, its group keeps its access.
/// @pre no other thread runs
/// @errors `ec::io_error`: one of its files stays open to others
result<void> make_files_private(const std::string& data_dir);

/// Whether a node with authentication has used this data directory, or has made
/// the backup that it was restored from.
bool was_secured(const std::string& data_dir);

} // namespace eventd::runtime
