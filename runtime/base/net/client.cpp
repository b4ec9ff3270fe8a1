// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/client.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>

#include "actors/base/protocol/workloads.hpp"
#include "runtime/base/net/connection.hpp"
#include "runtime/base/net/deadline.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

namespace {

/// Interim answers (100, 103) before the real one.
constexpr int interim_answers_max = 8;

/// Of an answer, what is read before the node's budget counts.
constexpr size_t free_answer_bytes = limits::socket_read_bytes;

/// Whether two servers would agree on where this answer ended. What followed
/// on its connection is trusted only then.
bool is_plainly_framed(std::span<const cloudevents::field> fields) {
  size_t encodings = 0;
  bool has_length = false;
  for (const auto& x : fields) {
    has_length = has_length || ascii::iequals(x.name, "content-length");
    if (!ascii::iequals(x.name, "transfer-encoding"))
      continue;
    ++encodings;
    if (!ascii::iequals(x.value, "chunked"))
      return false;
  }
  return encodings == 0 || (encodings == 1 && !has_length);
}

/// Many servers end TLS without its farewell. Somebody else could have done so
/// to cut off a body, but here there is none, and none is announced.
bool is_whole(const connection& x, const boost::system::error_code& cut,
              message& answer) {
  return x.tls && cut == net::error::connection_reset && answer.body().empty()
         && !cloudevents::says_event(answer.fields());
}

} // namespace

client::client(net::io_context& context, byte_budget& answers, size_t idle_max,
               std::string name_servers, proxy_config proxy,
               const target_guard* guard)
  : context_(context), answers_(answers), idle_max_(idle_max),
    proxy_(std::move(proxy)), guard_(guard),
    names_(context, std::move(name_servers)) {}

client::~client() = default;

std::shared_ptr<connection> client::take_idle(const std::string& key) {
  auto found = idle_.find(key);
  if (found == idle_.end())
    return nullptr;
  connection_ptr x;
  while (!x && !found->second.empty()) {
    x = std::move(found->second.back());
    found->second.pop_back();
    --n_idle_;
    if (!x->is_silent())
      x = nullptr;
  }
  if (found->second.empty())
    idle_.erase(found);
  if (x)
    x->expired = x->got_byte = x->reusable = false;
  return x;
}

std::shared_ptr<connection> client::add(const std::string& key) {
  auto x = std::make_shared<connection>(context_.get_executor(), key);
  busy_.push_back(x);
  return x;
}

void client::keep(connection_ptr x) {
  if (closed_ || !x->reusable || x->expired || n_idle_ >= idle_max_)
    return x->shut();
  auto& group = idle_[x->key];
  if (group.size() >= limits::idle_connections_per_target_max)
    return x->shut();
  x->idle_since = sweeps_;
  group.push_back(std::move(x));
  ++n_idle_;
}

void client::sweep() {
  ++sweeps_;
  for (auto group = idle_.begin(); group != idle_.end();) {
    n_idle_ -= std::erase_if(group->second, [this](const connection_ptr& x) {
      return x->idle_since + limits::idle_connection_s < sweeps_;
    });
    group = group->second.empty() ? idle_.erase(group) : std::next(group);
  }
  std::erase_if(busy_, [](const auto& x) { return x.expired(); });
}

void client::close() {
  closed_ = true;
  idle_.clear();
  n_idle_ = 0;
  for (auto& weak : busy_) {
    if (auto x = weak.lock()) {
      x->expired = true;
      x->shut();
    }
  }
  busy_.clear();
  names_.close();
}

task<result<std::unique_ptr<client_answer>>> client::listen(connection& x,
                                                            byte_budget& own) {
  auto answer = std::make_unique<client_answer>(answers_, own);
  // Not the connection's: many are idle.
  std::array<char, limits::socket_read_bytes> buffer;
  std::optional<message_parser<false>> parser;
  parser.emplace(answer->content, answer_bytes_max_);
  parser->eager(true);
  size_t begin = 0;
  size_t end = 0;
  int interim = 0;
  size_t received = 0;
  size_t header_bytes = 0; ///< Received of the header that is read now.
  std::string long_header; // A header that did not come in one read.
  for (;;) {
    boost::system::error_code failed = http::error::need_more;
    std::string_view bytes{buffer.data() + begin, end - begin};
    if (!long_header.empty()) {
      long_header.append(bytes);
      bytes = long_header;
    }
    if (!bytes.empty())
      bytes.remove_prefix(parser->put(net::buffer(bytes), failed));
    // Chunk headers and trailers count too, or they would have no end; what is
    // unread of them is looked at again with each read.
    if (failed == http::error::body_limit
        || (parser->is_header_done()
            && (received > 2 * answer_bytes_max_ + limits::header_bytes_max
                || bytes.size() > limits::header_bytes_max))) {
      answer->status = answer->content.status();
      answer->content.body() = std::string{};
      answer->body_dropped = true;
      co_return answer;
    }
    if (failed && failed != http::error::need_more)
      co_return x.broken("the answer is not HTTP", failed);
    auto held = answer->content.body().size();
    if (!parser->is_done() && held > free_answer_bytes
        && !answer->held.grow_to(held - free_answer_bytes))
      co_return failure{ec::overloaded,
                        "the node has reached its memory limit for answers"};
    if (parser->is_done()) {
      auto status = answer->content.status();
      if (status / 100 == 1 && status != 101
          && ++interim <= interim_answers_max) {
        std::string rest{bytes};
        parser.emplace(answer->content, answer_bytes_max_);
        parser->eager(true);
        long_header = std::move(rest);
        header_bytes = long_header.size();
        begin = end = 0;
        if (!long_header.empty())
          continue;
      } else {
        answer->status = status;
        x.reusable = bytes.empty() && status != 101 && parser->keep_alive()
                     && is_plainly_framed(answer->content.fields());
        co_return answer;
      }
    } else {
      // The parser keeps no bytes: what it did not use comes again.
      long_header = std::string{bytes};
    }
    auto room = buffer.size();
    if (!parser->is_header_done()) {
      // The parser's own limit is of one field: many small ones pass it.
      if (header_bytes >= limits::header_bytes_max)
        co_return failure{ec::unreachable, "the answer's header is too large"};
      room = std::min(room, limits::header_bytes_max - header_bytes);
    }
    auto [cut, n] = co_await x.read_some(net::buffer(buffer, room));
    if (n > 0)
      x.got_byte = true;
    received += n;
    header_bytes += n;
    begin = 0;
    end = n;
    if (!cut)
      continue;
    if (parser->is_header_done() && parser->need_eof()
        && (cut == net::error::eof || is_whole(x, cut, answer->content))) {
      parser->put_eof(failed);
      if (!failed) {
        answer->status = answer->content.status();
        co_return answer;
      }
    }
    if (x.unsent)
      co_return x.broken("the request could not be sent", x.unsent);
    co_return x.broken("the answer was cut off", cut);
  }
}

task<result<std::unique_ptr<client_answer>>>
client::talk(connection& x, std::shared_ptr<const std::string> request,
             byte_budget& own) {
  x.send(std::move(request));
  // Others first: until then the answer has mostly come, and costs one read.
  auto yielding = net::post(x.socket.get_executor(), net::deferred);
  co_await std::move(yielding);
  auto answer = co_await listen(x, own);
  // Who says yes before it has read all wants the rest; who says no does not.
  if (answer && (*answer)->status / 100 == 2) {
    if (x.sending)
      co_await x.finish_sending();
    if (x.unsent && x.expired)
      co_return failure{ec::timeout,
                        "the server did not read the request in time"};
  }
  x.reusable = x.reusable && !x.sending && !x.unsent;
  co_return answer;
}

static failure before_request(failure why) {
  if (why == ec::unreachable && why.reason.empty())
    why.reason = actors::no_connection;
  return why;
}

task<result<std::unique_ptr<client_answer>>>
client::exchange(const http_url& url, std::string request, int64_t timeout_ms,
                 byte_budget& own,
                 std::shared_ptr<const actors::http_trust> trust,
                 bool is_once) {
  auto to = way_to(url, trust.get());
  if (!to)
    co_return to.error();
  auto text = std::make_shared<const std::string>(
    request_for(url, *to, std::move(request)));
  auto end = deadline::clock::now() + std::chrono::milliseconds{timeout_ms};
  bool stale = false;
  for (;;) {
    if (closed_)
      co_return failure{ec::unreachable, "the client is closed"};
    auto x = stale || is_once ? nullptr : take_idle(to->key);
    bool fresh = !x;
    if (fresh)
      x = add(to->key);
    x->late.set(end);
    result<std::unique_ptr<client_answer>> out
      = failure{ec::unreachable, "not tried"};
    result<void> opened;
    if (fresh)
      opened = co_await open(*x, url, *to, end);
    if (opened)
      out = co_await talk(*x, text, own);
    else if (stale) // The server may have seen it on the first connection.
      out = failure{opened.error().code, opened.error().detail};
    else
      out = before_request(opened.error());
    x->late.clear();
    if (out && !is_once) {
      keep(std::move(x));
      co_return out;
    }
    stale = !fresh && !x->got_byte && !x->expired;
    bool is_late = !out && x->expired;
    x->shut();
    if (stale)
      continue;
    if (is_late && !closed_)
      co_return failure{ec::timeout, "no complete answer in "
                                       + std::to_string(timeout_ms) + " ms"};
    co_return out;
  }
}

} // namespace eventd::runtime
