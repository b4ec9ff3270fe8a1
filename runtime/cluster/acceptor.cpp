// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/acceptor.hpp"

#include <chrono>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/address.hpp>

#include "runtime/base/net/server_socket.hpp"
#include "runtime/cluster/link_stream.hpp"

namespace eventd::runtime {

namespace {

/// After a failed accept, most often for want of file descriptors.
constexpr std::chrono::milliseconds peer_accept_pause{100};

/// Read at a time: what a hello may have, a quarter of a frame.
constexpr size_t hello_read_bytes = size_t{64} << 10;

/// A dialer pings all the time; it gets longer than we do, so that the side
/// that knows more about the connection gives it up first.
constexpr int silence_factor = 3;

} // namespace

struct link_acceptor::connection {
  connection(net::io_context& io, SSL_CTX* tls)
    : stream(std::make_shared<link_stream>(io, tls)) {}

  /// Returns a line for the log about a connection that names no node.
  std::string log_line_for(const std::string& what) const {
    return "a connection from " + address + " to the port between nodes "
           + what;
  }

  std::shared_ptr<link_stream> stream;
  std::string address; ///< Where it comes from, without the port.
  frame_reader reader;
  hello theirs;
  bool greeted = false;
  int64_t pong_ms = 0; ///< When the last was sent; 0: never.
};

link_acceptor::link_acceptor(link_context& context)
  : context_(context), acceptor_(context.io.get_executor()),
    pause_(context.io.get_executor()) {}

result<void> link_acceptor::open() {
  const auto& host = context_.options.host;
  auto port = context_.options.port;
  auto failed = listen_at(acceptor_, host, port);
  if (failed)
    return failure{ec::address_in_use, "cannot listen for other nodes on "
                                         + host + ':' + std::to_string(port)
                                         + ": " + failed.message()};
  port_ = acceptor_.local_endpoint(failed).port();
  return {};
}

void link_acceptor::start() {
  net::co_spawn(context_.io, accept(), net::detached);
}

void link_acceptor::close() {
  boost::system::error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
  for (const auto& x : connections_)
    x->stream->close();
}

void link_acceptor::check_trust() {
  for (const auto& x : connections_)
    if (!x->stream->is_trusted_by(context_.tls.get()))
      x->stream->close();
}

task<> link_acceptor::accept() {
  for (;;) {
    tcp_socket socket{context_.io.get_executor()};
    auto [failed] = co_await acceptor_.async_accept(socket, no_throw);
    if (!acceptor_.is_open())
      co_return;
    // Only now, because the certificate may have changed during the wait.
    auto x = std::make_shared<connection>(context_.io, context_.tls.get());
    x->stream->socket() = std::move(socket);
    boost::system::error_code gone;
    auto from
      = failed ? tcp::endpoint{} : x->stream->socket().remote_endpoint(gone);
    if (gone)
      continue;
    if (failed) {
      context_.report(trouble::crowded, "accept",
                      "could not accept a connection from another node: "
                        + failed.message());
      pause_.expires_after(peer_accept_pause);
      co_await pause_.async_wait(no_throw);
      if (!acceptor_.is_open())
        co_return;
      continue;
    }
    x->address = from.address().to_string();
    if (strangers_ >= limits::link_strangers_max) {
      context_.report(
        trouble::crowded, x->address,
        x->log_line_for("was closed: too many have not said hello"));
      continue;
    }
    ++strangers_;
    connections_.insert(x);
    net::co_spawn(context_.io, serve(x), net::detached);
  }
}

task<> link_acceptor::serve(connection_ptr x) {
  x->stream->expire_after(std::chrono::milliseconds{limits::link_hello_ms_max});
  auto refused = co_await x->stream->begin(link_stream::role::server);
  if (!refused) {
    co_await read(x);
  } else if (refused == tls_mismatch()) {
    co_await refuse_kind(x);
  } else if (acceptor_.is_open()) {
    context_.report(
      trouble::tls, x->address,
      x->log_line_for("failed its TLS handshake: " + refused.message()));
  }
  x->stream->close();
  if (!x->greeted)
    --strangers_;
  if (auto found = by_node_.find({x->theirs.node, x->theirs.is_control});
      found != by_node_.end() && found->second == x) {
    by_node_.erase(found);
    if (acceptor_.is_open() && !x->theirs.is_control)
      context_.options.on.unheard(x->theirs.node);
  }
  connections_.erase(x);
}

/// Whoever dials here reads it in its log, too.
task<> link_acceptor::refuse_kind(const connection_ptr& x) {
  auto why = tls_mismatch().message();
  context_.report(trouble::tls, x->address,
                  x->log_line_for("was closed: " + why));
  hello_answer answer{{}, std::move(why)};
  auto frame = encode_frame(frame_hello, encode(answer));
  co_await x->stream->answer_plainly(std::move(frame));
}

task<> link_acceptor::read(const connection_ptr& x) {
  std::vector<char> buffer(hello_read_bytes);
  for (;;) {
    auto [failed, n] = co_await x->stream->read_some(net::buffer(buffer));
    if (failed || x->stream->is_closed()) {
      report_end(*x, failed);
      co_return;
    }
    std::string_view bytes{buffer.data(), n};
    bool goes_on = co_await take(x, bytes);
    if (!goes_on)
      co_return;
    if (x->greeted)
      x->stream->expire_after(silence_factor * context_.timeout());
  }
}

task<bool> link_acceptor::take(const connection_ptr& x,
                               std::string_view bytes) {
  bool pinged = false;
  while (!bytes.empty()) {
    auto next = x->reader.next(bytes);
    if (!next) {
      context_.report(trouble::bytes, x->address,
                      x->log_line_for("was closed: " + next.error().detail));
      co_return false;
    }
    if (!*next)
      break;
    auto& message = **next;
    switch (message.what) {
    case link_message::kind::hello: {
      bool welcome = co_await greet(x, message.bytes);
      if (!welcome)
        co_return false;
      break;
    }
    case link_message::kind::data:
      context_.options.on.received(x->theirs.node, x->theirs,
                                   std::move(message.bytes));
      break;
    case link_message::kind::ping:
      pinged = true;
      break;
    case link_message::kind::pong:
      break;
    }
    // Replaced, or stopped, by one of the calls above.
    if (x->stream->is_closed())
      co_return false;
  }
  // On a slow link, the next ping may be seconds behind in the data.
  auto now_ms = steady_us() / 1'000;
  if (!pinged
      && (x->pong_ms == 0
          || now_ms < x->pong_ms + context_.options.timeout_ms / 3))
    co_return true;
  x->pong_ms = now_ms;
  // One for all: what it says is that we read up to here.
  auto pong = encode_frame(frame_pong);
  std::vector<net::const_buffer> buffers{net::buffer(pong)};
  auto failed = co_await x->stream->write(buffers);
  co_return !failed;
}

task<bool> link_acceptor::greet(const connection_ptr& x,
                                std::string_view bytes) {
  auto own = context_.options.on.own();
  hello_answer answer;
  uint64_t node = 0;
  auto theirs = decode_hello(bytes);
  if (auto trusted = context_.check_account(x->stream->socket()); !trusted) {
    answer.refusal = trusted.error().detail;
  } else if (theirs) {
    node = theirs->node;
    auto version = co_await admit(own, *theirs);
    if (x->stream->is_closed())
      co_return false;
    if (version)
      answer.accepted = std::move(own);
    else
      answer.refusal = version.error().detail;
  } else {
    answer.refusal = theirs.error().detail;
  }
  if (answer.accepted) {
    x->theirs = std::move(*theirs);
    x->greeted = true;
    --strangers_;
    auto& current = by_node_[{node, x->theirs.is_control}];
    if (current)
      current->stream->close();
    current = x;
  } else {
    auto who = node == 0 ? x->address
                         : "node " + std::to_string(node) + " at " + x->address;
    context_.report(trouble::refused, x->address,
                    who + " was refused: " + answer.refusal);
    if (node != 0)
      context_.options.on.refused(node, answer.refusal);
  }
  bool welcome = answer.accepted.has_value();
  auto frame
    = encode_frame(frame_hello, encode(answer, padding_for(x->theirs)));
  std::vector<net::const_buffer> buffers{net::buffer(frame)};
  auto failed = co_await x->stream->write(buffers);
  if (welcome && !failed && !x->stream->is_closed() && !x->theirs.is_control) {
    context_.options.on.heard(node);
    context_.dial_now(node);
  }
  co_return welcome && !failed;
}

task<result<uint32_t>> link_acceptor::admit(const hello& own,
                                            const hello& theirs) {
  if (theirs.node == context_.options.node)
    co_return failure{ec::conflict, "node " + std::to_string(theirs.node)
                                      + " is the node that was dialed"};
  auto version = agree_on_version(own, theirs);
  if (!version)
    co_return version;
  auto admitted = co_await context_.admit(theirs, *version);
  if (!admitted)
    co_return admitted.error();
  co_return version;
}

void link_acceptor::report_end(const connection& x,
                               const boost::system::error_code& why) {
  if (!acceptor_.is_open())
    return;
  auto who = x.greeted
               ? "node " + std::to_string(x.theirs.node) + " at " + x.address
               : x.address;
  if (x.stream->is_expired())
    context_.report(trouble::silent, x.address,
                    who + " fell silent and was disconnected");
  else if (x.stream->is_closed())
    return; // By us: replaced.
  else if (!x.reader.at_start())
    context_.report(trouble::bytes, x.address,
                    who + " ended inside a frame: " + why.message());
}

} // namespace eventd::runtime
