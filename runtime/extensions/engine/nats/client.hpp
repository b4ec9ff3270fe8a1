// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string_view>
#include <thread>

#include "runtime/extensions/engine/nats/dialer.hpp"

namespace eventd::runtime::engine::nats {

/// Messages that are sent in their order, and of which each gets one reply.
struct request {
  size_t count = 1;
  size_t bytes = 0; ///< What counts against `limits::engine_queue_bytes_max`.
  /// Its log has no other append open, so it may pass that limit. Otherwise a
  /// stream that does not answer would stop all others.
  bool is_alone = false;
  /// The server drops copies. So if the connection ends, as it does when a
  /// login expires, the messages are sent once more on the next.
  bool may_repeat = false;
  milliseconds max_wait = engine::max_wait;
  /// Makes a message. It runs on the thread that sends.
  std::function<result<message_ptr>(size_t index, const char* reply_to)> make;
  /// Is called once for each message, and never before `send` has returned.
  /// `ec::timeout` means that the server may have got the message.
  std::function<void(size_t index, const result<natsMsg*>& reply)> on_reply;
};

/// What a consumer says about a message that it delivers.
struct delivery {
  natsMsg* message = nullptr;
  uint64_t sequence = 0; ///< In the stream.
  uint64_t number = 0;   ///< Counts the consumer's deliveries from 1.
  uint64_t time_ns = 0;
  uint64_t pending = 0; ///< About how many messages follow.
};

result<message_ptr> make_message(const std::string& subject,
                                 const char* reply_to, std::string_view body);
std::string_view body_of(natsMsg* x);
/// Returns an empty text if there is no such header.
std::string_view header_of(natsMsg* x, const char* name);

/// One connection to NATS, with two threads. The sender connects and writes, so
/// it may block. The loop never blocks, and runs all handlers. Only `post` may
/// be called from another thread than the loop.
class client {
public:
  using task = std::function<void()>;

  explicit client(actors::engine_access access);
  /// Runs what was posted, and fails the open requests. Timers are dropped.
  ~client();
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  void post(task work);
  void after(milliseconds pause, task work);

  /// Fails at once if no server could be reached. Returns an id for `forget`.
  uint64_t send(request what);
  /// Ends a request without a call of its handler. It may have ended already.
  void forget(uint64_t id);

  /// Grows with each new connection.
  uint64_t connection_number() const { return connection_number_; }

  /// Returns the limit of the server that was last connected, or 0.
  size_t max_payload() const { return max_payload_; }

  /// Who gets the deliveries of a consumer, by "STREAM.CONSUMER".
  std::map<std::string, std::function<void(const delivery&)>, std::less<>>
    listeners;

private:
  struct call {
    request what;
    uint64_t id = 0;
    /// How many messages the sender has taken. The loop sets it to stop that.
    std::atomic<size_t> taken = 0;
    std::atomic<uint64_t> connection = 0; ///< The number of the one it went on.
    std::vector<bool> is_answered;
    size_t answers = 0;
    size_t taken_before = 0; ///< On a connection that has ended.
    clock::time_point deadline;
  };

  // These run on the loop.
  void run_loop();
  void receive(natsMsg* x);
  void answer(uint64_t id, size_t index, const result<natsMsg*>& reply);
  void fail(uint64_t id, const failure& why);
  void fail_all(const failure& why);
  void repeat_or_fail(uint64_t connection);

  // These run on the sender.
  void run_sender();
  result<connection_ptr> connect();
  void serve(connection_ptr connection, uint64_t number);
  void write_calls(natsConnection* connection, uint64_t number);
  bool write(natsConnection* connection, call& x);

  dialer dialer_;
  const std::string inbox_; ///< How all reply subjects begin.
  std::atomic<bool> lacks_permission_ = false;
  std::atomic<size_t> max_payload_ = 0;
  std::atomic<bool> has_backlog_ = false; ///< As the last delivery has said.

  std::multimap<clock::time_point, task> timers_;
  std::set<std::pair<clock::time_point, uint64_t>> deadlines_; ///< Of calls.
  std::map<uint64_t, std::shared_ptr<call>> calls_;
  uint64_t last_id_ = 0;
  uint64_t connection_number_ = 0;
  size_t bytes_ = 0;
  std::optional<failure> away_;

  std::mutex mutex_; ///< Guards what follows.
  std::condition_variable wakes_loop_;
  std::condition_variable wakes_sender_;
  std::vector<task> tasks_;
  std::vector<message_ptr> received_;
  std::deque<std::shared_ptr<call>> unsent_;
  bool is_subscribed_ = false;
  bool stops_sender_ = false;
  bool stops_loop_ = false;

  std::thread loop_;
  std::thread sender_;
};

} // namespace eventd::runtime::engine::nats
