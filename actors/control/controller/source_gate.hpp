// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/control/controller/pending_change.hpp"

namespace eventd::actors {

/// The part of the reconciler that holds the events of a new source back while
/// the rest of its manifest is applied. A new Subscription begins at the end of
/// its channel, so it would miss what the source has sent before.
///
/// kubectl and Helm do not say when a manifest ends, so a pause in the requests
/// has to. The wait is stored in the source's status, where its node and the
/// next leader find it.
class source_gate {
public:
  explicit source_gate(controller_core& core) : core_(core) {}

  /// Lets a source wait if this change creates it, or may bring other events.
  void prepare(const pending_change& change, json::object& document);

  /// Call it for each stored object, and whenever one changes.
  void changed(const stored_object& object);

  /// Call them before and after each change.
  void note_begin(const pending_change& change);
  void note_end(const pending_change& change);

  /// Marks the sources that have waited long enough.
  void tick();

  /// Returns the document that starts such a source, or else nothing.
  std::optional<json::object> release(const std::string& key,
                                      const json::object& document) const;

private:
  struct hold {
    std::set<std::string> namespaces = {}; ///< Its own, and its sink's.
    uint64_t begin_tick = 0;
    uint64_t request_tick = 0; ///< Of the last request that has extended it.
    bool is_over = false;
  };

  hold new_hold(const json::object& source) const;
  void extend_holds(const pending_change& change);

  controller_core& core_;
  std::map<std::string, hold> holds_; ///< By the key of the source.
  std::set<const pending_change*> open_;
  /// When objects were last written. It is kept only while a source waits.
  std::map<std::string, uint64_t> written_;
};

} // namespace eventd::actors
