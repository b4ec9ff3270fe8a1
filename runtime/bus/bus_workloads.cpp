// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// What the bus asks the instances of workloads, and sends for them.

#include "runtime/bus/bus.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::runtime {

namespace {

/// A WORKLOAD keeps the deadline of each request itself. This one only ends the
/// wait for an answer that was lost.
constexpr uint64_t service_answer_timeout_s
  = actors::proxied_ms_max / 1'000 + 60;

/// Repeats `attempt` while nobody is there to take the request.
/// @param bytes what the request holds meanwhile
template <class T, class Attempt>
task<result<T>>
until_taken(bus& on, std::string target, size_t bytes, int64_t patience_ms,
            const std::function<bool()>& has_left, const Attempt& attempt) {
  fair_budget::share held{on.shared().workload_requests, std::move(target),
                          std::max(bytes, limits::workload_request_bytes_min)};
  if (!held)
    co_return failure{ec::overloaded, "too many requests wait for it"};
  auto end_ms = on.now_ms() + patience_ms;
  for (uint64_t tries = 0;; ++tries) {
    result<T> answer = co_await attempt();
    auto is_untaken = !answer
                      && (answer.error() == ec::not_leader
                          || answer.error() == ec::no_responders);
    if (!is_untaken || on.now_ms() >= end_ms || on.shared().draining
        || has_left())
      co_return answer;
    co_await sleep_ms(backoff<int64_t>(5, 160, tries));
  }
}

} // namespace

task<result<actors::proxied_answer>>
bus::ask_service(std::string key, actors::proxied_request request,
                 std::function<bool()> has_left) {
  auto attempt = [&] {
    return bridge_.ask_within(service_answer_timeout_s, shared_.wiring.groups,
                              actors::atom::hook_v, key, request);
  };
  co_return co_await until_taken<actors::proxied_answer>(
    *this, key, request.bytes(), limits::cold_start_ms_max, has_left, attempt);
}

task<result<actors::delivery_outcome>>
bus::send_event(actors::delivery_request request, int64_t patience_ms,
                std::function<bool()> has_left) {
  auto timeout_s
    = static_cast<uint64_t>(request.timeout_ms) / 1'000 + limits::ask_timeout_s;
  auto attempt = [&] {
    const auto& receiver = shared_.wiring.router.route(request);
    return bridge_.ask_within(timeout_s, receiver, actors::atom::deliver_v,
                              request);
  };
  co_return co_await until_taken<actors::delivery_outcome>(
    *this, request.target, request.event.records().size(), patience_ms,
    has_left, attempt);
}

} // namespace eventd::runtime
