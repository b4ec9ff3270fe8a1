// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/pod_writer.hpp"

#include <utility>

namespace eventd::actors {

void pod_writer::want(std::map<std::string, std::string> pods) {
  wanted_ = std::move(pods);
  std::erase_if(deleted_, [this](auto& x) { return !wanted_.contains(x); });
}

void pod_writer::saw_deletion(const std::string& name) {
  stored_.erase(name);
  if (wanted_.contains(name))
    deleted_.insert(name);
}

/// New Pods come before old ones go, so that a workload whose instances are
/// replaced never looks as if it had none. But they are at most two ahead, or a
/// steady stream of jobs would leave no time to remove any.
std::optional<pod_writer::change> pod_writer::next() {
  if (is_busy_)
    return {};
  auto is_ahead = stored_.size() > wanted_.size() + 1;
  for (const auto& [name, document] : wanted_) {
    auto found = stored_.find(name);
    if (!is_ahead && !deleted_.contains(name)
        && (found == stored_.end() || found->second != document)) {
      is_busy_ = true;
      return change{name, document};
    }
  }
  for (const auto& [name, document] : stored_)
    if (!wanted_.contains(name)) {
      is_busy_ = true;
      return change{name, {}};
    }
  return {};
}

void pod_writer::finish(const change& x, bool has_worked) {
  is_busy_ = false;
  if (has_worked && x.document.empty())
    stored_.erase(x.name);
  else // A write that has failed may have been stored all the same.
    stored_[x.name] = has_worked ? x.document : "";
}

} // namespace eventd::actors
