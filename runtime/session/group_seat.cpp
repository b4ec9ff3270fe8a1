// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/session/group_seat.hpp"

#include "runtime/gateway/owner.hpp"
#include "runtime/gateway/worker.hpp"

namespace eventd::runtime {

using actors::group_verb;

namespace {

/// Takes the time that jobs were on their way from what they have left, without
/// comparing the clocks of two nodes.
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

group_seat::group_seat(io_worker& worker, websocket_ptr socket,
                       std::string group, actors::group_member member)
  : worker_(worker), socket_(std::move(socket)), group_(std::move(group)),
    member_(std::move(member)), pause_(worker.context()) {}

int64_t group_seat::now_ms() const {
  return worker_.shared().options.mono_us() / 1'000;
}

actors::group_request group_seat::request(group_verb verb) const {
  actors::group_request made{verb, group_};
  made.member.id = member_.id;
  made.member.lease = member_.lease;
  made.reason = leaving_;
  return made;
}

task<result<actors::group_mark>> group_seat::join(std::string previous_lease) {
  actors::group_request x{group_verb::join, group_, previous_lease, member_};
  auto answer = co_await ask_group(worker_, std::move(x));
  if (!answer)
    co_return answer.error();
  is_member_ = true;
  renewed_ms_ = now_ms();
  if (!leaving_.empty())
    tell_group(worker_, request(group_verb::leave));
  co_return answer->mark;
}

void group_seat::heard() {
  // Twice as often as the pings, so that no pong is too early to count.
  if (!is_member_ || !leaving_.empty()
      || now_ms() - renewed_ms_ < member_.lease_ms / 6)
    return;
  renewed_ms_ = now_ms();
  tell_group(worker_, request(group_verb::renew));
}

void group_seat::leave(const std::string& reason) {
  if (!leaving_.empty())
    return;
  leaving_ = reason;
  if (is_member_)
    tell_group(worker_, request(group_verb::leave));
}

void group_seat::end() {
  if (std::exchange(has_ended_, true))
    return;
  // If the node stops or a token ends, the member has its lease to come back,
  // unless it is one that never does.
  auto was_sent_away = worker_.shared().draining || socket_->was_locked_out;
  if (socket_->was_left || (was_sent_away && !member_.run.empty()))
    return leave(actors::leave_reason::left);
  if (was_sent_away)
    return;
  if (member_.grace_ms == 0 || !is_member_)
    return leave(actors::leave_reason::disconnected);
  auto missed = request(group_verb::miss);
  missed.timeout_ms = member_.grace_ms;
  tell_group(worker_, std::move(missed));
}

task<std::string> group_seat::run() {
  spawn(worker_.context(), send_pings(), shared_from_this());
  auto reason = co_await take_jobs();
  if (!socket_->is_open())
    end();
  is_member_ = false;
  pause_.notify();
  co_return reason;
}

task<> group_seat::send_pings() {
  while (is_member_) {
    // A client that answers its pings is never silent for so long. The group
    // can then tell that it was the member that died, and not this node.
    if (socket_->is_open() && now_ms() - renewed_ms_ > member_.lease_ms * 3 / 5)
      tell_group(worker_, request(group_verb::miss));
    socket_->ping();
    co_await pause_.wait_ms(member_.lease_ms / 3);
  }
}

/// The answer may go through another node, so only the deadline is known here.
void group_seat::note_deadline(const actors::group_job& job) {
  auto& latest = worker_.shared().jobs_end_ms;
  auto end_ms = now_ms() + job.timeout_ms * actors::job_extensions_max;
  for (auto known = latest.load();
       known < end_ms && !latest.compare_exchange_weak(known, end_ms);) {
  }
}

task<std::string> group_seat::take_jobs() {
  auto take = request(group_verb::take);
  take.wait_ms = actors::group_wait_ms_max;
  std::optional<uint64_t> role;
  bool asks_again = false;
  while (socket_->is_open()) {
    take.is_stopping = worker_.shared().resting;
    auto asked_ms = now_ms();
    auto answer = co_await ask_group(worker_, take);
    if (!answer && answer.error() == ec::not_found)
      co_return actors::leave_reason::deleted;
    if (!answer) {
      co_await sleep_ms(limits::stream_retry_ms);
      continue;
    }
    if (!answer->reason.empty())
      co_return answer->reason;
    if (!leaving_.empty()) // It may have failed, while there was no leader.
      tell_group(worker_, request(group_verb::leave));
    // Our own request may have been the slow one: a second answer tells.
    asks_again = deduct(answer->jobs, now_ms() - asked_ms - answer->held_ms)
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
    co_await socket_->wait_for_room();
  }
  co_return actors::leave_reason::disconnected;
}

} // namespace eventd::runtime
