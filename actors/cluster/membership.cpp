// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/membership.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/message.hpp>

#include "actors/base/text/named_fields.hpp"
#include "storage/raft/driver.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

using std::chrono::milliseconds;

constexpr int64_t membership_tick_ms = 200;
/// So long a shard may have no leader before shard 0 is passed on.
constexpr int lost_ticks_max = 10;
constexpr auto look_patience = milliseconds(1'000);
/// One step; what takes longer is asked for again.
constexpr auto step_patience = milliseconds(5'000);
/// How often the log repeats a fault, and the progress of catching up.
constexpr int64_t fault_line_ms = 600'000;
constexpr int64_t progress_line_ms = 10'000;

/// Whether all shards have the same servers.
bool are_alike(const std::vector<shard_status>& shards) {
  return std::ranges::all_of(shards, [&](const shard_status& x) {
    return std::ranges::is_permutation(x.servers, shards[0].servers, {},
                                       &server_status::server,
                                       &server_status::server);
  });
}

} // namespace

void membership_state::init(pointer self, membership_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  self_check_ = self_check{wiring_.map->self()};
  standings_.resize(wiring_.shards.size());
  compare_clocks(wiring_.nodes());
  self_->delayed_send(self_, milliseconds(membership_tick_ms), atom::tick_v);
}

// -- asking the replicas ------------------------------------------------------

template <class T, class... Ts>
void membership_state::ask(shard_id shard, uint64_t node, milliseconds patience,
                           std::function<void(result<T>)> then, Ts... xs) {
  auto fail = [then](const caf::error& why) { then(from_caf(why)); };
  auto take = [then](const T& x) { then(x); };
  if (node == wiring_.map->self()) {
    self_->request(wiring_.shards[shard.value], patience, std::move(xs)...)
      .then(take, fail);
    return;
  }
  call_address to{.node = node, .kind = call_target::replica, .shard = shard};
  self_
    ->request(wiring_.link, patience, atom::call_v, to,
              caf::make_message(std::move(xs)...))
    .then(take, fail);
}

void membership_state::ask_replica(
  shard_id shard, uint64_t node,
  std::function<void(result<shard_status>)> then) {
  ask(shard, node, look_patience, std::move(then), atom::status_v);
}

void membership_state::look(
  sources whom, std::function<void(std::vector<shard_status>)> then) {
  struct all {
    std::vector<shard_status> found;
    size_t open = 0;
  };
  auto x = std::make_shared<all>();
  x->open = wiring_.shards.size();
  x->found.resize(x->open);
  for (uint32_t i = 0; i < wiring_.shards.size(); ++i) {
    auto take = [x, i, then](result<shard_status> status) {
      if (status)
        x->found[i] = std::move(*status);
      if (--x->open == 0)
        then(std::move(x->found));
    };
    auto shard = shard_id{i};
    auto owner = wiring_.map->owner(shard);
    auto self = wiring_.map->self();
    if (whom == sources::own_replicas || owner == 0 || owner == self) {
      ask_replica(shard, self, take);
      continue;
    }
    ask_replica(shard, owner,
                [this, shard, self, take](result<shard_status> status) {
                  if (status)
                    take(std::move(status));
                  else
                    ask_replica(shard, self, take);
                });
  }
}

template <class... Ts>
void membership_state::call(shard_id shard,
                            std::function<void(result<raft_index>)> then,
                            Ts... xs) {
  ask(shard, wiring_.map->owner(shard), step_patience, std::move(then),
      std::move(xs)...);
}

// -- what operators ask -------------------------------------------------------

caf::result<cluster_view> membership_state::status() {
  auto promise = self_->make_response_promise<cluster_view>();
  status_askers_.push_back(promise);
  answer_status();
  return promise;
}

void membership_state::answer_status() {
  if (status_askers_.empty() || std::exchange(is_answering_status_, true))
    return;
  auto askers = std::make_shared<decltype(status_askers_)>();
  askers->swap(status_askers_);
  look(sources::leaders, [this, askers](const auto& shards) {
    auto view = render(shards);
    for (auto& x : *askers)
      x.deliver(view);
    is_answering_status_ = false;
    answer_status();
  });
}

// -- every moment -------------------------------------------------------------

void membership_state::tick() {
  self_->delayed_send(self_, milliseconds(membership_tick_ms), atom::tick_v);
  if (asked_ && clock_ms(self_) > asked_->deadline_ms) {
    asked_->answer(failure{ec::timeout,
                           "the change was not finished in time, but may still "
                           "be in progress; check with eventctl cluster"});
    asked_.reset();
  }
  if (ticks_++ % (self_check::interval_ms / membership_tick_ms) == 0)
    look(sources::own_replicas,
         [this](const auto& shards) { check_fitness(shards); });
  else // A node that has just started needs the time before its first election.
    send_report(wiring_.nodes());
  if (looking_)
    return;
  auto changes = wiring_.map->changes();
  if (idle_at_ == changes && !asked_ && has_wanted_voters(shards_[0]))
    return learn(shards_[0]);
  idle_at_.reset();
  looking_ = true;
  look(sources::own_replicas,
       [this, changes](std::vector<shard_status> shards) {
         if (!is_settled(shards))
           return look(sources::leaders,
                       [this](auto said) { act(std::move(said)); });
         lost_ticks_ = 0;
         looking_ = false;
         shards_ = std::move(shards);
         learn(shards_[0]);
         if (!balance(shards_))
           idle_at_ = changes;
       });
}

/// Whether this node is a member, and each shard has a leader and the voters
/// that it should have. Then the leaders could tell it nothing new: any change
/// reaches its own replicas, or leaves them without a leader.
bool membership_state::is_settled(
  const std::vector<shard_status>& shards) const {
  auto is_led
    = [this](const auto& x) { return wiring_.map->owner(x.shard) != 0; };
  auto is_in = [](const standing& x) { return x.out_since_ms == 0; };
  if (asked_ || place_ != belonging::member
      || !std::ranges::all_of(shards, is_led)
      || !std::ranges::all_of(standings_, is_in) || !are_alike(shards)
      || !votes_everywhere(wiring_.map->self(), shards))
    return false;
  return has_wanted_voters(shards[0])
         && std::ranges::all_of(shards, [](const shard_status& x) {
              return std::ranges::all_of(x.servers, is_voter);
            });
}

bool membership_state::has_wanted_voters(const shard_status& first) const {
  auto now = servers_of(first);
  return wanted_voters(now, wiring_.nodes(), {}) == now;
}

void membership_state::act(std::vector<shard_status> shards) {
  looking_ = false;
  shards_ = std::move(shards);
  learn(shards_[0]);
  look_for_removal(shards_);
  balance(shards_);
  if (wiring_.map->is_own(shard_id{0}))
    coordinate(shards_);
  else if (asked_
           && (!asked_->is_for_older_node
               || may_go_on(shards_, self_check_.fitness(wiring_.nodes()))))
    hand_on();
}

void membership_state::learn(const shard_status& first) {
  // Nobody answered in time. An empty node goes on: it must dial those that
  // have dialed it, because one of them may lead.
  if (first.servers.empty()
      && first.role == static_cast<uint8_t>(storage::raft_role::unavailable))
    return;
  servers_ = servers_of(first);
  auto known = servers_;
  if (asked_ && asked_->what.what == member_change::kind::add)
    known.push_back(
      {storage::server_id(asked_->what.node, 0), asked_->what.address});
  for (auto& x : known)
    x.address = dialed_address(x);
  wiring_.know(known);
}

// -- fitness ------------------------------------------------------------------

void membership_state::announce_stop() {
  is_stopping_ = true;
  look(sources::own_replicas,
       [this](const auto& shards) { check_fitness(shards); });
}

void membership_state::hear(uint64_t node, const std::string& report) {
  node_report parsed;
  if (!from_fields(report, parsed)) {
    if (unreadable_nodes_.insert(node).second)
      wiring_.warn("cannot read the fitness report of node "
                   + std::to_string(node) + ", so it counts as unreachable");
    return;
  }
  auto nodes = wiring_.nodes();
  if (auto sender = std::ranges::find(nodes, node, &node_view::node);
      sender != nodes.end() && sender->member) {
    wiring_.map->clock().hear(node, parsed.wall_ms, parsed.agreed_ms,
                              clock_ms(self_));
    compare_clocks(nodes);
    compare_timeout(node, parsed.election_ms);
  }
  self_check_.hear(node, std::move(parsed), clock_ms(self_));
}

void membership_state::compare_clocks(const std::vector<node_view>& nodes) {
  size_t members = std::ranges::count_if(nodes, [](const node_view& x) {
    return x.member
           && (x.version.empty() || x.protocol >= feature::health_reports);
  });
  // Older nodes do not report their clocks. If this node reaches only such, it
  // has nothing to compare with.
  auto reaches = [&](bool is_older) {
    return std::ranges::any_of(nodes, [&](const node_view& x) {
      return x.member && x.connected && x.node != wiring_.map->self()
             && (x.protocol < feature::health_reports) == is_older;
    });
  };
  if (!wiring_.map->clock().is_known() && reaches(true) && !reaches(false))
    members = 1;
  // A node that knows no members yet must not confirm its own clock.
  wiring_.map->clock().compare(wiring_.wall_ms(), clock_ms(self_),
                               members == 0 ? SIZE_MAX : members);
}

void membership_state::compare_timeout(uint64_t node, int64_t election_ms) {
  if (std::exchange(timeouts_ms_[node], election_ms) != election_ms
      && election_ms != 0 && election_ms != wiring_.election_ms)
    wiring_.warn("node " + std::to_string(node) + " has --election-timeout-ms "
                 + std::to_string(election_ms) + ", and this node has "
                 + std::to_string(wiring_.election_ms)
                 + "; that is safe, but a failover may take the longer time");
}

/// Sends the newest report to the connected nodes that lack it.
void membership_state::send_report(const std::vector<node_view>& nodes) {
  if (!report_)
    return;
  auto& report = *report_;
  report.wall_ms = wiring_.wall_ms();
  if (const auto& clock = wiring_.map->clock(); clock.is_known())
    report.agreed_ms = clock.now_ms(report.wall_ms, clock_ms(self_));
  for (const auto& peer : nodes)
    if (peer.node == wiring_.map->self() || !peer.connected
        || wiring_.peers->version(peer.node) < feature::health_reports)
      informed_nodes_.erase(peer.node);
    else if (informed_nodes_.insert(peer.node).second)
      wiring_.peers->send_control(
        peer.node,
        std::make_shared<const std::string>(
          static_cast<char>(peer_message::report) + to_fields(report)));
}

void membership_state::look_for_lost_majority(
  const std::vector<shard_status>& shards, const cluster_fitness& fitness) {
  // A node that was away may not know the current voters yet.
  constexpr int checks_min = 5;
  auto why = why_majority_is_lost(shards, fitness);
  lost_majority_checks_
    = why.empty() ? 0 : std::min(lost_majority_checks_ + 1, checks_min);
  if (lost_majority_checks_ < checks_min || place_ != belonging::member)
    lost_majority_.clear();
  else if (std::exchange(lost_majority_, why) != why)
    wiring_.warn(why);
}

void membership_state::check_fitness(const std::vector<shard_status>& shards) {
  auto& map = *wiring_.map;
  node_facts facts;
  facts.wall_ms = wiring_.wall_ms();
  facts.steady_ms = clock_ms(self_);
  facts.nodes = wiring_.nodes();
  facts.is_disk_full = wiring_.reserve->low();
  facts.free_bytes = wiring_.reserve->last_free();
  facts.usage = wiring_.usage();
  if (auto engines = map.engines())
    facts.engines = *engines;
  facts.is_serving = !map.unserved() && !map.is_catching_up();
  facts.is_stopping = is_stopping_;
  facts.is_cordoned = is_cordoned(
    map.self(), shards[0].servers.empty() ? servers_ : servers_of(shards[0]));
  auto known = self_check_.fitness(facts.nodes);
  for (uint32_t i = 0; i < shards.size(); ++i) {
    shard_id shard{i};
    facts.commits.push_back(shards[i].commit.value);
    facts.copied.push_back(map.copied(shard));
    if (known.reaches(map.owner(shard)))
      facts.shards_with_leader |= bit_of(shard);
    if (map.is_damaged(shard))
      facts.damaged_shards |= bit_of(shard);
  }
  if (const auto& ledger = map.ledger()) {
    facts.rolled_back_shards = ledger->rolled_back_shards();
    facts.has_diverged = ledger->has_diverged();
  }
  compare_clocks(facts.nodes);
  facts.knows_time = map.clock().is_known();
  facts.election_ms = wiring_.election_ms;
  log_faults(report_.emplace(self_check_.check(facts)));
  informed_nodes_.clear();
  send_report(facts.nodes);

  auto fitness
    = std::make_shared<const cluster_fitness>(self_check_.fitness(facts.nodes));
  map.set_fitness(fitness);
  look_for_lost_majority(shards, *fitness);
  auto room = room_of_voters(shards[0], *fitness);
  wiring_.reserve->note_cluster(room.least, room.majority);
  map.set_lacks_room(lacks_room(shards[0], *fitness));
  map.note_cut_off(!map.why_unavailable().empty()
                   || is_isolated(shards[0], *fitness));
  if (balance(shards))
    idle_at_.reset();
}

void membership_state::log_faults(const node_report& own) {
  uint64_t kinds = 0;
  std::string text;
  const node_fault* worst = nullptr;
  for (const auto& fault : own.faults)
    if (fault.is_lasting) {
      kinds |= uint64_t{1} << static_cast<unsigned>(fault.kind);
      text += (worst == nullptr ? "" : "; ") + fault.message;
      worst = worst == nullptr ? &fault : worst;
    }
  auto now = clock_ms(self_);
  if (std::exchange(logged_faults_, kinds) == kinds
      && (kinds == 0 || now < log_faults_again_ms_))
    return;
  if (worst == nullptr)
    return wiring_.note("this node is fit to lead again");
  auto is_catching_up = worst->kind == fault_kind::behind;
  log_faults_again_ms_
    = now + (is_catching_up ? progress_line_ms : fault_line_ms);
  auto is_routine = is_catching_up || worst->kind <= fault_kind::cordoned;
  (is_routine ? wiring_.note
              : wiring_.warn)("this node is unfit to lead: " + text);
}

/// Returns the fitness without the nodes that could not keep a lead.
cluster_fitness membership_state::possible_heirs(
  const std::vector<shard_status>& shards) const {
  auto self = wiring_.map->self();
  auto crawls = [this](uint64_t node) {
    return wiring_.peers->disk_delay_ms(node) >= very_slow_disk_ms;
  };
  auto fitness = self_check_.fitness(wiring_.nodes());
  // A node that is not in all shards yet does not know who leads them.
  for (auto& x : fitness.nodes)
    x.leaving = x.leaving || !votes_everywhere(x.node, shards)
                || (crawls(x.node) && !crawls(self));
  return fitness;
}

bool membership_state::balance(const std::vector<shard_status>& shards) {
  auto led = shards;
  std::erase_if(led, [this](const shard_status& x) {
    return !x.ready || !wiring_.map->is_own(x.shard);
  });
  // The leader of shard 0 carries out changes, so it should stay meanwhile.
  auto may_spread = !asked_ && !changing_ && are_alike(shards);
  auto plan
    = balancer_.next(led, possible_heirs(shards), may_spread, clock_ms(self_));
  for (const auto& [shard, heir] : plan.offers)
    offer(shard, heir);
  return plan.has_work;
}

void membership_state::offer(shard_id shard, const leader_choice& heir) {
  if (!heir.why.empty())
    wiring_.note("shard " + std::to_string(shard.value) + ": node "
                 + std::to_string(storage::node_of(heir.server))
                 + " gets the lead, because this node is unfit: " + heir.why);
  self_
    ->request(wiring_.shards[shard.value], look_patience, atom::transfer_v,
              heir.server)
    .then([](raft_index) {}, [](const caf::error&) {});
}

// -- changing the servers -----------------------------------------------------

void membership_state::coordinate(const std::vector<shard_status>& shards) {
  if (changing_ || !shards[0].ready)
    return;
  auto nodes = wiring_.nodes();
  refuse_if_too_old(nodes);
  std::optional<member_change> asked;
  auto fitness = self_check_.fitness(nodes);
  if (may_go_on(shards, fitness) && asked_)
    asked = asked_->what;
  if (asked)
    if (auto step = next_cordon_step(shards[0], *asked);
        step.what != member_step::kind::done)
      return carry_out(shards[0], step);
  auto wanted = wanted_voters(servers_of(shards[0]), nodes, asked);
  auto is_complete = true;
  for (const auto& x : shards) {
    if (x.servers.empty() || wiring_.map->owner(x.shard) == 0)
      return pass_on();
    auto step = next_member_step(x, wanted);
    if (step.what == member_step::kind::done)
      continue;
    // Another node may have failed since shard 0 removed this one.
    auto node = storage::node_of(step.server);
    auto leaves = has_a_server(node, {x}) && !has_a_server(node, {shards[0]});
    auto why
      = leaves ? why_needed(node, shards, fitness, departure::removal) : "";
    if (std::exchange(delayed_step_, why) != why && !why.empty())
      wiring_.note("cluster: the removal of node " + std::to_string(node)
                   + " waits: " + why);
    if (why.empty())
      return carry_out(x, step);
    is_complete = false;
  }
  if (is_complete)
    finish(shards, nodes);
}

/// A node that is not in all shards can not coordinate: one that is can.
/// On a slow disk, a shard has no leader because its election takes long.
void membership_state::pass_on() {
  if (!is_quickly_elected(wiring_.map->self(), wiring_.nodes())
      || ++lost_ticks_ < lost_ticks_max)
    return;
  lost_ticks_ = 0;
  self_
    ->request(wiring_.shards[0], look_patience, atom::transfer_v, uint64_t{0})
    .then([](raft_index) {}, [](const caf::error&) {});
}

void membership_state::carry_out(const shard_status& shard,
                                 const member_step& step) {
  if (step.what == member_step::kind::wait)
    return;
  auto id = shard.shard;
  auto label = "shard " + std::to_string(id.value) + ": server "
               + std::to_string(step.server) + " of node "
               + std::to_string(storage::node_of(step.server));
  changing_ = true;
  // What else is mended on the way was not asked for.
  if (asked_ && asked_->what.node == storage::node_of(step.server))
    asked_->changed = true;
  auto end = [this, label](result<raft_index> done) {
    changing_ = false;
    if (!done)
      wiring_.note(label + ": not yet: " + done.error().detail);
  };
  if (step.what == member_step::kind::transfer) {
    // The next look shows whether it happened.
    return call(id, end, atom::transfer_v, uint64_t{0});
  }
  auto encoded = storage::encode_configuration(step.servers);
  if (!encoded)
    return end(encoded.error());
  if (step.what == member_step::kind::change) {
    wiring_.note(label + ": changing the servers");
    return call(id, end, atom::change_v, std::move(*encoded));
  }
  wiring_.note(label + ": catching up");
  call(
    id,
    [this, id, end, label,
     next = std::move(*encoded)](result<raft_index> done) {
      if (!done)
        return end(std::move(done));
      wiring_.note(label + ": is up to date");
      call(id, end, atom::change_v, next);
    },
    atom::promote_v, step.server);
}

membership_actor::behavior_type membership(membership_state::pointer self,
                                           membership_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::status) { return self->state.status(); },
    [self](atom::change, const member_change& x) {
      return self->state.change(x);
    },
    [self](atom::tick) { self->state.tick(); },
    [self](atom::stop) { self->state.announce_stop(); },
    [self](atom::report, uint64_t node, const std::string& report) {
      self->state.hear(node, report);
    },
  };
}

} // namespace eventd::actors
