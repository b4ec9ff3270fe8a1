// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

/// Tells a client that has asked for progress how far a long search has come.
class search_ticker {
public:
  explicit search_ticker(http_session& session) : session_(session) {}

  /// When the search last made progress.
  int64_t advanced_ms() const { return advanced_ms_; }

  task<> add(uint64_t events) {
    constexpr int64_t interval_ms = 1'000;
    searched_ += events;
    advanced_ms_ = session_.bus().now_ms();
    if (advanced_ms_ < told_ms_ + interval_ms
        || !prefers(session_.header_list("prefer"), "progress"))
      co_return;
    told_ms_ = advanced_ms_;
    std::string headers;
    add_header(headers, "Eventd-Searched", searched_);
    co_await session_.tell_processing(std::move(headers));
  }

private:
  http_session& session_;
  uint64_t searched_ = 0;
  int64_t advanced_ms_ = session_.bus().now_ms();
  int64_t told_ms_ = advanced_ms_;
};

} // namespace eventd::runtime
