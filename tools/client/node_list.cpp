// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/node_list.hpp"

#include <optional>

#include "storage/model/try.hpp"

namespace eventd::tools {

namespace {

/// A healthy node answers a probe within milliseconds.
constexpr std::chrono::milliseconds quick_probe{1'000};
/// Giving up a request costs more than choosing another node, so wait longer.
constexpr std::chrono::milliseconds patient_probe{3'000};

} // namespace

result<bool> node_list::probe(size_t node, std::chrono::milliseconds timeout,
                              const client_options& how) {
  http_client client{nodes_[node], {timeout, timeout, how.stop}};
  auto answer = EVENTD_TRY(client.send({.target = "/readyz"}));
  answered_at_[node] = clock::now();
  // A proxy may hide this path.
  return answer.status < 500;
}

result<size_t> node_list::choose(const client_options& how) {
  std::string problems;
  for (auto timeout : {quick_probe, how.connect_timeout}) {
    problems.clear();
    std::optional<size_t> unready;
    for (size_t i = 0, first = first_; i < size(); ++i) {
      auto node = (first + i) % size();
      auto is_ready = probe(node, timeout, how);
      if (is_ready && *is_ready)
        return first_ = node;
      if (is_ready)
        unready = unready.value_or(node);
      else if (is_ready.error() == ec::shutting_down)
        return is_ready.error();
      else
        problems += (problems.empty() ? "" : "; ") + is_ready.error().detail;
    }
    if (unready)
      return first_ = *unready;
  }
  return failure{ec::unreachable, "no node answers: " + problems};
}

void node_list::pass_over(size_t node) {
  first_.compare_exchange_strong(node, (node + 1) % size());
}

bool node_list::is_lost(size_t node, const client_options& how) {
  if (clock::now() - answered_at_[node].load() < check_interval)
    return false;
  // A node that drains refuses connections, but finishes its requests.
  auto own = probe(node, patient_probe, how);
  if (own || own.error() != ec::timeout)
    return false;
  for (size_t i = 1; i < size(); ++i)
    if (probe((node + i) % size(), quick_probe, how))
      return true;
  return false;
}

} // namespace eventd::tools
