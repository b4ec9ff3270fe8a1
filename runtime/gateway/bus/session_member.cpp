// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/session_member.hpp"

#include "actors/group/job_outbox.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/group_client.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

/// If the `take` itself was slow, all pushes to it seem late by that time. So a
/// member sends a new `take` if a push seems later than this.
constexpr int64_t push_travel_ms_max = 10;

/// Returns the size of the messages for these jobs, if their data is base64.
size_t message_bytes_of(const std::vector<actors::group_job>& jobs) {
  size_t bytes = 0;
  for (const auto& job : jobs)
    bytes += actors::taken_bytes_of(job);
  return bytes / 3 * 4;
}

} // namespace

bool deduct_travel(std::vector<actors::group_job>& jobs, int64_t travel_ms) {
  for (auto& job : jobs)
    job.timeout_ms -= std::max<int64_t>(travel_ms, 0);
  return std::erase_if(jobs,
                       [](const actors::group_job& job) {
                         return job.kind == actors::job_kind::call
                                && job.timeout_ms <= 0;
                       })
         > 0;
}

session_member::session_member(bus& on, std::shared_ptr<downstream> client,
                               std::string group, actors::group_member member)
  : bus_(on), client_(std::move(client)), group_(std::move(group)),
    member_(std::move(member)), pause_(on.context()) {}

actors::group_request session_member::request(group_verb::any verb) const {
  actors::set_member(verb, member_.ref());
  return {group_, std::move(verb)};
}

void session_member::send_leave() {
  bus_.tell_group(request(group_verb::leave{{}, leaving_}));
}

task<result<actors::group_mark>>
session_member::join(std::string previous_lease) {
  actors::group_request joining{group_,
                                group_verb::join{member_, previous_lease}};
  EVENTD_CO_ASSIGN(auto answer, co_await bus_.ask_group(std::move(joining)));
  is_member_ = true;
  renewed_ms_ = bus_.now_ms();
  if (!leaving_.empty())
    send_leave();
  co_return answer.mark;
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
  // If the node stops or is cut off, or a token expires, the member may come
  // back within its lease. A member with a `run` never comes back.
  auto was_sent_away = bus_.shared().draining || bus_.shared().is_cut_off()
                       || client_->was_locked_out;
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

/// Returns how long the `take` and this answer were on their way.
int64_t session_member::travel_ms(const actors::group_answer& answer) const {
  return bus_.now_ms() - asked_ms_ - answer.held_ms;
}

void session_member::pass_on(const actors::group_answer& answer) {
  // The leave may have failed while there was no leader.
  if (!leaving_.empty())
    send_leave();
  take_.life = answer.life;
  take_.after = answer.after;
  take_.fence = answer.mark.fence;
  auto fence = answer.mark.holder == member_.id ? answer.mark.fence : 0;
  if (std::exchange(role_, fence) != fence)
    on_role(fence);
  int64_t longest_ms = 0;
  for (const auto& job : answer.jobs) {
    longest_ms = std::max(longest_ms, job.timeout_ms);
    if (leaving_.empty())
      on_job(job);
  }
  // A stopping node waits for these jobs. Their answers may go through another
  // node, so this node knows only the deadline.
  auto& latest = bus_.shared().jobs_end_ms;
  auto end_ms = bus_.now_ms() + longest_ms * actors::job_extensions_max;
  for (auto known = latest.load();
       known < end_ms && !latest.compare_exchange_weak(known, end_ms);) {
  }
}

/// Returns false, and does nothing, if the `take` should not stay open.
bool session_member::take_push(actors::group_answer& answer) {
  auto late_ms = travel_ms(answer);
  auto may_have_expired = [late_ms](const actors::group_job& job) {
    return job.kind == actors::job_kind::call && job.timeout_ms <= late_ms;
  };
  if (!client_->is_open() || !client_->has_room()
      || take_.is_stopping != bus_.shared().resting
      || late_ms > push_travel_ms_max
      || std::ranges::any_of(answer.jobs, may_have_expired)
      || !client_->reserve_memory(message_bytes_of(answer.jobs)))
    return false;
  deduct_travel(answer.jobs, late_ms);
  pass_on(answer);
  return true;
}

task<std::string> session_member::take_jobs() {
  // Call it when no new `take` follows soon.
  auto stop_pushes = [this](group_verb::take verb) {
    verb.wait_ms = 0;
    verb.is_stopping = bus_.shared().resting;
    bus_.tell_group(request(std::move(verb)));
  };
  bool asks_again = false;
  while (client_->is_open()) {
    take_.wait_ms = actors::group_wait_ms_max;
    take_.is_stopping = bus_.shared().resting;
    asked_ms_ = bus_.now_ms();
    bool is_abandoned = false;
    group_ask asked{shared_request(request(take_))};
    asked.on_push = [&](actors::group_answer& push) {
      is_abandoned = !take_push(push);
      asks_again = asks_again && is_abandoned;
      return !is_abandoned;
    };
    auto answer = co_await bus_.groups().answer_to(std::move(asked));
    if (!answer && answer.error() == ec::not_found)
      co_return actors::leave_reason::deleted;
    if (!answer) {
      if (answer.error() == ec::shutting_down)
        stop_pushes(take_);
      co_await sleep_ms(limits::stream_retry_ms);
      continue;
    }
    if (!answer->reason.empty())
      co_return answer->reason;
    if (auto bytes = message_bytes_of(answer->jobs);
        !client_->reserve_memory(bytes)) {
      // The jobs may end during the wait. The next `take` gets those that
      // remain.
      answer->jobs.clear();
      if (is_abandoned)
        stop_pushes(take_);
      co_await client_->wait_for_memory(bytes);
      continue;
    }
    // The delay may have been on the way to the group, and then the call has
    // not expired. A second answer shows which it was.
    asks_again = deduct_travel(answer->jobs, travel_ms(*answer)) && !asks_again;
    auto before = take_;
    if (!asks_again)
      pass_on(*answer);
    // The last jobs may never reach the client, so this does not confirm them.
    if (is_abandoned && !(client_->is_open() && client_->has_room()))
      stop_pushes(std::move(before));
    co_await client_->wait_for_room();
  }
  co_return actors::leave_reason::disconnected;
}

} // namespace eventd::runtime
