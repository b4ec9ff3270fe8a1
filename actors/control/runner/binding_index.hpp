// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <map>
#include <set>
#include <string>

#include "actors/objects/store/object_table.hpp"

namespace eventd::actors {

/// Finds the SinkBindings of a workload without reading all of its namespace.
/// A subject is a text that stands for one workload, or for all of one kind and
/// namespace if the binding has a selector. Pure. Threads: one.
class binding_index {
public:
  /// Takes a change of a SinkBinding. Each may be null.
  /// @returns its old and new subject, unless its spec has stayed the same
  std::set<std::string> replace(const stored_object* old,
                                const stored_object* now);

  /// Returns the subjects that may mean this workload.
  static std::array<std::string, 2> subjects_of(const resource_kind& kind,
                                                const json::object& workload);

  /// Returns the keys of the SinkBindings that bind this workload.
  std::set<std::string> find(const resource_kind& kind,
                             const json::object& workload) const;

private:
  /// The namespace and the spec of each, by its subject and its key.
  std::map<std::pair<std::string, std::string>, json::object> bindings_;
};

} // namespace eventd::actors
