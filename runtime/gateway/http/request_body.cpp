// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <memory>

#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>
#include <isa-l/igzip_lib.h>

#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

/// How a session reads a body: the limits come first, then `100 Continue`,
/// then the bytes.
namespace eventd::runtime {

namespace {

constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";

/// Room that a body gets at a time: as much as came before, within these.
constexpr size_t step_bytes_min = limits::socket_read_bytes;
constexpr size_t step_bytes_max = size_t{64} << 10;

/// Returns how much a body of `size` bytes grows when it is full at `held`.
/// Bytes that wait in the socket count as received, so a body that has arrived
/// completely grows only once.
size_t body_step(server_socket& socket, size_t held, size_t size) {
  auto step = std::clamp(held, step_bytes_min, step_bytes_max);
  if (step < size - held)
    step += socket.received_bytes();
  return std::min(step, size - held);
}

failure too_large(size_t bytes_max) {
  return {ec::payload_too_large,
          "the body is larger than " + std::to_string(bytes_max) + " bytes"};
}

failure no_room() {
  return {ec::overloaded, "the node holds as many bytes of requests as its "
                          "limit allows; see --memory-bytes-max"};
}

/// What all bodies may hold where one of this size gets in.
size_t room_for(const bus_shared& node, size_t body_bytes) {
  return body_bytes <= limits::small_body_bytes_max
           ? node.bodies.bytes_max()
           : node.large_bodies_bytes_max(body_bytes);
}

failure client_is_gone() {
  return {ec::unreachable, "the client closed the connection"};
}

failure bad_chunks(const std::string& why) {
  return {ec::invalid_request, "the chunked body: " + why};
}

/// A chunk's first line, which is whole, ends within quotes: Beast would wait
/// for their end in what follows.
bool has_open_quote(std::string_view unread) {
  // The parser leaves the last bytes of a chunk's data, too, where they are
  // fewer than any ending of a body.
  if (unread.size() < chunked_end_bytes)
    return false;
  if (unread.starts_with("\r\n"))
    unread.remove_prefix(2); // The end of the chunk before.
  auto end = unread.find("\r\n");
  if (end == std::string_view::npos)
    return false;
  bool open = false;
  for (size_t i = 0; i < end; ++i) {
    if (open && unread[i] == '\\')
      ++i;
    else if (unread[i] == '"')
      open = !open;
  }
  return open;
}

/// What can be said against a chunked body that did not end yet.
/// @param failed by the parser
/// @param unread what the parser could not use: from a chunk's first line on
/// @param beside_bytes_max of that line, or of the trailers
result<void> check_chunks(const boost::system::error_code& failed,
                          std::string_view unread, size_t beside_bytes_max) {
  if (failed == http::error::header_limit || unread.size() > beside_bytes_max)
    return bad_chunks(
      "its extensions or trailers exceed the limits of a header");
  if (failed && failed != http::error::need_more)
    return bad_chunks(failed.message());
  if (has_open_quote(unread))
    return bad_chunks("a chunk extension has a quote that is not closed");
  return {};
}

} // namespace

/// @param body_bytes what is known to come of the body, this piece with it
result<void> http_session::reserve(size_t bytes, size_t body_bytes) {
  if (!shared().bodies.take(bytes, room_for(shared(), body_bytes)))
    return no_room();
  reserved_bytes_ += bytes;
  if (is_admitted_)
    caller_->count_more(bytes);
  return {};
}

bool http_session::holds_scarce_room() const {
  const auto& node = shared();
  auto spare = std::max(node.bodies.bytes_max() / 8, bounds().body_bytes_max);
  return (reserved_bytes_ > limits::small_body_bytes_max
          && node.bodies.was_short_lately()
          && node.bodies.used() + spare > node.large_bodies_bytes_max())
         || (answer_ && answer_->is_scarce());
}

task<result<void>> http_session::continue_if_asked() {
  if (!framing_.expects_continue || begin_ < end_)
    co_return result<void>{};
  auto [failed, n]
    = co_await net::async_write(*socket_, net::buffer(go_on), no_throw);
  if (failed)
    co_return client_is_gone();
  co_return result<void>{};
}

result<std::string> http_session::gunzip(std::string_view body,
                                         size_t bytes_max) {
  auto state = std::make_unique<inflate_state>();
  isal_inflate_init(state.get());
  // ISA-L only reads its input.
  state->next_in = reinterpret_cast<uint8_t*>(const_cast<char*>(body.data()));
  state->avail_in = static_cast<uint32_t>(body.size());
  std::string plain;
  for (auto is_whole = body.empty(); !is_whole;) {
    if (state->block_state == ISAL_BLOCK_FINISH) // Another member follows.
      isal_inflate_reset(state.get());
    state->crc_flag = ISAL_GZIP;
    auto size = plain.size();
    if (state->avail_out == 0) {
      EVENTD_TRY(reserve(step_bytes_max, size + step_bytes_max));
      plain.resize(size += step_bytes_max);
      state->avail_out = step_bytes_max;
    }
    state->next_out
      = reinterpret_cast<uint8_t*>(plain.data()) + size - state->avail_out;
    auto has_failed = isal_inflate(state.get()) != ISAL_DECOMP_OK;
    auto is_finished = state->block_state == ISAL_BLOCK_FINISH;
    if (has_failed || (!is_finished && state->avail_out > 0))
      return failure{ec::invalid_request, "the body is not valid gzip",
                     "content-encoding"};
    if (size - state->avail_out > bytes_max)
      return too_large(bytes_max);
    is_whole = is_finished && state->avail_in == 0;
  }
  plain.resize(plain.size() - state->avail_out);
  return plain;
}

task<> http_session::tell_processing(std::string headers) {
  auto head = "HTTP/1.1 102 Processing\r\n" + headers + "\r\n";
  if (speaks_chunked()) // HTTP/1.0 has no interim answers.
    co_await net::async_write(*socket_, net::buffer(head), no_throw);
}

bool http_session::has_whole_body() const {
  return !body_done_ && framing_.kind == body_framing::length
         && framing_.content_length <= end_ - begin_;
}

result<std::string_view> http_session::take_body(size_t bytes_max) {
  EVENTD_ASSERT(has_whole_body());
  auto size = static_cast<size_t>(framing_.content_length);
  if (size > bytes_max)
    return too_large(bytes_max);
  if (auto ok = reserve(size, size); !ok)
    return ok.error();
  // Nothing is read into the buffer until the request is answered, so a view is
  // enough.
  auto body = unread().substr(0, size);
  begin_ += size;
  body_done_ = true;
  return body;
}

task<result<std::string_view>> http_session::read_body(size_t bytes_max) {
  if (body_done_)
    co_return std::string_view{};
  if (has_whole_body())
    co_return take_body(bytes_max);
  pace_.begin(worker_.now_s());
  slow_from_s_ = worker_.now_s() + slow_client_s + 1;
  result<std::string_view> body;
  if (framing_.kind == body_framing::length)
    body = co_await read_known_length(bytes_max);
  else
    body = co_await read_chunked(bytes_max);
  pace_.end();
  slow_from_s_ = 0;
  co_return body;
}

task<result<std::string_view>>
http_session::read_known_length(size_t bytes_max) {
  if (framing_.content_length > bytes_max)
    co_return too_large(bytes_max);
  auto size = static_cast<size_t>(framing_.content_length);
  auto here = end_ - begin_;
  // A length alone takes no memory: only what came in makes room for more. But
  // where there is none for the whole, it is said before the body comes.
  if (shared().bodies.used() + size > room_for(shared(), size)) {
    shared().bodies.note_shortage();
    co_return no_room();
  }
  if (auto ok = co_await continue_if_asked(); !ok)
    co_return ok.error();
  if (auto ok = reserve(here, size); !ok)
    co_return ok.error();
  auto& body = request_.body();
  body.assign(input_, begin_, here);
  begin_ += here;
  pace_.add(worker_.now_s(), here);
  for (auto held = here; held < size;) {
    if (held == body.size()) {
      auto step = body_step(*socket_, held, size);
      if (auto ok = reserve(step, size); !ok)
        co_return ok.error();
      body.resize(held + step);
    }
    auto [failed, n] = co_await socket_->async_read_some(
      net::buffer(body.data() + held, body.size() - held), no_throw);
    if (failed) {
      keep_alive_ = false;
      close();
      co_return client_is_gone();
    }
    held += n;
    pace_.add(worker_.now_s(), n);
  }
  body_done_ = true;
  co_return std::string_view{body};
}

task<result<std::string_view>> http_session::read_chunked(size_t bytes_max) {
  if (auto ok = co_await continue_if_asked(); !ok)
    co_return ok.error();
  auto& body = request_.body();
  size_t raw_bytes = 0;
  pace_.add(worker_.now_s(), end_ - begin_);
  for (;;) {
    boost::system::error_code failed = http::error::need_more;
    while (begin_ < end_ && !parser_->is_done()) {
      auto held = body.size();
      auto used = parser_->put(
        net::buffer(input_.data() + begin_, end_ - begin_), failed);
      begin_ += used;
      raw_bytes += used;
      if (auto ok = reserve(body.size() - held, body.size()); !ok)
        co_return ok.error();
      if (failed || used == 0)
        break;
    }
    if (parser_->is_done()) {
      body_done_ = true;
      co_return std::string_view{body};
    }
    if (failed == http::error::body_limit || body.size() > bytes_max)
      co_return too_large(bytes_max);
    auto beside_bytes_max = bounds().header.bytes_max;
    if (auto ok = check_chunks(failed, unread(), beside_bytes_max); !ok)
      co_return ok.error();
    // Many small chunks: their framing may be as large as a header, and as the
    // body.
    if (raw_bytes + (end_ - begin_) > 2 * body.size() + 2 * beside_bytes_max)
      co_return bad_chunks("its chunks have more framing than content");
    auto unused = end_ - begin_;
    if (!co_await receive()) {
      keep_alive_ = false;
      close();
      co_return client_is_gone();
    }
    pace_.add(worker_.now_s(), end_ - begin_ - unused);
  }
}

} // namespace eventd::runtime
