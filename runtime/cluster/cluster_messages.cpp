// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What goes between this node and the others, and what it knows of them.

#include <chrono>
#include <map>
#include <string>
#include <utility>

#include <caf/send.hpp>
#include <spdlog/spdlog.h>

#include "actors/cluster/link/refusal.hpp"
#include "runtime/base/config/node_address.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/cluster.hpp"
#include "storage/model/bytes.hpp"
#include "storage/raft/message_codec.hpp"
#include "storage/raft/rows.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::runtime {

namespace {

/// That a node comes or goes is told at most so often in this time.
constexpr size_t lines_max = 20;
constexpr auto lines_window = std::chrono::minutes(1);

constexpr auto guest_time = std::chrono::seconds(60);
/// Past it: further ones are not dialed.
constexpr size_t guests_max = 64;

} // namespace

void cluster::serve(std::vector<actors::shard_actor> replicas,
                    actors::link_holder link) {
  std::lock_guard guard{mutex_};
  replicas_ = std::move(replicas);
  link_ = std::move(link);
  for (const auto& x : replicas_)
    caf::anon_send(x, actors::atom::connected_v);
}

void cluster::receive(uint64_t node, const hello& theirs,
                      const std::string& message) {
  if (message.empty())
    return;
  auto kind = static_cast<actors::peer_message>(message[0]);
  auto body = std::string_view{message}.substr(1);
  if (kind != actors::peer_message::raft) {
    if (take_notice(node, theirs, kind, body))
      return;
    actors::link_holder link;
    {
      std::lock_guard guard{mutex_};
      link = link_;
      // Who asks is answered, for as long as it asks.
      if (kind == actors::peer_message::call)
        invite(theirs);
    }
    if (!link) {
      // After a quick restart, the others may still take this node for a
      // leader. If it has no connection to the caller yet, `hear` fails the
      // call there when that connection begins.
      if (kind == actors::peer_message::call)
        send(node,
             actors::refusal_of(storage::byte_reader{body}.varint(),
                                {ec::not_ready, "the other node is starting"}));
      return;
    }
    if (auto done = link->receive(node, kind, body); !done)
      spdlog::warn("node {}: {}", node, done.error().detail);
    return;
  }
  auto packet = storage::decode_raft_packet(body);
  if (!packet) {
    spdlog::warn("node {}: {}", node, packet.error().detail);
    return;
  }
  if (packet->from != theirs.server)
    return;
  std::lock_guard guard{mutex_};
  if (packet->shard.value < replicas_.size())
    caf::anon_send(replicas_[packet->shard.value], actors::atom::raft_v,
                   std::move(*packet));
}

bool cluster::send(uint64_t node, std::shared_ptr<const std::string> message) {
  if (!is_replicating_
      && message->starts_with(static_cast<char>(actors::peer_message::raft)))
    is_replicating_ = true;
  return transport_->send(node, std::move(message));
}

bool cluster::send_control(uint64_t node,
                           std::shared_ptr<const std::string> message) {
  // Beside a stalled connection, votes and keepalives would keep a leader that
  // can commit nothing.
  return connected(node) && transport_->send_control(node, std::move(message));
}

uint32_t cluster::version(uint64_t node) const {
  return node < versions_.size() ? versions_[node].load() : 0;
}

void cluster::connect(uint64_t node, const hello& theirs, uint32_t version) {
  tell(node, "node " + std::to_string(node) + " at " + theirs.address
               + " is connected, with protocol version "
               + std::to_string(version));
  bool leaves = false;
  {
    std::lock_guard guard{mutex_};
    versions_.at(node) = static_cast<uint8_t>(version);
    leaves = leaves_;
  }
  if (leaves)
    send(node, notice(actors::peer_message::leaving));
  probe();
}

void cluster::disconnect(uint64_t node) {
  tell(node, "the connection to node " + std::to_string(node) + " is lost");
  versions_.at(node) = 0;
  fail_calls(node);
}

/// Its connection to this node begins or ends.
void cluster::hear(uint64_t node, bool begins) {
  {
    std::lock_guard guard{mutex_};
    if (begins)
      heard_.insert(node);
    else
      heard_.erase(node);
  }
  fail_calls(node);
  if (begins)
    probe();
}

/// What was asked, or what was answered, went over a connection that broke.
void cluster::fail_calls(uint64_t node) {
  std::unique_lock held{mutex_};
  auto link = link_;
  held.unlock();
  if (link)
    link->lost(node);
}

/// Who leads asks at once what of its messages, and of the answers, is lost.
void cluster::probe() {
  std::lock_guard guard{mutex_};
  for (const auto& x : replicas_)
    caf::anon_send(x, actors::atom::connected_v);
}

void cluster::tell(uint64_t node, const std::string& line) {
  auto now = std::chrono::steady_clock::now();
  auto& told = told_[node];
  if (now >= told.since + lines_window)
    told = {now, 0};
  ++told.count;
  if (told.count < lines_max)
    spdlog::info("{}", line);
  else if (told.count == lines_max)
    spdlog::info(
      "{}; the connection is unstable, so it is not logged for a minute", line);
}

// -- who is there -------------------------------------------------------------

result<void> cluster::may_dial(uint64_t node,
                               const std::string& address) const {
  auto refuse = [](const failure& why) {
    return failure{ec::invalid_request, why.detail, "address"};
  };
  auto parsed = parse_node_address(address);
  if (!parsed)
    return refuse(parsed.error());
  auto done
    = check_dialed('\'' + address + '\'', *parsed, !settings_.tls_cert.empty());
  if (!done)
    return refuse(done.error());
  for (const auto& x : settings_.peers)
    if (auto named = node_address{x.host, x.port}.text();
        x.node == node && named != parsed->text())
      return failure{ec::invalid_request,
                     "node " + std::to_string(node) + " is dialed at " + named
                       + ", where --peers of node "
                       + std::to_string(settings_.node_id) + " has it, not at "
                       + address,
                     "address"};
  return {};
}

/// The members as the node knew them when it ended: one that is away counts
/// with what it ran last.
result<void> cluster::recall_members() {
  auto raft = storage::load_raft(database_, shard_id{0});
  if (!raft)
    return raft.error();
  const auto& stored = (*raft)->configurations.empty()
                         ? (*raft)->start.configuration
                         : (*raft)->configurations.back().second;
  if (stored.empty())
    return {}; // It waits to be taken in.
  auto servers = storage::decode_configuration(stored);
  if (!servers)
    return servers.error();
  for (const auto& x : *servers) {
    auto boot = storage::load_peer_boot(database_, x.id);
    if (!boot)
      return boot.error();
    std::lock_guard guard{mutex_};
    boots_.try_emplace(x.id, std::move(*boot));
  }
  for (auto& x : *servers)
    x.address = actors::dialed_address(x);
  know(*servers);
  return {};
}

void cluster::know(const std::vector<storage::raft_server>& servers) {
  std::map<uint64_t, std::string> known;
  std::map<uint64_t, uint64_t> members;
  for (const auto& x : servers) {
    auto node = storage::node_of(x.id);
    known[node] = x.address;
    if (x.id != storage::server_id(node, 0))
      members[node] = x.id;
  }
  auto now = std::chrono::steady_clock::now();
  {
    std::lock_guard guard{mutex_};
    for (const auto& [node, address] : known_)
      if (!known.contains(node) && members_.contains(node))
        invite(node, address);
    known_ = std::move(known);
    members_ = std::move(members);
    std::erase_if(guests_, [&](const auto& x) {
      return x.second.until <= now || known_.contains(x.first);
    });
  }
  // Who is dialed already is left alone.
  dial(false);
}

/// It is dialed when `know` is called the next time.
/// @pre `mutex_` is held
void cluster::invite(uint64_t node, const std::string& address) {
  if (guests_.size() < guests_max || guests_.contains(node))
    guests_[node] = {address, std::chrono::steady_clock::now() + guest_time};
}

/// Whoever is of this cluster and in no group.
/// @pre `mutex_` is held
void cluster::invite(const hello& theirs) {
  if (!theirs.cluster_id.empty() && theirs.cluster_id == who_.cluster_id
      && !known_.contains(theirs.node))
    invite(theirs.node, theirs.address);
}

std::vector<actors::node_view> cluster::nodes() const {
  std::lock_guard guard{mutex_};
  std::map<uint64_t, actors::node_view> found;
  auto& own = found[settings_.node_id];
  own
    = {settings_.node_id, settings_.listen, who_.server, true, EVENTD_VERSION};
  own.protocol = protocol_version_max;
  // Where each is dialed: `--peers` goes before what the groups say.
  for (const auto& x : settings_.peers)
    found[x.node] = {x.node, node_address{x.host, x.port}.text(), 0, false, {}};
  for (const auto& [node, address] : known_)
    found.try_emplace(node, actors::node_view{node, address, 0, false, {}});
  std::vector<actors::node_view> xs;
  for (auto& [node, x] : found) {
    // A node that is being added counts once it has said its version.
    x.member = members_.contains(node)
               || (known_.contains(node) && seen_.contains(node));
    x.leaving = has_left(node);
    if (auto disk = disks_.find(node); disk != disks_.end())
      x.disk = disk->second.state(steady_us() / 1'000, settings_.election_ms);
    if (auto stall = stalls_.find(node); stall != stalls_.end())
      x.has_stalled = std::chrono::steady_clock::now() < stall->second;
    add_what_is_seen(x);
    xs.push_back(std::move(x));
  }
  return xs;
}

/// @pre `mutex_` is held
void cluster::add_what_is_seen(actors::node_view& x) const {
  auto seen = seen_.find(x.node);
  if (seen != seen_.end()) {
    x.server = seen->second.server;
    x.version = seen->second.eventd_version;
    x.protocol = seen->second.version_max;
    x.connected = connected(x.node);
    return;
  }
  auto member = members_.find(x.node);
  auto boot
    = member == members_.end() ? boots_.end() : boots_.find(member->second);
  if (boot == boots_.end() || boot->second.protocol == 0)
    return;
  x.version = boot->second.version;
  x.protocol = boot->second.protocol;
}

} // namespace eventd::runtime
