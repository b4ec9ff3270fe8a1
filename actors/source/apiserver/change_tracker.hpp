// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/source/apiserver/api_call.hpp"
#include "actors/source/apiserver/event_portions.hpp"
#include "actors/source/apiserver/position.hpp"
#include "actors/source/json_items.hpp"

namespace eventd::actors {

/// Turns the lists and changes that a `watch_reader` reads into events, and
/// keeps the position in step with them. It makes no calls.
class change_tracker {
public:
  /// @param warn gets a sentence for each thing that is skipped or lost
  change_tracker(std::shared_ptr<const watch_order> order,
                 const source_marks& marks, int64_t now_ms,
                 std::function<void(std::string)> warn);

  const watch_position& position() const { return position_; }
  void drop_mark(const std::string& name) { position_.drop_mark(name); }

  /// Sets the time of the events that follow.
  void set_time(int64_t now_ms) { now_ms_ = now_ms; }
  /// Returns the next events that are ready to be sent.
  std::optional<emit_events> take_portion();

  /// Empty until `set_resource` is called, which must come before any object.
  const api_resource& resource() const { return resource_; }
  void set_resource(api_resource x) { resource_ = std::move(x); }

  // -- namespaces -------------------------------------------------------------

  /// Whether a selector limits the namespaces.
  bool selects_namespaces() const;
  void set_namespaces(const std::vector<json_item>& selected);
  /// Returns true if the tracker does not know yet whether the object's
  /// namespace is selected. That happens only once for each namespace.
  bool meets_namespace(const json::object& object);

  // -- a list -----------------------------------------------------------------

  void begin_list(const std::string& version);
  void take_page(const std::vector<json_item>& items);
  /// Ends the list, as soon as no object is in doubt.
  void end_list();

  // -- a watch ----------------------------------------------------------------

  void take_change(change_type change, const json_item& item);
  void take_bookmark(const json::object& object);
  /// Makes the events so far ready to be sent.
  void flush();

  // -- deletions --------------------------------------------------------------

  /// Returns an object that seems to be deleted, or null. An object that loses
  /// a selected label looks the same, so the reader has to look it up and call
  /// `settle` before it passes on anything else.
  const json::object* in_doubt() const;
  void settle(bool exists);

private:
  void take_item(const json_item& item);
  void finish_list();
  void emit(change_type change, const json_item& item,
            const std::function<void()>& advance);
  void emit_removed(const json_item& item, bool exists);
  bool has_name(const json_item& item);
  bool is_wanted(const json::object& object) const;
  seen_object seen(const json::object& object) const;
  json_item last_known(const seen_object& object) const;

  std::shared_ptr<const watch_order> order_;
  std::function<void(std::string)> warn_;
  watch_position position_;
  event_portions portions_;
  int64_t now_ms_;
  int64_t stored_ms_; ///< When the position was last stored.

  api_resource resource_;
  /// For each known namespace, whether it is selected.
  std::map<std::string, bool, std::less<>> namespaces_;

  std::string list_version_;  ///< Empty unless a list is being read.
  bool has_nameless_ = false; ///< The list has an item without a readable name.
  /// Holds one object during a watch. After a list, it can hold as many as the
  /// position knows.
  std::deque<json_item> doubts_;
};

} // namespace eventd::actors
