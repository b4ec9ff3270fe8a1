// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "runtime/extensions/amqp_management/backend.hpp"
#include "runtime/extensions/amqp_management/definitions.hpp"

namespace eventd::runtime::management {

/// Remembers which `--amqp-definitions` a node has imported last. Importing
/// them again would bring back deleted users and old passwords. Each node has a
/// ConfigMap in `eventd-system`, so that a new or restored node knows it too.
struct import_record {
  static task<result<import_record>> find(backend& to,
                                          const definitions& given);

  /// Call it when the definitions are imported.
  task<result<void>> store(backend& to) const;

  struct entry {
    std::string digest;      ///< A slow hash, because they contain passwords.
    bool is_partial = false; ///< Some were left out for lack of space or quota.

    bool operator==(const entry&) const = default;
  };

  /// This node has imported the same ones last, or another node has since.
  bool is_unchanged = false;
  bool has_any = false; ///< Some node has imported some definitions.
  entry now = {};       ///< Describes the given definitions.
  entry own = {};       ///< This node's stored record.
};

} // namespace eventd::runtime::management
