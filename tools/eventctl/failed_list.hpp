// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "tools/eventctl/globals.hpp"

/// Finds the undelivered events of a Subscription, Trigger, Replay or source.
/// Each is either retrying or failed. Threads: main. Blocking: while the server
/// answers.
namespace eventd::eventctl {

/// The flags by which `eventctl failed` selects events.
struct failed_options {
  std::vector<std::string> words;
  std::optional<int64_t> offset;
  std::optional<int64_t> partition;
  std::string id;
  bool is_about_waiting = false;
  std::string since;
  std::string until;

  bool names_event() const { return offset || !id.empty(); }
  /// Returns "offset 7" or "the id x". @pre `names_event()`
  std::string event_text() const {
    return offset ? "offset " + std::to_string(*offset) : "the id " + id;
  }
};

/// The object whose events are meant.
struct list_owner {
  tools::object_ref object;
  /// The start of its list; null if the caller may not read that.
  boost::json::value start = {};

  std::string text() const { return object.singular() + ' ' + object.text(); }
  std::string path() const { return object.path() + "/failed"; }
};

result<list_owner> find_list_owner(const globals& shared,
                                   tools::http_client& server,
                                   const failed_options& options);

/// Returns the server's list with the selected items of all pages. An offset or
/// id that has not failed is also looked for among the retrying events.
result<boost::json::value> fetch_failed(tools::http_client& server,
                                        const list_owner& owner,
                                        const failed_options& options);

/// Whether an item is not in the list of failed events.
bool is_waiting(const boost::json::value& item);

/// Warns of the events that failed while the list was full, if there are any.
bool warn_of_lacking(const boost::json::value& list);

/// @pre there is an item
std::string failed_table(const boost::json::array& items, bool is_wide);

} // namespace eventd::eventctl
