// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>

#include "runtime/gateway/bus/bus.hpp"

namespace eventd::runtime {

/// An EventType that a Broker has created has the source and the schema of one
/// event. When such an event is erased, this takes both out of the EventType.
class discovered_types {
public:
  task<result<void>> load(bus& on, std::string space);
  void note_erased(const std::string& log_key, const event_view& event);
  /// Notes the types of this log that have one of these sources.
  void note_sources(const std::string& log_key,
                    const std::set<std::string>& sources);
  task<result<void>> blank_noted(bus& on);

private:
  struct described {
    actors::object_ptr object;
    std::string source;
  };

  /// By the key of the Broker's log, and the type.
  std::map<std::pair<std::string, std::string>, described> types_;
  std::set<std::pair<std::string, std::string>> noted_;
};

} // namespace eventd::runtime
