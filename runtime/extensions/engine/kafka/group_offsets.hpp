// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>
#include <span>

#include "runtime/extensions/engine/kafka/client.hpp"

namespace eventd::runtime::engine::kafka {

using topic_partition = std::pair<std::string, int32_t>;
using offset_map = std::map<topic_partition, int64_t>;

std::span<rd_kafka_topic_partition_t>
items_of(rd_kafka_topic_partition_list_t& list);

/// The positions that Kafka keeps for the consumer group of a source.
///
/// Kafka removes them with their topic. So if the source has known a topic, and
/// the group has no position in it, all its records are new.
/// Threads: one. Blocking: up to `max_wait` for each call to a broker.
class group_offsets {
public:
  /// All three must outlive it. `update` gets the warnings, and what is known.
  group_offsets(cluster& brokers, const actors::inbox_plan& plan,
                actors::inbox_page& update);

  /// Fails if a topic is missing. librdkafka would wait for it in silence, and
  /// also for a broker that is away.
  result<void> check_topics(client& member, const std::atomic<bool>& is_closed);

  /// Returns where each partition of the topic continues, and adds to
  /// `uncommitted` what the group does not know yet. That includes the
  /// partitions of other members: they must not take a new group for an old
  /// one.
  /// @param lost a partition whose offset the broker has refused, or -1
  result<offset_map> find_starts(client& member, const std::string& topic,
                                 offset_map& uncommitted, int32_t lost = -1);

  /// Tries to commit where the topics begin that exist, so that none of their
  /// records is skipped while the source waits for another topic.
  void keep_starts(client& member, const std::atomic<bool>& is_closed);

  /// Returns false if Kafka refuses because the group is rebalancing.
  result<bool> commit(client& member, const offset_map& offsets);

  /// Fails with `ec::not_found` if a position is gone.
  result<void> verify(client& member);

  failure explain(rd_kafka_resp_err_t code);

private:
  /// Returns an element of `inbox_plan::known`.
  std::string mark(const char* verb, const std::string& topic) const;
  void note_position(const topic_partition& x);

  cluster& brokers_;
  const actors::inbox_plan& plan_;
  actors::inbox_page& update_;
  std::set<std::string> known_;
  std::map<std::string, int32_t> witnesses_; ///< A partition with a position.
  clock::time_point verify_due_;
};

} // namespace eventd::runtime::engine::kafka
