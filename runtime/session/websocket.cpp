// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/session/websocket.hpp"

#include <boost/asio/append.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket/stream.hpp>

#include "runtime/http/http_session.hpp"
#include "runtime/http/worker.hpp"
#include "runtime/session/frames.hpp"

namespace eventd::runtime {

namespace {

namespace ws = boost::beast::websocket;
using boost::system::error_code;

/// Followers and members pause while this much waits to be sent.
constexpr size_t unsent_bytes_room = size_t{256} << 10;

/// Answers cannot be paused. Beyond this, the connection is closed with
/// `close_code::piled_up`.
constexpr size_t unsent_bytes_max = size_t{32} << 20;

/// What a connection holds beyond this counts against the node's budget.
constexpr size_t own_bytes_max = 2 * unsent_bytes_room;

/// An idle connection keeps this much memory for the next message.
constexpr size_t kept_input_bytes = 4'096;

/// The least time between two pings. Each member of a session asks for pings,
/// and clients take a burst for an attack.
constexpr int64_t ping_pause_us = 100'000;

class beast_websocket;

/// Stands in for the socket below Beast. A write only appends to a buffer and
/// is always complete. So frames never mix, whoever writes them.
struct buffered_layer {
  using executor_type = io_executor;

  beast_websocket& owner;
  server_socket& socket;
  std::optional<frame_disguise> disguise = {}; ///< None: nothing is compressed.

  executor_type get_executor() { return socket.get_executor(); }
  void add(net::const_buffer bytes);

  size_t write_some(const auto& buffers) {
    for (auto x : boost::beast::buffers_range_ref(buffers))
      add(x);
    return net::buffer_size(buffers);
  }

  size_t write_some(const auto& buffers, error_code& failed) {
    failed = {};
    return write_some(buffers);
  }

  template <class Handler>
  void async_write_some(const auto& buffers, Handler&& handler) {
    auto n = write_some(buffers);
    net::post(get_executor(),
              net::append(std::forward<Handler>(handler), error_code{}, n));
  }

  template <class Handler>
  void async_read_some(const auto& buffers, Handler&& handler) {
    net::mutable_buffer into = first_buffer(buffers);
    auto done = [this, into, then = std::forward<Handler>(handler)](
                  error_code failed, size_t n) mutable {
      if (disguise)
        disguise->apply({static_cast<unsigned char*>(into.data()), n});
      then(failed, n);
    };
    socket.async_read_some(into, std::move(done));
  }

  /// Beast requires this function, but never calls it.
  size_t read_some(const auto&, auto&...) { return 0; }
};

// `websocket::finish` ends the connection, after what is still in the buffer.
void beast_close_socket(buffered_layer&) {}

template <class Handler>
void async_teardown(boost::beast::role_type, buffered_layer& x,
                    Handler&& then) {
  net::post(x.get_executor(),
            net::append(std::forward<Handler>(then), error_code{}));
}

class beast_websocket final
  : public websocket,
    public upgraded_connection,
    public std::enable_shared_from_this<beast_websocket> {
public:
  beast_websocket(http_session& session, uint64_t ping_s)
    : worker_(session.worker()), socket_(session.socket()),
      stream_(buffered_layer{*this, *socket_}), room_(worker_.context()),
      ping_s_(ping_s), began_s_(worker_.now_s()), alive_s_(began_s_) {
    stream_.auto_fragment(false);
    stream_.read_message_max(worker_.shared().options.bounds.body_bytes_max);
    stream_.control_callback([this](ws::frame_type type, auto) {
      was_left = type == ws::frame_type::close && !is_closing_
                 && stream_.reason().code <= ws::close_code::normal;
      heard();
    });
    ++worker_.shared().websockets;
  }

  ~beast_websocket() override {
    worker_.shared().session_bytes.give_back(charged_);
    --worker_.shared().websockets;
  }

  error_code accept(http_session& session, std::string_view protocol) {
    ws::request_type request{http::string_to_verb(session.method()), "/",
                             session.speaks_chunked() ? 11 : 10};
    for (const auto& x : session.fields())
      if (x.name.size() + x.value.size() < 1'024) // Beast needs no long one.
        request.insert(x.name, x.value);
    stream_.set_option(
      ws::stream_base::decorator([this, protocol](ws::response_type& x) {
        if (!x[http::field::sec_websocket_extensions].empty())
          stream_.next_layer().disguise.emplace();
        x.set(http::field::server, "eventd");
        if (!protocol.empty())
          x.set(http::field::sec_websocket_protocol, protocol);
      }));
    error_code failed;
    stream_.set_option(deflate_for(session.header("sec-websocket-extensions")));
    stream_.accept(request, failed);
    if (failed)
      output_.clear(); // The session answers instead.
    else
      session.hand_over(weak_from_this());
    return failed;
  }

  task<std::optional<std::string_view>> read() override {
    input_.clear();
    if (input_.capacity() > kept_input_bytes)
      input_.shrink_to_fit();
    while (is_open()) {
      if (!charge())
        close(close_code::try_later, "the node holds too many bytes");
      auto [failed, n]
        = co_await stream_.async_read_some(input_, unsent_bytes_room, no_throw);
      if (failed)
        break;
      heard();
      auto& disguise = stream_.next_layer().disguise;
      auto is_packed = disguise && disguise->is_disguised();
      if (!stream_.got_text() && !is_packed)
        close(close_code::not_text, "messages must be text");
      if (!is_open() || !stream_.is_message_done())
        continue;
      if (disguise)
        disguise->pop();
      if (is_packed)
        inflate_input();
      if (is_open())
        co_return input();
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
    input_.clear();
    while (!failed) {
      auto read = co_await socket_->async_read_some(
        input_.prepare(limits::socket_read_bytes), no_throw);
      failed = std::get<0>(read);
    }
    cut();
  }

  void send(std::string_view text) override {
    error_code failed;
    if (is_open())
      stream_.write(net::buffer(text), failed);
    if (failed)
      cut();
    check_unsent();
  }

  void ping() override {
    error_code ignored; // A write into the buffer cannot fail.
    auto now_us = worker_.shared().options.mono_us();
    if (!is_open() || now_us < next_ping_us_)
      return;
    next_ping_us_ = now_us + ping_pause_us;
    stream_.ping({}, ignored);
  }

  /// Beast's own `close` would wait for the read that is under way.
  void close(close_code code, std::string_view reason) override {
    if (!is_open())
      return;
    add(net::buffer(close_frame(code, reason)));
    begin_closing();
  }

  bool is_open() const override { return !is_closing_ && stream_.is_open(); }
  bool has_room() const override { return unsent() < unsent_bytes_room; }

  task<> wait_for_room() override {
    while (is_open() && !has_room())
      co_await room_.wait();
  }

  void add(net::const_buffer bytes) {
    if (is_closing_)
      return;
    output_.append(static_cast<const char*>(bytes.data()), bytes.size());
    if (!std::exchange(is_writing_, true))
      net::post(worker_.context(),
                [self = shared_from_this()] { self->write(); });
  }

  // -- as `upgraded_connection` -----------------------------------------------

  void pass_second() override {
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

  void drain() override { close(close_code::going_away, "the node stops"); }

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

  /// Replaces the message with its text, or closes the connection.
  void inflate_input() {
    auto text = inflate_message(input(), stream_.read_message_max());
    if (!text)
      return close(close_code_for(text.error()), text.error().detail);
    input_.clear();
    auto room = input_.prepare(text->size());
    input_.commit(net::buffer_copy(room, net::buffer(*text)));
    check_unsent();
  }

  std::string_view input() const {
    return {static_cast<const char*>(input_.data().data()), input_.size()};
  }

  void begin_closing() {
    if (!std::exchange(is_closing_, true))
      alive_s_ = worker_.now_s();
    room_.notify();
  }

  void heard() {
    check_unsent(); // Beast answers each ping.
    if (!is_closing_)
      note_alive();
  }

  void note_alive() {
    alive_s_ = worker_.now_s();
    if (on_heard && !is_closing_)
      on_heard();
  }

  /// Updates its share of the node's budget. Returns false if there is not
  /// enough.
  bool charge() {
    auto due
      = std::max(unsent() + input_.size(), own_bytes_max) - own_bytes_max;
    auto& budget = worker_.shared().session_bytes;
    if (due > charged_ && !budget.take(due - charged_))
      return false;
    if (due < charged_)
      budget.give_back(charged_ - due);
    charged_ = due;
    return true;
  }

  void check_unsent() {
    if (unsent() > unsent_bytes_max)
      close(close_code::piled_up, "too many answers wait to be read");
    else if (!charge())
      close(close_code::try_later, "the node holds too many bytes");
  }

  void write() {
    if (written_ == writing_.size() || !socket_->is_open()) {
      std::string{}.swap(writing_);
      writing_.swap(output_);
      written_ = 0;
    }
    charge();
    is_writing_ = !writing_.empty();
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
  ws::stream<buffered_layer> stream_;
  boost::beast::flat_buffer input_;
  std::string output_;  ///< Waits for the next write.
  std::string writing_; ///< Is being written, from `written_` on.
  size_t written_ = 0;
  size_t charged_ = 0;
  int64_t next_ping_us_ = 0;
  wakeup room_;
  const uint64_t ping_s_;
  const uint64_t began_s_;
  uint64_t alive_s_; ///< When the client last showed that it is alive.
  bool is_writing_ = false;
  bool is_closing_ = false;
};

void buffered_layer::add(net::const_buffer bytes) {
  owner.add(bytes);
}

} // namespace

task<websocket_ptr> accept_websocket(http_session& session,
                                     std::string_view protocol,
                                     uint64_t ping_s) {
  auto offered = session.header_list("sec-websocket-protocol");
  failure why{ec::invalid_request, "this address takes WebSocket connections"};
  unsigned status = 0;
  if (!session.wants_websocket()) {
    status = 426;
  } else if (session.worker().shared().draining) {
    why = node_stops();
  } else if (session.has_unread()) {
    why.detail = "a client must send nothing before the handshake is answered";
  } else if (!offered.empty() && !http::token_list{offered}.exists(protocol)) {
    why.detail
      = "the subprotocol at this address is '" + std::string{protocol} + "'";
  } else {
    auto made = std::make_shared<beast_websocket>(session, ping_s);
    auto failed = made->accept(session, offered.empty() ? "" : protocol);
    if (!failed)
      co_return made;
    why.detail = failed.message();
    status = failed == ws::error::bad_sec_version ? 426 : 0;
  }
  std::string_view hint = "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n";
  co_await session.fail(why, status, status == 426 ? hint : "");
  co_return nullptr;
}

} // namespace eventd::runtime
