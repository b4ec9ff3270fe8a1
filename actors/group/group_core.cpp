// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_core.hpp"

#include "actors/base/text/token.hpp"

namespace eventd::actors {

namespace {

template <class... Handlers>
struct verb_handlers : Handlers... {
  using Handlers::operator()...;
};

template <class... Handlers>
verb_handlers(Handlers...) -> verb_handlers<Handlers...>;

failure unknown_verb() {
  return {ec::invalid_request,
          "the node that runs the group does not know this request; upgrade it "
          "first"};
}

} // namespace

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
  members_.is_waiting = [this](const group_member& x) {
    return jobs_.pollers().is_waiting(x.lease);
  };
}

bool group_core::load(const group_rows& rows) {
  auto is_readable = members_.load(rows);
  jobs_.pollers().expect_claims();
  return is_readable;
}

void group_core::ask(const shared_group_request& request, group_reply reply,
                     group_reply push) {
  namespace verb = group_verb;
  if (members_.has_ended() && !request->is<verb::end>())
    return reply(failure{ec::not_ready, "the group is being deleted"});
  verb_handlers handlers{
    [&](const verb::members& x) { members_.members(x, std::move(reply)); },
    [&](const verb::join& x) { members_.join(x, std::move(reply)); },
    [&](const verb::renew& x) { members_.renew(x, std::move(reply)); },
    [&](const verb::leave& x) {
      if (x.reason == leave_reason::disconnected)
        jobs_.miss(x.member);
      members_.leave(x, std::move(reply));
    },
    [&](const verb::take& x) {
      members_.is_connected(x.member);
      jobs_.take(x, std::move(reply), std::move(push));
    },
    [&](const verb::answer& x) {
      if (!jobs_.answer(x, std::move(reply)) && !jobs_.is_open(x.token))
        kept_.on_late_answer(x);
    },
    [&](const verb::progress& x) { progress(x, std::move(reply)); },
    [&](const verb::receipt& x) {
      jobs_.receipt(x.token);
      reply(group_answer{});
    },
    [&](const verb::call& x) {
      calls_.call(request->group, {request, &x}, std::move(reply));
    },
    [&](const verb::follow& x) { calls_.follow(x, std::move(reply)); },
    [&](const verb::cancel& x) { calls_.cancel(x, std::move(reply)); },
    [&](const verb::kept&) { show_kept(request->group, reply); },
    [&](const verb::forget&) { forget_kept(reply); },
    [&](const verb::end&) { members_.end(std::move(reply)); },
    [&](const verb::miss& x) {
      jobs_.miss(x.member);
      if (x.grace_ms > 0)
        members_.leave_in(x.member, x.grace_ms);
      reply(group_answer{});
    },
    [&](const verb::room& x) { deliveries_.room(x, std::move(reply)); },
    [&](const verb::rest&) { calls_.rest(std::move(reply)); },
    [&](const verb::poll& x) { jobs_.pollers().poll(x, std::move(reply)); },
    [&](const verb::hang_up& x) {
      jobs_.pollers().hang_up(x);
      reply(group_answer{});
    },
    [&](const verb::drain& x) { members_.drain(x, std::move(reply)); },
    [&](const verb::withdraw& x) {
      jobs_.withdraw(x.subscription);
      reply(group_answer{});
    },
    [&](const verb::unknown&) { reply(unknown_verb()); },
  };
  std::visit(handlers, request->verb);
}

void group_core::progress(group_verb::progress x, group_reply reply) {
  if (x.body.bytes.size() > limits::progress_bytes_max)
    return reply(failure{ec::payload_too_large,
                         "a progress report may have at most "
                           + std::to_string(limits::progress_bytes_max)
                           + " bytes"});
  jobs_.progress(std::move(x), std::move(reply));
}

void group_core::show_kept(const std::string& group,
                           const group_reply& reply) const {
  if (!members_.kept())
    return reply(
      failure{ec::not_found, "group " + group + " has no kept call"});
  group_answer answer;
  answer.kept = *members_.kept();
  answer.kept_number = members_.stored().kept;
  reply(std::move(answer));
}

void group_core::forget_kept(const group_reply& reply) {
  members_.keep(nullptr, [reply](result<uint64_t> done) {
    reply(done ? result<group_answer>{group_answer{}} : done.error());
  });
}

void group_core::flush() {
  jobs_.flush();
  for (const auto& x : jobs_.scheduler().drained())
    if (!jobs_.pollers().may_have_claims(x.lease))
      members_.release(x);
  deliveries_.flush();
}

void group_core::tick() {
  members_.tick();
  jobs_.tick();
  kept_.tick();
  calls_.tick();
  deliveries_.tick();
}

void group_core::close() {
  failure why{ec::not_leader, "the group is moving to another node"};
  calls_.close();
  deliveries_.close(why);
  jobs_.close(why);
  members_.close(why);
}

} // namespace eventd::actors
