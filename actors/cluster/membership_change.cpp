// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What is asked of MEMBERSHIP, from the question to its answer; how it is
// carried out: membership.cpp.

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/message.hpp>

#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/membership.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

/// A change may copy all data of a shard.
constexpr int64_t change_patience_ms = 600'000;
/// A removal begins only after this time, in which a silent node is noticed.
constexpr int64_t removal_delay_ms = 1'500;

/// It is refused if it stays unsafe for this long. An election ends sooner.
constexpr int64_t removal_refusal_ms = 3'000;

/// So many wait for the end of one change.
constexpr size_t askers_max = 64;

std::string node_label(uint64_t node) {
  return "node " + std::to_string(node);
}

/// "add node 4 at 127.0.0.4:7001", "remove node 4".
std::string describe(const member_change& x) {
  return verb_of(x) + (' ' + node_label(x.node))
         + (x.address.empty() ? "" : " at " + x.address);
}

/// Why nothing else can be asked for, and what ends that.
failure busy_with(const member_change& x) {
  auto why = "another change of the nodes is under way: " + describe(x);
  if (x.what == member_change::kind::add)
    why += "; to cancel it, remove " + node_label(x.node);
  if (x.what == member_change::kind::replace)
    why += "; it ends when " + node_label(x.node)
           + " is connected, or is given up 10 minutes after it was requested";
  return {ec::conflict, why};
}

} // namespace

void membership_state::asked_change::answer(const result<cluster_view>& done) {
  for (auto& x : std::exchange(promises, {})) {
    if (done)
      x.deliver(*done);
    else
      x.deliver(to_caf(done.error()));
  }
}

bool membership_state::is_member(uint64_t node) const {
  return std::any_of(servers_.begin(), servers_.end(), [&](const auto& x) {
    return storage::node_of(x.id) == node;
  });
}

bool membership_state::cancels(const member_change& x) const {
  return asked_ && x.what == member_change::kind::remove
         && asked_->what.what == member_change::kind::add
         && asked_->what.node == x.node;
}

/// What is wrong with it for sure: nobody could tell from the silence of a node
/// that is waited for.
result<void> membership_state::admit_address(const member_change& x) const {
  if (auto done = wiring_.may_dial(x.node, x.address); !done)
    return done;
  for (const auto& y : wiring_.nodes())
    if (y.node != x.node && y.address == x.address && is_member(y.node))
      return failure{ec::invalid_request,
                     x.address + " is the address of " + node_label(y.node),
                     "address"};
  return {};
}

result<void> membership_state::admit(const member_change& x) const {
  if (servers_.empty())
    return failure{ec::not_ready, "this node has not heard of shard 0 yet"};
  auto label = node_label(x.node);
  auto votes_elsewhere = std::ranges::any_of(servers_, [&](const auto& y) {
    return storage::node_of(y.id) == x.node
           && y.role == storage::raft_server_role::voter
           && dialed_address(y) != x.address;
  });
  if (x.what == member_change::kind::add
      && (votes_elsewhere || votes_everywhere(x.node, shards_)))
    return failure{ec::already_exists, label + " is already in the cluster"};
  if (x.what == member_change::kind::add)
    return admit_address(x);
  if (x.what == member_change::kind::replace
      && self_check_.fitness({}).has(x.node, fault_kind::diverged))
    return failure{ec::conflict, label
                                   + " has diverged; back it up, and then "
                                     "start it with an empty directory"};
  auto removes = x.what == member_change::kind::remove;
  // It may be out of shard 0 and not of the others yet.
  if (removes ? !has_a_server(x.node, shards_) : !is_member(x.node))
    return cancels(x)
             ? result<void>{}
             : failure{ec::not_found, label + " is not in the cluster"};
  if (removes && is_member(x.node) && servers_.size() <= 1)
    return failure{ec::invalid_request,
                   label + " is the last one in the cluster"};
  return {};
}

/// The log may hold whatever all members know, so a new node must know as much
/// as the oldest of them.
void membership_state::refuse_if_too_old(const std::vector<node_view>& nodes) {
  if (!asked_ || asked_->what.what != member_change::kind::add
      || is_member(asked_->what.node))
    return;
  auto added = std::ranges::find(nodes, asked_->what.node, &node_view::node);
  if (added == nodes.end() || !added->connected
      || std::ranges::any_of(nodes, [&](const node_view& x) {
           return is_member(x.node) && x.protocol <= added->protocol;
         }))
    return;
  asked_->answer(failure{ec::invalid_request,
                         node_label(added->node) + " runs eventd "
                           + added->version
                           + ", which is older than all nodes of the cluster; "
                             "upgrade it first"});
  asked_.reset();
}

/// Returns whether the next step of the asked change may be taken now. Refuses
/// a removal that would leave a shard without a working majority.
bool membership_state::may_go_on(const std::vector<shard_status>& shards,
                                 const cluster_fitness& fitness) {
  if (!asked_ || asked_->what.what != member_change::kind::remove)
    return true;
  auto& asked = *asked_;
  auto node = asked.what.node;
  // Without a vote in shard 0, the node leaves each other shard when it can.
  // A status without servers has timed out, and proves nothing.
  if (!shards[0].servers.empty()
      && std::ranges::none_of(
        shards[0].servers, [node](const server_status& x) {
          return storage::node_of(x.server) == node && is_voter(x);
        }))
    return true;
  auto now = clock_ms(self_);
  if (!asked.checked_ms)
    asked.checked_ms = asked.safe_ms = now;
  auto why = why_needed(node, shards, fitness, departure::removal);
  if (why.empty()) {
    asked.safe_ms = now;
    return now >= *asked.checked_ms + removal_delay_ms;
  }
  if (now >= asked.safe_ms + removal_refusal_ms) {
    why = "cannot remove " + node_label(node) + ": " + why;
    wiring_.note("cluster: " + why);
    asked.answer(failure{ec::conflict, why});
    asked_.reset();
  }
  return false;
}

caf::result<cluster_view> membership_state::change(const member_change& x) {
  if (x.what == member_change::kind::cordon
      || x.what == member_change::kind::uncordon)
    if (auto known = member_versions{wiring_.nodes}.all_speak(
          feature::health_reports, "cordons");
        !known)
      return to_caf(known.error());
  auto owner = wiring_.map->owner(shard_id{0});
  if (!lost_majority_.empty())
    return to_caf(failure{ec::conflict, lost_majority_});
  if (owner == 0)
    return to_caf(
      failure{ec::not_leader, place_ == belonging::member
                                ? "shard 0 has no leader"
                                : std::string{why_outside(place_)}});
  if (owner != wiring_.map->self()) {
    // Its leader coordinates.
    auto promise = self_->make_response_promise<cluster_view>();
    if (x.what == member_change::kind::remove && is_member(x.node)
        && wiring_.peers->version(owner) < feature::control_links) {
      take_on({.what = x,
               .promises = {promise},
               .deadline_ms = clock_ms(self_) + change_patience_ms,
               .is_for_older_node = true});
      return promise;
    }
    ask_coordinator(owner, x, change_patience_ms,
                    [this, x, promise](result<cluster_view> done) mutable {
                      if (done)
                        promise.deliver(std::move(*done));
                      else if (done.error() == ec::unreachable)
                        take_on(
                          {x, {promise}, clock_ms(self_) + change_patience_ms});
                      else
                        promise.deliver(to_caf(done.error()));
                    });
    return promise;
  }
  if (asked_ && asked_->what == x && asked_->promises.size() < askers_max) {
    asked_->promises.push_back(self_->make_response_promise<cluster_view>());
    return asked_->promises.back();
  }
  if (auto ok = admit(x); !ok)
    return to_caf(ok.error());
  if (asked_ && !cancels(x))
    return to_caf(busy_with(asked_->what));
  if (asked_)
    asked_->answer(failure{ec::conflict, "cancelled by remove"});
  asked_ = asked_change{x,
                        {self_->make_response_promise<cluster_view>()},
                        clock_ms(self_) + change_patience_ms};
  wiring_.note("cluster: " + describe(x));
  return asked_->promises.back();
}

void membership_state::ask_coordinator(
  uint64_t owner, const member_change& x, int64_t patience_ms,
  std::function<void(result<cluster_view>)> then) {
  call_address to{.node = owner, .kind = call_target::membership};
  self_
    ->request(wiring_.link, std::chrono::milliseconds(patience_ms),
              atom::call_v, to, caf::make_message(atom::change_v, x))
    .then([then](cluster_view& done) { then(std::move(done)); },
          [then](const caf::error& why) { then(from_caf(why)); });
}

/// Takes a change back that another node has not finished. Its successor may
/// know nothing of it, and to do it twice does no harm. The same change may
/// have come back to this node on another way, too.
void membership_state::take_on(asked_change x) {
  x.handed_on = true;
  x.checked_ms.reset();
  if (!asked_)
    asked_ = std::move(x);
  else if (asked_->what == x.what && asked_->promises.size() < askers_max)
    asked_->promises.insert(asked_->promises.end(), x.promises.begin(),
                            x.promises.end());
  else
    x.answer(busy_with(asked_->what));
}

/// This node leads shard 0 no more: whoever does now goes on. It can not tell
/// whether anything was done here.
void membership_state::hand_on() {
  auto owner = wiring_.map->owner(shard_id{0});
  if (owner == 0 || owner == wiring_.map->self())
    return;
  auto x = std::move(*asked_);
  asked_.reset();
  auto left_ms = std::max<int64_t>(x.deadline_ms - clock_ms(self_), 1);
  ask_coordinator(owner, x.what, left_ms,
                  [this, x](result<cluster_view> done) mutable {
                    if (done) {
                      if (!x.is_for_older_node)
                        done->document.erase("changed");
                      x.answer(done);
                    } else if (is_unavailable(done.error())
                               || done.error() == ec::unreachable) {
                      // It moved once more, or cannot be reached.
                      take_on(std::move(x));
                    } else if ((x.what.what == member_change::kind::add
                                && done.error() == ec::already_exists)
                               || (x.what.what == member_change::kind::remove
                                   && done.error() == ec::not_found)) {
                      answer_when_done(std::move(x));
                    } else {
                      x.answer(done.error());
                    }
                  });
}

/// The new coordinator has found nothing to do. But it may have looked only at
/// shard 0, or may be a new node that does not know the other shards yet.
void membership_state::answer_when_done(asked_change x) {
  look(sources::leaders,
       [this, x](const std::vector<shard_status>& shards) mutable {
         auto node = x.what.node;
         if (x.what.what == member_change::kind::add
               ? votes_everywhere(node, shards)
               : node == wiring_.map->self() || !has_a_server(node, shards))
           x.answer(render(shards));
         else
           take_on(std::move(x));
       });
}

/// All shards are as they shall be.
void membership_state::finish(const std::vector<shard_status>& shards,
                              const std::vector<node_view>& nodes) {
  if (!asked_)
    return;
  const auto& x = asked_->what;
  auto is_there = std::ranges::any_of(shards[0].servers, [&](const auto& y) {
    return storage::node_of(y.server) == x.node
           && (x.what == member_change::kind::remove || is_voter(y));
  });
  // A node that is to be added must be reached first, and vote in the end.
  if (is_there == (x.what == member_change::kind::remove))
    return;
  if (x.what == member_change::kind::replace) {
    // The directory that answers now is the one that votes.
    for (const auto& node : nodes)
      if (node.node == x.node && !node.connected
          && node.node != wiring_.map->self())
        return;
  }
  std::optional<bool> changed;
  if (!asked_->handed_on)
    changed = asked_->changed;
  asked_->answer(render(shards, changed));
  asked_.reset();
}

} // namespace eventd::actors
