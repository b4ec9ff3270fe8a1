// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <librdkafka/rdkafka.h>

#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/engine/kafka/session_watch.hpp"
#include "runtime/extensions/engine/kafka/topic_rules.hpp"
#include "runtime/extensions/engine/message.hpp"

/// What all parts of the driver for Kafka need of librdkafka.
namespace eventd::runtime::engine::kafka {

/// Returns the time until `end`, as librdkafka takes it. It is at least 1.
int ms_until(clock::time_point end);

/// After this long without an answer, a producer's login may have expired.
inline constexpr milliseconds session_silence{2'000};

struct deleter {
  void operator()(rd_kafka_topic_t* x) const { rd_kafka_topic_destroy(x); }
  void operator()(rd_kafka_queue_t* x) const { rd_kafka_queue_destroy(x); }
  void operator()(rd_kafka_event_t* x) const { rd_kafka_event_destroy(x); }
  void operator()(rd_kafka_message_t* x) const { rd_kafka_message_destroy(x); }
  void operator()(rd_kafka_topic_partition_list_t* x) const {
    rd_kafka_topic_partition_list_destroy(x);
  }
};

template <class T>
using owned = std::unique_ptr<T, deleter>;

using offset_list = owned<rd_kafka_topic_partition_list_t>;

/// Returns the error of a call, or else of the first partition that has one.
rd_kafka_resp_err_t first_error(rd_kafka_resp_err_t code,
                                const rd_kafka_topic_partition_list_t* list);

/// Empties the library's own queue of a partition that is no longer read. Late
/// answers end up there. Before version 2.1, they keep the client from ending
/// if the topic is deleted.
void discard(rd_kafka_queue_t* queue);

/// Returns a view that points into all three arguments.
message_view view_of(const rd_kafka_message_t& record, std::string_view source,
                     std::vector<field>& headers);

/// The failure of the calls that are open when their object is destroyed.
failure closed();

/// How to reach the brokers, and why that has failed lately. The clients of one
/// driver share it. Threads: any.
class cluster : public std::enable_shared_from_this<cluster> {
public:
  cluster(actors::engine_access how, const driver_wiring& wiring)
    : access(std::move(how)), codec(wiring.kafka_codec),
      check_target_(wiring.check_target) {
    if (!access.mechanism.empty() && rd_kafka_version() < 0x02'02'00'00)
      sessions.emplace(session_silence);
  }

  /// Says whether a client may connect to this address of "host:port".
  bool allows(std::string_view broker, const sockaddr& address);
  /// Returns the guard's refusal, if there was one in the last seconds.
  result<void> check_guard();

  void note_error(rd_kafka_resp_err_t code, std::string_view text);
  void note_success();

  /// Turns an error into a failure for the user. librdkafka's calls only time
  /// out if it cannot connect, so this adds the cause.
  /// @param subject what was asked for, such as `the topic "orders"`
  failure explain(rd_kafka_resp_err_t code, const std::string& subject,
                  const char* words = nullptr);

  const actors::engine_access access;
  const std::string codec;
  std::atomic<bool> is_closing = false;  ///< No more retries or connections.
  std::optional<session_watch> sessions; ///< If logins can expire unnoticed.

  /// A new handle wants to connect before its TLS is set up. So `client::start`
  /// holds this, and `allows` waits for it. It also guards the next member.
  std::timed_mutex setup_mutex;
  result<void> tls_outcome; ///< After a failure, no client may connect.

private:
  struct cause {
    failure what;
    clock::time_point end; ///< From then on, it is too old to count.
  };

  decltype(driver_wiring::check_target) check_target_;
  std::mutex mutex_;
  cause error_;
  cause refusal_;
  std::string refused_broker_;
};

/// Returns `the topic "NAME"`.
std::string the_topic(const std::string& name);

/// One handle of librdkafka, with a thread for its errors and delivery reports.
/// Threads: any. Blocking: all calls but `wake`, and the destructor.
class client {
public:
  client(cluster& brokers, rd_kafka_type_t type, settings own)
    : brokers_(brokers), type_(type), own_(std::move(own)) {}
  ~client();
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  /// Makes the handle, unless it exists. The other calls need it.
  result<void> start(const std::function<void(rd_kafka_conf_t*)>& adjust = {});
  rd_kafka_t* get() const { return handle_; }

  result<owned<rd_kafka_topic_t>> topic(const std::string& name);

  /// Asks for the leader of each partition. It is -1 where there is none.
  /// @errors with `ec::not_found` if the topic does not exist
  result<std::vector<int32_t>>
  leaders(const std::string& name, milliseconds wait = max_wait,
          std::vector<replica_count>* replicas = nullptr);

  /// Lets the handle learn about new partitions now, and not in a few seconds.
  void refresh(rd_kafka_topic_t* topic, int wait_ms);

  /// Lets a consumer fetch again after its full queue has got room.
  void wake();

  /// Gets the delivery reports of one batch. Set it before `start`.
  std::function<void(rd_kafka_event_t*)> on_reports;

private:
  result<void> configure(rd_kafka_conf_t* conf);
  void serve();

  cluster& brokers_;
  rd_kafka_type_t type_;
  settings own_;
  rd_kafka_t* handle_ = nullptr;
  owned<rd_kafka_queue_t> events_;
  std::atomic<bool> is_closed_ = false;
  std::thread thread_;
};

} // namespace eventd::runtime::engine::kafka
