// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "storage/model/units.hpp"

/// The messages that erase single events (decision 75).
namespace eventd::actors {

/// The most offsets in one request.
inline constexpr size_t erased_offsets_max = 32'768;

/// Selects the events to erase. They must fulfil both parts.
struct erase_selection {
  std::string filter = {};            ///< In CloudEvents SQL. Empty: any.
  std::vector<uint64_t> offsets = {}; ///< Ascending. Empty: any.
  bool is_dry_run = false;
};

/// What a selection has found in one place.
struct erase_tally {
  uint64_t events = 0;
  uint64_t in_flight = 0; ///< Erased events that receivers have not settled.
  uint64_t filter_errors = 0;
  std::string filter_error = {}; ///< Of the first one.
  /// The names in the filter that events have had, and those that they lacked.
  std::vector<std::string> seen_names = {};
  std::vector<std::string> missed_names = {};

  void add(const erase_tally& more) {
    events += more.events;
    in_flight += more.in_flight;
    filter_errors += more.filter_errors;
    if (filter_error.empty())
      filter_error = more.filter_error;
    for (auto names : {&erase_tally::seen_names, &erase_tally::missed_names})
      for (const auto& name : more.*names)
        if (!std::ranges::contains(this->*names, name))
          (this->*names).push_back(name);
  }
};

/// The dedup key of an erased event whose sender may still retry it.
struct erased_key {
  std::string key;
  uint64_t offset = 0;    ///< UINT64_MAX for a delayed event.
  uint64_t stored_ms = 0; ///< Wall time.
  uint64_t logged_ms = 0; ///< Log time; 0: unknown.
};

struct erase_request {
  incarnation epoch;
  std::vector<uint64_t> offsets = {}; ///< Ascending.
  std::vector<erased_key> keys = {};
  /// If set, it erases this selection of the `spilled_events` instead. Send it
  /// only to a channel whose status counts some.
  std::shared_ptr<const erase_selection> spilled = nullptr;
};

struct erase_answer {
  /// A replica hides the events once it has applied this entry.
  raft_index version;
  uint64_t forgotten_keys = 0; ///< There was no room to remember them.
  erase_tally spilled = {};
};

/// Asks for the last events of a range that are not erased. The answer has the
/// same form: their range, and their number.
struct kept_events {
  log_offset first;
  log_offset end;
  uint64_t count = 0; ///< At most so many.
};

void each_field(auto& f, erase_selection& x) {
  f("filter", x.filter);
  f("offset", x.offsets);
  f("dry", x.is_dry_run);
}

void each_field(auto& f, erase_tally& x) {
  f("events", x.events);
  f("inFlight", x.in_flight);
  f("filterErrors", x.filter_errors);
  f("filterError", x.filter_error);
  f("seen", x.seen_names);
  f("missed", x.missed_names);
}

void each_field(auto& f, erased_key& x) {
  f("key", x.key);
  f("offset", x.offset);
  f("stored", x.stored_ms);
  f("logged", x.logged_ms);
}

void each_field(auto& f, erase_request& x) {
  f("epoch", x.epoch.value);
  f("o", x.offsets);
  f("k", x.keys);
  f("spilled", x.spilled);
}

void each_field(auto& f, erase_answer& x) {
  f("version", x.version.value);
  f("forgotten", x.forgotten_keys);
  f("spilled", x.spilled);
}

void each_field(auto& f, kept_events& x) {
  f("first", x.first.value);
  f("end", x.end.value);
  f("count", x.count);
}

/// A CHANNEL in eventd's own log, as an erase sees it.
using erasing_actor = caf::typed_actor<
  // Answers when the events are hidden on this node, and that is durable. It is
  // safe to repeat. Fails as a read does, or: epoch_mismatch, too_many.
  caf::replies_to<atom::erase, erase_request>::with<erase_answer>,
  caf::replies_to<atom::erased, kept_events>::with<kept_events>>;

} // namespace eventd::actors

// The link sends these as named fields.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::erase_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::erase_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::kept_events)
