// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <functional>
#include <span>
#include <vector>

#include <caf/response_promise.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/channel/conflict_search.hpp"
#include "actors/channel/dedup_window.hpp"
#include "storage/codec/key.hpp"

namespace eventd::actors {

/// The answer to an append. It is known as soon as the events have offsets, and
/// is sent when they are durable.
struct append_reply {
  caf::response_promise promise;
  std::vector<append_result> parts; ///< One for each request.
  log_offset durable_at;            ///< The log must reach this end first.
  bool is_list = false;             ///< The sender expects a vector.

  size_t requests() const { return parts.size(); }
  size_t bytes() const { return 0; }
  void refuse(const caf::error& why) { promise.deliver(why); }

  /// Takes over the actor's current request, which expects an `Answer`.
  template <class Answer>
  void bind(auto* self) {
    promise = self->make_response_promise();
    is_list = !std::is_same_v<Answer, append_result>;
  }

  void send() {
    if (parts.size() == 1 && parts.front().refusal)
      refuse(to_caf(*parts.front().refusal));
    else if (is_list)
      promise.deliver(std::move(parts));
    else
      promise.deliver(parts.front());
  }
};

/// The conditions of an append, and the progress of their check.
struct pending_conditions {
  std::vector<append_condition> requests;
  // The rest is only for a request that came alone.
  std::optional<event_filter> filter;
  std::optional<conflict_search> search;
  uint64_t resets = 0; ///< Of the gate, when the search began.
  int64_t deadline_ms = 0;
};

/// Returns a batch with the event at an offset, if that is not committed yet or
/// is in a log in memory. Otherwise it returns an empty one.
using event_finder = std::function<event_batch(log_offset)>;

/// What a read of the committed originals of an append has found.
struct original_findings {
  /// The originals that cannot be read, and so do not count. Sorted.
  std::vector<log_offset> lost;
  /// The events that differ from their original: index and offset. Sorted.
  std::vector<std::pair<size_t, log_offset>> others;
};

/// A request, or several that came together, on the way to a log entry.
class pending_append {
public:
  explicit pending_append(event_batch&& events) : batch(std::move(events)) {}

  event_batch batch;
  std::vector<uint32_t> sizes; ///< Of each request; empty if it came alone.
  std::shared_ptr<const std::string> command; ///< For its entry; may be null.
  std::vector<bool> waits;     ///< Which events the SCHEDULE has; empty: none.
  bool is_checked = false;     ///< The SCHEDULE has seen the events.
  bool has_position = false;   ///< The last event has a source's position.
  bool only_finds = false;     ///< It asks for duplicates, and stores nothing.
  bool looks_far_back = false; ///< It is from one of the `retrying_sources`.
  bool is_publish = false;     ///< A request that reuses an id is refused.
  std::unique_ptr<pending_conditions> conditions; ///< Null: it has none.
  append_reply reply;
  /// The fingerprints of the events. Empty until they are first needed.
  std::vector<fingerprint> prints;
  /// For each event, its copy in the older part of the window. Empty: none.
  std::vector<std::optional<log_offset>> older_copies;
  std::unique_ptr<original_findings> findings; ///< Null: nothing is wrong.

  uint32_t stored() const { return stored_; }
  uint32_t duplicates() const { return duplicates_; }
  size_t requests() const { return std::max<size_t>(1, sizes.size()); }
  size_t bytes() const { return records().size(); }
  void refuse(const caf::error& why) { reply.refuse(why); }

  /// Returns the records to store, if any event is new.
  std::string_view records() const {
    return new_records_.empty() ? batch.records() : new_records_;
  }

  original_findings& own_findings() {
    if (!findings)
      findings = std::make_unique<original_findings>();
    return *findings;
  }

  void take_prints(const dedup_window& window) {
    if (!prints.empty())
      return;
    prints.resize(batch.size());
    window.prepare(batch, prints);
  }

  /// Drops the duplicates, gives the other events the offsets from `first` on,
  /// and fills in the reply.
  /// @param unused_ms the oldest part of the window, which does not count
  /// @param finder for the originals that `findings` do not cover; may be null
  void place(log_offset first, dedup_window& window, log_time now,
             int64_t unused_ms = 0, const event_finder* finder = nullptr) {
    take_prints(window);
    reply.parts.resize(requests());
    placement at{first, window, now, now + unused_ms, finder};
    auto size = sizes.begin();
    size_t begin = 0;
    for (auto& part : reply.parts) {
      auto end = sizes.empty() ? batch.size() : begin + *size++;
      if (conditions && !may_place(part, begin, end, at))
        begin_holes(at);
      else
        place_request(part, begin, end, at);
      begin = end;
    }
    for (auto i : at.kept)
      new_records_.append(batch.slice(i, i + 1).records());
    // An empty append waits for all earlier ones.
    if (stored_ > 0 || batch.empty())
      reply.durable_at = first + stored_;
  }

  /// Returns the events that `place` has given offsets. @pre there are some
  event_batch stored_events() const {
    if (!has_holes_)
      return batch;
    return event_batch::reopen(std::make_shared<std::string>(new_records_),
                               /*position=*/0, stored_)
      .value();
  }

  // -- outcomes of a condition, which `place` keeps ---------------------------

  void settle_as_refused(size_t request, failure why) {
    reply.parts.resize(requests());
    if (why.offset)
      reply.durable_at
        = std::max(reply.durable_at, log_offset{*why.offset + 1});
    reply.parts[request].refusal = std::make_shared<failure>(std::move(why));
  }

  /// @pre it is one request
  void settle_as_retry(log_offset first) {
    duplicates_ = static_cast<uint32_t>(batch.size());
    reply.parts = {{first, 0, duplicates_}};
    reply.durable_at = first + duplicates_;
  }

  static failure partial_duplicate(log_offset original) {
    failure why{ec::conflict,
                "an event of the request has the source and id of an earlier "
                "one, but the request is not a retry of a stored one; nothing "
                "was stored"};
    if (original != storage::no_offset)
      why.offset = original.value;
    return why;
  }

private:
  /// The state of one call of `place`.
  struct placement {
    log_offset first;
    dedup_window& window;
    log_time now;
    log_time asked_at;
    const event_finder* finder;
    std::optional<event_batch> found = {}; ///< Its last answer.
    std::optional<reuse_check> check = {}; ///< From the first duplicate on.
    std::vector<size_t> kept = {}; ///< The stored events, if it `has_holes_`.
  };

  /// Returns `no_offset` for an original that waits in the SCHEDULE.
  std::optional<log_offset> original_of(size_t i, const placement& at) const {
    if (!waits.empty() && i < waits.size() && waits[i])
      return storage::no_offset;
    if (!older_copies.empty() && older_copies[i])
      return older_copies[i];
    auto original = at.window.find(prints[i], at.asked_at);
    if (original && findings
        && std::ranges::binary_search(findings->lost, *original))
      original.reset();
    return original;
  }

  /// Stores the events from `begin` to `end` that are new, or none of them.
  void place_request(append_result& part, size_t begin, size_t end,
                     placement& at) {
    for (auto i = begin; i < end; ++i)
      if (auto original = original_of(i, at); !original) {
        if (!only_finds)
          keep(i, part, at);
      } else if (is_other_event(i, *original, at)) {
        return refuse_reused_id(part, {begin, i, end}, *original, at);
      } else {
        drop(*original, part, at);
      }
  }

  void keep(size_t i, append_result& part, placement& at) {
    auto offset = at.first + stored_;
    if (at.window.enabled())
      at.window.add(prints[i], {offset, at.now});
    if (part.stored++ == 0) {
      part.first = offset;
      part.has_offset = true;
    }
    ++stored_;
    if (has_holes_)
      at.kept.push_back(i);
  }

  struct event_in_request {
    size_t begin;
    size_t index;
    size_t end;
  };

  bool may_place(append_result& part, size_t begin, size_t end, placement& at);
  bool is_other_event(size_t i, log_offset original, placement& at) const;
  void refuse_reused_id(append_result& part, event_in_request event,
                        log_offset original, placement& at);
  void drop(log_offset original, append_result& part, placement& at);
  void begin_holes(placement& at);

  std::string new_records_; ///< Copied only if it `has_holes_`.
  bool has_holes_ = false;  ///< Some events of the batch are not stored.
  uint32_t stored_ = 0;
  uint32_t duplicates_ = 0;
};

} // namespace eventd::actors
