// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/member_watch.hpp"

#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/object_follower.hpp"

namespace eventd::runtime {

member_watch::member_watch(bus& on, std::string group,
                           std::optional<uint64_t> since)
  : bus_(on), group_(std::move(group)) {
  request_.has_after = since.has_value();
  request_.after = since.value_or(0);
}

task<result<std::vector<presence_note>>> member_watch::next() {
  auto is_first = request_.wait_ms == 0;
  actors::group_request request{group_, request_};
  auto answer = co_await bus_.ask_group(std::move(request));
  if (!answer && answer.error() == ec::not_found) {
    answer.emplace().is_snapshot = !request_.has_after || request_.after != 0;
    auto query = query_of_group(group_);
    if (!is_first && !answer->is_snapshot)
      co_await wait_for_object(bus_, query);
  }
  if (bus_.shared().draining)
    co_return node_stops();
  if (bus_.shared().is_cut_off())
    co_return failure{ec::not_leader, bus_.shared().why_cut_off()};
  if (!answer && (is_first || !is_retryable(answer.error())))
    co_return answer.error();
  if (!answer) {
    co_await sleep_ms(limits::stream_retry_ms);
    co_return std::vector<presence_note>{};
  }
  request_.has_after = true;
  request_.after = answer->mark.revision;
  request_.wait_ms = actors::group_wait_ms_max;
  co_return notes_of(*answer);
}

} // namespace eventd::runtime
