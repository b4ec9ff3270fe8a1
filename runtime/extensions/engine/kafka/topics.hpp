// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/engine/kafka/refusals.hpp"

namespace eventd::runtime::engine::kafka {

/// Creates, changes and deletes topics, and asks for their offsets. It has its
/// own connections, so its questions never wait behind appends or reads.
/// Threads: any. Blocking: all calls but `last_leader` and `lacks_leader`.
class topic_admin {
public:
  explicit topic_admin(cluster& brokers);

  result<actors::topic_state> ensure(const actors::topic_plan& plan,
                                     const actors::topic_check& how);
  result<bool> remove(const actors::topic_plan& plan);
  /// Returns the size of the largest batch of records that the topic takes.
  result<size_t> batch_limit(const std::string& topic);
  /// The same as of the last check of the topic. It does not block.
  size_t last_batch_limit(const std::string& topic);

  result<actors::log_bounds> bounds(const std::string& topic,
                                    int32_t partition);
  /// Whether this broker may still lead the partition, and have followers.
  bool waits_for_followers(const std::string& topic, int32_t partition,
                           int32_t broker);
  /// Whether it had fewer replicas than `min.insync.replicas` at the last look.
  /// Newer brokers then hide their last records until a follower returns.
  bool lacks_replicas(const std::string& topic, int32_t partition);
  result<log_offset> locate(const std::string& topic, int32_t partition,
                            log_time when);
  result<std::optional<log_offset>> position_of(const std::string& topic,
                                                int32_t partition,
                                                const std::string& group);

  /// Returns the broker that led the partition when we last asked, or -1.
  int32_t last_leader(const std::string& topic, int32_t partition);

  /// Returns the failure to tell if the partition then had no leader.
  std::optional<failure> lacks_leader(const std::string& topic,
                                      int32_t partition);

  refusal_table refusals; ///< The producer fills it.

private:
  struct topic_settings {
    settings all;
    settings own; ///< Those that are not the broker's defaults.
  };

  struct request_options {
    int32_t broker; ///< Whom to ask, or -1 to let the library choose.
    bool only_validates;
  };

  /// What we last heard of a topic.
  struct known_topic {
    std::vector<int32_t> leaders;
    std::vector<replica_count> replicas;
    settings all;
    clock::time_point settings_end; ///< From then on, `all` is too old.
  };

  result<std::vector<int32_t>> leaders(const std::string& topic,
                                       milliseconds wait = max_wait);
  template <class Call, class T>
  owned<rd_kafka_event_t> ask(Call call, T* subject, void (*destroy)(T*),
                              request_options how = {-1, false});
  result<void> verdict(owned<rd_kafka_event_t> answer,
                       const std::string& topic);
  result<void> create(const actors::topic_plan& plan, bool is_dry_run);
  result<actors::topic_state> try_out(const actors::topic_plan& plan);
  settings broker_settings();
  result<void> grow(const actors::topic_plan& plan);
  result<topic_settings> describe(const std::string& topic,
                                  const std::vector<int32_t>& leaders);
  result<void> alter(const std::string& topic, const settings& all);
  result<void> apply(const std::string& topic, settings wanted,
                     topic_settings present);
  void remember(const std::string& topic, settings all);
  known_topic recall(const std::string& topic);
  result<actors::topic_state> try_to_ensure(const actors::topic_plan& plan,
                                            const actors::topic_check& how);
  void assess(const actors::topic_plan& plan, actors::topic_state& made);
  result<bool> check_mark(const actors::topic_plan& plan,
                          const actors::topic_check& how,
                          const std::vector<int32_t>& leaders);
  result<std::vector<int32_t>> await_leaders(const std::string& topic,
                                             size_t partitions);
  result<int64_t> offset_at(const std::string& topic, int32_t partition,
                            int64_t time);

  cluster& brokers_;
  client client_;
  std::mutex mutex_;
  std::map<std::string, known_topic> known_;
};

} // namespace eventd::runtime::engine::kafka
