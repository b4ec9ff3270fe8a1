// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/group/ask_group.hpp"

#include <atomic>

#include <boost/json/serialize.hpp>

#include "actors/group/group_kind.hpp"
#include "actors/text/token.hpp"
#include "runtime/gateway/owner.hpp"
#include "runtime/gateway/worker.hpp"

namespace eventd::runtime {

using actors::group_answer, actors::group_request, actors::group_verb;

namespace {

actors::object_query query_of(const std::string& group) {
  auto slash = group.find('/');
  return {&actors::group_kind, group.substr(0, slash), group.substr(slash + 1)};
}

/// Finds out whether a group does not run because it does not exist.
task<result<void>> look_for_group(io_worker& worker, const group_request& x) {
  const auto& store = worker.shared().wiring.store;
  auto what = query_of(x.group);
  auto found = co_await worker.asks().ask(store, actors::atom::find_v, what);
  if (!found || !found->objects.empty())
    co_return result<void>{};
  if (x.verb != group_verb::join && !x.keeps)
    co_return failure{ec::not_found, "there is no group " + x.group};
  actors::object_request create;
  create.group = what.kind->group;
  create.version = what.kind->version;
  create.plural = what.kind->plural;
  create.namespace_name = what.namespace_name;
  create.body = boost::json::serialize(
    boost::json::object{{"apiVersion", what.kind->api_version()},
                        {"kind", what.kind->name},
                        {"metadata", {{"name", what.name}}}});
  auto made = co_await worker.asks().ask(store, actors::atom::change_v, create);
  if (made || made.error() == ec::already_exists || is_retryable(made.error()))
    co_return result<void>{};
  co_return made.error();
}

task<result<group_answer>> ask_once(io_worker& worker, const group_request& x) {
  auto& shared = worker.shared();
  auto is_new = x.verb == group_verb::call || x.verb == group_verb::members
                || (x.verb == group_verb::join && x.member.is_session);
  if (is_new && shared.group_asks >= limits::group_asks_max)
    co_return failure{ec::overloaded, "too many requests wait for groups"};
  const auto& to = shared.wiring.groups;
  if (x.wait_ms == 0)
    co_return co_await worker.asks().ask(to, actors::atom::call_v, x);
  ++shared.group_asks;
  auto answer = co_await worker.asks().wait_for(limits::ask_timeout_s, to,
                                                actors::atom::call_v, x);
  --shared.group_asks;
  co_return answer;
}

task<> ask_and_forget(io_worker& worker, group_request request) {
  co_await ask_group(worker, std::move(request));
}

/// A node that stops waits for the calls that are counted.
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

/// Whether a request that failed so may have been carried out.
bool is_unknown(const failure& why) {
  return why == ec::unreachable || why == ec::timeout
         || why == ec::shutting_down;
}

} // namespace

task<result<group_answer>> ask_group(io_worker& worker, group_request request,
                                     const bool* is_given_up) {
  const auto& now_us = worker.shared().options.mono_us;
  auto began_us = now_us();
  auto timeout_ms = request.timeout_ms;
  // Thousands of members may wait for the same election.
  for (int64_t pause_ms = 5;; pause_ms = std::min<int64_t>(2 * pause_ms, 160)) {
    auto answer = co_await ask_once(worker, request);
    if (answer || !can_be_found_later(answer.error()))
      co_return answer;
    // However long it takes to create the group, it is asked once more.
    if ((now_us() - began_us) / 1'000 >= limits::owner_patience_ms)
      co_return answer;
    if (auto ok = co_await look_for_group(worker, request); !ok)
      co_return ok.error();
    co_await sleep_ms(pause_ms);
    auto waited_ms = (now_us() - began_us) / 1'000;
    if (timeout_ms > 0 && (request.timeout_ms = timeout_ms - waited_ms) <= 0)
      co_return answer;
    if (is_given_up && *is_given_up)
      co_return answer;
  }
}

void tell_group(io_worker& worker, group_request request) {
  spawn(worker.context(), ask_and_forget(worker, std::move(request)));
}

task<> wait_for_object(io_worker& worker, actors::object_query what) {
  const auto& store = worker.shared().wiring.store;
  what.fresh = false;
  auto found = co_await worker.asks().ask(store, actors::atom::find_v, what);
  if (found && found->objects.empty()) {
    auto changes = co_await worker.asks().wait_for(
      limits::ask_timeout_s, store, actors::atom::watch_v, what, found->version,
      uint64_t{actors::group_wait_ms_max});
    if (changes)
      co_return;
  }
  co_await sleep_ms(limits::stream_retry_ms);
}

// -- calls --------------------------------------------------------------------

open_call::open_call(io_worker& worker, group_request request)
  : worker_(worker), request_(std::move(request)) {
  request_.verb = group_verb::call;
  request_.token = actors::new_token();
  request_.wait_ms = request_.is_operation ? 0 : actors::group_wait_ms_max;
}

task<result<actors::call_view>>
open_call::run(std::function<void(const actors::call_row&)> on_progress) {
  if (worker_.shared().resting)
    co_return node_stops();
  counted_call counted{worker_.shared().open_calls};
  auto body = std::exchange(request_.body, {});
  auto first = request_;
  first.body = std::move(body);
  auto answer = co_await ask_group(worker_, std::move(first), &is_cancelled_);
  if (!answer && answer.error() == ec::not_found)
    co_return nobody_takes(request_);
  if (!answer && !is_unknown(answer.error()))
    co_return answer.error();
  request_.verb = group_verb::follow;
  request_.keeps = false;
  while (answer) {
    for (const auto& x : answer->call.progress)
      if (on_progress && x.revision > request_.after && !is_cancelled_)
        on_progress(x);
    if (answer->call.has_ended() || request_.is_operation)
      co_return std::move(answer->call);
    request_.after = answer->call.revision;
    answer = co_await ask_group(worker_, request_);
  }
  actors::call_view lost;
  lost.state = actors::call_state::unknown;
  co_return lost;
}

void open_call::cancel() {
  if (!std::exchange(is_cancelled_, true))
    tell_group(worker_, {group_verb::cancel, request_.group, request_.token});
}

// -- watches ------------------------------------------------------------------

member_watch::member_watch(io_worker& worker, std::string group,
                           std::optional<uint64_t> since)
  : worker_(worker), request_{group_verb::members, std::move(group)} {
  request_.has_after = since.has_value();
  request_.after = since.value_or(0);
}

task<result<std::vector<presence_note>>> member_watch::next() {
  auto is_first = request_.wait_ms == 0;
  auto answer = co_await ask_group(worker_, request_);
  if (!answer && answer.error() == ec::not_found) {
    answer.emplace().is_snapshot = !request_.has_after || request_.after != 0;
    auto what = query_of(request_.group);
    if (!is_first && !answer->is_snapshot)
      co_await wait_for_object(worker_, what);
  }
  if (worker_.shared().draining)
    co_return node_stops();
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
