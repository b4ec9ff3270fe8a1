// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/nats/api.hpp"

namespace eventd::runtime::engine::nats {

/// Reads one stream through temporary pull consumers. Its functions do what
/// `actors::engine_log` says. Threads: the client's loop.
///
/// A consumer may sit on a replica that lags. So its messages count, but its
/// silence does not: only the stream's leader can say that nothing is there.
class reader : public std::enable_shared_from_this<reader> {
public:
  reader(client& to, const actors::topic_plan& plan)
    : client_(to), stream_(plan.name), source_(plan.source) {}

  void read(log_offset from, read_kind kind,
            engine_handler<actors::engine_page> then);
  void bounds(engine_handler<actors::log_bounds> then);
  void locate(log_time when, engine_handler<log_offset> then);
  void position_of(const std::string& consumer,
                   engine_handler<std::optional<log_offset>> then);

  /// Sees each answer of the stream's leader, and returns why appends fail.
  std::function<std::optional<failure>(const json::value& info)> on_info;

  /// Fails the open reads, and deletes the consumers.
  void close();

private:
  /// A place in the stream, with what was read ahead from there.
  struct cursor {    // NOLINT(*.Padding): there are few, so group by topic
    log_offset from; ///< Where `page` begins.
    log_offset next; ///< Where it ends.
    page_builder page{actors::engine_kind::jetstream, true};
    bool is_due = false; ///< The page has waited long enough to be filled.
    /// A jump is a hole, unless the stream was trimmed. The leader knows which.
    log_offset jumped_to;
    log_offset checked_to;

    engine_handler<actors::engine_page> then; ///< The read that is open.
    bool follows = false;
    bool is_for_one = false; ///< It reads one message, and is then dropped.
    clock::time_point used;  ///< When a read has last begun or ended.
    uint64_t turn = 0;       ///< Counts the reads that have ended.
    bool is_asking = false;  ///< A call of the API is open.
    bool is_dropped = false;

    std::string consumer; ///< Empty if there is none.
    uint64_t delivered = 0;
    uint64_t pending = 0;
    bool is_quiet = false;          ///< The consumer seems to have nothing.
    bool is_stalled = false;        ///< A whole pull has brought nothing.
    std::optional<failure> problem; ///< Why the last consumer was given up.

    uint64_t pull = 0; ///< The id of the open request, or 0.
    /// The next request, if it was sent before `pull` has ended.
    uint64_t early_pull = 0;
    /// The request before `pull`. The server serves open requests in turn, so
    /// it may still be open there.
    uint64_t late_pull = 0;
    /// False once an overlapping pull has ended early, as on a slow link.
    bool may_overlap = true;
    size_t batch = 16;           ///< How many messages a pull asks for.
    size_t batch_max = SIZE_MAX; ///< The server's limit for that.
    size_t pulled = 0;
    size_t pulled_bytes = 0;
    clock::time_point pulled_since;
  };
  using cursor_ptr = std::shared_ptr<cursor>;

  void ask_bounds(engine_handler<actors::log_bounds> then);
  void watch(const cursor_ptr& x);
  void advance(const cursor_ptr& x);
  void finish(const cursor_ptr& x, result<actors::engine_page> outcome);
  void check(const cursor_ptr& x);
  void on_bounds(const cursor_ptr& x, const actors::log_bounds& now);
  void skip_hole(const cursor_ptr& x, log_offset end);
  void start_consumer(const cursor_ptr& x, int tries, clock::time_point end);
  void stop_consumer(cursor& x);
  void pull(const cursor_ptr& x);
  uint64_t send_pull(const cursor_ptr& x);
  void on_status(const cursor_ptr& x, const result<natsMsg*>& reply);
  void end_pull(cursor& x);
  static size_t next_batch(const cursor& x);
  bool should_overlap(const cursor& x) const;
  void on_delivery(const cursor_ptr& x, const delivery& got);
  void drop(cursor_ptr x);

  client& client_;
  const std::string stream_;
  const std::string source_;
  std::vector<cursor_ptr> cursors_;
  std::vector<field> headers_;
  uint64_t identity_ = 0; ///< As `bounds` has last returned it.
  std::string leader_;    ///< The server that has last answered for the stream.
};

} // namespace eventd::runtime::engine::nats
