// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "actors/log/replica/entry_window.hpp"
#include "actors/log/replica/send_window.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// Fills in the entries of the driver's messages, and sends them to the other
/// servers. It reads from the disk the entries that are no longer in memory.
///
/// libraft does not know the sizes of entries, so its appends name all that a
/// follower lacks. The sender passes them on as the follower's window allows.
class raft_sender {
public:
  raft_sender(shard_actor::pointer self, const replica_wiring& wiring,
              storage::raft_driver& driver, const entry_window& log)
    : self_(self), wiring_(wiring), driver_(driver), log_(log) {}

  void send_messages() {
    for (auto& message : driver_.take_messages()) {
      if ((message.kind == raft_message_kind::append
           || message.kind == raft_message_kind::install)
          && driver_.leads_in(message.term))
        keep_alive(message.peer);
      if (message.kind == raft_message_kind::append
          && driver_.leads_in(message.term))
        take_append(std::move(message));
      else if (message.n_records == 0)
        send(std::move(message));
    }
  }

  /// Returns false if the message is lost. Raft tolerates lost messages.
  bool send(storage::raft_message message) {
    using enum storage::raft_message_kind;
    auto kind = message.kind;
    if (wiring_.outlet == nullptr || !may_send(kind))
      return false;
    auto to = message.peer;
    auto node = storage::node_of(to);
    // A server that was asked to take over may disrupt the leader only with its
    // first election. libraft would claim that right for later ones too.
    if (kind == vote)
      message.flag = message.flag && message.term <= asked_to_lead_in_ + 1;
    auto stamp_us = stamp_for(message);
    storage::raft_packet packet{wiring_.shard, wiring_.server, to, stamp_us,
                                std::move(message)};
    if (wiring_.outlet->version(node) >= feature::control_links) {
      packet.election_ms = static_cast<uint32_t>(wiring_.election_ms);
      if (wiring_.map && wiring_.map->ledger())
        wiring_.map->ledger()->sign(packet);
    } else if (kind >= keepalive) {
      return false;
    }
    auto bytes = std::make_shared<std::string>(
      storage::encode(packet, {static_cast<char>(peer_message::raft)}));
    return kind == append || kind == append_answer || kind == install
             ? wiring_.outlet->send(node, std::move(bytes))
             : wiring_.outlet->send_control(node, std::move(bytes));
  }

  /// Which messages it sends besides surveys. A follower asks for no votes.
  enum class voice : uint8_t { silent, follower, full };
  void set_voice(voice allowed) { voice_ = allowed; }

  int64_t heartbeat_ms() const { return heartbeat_ms_; }

  /// A leader's heartbeats must suit the follower with the shortest timeout.
  void heard_timeout(uint64_t server, int64_t election_ms) {
    if (election_ms == 0
        || std::exchange(peers_[server].election_ms, election_ms)
             == election_ms)
      return;
    heartbeat_ms_ = wiring_.heartbeat_ms;
    for (const auto& [id, peer] : peers_)
      if (peer.election_ms < wiring_.election_ms)
        heartbeat_ms_ = std::min(heartbeat_ms_, (peer.election_ms + 4) / 5);
    driver_.set_heartbeat(heartbeat_ms_);
  }

  /// Call it after the driver has taken the answer, and before `send_messages`.
  /// @param lacked the first entry that a rejection says is missing, or 0
  void heard_follower(uint64_t server, raft_index lacked, uint64_t stamp_us) {
    peers_[server].answered_ms = static_cast<int64_t>(stamp_us / 1'000);
    auto found = feeds_.find(server);
    if (found == feeds_.end())
      return;
    auto& follower = found->second;
    auto match = driver_.match_of(server);
    follower.is_broken = follower.is_broken || lacked > match;
    auto before = follower.unconfirmed_bytes;
    for (; !follower.parts.empty() && follower.parts.front().last <= match;
         follower.parts.pop_front())
      follower.unconfirmed_bytes -= follower.parts.front().bytes;
    if (stamp_us != 0) {
      auto round_trip_us = clock_us(*self_) - static_cast<int64_t>(stamp_us);
      // A late answer to entries may have waited for the disk, or behind
      // others.
      if (before == 0 || round_trip_us < far_round_trip_us)
        follower.is_near = round_trip_us < far_round_trip_us;
      // A window that is mostly unused says nothing about the link.
      if (follower.sent < follower.end || before >= follower.window.bytes() / 2)
        follower.window.on_arrival(before - follower.unconfirmed_bytes,
                                   round_trip_us / 1'000);
    }
    follower.sent = std::max(follower.sent, match);
    send_more(follower);
  }

  /// Whether a commit waits mostly for the network.
  bool is_majority_far(const std::vector<storage::raft_server>& servers) const {
    size_t voters = 0;
    size_t far = 0;
    for (const auto& server : servers) {
      if (server.role != storage::raft_server_role::voter)
        continue;
      ++voters;
      auto x = feeds_.find(server.id);
      if (x != feeds_.end() && (!x->second.is_near || x->second.is_broken))
        ++far;
    }
    return 2 * far >= voters;
  }

  void step_down() {
    feeds_.clear();
    peers_.clear();
  }

  /// Answers carry the leader's newest time back, for its read lease.
  void heard_leader(uint64_t server, raft_term term, uint64_t stamp_us,
                    bool is_keepalive) {
    if (contact_.server != server || contact_.term != term)
      contact_ = {server, term};
    auto& newest = is_keepalive ? contact_.keepalive_us : contact_.stamp_us;
    newest = std::max(newest, stamp_us);
  }

  /// Whether a later message of the leader has arrived first.
  bool is_overtaken(const storage::raft_packet& packet) const {
    return packet.stamp_us != 0 && contact_.term == packet.message.term
           && packet.stamp_us
                < std::max(contact_.stamp_us, contact_.keepalive_us);
  }

  void asked_to_lead(raft_term term) { asked_to_lead_in_ = term; }

private:
  using log_record = storage::log_record;
  using raft_message = storage::raft_message;
  using raft_message_kind = storage::raft_message_kind;

  /// Even an empty entry takes memory at both ends.
  static constexpr uint64_t entry_overhead_bytes = 64;
  /// With several parts, the link stays busy while the first is confirmed.
  static constexpr uint64_t parts_per_window = 8;
  /// Several syncs of a good disk fit into this time.
  static constexpr int64_t far_round_trip_us = 1'500;

  /// The entries for one follower since libraft last went back in the log.
  struct feed {
    struct part {
      raft_index last;
      uint64_t bytes;
    };

    send_window window;
    raft_message append = {}; ///< The driver's newest.
    raft_index sent = {};
    raft_index end = {};
    std::deque<part> parts = {}; ///< Sent, and not yet confirmed.
    uint64_t unconfirmed_bytes = 0;
    bool is_broken = true; ///< The driver's next append restarts the feed.
    bool is_reading = false;
    bool is_near = false;
  };

  bool can_continue(const feed& follower) const {
    return !follower.is_broken && driver_.leads_in(follower.append.term)
           && follower.sent >= driver_.start().index;
  }

  /// Until a follower answers, libraft names the same entries with each
  /// heartbeat. They are sent again only if the follower rejects one.
  void take_append(raft_message append) {
    auto found = feeds_.find(append.peer);
    if (found == feeds_.end())
      found
        = feeds_.emplace(append.peer, feed{send_window{wiring_.election_ms}})
            .first;
    auto& follower = found->second;
    auto end = append.index + append.n_records;
    if (!can_continue(follower) || append.index > follower.end
        || end < follower.sent) {
      follower.window = send_window{wiring_.election_ms};
      follower.sent = append.index;
      follower.parts.clear();
      follower.unconfirmed_bytes = 0;
      follower.is_broken = false;
    }
    follower.append = std::move(append);
    follower.end = end;
    auto before = follower.sent;
    send_more(follower);
    if (follower.sent == before && can_continue(follower))
      send_entries(follower, {});
  }

  /// Commits wait for the followers that have all committed entries, so these
  /// get all that is proposed at once.
  uint64_t room_of(const feed& follower) const {
    uint64_t bytes = driver_.match_of(follower.append.peer) >= log_.below()
                       ? limits::shard_inflight_bytes_max
                       : follower.window.bytes();
    return std::min<uint64_t>(
      {bytes - std::min(bytes, follower.unconfirmed_bytes),
       bytes / parts_per_window, limits::raft_message_bytes_max});
  }

  void send_more(feed& follower) {
    while (follower.sent < follower.end && can_continue(follower)) {
      auto room = room_of(follower);
      if (room == 0)
        return;
      if (!log_.reaches_back_to(follower.sent + 1))
        return read_more(follower, room);
      std::vector<log_record> records;
      for (auto i = follower.sent + 1; i <= follower.end && room > 0; ++i) {
        records.push_back(log_.at(i));
        room -= std::min(room, cost_of(records.back()));
      }
      send_entries(follower, std::move(records));
    }
  }

  void read_more(feed& follower, uint64_t room) {
    if (std::exchange(follower.is_reading, true))
      return;
    auto take
      = [this, server = follower.append.peer, term = follower.append.term,
         after = follower.sent](std::vector<log_record> records) {
          auto found = feeds_.find(server);
          if (found == feeds_.end() || found->second.append.term != term)
            return;
          auto& now = found->second;
          now.is_reading = false;
          // No records means damage that no node can repair. libraft asks
          // again.
          now.is_broken = now.is_broken || records.empty();
          if (now.sent == after && can_continue(now))
            send_entries(now, std::move(records));
          send_more(now);
        };
    auto last = std::min({follower.end, log_.below(),
                          follower.sent + 1 + room / entry_overhead_bytes});
    self_
      ->request(wiring_.reader, caf::infinite, atom::records_v, wiring_.shard,
                follower.sent + 1, last, room)
      .then([take](std::vector<log_record>& xs) { take(std::move(xs)); },
            [take](const caf::error&) { take({}); });
  }

  static uint64_t cost_of(const log_record& x) {
    return x.payload->size() + entry_overhead_bytes;
  }

  /// Without entries, it sends a heartbeat that shows whether any were lost.
  void send_entries(feed& follower, std::vector<log_record> records) {
    auto append = follower.append;
    append.index = follower.sent;
    append.index_term
      = driver_.known_term(follower.sent).value_or(driver_.start().term);
    append.n_records = static_cast<uint32_t>(records.size());
    uint64_t bytes = 0;
    for (const auto& record : records)
      bytes += cost_of(record);
    follower.sent = follower.sent + records.size();
    follower.unconfirmed_bytes += bytes;
    if (bytes > 0)
      follower.parts.push_back({follower.sent, bytes});
    for (auto& part :
         storage::with_records(std::move(append), std::move(records),
                               limits::raft_message_bytes_max))
      follower.is_broken = follower.is_broken || !send(std::move(part));
  }

  /// Heartbeats keep their order with the entries, so bulk data can delay them.
  /// A follower that answers late also gets keepalives, which skip that queue.
  void keep_alive(uint64_t server) {
    auto& peer = peers_[server];
    auto now_ms = clock_us(*self_) / 1'000;
    auto timeout_ms = std::min(peer.election_ms, wiring_.election_ms);
    if (now_ms + heartbeat_ms_ <= peer.answered_ms + timeout_ms / 2
        || now_ms < peer.kept_alive_ms + heartbeat_ms_ / 2)
      return;
    peer.kept_alive_ms = now_ms;
    raft_message keepalive;
    keepalive.kind = raft_message_kind::keepalive;
    keepalive.peer = server;
    keepalive.term = driver_.term();
    send(std::move(keepalive));
  }

  uint64_t stamp_for(const raft_message& message) const {
    using enum raft_message_kind;
    auto kind = message.kind;
    if (kind == append || kind == install || kind == keepalive
        || kind == timeout_now)
      return static_cast<uint64_t>(clock_us(*self_));
    if (contact_.server != message.peer || contact_.term != message.term)
      return 0;
    if (kind == keepalive_answer)
      return contact_.keepalive_us;
    return kind == append_answer ? contact_.stamp_us : 0;
  }

  bool may_send(raft_message_kind kind) const {
    return voice_ == voice::full || kind >= raft_message_kind::survey
           || (voice_ == voice::follower && kind != raft_message_kind::vote);
  }

  struct peer_times {
    int64_t election_ms = INT64_MAX;
    int64_t answered_ms = 0; ///< When the newest answered append was sent.
    int64_t kept_alive_ms = 0;
  };

  shard_actor::pointer self_;
  const replica_wiring& wiring_;
  storage::raft_driver& driver_;
  const entry_window& log_;
  std::map<uint64_t, feed> feeds_;       ///< By server, while this one leads.
  std::map<uint64_t, peer_times> peers_; ///< By server.
  int64_t heartbeat_ms_ = wiring_.heartbeat_ms;
  voice voice_ = voice::full;
  struct {
    uint64_t server = 0;
    raft_term term;
    uint64_t stamp_us = 0;
    uint64_t keepalive_us = 0;
  } contact_;                  ///< The leader's newest append that was taken.
  raft_term asked_to_lead_in_; ///< When this replica was last asked; 0: never.
};

} // namespace eventd::actors
