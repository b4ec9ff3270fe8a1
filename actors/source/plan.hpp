// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "actors/kind/destination.hpp"
#include "actors/source/outside.hpp"
#include "storage/model/error.hpp"
#include "storage/model/event.hpp"

/// What makes a kind of source: it says what to do next, and SOURCE does it.
/// Everything here is a value that is tested without an actor, a clock or a
/// socket.
namespace eventd::actors {

/// One event, before it has the extensions that the user wants.
struct source_event {
  /// The same for the same thing that happened, also after a restart: then a
  /// channel stores it once.
  std::string id;
  std::string source; ///< A URI reference.
  std::string type;
  /// `time`, `subject`, `datacontenttype` and extensions. None may be empty.
  std::vector<std::pair<std::string, std::string>> attributes = {};
  data_kind kind = data_kind::none;
  std::string data = {};
};

/// How far a source has come: a few short notes of its own making, by name.
/// They are stored together with the events that they count.
using source_marks = std::map<std::string, std::string, std::less<>>;

// -- what a lane can do next --------------------------------------------------

/// Nothing before this time. Unit: ms since 1970.
struct sleep_until {
  int64_t at_ms = 0;
};

/// Sends events to the sink; the lane is asked again when it has them all.
struct emit_events {
  std::vector<source_event> events; ///< At most `emitted_events_max`.
  /// The marks that are new or different then; an empty one is removed.
  source_marks marks;
};

/// It cannot go on like this. SOURCE shows the reason in its conditions, and
/// begins the lane again later, from its marks.
struct give_up {
  std::string reason;  ///< CamelCase: "Unauthorized".
  std::string message; ///< One sentence in the user's words.
  /// Only a change of the object can help, so it is not tried again before.
  bool is_final = false;
  /// The least pause, if the origin has asked for one. SOURCE waits
  /// `limits::retry_after_ms_max` at most.
  int64_t pause_ms = 0;
};

using source_step
  = std::variant<sleep_until, emit_events, give_up, outside_request>;

inline constexpr size_t emitted_events_max = 1'000;
inline constexpr size_t emitted_bytes_max = 1024 * 1024; ///< But for one event.

/// What a lane has skipped or lost since SOURCE last asked.
struct lane_warnings {
  uint64_t count = 0;
  std::string newest; ///< One sentence in the user's words.
};

/// One line of work of a source: it does one thing after the other. Most
/// sources have one; a source that watches ten things has ten.
class source_lane {
public:
  virtual ~source_lane() = default;

  /// What to do now. Asked when the step before is complete.
  /// @param now_ms ms since 1970
  virtual source_step next(int64_t now_ms) = 0;

  /// What came of the last step, if it was an `outside_request`.
  virtual void take(outside_answer answer) = 0;

  /// Called instead of `take` if OUTSIDE fails (no connection, no such folder).
  /// Returns true if the lane can go on: SOURCE then calls `next` at once.
  /// Otherwise SOURCE shows the failure, and later begins the lane again from
  /// its marks.
  virtual bool recover(const failure&, int64_t /*now_ms*/) { return false; }

  /// Does it notice what happens outside? A source is Ready when all its lanes
  /// do. Asked when a step is complete.
  virtual bool is_at_work() const { return true; }

  /// What the user may want to see of it in `status.eventd.output`, such as the
  /// last lines of a program. At most `note_bytes_max`.
  virtual std::string note() const { return {}; }

  /// Why it gets nothing from its origin although it goes on trying; empty: it
  /// does. Meanwhile the source is not Ready, with the reason "Unreadable".
  virtual std::string obstacle() const { return {}; }

  /// SOURCE calls this after each `next`.
  lane_warnings take_warnings() { return std::exchange(warnings_, {}); }

protected:
  /// Reports that something was skipped or lost, while the lane goes on. The
  /// source stays Ready. `status.eventd` counts it in `warnings`, and shows the
  /// sentence as `lastError`.
  void warn(std::string sentence) {
    ++warnings_.count;
    warnings_.newest = std::move(sentence);
  }

private:
  lane_warnings warnings_;
};

inline constexpr size_t note_bytes_max = 4 * 1024;

// -- requests from outside ----------------------------------------------------

/// A request to the address of a source: a webhook.
struct hook_request {
  header_list headers;
  std::string body;
};

/// What to do about it: the events are stored before it is answered. With none,
/// it is answered at once. SOURCE reports each error status as a warning.
struct hook_answer {
  int32_t status = 202; ///< If the events were stored.
  std::string message;  ///< For the caller, if the status is an error.
  std::vector<source_event> events;
  source_marks marks = {};  ///< Stored with the events, as in `emit_events`.
  std::string warning = {}; ///< As `source_lane::warn`; empty: none.
};

// -- the whole source ---------------------------------------------------------

/// What a source is to do, as its object has it. Shared by threads, and never
/// changed: another object makes another plan.
class source_plan {
public:
  virtual ~source_plan() = default;

  /// Begins where `marks` say. Called again after a failure: only the lane that
  /// failed is replaced, so their number and order are always the same.
  virtual std::vector<std::unique_ptr<source_lane>>
  begin(const source_marks& marks, int64_t now_ms) const = 0;

  /// Only for sources that have an address.
  virtual hook_answer receive(const hook_request&, const source_marks&,
                              int64_t /*now_ms*/) const {
    return {404, "this source takes no requests", {}};
  }

  /// Types and sources of its events, as far as they are known before:
  /// `status.ceAttributes`.
  virtual std::vector<std::pair<std::string, std::string>> attributes() const {
    return {};
  }

  /// Further members of the status, such as {"namespaces": ["default"]}. They
  /// are stored, so they change only with the object.
  virtual json::object status() const { return {}; }

  /// What to call outside before the object is removed, such as the removal of
  /// a webhook. Tried once.
  virtual std::optional<http_call> farewell(const source_marks&,
                                            int64_t) const {
    return {};
  }
};

/// Where a Kubernetes API is, and how to call it.
struct kube_access {
  std::string url; ///< "https://10.0.0.1:443"; empty: there is none.
  std::string token;
  std::string token_file; ///< See `http_call`.
  http_trust trust;
};

/// Makes tokens that are valid only on this machine, while this node runs.
class local_tokens {
public:
  virtual ~local_tokens() = default;
  virtual std::string of_account(std::string_view namespace_name,
                                 std::string_view name) const = 0;
  /// Allows only to publish to the log with this key.
  virtual std::string for_sink(const std::string& key) const = 0;
};

/// What a kind can look up when it reads its object.
struct source_context {
  /// An object of the same namespace; none: it does not exist. The source is
  /// read again when one of those that it asked for changes.
  std::function<std::optional<json::object>(const reference&)> find;
  /// Where its events go, as an absolute URL that a program on this machine can
  /// POST to.
  std::string sink_url;
  std::string own_url; ///< Of eventd on this machine: "http://127.0.0.1:8080".
  std::string public_url; ///< `--public-url`; may be empty.
  kube_access cluster;    ///< The Kubernetes API of the configuration.
  const local_tokens* tokens = nullptr; ///< Null: `own_url` needs none.
  std::string sink_token = {};          ///< For `sink_url`; never to be shown.
};

} // namespace eventd::actors
