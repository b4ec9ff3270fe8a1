// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include <caf/response_promise.hpp>

#include "actors/base/protocol/messages.hpp"
#include "actors/channel/dedup_window.hpp"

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
    if (is_list)
      promise.deliver(std::move(parts));
    else
      promise.deliver(parts.front());
  }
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
  append_reply reply;
  /// The fingerprints of the events. Empty until they are first needed.
  std::vector<fingerprint> prints;
  /// For each event, its copy in the older part of the window. Empty: none.
  std::vector<std::optional<log_offset>> older_copies;
  /// The copies that cannot be read, and so do not count. Sorted.
  std::vector<log_offset> lost_copies;

  uint32_t stored() const { return stored_; }
  uint32_t duplicates() const { return duplicates_; }
  size_t requests() const { return std::max<size_t>(1, sizes.size()); }
  size_t bytes() const { return records().size(); }
  void refuse(const caf::error& why) { reply.refuse(why); }

  /// Returns the records to store, if any event is new.
  std::string_view records() const {
    return new_records_.empty() ? batch.records() : new_records_;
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
  void place(log_offset first, dedup_window& window, log_time now,
             int64_t unused_ms = 0) {
    auto asked_at = now + unused_ms;
    take_prints(window);
    reply.parts.resize(requests());
    auto size = sizes.begin();
    size_t i = 0;
    for (auto& part : reply.parts)
      for (auto end = sizes.empty() ? batch.size() : i + *size++; i < end;
           ++i) {
        auto next = first + stored_;
        if (!waits.empty() && i < waits.size() && waits[i])
          drop(i, std::nullopt, part);
        else if (!older_copies.empty() && older_copies[i])
          drop(i, older_copies[i], part);
        else if (auto original = window.find(prints[i], asked_at);
                 original
                 && !std::ranges::binary_search(lost_copies, *original))
          drop(i, original, part);
        else if (!only_finds)
          keep(i, window, prints[i], {next, now}, part);
      }
    // An empty append waits for all earlier ones.
    if (stored_ > 0 || batch.empty())
      reply.durable_at = first + stored_;
  }

private:
  void keep(size_t i, dedup_window& window, const fingerprint& print,
            dedup_window::stamp when, append_result& part) {
    if (window.enabled())
      window.add(print, when);
    if (part.stored++ == 0) {
      part.first = when.at;
      part.has_offset = true;
    }
    ++stored_;
    if (duplicates_ > 0)
      new_records_.append(batch.slice(i, i + 1).records());
  }

  /// An original that waits in the SCHEDULE has no offset yet.
  void drop(size_t i, std::optional<log_offset> original, append_result& part) {
    if (part.duplicates++ == 0 && part.stored == 0) {
      part.first = original.value_or(log_offset{});
      part.has_offset = original.has_value();
    }
    if (original)
      reply.durable_at = std::max(reply.durable_at, *original + 1);
    if (duplicates_++ == 0)
      new_records_ = batch.slice(0, i).records();
  }

  std::string new_records_; ///< Copied only if the batch has a duplicate.
  uint32_t stored_ = 0;
  uint32_t duplicates_ = 0;
};

} // namespace eventd::actors
