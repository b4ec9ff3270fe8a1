// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <condition_variable>

#include "actors/base/host/inbox_receipts.hpp"
#include "runtime/extensions/engine/kafka/group_offsets.hpp"

namespace eventd::runtime::engine::kafka {

/// The consumer behind an inbox. It has a client and a thread of its own.
///
/// Records wait in a queue of their own. So while a slow sink works on a page,
/// the member goes on committing, and answering its group.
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
  void serve();
  bool await_call(milliseconds wait);
  result<void> join();
  void leave();
  result<void> follow_group(int wait_ms);
  result<void> assign(rd_kafka_topic_partition_list_t* partitions);
  result<void> revoke();
  result<void> commit();
  result<void> pull();
  void read_records();
  result<void> take_error(owned<rd_kafka_event_t> event);
  void write_off();
  result<void> check_topics() {
    return offsets_.check_topics(*client_, is_closed_);
  }

  cluster& brokers_;
  const actors::inbox_plan plan_;

  std::mutex mutex_;
  std::condition_variable changed_;
  actors::engine_handler<actors::inbox_page> then_;
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> has_left_ = false;

  // Only the thread uses these.
  std::unique_ptr<client> client_;
  owned<rd_kafka_queue_t> queue_; ///< Has the events of the group.
  owned<rd_kafka_queue_t> records_;
  std::map<topic_partition, owned<rd_kafka_queue_t>> partition_queues_;
  owned<rd_kafka_event_t>
    error_; ///< It has come after the last page's records.
  bool must_join_ = true;
  bool is_assigned_ = false; ///< The first assignment is complete.
  actors::inbox_page page_;
  group_offsets offsets_{brokers_, plan_, page_};
  const std::shared_ptr<actors::inbox_receipts> receipts_
    = std::make_shared<actors::inbox_receipts>(true);
  uint64_t first_ticket_ = 0;
  std::vector<int64_t> record_offsets_; ///< From `first_ticket_` on.
  std::map<uint64_t, topic_partition> streams_;
  page_builder events_{actors::engine_kind::kafka, false};
  std::vector<field> headers_;

  std::thread thread_;
};

} // namespace eventd::runtime::engine::kafka
