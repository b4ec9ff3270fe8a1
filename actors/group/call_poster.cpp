// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/call_poster.hpp"

#include <algorithm>

namespace eventd::actors {

namespace {

http_call request_of(const posted_call& x, int64_t now) {
  http_call call;
  call.method = "POST";
  call.url = x.url;
  call.headers = {{"Eventd-Call", x.token},
                  {"Eventd-Timeout-Ms", std::to_string(x.deadline_ms - now)}};
  if (!x.body->type.empty())
    call.headers.emplace_back("Content-Type", x.body->type);
  if (x.is_kept)
    call.headers.emplace_back("Eventd-Kept", "true");
  call.body = x.body->bytes;
  call.timeout_ms = x.cap_ms - now + 1'000; // The group's deadline comes first.
  call.is_once = true;
  return call;
}

} // namespace

void call_poster::post(posted_call x) {
  waiting_.push_back(std::move(x));
  post_next();
}

void call_poster::stop(const std::string& token) {
  auto found = std::ranges::find(waiting_, token, &posted_call::token);
  if (found == waiting_.end())
    world_.stop_call(token);
  else
    waiting_.erase(found);
}

void call_poster::post_next() {
  auto now = world_.now_ms();
  for (; !waiting_.empty() && posted_ < limits::posted_calls_max
         && bytes_ < limits::posted_call_bytes_max;
       waiting_.pop_front()) {
    const auto& x = waiting_.front();
    if (x.deadline_ms <= now)
      continue;
    auto bytes = x.body->bytes.size();
    ++posted_;
    bytes_ += bytes;
    world_.post_call(x.token, request_of(x, now),
                     [this, bytes, then = x.then](result<http_reply> reply) {
                       --posted_;
                       bytes_ -= bytes;
                       then(std::move(reply));
                       post_next();
                     });
  }
}

} // namespace eventd::actors
