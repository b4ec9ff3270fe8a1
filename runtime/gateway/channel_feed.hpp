// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <tuple>
#include <unordered_set>

#include "runtime/gateway/routes.hpp"
#include "runtime/net/wakeup.hpp"

namespace eventd::runtime {

/// Events that follow each other in a channel, shared by all who read them now.
class feed_page {
public:
  explicit feed_page(actors::read_result read);

  size_t size() const { return items_.size(); }
  event_view event(size_t i) const;

  /// As reads show it, on one line. It is written once for all readers.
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

/// Where a live reader stands.
struct feed_place {
  std::string channel; ///< "namespace/name"
  incarnation epoch;
  log_offset next;

  friend bool operator<(const feed_place& x, const feed_place& y) {
    return std::tie(x.next.value, x.epoch.value, x.channel)
           < std::tie(y.next.value, y.epoch.value, y.channel);
  }
};

/// Reads for the live readers of one I/O context. Those that stand at the same
/// place share one request, so ten thousand of them cost a CHANNEL, and the
/// link to its node, as much as one. Threads: the I/O thread.
class channel_feed {
public:
  using page_ptr = std::shared_ptr<feed_page>;

  channel_feed(net::io_context& context, bridge& asks, route_table& routes)
    : context_(context), asks_(asks), routes_(routes) {}

  /// The events from `at` on. At the end of the log it waits for them, at most
  /// `limits::heartbeat_ms`; then the page is empty.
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
  task<result<log_offset>> await(const feed_place& at);

  net::io_context& context_;
  bridge& asks_;
  route_table& routes_;
  std::map<feed_place, std::shared_ptr<fetch>> fetches_;
};

} // namespace eventd::runtime
