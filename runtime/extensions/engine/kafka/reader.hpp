// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <condition_variable>
#include <deque>

#include "runtime/extensions/engine/kafka/producer.hpp"

namespace eventd::runtime::engine::kafka {

/// Reads partitions without a consumer group. A broker answers one fetch of a
/// connection at a time, and holds it back if there is nothing new. So a driver
/// has one reader for the ends of its logs, and one for all that are behind. A
/// third one fetches single events, because a client has one size for all its
/// fetches.
///
/// Threads: any. It starts its own with the first call. Only the destructor
/// blocks.
class reader {
public:
  reader(cluster& brokers, read_kind kind);
  ~reader();
  reader(const reader&) = delete;
  reader& operator=(const reader&) = delete;

  void read(std::shared_ptr<log_target> log, log_offset from,
            actors::engine_handler<actors::engine_page> then);

private:
  struct request {
    std::shared_ptr<log_target> log;
    log_offset from;
    actors::engine_handler<actors::engine_page> then;
    clock::time_point end;
  };

  /// One partition. It stays open between requests, and librdkafka reads ahead.
  struct stream {
    int32_t partition = 0;
    owned<rd_kafka_topic_t> topic;
    owned<rd_kafka_queue_t> queue;     ///< Null while it is stopped.
    log_offset next;                   ///< The queue continues here.
    owned<rd_kafka_queue_t> leftovers; ///< See `discard`.
    std::deque<request> requests;      ///< They take turns.
    clock::time_point used;
    clock::time_point starting_until;
    bool is_busy = false;       ///< The last page was large.
    size_t event_bytes = 1'024; ///< The average of the last page.
  };

  void notify();
  void serve();
  void sweep();
  bool serve_streams();
  bool serve_request(stream& x);
  std::optional<result<actors::engine_page>> drain(stream& x, const request& y);
  rd_kafka_resp_err_t take(stream& x, const rd_kafka_message_t& record,
                           const request& y);
  result<void> start(stream& x, const request& y);
  static void stop(stream& x);

  cluster& brokers_;
  const read_kind kind_;
  const bool is_tail_ = kind_ == read_kind::follow;

  std::mutex mutex_; ///< librdkafka locks it, so never call that with it held.
  std::condition_variable changed_;
  std::vector<request> arrived_;
  bool has_update_ = false;
  bool is_closed_ = false;
  std::thread thread_;

  // Only the thread uses these.
  client client_;
  std::map<std::pair<std::string, int32_t>, stream> streams_;
  page_builder page_{actors::engine_kind::kafka, true};
  std::vector<field> headers_;
};

} // namespace eventd::runtime::engine::kafka
