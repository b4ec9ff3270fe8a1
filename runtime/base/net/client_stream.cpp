// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/client_stream.hpp"

#include <array>
#include <chrono>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "runtime/base/net/client.hpp"
#include "runtime/base/net/connection.hpp"
#include "runtime/base/net/message_parser.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// The buffer of a stream while it waits.
constexpr size_t read_bytes = limits::socket_read_bytes;

failure late_by(int64_t timeout_ms) {
  return {ec::timeout,
          "no data received for " + std::to_string(timeout_ms) + " ms"};
}

} // namespace

/// A stream's connection, and how far its answer was read. A waiting `next`
/// shares it, so that the stream may be destroyed meanwhile.
struct client_stream::state {
  explicit state(std::shared_ptr<connection> x) : link(std::move(x)) {
    begin_answer();
  }

  void begin_answer() {
    parser.emplace(head, std::numeric_limits<size_t>::max());
    parser->eager(true);
    header_bytes = 0;
  }

  bool is_over() const { return parser->is_done() || broken; }

  /// Whether the header of the answer is complete, or will never be.
  bool is_begun() { return parser->is_header_done() || broken; }

  /// Whether `next` has something to return.
  bool has_piece() { return !head.body().empty() || is_over(); }

  void take(std::string_view bytes, const connection::error_code& cut);
  void parse(std::string_view bytes);
  void take_what_came();

  static task<> read_until(std::shared_ptr<state> x, bool (state::*done)());
  static task<result<std::string>> next(std::shared_ptr<state> x,
                                        int64_t timeout_ms);

  std::shared_ptr<connection> link;
  message head; ///< Its body has the bytes that nobody has taken yet.
  std::optional<message_parser<false>> parser;
  std::string unread; ///< Incomplete framing, kept until more bytes come.
  size_t header_bytes = 0;
  std::optional<failure> broken;
};

void client_stream::state::take(std::string_view bytes,
                                const connection::error_code& cut) {
  if (!bytes.empty())
    parse(bytes);
  // A deadline that passes ends a wait, but leaves the socket open.
  auto is_only_late = link->expired && link->socket.is_open();
  if (!cut || is_over() || is_only_late)
    return;
  boost::system::error_code failed;
  if (cut == net::error::eof && parser->is_header_done()
      && parser->need_eof()) {
    parser->put_eof(failed);
    if (!failed)
      return;
  }
  broken = link->broken("the answer was cut off", cut);
}

void client_stream::state::parse(std::string_view bytes) {
  if (!parser->is_header_done())
    header_bytes += bytes.size();
  std::string text = std::move(unread);
  text += bytes;
  boost::system::error_code failed;
  auto used = parser->put(net::buffer(text), failed);
  unread = text.substr(used);
  if (failed && failed != http::error::need_more)
    broken
      = failure{ec::unreachable, "the answer is not HTTP: " + failed.message()};
  else if (unread.size() > limits::header_bytes_max
           || (!parser->is_header_done()
               && header_bytes > limits::header_bytes_max))
    broken = failure{ec::unreachable, "the answer's header is too large"};
  // Skips an interim answer, such as 100.
  if (!parser->is_done() || head.status() / 100 != 1 || head.status() == 101)
    return;
  begin_answer();
  if (auto rest = std::move(unread); !rest.empty())
    parse(rest);
}

/// Reads until nothing is left on the socket, or the piece is large enough.
void client_stream::state::take_what_came() {
  std::array<char, 2 * read_bytes> buffer{};
  while (!is_over()
         && head.body().size() + 2 * buffer.size() <= stream_piece_bytes_max) {
    auto [cut, n] = link->read_now(net::buffer(buffer));
    if (cut == net::error::would_block)
      return;
    take({buffer.data(), n}, cut);
  }
}

task<> client_stream::state::read_until(std::shared_ptr<state> x,
                                        bool (state::*done)()) {
  std::array<char, read_bytes> buffer{};
  while (!(x.get()->*done)() && !x->link->expired) {
    auto [cut, n] = co_await x->link->read_some(net::buffer(buffer));
    x->take({buffer.data(), n}, cut);
  }
}

task<result<std::string>> client_stream::state::next(std::shared_ptr<state> x,
                                                     int64_t timeout_ms) {
  auto& link = *x->link;
  if (!x->has_piece()) {
    link.expired = false;
    link.late.set(deadline::clock::now()
                  + std::chrono::milliseconds{timeout_ms});
    co_await read_until(x, &state::has_piece);
    link.late.clear();
    if (!x->has_piece())
      co_return late_by(timeout_ms);
  }
  x->take_what_came();
  // The bytes that came before an error are returned first.
  if (x->head.body().empty() && x->broken)
    co_return *x->broken;
  co_return std::exchange(x->head.body(), {});
}

client_stream::~client_stream() {
  state_->link->shut();
}

unsigned client_stream::status() const {
  return state_->head.status();
}

std::span<const cloudevents::field> client_stream::fields() const {
  return state_->head.fields();
}

task<result<std::string>> client_stream::next(int64_t timeout_ms) {
  return state::next(state_, timeout_ms);
}

task<result<std::unique_ptr<client_stream>>>
client::open_stream(const http_url& url, std::string request,
                    int64_t timeout_ms,
                    std::shared_ptr<const actors::http_trust> trust) {
  if (closed_)
    co_return failure{ec::unreachable, "the client is closed"};
  EVENTD_CO_ASSIGN(auto to, way_to(url, trust.get()));
  auto text = std::make_shared<const std::string>(
    request_for(url, to, std::move(request)));
  auto end = deadline::clock::now() + std::chrono::milliseconds{timeout_ms};
  auto x = add(to.key);
  auto stream = std::make_shared<client_stream::state>(x);
  x->late.set(end);
  auto done = co_await open(*x, url, to, end);
  if (done) {
    x->send(std::move(text));
    co_await client_stream::state::read_until(stream,
                                              &client_stream::state::is_begun);
    if (stream->head.status() / 100 == 2)
      co_await x->finish_sending();
    if (stream->broken && !stream->parser->is_header_done())
      done = *stream->broken;
  }
  x->late.clear();
  if (x->expired && !closed_)
    co_return late_by(timeout_ms);
  if (!done)
    co_return done.error();
  x->outlives_deadline = true;
  co_return std::make_unique<client_stream>(std::move(stream));
}

} // namespace eventd::runtime
