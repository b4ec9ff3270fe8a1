// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A connection: reads frames, and passes them to its handshake and channels.

#include "runtime/extensions/amqp/protocol.hpp"

#include <map>

#include <boost/beast/core/flat_buffer.hpp>

#include "actors/base/text/debug_log.hpp"
#include "runtime/extensions/amqp/channel.hpp"
#include "runtime/extensions/amqp/handshake.hpp"
#include "runtime/extensions/amqp/listed_connection.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

using enum method_id;

namespace {

/// A connection reads little at a time, unless its last read was that long.
/// Many send only acks and heartbeats, and keep the first size.
constexpr size_t first_read_bytes = size_t{1} << 10;
constexpr size_t quiet_read_bytes = size_t{4} << 10;
constexpr size_t busy_read_bytes = size_t{64} << 10;

/// With so many bytes waiting for the client, the connection stops reading.
/// Deliveries stop much earlier, so acks still get in.
constexpr size_t unsent_bytes_max = size_t{4} << 20;

/// The time for a large write, while other large deliveries wait for memory.
constexpr uint64_t large_write_s = 30;

/// When the node stops: how long publishes may take, and the client's close-ok.
constexpr std::chrono::milliseconds drain_publishes{2'000};
constexpr std::chrono::milliseconds drain_farewell{300};

class connection final : public session {
public:
  using session::session;

  task<> run() override {
    boost::system::error_code ignored; // Heartbeats may be off.
    socket_->raw().set_option(net::socket_base::keep_alive{true}, ignored);
    auto has_input = co_await greet();
    while (has_input) {
      co_await take_frames();
      if (is_over_)
        break;
      has_input = co_await read();
    }
    begin_closing();
    listed_.remove();
    channels_.clear();
    co_await objects_.release_queues();
    co_await wait_until([this] { return unsent() == 0; });
    // Clients take an end of the stream for an error until they have closed
    // too.
    if (!opening_.is_done() || method_.id != connection_close)
      socket_->end_sending();
    // With unread input, a close would reset the connection, and lose our
    // words.
    while (co_await read())
      input_.clear();
  }

  void pass_second() override {
    progress.notify();
    out_.pass_second();
    auto now_s = bus().now_s();
    if (is_closing_ || !opening_.is_done()) {
      if (now_s > deadline_s_)
        close();
      return;
    }
    uint64_t beat_s = opening_.heartbeat_s;
    if (beat_s > 0 && unsent() == 0 && now_s - sent_s_ >= beat_s / 2)
      end_frame(output(), begin_frame(output(), frame_type::heartbeat, 0));
    silent_s_ += is_reading_ || is_clogged() ? 1 : 0;
    if (beat_s > 0 && silent_s_ >= 3 * beat_s) {
      EVENTD_DEBUG("AMQP client {}: connection closed: no heartbeat for {} s",
                   caller_->address(), silent_s_);
      return close();
    }
    if (out_.is_blocked() && !is_reading_
        && (has_left_ || socket_->has_ended()))
      return close();
    if (holds_scarce_memory(now_s - sent_s_)) {
      worker_.note_slow_client(caller_->address());
      return close();
    }
    if (auto ok = check_rights(); !ok)
      return lock_out(ok.error());
    for (auto& [number, x] : channels_)
      x.pass_second();
    losses.pass_second(hub().routes);
    check_losses();
    show_state();
  }

  void drain() override {
    if (!std::exchange(is_draining_, true))
      spawn(bus().context(), say_goodbye(), shared_from_this());
  }

  /// A client that is still in its handshake is refused at its login.
  void dismiss(const failure& why) override {
    if (opening_.is_done())
      abort(refusal::of(why), none);
  }

  void abort(const refusal& why, method_id cause) override {
    if (!is_live())
      return;
    EVENTD_DEBUG("AMQP client {}: connection closed ({}): {}",
                 caller_->address(), method_name(cause), why.text());
    begin_closing();
    send(0, connection_close, why.code, why.text(), cause);
  }

private:
  void on_room() override {
    for (auto& [number, x] : channels_)
      x.on_room();
  }

  bool holds_scarce_memory(uint64_t hung_s) const {
    if (unsent() <= limits::small_body_bytes_max || hung_s <= slow_client_s)
      return false;
    return shared().session_bytes.left() == 0
           || (hung_s > large_write_s && unsent() > limits::amqp_large_bytes
               && bus().now_ms() - node.starved_at_ms < 1'000);
  }

  outcome<> check_rights() {
    if (!caller_->is_checked())
      return {};
    if (auto ok = caller_->check_again(logging_in); !ok)
      return refusal::of(ok.error());
    return objects_.check_own_queues();
  }

  /// Its queues must not go on until the client answers the close. But a method
  /// in progress may still add one, and then `run` releases them.
  void lock_out(const refusal& why) {
    abort(why, none);
    if (is_reading_)
      spawn(bus().context(), objects_.release_queues(), shared_from_this());
  }

  void begin_closing() {
    is_closing_ = true;
    deadline_s_ = bus().now_s() + limits::linger_timeout_s;
    for (auto& [number, x] : channels_)
      x.end();
    show_state();
    progress.notify();
  }

  void show_state() {
    std::string_view state = "running";
    if (is_closing_)
      state = "closing";
    else if (out_.is_blocked())
      state = "blocked";
    else if (is_throttled_ || !may_go_on())
      state = "flow";
    listed_.update(state, std::ranges::count_if(channels_, [](const auto& x) {
                     return !x.second.has_ended();
                   }));
  }

  task<> say_goodbye() {
    co_await progress.wait_for([this] { return out_.is_empty(); },
                               wakeup::clock::now() + drain_publishes);
    abort(refusal::of(node_stops()), none);
    co_await progress.wait_for([this] { return !socket_->is_open(); },
                               wakeup::clock::now() + drain_farewell);
    close();
  }

  // -- reading ----------------------------------------------------------------

  std::string_view unread() const {
    return {static_cast<const char*>(input_.data().data()), input_.size()};
  }

  task<bool> read() {
    if (!is_busy_ && input_.size() == 0 && input_.capacity() > quiet_read_bytes)
      input_.shrink_to_fit();
    is_reading_ = true;
    auto space = input_.prepare(is_busy_ ? busy_read_bytes : read_bytes_);
    auto [failed, bytes] = co_await socket_->async_read_some(space, frameless);
    is_reading_ = false;
    if (failed)
      log_read_error("AMQP", failed);
    auto was_busy = std::exchange(is_busy_, bytes >= read_bytes_);
    if (is_busy_)
      read_bytes_ = quiet_read_bytes;
    silent_s_ = 0;
    input_.commit(bytes);
    // A burst that is read in two parts would need two syncs, and so would each
    // later one that answers their confirms. With TLS, the read could wait.
    boost::system::error_code ignored;
    if (is_busy_ && !was_busy && !socket_->tls()
        && socket_->raw().available(ignored) > 0)
      co_await read();
    co_return !failed;
  }

  /// A client of another protocol or version gets our header, as AMQP asks.
  task<bool> greet() {
    while (input_.size() < protocol_header.size())
      if (!co_await read())
        co_return false;
    // Older clients of Python write the same version in this way.
    constexpr std::string_view older{"AMQP\1\1\0\x09", 8};
    if (!unread().starts_with(protocol_header)
        && !unread().starts_with(older)) {
      EVENTD_DEBUG("AMQP client {}: refused: it does not speak AMQP 0-9-1",
                   caller_->address());
      if (check_no_proxy_preface(unread()))
        output().append(protocol_header);
      co_return false;
    }
    input_.consume(protocol_header.size());
    opening_.begin();
    co_return true;
  }

  bool is_clogged() const {
    return unsent() > unsent_bytes_max + limits::body_bytes_max;
  }

  bool may_go_on() const {
    return !is_live() || !(out_.is_full() || is_clogged() || is_draining_);
  }

  /// Waits for room, for the rate limit, and for current routes.
  task<> hold_back() {
    co_await progress.wait_for([this] { return may_go_on(); });
    for (; is_throttled_ && is_live();
         is_throttled_ = !caller_->count(logging_in, 0))
      co_await sleep_ms(100);
    if (is_live() && opening_.may_be_stale())
      if (auto done = co_await opening_.catch_up(); !done)
        abort(done.error(), none);
  }

  task<> take_frames() {
    auto rest = unread();
    while (!is_over_ && socket_->is_open()) {
      // Clients cannot split a header, and may send one beyond what they asked
      // for.
      auto next
        = take_frame(rest, opening_.is_done() ? limits::amqp_frame_bytes_max
                                              : limits::header_bytes_max);
      if (!next) {
        abort(next.error(), none);
        is_over_ = true;
      }
      if (!next || !*next)
        break;
      const auto& x = **next;
      if (x.type == frame_type::method
          && (!may_go_on() || is_throttled_ || opening_.may_be_stale()))
        co_await hold_back();
      auto work = take(x);
      auto done = !work ? work.error() : outcome<>{};
      if (work && *work)
        done = co_await std::move(**work);
      if (auto own = channels_.find(x.channel);
          !done && own != channels_.end() && !done.error().ends_connection())
        own->second.refuse(done.error(), method_.id);
      else if (!done)
        abort(done.error(), method_.id);
      else if (method_.id == channel_close && channels_.erase(x.channel) > 0)
        show_state();
    }
    input_.consume(input_.size() - rest.size());
  }

  // -- frames -----------------------------------------------------------------

  outcome<pending> take(const frame& x) {
    method_.id = none;
    if (x.type == frame_type::heartbeat)
      return {};
    if (x.type == frame_type::method) {
      auto decoded = EVENTD_TRY(decode_method(x.payload));
      method_ = decoded;
      EVENTD_TRACE("AMQP client {}: channel {}: {} exchange='{}' queue='{}'",
                   caller_->address(), x.channel, method_name(method_.id),
                   method_.exchange, method_.queue);
    }
    if (x.channel == 0 && method_.id == connection_close)
      return pending{answer_close()};
    if (is_closing_) {
      is_over_ = method_.id == connection_close_ok;
      return {};
    }
    if (x.channel == 0 && x.type == frame_type::method)
      return pending{shake_hands()};
    if (x.channel == 0 || !opening_.is_done())
      return refusal{reply_code::unexpected_frame,
                     "expected a method of the connection"};
    return take_on_channel(x);
  }

  task<outcome<>> shake_hands() {
    auto done = co_await opening_.take(method_);
    if (done && method_.id == connection_start_ok)
      listed_.set_properties(method_.table);
    if (done && method_.id == connection_open)
      listed_.add(peer_, opening_.heartbeat_s, [this](const std::string& why) {
        if (is_live())
          lock_out({reply_code::connection_forced, why});
      });
    co_return done;
  }

  /// A channel that the server has closed stays until it is opened again. The
  /// client may have sent more on it before it has heard of that.
  outcome<pending> take_on_channel(const frame& x) {
    if (method_.id == channel_open)
      return open_channel(x.channel);
    auto found = channels_.find(x.channel);
    if (found == channels_.end() && method_.id != channel_close_ok)
      return refusal{reply_code::channel_error, "expected 'channel.open'"};
    if (found == channels_.end()
        || (found->second.has_ended() && method_.id != channel_close))
      return {};
    if (x.type != frame_type::method) {
      method_.id = basic_publish;
      auto done = found->second.take_content(x);
      if (done && out_.awaits_admission())
        return pending{out_.admit_large()};
      return done ? outcome<pending>{} : outcome<pending>{done.error()};
    }
    auto work = found->second.take(method_);
    if (method_.id == basic_publish || (work && *work))
      is_throttled_ = !caller_->count(logging_in, 0);
    return work;
  }

  outcome<pending> open_channel(uint16_t number) {
    if (auto x = channels_.find(number);
        x != channels_.end() && !x->second.has_ended())
      return refusal{reply_code::channel_error, "second 'channel.open' seen"};
    channels_.erase(number);
    // Like RabbitMQ, it limits how many there are, and not their numbers.
    if (channels_.size() >= opening_.channels_max
        && std::erase_if(channels_, [](const auto& x) {
             return x.second.has_ended();
           }) == 0)
      return refusal{reply_code::not_allowed,
                     "the number of channels has reached channel_max, which is "
                       + std::to_string(opening_.channels_max)};
    channels_.try_emplace(number, *this, out_, objects_, number);
    show_state();
    send(number, channel_open_ok, long_bytes{});
    return {};
  }

  /// The answer tells the client that all it has sent is in effect.
  task<outcome<>> answer_close() {
    co_await out_.finish();
    for (auto& [number, x] : channels_)
      x.end();
    for (auto& [number, x] : channels_)
      co_await x.wait_for_queues();
    co_await objects_.release_queues();
    send(0, connection_close_ok);
    is_over_ = true;
    co_return outcome<>{};
  }

  handshake opening_{*this};
  listed_connection listed_{*this};
  outlets out_{*this};
  declarations objects_{*this};
  std::map<uint16_t, channel> channels_;
  boost::beast::flat_buffer input_;
  method method_; ///< The one that is being carried out.
  /// For the handshake, and later for the close.
  uint64_t deadline_s_ = bus().now_s() + bounds().header_timeout_s;
  uint64_t silent_s_ = 0;
  size_t read_bytes_ = first_read_bytes;
  bool is_reading_ = false;
  bool is_busy_ = false;
  bool is_throttled_ = false;
  bool is_draining_ = false;
  bool is_over_ = false;
};

class protocol final : public wire_protocol {
public:
  protocol(size_t pool_bytes, std::vector<std::string> without_copies)
    : node_{pool_bytes, std::move(without_copies)} {}

  std::shared_ptr<client_connection> adopt(accepted_socket x) override {
    return std::make_shared<connection>(std::move(x), node_);
  }

  std::string refusal(io_worker&, std::string_view,
                      const failure& why) override {
    amqp::refusal x{reply_code::not_allowed, why.detail};
    std::string out;
    put_method(out, 0, connection_close, x.code, x.text(), none);
    return out;
  }

  node_state& state() { return node_; }

private:
  node_state node_;
};

} // namespace

std::shared_ptr<wire_protocol>
make_protocol(size_t pool_bytes, std::vector<std::string> without_copies) {
  return std::make_shared<protocol>(pool_bytes, std::move(without_copies));
}

node_state& state_of(wire_protocol& made) {
  return dynamic_cast<protocol&>(made).state();
}

} // namespace eventd::runtime::amqp
