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
#include "runtime/base/net/answer_head.hpp"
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

/// A body that nobody needs gets this long, so that the connection can be kept.
constexpr std::chrono::seconds needless_body_wait{1};

/// @pre the header has come
bool needs_body(const message& answer, actors::answer_use use) {
  if (answer.status() / 100 != 2 || use == actors::answer_use::always)
    return true;
  return use == actors::answer_use::if_event && answer.status() != 202
         && cloudevents::says_event(answer.fields());
}

/// Parses an answer from the pieces in which it arrives.
class answer_parser {
public:
  answer_parser(message& out, size_t bytes_max)
    : out_(out), bytes_max_(bytes_max) {
    restart();
  }

  message_parser<false>* operator->() { return &*parser_; }

  /// Returns the bytes that it could not use yet.
  std::string_view unread() const { return unread_; }

  /// Returns the status as soon as its line has come, or else 0.
  unsigned status() const { return status_; }

  /// Whether it had to correct the header, so that the framing is doubtful.
  bool is_corrected() const { return is_corrected_; }

  /// Begins with the next answer, whose first bytes may be unread.
  void restart() {
    parser_.emplace(out_, bytes_max_);
    parser_->eager(true);
  }

  boost::system::error_code put(std::string_view piece) {
    std::string joined;
    if (!unread_.empty())
      piece = joined = std::exchange(unread_, {}).append(piece);
    if (!parser_->is_header_done())
      status_ = status_in(piece);
    auto failed = parse(piece);
    if (parser_->is_header_done())
      return failed;
    // A header is parsed only as a whole, because it may need a correction.
    if (is_partial_head(piece)) {
      restart();
      unread_ = piece;
      return http::error::need_more;
    }
    auto usual = with_usual_head(piece);
    if (!usual)
      return failed;
    is_corrected_ = true;
    restart();
    return parse(*usual);
  }

private:
  boost::system::error_code parse(std::string_view bytes) {
    boost::system::error_code failed = http::error::need_more;
    if (!bytes.empty())
      bytes.remove_prefix(parser_->put(net::buffer(bytes), failed));
    unread_ = bytes;
    return failed;
  }

  message& out_;
  size_t bytes_max_;
  std::optional<message_parser<false>> parser_;
  std::string unread_;
  bool is_corrected_ = false;
  unsigned status_ = 0;
};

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

task<result<std::unique_ptr<client_answer>>>
client::listen(connection& x, byte_budget& own, actors::answer_use use) {
  auto answer = std::make_unique<client_answer>(answers_, own);
  // Not the connection's: many are idle.
  std::array<char, limits::socket_read_bytes> buffer;
  answer_parser parser{answer->content, answer_bytes_max_};
  auto is_needless = [&] {
    return parser->is_header_done() && !needs_body(answer->content, use);
  };
  auto finish = [&] {
    answer->status = answer->content.status();
    return std::move(answer);
  };
  auto fail = [&](failure why) -> result<std::unique_ptr<client_answer>> {
    // Not even the header matters if the status line says enough.
    auto status = use == actors::answer_use::never ? parser.status() : 0;
    if (!is_needless() && status / 100 != 2)
      return why;
    if (!parser->is_header_done()) {
      answer->content = {};
      answer->status = status;
      return std::move(answer);
    }
    answer->content.body() = std::string{};
    return finish();
  };
  int interim = 0;
  auto is_hurried = false;
  for (size_t received = 0;;) {
    auto room = buffer.size();
    if (!parser->is_header_done()) {
      // The parser's own limit is of one field: many small ones pass it.
      if (parser.unread().size() >= limits::header_bytes_max)
        co_return fail({ec::unreachable, "the answer's header is too large"});
      room = std::min(room, limits::header_bytes_max - parser.unread().size());
    } else if (!x.sending && is_needless()
               && !std::exchange(is_hurried, true)) {
      x.late.set(deadline::clock::now() + needless_body_wait);
    }
    auto [cut, n] = co_await x.read_some(net::buffer(buffer, room));
    x.got_byte = x.got_byte || n > 0;
    received += n;
    if (cut) {
      boost::system::error_code failed = cut;
      if (parser->is_header_done() && parser->need_eof()
          && (cut == net::error::eof || is_whole(x, cut, answer->content)))
        parser->put_eof(failed);
      if (!failed)
        co_return finish();
      co_return fail(x.unsent
                       ? x.broken("the request could not be sent", x.unsent)
                       : x.broken("the answer was cut off", cut));
    }
    auto failed = parser.put({buffer.data(), n});
    while (parser->is_done() && answer->content.status() / 100 == 1
           && answer->content.status() != 101
           && ++interim <= interim_answers_max) {
      parser.restart();
      failed = parser.put({});
    }
    // Chunk headers and trailers count too, or they would have no end; what is
    // unread of them is looked at again with each read.
    if (failed == http::error::body_limit
        || (parser->is_header_done()
            && (received > 2 * answer_bytes_max_ + limits::header_bytes_max
                || parser.unread().size() > limits::header_bytes_max))) {
      answer->content.body() = std::string{};
      answer->body_dropped = true;
      co_return finish();
    }
    if (failed && failed != http::error::need_more)
      co_return fail(x.broken("the answer is not HTTP", failed));
    if (parser->is_done()) {
      x.reusable = parser.unread().empty() && !parser.is_corrected()
                   && answer->content.status() != 101 && parser->keep_alive()
                   && is_plainly_framed(answer->content.fields());
      co_return finish();
    }
    if (auto held = answer->content.body().size();
        held > free_answer_bytes
        && !answer->held.grow_to(held - free_answer_bytes))
      co_return fail(
        {ec::overloaded, "the node has reached its memory limit for answers"});
  }
}

task<result<std::unique_ptr<client_answer>>>
client::talk(connection& x, std::shared_ptr<const std::string> request,
             byte_budget& own, actors::answer_use use) {
  x.send(std::move(request));
  // Others first: until then the answer has mostly come, and costs one read.
  auto yielding = net::post(x.socket.get_executor(), net::deferred);
  co_await std::move(yielding);
  auto answer = co_await listen(x, own, use);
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
                 exchange_options options) {
  auto is_once = options.is_once;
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
      out = co_await talk(*x, text, own, options.uses_body);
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
