// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/http_wire.hpp"

#include <chrono>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>

#include "tools/bench/net.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/server_link.hpp"

namespace eventd::bench {

namespace {

namespace beast = boost::beast;
namespace http = beast::http;

constexpr std::chrono::seconds answer_timeout{30};

class http_wire final : public http_link {
public:
  http_wire(net::io_context& context, request_maker& events)
    : events_(events), link_(std::make_shared<tools::server_link>(
                         context.get_executor(), events.server())),
      deadline_(context) {}

  net::awaitable<std::string> send(const event_range& x) override {
    events_.make(text_, x.first, x.count, x.sent_ns);
    return exchange(text_);
  }

  net::awaitable<std::string> exchange(std::string_view request) override {
    deadline_.expires_after(answer_timeout);
    deadline_.async_wait([link = link_](beast::error_code cancelled) {
      if (!cancelled)
        link->close();
    });
    beast::error_code failed;
    if (!link_->is_open()) {
      buffer_.clear();
      failed = co_await net::co_spawn(link_->get_executor(), link_->open(),
                                      net::use_awaitable);
    }
    answer_parser parser;
    if (!failed)
      failed = std::get<0>(
        co_await net::async_write(*link_, net::buffer(request), no_throw));
    if (!failed)
      failed = std::get<0>(
        co_await http::async_read(*link_, buffer_, parser, no_throw));
    auto is_late = deadline_.cancel() == 0;
    if (failed || !parser.get().keep_alive())
      link_->close();
    is_shut_out_ = link_->has_tls_problem()
                   || tools::refuses_caller(parser.get().result_int());
    lacks_channel_ = parser.get().result() == http::status::not_found;
    if (failed && is_late)
      co_return "the server did not answer in time";
    if (failed)
      co_return link_->explain(failed);
    auto& answer = parser.get();
    auto status = answer.result_int();
    if (status < 200 || status > 299)
      co_return tools::one_line(tools::failure_of(status, answer.body()));
    answer_ = parser.release();
    co_return std::string{};
  }

  std::string_view header(std::string_view name) const override {
    return answer_[name];
  }

  std::string_view body() const override { return answer_.body(); }

  std::string_view offset() const override { return header("Eventd-Offset"); }

  bool is_shut_out() const override { return is_shut_out_; }

  bool lacks_channel() const override { return lacks_channel_; }

private:
  using answer_parser = http::response_parser<http::string_body>;

  request_maker& events_;
  std::shared_ptr<tools::server_link> link_; ///< A late timer shares it.
  runtime::steady_timer deadline_;
  beast::flat_buffer buffer_;
  bool is_shut_out_ = false;
  bool lacks_channel_ = false;
  std::string text_;
  answer_parser::value_type answer_;
};

} // namespace

std::unique_ptr<http_link> make_http_link(net::io_context& context,
                                          request_maker& events) {
  return std::make_unique<http_wire>(context, events);
}

std::unique_ptr<wire> make_http_wire(net::io_context& context,
                                     request_maker& events) {
  return std::make_unique<http_wire>(context, events);
}

} // namespace eventd::bench
