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

#include "actors/base/host/host_request.hpp"
#include "actors/base/host/inbox_receipts.hpp"
#include "actors/base/protocol/sources.hpp"
#include "actors/kind/delivery.hpp"
#include "actors/kind/destination.hpp"
#include "storage/model/error.hpp"
#include "storage/model/event.hpp"

/// The interface for a kind of source. The kind says what to do next, and
/// SOURCE does it. So a kind is a plain value, and its tests need no actor,
/// clock or socket.
namespace eventd::actors {

/// One event, before `ceOverrides` are applied.
struct source_event {
  /// The same occurrence must get the same id, also after a restart. A channel
  /// then stores it only once.
  std::string id;
  std::string source; ///< A URI reference.
  std::string type;
  /// `time`, `subject`, `datacontenttype` and extensions. None may be empty.
  std::vector<std::pair<std::string, std::string>> attributes = {};
  data_kind kind = data_kind::none;
  std::string data = {};
  /// The event, if the origin has a CloudEvent already. SOURCE only adds
  /// `attributes` to it. Then `type`, `kind` and `data` have no effect.
  event_batch original = {};
  /// A URL gets the events of one stream one after another.
  std::optional<uint64_t> stream = {};
  /// If not 0, it distinguishes occurrences to which the origin has given the
  /// same id. A redelivery must have the same digest.
  uint64_t digest = 0;
  /// If set, SOURCE reports the event's outcome to the reader: see `settle`.
  std::optional<uint64_t> ticket = {};
  bool is_new = false;      ///< The origin says that this is no redelivery.
  header_list headers = {}; ///< The trace context of a webhook.
  /// If the sink refuses it, the origin is sure to get it back. So SOURCE does
  /// not keep it as a failed event.
  bool origin_keeps = false;
};

/// The position of a source, as a few short named values that the source
/// chooses. SOURCE stores them together with the events that they describe.
/// No name may begin with a zero byte.
using source_marks = std::map<std::string, std::string, std::less<>>;

/// Returns the value of a mark, or an empty text if there is no such mark.
inline std::string_view mark_value(const source_marks& marks,
                                   std::string_view name) {
  auto found = marks.find(name);
  return found == marks.end() ? std::string_view{} : found->second;
}

// -- what a reader can do next ------------------------------------------------

/// The reader has nothing to do before this time, in ms since 1970.
struct sleep_until {
  int64_t at_ms = 0;
};

/// Sends events to the sink. SOURCE calls `next` again once each event has
/// reached the sink or is parked.
struct emit_events {
  std::vector<source_event> events; ///< At most `emitted_events_max`.
  /// The marks that change with these events. An empty value removes a mark.
  source_marks marks;
  /// If not 0, SOURCE calls `next` at once, and sends each event on its own.
  /// The reader must keep at most this many events unsettled. The sink must not
  /// be a log, and there must be no marks.
  size_t parallelism = 0;
};

/// The reader cannot continue. SOURCE shows the reason in its conditions, and
/// later restarts the reader from its marks.
struct give_up {
  std::string reason;  ///< CamelCase: "Unauthorized".
  std::string message; ///< One sentence for the user.
  /// Only a change of the object can help, so SOURCE does not restart the
  /// reader.
  bool is_final = false;
  /// The pause that the origin has asked for, if any. SOURCE waits at least
  /// this long, but at most `limits::retry_after_ms_max`.
  int64_t pause_ms = 0;
};

using source_step
  = std::variant<sleep_until, emit_events, give_up, host_request>;

inline constexpr size_t emitted_events_max = 1'000;
/// The limit for one `emit_events`. A single event may be larger.
inline constexpr size_t emitted_bytes_max = 1024 * 1024;

/// What a reader has skipped or lost since SOURCE last asked.
struct reader_warnings {
  uint64_t count = 0;
  std::string newest; ///< One sentence for the user.
};

/// A reader is a sequence of steps, which SOURCE carries out one at a time.
/// Most sources have one reader. A source that watches ten things has ten.
class source_reader {
public:
  virtual ~source_reader() = default;

  /// Returns the next step. SOURCE calls this when the last one is complete.
  /// @param now_ms ms since 1970
  virtual source_step next(int64_t now_ms) = 0;

  /// Whether the clock triggers its events. The clock must then be right.
  virtual bool is_timer() const { return false; }

  /// Gets the answer if the last step was a `host_request`.
  virtual void take(host_answer answer) = 0;

  /// Called instead of `take` if HOST fails (no connection, no such folder). If
  /// it returns true, SOURCE calls `next` at once. Otherwise SOURCE shows the
  /// failure, and later restarts the reader from its marks.
  virtual bool recover(const failure&, int64_t /*now_ms*/) { return false; }

  /// Called once the event with this ticket is delivered, dead-lettered, parked
  /// by SOURCE or has failed. Returns true if the reader acknowledges it to the
  /// origin only after the whole step. If the source stops before that, it then
  /// recognises the redelivery.
  virtual bool settle(uint64_t /*ticket*/, bool /*has_arrived*/) {
    return true;
  }

  /// Whether the origin no longer waits for this event, and will send it again.
  /// SOURCE then drops it unsettled, unless it has begun to deliver it.
  virtual bool is_taken_back(uint64_t /*ticket*/) const { return false; }

  /// Whether the reader can leave an event unsettled, because its origin will
  /// redeliver it. Otherwise SOURCE stores an event that is stuck.
  virtual bool can_leave() const { return false; }

  /// Called instead of `settle`, if `can_leave`. The reader must take the event
  /// out of the marks that it has emitted with it.
  virtual void leave(uint64_t /*ticket*/, source_marks& /*emitted*/) {}

  /// Returns the settled events that the reader could not acknowledge to its
  /// origin. When they come again, SOURCE settles them without a delivery.
  /// @param is_ending no further event will be settled
  virtual std::vector<inbox_receipt> take_unconfirmed(bool /*is_ending*/) {
    return {};
  }

  /// Whether the reader is in contact with its origin. A source is Ready when
  /// all its readers are. SOURCE calls this when a step is complete.
  virtual bool is_at_work() const { return true; }

  /// Returns a text for `status.eventd.output`, such as the last lines of a
  /// program. It may have at most `note_bytes_max` bytes.
  virtual std::string note() const { return {}; }

  /// Returns why the reader gets nothing from its origin although it keeps
  /// trying, or an empty text. While there is an obstacle, the source is not
  /// Ready, with the reason "Unreadable".
  virtual std::string obstacle() const { return {}; }

  /// SOURCE calls this after each `next`.
  reader_warnings take_warnings() { return std::exchange(warnings_, {}); }

protected:
  /// Reports that the reader has skipped or lost something, but continues. The
  /// source stays Ready. `status.eventd` counts this in `warnings`, and shows
  /// the sentence as `lastError`.
  void warn(std::string sentence, uint64_t count = 1) {
    warnings_.count += count;
    warnings_.newest = std::move(sentence);
  }

private:
  reader_warnings warnings_;
};

inline constexpr size_t note_bytes_max = 4 * 1024;

// -- webhooks -----------------------------------------------------------------

/// The answer to a webhook. SOURCE stores the events before it answers,
/// and answers at once if there are none. It reports each error status as a
/// warning.
struct hook_answer {
  int32_t status = 202; ///< Sent once the events are stored.
  std::string message;  ///< As in `hook_response`.
  std::vector<source_event> events;
  source_marks marks = {};  ///< Stored with the events, as in `emit_events`.
  std::string warning = {}; ///< If not empty, as in `source_reader::warn`.
  std::string reason = {};  ///< The status counts refusals by this word.
  header_list headers = {}; ///< Sent with the response.
  /// The sender has not proved who it is, so its refusal is only counted.
  bool is_anonymous = false;

  static hook_answer to_stranger(int32_t status, std::string reason,
                                 std::string why) {
    hook_answer answer{status, std::move(why), {}};
    answer.reason = std::move(reason);
    answer.is_anonymous = true;
    return answer;
  }
};

// -- the whole source ---------------------------------------------------------

using source_readers = std::vector<std::unique_ptr<source_reader>>;

inline source_readers one_reader(std::unique_ptr<source_reader> reader) {
  source_readers readers;
  readers.push_back(std::move(reader));
  return readers;
}

/// What a source does, according to its object. Threads share a plan, so its
/// functions must change nothing. A changed object gets a new plan.
struct source_plan {
  /// Returns readers that start at the marks. After a failure, SOURCE calls
  /// this again and replaces only the reader that has failed. So the number and
  /// order of the readers must always be the same.
  std::function<source_readers(const source_marks&, int64_t now_ms)> begin
    = [](const source_marks&, int64_t) { return source_readers{}; };

  /// Answers a webhook. It is empty unless the source has an address.
  std::function<hook_answer(hook_request, const source_marks&, int64_t now_ms)>
    receive;

  /// Returns a call that cleans up when the object is deleted, for example by
  /// removing a webhook. eventd tries it once. It may be empty.
  std::function<std::optional<http_call>(const source_marks&, int64_t now_ms)>
    farewell;

  /// The types and sources of its events for `status.ceAttributes`, as far as
  /// they are known in advance.
  std::vector<std::pair<std::string, std::string>> attributes;
  /// More members of the status, such as {"namespaces": ["default"]}.
  json::object status;
  delivery_fields delivery; ///< `spec.delivery`, if the kind has that field.
};

/// Where a Kubernetes API is, and how to call it.
struct kube_access {
  std::string url; ///< "https://10.0.0.1:443". Empty if there is no API.
  std::string token;
  std::string token_file; ///< See `http_call`.
  http_trust trust;
  /// Reloads these settings from their files. May be empty. Threads: any.
  std::function<kube_access()> renew = {};
  bool lacks_pod_token = false; ///< Explains why a node in a Pod has no `url`.

  kube_access now() const { return renew ? renew() : *this; }
};

/// Makes tokens that are valid only on this machine, while this node runs.
class local_tokens {
public:
  virtual ~local_tokens() = default;
  virtual std::string of_account(std::string_view namespace_name,
                                 std::string_view name) const = 0;
  /// Returns a token that can only publish to the log with this key.
  virtual std::string for_sink(const std::string& key) const = 0;
};

/// What a kind can look up when it reads its object.
struct source_context {
  /// Returns an object of the same namespace, if it exists. If an object that
  /// the source has asked for changes, eventd makes a new plan.
  std::function<std::optional<json::object>(const reference&)> find;
  /// The sink, as an absolute URL to which a program on this machine can POST.
  std::string sink_url;
  std::string own_url;    ///< This node's local URL: "http://127.0.0.1:8080".
  std::string public_url; ///< `--public-url`; may be empty.
  kube_access cluster;    ///< The configured Kubernetes API.
  const local_tokens* tokens = nullptr; ///< Null if `own_url` needs no token.
  /// Whether eventd runs a subject of this SinkBinding. May be empty.
  std::function<bool(const json::object& binding)> runs_subject = {};
  bool sink_is_log = false; ///< The sink takes many events at once.
  bool sink_is_queue = false;
};

} // namespace eventd::actors
