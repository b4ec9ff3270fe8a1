// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <list>
#include <memory>
#include <string>

#include "actors/extensions/queue/hub.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/extensions/amqp/frames.hpp"
#include "runtime/extensions/amqp/loss_watch.hpp"
#include "runtime/gateway/server/client_connection.hpp"

namespace eventd::limits {

/// What the server proposes, as RabbitMQ does. A client may ask for less.
inline constexpr uint16_t amqp_channels_max = 2'047;
inline constexpr uint32_t amqp_frame_bytes_max = 131'072;

/// The consumers of a node, with the channels that use basic.get. Each waits at
/// its queue through the bus. More are refused.
inline constexpr size_t amqp_receivers_max = 24'576;

/// Larger messages take turns on their way in. On their way out, they get only
/// 3/8 of the memory of all sessions, and otherwise stay in their queues.
inline constexpr size_t amqp_large_bytes = size_t{1} << 20;

/// How long a method or a publish waits for a queue that cannot be reached.
inline constexpr int64_t amqp_timeout_ms = 30'000;

} // namespace eventd::limits

namespace eventd::runtime::amqp {

class receiver;

/// What the connections of a node share. Threads: any.
struct node_state {
  size_t pool_bytes = 0; ///< The size of `server_shared::session_bytes`.
  std::vector<std::string> without_copies; ///< From --amqp-no-copies.
  std::atomic<size_t> receivers{0};
  /// What waits to be sent. Up to its limit, deliveries go on even if blocked
  /// publishers hold all `session_bytes`: only consumers can make room.
  byte_budget output_bytes{pool_bytes / 8};
  /// Bodies that have arrived in part. Beyond its limit, large messages wait.
  byte_budget partial_bytes{pool_bytes / 4};
  actors::byte_semaphore large_publishes{pool_bytes / 8};
  /// When a large delivery last found no memory, by `bus::now_ms`.
  std::atomic<int64_t> starved_at_ms{0};
  /// When the node last knew all bindings of the cluster, by `bus::now_ms`.
  std::atomic<int64_t> current_at_ms{0};
};

using charge = byte_budget::charge;

/// Returns an action on the object of a queue or exchange.
access::action action_on(const actors::route_target& x, std::string_view verb,
                         std::string_view subresource = {});

/// The part of a connection that its channels use: the way out, and what was
/// agreed in the handshake. Threads: the I/O thread.
class session : public client_connection,
                public std::enable_shared_from_this<session> {
public:
  session(accepted_socket x, node_state& of_node);
  /// For a `local_client`, which takes the frames from `output` itself.
  session(io_worker& worker, std::shared_ptr<access::caller> caller,
          node_state& of_node);

  actors::queue_hub& hub() const { return *shared().wiring.queues; }

  /// Whether neither side has begun to close the connection.
  bool is_live() const { return !is_closing_ && is_open(); }

  bool is_in_cluster() const { return static_cast<bool>(hub().wiring.link); }

  /// Whether this node sends its clients away, which then try another one.
  bool is_dismissed() const {
    return shared().draining || hub().wiring.map->is_cut_off();
  }

  /// Closes the connection, so that the client declares `x` again.
  void report_loss(const actors::route_target& x);

  /// Does that if `losses` has a lost queue.
  void check_losses();

  /// The frames of one turn of the thread leave together.
  template <class... Ts>
  void send(uint16_t channel, method_id what, const Ts&... fields) {
    put_method(output(), channel, what, fields...);
  }

  void send_content(uint16_t channel, std::string_view properties,
                    std::string_view body) {
    put_content(output(), channel, properties, body, frame_bytes_max);
  }

  /// Whether so few bytes wait for the client that consumers ask for more.
  bool wants_deliveries();
  /// The same, with some room for the deliveries that were on their way.
  bool takes_deliveries() const;
  /// Whether the node has the memory to send a message of this size.
  bool has_memory_for(size_t bytes) const;

  /// Pauses a receiver until there is room for the delivery that it has turned
  /// down. Receivers resume one after the other, or their queues would all read
  /// messages that only a few can deliver.
  void await_room(receiver& x, size_t bytes);
  void stop_awaiting_room(const receiver& x);

  /// Whether the sessions of the node hold so much that each must hold little.
  bool is_memory_short() const;

  /// Sends connection.close, and ends all channels.
  virtual void abort(const refusal& why, method_id cause = {}) = 0;

  void close() override;

  outcome<> check(const access::action& what);

  /// Checks that the client may publish to this exchange or queue.
  outcome<> check_publish(const actors::resource_kind& kind,
                          std::string_view name);

  /// Whether the client may declare, publish or consume anything in the
  /// namespace. If not, it must change nothing for the other clients.
  bool is_writer() const { return may_somewhere("create"); }

  /// A queue of the client's own needs only some right on the channels or
  /// queues of the namespace.
  outcome<> check_own_queue(bool needs_writer);

  /// Checks that the client may take the messages of a queue. For one of its
  /// own, that is the right to watch the exchanges.
  outcome<> check_consumer(const actors::route_target& queue);

  /// Whether roles let the client read the exchanges that fill this queue.
  outcome<> check_sources(const actors::route_target& queue);

  /// "queue 'jobs' in vhost '/'"
  std::string title(std::string_view kind, std::string_view name) const;

  bool owns(const actors::route_target& x) const {
    return x.queue && x.queue->connection == id;
  }

  /// Returns a text that no other call returns, on any connection. It is
  /// valid until the next call.
  const std::string& new_id() {
    last_id_.resize(id.size() + 1);
    return last_id_ += std::to_string(++ids_);
  }

  /// Waits a little, and longer after more tries.
  static task<> pause(uint64_t tries);

  /// Waits until `is_over`, for at most `limits::amqp_timeout_ms`.
  task<bool> wait_until(std::function<bool()> is_over);

  node_state& node;
  const std::string id;
  std::string space; ///< The namespace; empty until connection.open.
  std::string virtual_host;
  std::string user;
  size_t frame_bytes_max = limits::amqp_frame_bytes_max;
  bool hears_cancel = false;
  bool hears_blocked = false;
  bool qos_changes_consumers = false;
  loss_watch losses; ///< Empty on a single node.
  wakeup progress;   ///< Notified whenever something that was open has ended.

protected:
  std::string& output();
  size_t unsent() const { return output_.size() + writing_.size(); }

  /// `wants_deliveries` has been false, and may be true now.
  virtual void on_room() = 0;

  bool is_closing_ = false;
  bool has_left_ = false; ///< A write has failed.
  uint64_t sent_s_ = 0;   ///< When the last write began, by `bus::now_s`.

private:
  bool is_open() const { return socket_->is_open() || is_open_locally_; }
  void write();
  void charge_output();
  task<> resume_receivers();
  bool may_somewhere(std::string_view verb) const;

  std::string output_;
  std::string writing_;
  charge output_charge_;
  charge node_output_charge_{node.output_bytes};
  std::list<std::pair<receiver*, size_t>> paused_; ///< See `await_room`.
  size_t resumed_bytes_ = 0;                       ///< Of expected deliveries.
  uint64_t ids_ = 0;
  std::string last_id_ = id + '-';
  bool is_writing_ = false;
  bool is_open_locally_ = false;
  bool is_resuming_ = false;
  bool was_full_ = false;
};

} // namespace eventd::runtime::amqp
