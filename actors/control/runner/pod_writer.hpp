// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/base/protocol/objects.hpp"

namespace eventd::actors {

/// Finds the changes that make the stored Pods of one workload show its
/// instances. Pods are named without their namespace. Pure. Threads: one.
class pod_writer {
public:
  /// Sets the Pods that should be stored, by their names.
  void want(std::map<std::string, std::string> pods);

  /// The table has this Pod. It may be left from another node or another start.
  void saw(const std::string& name) { stored_.try_emplace(name); }

  /// The Pod has left the table, or is about to. It is not written again.
  void saw_deletion(const std::string& name);

  struct change {
    std::string name;
    std::string document; ///< If empty, the Pod has to be removed.
  };

  /// Returns the next change, unless there is none or one is in progress.
  std::optional<change> next();

  /// The change in progress has ended. If it has failed, `next` repeats it.
  void finish(const change& x, bool has_worked);

private:
  std::map<std::string, std::string> wanted_;
  std::map<std::string, std::string> stored_; ///< Empty where it is not known.
  std::set<std::string> deleted_; ///< By a user, and still in `wanted_`.
  bool is_busy_ = false;
};

} // namespace eventd::actors
