// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/engine/kafka/client.hpp"

namespace eventd::runtime::engine::kafka {

/// Remembers why Kafka has refused writes, until one succeeds or some time has
/// passed. Kafka has no way to try a write without storing it. Threads: any.
class refusal_table {
public:
  /// Ignores the errors that say nothing about the next event.
  void note(const std::string& topic, int32_t partition,
            rd_kafka_resp_err_t code);
  void forget(const std::string& topic, int32_t partition);

  /// @param partition `RD_KAFKA_PARTITION_UA` for any
  std::optional<failure> find(const std::string& topic, int32_t partition);

private:
  struct entry {
    failure why;
    clock::time_point end;
  };

  std::mutex mutex_;
  std::map<std::pair<std::string, int32_t>, entry> entries_;
  clock::time_point next_sweep_;
  std::atomic<bool> is_empty_ = true; ///< Saves good writes the lock.
};

} // namespace eventd::runtime::engine::kafka
