// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/websocket/websocket.hpp"

#include <sys/socket.h>

#include <boost/asio/post.hpp>

#include "actors/base/text/debug_log.hpp"
#include "runtime/base/threads/io_loop.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/websocket/handshake.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::runtime {

namespace {

using boost::system::error_code;

/// Followers and members pause while this much waits to be sent.
constexpr size_t unsent_bytes_room = size_t{256} << 10;

/// Answers cannot be paused. Beyond this, the connection is closed with
/// `close_code::piled_up`.
constexpr size_t unsent_bytes_max = size_t{32} << 20;

/// What a connection holds beyond this counts against the node's budget.
/// Under memory pressure, or with a large event or job, nearly all counts.
constexpr size_t own_bytes_max = 2 * unsent_bytes_room;
constexpr size_t large_message_bytes = size_t{128} << 10;

/// An idle connection waits with a small buffer. A busy one reads up to the
/// larger size at once.
constexpr size_t idle_read_bytes = 4'096;
constexpr size_t busy_read_bytes = size_t{64} << 10;

/// After this many messages, or bytes of them, other connections get a turn.
constexpr size_t turn_messages_max = 256;
constexpr size_t turn_bytes_max = size_t{128} << 10;

/// The least time between two pings. Each member of a session asks for pings,
/// and clients take a burst for an attack.
constexpr int64_t ping_pause_us = 100'000;

constexpr auto lacks_memory_reason = "the node holds too many bytes";

class open_websocket final
  : public websocket,
    public upgraded_connection,
    public std::enable_shared_from_this<open_websocket> {
public:
  open_websocket(http_session& session, int window_bits, uint64_t ping_s,
                 message_form form)
    : websocket(window_bits, form), worker_(session.worker()),
      socket_(session.socket()), caller_(session.caller()),
      reader_(session.bounds().body_bytes_max, window_bits > 0, form),
      room_(worker_.context()), ping_s_(ping_s), began_s_(worker_.now_s()),
      alive_s_(began_s_) {}

  ~open_websocket() override {
    worker_.shared().session_bytes.give_back(charged_);
  }

  task<std::optional<std::string_view>> read() override {
    if (turn_messages_ >= turn_messages_max || turn_bytes_ >= turn_bytes_max) {
      co_await net::post(worker_.context(), use_task);
      turn_messages_ = turn_bytes_ = 0;
    }
    while (is_open()) {
      if (auto text = next_message())
        co_return text;
      if (!is_open())
        break;
      auto room = reader_.prepare(next_read_bytes());
      auto [failed, n] = co_await socket_->async_read_some(room, no_throw);
      if (failed)
        break;
      reader_.commit(n);
      has_filled_room_ = n == room.size();
      turn_messages_ = turn_bytes_ = 0;
      heard();
    }
    begin_closing();
    co_return std::nullopt;
  }

  task<> finish() override {
    on_heard = on_ping = nullptr;
    begin_closing();
    while (is_writing_)
      co_await room_.wait();
    error_code failed;
    socket_->end_sending();
    // Closing with unread bytes would reset the connection, and lose our last
    // frames.
    auto room = reader_.prepare(limits::socket_read_bytes);
    while (!failed) {
      auto read = co_await socket_->async_read_some(room, no_throw);
      failed = std::get<0>(read);
    }
    cut();
  }

  void send(std::string_view text) override {
    if (!is_open())
      return;
    append_data_frame(output_, text, window_bits_, form_);
    write_soon();
    use_reservation();
  }

  void send_frame(std::string_view frame) override {
    add(frame);
    use_reservation();
  }

  void ping() override {
    auto now_us = worker_.shared().options.mono_us();
    if (now_us < next_ping_us_)
      return;
    next_ping_us_ = now_us + ping_pause_us;
    add(ping_frame);
  }

  void close(close_code code, std::string_view reason) override {
    if (!is_open())
      return;
    EVENTD_DEBUG("WebSocket client {}: closed with {} {}", caller_->address(),
                 static_cast<int>(code), reason);
    add(close_frame(code, reason));
    begin_closing();
  }

  bool is_open() const override { return !is_closing_; }
  bool has_client_left() override {
    return is_closing_ || socket_->has_hung_up();
  }
  bool has_room() const override { return unsent() < unsent_bytes_room; }

  task<> wait_for_room() override {
    while (is_open() && !has_room())
      co_await room_.wait();
  }

  /// The last eighth of the pool is for publishers and calls.
  bool reserve_memory(size_t bytes) override {
    auto due = chargeable_bytes(bytes);
    if (due <= charged_)
      return true;
    auto& budget = worker_.shared().session_bytes;
    if (!budget.take(due - charged_, budget.bytes_max() / 8 * 7))
      return false;
    charged_ = due;
    reserved_ = bytes;
    reserved_s_ = worker_.now_s();
    return true;
  }

  task<> wait_for_memory(size_t bytes) override {
    auto end_s = worker_.now_s() + memory_wait_s;
    for (uint64_t tries = 0; is_open() && !reserve_memory(bytes); ++tries) {
      if (worker_.now_s() > end_s)
        close(close_code::try_later, lacks_memory_reason);
      co_await sleep_ms(backoff<int64_t>(1, 100, tries));
    }
  }

  void add(std::string_view bytes) {
    if (!is_open())
      return;
    output_.append(bytes);
    write_soon();
  }

  // -- as `upgraded_connection` -----------------------------------------------

  void pass_second() override {
    if (reserved_ > 0 && worker_.now_s() > reserved_s_ + 1) {
      reserved_ = 0; // Its message has not come.
      charge();
    }
    cut_if_slow();
    auto silent_s = worker_.now_s() - alive_s_;
    // A slow reader gets more time, because the close frame with the reason
    // comes after its whole backlog.
    auto waits = is_writing_ && !worker_.shared().draining;
    if (is_closing_
        && silent_s > (waits ? 3 * ping_s_ : limits::linger_timeout_s))
      cut();
    if (silent_s > 3 * ping_s_)
      close(close_code::silent, "nothing was heard for three pings");
    if ((worker_.now_s() - began_s_) % ping_s_ != 0)
      return;
    ping();
    if (on_ping)
      on_ping();
  }

  void drain() override {
    close(close_code::going_away, "the node is stopping");
  }

  void dismiss(const failure& why) override {
    close(close_code::try_later, why.detail);
  }

  void lock_out(const failure& why) override {
    was_locked_out = true;
    close(lock_out_code(why), why.detail);
  }

  void cut() override {
    begin_closing();
    socket_->close();
  }

private:
  size_t unsent() const { return output_.size() + writing_.size() - written_; }

  /// Answers the control frames that have arrived, up to the next message.
  std::optional<std::string_view> next_message() {
    while (is_open()) {
      auto got = reader_.next();
      if (got.what == incoming::nothing) {
        check_unsent(); // It gives back what the last message was charged.
        break;
      }
      if (got.what == incoming::close || got.what == incoming::broken) {
        was_left
          = got.what == incoming::close && got.code == close_code::normal;
        close(got.code, got.payload);
      } else if (got.what == incoming::ping) {
        add(pong_frame(got.payload));
      }
      heard();
      if (got.what == incoming::data && is_open()) {
        if (++turn_messages_ > 1)
          count_further_request();
        turn_bytes_ += got.payload.size();
        return got.payload;
      }
    }
    return std::nullopt;
  }

  /// A read with a large buffer must not have to wait. So it is only as large
  /// as what has arrived.
  size_t next_read_bytes() {
    if (!has_filled_room_)
      return idle_read_bytes;
    if (socket_->tls() && !socket_->tls()->is_drained())
      return busy_read_bytes;
    error_code ignored; // The read reports it.
    return std::min(idle_read_bytes + socket_->raw().available(ignored),
                    busy_read_bytes);
  }

  void begin_closing() {
    if (!std::exchange(is_closing_, true))
      alive_s_ = worker_.now_s();
    room_.notify();
  }

  void heard() {
    check_unsent();
    if (!is_closing_)
      note_alive();
  }

  void note_alive() {
    alive_s_ = worker_.now_s();
    if (on_heard && !is_closing_)
      on_heard();
  }

  void cut_if_slow() {
    auto& budget = worker_.shared().session_bytes;
    auto must_go = worker_.shared().memory->is_under_pressure() && !charge();
    auto is_scarce = budget.used() > budget.bytes_max() / 4
                                       * (budget.was_short_lately() ? 1 : 3);
    if (!must_go
        && (charged_ == 0 || ++charged_for_s_ <= slow_client_s || !is_scarce))
      return;
    worker_.note_slow_client(caller_->address());
    budget.give_back(std::exchange(charged_, 0));
    cut();
  }

  size_t chargeable_bytes(size_t added) const {
    auto counts_all = has_large_message_ || added > large_message_bytes
                      || worker_.shared().memory->is_under_pressure();
    auto own = counts_all ? limits::small_body_bytes_max : own_bytes_max;
    // A buffer is freed only when all of it has been written.
    auto held = output_.size() + writing_.size() + reader_.held_bytes();
    return std::max(held + added, own) - own;
  }

  /// Updates its share of the node's budget. Returns false if it is full.
  bool charge() {
    auto due = chargeable_bytes(reserved_);
    auto& budget = worker_.shared().session_bytes;
    if (due > charged_ && !budget.take(due - charged_))
      return false;
    if (due < charged_) {
      budget.give_back(charged_ - due);
      if (due == 0)
        charged_for_s_ = 0;
    }
    charged_ = due;
    return true;
  }

  void use_reservation() {
    has_large_message_ |= std::exchange(reserved_, 0) > large_message_bytes;
    check_unsent();
  }

  void check_unsent() {
    if (unsent() > unsent_bytes_max)
      close(close_code::piled_up, "too many answers are waiting to be read");
    else if (!charge())
      close(close_code::try_later, lacks_memory_reason);
  }

  void write_soon() {
    if (!std::exchange(is_writing_, true))
      net::post(worker_.context(),
                [self = shared_from_this()] { self->write(); });
  }

  /// Nearly everything fits into the socket at once, and then needs no handler.
  /// If this fails, so does the write that follows.
  size_t write_now() {
    if (writing_.empty() || socket_->tls() || !socket_->is_open())
      return 0;
    auto n = ::send(socket_->raw().native_handle(), writing_.data(),
                    writing_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    return n < 0 ? 0 : static_cast<size_t>(n);
  }

  void write() {
    while (written_ == writing_.size() || !socket_->is_open()) {
      std::string{}.swap(writing_);
      writing_.swap(output_);
      written_ = write_now();
      if (writing_.empty())
        break;
    }
    is_writing_ = !writing_.empty();
    has_large_message_ &= is_writing_;
    charge();
    if (has_room())
      room_.notify();
    if (!is_writing_)
      return;
    socket_->async_write_some(
      net::buffer(writing_) + written_,
      [self = shared_from_this(), asked_s = worker_.now_s()](error_code failed,
                                                             size_t n) {
        // The kernel had no room at first and has some now, so the client
        // reads.
        if (self->worker_.now_s() != asked_s || self->written_ > 0)
          self->note_alive();
        self->written_ += n;
        if (failed)
          self->cut();
        self->write();
      });
  }

  io_worker& worker_;
  const std::shared_ptr<server_socket> socket_;
  const std::shared_ptr<access::caller> caller_;
  message_reader reader_;
  size_t turn_messages_ = 0;
  size_t turn_bytes_ = 0;
  std::string output_;  ///< Waits for the next write.
  std::string writing_; ///< Is being written, from `written_` on.
  size_t written_ = 0;
  size_t charged_ = 0;
  size_t reserved_ = 0; ///< For the next message, since `reserved_s_`.
  uint64_t reserved_s_ = 0;
  uint64_t charged_for_s_ = 0; ///< Since `charged_` was last 0.
  int64_t next_ping_us_ = 0;
  wakeup room_;
  const uint64_t ping_s_;
  const uint64_t began_s_;
  uint64_t alive_s_; ///< When the client last showed that it is alive.
  bool has_filled_room_ = false; ///< The last read has; more may have arrived.
  bool has_large_message_ = false; ///< Since its buffers were last empty.
  bool is_writing_ = false;
  bool is_closing_ = false;
};

} // namespace

task<websocket_ptr> accept_websocket(http_session& session,
                                     std::string_view protocol, uint64_t ping_s,
                                     message_form form) {
  auto offered = session.header_list("sec-websocket-protocol");
  failure why{ec::invalid_request, "this address takes WebSocket connections"};
  unsigned status = 0;
  if (!session.wants_websocket()) {
    status = 426;
  } else if (session.shared().draining) {
    why = node_stops();
  } else if (session.has_unread()) {
    why.detail = "a client must send nothing before the handshake is answered";
  } else if (!offered.empty() && !http::token_list{offered}.exists(protocol)) {
    why.detail
      = "the subprotocol at this address is '" + std::string{protocol} + "'";
  } else if (auto answer
             = answer_handshake(session, offered.empty() ? "" : protocol);
             !answer.problem.empty()) {
    why.detail = answer.problem;
    status = answer.has_other_version ? 426 : 0;
  } else {
    auto made = std::make_shared<open_websocket>(session, answer.window_bits,
                                                 ping_s, form);
    made->add(answer.text);
    session.hand_over(made);
    co_return made;
  }
  std::string_view hint;
  if (status == 426)
    hint = "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n";
  co_await session.fail(why, status, hint);
  co_return nullptr;
}

} // namespace eventd::runtime
