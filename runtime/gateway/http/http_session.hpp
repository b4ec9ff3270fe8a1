// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/message_parser.hpp"
#include "runtime/gateway/http/body_pace.hpp"
#include "runtime/gateway/http/http_protocol.hpp"
#include "runtime/gateway/server/client_connection.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

/// Speaks another protocol on a connection that began with HTTP.
class upgraded_connection {
public:
  virtual ~upgraded_connection() = default;
  virtual void pass_second() = 0;
  virtual void drain() = 0; ///< Closes politely, as the node stops.
  /// Closes because the node is cut off.
  virtual void dismiss(const failure& why) = 0;
  /// Closes because the client has lost its permissions.
  virtual void lock_out(const failure& why) = 0;
  virtual void cut() = 0;
};

/// One connection of a client. It reads a request and passes it to its handler.
/// Then it goes on with the next, which may already be in the buffer.
/// Threads: the I/O thread.
class http_session final : public client_connection,
                           public std::enable_shared_from_this<http_session> {
public:
  http_session(http_protocol& protocol, accepted_socket accepted);
  ~http_session() override;

  task<> run() override;
  void pass_second() override;
  void drain() override;
  void dismiss(const failure& why) override;
  void close() override;

  // -- for the handlers: what was asked ---------------------------------------

  http_protocol& protocol() const { return protocol_; }
  std::string_view method() const { return request_.method(); }
  std::string_view target() const { return framing_.target; }
  std::string_view host() const { return framing_.host; }
  /// The same, but for a container it is the full name that it connected to.
  std::string_view target_host() const;
  const api_request& request() const { return routed_.request; }
  std::span<const cloudevents::field> fields() const {
    return request_.fields();
  }
  std::string_view header(std::string_view name) const {
    return find_field(fields(), name);
  }
  /// Returns a field that is a list. If it has several lines, they are joined.
  std::string header_list(std::string_view name) const;
  bool wants_websocket() const {
    return ascii::iequals(header("upgrade"), "websocket");
  }
  /// Whether the client has sent more than the header.
  bool has_unread() const { return !body_done_ || begin_ < end_; }
  bool speaks_chunked() const { return request_.version() >= 11; }

  /// Returns the URL at which the client reaches this node, without a final
  /// slash. That is `--public-url`, or else it comes from the `Host` of the
  /// request.
  std::string base_url() const;

  /// Reads the body. It first sends `100 Continue` if the client waits for
  /// that. The view is valid until the request ends.
  /// @errors `ec::payload_too_large`, `ec::overloaded` (the node holds too many
  ///   bytes), `ec::invalid_request`, `ec::unreachable` (the client is gone)
  task<result<std::string_view>> read_body(size_t bytes_max);

  bool is_gzipped() const { return framing_.coding == body_coding::gzip; }

  /// Decompresses a body. The result counts as a part of the request.
  /// @errors `ec::payload_too_large`, `ec::overloaded`, `ec::invalid_request`
  result<std::string> gunzip(std::string_view body, size_t bytes_max);

  /// Sends `102 Processing` with these header lines, so that a client which has
  /// asked for progress goes on waiting.
  task<> tell_processing(std::string headers);

  /// Whether the whole body has come with the header, as it usually does. Then
  /// `take_body` does what `read_body` does, without a coroutine.
  bool has_whole_body() const;
  result<std::string_view> take_body(size_t bytes_max);

  // -- for the handlers: who asks ---------------------------------------------

  /// Returns the address that belongs at the end of `X-Forwarded-For` when the
  /// request is passed on.
  std::string last_hop() const {
    return proxy_header_ == proxy_header::x_forwarded_for
             ? peer_.address().to_string()
             : caller_->address();
  }

  /// Identifies the caller of a route `for_everybody`, for this request. Only
  /// here does HTTP take the password of an AmqpUser.
  /// @errors as `log_in`
  task<result<void>> log_in_with_password();

  /// Returns the request in the terms that roles use.
  const access::action& action() const { return action_; }

  /// Checks that the caller may make eventd send to this URL.
  /// @errors `ec::forbidden`
  result<void> check_target(std::string_view url);

  /// As `caller::is_stranger`, but eventd's own deliveries count as such too.
  bool is_from_stranger();
  /// As `caller::check_account`, for this request.
  result<void> check_account(std::string_view deed);

  /// Checks that the caller still has its identity and its permissions. A POST
  /// that has waited calls this before it hands anything out.
  result<void> check_caller_again();

  /// Call it before a change. The answer then waits for the audit log.
  /// @errors `ec::overloaded`: that log is behind
  result<void> admit_change();

  /// Tells the audit log that the request changes nothing.
  void mark_dry_run() { is_dry_run_ = true; }

  /// Adds this to the request's line in the audit log.
  void describe_change(access::change_details details) {
    details_ = std::make_unique<access::change_details>(std::move(details));
  }

  // -- for the handlers: the answer -------------------------------------------

  // None of these keeps an argument. So a handler can return their task, or
  // free a large text before it waits.

  /// Reserves memory for an answer, or for its next piece. Call it before you
  /// ask for data that can be large. It waits while memory is short. The next
  /// `write`, or the end of the request, releases the memory.
  /// @errors `ec::overloaded`, for `fail_as_node`
  task<result<void>> reserve_answer(size_t bytes = usual_answer_bytes);

  /// The same, but returns false instead of waiting.
  bool try_reserve_answer(size_t bytes) {
    return hold_answer(bytes, answer_stage::planned);
  }

  /// Releases that memory at once. Call it before a wait that may be long.
  void release_answer() { hold_answer(0); }

  /// Sets how many bytes the handler keeps between writes. They count, too.
  void keep_for_answer(size_t bytes) { kept_bytes_ = bytes; }

  /// Counts an answer that has grown to this size. Returns false if memory is
  /// so scarce that it should end here.
  bool may_extend_answer(size_t bytes);

  /// Starts the answer's head; add fields with `add_header`.
  /// @param why for the log, if the request is refused
  std::string& begin(unsigned status, const failure* why = nullptr);

  /// Ends the head, and sends it with the whole body.
  task<> finish(std::string_view body);

  /// Ends the head without a Content-Length, and sends it.
  task<> finish_without_body();

  /// Answers with this JSON, or else with the error.
  task<> answer_json(const result<std::string>& text, unsigned status = 200);

  /// Answers with 200 and a body that no cache may keep.
  task<> answer_uncached(std::string_view type, std::string_view body);

  /// Sends the head of an answer without a length. Then `write` sends each
  /// piece. Both return false if the client is gone.
  task<bool> begin_stream();
  task<bool> write(std::string_view bytes);

  /// Like `write`, but it does not copy the piece.
  task<bool> write_owned(std::string bytes);

  /// Ends the stream. `trailer` may hold header lines. Without this call, the
  /// client sees that the answer was cut off.
  task<> end_stream(std::string_view trailer = {});

  /// Answers with an error: a `Status` for Kubernetes clients, and a problem
  /// for all others. An EventSource gives up for good on any status but 200. So
  /// if it should try again, it gets a stream that only tells it when.
  /// @param status 0 means the usual status of the error
  /// @param headers whole lines
  task<> fail(const failure& why, unsigned status = 0,
              std::string_view headers = {});

  /// Like `fail`, but `ec::overloaded` gets 503 instead of 429. Use it where
  /// the node is full, and not a channel or the caller's share.
  task<> fail_as_node(const failure& why) {
    return fail(why, why == ec::overloaded ? 503 : 0);
  }

  /// Sets the name of a new object, for errors and the audit log.
  void name_object(std::string name);

  /// Call it before a wait that may be long. If the client leaves during this
  /// request, its connection slot is freed at once, and all later writes fail.
  /// It does nothing after `when_client_leaves`.
  void close_when_client_leaves();

  /// Closes in the middle of an answer, which the metrics then count as a 500.
  void cut_answer() {
    status_ = 500;
    close();
  }

  /// Whether the client has closed the connection. It does not wait.
  bool has_client_left() { return socket_->has_ended(); }

  /// The same, but it also notices a close that follows unread requests.
  bool has_client_hung_up();

  /// Calls `then` when the client closes the connection, or its half of it. An
  /// empty function cancels this. @pre nothing is being sent
  void when_client_leaves(std::function<void()> then);

  /// Gives the connection to another protocol after a 101. It still counts as
  /// this session's until the handler returns.
  void hand_over(std::weak_ptr<upgraded_connection> to);

  /// Returns the status of the answer, or 0 if it has not begun.
  unsigned status() const { return status_; }

private:
  void begin_request();
  result<bool> parse_header();
  task<> serve();
  task<> fail_and_close(const failure& why);
  bool frame_for_service();
  void find_route();
  result<void> admit_container();
  result<void> admit_probe();
  task<bool> admit_page();
  bool is_at_broker_ingress() const;
  task<> prepare_and_handle();
  task<> handle();
  task<> handle_unidentified(failure why);
  task<> handle_caller();
  bool needs_cluster() const;
  task<> refuse_as_cut_off();
  access::action action_of_request();
  result<void> take_forwarded_for();
  bool may_serve_openly() const;
  result<void> identify();
  result<void> authorize();
  void check_again();
  task<bool> receive();
  void before_send(size_t bytes);
  void after_send(bool has_failed);
  task<> send();
  task<> send_when_audited();
  task<bool> send_piece();
  bool hold_answer(size_t bytes, answer_stage stage = answer_stage::built);
  bool holds_scarce_room() const;
  void give_back_room();
  task<result<void>> continue_if_asked();
  task<result<std::string_view>> read_known_length(size_t bytes_max);
  task<result<std::string_view>> read_chunked(size_t bytes_max);
  task<> linger();
  result<void> reserve(size_t bytes, size_t body_bytes);
  bool is_for_source() const {
    return routed_.row->kinds == route_kinds::sources
           && routed_.row->open_to == route_audience::everybody;
  }
  bool had_fold(std::string_view bytes);
  net::mutable_buffer make_room();
  void end_request();
  void log_answer(const failure* why) const;
  bool is_event_source() const;
  bool is_for_service() const { return request().subresource == "proxy"; }
  void probe_client();
  void check_client();
  void skip_small_body();
  void set_deadline(uint64_t seconds);
  void set_header_deadline();

  std::string_view unread() const {
    return std::string_view{input_}.substr(begin_, end_ - begin_);
  }

  http_protocol& protocol_;
  const std::string& date_;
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
  std::string escaped_;     ///< See `frame_for_service`.
  std::string query_;       ///< The query without its token, if it had one.
  std::string object_name_; ///< Holds the name that `action_` refers to.
  std::string_view page_;   ///< Origin of a web page that may read the answer.
  body_pace pace_;
  uint64_t deadline_s_ = 0;               ///< 0: none.
  size_t reserved_bytes_ = 0;             ///< Taken from the node's budget.
  std::unique_ptr<answer_charge> answer_; ///< Null while it holds nothing.
  size_t kept_bytes_ = 0;                 ///< See `keep_for_answer`.
  /// When the current transfer starts to count as slow. 0: no transfer.
  uint64_t slow_from_s_ = 0;
  size_t header_bytes_ = 0;
  unsigned status_ = 0;
  char last_byte_ = 0;
  bool folded_ = false;
  bool idle_ = true;
  bool body_done_ = true;
  bool keep_alive_ = false;
  bool lingers_ = false;
  bool is_handed_over_ = false;
  bool is_probed_ = false;
  bool polls_client_ = false; ///< Each second, for `when_left_`.
  bool is_broken_ = false;    ///< Sending has failed.
  bool is_admitted_ = false;  ///< `caller_` has identified this request.
  bool is_change_ = false;    ///< The audit log waits for its status.
  bool is_streaming_ = false;
  bool is_dry_run_ = false;
  std::unique_ptr<access::change_details> details_; ///< Null for most requests.
  bool awaits_audit_ = false; ///< The audit line may not be written yet.
};

} // namespace eventd::runtime
