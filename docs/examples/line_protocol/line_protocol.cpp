// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "docs/examples/line_protocol/line_protocol.hpp"

#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/server/client_connection.hpp"

namespace eventd::examples {

namespace {

using namespace runtime;

/// What the audit log shows if a login is refused or ends.
constexpr access::action logging_in{.verb = "login", .path = "line"};

/// Removes the first word from `text`, and returns it.
std::string take_word(std::string& text, char end = ' ') {
  auto word = text.substr(0, text.find(end));
  text.erase(0, word.size() + 1);
  return word;
}

class line_connection final : public client_connection, downstream {
public:
  using client_connection::client_connection;

  task<> run() override {
    while (is_open() && !shared().draining) {
      // Longer lines would have to be charged to `shared().session_bytes`.
      auto room = net::dynamic_buffer(input_, limits::small_body_bytes_max);
      is_reading_ = true;
      auto read
        = co_await net::async_read_until(*socket_, room, '\n', no_throw);
      is_reading_ = false;
      if (std::get<0>(read) == net::error::not_found)
        output_ = "ERROR the line is too long\n";
      if (std::get<0>(read))
        break;
      auto done = co_await obey(take_word(input_, '\n'));
      output_ += done ? "OK\n" : "ERROR " + done.error().detail + '\n';
      co_await wait_for_room();
    }
    output_ += "BYE\n";
    co_await wait_for_room();
  }

  void pass_second() override {
    // A read may have begun again since the first `drain`.
    if (shared().draining)
      drain();
    // The follower of a quiet channel gets only pings.
    uint64_t quiet_s = follower_ ? limits::heartbeat_ms / 1000 : 0;
    if (++silent_s_ > bounds().idle_timeout_s + quiet_s
        || (is_known_ && caller_->is_checked()
            && !caller_->check_again(logging_in)))
      close();
  }

  /// The bus ends the wait of a follower by itself.
  void drain() override {
    if (is_reading_ && is_open())
      socket_->raw().cancel();
  }

  void close() override {
    client_connection::close();
    if (follower_)
      follower_->end();
  }

private:
  task<result<void>> obey(std::string line) {
    auto verb = take_word(line);
    auto word = take_word(line);
    result<void> done = failure{ec::invalid_request, "unknown command"};
    if (verb == "LOGIN") {
      done = co_await log_in(word, logging_in);
      is_known_ = done.has_value();
    } else if (!is_known_) {
      done = failure{ec::unauthorized, "log in first"};
    } else if (verb == "PUBLISH") {
      done = co_await publish(word, line);
    } else if (verb == "FOLLOW") {
      done = co_await follow(word);
    }
    co_return done;
  }

  task<result<void>> publish(std::string channel, std::string json) {
    auto what = access::on_events("create", channel);
    if (auto ok = caller_->count(what, json.size()); !ok)
      co_return ok;
    if (auto ok = caller_->check(what); !ok)
      co_return ok;
    auto stored = co_await bus().publish(channel, json);
    co_return stored ? result<void>{} : stored.error();
  }

  task<result<void>> follow(std::string channel) {
    auto x = std::make_shared<channel_follower>(bus(), channel);
    // `pass_second` rechecks this permission as long as `x` lives.
    auto done = caller_->hold(access::on_events("watch", channel), x);
    position from{position::kind::latest, 0};
    if (done)
      done = co_await x->open(from, std::nullopt);
    if (!done)
      co_return done;
    x->on_event = [this](feed_page& page, size_t i) {
      output_.append(page.json(i)).push_back('\n');
    };
    x->on_idle = [this] { ping(); };
    output_ += "OK\n";
    flush();
    follower_ = x;
    done = co_await x->run_until_failure(*this);
    follower_ = nullptr;
    co_return done;
  }

  // As a `downstream`, it holds one page of events at a time.
  bool is_open() const override { return socket_->is_open(); }
  bool has_room() const override { return !is_due_; }
  void ping() override { output_ += '\n'; }
  void flush() override { is_due_ = true; }

  task<> wait_for_room() override {
    auto text = std::exchange(output_, {});
    is_due_ = false;
    auto sent
      = co_await net::async_write(*socket_, net::buffer(text), no_throw);
    silent_s_ = 0;
    if (std::get<0>(sent))
      close();
  }

  std::string input_;
  std::string output_;
  std::shared_ptr<channel_follower> follower_;
  uint64_t silent_s_ = 0; ///< Since the client last took an answer.
  bool is_known_ = false;
  bool is_reading_ = false;
  bool is_due_ = false;
};

} // namespace

std::shared_ptr<client_connection> line_protocol::adopt(accepted_socket x) {
  return std::make_shared<line_connection>(std::move(x));
}

} // namespace eventd::examples
