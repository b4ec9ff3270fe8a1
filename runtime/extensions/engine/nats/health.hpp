// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/engine/nats/api.hpp"

namespace eventd::runtime::engine::nats {

/// Reads the answer to a message that was meant for `stream`.
result<actors::event_outcome> read_stream_ack(natsMsg* reply,
                                              const std::string& stream);

/// Returns why a stream would refuse an event of its average size, if it would.
/// @param info has the number of messages of `subject`
/// @param account the account's limits and usage, or null
std::optional<failure> refusal_in(const json::value& info,
                                  const json::value& account,
                                  std::string_view subject);

/// Knows whether events get into the streams of one client. It learns that from
/// the server's statistics, from appends, and from probes. Threads: the loop.
class stream_health {
public:
  using refusal_handler = std::function<void(std::optional<failure>)>;

  struct entry {
    std::string name;
    std::string subject; ///< Where events are published.
    /// Events are not sent until a probe succeeds, because they would get no
    /// answer, or go to another stream.
    std::optional<failure> barrier = {};
    std::vector<client::task> waiting = {}; ///< For the open probe.
    uint64_t probed_on = 0;                 ///< The number of the connection.

    /// An append has found no storage. NATS does not tell when that ends.
    std::optional<failure> shortage = {};
    clock::time_point shortage_end = {};
    uint64_t shortage_on = 0;
    clock::time_point used = {};
  };
  using entry_ptr = std::shared_ptr<entry>;

  /// @param has_login whether the server may have permissions for us
  stream_health(client& to, bool has_login)
    : client_(to), has_login_(has_login) {}

  entry_ptr find(const actors::topic_plan& plan);

  /// Takes the failure of an append.
  void note(entry& x, const failure& why);
  /// Finds out whether a barrier is still needed.
  void recheck(const entry_ptr& x);
  /// Takes an answer of the stream's leader. Returns why appends have failed,
  /// unless that has ended.
  std::optional<failure> review(const entry_ptr& x,
                                const actors::topic_plan& plan,
                                const json::value& info);
  /// Finds out why the stream would refuse an event.
  void check(const actors::topic_plan& plan, const json::value& info,
             refusal_handler then);
  /// Gets the account's statistics unless they are recent, and calls `then`.
  void refresh_account(client::task then = [] {});

private:
  void probe(const entry_ptr& x, client::task then);

  client& client_;
  const bool has_login_;
  std::map<std::pair<std::string, std::string>, entry_ptr> entries_;
  clock::time_point sweep_due_;
  json::value account_;
  uint64_t usage_ = 0; ///< Of the account, in bytes.
  clock::time_point account_due_;
};

} // namespace eventd::runtime::engine::nats
