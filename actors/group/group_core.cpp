// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_core.hpp"

#include "actors/text/token.hpp"

namespace eventd::actors {

group_core::group_core(group_world& world, std::string namespace_name)
  : life_(new_token().substr(0, 12)),
    members_(world, std::move(namespace_name)), jobs_(world, members_, life_),
    kept_(world, members_, jobs_), calls_(world, members_, jobs_, kept_, life_),
    deliveries_(world, jobs_) {
  members_.on_stored
    = [this](const roster_update& x) { jobs_.members_changed(x); };
  members_.on_heard = [this](const group_member& x) {
    jobs_.heard_of(x);
    kept_.offer(x);
  };
}

void group_core::ask(group_request x, group_reply reply) {
  if (members_.has_ended() && x.verb != group_verb::end)
    return reply(failure{ec::not_leader, "the group is being deleted"});
  switch (x.verb) {
  case group_verb::members:
    return members_.members(x, std::move(reply));
  case group_verb::join:
    return members_.join(x, std::move(reply));
  case group_verb::renew:
    return members_.renew(x, std::move(reply));
  case group_verb::leave:
    if (x.reason == leave_reason::disconnected)
      jobs_.miss(x.member);
    return members_.leave(x, std::move(reply));
  case group_verb::take:
    members_.is_connected(x.member);
    return jobs_.take(x, std::move(reply));
  case group_verb::answer:
    if (!jobs_.is_open(x.token))
      kept_.on_late_answer(x);
    return jobs_.answer(std::move(x), std::move(reply));
  case group_verb::progress:
    return progress(std::move(x), std::move(reply));
  case group_verb::receipt:
    jobs_.receipt(x.token);
    return reply(group_answer{});
  case group_verb::call:
    return calls_.call(std::move(x), std::move(reply));
  case group_verb::follow:
    return calls_.follow(x, std::move(reply));
  case group_verb::cancel:
    return calls_.cancel(x, std::move(reply));
  case group_verb::kept:
    return show_kept(x, reply);
  case group_verb::forget:
    return members_.keep(nullptr, [reply](result<uint64_t> done) {
      reply(done ? result<group_answer>{group_answer{}} : done.error());
    });
  case group_verb::end:
    return members_.end(std::move(reply));
  case group_verb::miss:
    jobs_.miss(x.member);
    if (x.timeout_ms > 0)
      members_.leave_in(x.member, x.timeout_ms);
    return reply(group_answer{});
  case group_verb::room:
    return deliveries_.room(x, std::move(reply));
  case group_verb::rest:
    return calls_.rest(std::move(reply));
  }
  reply(failure{ec::invalid_request, "the node that runs the group does not "
                                     "know this request; upgrade it first"});
}

void group_core::progress(group_request x, group_reply reply) {
  if (x.body.bytes.size() > limits::progress_bytes_max)
    return reply(failure{ec::payload_too_large,
                         "a report of progress has at most "
                           + std::to_string(limits::progress_bytes_max)
                           + " bytes"});
  jobs_.progress(std::move(x), std::move(reply));
}

void group_core::show_kept(const group_request& x,
                           const group_reply& reply) const {
  if (!members_.kept())
    return reply(failure{ec::not_found, "group " + x.group + " keeps no call"});
  group_answer answer;
  answer.kept = *members_.kept();
  answer.kept_number = members_.stored().kept;
  reply(std::move(answer));
}

void group_core::tick() {
  members_.tick();
  jobs_.tick();
  kept_.tick();
  calls_.tick();
  deliveries_.tick();
}

void group_core::close() {
  failure why{ec::not_leader, "the group moves to another node"};
  calls_.close();
  deliveries_.close(why);
  jobs_.close(why);
  members_.close(why);
}

} // namespace eventd::actors
