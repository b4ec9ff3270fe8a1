// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/event.hpp"
#include "storage/model/units.hpp"

/// Why events outlive the default retention of their channel.
namespace eventd::actors {

/// Nodes send the numbers.
enum class hold_reason : uint8_t {
  pending,      ///< A Subscription has not delivered them.
  failed,       ///< A Subscription has given them up, without a dead letter.
  dead_letters, ///< No Subscription has taken these dead letters.
  conditions,   ///< The channel is an event store.
  retrying,     ///< A Subscription is past them, but for one that it retries.
  damaged,      ///< An unreadable event may be a dead letter.
};

/// Returns the word that users see, such as "DeadLetters".
std::string_view word_of(hold_reason reason);

struct log_holder {
  hold_reason reason = hold_reason::pending;
  std::string kind;    ///< Of the Subscription, Trigger or Replay; else empty.
  std::string name;    ///< The same, as its actor runs: "triggers/billing".
  uint64_t offset = 0; ///< The first event that it holds.
  uint64_t events = 0;
  uint64_t bytes = 0;
  /// It holds only copies of failed events, so the log can be trimmed.
  bool has_only_copies = false;

  bool operator==(const log_holder&) const = default;
};

/// Returns words such as "the backlog of Trigger 'billing'".
std::string title_of(const log_holder& holder);

/// Returns a sentence without a full stop that says who holds how much.
std::string describe(const log_holder& holder);

/// Returns the command that lets retention remove the holder's events.
/// @param log the channel's name, as its actor runs: "brokers/shop"
/// @param is_timeless it names no offset, so that it can be a metric's label
std::string release_command(const log_holder& holder, std::string_view space,
                            std::string_view log, bool is_timeless = false);

struct hold_report {
  static constexpr size_t holders_max = 10;

  /// Those that keep the log from being trimmed come first, the oldest first.
  std::vector<log_holder> holders;
  uint64_t others = 0;  ///< Holders beyond `holders_max`.
  uint64_t spilled = 0; ///< The size of the channel's `spilled_events`.

  /// Returns the holder that keeps the log from being trimmed, or null.
  const log_holder* first() const {
    return holders.empty() || holders.front().has_only_copies
             ? nullptr
             : &holders.front();
  }

  bool operator==(const hold_report&) const = default;
};

/// Returns what the log and a refusal say about the first holder.
/// @pre `report.first()`
std::string describe(const hold_report& report, std::string_view space,
                     std::string_view log);

/// Copies of the failed events that retention has taken out of a channel's log.
/// The CHANNEL adds a copy before it trims, and its SUBSCRIPTIONs resend it.
/// An erased event leaves an empty batch. Threads: any.
class spilled_events {
public:
  using event_map = std::map<log_offset, event_batch>;

  /// Grows with each change.
  uint64_t version() const { return version_; }

  std::optional<event_batch> find(log_offset offset) const;
  /// Whether there is a copy that can be sent.
  bool has(log_offset offset) const;
  event_map all() const;

  /// Adds or replaces a copy. `nullopt` removes it.
  void set(log_offset offset, std::optional<event_batch> event);

private:
  mutable std::mutex mutex_;
  event_map events_;
  std::atomic<uint64_t> version_{0};
};

void each_field(auto& f, log_holder& x) {
  f("reason", x.reason);
  f("kind", x.kind);
  f("name", x.name);
  f("offset", x.offset);
  f("events", x.events);
  f("bytes", x.bytes);
  f("copies", x.has_only_copies);
}

void each_field(auto& f, hold_report& x) {
  f("holder", x.holders);
  f("others", x.others);
  f("spilled", x.spilled);
}

} // namespace eventd::actors
