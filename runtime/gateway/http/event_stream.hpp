// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "runtime/gateway/bus/downstream.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

/// An answer that consists of server-sent events. It holds one piece of text,
/// and has no room while that waits to be sent. Threads: the I/O thread.
class event_stream final : public downstream {
public:
  explicit event_stream(http_session& session) : session_(session) {}

  std::string text; ///< The next piece. Add to it with event_text.hpp.

  /// Sends the head. @param headers whole lines
  task<> begin(std::string_view headers = {}) {
    auto& out = session_.begin(200);
    add_header(out, "Content-Type", media_type(read_format::sse));
    add_header(out.append(headers), "Cache-Control", "no-cache");
    is_open_ = co_await session_.begin_stream();
  }

  /// Sends `text`.
  task<> send() {
    is_due_ = false;
    // A filter may skip events for hours, and then no write would ever fail.
    if (is_open_ && text.empty()) {
      is_open_ = !session_.has_client_left();
    } else if (is_open_) {
      auto writing = session_.write(std::exchange(text, {}));
      is_open_ = co_await std::move(writing);
    } else {
      text.clear();
    }
  }

  /// Sends the rest, and ends the answer. @param trailer whole lines
  task<> end(std::string_view trailer = {}) {
    // Send an SSE comment, so that an EventSource just reconnects.
    if (session_.shared().is_cut_off())
      text += ": " + session_.shared().why_cut_off() + "\n\n";
    if (!text.empty())
      co_await send();
    if (std::exchange(is_open_, false))
      co_await session_.end_stream(trailer);
  }

  bool is_open() const override { return is_open_; }
  bool has_room() const override { return !is_due_; }
  task<> wait_for_room() override { return send(); }
  void ping() override { append_heartbeat(text); }
  void flush() override { is_due_ = true; }

  bool reserve_memory(size_t bytes) override {
    return session_.try_reserve_answer(text.size() + bytes);
  }

  task<> wait_for_memory(size_t bytes) override {
    auto reserved = co_await session_.reserve_answer(bytes);
    if (!reserved) {
      is_open_ = false;
      session_.cut_answer();
    }
  }

private:
  http_session& session_;
  bool is_open_ = false;
  bool is_due_ = false;
};

} // namespace eventd::runtime
