// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/member_plan.hpp"

#include <algorithm>

#include "storage/raft/driver.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

using storage::raft_server;
using storage::raft_server_role;
using kind = member_step::kind;

/// Ends the address of a cordoned server. No version dials what follows a '#'.
constexpr std::string_view cordon_mark = "#cordoned";

bool is_of(const raft_server& x, uint64_t node) {
  return storage::node_of(x.id) == node;
}

raft_server* find(std::vector<raft_server>& xs, uint64_t id) {
  auto found = std::ranges::find(xs, id, &raft_server::id);
  return found == xs.end() ? nullptr : &*found;
}

/// The voter in whose place a server of the same node comes. Its disk is gone.
raft_server* find_older(std::vector<raft_server>& xs, uint64_t id) {
  auto found = std::find_if(xs.begin(), xs.end(), [&](const auto& x) {
    return x.id != id && storage::node_of(x.id) == storage::node_of(id)
           && x.role == raft_server_role::voter;
  });
  return found == xs.end() ? nullptr : &*found;
}

/// What was there of the node goes, and its newest server comes.
void put_newest(std::vector<raft_server>& xs, const node_view& node) {
  std::erase_if(xs, [&](const auto& x) {
    return is_of(x, node.node) && x.id != node.server;
  });
  if (find(xs, node.server) == nullptr)
    xs.push_back({node.server, node.address, raft_server_role::voter});
}

} // namespace

std::vector<raft_server> servers_of(const shard_status& x) {
  std::vector<raft_server> made;
  for (const auto& server : x.servers)
    made.push_back({server.server, server.address,
                    static_cast<raft_server_role>(server.role)});
  return made;
}

bool is_voter(const server_status& x) {
  return x.role == static_cast<uint8_t>(raft_server_role::voter);
}

std::vector<raft_server>
wanted_voters(const std::vector<raft_server>& now,
              const std::vector<node_view>& nodes,
              const std::optional<member_change>& asked) {
  // Whoever was taken in shall vote in the end: what was begun is finished,
  // also by another coordinator. A standby that is away stays one, so that it
  // holds up nothing else.
  auto wanted = now;
  for (auto& x : wanted)
    for (const auto& node : nodes)
      if (node.connected && node.server == x.id)
        x.role = raft_server_role::voter;
  auto was_there = wanted;
  for (const auto& node : nodes) {
    auto knows = std::ranges::any_of(
      was_there, [&](const auto& x) { return is_of(x, node.node); });
    auto added = asked && asked->what == member_change::kind::add
                 && asked->node == node.node;
    if ((knows || added) && node.connected && node.server != 0)
      put_newest(wanted, node);
  }
  if (asked && asked->what == member_change::kind::remove)
    std::erase_if(wanted, [&](const auto& x) { return is_of(x, asked->node); });
  return wanted;
}

member_step next_member_step(const shard_status& now,
                             const std::vector<raft_server>& wanted) {
  member_step step;
  if (now.changing) {
    step.what = kind::wait;
    return step;
  }
  step.servers = servers_of(now);
  for (const auto& x : wanted) {
    auto* known = find(step.servers, x.id);
    if (known == nullptr
          ? x.role != raft_server_role::voter
          : known->role == x.role || known->role == raft_server_role::voter)
      continue;
    step.server = x.id;
    if (known == nullptr) {
      auto fresh = x;
      fresh.role = raft_server_role::standby;
      // An address stands once: the older server of the node keeps it until
      // it goes.
      fresh.address = dialed_address(x);
      for (const auto& y : step.servers)
        if (dialed_address(y) == fresh.address)
          fresh.address += "#" + std::to_string(x.id & 0xffffffff);
      if (is_cordoned(storage::node_of(x.id), step.servers))
        fresh.address += cordon_mark;
      step.servers.push_back(std::move(fresh));
      step.what = kind::change;
      return step;
    }
    step.what = kind::promote;
    auto* older = find_older(step.servers, x.id);
    if (older == nullptr) {
      known->role = raft_server_role::voter;
    } else if (now.leader == older->id) {
      step.what = kind::transfer;
      step.server = older->id;
    } else {
      step.servers.erase(step.servers.begin() + (older - step.servers.data()));
    }
    return step;
  }
  for (const auto& x : step.servers) {
    if (std::ranges::count(wanted, x.id, &raft_server::id) > 0)
      continue;
    step.server = x.id;
    if (now.leader == x.id) {
      step.what = kind::transfer;
      return step;
    }
    step.what = kind::change;
    std::erase_if(step.servers,
                  [id = x.id](const auto& y) { return y.id == id; });
    return step;
  }
  step.server = 0;
  return step;
}

bool votes_everywhere(uint64_t node, const std::vector<shard_status>& shards) {
  return std::ranges::all_of(shards, [node](const shard_status& x) {
    return !x.changing && std::ranges::any_of(x.servers, [node](const auto& y) {
      return storage::node_of(y.server) == node && is_voter(y);
    });
  });
}

bool has_a_server(uint64_t node, const std::vector<shard_status>& shards) {
  return std::ranges::any_of(shards, [node](const shard_status& x) {
    return std::ranges::any_of(x.servers, [node](const auto& y) {
      return storage::node_of(y.server) == node;
    });
  });
}

std::string dialed_address(const raft_server& x) {
  return x.address.substr(0, x.address.find('#'));
}

bool has_heir(const shard_status& shard, const std::vector<node_view>& nodes,
              uint64_t self) {
  auto votes = [&](const node_view& x) {
    return shard.servers.empty()
           || std::ranges::any_of(shard.servers, [&](const server_status& y) {
                return is_voter(y) && y.server == x.server;
              });
  };
  return std::any_of(nodes.begin(), nodes.end(), [&](const node_view& x) {
    return x.node != self && x.connected && !x.leaving
           && x.disk != disk_state::stalled && votes(x);
  });
}

bool is_quickly_elected(uint64_t node, const std::vector<node_view>& nodes) {
  auto is_fast = [](const node_view& x) {
    return x.connected && x.disk == disk_state::ok;
  };
  auto found = std::ranges::find(nodes, node, &node_view::node);
  return found != nodes.end() && is_fast(*found) && !found->leaving
         && 2 * std::ranges::count_if(nodes, is_fast)
              > std::ranges::count_if(nodes, &node_view::connected);
}

bool needs_stalled_disk(const std::vector<node_view>& nodes) {
  auto count = [&](bool is_stalled) {
    return std::ranges::count_if(nodes, [&](const node_view& x) {
      return x.member && x.connected
             && (x.disk == disk_state::stalled) == is_stalled;
    });
  };
  return count(true) > 0
         && 2 * count(false)
              <= std::ranges::count_if(nodes, &node_view::member);
}

std::string why_no_majority(const std::vector<node_view>& nodes) {
  auto members = std::ranges::count_if(nodes, &node_view::member);
  std::string missing;
  auto connected = members;
  for (const auto& each : nodes)
    if (each.member && !each.connected) {
      missing += (missing.empty() ? "" : ", ") + std::to_string(each.node);
      --connected;
    }
  if (missing.empty() || 2 * connected > members)
    return {};
  auto is_one = members - connected == 1;
  return "there is no majority, because only " + std::to_string(connected)
         + " of " + std::to_string(members) + " nodes can be reached: start "
         + (is_one ? "node " : "nodes ") + missing + ", or check the network";
}

bool is_cordoned(uint64_t node, const std::vector<raft_server>& servers) {
  return std::ranges::any_of(servers, [node](const raft_server& x) {
    return is_of(x, node) && x.address.ends_with(cordon_mark);
  });
}

member_step next_cordon_step(const shard_status& first,
                             const member_change& asked) {
  member_step step{.servers = servers_of(first)};
  auto is_wanted = asked.what == member_change::kind::cordon;
  if (!is_wanted && asked.what != member_change::kind::uncordon)
    return step;
  for (auto& x : step.servers) {
    if (!is_of(x, asked.node) || x.address.ends_with(cordon_mark) == is_wanted)
      continue;
    if (is_wanted)
      x.address += cordon_mark;
    else
      x.address.resize(x.address.size() - cordon_mark.size());
    step.what = kind::change;
    step.server = x.id;
  }
  if (first.changing)
    step.what = kind::wait;
  return step;
}

} // namespace eventd::actors
