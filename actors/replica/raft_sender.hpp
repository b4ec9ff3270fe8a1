// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "actors/replica/entry_window.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// Sends the driver's messages to the other servers, and puts the entries in.
/// It reads from the disk those that are not in memory any more.
class raft_sender {
public:
  raft_sender(shard_actor::pointer self, const replica_wiring& wiring,
              storage::raft_driver& driver, const entry_window& log)
    : self_(self), wiring_(wiring), driver_(driver), log_(log) {}

  void send_messages() {
    for (auto& x : driver_.take_messages()) {
      // Only entries follow each other; a vote waits for none of them.
      auto waits = x.kind == raft_message_kind::append ? backlogs_.find(x.peer)
                                                       : backlogs_.end();
      if (waits == backlogs_.end()) {
        fill_and_send(std::move(x));
        continue;
      }
      waits->second.push_back(std::move(x));
      if (waits->second.size() > limits::raft_backlog_max)
        waits->second.pop_front();
    }
  }

  /// Answers carry the leader's newest time back, for its read lease.
  void heard_leader(uint64_t server, raft_term term, uint64_t stamp_us) {
    auto known = contact_.server == server && contact_.term == term;
    contact_
      = {server, term, std::max(known ? contact_.stamp_us : 0, stamp_us)};
  }

  void asked_to_lead(raft_term term) { asked_to_lead_in_ = term; }

private:
  using log_record = storage::log_record;
  using raft_message = storage::raft_message;
  using raft_message_kind = storage::raft_message_kind;

  void fill_and_send(raft_message message) {
    if (message.kind != raft_message_kind::append || message.n_records == 0)
      return send(std::move(message));
    if (!log_.reaches_back_to(message.index + 1))
      return read_and_send(std::move(message));
    std::vector<log_record> records;
    records.reserve(message.n_records);
    for (uint64_t i = 1; i <= message.n_records; ++i)
      records.push_back(log_.at(message.index + i));
    send_parts(std::move(message), std::move(records));
  }

  void read_and_send(raft_message message) {
    auto server = message.peer;
    backlogs_.try_emplace(server);
    auto first = message.index + 1;
    // What is applied is on the disk; behind it the rest is in memory.
    auto last = std::min(log_.below(), message.index + message.n_records);
    self_
      ->request(wiring_.reader, caf::infinite, atom::records_v, wiring_.shard,
                first, last)
      .then(
        [this, message, last,
         server](std::vector<log_record>& records) mutable {
          if (driver_.may_send(message)) {
            auto end = message.index + message.n_records;
            for (auto i = last + 1; i <= end && i > log_.below(); ++i)
              records.push_back(log_.at(i));
            message.n_records = static_cast<uint32_t>(records.size());
            send_parts(std::move(message), std::move(records));
          }
          send_backlog(server);
        },
        [this, server](const caf::error&) {
          // Damage that no other node can mend. The follower asks again.
          send_backlog(server);
        });
  }

  void send_backlog(uint64_t server) {
    auto waiting = std::exchange(backlogs_[server], {});
    backlogs_.erase(server);
    for (auto& x : waiting) {
      if (auto found = backlogs_.find(server); found != backlogs_.end())
        found->second.push_back(std::move(x));
      else if (driver_.may_send(x))
        fill_and_send(std::move(x));
    }
  }

  void send_parts(raft_message message, std::vector<log_record> records) {
    for (auto& part :
         storage::with_records(std::move(message), std::move(records),
                               limits::raft_message_bytes_max))
      send(std::move(part));
  }

  /// What can not be sent is lost, as on any network. Who was asked to take
  /// over needs no time-out to pass for its first election only: libraft says
  /// so of the later ones, too, which another leader has not agreed to.
  void send(raft_message message) {
    if (wiring_.outlet == nullptr)
      return;
    auto to = message.peer;
    uint64_t stamp = 0;
    if (message.kind == raft_message_kind::append
        || message.kind == raft_message_kind::install)
      stamp = static_cast<uint64_t>(clock_us(*self_));
    else if (message.kind == raft_message_kind::append_answer
             && contact_.server == to && contact_.term == message.term)
      stamp = contact_.stamp_us;
    else if (message.kind == raft_message_kind::vote)
      message.flag = message.flag && message.term <= asked_to_lead_in_ + 1;
    auto bytes
      = std::make_shared<std::string>(1, static_cast<char>(peer_message::raft));
    bytes->append(storage::encode(
      {wiring_.shard, wiring_.server, to, stamp, std::move(message)}));
    wiring_.outlet->send(storage::node_of(to), std::move(bytes));
  }

  shard_actor::pointer self_;
  const replica_wiring& wiring_;
  storage::raft_driver& driver_;
  const entry_window& log_;
  /// By server, while entries are read for it: what waits behind them.
  std::map<uint64_t, std::deque<raft_message>> backlogs_;
  struct {
    uint64_t server = 0;
    raft_term term;
    uint64_t stamp_us = 0;
  } contact_;                  ///< The leader's newest append that was taken.
  raft_term asked_to_lead_in_; ///< This replica was; 0: it was not.
};

} // namespace eventd::actors
