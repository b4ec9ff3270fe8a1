// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <vector>

#include "tools/client/http_client.hpp"

namespace eventd::tools {

/// Several nodes of one cluster. All clients of a process share the list, so
/// only the first has to find out that a node is away. Threads: any.
class node_list {
public:
  /// After this much silence, a client checks whether its node is still there.
  static constexpr std::chrono::seconds check_interval{2};

  explicit node_list(std::vector<url> nodes)
    : nodes_(std::move(nodes)), answered_at_(nodes_.size()) {}

  size_t size() const { return nodes_.size(); }
  const url& at(size_t node) const { return nodes_.at(node); }

  /// Returns the first node that is ready, beginning with the one in use. If
  /// none is, it returns one that answers. Blocking: a second for each silent
  /// node, and `connect_timeout` more if no node has answered by then.
  /// @errors `ec::unreachable`, which names each node; `ec::shutting_down`
  result<size_t> choose(const client_options& how);

  /// Lets `choose` try this node last.
  void pass_over(size_t node);

  /// Whether this node has stopped answering, while another one answers. This
  /// tells a dead node from a slow request. Blocking: some seconds.
  bool is_lost(size_t node, const client_options& how);

private:
  using clock = std::chrono::steady_clock;

  /// Returns whether the node is ready, or why it did not answer.
  result<bool> probe(size_t node, std::chrono::milliseconds timeout,
                     const client_options& how);

  std::vector<url> nodes_;
  std::vector<std::atomic<clock::time_point>> answered_at_;
  std::atomic<size_t> first_ = 0;
};

} // namespace eventd::tools
