// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/holds.hpp"
#include "actors/channel/paged_rows.hpp"
#include "storage/model/error.hpp"

namespace eventd::limits {

/// Limits on the copies of failed events per channel, and for all channels that
/// a node leads. Every node has them in memory. Beyond these, failed events
/// keep their log from being trimmed.
inline constexpr size_t channel_spilled_events_max = 10'000;
inline constexpr uint64_t channel_spilled_bytes_max = uint64_t{12} << 20;
inline constexpr uint64_t channels_spilled_bytes_max = uint64_t{24} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// One row with copies of failed events. An erased one is an empty batch.
struct spilled_page {
  std::vector<event_batch> events;

  /// On disk: [format = 1, one byte], and for each event, with varints:
  /// [offset][wall time][log time][string: record].
  std::string encode() const;
  /// @errors `ec::corrupt_record`
  static result<spilled_page> decode(std::string_view row);

  bool empty() const { return events.empty(); }
};

/// Keeps a channel's `spilled_events`, and the rows that store them. Pure.
class spill_store {
public:
  /// @param node_bytes the size of the copies of all channels on this node
  explicit spill_store(std::atomic<uint64_t>& node_bytes)
    : node_bytes_(node_bytes) {}
  spill_store(const spill_store&) = delete;
  spill_store& operator=(const spill_store&) = delete;
  ~spill_store() { node_bytes_ -= bytes_; }

  /// Adds the next stored row. If it cannot be read, its events are lost, and
  /// their subscriptions report that.
  void load(std::string_view row);

  const std::shared_ptr<spilled_events>& events() const { return events_; }
  /// Includes the erased ones.
  size_t size() const { return size_; }

  /// Copies the first event of the batch. Returns false if there is no room.
  bool add(const event_batch& batch);

  using predicate = std::function<bool(const event_batch&)>;
  void remove_if(const predicate& goes);
  /// Leaves only the offsets, which tell a subscription that nothing was lost.
  /// It does not ask about events that are erased already.
  void erase_if(const predicate& goes);

  bool has_changes() const { return rows_.has_changes(); }
  std::vector<row_update> take_changes() { return rows_.take_changes(); }
  void put_back(size_t number) { rows_.touch(number); }

private:
  void publish(const event_batch& event);
  void withdraw(const event_batch& event);

  std::atomic<uint64_t>& node_bytes_;
  std::shared_ptr<spilled_events> events_ = std::make_shared<spilled_events>();
  paged_rows<spilled_page> rows_;
  size_t size_ = 0;
  uint64_t bytes_ = 0;
};

} // namespace eventd::actors
