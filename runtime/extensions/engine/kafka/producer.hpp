// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/threads/job_pool.hpp"
#include "runtime/extensions/engine/kafka/topics.hpp"

namespace eventd::runtime::engine::kafka {

/// A leader gives up a follower within 1.5 times `replica.lag.time.max.ms`,
/// which is 30 s by default.
inline constexpr milliseconds follower_patience{45'000};

/// Where one `engine_log` appends and reads.
struct log_target {
  log_target(actors::topic_plan topic, std::optional<uint32_t> number);

  const actors::topic_plan plan;
  const int32_t partition; ///< `RD_KAFKA_PARTITION_UA` for a sink.

  /// Kafka's size limit is for a whole batch of records. This is what we know
  /// about it: batches must be smaller.
  std::atomic<size_t> refused_bytes = SIZE_MAX;
  std::atomic<size_t> appends_admitted = 0; ///< Those without an answer.
  std::atomic<size_t> appends_open = 0;     ///< Those that librdkafka has.
  std::atomic<size_t> batch_bytes = 0;      ///< Of those appends.
  std::atomic<bool> is_closed = false;

  /// This broker has not answered an append. Until `doubt_end`, it may have the
  /// records and wait for its followers. A later append that succeeds ends
  /// that.
  std::atomic<int32_t> doubted_broker = -1;
  std::atomic<clock::time_point> doubt_end = {};
};

/// Appends for all logs of a driver. Threads: any. Only the destructor blocks.
class producer {
public:
  producer(cluster& brokers, topic_admin& admin)
    : brokers_(brokers), admin_(admin) {}
  ~producer();
  producer(const producer&) = delete;
  producer& operator=(const producer&) = delete;

  /// Connects, so that the first append does not have to wait for that.
  void prepare(std::shared_ptr<log_target> to);

  void append(std::shared_ptr<log_target> to, event_batch events,
              std::function<void(actors::append_report)> then);

private:
  struct call;
  struct slot;

  void hurry();
  result<client*> client_for(log_target& to);
  result<bool> send(call& x);
  rd_kafka_resp_err_t produce(client& via, rd_kafka_topic_t* topic, slot& x,
                              message_writer& writer);
  void take_reports(client& via, rd_kafka_event_t* batch);
  void fail(client& via, slot& x, ec code, rd_kafka_resp_err_t why);
  void settle(call* x);

  cluster& brokers_;
  topic_admin& admin_;
  std::atomic<size_t> queued_bytes_ = 0;
  std::atomic<size_t> unsent_ = 0; ///< Appends that wait for the sender.
  /// By their largest batch. There is only one, unless a topic has a low limit.
  std::map<size_t, std::unique_ptr<client>> clients_;
  clock::time_point next_refresh_;
  /// Its one thread keeps the order, and owns the two members above.
  std::optional<job_pool> sender_{std::in_place, 1};
};

} // namespace eventd::runtime::engine::kafka
