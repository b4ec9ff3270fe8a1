// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/dialer.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/basic_resolver.hpp>
#include <boost/asio/post.hpp>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "runtime/cluster/frame.hpp"
#include "runtime/cluster/link_stream.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::runtime {

namespace {

/// A connection that was there and broke is likely to come about again.
constexpr int64_t redial_first_ms = 4;
constexpr int64_t redial_ms_max = 1'000;

/// Answers and pongs are small.
constexpr size_t answer_read_bytes = size_t{4} << 10;

/// After a stall, a handshake gets so many timeouts, because its padding may
/// only be slow.
constexpr int stalled_handshake_timeouts = 3;

/// A path may pass the handshake and then hang. If so many connections in a row
/// stall within so many timeouts, the dialer backs off. Otherwise each new one
/// would carry heartbeats for a leader that can commit nothing.
constexpr int early_stalls_max = 3;
constexpr int early_stall_timeouts = 5;

/// Lets a control connection work in both directions despite a wrong MTU.
void use_small_packets(tcp_socket& socket) {
  constexpr int segment_bytes = 536;
  ::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_MAXSEG, &segment_bytes,
               sizeof segment_bytes);
}

} // namespace

redial_pause::redial_pause(uint64_t seed)
  : dice_(static_cast<std::minstd_rand::result_type>(seed)),
    longest_ms_(redial_first_ms) {}

std::chrono::milliseconds redial_pause::next() {
  std::uniform_int_distribution<int64_t> pick{longest_ms_ / 2, longest_ms_};
  std::chrono::milliseconds out{pick(dice_)};
  longest_ms_ = backoff<int64_t>(longest_ms_, redial_ms_max, 1);
  return out;
}

void redial_pause::reset() {
  longest_ms_ = redial_first_ms;
}

std::chrono::milliseconds handshake_patience::next() {
  if (short_ones_left_ == 0)
    return longest_;
  --short_ones_left_;
  return short_;
}

void handshake_patience::came_about(std::chrono::milliseconds took) {
  constexpr std::chrono::milliseconds shortest{20};
  short_ = std::min(std::max(4 * took, shortest), longest_);
  short_ones_left_ = 2;
}

struct dialer::connection {
  connection(net::io_context& io, SSL_CTX* tls)
    : stream(std::make_shared<link_stream>(io, tls)) {}

  /// The first reason counts; what follows is its echo.
  void fail(trouble as, std::string text) {
    if (why.empty()) {
      kind = as;
      why = std::move(text);
    }
  }

  std::shared_ptr<link_stream> stream;
  frame_reader reader;
  std::array<char, answer_read_bytes> buffer;
  clock::time_point begin; ///< Of its handshakes, TCP's among them.
  std::chrono::milliseconds patience{0}; ///< Of them together, where short.
  hello theirs;
  uint32_t version = 0;
  bool is_connected = false;              ///< TCP's handshake has succeeded.
  bool usable = false;                    ///< Both hellos were accepted.
  std::optional<clock::time_point> heard; ///< When the last pong came.
  trouble kind = trouble::lost;
  std::string why; ///< Why it ended.
};

dialer::dialer(link_context& context, peer_address peer, bool is_control)
  : context_(context), peer_(std::move(peer)), is_control_(is_control),
    name_("node " + std::to_string(peer_.node) + " at " + peer_.host + ':'
          + std::to_string(peer_.port)),
    addresses_(context.io, peer_.host, peer_.port),
    redial_(context.options.node << 16 ^ peer_.node),
    patience_(context.timeout()), outbox_(context.options.queue_bytes_max),
    pause_(context.io.get_executor()), wake_(context.io.get_executor()) {}

void dialer::start() {
  net::co_spawn(context_.io, run(shared_from_this()), net::detached);
}

void dialer::close() {
  closed_ = true;
  pause_.cancel();
  wake_.cancel();
  if (current_)
    current_->stream->close();
}

void dialer::check_trust() {
  if (control_)
    control_->check_trust();
  if (!current_ || current_->stream->is_trusted_by(context_.tls.get()))
    return;
  if (current_->usable)
    current_->fail(trouble::tls, "its authority is no longer trusted");
  current_->stream->close();
}

bool dialer::send(link_bytes message) {
  auto pushed = outbox_.push(std::move(message));
  if (pushed == outbox::pushed::wake)
    net::post(context_.io,
              [self = shared_from_this()] { self->wake_.cancel(); });
  return pushed != outbox::pushed::refused;
}

bool dialer::send_control(link_bytes message) {
  std::lock_guard lock{control_mutex_};
  return (control_ && control_->send(message)) || send(std::move(message));
}

void dialer::replace_control(const std::shared_ptr<dialer>& next) {
  std::lock_guard lock{control_mutex_};
  if (control_)
    control_->close();
  control_ = next;
  if (next)
    net::post(context_.io, [next] { next->start(); });
}

task<> dialer::run([[maybe_unused]] std::shared_ptr<dialer> self) {
  while (!closed_) {
    auto x = std::make_shared<connection>(context_.io, context_.tls.get());
    current_ = x;
    co_await talk(x);
    x->stream->close();
    current_ = nullptr;
    outbox_.close();
    if (!x->stream->is_expired())
      replace_control(nullptr);
    if (x->usable && !is_control_)
      context_.options.on.disconnected(peer_.node);
    // Whoever accepts us and says no more is not dialed any faster for it.
    if (x->heard)
      redial_.reset();
    if (closed_)
      break;
    if (!is_control_)
      look_for_stall(*x);
    auto pause = is_backing_off_
                   ? std::chrono::milliseconds{context_.options.stall_pause_ms}
                   : redial_.next();
    // A peer that goes away ends both connections, which needs only one line.
    if (!is_control_ || pause.count() >= redial_ms_max / 2)
      report_end(*x);
    pause_.expires_after(pause);
    co_await pause_.async_wait(no_throw);
  }
  replace_control(nullptr);
}

/// The acceptor answers as long as any bytes reach it, so a slow connection is
/// never silent.
bool dialer::has_stalled(const connection& x) const {
  if (!x.is_connected || !x.stream->is_expired() || !control_
      || !control_->current_)
    return false;
  auto heard = control_->current_->heard;
  return heard && clock::now() - *heard < context_.timeout() / 2;
}

void dialer::look_for_stall(connection& x) {
  is_backing_off_ = false;
  // An attempt that was given only a moment shows nothing.
  if (!x.usable && x.patience < context_.timeout())
    return;
  has_stalled_ = has_stalled(x);
  if (x.usable) {
    auto is_early
      = clock::now() - x.begin < early_stall_timeouts * context_.timeout();
    early_stalls_ = has_stalled_ && is_early ? early_stalls_ + 1 : 0;
    is_backing_off_ = early_stalls_ >= early_stalls_max;
  }
  if (has_stalled_) {
    x.kind = trouble::stalled;
    x.why = "small packets pass but large ones are lost, so check the MTU";
    if (context_.options.on.stalled)
      context_.options.on.stalled(peer_.node);
  } else if (x.is_connected && x.stream->is_expired() && !control_
             && context_.options.control_version != UINT32_MAX
             && last_version_ >= context_.options.control_version) {
    replace_control(std::make_shared<dialer>(context_, peer_, true));
  }
}

task<> dialer::talk(const connection_ptr& x) {
  x->is_connected = co_await connect(*x);
  if (!x->is_connected)
    co_return;
  give_time(*x);
  auto refused = co_await x->stream->begin(link_stream::role::client);
  if (refused) {
    x->fail(trouble::tls, "the TLS handshake failed: " + refused.message());
    co_return;
  }
  give_time(*x);
  bool welcome = co_await greet(*x);
  if (!welcome || x->stream->is_closed())
    co_return;
  patience_.came_about(std::chrono::duration_cast<std::chrono::milliseconds>(
    clock::now() - x->begin));
  x->stream->expire_after(context_.timeout());
  x->usable = true;
  last_version_ = x->version;
  outbox_.open();
  if (!is_control_) {
    replace_control(x->version >= context_.options.control_version
                      ? std::make_shared<dialer>(context_, peer_, true)
                      : nullptr);
    context_.options.on.connected(peer_.node, x->theirs, x->version);
  }
  net::co_spawn(context_.io, read_pongs(shared_from_this(), x), net::detached);
  co_await write(*x);
}

/// Each handshake has all the time, unless they are expected to be quick.
void dialer::give_time(connection& x) const {
  if (x.patience == context_.timeout() && !x.stream->is_closed())
    x.stream->expire_after((has_stalled_ ? stalled_handshake_timeouts : 1)
                           * context_.timeout());
}

/// From the address we listen on, so that the network sees one address a node.
void dialer::bind_source(tcp_socket& socket, const tcp::endpoint& to) const {
  boost::system::error_code failed;
  auto own = net::ip::make_address(context_.options.host, failed);
  if (!failed && !own.is_unspecified() && own.is_v4() == to.address().is_v4())
    // Where it can not be had the system's choice does as well.
    socket.bind({own, 0}, failed);
}

task<bool> dialer::connect(connection& x) {
  auto found = co_await addresses_.find();
  if (!found) {
    x.fail(trouble::unreachable, found.error().detail);
    co_return false;
  }
  x.patience = patience_.next();
  if (!x.stream->is_closed())
    x.stream->expire_after(x.patience);
  x.begin = clock::now();
  boost::system::error_code last;
  // Connecting would bring a closed stream back to life.
  if (!x.stream->is_closed()) {
    auto connecting = x.stream->connect(
      std::move(*found), [this](tcp_socket& socket, const tcp::endpoint& to) {
        bind_source(socket, to);
        if (is_control_)
          use_small_packets(socket);
      });
    last = co_await std::move(connecting);
    if (!last && !x.stream->is_closed())
      co_return true;
  }
  x.fail(trouble::unreachable,
         x.stream->is_expired() ? "no connection in time" : last.message());
  co_return false;
}

task<bool> dialer::greet(connection& x) {
  auto own = context_.options.on.own();
  own.is_control = is_control_;
  auto frame = encode_frame(frame_hello, encode(own, padding_for(own)));
  std::vector<net::const_buffer> buffers{net::buffer(frame)};
  auto failed = co_await x.stream->write(buffers);
  if (failed) {
    x.fail(trouble::lost, "the hello was not sent: " + failed.message());
    co_return false;
  }
  std::string answer;
  bool answered = co_await read_answer(x, answer);
  if (!answered)
    co_return false;
  co_return co_await take_answer(x, own, answer);
}

task<bool> dialer::read_answer(connection& x, std::string& into) {
  for (;;) {
    auto [failed, n] = co_await x.stream->read_some(net::buffer(x.buffer));
    if (failed) {
      x.fail(x.stream->is_expired() ? trouble::silent : trouble::lost,
             "no answer to the hello: " + failed.message());
      co_return false;
    }
    std::string_view bytes{x.buffer.data(), n};
    auto next = x.reader.next(bytes);
    // Nothing may follow before we have said more.
    if (!next || !bytes.empty()) {
      x.fail(trouble::bytes, "its answer to the hello is not our protocol");
      co_return false;
    }
    if (*next) {
      into = std::move((*next)->bytes);
      co_return true;
    }
  }
}

task<bool> dialer::take_answer(connection& x, const hello& own,
                               const std::string& bytes) {
  auto refuse = [&](const std::string& why) {
    x.fail(trouble::refused, why);
    context_.options.on.refused(peer_.node, why);
    return false;
  };
  auto answer = decode_hello_answer(bytes);
  if (!answer) {
    x.fail(trouble::bytes, answer.error().detail);
    co_return false;
  }
  if (!answer->accepted)
    co_return refuse(std::string{refused_us_text} + answer->refusal);
  if (auto trusted = context_.check_account(x.stream->socket()); !trusted) {
    x.fail(trouble::refused, trusted.error().detail);
    co_return false;
  }
  x.theirs = std::move(*answer->accepted);
  if (x.theirs.node != peer_.node)
    co_return refuse("the node there is " + std::to_string(x.theirs.node));
  auto version = agree_on_version(own, x.theirs);
  if (!version)
    co_return refuse(version.error().detail);
  auto fine = co_await context_.admit(x.theirs, *version);
  if (!fine)
    co_return refuse(fine.error().detail);
  x.version = *version;
  co_return true;
}

task<> dialer::write(connection& x) {
  const std::chrono::milliseconds heartbeat{
    std::max<int64_t>(context_.options.heartbeat_ms, 1)};
  auto next_ping = clock::now();
  frame_batch batch;
  while (!x.stream->is_closed()) {
    batch.clear();
    // At the head of what is written, so that its answer does not wait for it.
    // It goes a little early if that saves a write of its own.
    if (auto now = clock::now(); now >= next_ping - heartbeat / 4) {
      batch.add_control(frame_ping);
      next_ping = now + heartbeat;
    }
    if (!outbox_.gather(batch)) {
      wake_.expires_at(next_ping);
      co_await wake_.async_wait(no_throw);
      continue;
    }
    auto buffers = batch.buffers();
    auto failed = co_await x.stream->write(buffers);
    outbox_.written(batch);
    if (failed) {
      if (!x.stream->is_closed())
        x.fail(trouble::lost, "sending failed: " + failed.message());
      break;
    }
  }
}

task<> dialer::read_pongs([[maybe_unused]] std::shared_ptr<dialer> self,
                          connection_ptr x) {
  while (!x->stream->is_closed()) {
    auto [failed, n] = co_await x->stream->read_some(net::buffer(x->buffer));
    if (failed) {
      if (!x->stream->is_closed())
        x->fail(trouble::lost, "the connection ended: " + failed.message());
      break;
    }
    std::string_view bytes{x->buffer.data(), n};
    bool pong = false;
    while (!bytes.empty() && x->why.empty()) {
      auto next = x->reader.next(bytes);
      if (!next)
        x->fail(trouble::bytes, next.error().detail);
      else if (*next && (*next)->what != link_message::kind::pong)
        x->fail(trouble::bytes, "it sent a message where only pongs may come");
      else
        pong = pong || *next;
    }
    if (!x->why.empty())
      break;
    if (pong) {
      x->heard = clock::now();
      x->stream->expire_after(context_.timeout());
    }
  }
  x->stream->close();
  // Of this connection's writer; another one's only looks around.
  wake_.cancel();
}

void dialer::report_end(connection& x) {
  if (x.usable && x.stream->is_expired())
    x.fail(trouble::silent, "it has not answered for "
                              + std::to_string(context_.options.timeout_ms)
                              + " ms");
  x.fail(trouble::lost, "it was closed");
  auto state = x.usable ? " was lost: " : " cannot be used: ";
  const auto* which
    = is_control_ ? "the control connection to " : "the connection to ";
  context_.report(x.kind, name_, which + name_ + state + x.why);
}

} // namespace eventd::runtime
