// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/open_call.hpp"

#include "actors/base/text/token.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/group_client.hpp"

namespace eventd::runtime {

using actors::call_view, actors::group_answer;
namespace group_verb = actors::group_verb;

namespace {

/// Whether a request may have been carried out in spite of this failure.
bool is_unknown(const failure& why) {
  return why == ec::unreachable || why == ec::timeout
         || why == ec::shutting_down;
}

} // namespace

open_call::open_call(bus& on, actors::group_request&& request) : bus_(on) {
  auto& verb = std::get<group_verb::call>(request.verb);
  verb.id = actors::new_token();
  verb.wait_ms = verb.is_operation ? 0 : actors::group_wait_ms_max;
  request_ = shared_request(std::move(request));
}

const group_verb::call& open_call::call() const {
  return std::get<group_verb::call>(request_->verb);
}

void open_call::start(end_handler on_end) {
  on_end_ = std::move(on_end);
  ++bus_.shared().open_calls; // A node that stops waits for these.
  if (bus_.shared().resting)
    return net::post(bus_.context(), [this] { end(node_stops()); });
  bus_.groups().ask({request_,
                     [this](auto& answer) { take_first(answer); },
                     {},
                     &is_cancelled_});
}

task<result<call_view>> open_call::run() {
  return net::async_initiate<decltype(use_task), void(result<call_view>)>(
    [this](auto handler) { start(copyable(std::move(handler))); }, use_task);
}

void open_call::take_first(result<group_answer>& answer) {
  if (answer || is_unknown(answer.error()))
    take(answer);
  else if (answer.error() == ec::not_found)
    end(actors::nobody_takes(request_->group, call()));
  else
    end(answer.error());
}

void open_call::take(result<group_answer>& answer) {
  if (!answer) {
    call_view lost;
    lost.state = actors::call_state::unknown;
    return end(std::move(lost));
  }
  for (const auto& row : answer->call.progress)
    if (on_progress && row.revision > after_ && !is_cancelled_)
      on_progress(row);
  const auto& verb = call();
  if (answer->call.has_ended() || verb.is_operation)
    return end(std::move(answer->call));
  after_ = answer->call.revision;
  group_verb::follow next{verb.id, after_, verb.wait_ms, verb.timeout_ms};
  bus_.groups().ask({shared_request({request_->group, std::move(next)}),
                     [this](auto& later) { take(later); }});
}

void open_call::end(result<call_view> outcome) {
  --bus_.shared().open_calls;
  std::exchange(on_end_, {})(outcome);
}

void open_call::cancel() {
  if (!std::exchange(is_cancelled_, true))
    bus_.tell_group({request_->group, group_verb::cancel{call().id}});
}

} // namespace eventd::runtime
