// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <condition_variable>

#include "runtime/engine/kafka/client.hpp"

namespace eventd::runtime::engine::kafka {

/// The consumer behind an inbox. It has a client and a thread of its own.
///
/// It lets the group rebalance only while `next` is open. So a page is
/// committed before its partitions move to another member.
///
/// Threads: any. Only the destructor blocks, and only until `has_left`.
class group_member {
public:
  group_member(cluster& brokers, actors::inbox_plan plan);
  ~group_member();
  group_member(const group_member&) = delete;
  group_member& operator=(const group_member&) = delete;

  void next(actors::engine_handler<actors::inbox_page> then);

  /// Fails the open call, and begins to leave the group.
  void close();
  bool has_left() const { return has_left_; }

private:
  using topic_partition = std::pair<std::string, int32_t>;
  using offset_map = std::map<topic_partition, int64_t>;

  void serve();
  result<void> join();
  void leave();
  result<void> check_topics();
  result<actors::inbox_page> pull();
  result<void> poll(int wait_ms);
  result<void> take(rd_kafka_event_t* event);
  result<void> take_error(rd_kafka_event_t* event);
  result<void> assign(rd_kafka_topic_partition_list_t* partitions,
                      const topic_partition& lost = {});
  result<offset_map> find_starts(const std::string& topic,
                                 const topic_partition& lost);
  result<void> commit();
  void drop_page();
  failure explain(rd_kafka_resp_err_t code);

  cluster& brokers_;
  const actors::inbox_plan plan_;

  std::mutex mutex_;
  std::condition_variable changed_;
  actors::engine_handler<actors::inbox_page> then_;
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> has_left_ = false;

  // Only the thread uses these.
  std::unique_ptr<client> client_;
  owned<rd_kafka_queue_t> queue_;
  std::map<topic_partition, owned<rd_kafka_queue_t>> partition_queues_;
  bool is_assigned_ = false; ///< The first assignment is complete.
  offset_map uncommitted_;
  page_builder events_{actors::engine_kind::kafka, false};
  actors::inbox_page page_;
  std::vector<field> headers_;

  std::thread thread_;
};

} // namespace eventd::runtime::engine::kafka
