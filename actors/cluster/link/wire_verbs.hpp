// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <array>

#include "actors/base/protocol/atoms.hpp"
#include "actors/cluster/link/translation.hpp"

namespace eventd::actors {

/// A verb that has another name between nodes, because released versions use
/// one name for several meanings.
struct wire_verb {
  call_target target;
  caf::atom_value own;
  caf::atom_value sent; ///< As released nodes know it.
};

inline constexpr auto wire_verbs = std::to_array<wire_verb>({
  {call_target::channel, atom::claim::value, caf::atom("open")},
  {call_target::channel, atom::produce::value, caf::atom("write")},
  {call_target::reader, atom::fetch_row::value, caf::atom("mend")},
  {call_target::subscription, atom::inquire::value, caf::atom("find")},
  {call_target::workload, atom::proxy::value, caf::atom("hook")},
});

/// Finds a verb by either of its names.
inline const wire_verb* wire_verb_of(call_name call) {
  const auto* found = std::ranges::find_if(wire_verbs, [call](const auto& x) {
    return x.target == call.target
           && (x.own == call.verb || x.sent == call.verb);
  });
  return found == wire_verbs.end() ? nullptr : found;
}

} // namespace eventd::actors
