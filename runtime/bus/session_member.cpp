// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/session_member.hpp"

#include "runtime/bus/bus.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

/// Subtracts the travel time from the time that each job has left. This way,
/// nobody compares the clocks of two nodes.
/// @returns whether it has removed a call that may have expired
bool deduct(std::vector<actors::group_job>& jobs, int64_t travel_ms) {
  for (auto& x : jobs)
    x.timeout_ms -= std::max<int64_t>(travel_ms, 0);
  return std::erase_if(jobs,
                       [](const actors::group_job& x) {
                         return x.kind == actors::job_kind::call
                                && x.timeout_ms <= 0;
                       })
         > 0;
}

} // namespace

session_member::session_member(bus& on, std::shared_ptr<downstream> client,
                               std::string group, actors::group_member member)
  : bus_(on), client_(std::move(client)), group_(std::move(group)),
    member_(std::move(member)), pause_(on.context()) {}

actors::group_request session_member::request(group_verb::any verb) const {
  std::visit(
    [this](auto& x) {
      if constexpr (requires { x.member = actors::member_ref{}; })
        x.member = member_.ref();
    },
    verb);
  return {group_, std::move(verb)};
}

void session_member::send_leave() {
  bus_.tell_group(request(group_verb::leave{{}, leaving_}));
}

task<result<actors::group_mark>>
session_member::join(std::string previous_lease) {
  actors::group_request x{group_, group_verb::join{member_, previous_lease}};
  auto answer = co_await bus_.ask_group(std::move(x));
  if (!answer)
    co_return answer.error();
  is_member_ = true;
  renewed_ms_ = bus_.now_ms();
  if (!leaving_.empty())
    send_leave();
  co_return answer->mark;
}

void session_member::heard() {
  // It may renew twice as often as it pings, so that every pong counts.
  if (!is_member_ || !leaving_.empty()
      || bus_.now_ms() - renewed_ms_ < member_.lease_ms / 6)
    return;
  renewed_ms_ = bus_.now_ms();
  bus_.tell_group(request(group_verb::renew{}));
}

void session_member::leave(const std::string& reason) {
  if (!leaving_.empty())
    return;
  leaving_ = reason;
  if (is_member_)
    send_leave();
}

void session_member::end() {
  if (std::exchange(has_ended_, true))
    return;
  // If the node stops or a token expires, the member may come back within its
  // lease. A member with a `run` never comes back.
  auto was_sent_away = bus_.shared().draining || client_->was_locked_out;
  if (client_->was_left || (was_sent_away && !member_.run.empty()))
    return leave(actors::leave_reason::left);
  if (was_sent_away)
    return;
  if (member_.grace_ms == 0 || !is_member_)
    return leave(actors::leave_reason::disconnected);
  bus_.tell_group(request(group_verb::miss{{}, member_.grace_ms}));
}

task<std::string> session_member::run() {
  spawn(bus_.context(), send_pings(), shared_from_this());
  auto reason = co_await take_jobs();
  if (!client_->is_open())
    end();
  is_member_ = false;
  pause_.notify();
  co_return reason;
}

task<> session_member::send_pings() {
  while (is_member_) {
    // A client that answers its pings is never silent this long. The message
    // tells the group that the member has died, and not this node.
    if (client_->is_open()
        && bus_.now_ms() - renewed_ms_ > member_.lease_ms * 3 / 5)
      bus_.tell_group(request(group_verb::miss{}));
    client_->ping();
    co_await pause_.wait_ms(member_.lease_ms / 3);
  }
}

/// Notes how long a stopping node should wait for this job. The answer may go
/// through another node, so this node knows only the deadline.
void session_member::note_deadline(const actors::group_job& job) {
  auto& latest = bus_.shared().jobs_end_ms;
  auto end_ms = bus_.now_ms() + job.timeout_ms * actors::job_extensions_max;
  for (auto known = latest.load();
       known < end_ms && !latest.compare_exchange_weak(known, end_ms);) {
  }
}

task<std::string> session_member::take_jobs() {
  auto asked = request(group_verb::take{});
  auto& take = std::get<group_verb::take>(asked.verb);
  take.wait_ms = actors::group_wait_ms_max;
  std::optional<uint64_t> role;
  bool asks_again = false;
  while (client_->is_open()) {
    take.is_stopping = bus_.shared().resting;
    auto asked_ms = bus_.now_ms();
    auto answer = co_await bus_.ask_group(asked);
    if (!answer && answer.error() == ec::not_found)
      co_return actors::leave_reason::deleted;
    if (!answer) {
      co_await sleep_ms(limits::stream_retry_ms);
      continue;
    }
    if (!answer->reason.empty())
      co_return answer->reason;
    // The leave may have failed while there was no leader.
    if (!leaving_.empty())
      send_leave();
    // The delay may have been on the way to the group, and then the call has
    // not expired. A second answer shows which it was.
    asks_again
      = deduct(answer->jobs, bus_.now_ms() - asked_ms - answer->held_ms)
        && !asks_again;
    if (asks_again)
      continue;
    take.life = answer->life;
    take.after = answer->after;
    take.fence = answer->mark.fence;
    auto fence = answer->mark.holder == member_.id ? take.fence : 0;
    if (std::exchange(role, fence) != fence)
      on_role(fence);
    for (const auto& job : answer->jobs) {
      note_deadline(job);
      if (leaving_.empty())
        on_job(job);
    }
    co_await client_->wait_for_room();
  }
  co_return actors::leave_reason::disconnected;
}

} // namespace eventd::runtime
