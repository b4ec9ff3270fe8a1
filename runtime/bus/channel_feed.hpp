// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "actors/protocol/messages.hpp"
#include "runtime/net/wakeup.hpp"

namespace eventd::runtime {

class bus;

/// Consecutive events of a channel. All readers at that place share them.
class feed_page {
public:
  explicit feed_page(actors::read_result read);

  size_t size() const { return items_.size(); }
  event_view event(size_t i) const;

  /// Returns event `i` as one line of JSON. It is written once for all readers.
  const std::string& json(size_t i);

private:
  struct item {
    size_t batch = 0;
    size_t index = 0;
    std::string json;
  };

  actors::read_result read_;
  std::vector<item> items_;
};

/// The position of a live reader.
struct feed_place {
  std::string channel; ///< "namespace/name"
  incarnation epoch;
  log_offset next;

  friend bool operator<(const feed_place& x, const feed_place& y) {
    return std::tie(x.next.value, x.epoch.value, x.channel)
           < std::tie(y.next.value, y.epoch.value, y.channel);
  }
};

/// Reads events for the live readers of one bus. Readers at the same place
/// share one request. So ten thousand of them cost a CHANNEL, and the link to
/// its node, as much as one. Threads: the I/O thread.
class channel_feed {
public:
  using page_ptr = std::shared_ptr<feed_page>;

  explicit channel_feed(bus& on) : bus_(on) {}

  /// Returns the events from `at` on. At the end of the log it waits for new
  /// ones. After `limits::heartbeat_ms` it returns an empty page.
  /// @returns null if somebody else has woken the reader first
  /// @errors those of a read; `ec::epoch_mismatch`; `ec::shutting_down`
  task<result<page_ptr>> next(const feed_place& at, wakeup& reader);

private:
  struct fetch {
    std::unordered_set<wakeup*> readers;
    result<page_ptr> page = page_ptr{};
  };

  task<> run(feed_place at);
  task<result<page_ptr>> read(const feed_place& at);

  bus& bus_;
  std::map<feed_place, std::shared_ptr<fetch>> fetches_;
};

} // namespace eventd::runtime
