// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/link_stream.hpp"

#include <array>

#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <netinet/in.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include "runtime/cluster/tls.hpp"

namespace eventd::runtime {

namespace {

class mismatch_category final : public boost::system::error_category {
public:
  const char* name() const noexcept override { return "eventd.link"; }
  std::string message(int) const override {
    return "one side uses TLS and the other does not";
  }
};

/// The most that one record of TLS holds.
constexpr size_t tls_record_bytes = size_t{16} << 10;

/// What is taken of who speaks otherwise, before it is answered.
constexpr size_t passed_over_bytes = size_t{64} << 10;

/// By default, TCP waits at least 200 ms before it repeats a lost packet, and
/// two losses in a row can start an election. Linux before 6.15 refuses the
/// option.
void shorten_retransmission(tcp_socket& socket) {
  constexpr int tcp_rto_min_us = 45; // Debian's headers lack TCP_RTO_MIN_US.
  constexpr int wait_us = 20'000;
  ::setsockopt(socket.native_handle(), IPPROTO_TCP, tcp_rto_min_us, &wait_us,
               sizeof wait_us);
}

} // namespace

boost::system::error_code tls_mismatch() {
  static const mismatch_category category;
  return {1, category};
}

link_stream::link_stream(net::io_context& context, SSL_CTX* tls)
  : stream_(tcp_socket{context.get_executor()}, tls),
    deadline_(context.get_executor(), [this] {
      expired_ = true;
      close();
    }) {}

task<link_stream::error_code> link_stream::begin(role as) {
  error_code failed;
  socket().set_option(tcp::no_delay{true}, failed);
  if (failed)
    co_return failed;
  shorten_retransmission(socket());
  if (as == role::server) {
    bool differs = co_await is_mismatch();
    if (differs)
      co_return tls_mismatch();
  }
  auto* tls = stream_.tls();
  if (!tls)
    co_return failed;
  if (as == role::client)
    SSL_set_connect_state(tls->native());
  auto step = tls->handshake_now();
  for (; step.wait; step = tls->handshake_now()) {
    std::tie(failed) = co_await socket().async_wait(*step.wait, no_throw);
    if (failed)
      co_return failed;
  }
  // OpenSSL says this of an answer that is no record of TLS.
  if (ERR_GET_REASON(tls->error()) == SSL_R_WRONG_VERSION_NUMBER)
    co_return tls_mismatch();
  co_return explain(step.failed);
}

bool link_stream::is_trusted_by(SSL_CTX* tls) {
  return is_peer_trusted(stream_.tls()->native(), tls);
}

/// Returns OpenSSL's own error, if that is what has failed.
link_stream::error_code link_stream::explain(error_code failed) {
  auto error = failed && stream_.tls() ? stream_.tls()->error() : 0;
  return error == 0 ? failed
                    : error_code{static_cast<int>(error),
                                 net::error::get_ssl_category()};
}

/// TLS begins with a handshake record, [1 type 22][2 version 3.1 or later]; as
/// a hello of ours those would be the length of one that is too long.
task<bool> link_stream::is_mismatch() {
  auto [failed] = co_await socket().async_wait(tcp_socket::wait_read, no_throw);
  std::array<unsigned char, 3> first{};
  error_code nothing = failed;
  size_t n = 0;
  if (!nothing)
    n = socket().receive(net::buffer(first), tcp_socket::message_peek, nothing);
  if (nothing || n < first.size())
    co_return false; // What comes after it will show.
  bool is_tls = first[0] == 22 && first[1] == 3 && first[2] >= 1;
  co_return is_tls != (stream_.tls() != nullptr);
}

task<> link_stream::answer_plainly(std::string bytes) {
  // What is not taken would take the answer along when the stream is closed.
  std::vector<char> passed_over(passed_over_bytes);
  auto [failed, n]
    = co_await socket().async_read_some(net::buffer(passed_over), no_throw);
  if (failed)
    co_return;
  co_await net::async_write(socket(), net::buffer(bytes), no_throw);
}

task<std::tuple<link_stream::error_code, size_t>>
link_stream::read_some(net::mutable_buffer into) {
  if (stream_.tls())
    return read_tls(into);
  return socket().async_read_some(into, no_throw);
}

task<std::tuple<link_stream::error_code, size_t>>
link_stream::read_tls(net::mutable_buffer into) {
  auto [failed, n] = co_await stream_.async_read_some(into, no_throw);
  co_return std::tuple{explain(failed), n};
}

task<link_stream::error_code>
link_stream::write(const std::vector<net::const_buffer>& buffers) {
  if (!stream_.tls()) {
    auto [failed, n] = co_await net::async_write(socket(), buffers, no_throw);
    co_return failed;
  }
  // Each write is a record and a system call, so small buffers are joined.
  for (auto at = buffers.begin(); at != buffers.end();) {
    record_.clear();
    for (;
         at != buffers.end() && record_.size() + at->size() <= tls_record_bytes;
         ++at)
      record_.append(static_cast<const char*>(at->data()), at->size());
    net::const_buffer next{record_.data(), record_.size()};
    if (record_.empty() && at != buffers.end())
      next = *at++;
    auto [failed, n] = co_await net::async_write(stream_, next, no_throw);
    if (failed)
      co_return explain(failed);
  }
  co_return error_code{};
}

void link_stream::expire_after(std::chrono::milliseconds time) {
  if (!closed_)
    deadline_.set(deadline::clock::now() + time);
}

void link_stream::close() {
  closed_ = true;
  connector_.cancel();
  error_code ignored;
  socket().close(ignored);
  deadline_.cancel();
}

} // namespace eventd::runtime
