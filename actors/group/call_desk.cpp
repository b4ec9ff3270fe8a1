// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/call_desk.hpp"

#include <algorithm>

namespace eventd::actors {

namespace {

/// For a member that gets the kept call by itself.
constexpr int64_t kept_call_timeout_ms = 30'000;

call_state state_of(call_rule rule, const std::vector<call_row>& rows) {
  if (rule == call_rule::one && rows.front().state == row_state::timeout)
    return call_state::timeout;
  size_t good = std::ranges::count(rows, row_state::ok, &call_row::state);
  auto needed = rule == call_rule::all      ? rows.size()
                : rule == call_rule::quorum ? rows.size() / 2 + 1
                                            : 1;
  return good >= needed ? call_state::succeeded : call_state::failed;
}

row_state state_of(const job_news& x) {
  if (x.what == job_news::kind::timeout)
    return row_state::timeout;
  if (x.outcome.status == 0)
    return row_state::gone;
  return x.outcome.status / 100 == 2 ? row_state::ok : row_state::error;
}

group_answer answer_with(call_view x) {
  group_answer answer;
  answer.call = std::move(x);
  return answer;
}

} // namespace

// -- the begin ----------------------------------------------------------------

void call_desk::call(group_request x, group_reply reply) {
  auto body = std::make_shared<const call_body>(std::exchange(x.body, {}));
  if (!x.keeps)
    return begin(std::move(x), std::move(body), 0, std::move(reply));
  members_.keep(body, [this, x, body, reply](result<uint64_t> number) {
    if (number)
      begin(x, body, *number, reply);
    else
      reply(number.error());
  });
}

/// Null stands for any member.
result<std::vector<const group_member*>>
call_desk::callees(const group_request& x) {
  std::vector<const group_member*> found;
  const auto& all = members_.stored();
  if (x.rule != call_rule::one) {
    for (const auto& member : all.members)
      if (member.calls > 0)
        found.push_back(&member);
  } else if (x.member.id.empty()) {
    if (jobs_.has_takers(job_kind::call))
      found.push_back(nullptr);
  } else if (const auto* one = all.find(x.member.id); one && one->calls > 0) {
    found.push_back(one);
  }
  if (found.empty())
    return nobody_takes(x);
  return found;
}

void call_desk::begin(group_request x, body_ptr body, uint64_t kept,
                      group_reply reply) {
  auto all = callees(x);
  if (!all)
    return reply(all.error());
  if (auto ok = jobs_.check_room(all->size(), body->bytes.size()); !ok)
    return reply(ok.error());
  // The next run of this actor can then tell that the operation was lost.
  if (x.is_operation)
    x.token.insert(0, life_);
  auto [entry, is_new] = calls_.try_emplace(x.token);
  auto* made = &entry->second;
  if (!is_new)
    return follow(x, std::move(reply));
  made->view.id = x.token;
  made->view.rule = x.rule;
  made->view.revision = x.after = 1;
  made->view.roster_revision = members_.stored().mark.revision;
  made->rows_open = all->size();
  made->began_ms = world_.now_ms();
  made->is_operation = x.is_operation;
  for (const auto* member : *all) {
    job_order order;
    order.timeout_ms = x.timeout_ms;
    order.bytes = body->bytes.size() / all->size(); // They share it.
    order.call = body;
    order.tell = [this, made, row = made->rows.size()](job_news news) {
      take(*made, row, std::move(news));
    };
    made->rows.emplace_back().member = member ? member->id : std::string{};
    made->jobs.push_back(send(std::move(order), member, kept));
  }
  bytes_ += made->bytes = made->rows.size() * sizeof(call_row);
  follow(x, std::move(reply));
}

/// @param kept the number of the call, if it is a kept one
job_id call_desk::send(job_order order, const group_member* to, uint64_t kept) {
  order.wish.kind = job_kind::call;
  if (to)
    order.wish.lease = to->lease;
  if (kept == 0 || !to)
    return jobs_.add(std::move(order));
  order.tell = [this, member = *to, kept, tell = order.tell](job_news news) {
    if (news.outcome.status != 0)
      members_.has_answered(member, kept);
    tell(std::move(news));
  };
  return kept_jobs_[to->lease] = jobs_.add(std::move(order));
}

void call_desk::offer_kept(const group_member& x) {
  auto newest = members_.stored().kept;
  if (!members_.kept() || x.calls == 0 || x.kept == newest
      || jobs_.is_open(kept_jobs_[x.lease]) || !jobs_.check_room(1, 0))
    return;
  job_order order;
  order.timeout_ms = kept_call_timeout_ms;
  order.call = members_.kept();
  order.is_kept = true;
  order.tell = [](const job_news&) {};
  send(std::move(order), &x, newest);
}

// -- what members say ---------------------------------------------------------

void call_desk::take(record& x, size_t row, job_news news) {
  auto& view = x.view;
  if (news.what == job_news::kind::started) {
    x.rows[row].member = std::move(news.member);
    // One who waits for the answer need not be woken for this.
    if (std::exchange(view.state, call_state::running) == call_state::pending
        && x.is_operation) {
      ++view.revision;
      tell(x);
    }
    return;
  }
  auto& text = news.outcome.status == 0 && news.outcome.body.empty()
                 ? news.outcome.error
                 : news.outcome.body;
  call_row said{x.rows[row].member,
                state_of(news),
                news.outcome.status,
                world_.now_ms() - x.began_ms,
                {std::move(news.type), std::move(text)}};
  auto fits = hold(x, said.body.bytes.size());
  if (news.what == job_news::kind::progress) {
    if (!fits)
      return;
    if (view.progress.size() == limits::call_progress_max) {
      x.bytes -= view.progress.front().body.bytes.size();
      bytes_ -= view.progress.front().body.bytes.size();
      view.progress.erase(view.progress.begin());
    }
    said.revision = ++view.revision;
    view.progress.push_back(std::move(said));
    return tell(x);
  }
  if (!fits) {
    said.state = row_state::error;
    said.body = {"application/json", R"({"code":"too_large","message":)"
                                     R"("the replies are too large"})"};
  }
  x.rows[row] = std::move(said);
  if (--x.rows_open == 0)
    end(x, state_of(view.rule, x.rows));
}

bool call_desk::hold(record& x, size_t bytes) {
  while (bytes_ + bytes > limits::calls_bytes_max && !ended_.empty())
    forget_oldest();
  if (bytes > 0
      && (x.bytes + bytes > limits::call_replies_bytes_max
          || bytes_ + bytes > limits::calls_bytes_max))
    return false;
  x.bytes += bytes;
  bytes_ += bytes;
  return true;
}

void call_desk::end(record& x, call_state state) {
  for (auto id : std::exchange(x.jobs, {}))
    jobs_.drop(id);
  x.view.state = state;
  ++x.view.revision;
  if (x.rows_open == 0)
    x.view.rows = std::move(x.rows);
  auto is_needed = x.is_operation || x.followers.empty();
  tell(x);
  if (!is_needed)
    return forget(x.view.id);
  while (!ended_.empty()
         && (ended_.size() >= limits::ended_calls_max
             || bytes_ > limits::calls_bytes_max))
    forget_oldest();
  ended_.emplace_back(world_.now_ms() + limits::ended_call_ms, x.view.id);
  world_.wake_at(ended_.back().first);
}

void call_desk::forget(const std::string& id) {
  if (auto found = calls_.extract(id))
    bytes_ -= found.mapped().bytes;
}

void call_desk::forget_oldest() {
  forget(ended_.front().second);
  ended_.pop_front();
}

// -- callers ------------------------------------------------------------------

void call_desk::tell(record& x) {
  for (const auto& one : std::exchange(x.followers, {}))
    one.reply(answer_with(x.view));
}

void call_desk::follow(const group_request& x, group_reply reply) {
  auto found = calls_.find(x.token);
  if (found == calls_.end()) {
    if (x.token.starts_with(life_))
      return reply(failure{ec::not_found, "there is no such operation"});
    call_view lost;
    lost.id = x.token;
    lost.state = call_state::unknown;
    return reply(answer_with(std::move(lost)));
  }
  auto& call = found->second;
  if (call.view.has_ended() || call.view.revision > x.after || x.wait_ms == 0)
    return reply(answer_with(call.view));
  if (call.followers.size() >= limits::call_followers_max)
    return reply(failure{ec::overloaded, "too many wait for this operation"});
  call.followers.push_back({world_.now_ms() + x.wait_ms, std::move(reply)});
  world_.wake_at(call.followers.back().until_ms);
}

void call_desk::cancel(const group_request& x, group_reply reply) {
  if (auto found = calls_.find(x.token);
      found != calls_.end() && !found->second.view.has_ended())
    end(found->second, call_state::cancelled);
  follow(x, std::move(reply));
}

void call_desk::tick() {
  auto now = world_.now_ms();
  for (auto& [id, x] : calls_)
    if (!x.followers.empty()
        && world_.is_due(x.followers.front().until_ms, now))
      tell(x);
  while (!ended_.empty() && world_.is_due(ended_.front().first, now))
    forget_oldest();
  std::erase_if(kept_jobs_,
                [&](const auto& x) { return !jobs_.is_open(x.second); });
}

void call_desk::close() {
  std::vector<record*> open;
  for (auto& [id, x] : calls_)
    if (!x.view.has_ended())
      open.push_back(&x);
  for (auto* x : open)
    end(*x, call_state::unknown);
}

} // namespace eventd::actors
