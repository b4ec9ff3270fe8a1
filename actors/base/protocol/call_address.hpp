// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "storage/model/units.hpp"

namespace eventd::actors {

/// The kind of actor that gets a call from another node.
enum class call_target : uint8_t {
  channel,      ///< `key` is a channel id.
  subscription, ///< `name` is "namespace/name".
  replica,      ///< Of `shard`.
  supervisor,
  resources,
  membership,
  reader,
  store,
  controller, ///< Of the node itself, whatever it leads.
  group,      ///< `name` is "namespace/name".
  workload,   ///< `name` is the key of its object.
  queue,      ///< A QUEUE or an EXCHANGE. `name` is the uid of its object.
  eraser,
  audit_reader,
};

struct call_address {
  uint64_t node = 0; ///< Where the actor is.
  call_target kind = call_target::channel;
  shard_id shard{};
  uint64_t key = 0;
  std::string name{};
  /// The asker may ask again though the first call may have been carried out.
  bool repeatable = false;
};

} // namespace eventd::actors
