// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/open_call.hpp"

#include <atomic>

#include "actors/text/token.hpp"
#include "runtime/bus/bus.hpp"

namespace eventd::runtime {

using actors::group_request;
namespace group_verb = actors::group_verb;

namespace {

/// Counts a call while it is open. A node that stops waits for these calls.
class counted_call {
public:
  explicit counted_call(std::atomic<size_t>& count) : count_(count) {
    ++count_;
  }
  counted_call(const counted_call&) = delete;
  counted_call& operator=(const counted_call&) = delete;
  ~counted_call() { --count_; }

private:
  std::atomic<size_t>& count_;
};

/// Whether a request may have been carried out in spite of this failure.
bool is_unknown(const failure& why) {
  return why == ec::unreachable || why == ec::timeout
         || why == ec::shutting_down;
}

} // namespace

open_call::open_call(bus& on, std::string group, group_verb::call call)
  : bus_(on), group_(std::move(group)), call_(std::move(call)) {
  call_.id = actors::new_token();
  call_.wait_ms = call_.is_operation ? 0 : actors::group_wait_ms_max;
}

task<result<actors::call_view>>
open_call::run(std::function<void(const actors::call_row&)> on_progress) {
  if (bus_.shared().resting)
    co_return node_stops();
  counted_call counted{bus_.shared().open_calls};
  auto body = std::exchange(call_.body, {});
  group_request first{group_, call_};
  std::get<group_verb::call>(first.verb).body = std::move(body);
  auto answer = co_await bus_.ask_group(std::move(first), &is_cancelled_);
  if (!answer && answer.error() == ec::not_found)
    co_return actors::nobody_takes(group_, call_);
  if (!answer && !is_unknown(answer.error()))
    co_return answer.error();
  uint64_t after = 0;
  while (answer) {
    for (const auto& x : answer->call.progress)
      if (on_progress && x.revision > after && !is_cancelled_)
        on_progress(x);
    if (answer->call.has_ended() || call_.is_operation)
      co_return std::move(answer->call);
    after = answer->call.revision;
    group_request next{
      group_,
      group_verb::follow{call_.id, after, call_.wait_ms, call_.timeout_ms}};
    answer = co_await bus_.ask_group(std::move(next));
  }
  actors::call_view lost;
  lost.state = actors::call_state::unknown;
  co_return lost;
}

void open_call::cancel() {
  if (!std::exchange(is_cancelled_, true))
    bus_.tell_group({group_, group_verb::cancel{call_.id}});
}

} // namespace eventd::runtime
