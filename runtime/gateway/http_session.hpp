// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/access/caller.hpp"
#include "runtime/gateway/body_pace.hpp"
#include "runtime/gateway/connection_counter.hpp"
#include "runtime/gateway/router.hpp"
#include "runtime/net/framing_guard.hpp"
#include "runtime/net/message_parser.hpp"
#include "runtime/net/net.hpp"
#include "runtime/net/server_socket.hpp"

namespace eventd::runtime {

class io_worker;
struct review;

/// Speaks another protocol on a connection that began with HTTP.
class upgraded_connection {
public:
  virtual ~upgraded_connection() = default;
  virtual void pass_second() = 0;
  virtual void drain() = 0; ///< The node stops: take leave.
  virtual void lock_out(const failure& why) = 0; ///< Its rights have ended.
  virtual void cut() = 0;
};

/// One connection of a client: reads a request, hands it to its handler, and
/// goes on with the next, which may be in the buffer already. Lives as long as
/// its coroutine. Threads: the I/O thread.
class http_session : public std::enable_shared_from_this<http_session> {
public:
  http_session(io_worker& worker, tcp_socket socket, connection_ticket ticket,
               bool is_tls);
  ~http_session();
  http_session(const http_session&) = delete;
  http_session& operator=(const http_session&) = delete;

  void start();
  void close_if_late();
  void close_if_idle();
  void close();

  // -- for the handlers: what was asked ---------------------------------------

  io_worker& worker() { return worker_; }
  std::string_view method() const { return request_.method(); }
  std::string_view target() const { return framing_.target; }
  const api_request& request() const { return routed_.request; }
  std::span<const cloudevents::field> fields() const {
    return request_.fields();
  }
  std::string_view header(std::string_view name) const {
    return find_field(fields(), name);
  }
  /// A field that is a list, and so may stand on several lines.
  std::string header_list(std::string_view name) const;
  bool wants_websocket() const {
    return iequals(header("upgrade"), "websocket");
  }
  /// Whether the client has sent more than the header.
  bool has_unread() const { return !body_done_ || begin_ < end_; }
  bool speaks_chunked() const { return request_.version() >= 11; }

  /// How the client may call this node: `--public-url`, else by the `Host` of
  /// its request. Without a slash at its end.
  std::string base_url() const;

  /// Reads the body, after `100 Continue` where the client waits for it.
  /// The answer is a view until the request ends.
  /// @errors `ec::payload_too_large`, `ec::overloaded` (the node holds too many
  ///   bytes), `ec::invalid_request`, `ec::unreachable` (the client is gone)
  task<result<std::string_view>> read_body(size_t bytes_max);

  // -- for the handlers: who asks -------------------------------------------

  const std::shared_ptr<access::caller>& caller() const { return caller_; }
  /// The request in the words of a role.
  const access::action& action() const { return action_; }

  /// May the caller have eventd send to this URL? @errors `ec::forbidden`
  result<void> check_target(std::string_view url);

  /// Tells the audit log that the request changes nothing.
  void mark_dry_run() { is_dry_run_ = true; }

  // -- for the handlers: the answer -------------------------------------------

  /// Starts the answer's head; add fields with `add_header`.
  std::string& begin(unsigned status);

  /// Ends and sends an answer whose body is known.
  /// @returns false if the client is gone
  task<bool> finish(std::string_view body);

  /// Ends the head of an answer without a length; then `write` each piece.
  task<bool> begin_stream();
  task<bool> write(std::string_view bytes);

  /// Ends it; `trailer` may hold header lines. Where it is not called the
  /// client sees that the answer was cut.
  task<bool> end_stream(std::string_view trailer = {});

  /// Answers an error: a `Status` for Kubernetes clients, a problem for all
  /// others. `status` 0: by its code. `headers`: whole lines.
  /// An EventSource gives up for good on any status but 200: where it may
  /// repeat its call, it gets a stream that only tells it when.
  task<bool> fail(const failure& why, unsigned status = 0,
                  std::string_view headers = {});

  /// Tells errors and the audit log the name of a new object.
  void name_object(std::string name);

  /// Lets the system find out whether the client's machine is still there,
  /// while nothing is sent to it.
  void probe_client();

  /// Has the client ended the connection? Does not wait.
  bool has_client_left() { return socket_->has_ended(); }

  /// Calls `then` if it does so. An empty function ends this: pass one before
  /// the answer is written.
  void when_client_leaves(std::function<void()> then);

  /// Gives the connection away after a 101. It counts as this session's until
  /// the handler returns.
  void hand_over(std::weak_ptr<upgraded_connection> to);
  const std::shared_ptr<server_socket>& socket() { return socket_; }

  /// The status of the last head, 0 before it.
  unsigned status() const { return status_; }

private:
  task<> run();
  task<bool> read_header();
  task<> serve();
  task<bool> admit_page();
  task<> handle();
  task<> handle_stranger(failure why);
  task<> handle_caller();
  access::action action_of_request();
  result<void> identify();
  result<void> authorize();
  void check_again();
  task<> refuse(failure why, std::string headers = {});
  task<bool> receive();
  task<bool> send();
  task<result<void>> continue_if_asked();
  task<result<std::string_view>> read_known_length(size_t bytes_max);
  task<result<std::string_view>> read_chunked(size_t bytes_max);
  task<> linger();
  result<void> reserve(size_t bytes, size_t body_bytes);
  bool had_fold(std::string_view bytes);
  void make_room();
  void end_request();
  bool is_event_source() const;
  void skip_small_body();
  void set_deadline(uint64_t seconds);
  void set_header_deadline();
  const gateway_limits& bounds() const;

  std::string_view unread() const {
    return std::string_view{input_}.substr(begin_, end_ - begin_);
  }

  io_worker& worker_;
  connection_ticket ticket_;
  const std::shared_ptr<server_socket> socket_;
  const std::shared_ptr<access::caller> caller_;
  std::weak_ptr<upgraded_connection> upgraded_;
  std::function<void()> when_left_;
  std::string input_; ///< Received and not yet used: [begin_, end_).
  size_t begin_ = 0;
  size_t end_ = 0;
  std::string output_;
  message request_;
  std::optional<message_parser<true>> parser_;
  framing framing_;
  routed routed_;
  access::action action_;
  std::string query_;       ///< Without its token, if it had one.
  std::string object_name_; ///< Of `name_object`.
  std::string_view page_;   ///< Origin of a web page that may read the answer.
  body_pace pace_;
  uint64_t deadline_s_ = 0;   ///< 0: none.
  size_t reserved_bytes_ = 0; ///< Of the node's bytes in flight.
  size_t header_bytes_ = 0;
  unsigned status_ = 0;
  char last_byte_ = 0;
  bool folded_ = false;
  bool idle_ = true;
  bool body_done_ = true;
  bool keep_alive_ = false;
  bool lingers_ = false;
  bool is_admitted_ = false; ///< `caller_` stands for this request.
  bool is_change_ = false;   ///< The audit log waits for its status.
  bool is_dry_run_ = false;
};

/// What the routes of route_list.hpp answer with; each answers one request.
task<> handle_events(http_session& session);
task<> handle_hook(http_session& session);
task<> handle_read(http_session& session);
task<> handle_bare_events(http_session& session);
task<> handle_session(http_session& session);
task<> handle_members(http_session& session);
task<> handle_member(http_session& session);
task<> handle_call(http_session& session);
task<> handle_call_all(http_session& session);
task<> handle_progress(http_session& session);
task<> handle_kept(http_session& session);
task<> handle_operation(http_session& session);
task<> handle_object(http_session& session);
task<> handle_pause(http_session& session);
task<> handle_resume(http_session& session);
task<> handle_seek(http_session& session);
task<> handle_cluster(http_session& session);
task<> handle_life(http_session& session);
task<> handle_ready(http_session& session);
task<> handle_started(http_session& session);
task<> handle_metrics(http_session& session);
task<> handle_discovery(http_session& session);
task<> handle_nothing(http_session& session);
task<> handle_no_object(http_session& session);
task<> handle_no_channel(http_session& session);

/// A question of a Kubernetes client that is no object.
task<> handle_review(http_session& session, const review& what);

} // namespace eventd::runtime
