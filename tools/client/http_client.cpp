// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/http_client.hpp"

#include <algorithm>
#include <exception>
#include <iostream>
#include <optional>
#include <set>
#include <thread>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>

#include "runtime/base/net/request_head.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"
#include "tools/client/credentials.hpp"
#include "tools/client/node_list.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/server_link.hpp"

namespace eventd::tools {

namespace {

namespace net = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using boost::system::error_code;
using std::chrono::steady_clock;

/// An answer that is read whole. Past it: `ec::payload_too_large`.
constexpr size_t answer_body_bytes_max = size_t{64} << 20;
constexpr size_t read_buffer_bytes = size_t{64} << 10;
constexpr std::chrono::milliseconds stop_poll{100};
/// How long a request goes from node to node. An election takes less.
constexpr std::chrono::seconds failover_time{10};
/// A node may lose its cluster and still answer, so a client chooses again.
constexpr std::chrono::seconds choice_kept{10};

result<std::string> request_text(const http_request& what, const url& to) {
  std::string text;
  runtime::begin_request(text, what.method, to.prefix + what.target,
                         to.authority);
  if (to.identity)
    to.identity->append_header(text);
  for (auto& [name, value] : what.headers)
    if (!runtime::add_header(text, name, value))
      return failure{
        ec::invalid_request,
        "a header has an invalid name or holds a control character", name};
  if (what.body.empty() && what.method == "GET")
    runtime::end_request(text);
  else
    runtime::end_request(text, what.body);
  return text;
}

bool peer_closed(const error_code& x) {
  return x == http::error::end_of_stream || x == net::error::connection_reset
         || x == net::error::broken_pipe || x == net::error::eof;
}

bool is_sent_once(const http_request& what, const url& to) {
  return what.is_once
         || (to.nodes && !what.is_repeatable && what.method != "GET");
}

/// What a failure means once the request may have arrived.
failure after_sending(const http_request& what, const url& to,
                      const failure& why) {
  if (!is_sent_once(what, to))
    return why;
  return {ec::outcome_unknown,
          why.detail + "; the request may have been carried out"};
}

} // namespace

struct http_client::connection {
  connection(url x, client_options y) : to(std::move(x)), options(y) {
    // Beast reads as much as there is capacity, at least 512 bytes: without
    // this, a stream would cost a system call for each.
    buffer.reserve(read_buffer_bytes);
  }

  using parser_type = http::response_parser<http::buffer_body>;

  url to;
  client_options options;
  net::io_context context;
  server_link stream{context.get_executor(), to};
  beast::flat_buffer buffer;
  std::optional<parser_type> parser;
  std::optional<size_t> node; ///< In `to.nodes`. None if no node answers.
  steady_clock::time_point chosen_at;

  const url& peer() const { return node ? to.nodes->at(*node) : to; }

  void pass_over() const {
    if (node)
      to.nodes->pass_over(*node);
  }

  result<void> choose_node() {
    if (!to.nodes)
      return {};
    node.reset();
    auto chosen = to.nodes->choose(options);
    if (!chosen)
      return chosen.error();
    node = *chosen;
    chosen_at = steady_clock::now();
    stream.set_address(peer());
    return {};
  }

  bool stopping() const { return options.stop && options.stop->load(); }

  failure explain(const error_code& why) const {
    auto where = peer().base();
    if (stopping())
      return {ec::shutting_down, "interrupted"};
    if (why == beast::error::timeout)
      return {ec::timeout, where + " did not answer in time"};
    auto words = stream.explain(why);
    // TLS also fails when a server ends, but this failure does not pass.
    auto is_untrusted = stream.has_certificate_problem();
    return {ec::unreachable, where + ": " + words,
            because{is_untrusted ? "BadCertificate" : ""}};
  }

  /// Starts one asynchronous operation and waits for it, so that timeouts and
  /// interruption hold for what reads like blocking code.
  template <class Start>
  error_code await(std::chrono::milliseconds timeout, Start start) {
    std::optional<error_code> done;
    start([&done](error_code why, auto&&...) { done = why; });
    context.restart();
    // Looking up a name blocks, and does not count as the server's time.
    context.poll();
    auto end = steady_clock::now() + timeout;
    auto check_at = steady_clock::now() + node_list::check_interval;
    while (!done) {
      context.run_one_for(std::min(stop_poll, timeout));
      if (!done && node && steady_clock::now() >= check_at) {
        if (to.nodes->is_lost(*node, options))
          end = check_at;
        check_at = steady_clock::now() + node_list::check_interval;
        context.poll();
      }
      if (!done && (stopping() || steady_clock::now() >= end)) {
        stream.close();
        context.run();
        return beast::error::timeout;
      }
    }
    return *done;
  }

  result<void> connect() {
    buffer.clear();
    auto why = await(options.connect_timeout, [&](auto handler) {
      net::co_spawn(context, stream.open(),
                    [handler](std::exception_ptr thrown, error_code failed) {
                      if (thrown)
                        std::rethrow_exception(thrown);
                      handler(failed);
                    });
    });
    if (!why)
      return {};
    stream.close();
    return explain(why);
  }

  error_code exchange(const std::string& text) {
    auto why = await(options.answer_timeout, [&](auto handler) {
      net::async_write(stream, net::buffer(text), std::move(handler));
    });
    if (!why)
      return read_head();
    // A server that refuses a request may answer and close before it has read
    // all of it. Its answer says more than the broken connection.
    auto is_refused = why != beast::error::timeout && !read_head()
                      && parser->get().result_int() >= 400;
    return is_refused ? error_code{} : why;
  }

  error_code read_head() {
    for (;;) {
      parser.emplace();
      parser->body_limit(boost::none);
      auto why = await(options.answer_timeout, [&](auto handler) {
        http::async_read_header(stream, buffer, *parser, std::move(handler));
      });
      // A 1xx is not the answer (RFC 9110 15.2).
      if (why || parser->get().result_int() >= 200)
        return why;
      auto searched
        = parse_number(std::string{parser->get()["Eventd-Searched"]});
      if (searched && options.on_searched)
        options.on_searched(*searched);
    }
  }
};

http_client::http_client(url to, client_options options)
  : connection_(
      std::make_unique<connection>(std::move(to), std::move(options))) {}

http_client::http_client(http_client&&) noexcept = default;
http_client& http_client::operator=(http_client&&) noexcept = default;
http_client::~http_client() = default;

const url& http_client::address() const {
  return connection_->to;
}

std::string_view http_answer::header(std::string_view name) const {
  for (auto& [key, value] : headers)
    if (ascii::iequals(key, name))
      return value;
  return {};
}

result<http_answer> http_client::on_some_node(const http_request& what,
                                              attempt once) {
  auto& c = *connection_;
  auto end = steady_clock::now() + failover_time;
  std::set<size_t> tried;
  for (size_t attempts = 1;; ++attempts) {
    auto answer = (this->*once)(what);
    auto has_failed = answer ? answer->status == 503
                             : answer.error() == ec::unreachable
                                 || answer.error() == ec::timeout;
    if (!has_failed || !c.node)
      return answer;
    auto node = *c.node;
    c.pass_over();
    // Without an answer, only a failed connect gets here: see `after_sending`.
    if (answer && is_sent_once(what, c.to))
      return answer;
    auto is_round_over = attempts >= c.to.nodes->size();
    if (is_round_over && steady_clock::now() >= end)
      return answer;
    if (tried.insert(node).second)
      std::cerr << printable(answer ? c.peer().base() + " answered 503"
                                    : answer.error().detail)
                     + "; trying another node\n";
    close();
    if (is_round_over)
      std::this_thread::sleep_for(stop_poll);
  }
}

result<http_answer> http_client::open(const http_request& what) {
  return on_some_node(what, &http_client::open_once);
}

result<http_answer> http_client::send(const http_request& what) {
  return on_some_node(what, &http_client::send_once);
}

result<http_answer> http_client::open_once(const http_request& what) {
  auto& c = *connection_;
  if (is_sent_once(what, c.to) || (c.parser && !c.parser->is_done())
      || (c.node && steady_clock::now() >= c.chosen_at + choice_kept))
    close();
  if (!c.stream.is_open())
    if (auto chosen = c.choose_node(); !chosen)
      return chosen.error();
  auto text = request_text(what, c.peer());
  if (!text)
    return text.error();
  for (bool reused = c.stream.is_open();; reused = false) {
    if (!c.stream.is_open())
      if (auto connected = c.connect(); !connected)
        return connected.error();
    auto why = c.exchange(*text);
    if (!why)
      break;
    auto early = !c.parser || !c.parser->got_some();
    close();
    if (!reused || !early || !peer_closed(why))
      return after_sending(what, c.to, c.explain(why));
  }
  http_answer answer;
  answer.status = c.parser->get().result_int();
  for (auto& field : c.parser->get())
    answer.headers.emplace_back(field.name_string(), field.value());
  return answer;
}

result<size_t> http_client::read(std::span<char> out) {
  auto& c = *connection_;
  while (c.parser && !c.parser->is_done()) {
    auto& body = c.parser->get().body();
    body.data = out.data();
    body.size = out.size();
    body.more = true;
    auto why = c.await(c.options.answer_timeout, [&](auto handler) {
      http::async_read_some(c.stream, c.buffer, *c.parser, std::move(handler));
    });
    // What came before the connection broke counts; the next call meets the
    // error again.
    if (auto n = out.size() - body.size; n > 0)
      return n;
    if (why && why != http::error::need_buffer) {
      close();
      c.pass_over();
      return c.explain(why);
    }
  }
  // The parser stays, because it has the trailers.
  if (c.parser && !c.parser->keep_alive()) {
    c.stream.close();
    c.buffer.clear();
  }
  return size_t{0};
}

std::string http_client::final_field(const std::string& name) const {
  const auto& parser = connection_->parser;
  return parser ? std::string{parser->get()[name]} : "";
}

result<http_answer> http_client::send_once(const http_request& what) {
  auto answer = open_once(what);
  if (!answer)
    return answer;
  std::string piece(size_t{16} << 10, '\0');
  for (;;) {
    auto n = read(piece);
    if (!n)
      return after_sending(what, address(), n.error());
    if (*n == 0)
      return answer;
    if (answer->body.size() + *n > answer_body_bytes_max) {
      close();
      return failure{ec::payload_too_large, "the answer is larger than 64 MiB"};
    }
    answer->body.append(piece.data(), *n);
  }
}

result<http_answer> http_client::call(const http_request& what) {
  auto answer = send(what);
  if (answer && !answer->ok())
    return failure_of(answer->status, answer->body);
  return answer;
}

void http_client::close() {
  connection_->stream.close();
  connection_->parser.reset();
  connection_->buffer.clear();
}

} // namespace eventd::tools
