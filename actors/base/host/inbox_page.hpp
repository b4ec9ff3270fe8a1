// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors {

class inbox_receipts;

/// What a driver knows of a message, beside its event.
struct inbox_message {
  uint64_t ticket = 0; ///< Names it in its receipt. Tickets ascend.
  uint64_t stream = 0; ///< Messages with the same number have an order.
  uint64_t digest = 0; ///< The same each time that this message comes.
  bool is_new = false; ///< The engine says that it has not sent it before.
};

/// The messages that a source takes from an engine in one step.
struct inbox_page {
  event_batch events; ///< At most 1 000.
  /// With `receipts`, there is one for each event.
  std::vector<inbox_message> messages = {};
  /// Takes the update of each message. All pages of an inbox have the same.
  std::shared_ptr<inbox_receipts> receipts = {};

  uint64_t warnings = 0;    ///< How often something was dropped or changed.
  std::string warning = {}; ///< The newest of them.
  /// Why no more messages will come for now. It is mostly empty.
  std::string obstacle = {};

  /// If set, it is the `inbox_plan::known` of the source's next inbox.
  std::optional<std::set<std::string>> known = {};
  /// If set, the call has failed, and the page only brings `known`.
  std::optional<failure> problem = {};
  bool is_final = false; ///< Another try after the problem would do harm.

  void warn(std::string sentence, uint64_t count = 1) {
    warnings += count;
    if (count > 0)
      warning = std::move(sentence);
  }
};

} // namespace eventd::actors
