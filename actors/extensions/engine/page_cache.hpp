// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>

#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/host/engine_driver.hpp"
#include "actors/base/protocol/messages.hpp"

namespace eventd::limits {

/// The memory for the pages of one partition, and for those of a whole node.
/// Past them, the pages go that were used least lately. Each partition keeps
/// one at least.
inline constexpr size_t partition_pages_bytes_max = size_t{8} << 20;
inline constexpr size_t partition_pages_max = 256;

/// How long a page stays unused. It may hold events that the engine has removed
/// in the meantime.
inline constexpr int64_t page_life_ms = 2'000;

} // namespace eventd::limits

namespace eventd::actors {

/// The pages that were fetched from one partition lately. Readers take less
/// than a page at a time, and those at the end all want the same one.
/// Threads: one. Blocking: never.
class page_cache {
public:
  struct hit {
    std::vector<event_batch> batches;
    log_offset next;
    /// Set if somebody reads through the page: where the next page begins.
    std::optional<log_offset> ahead;
  };

  explicit page_cache(memory_ptr memory) : memory_(std::move(memory)) {}
  ~page_cache() { expire(INT64_MAX); }
  page_cache(const page_cache&) = delete;
  page_cache& operator=(const page_cache&) = delete;

  /// @pre `from < page.next`
  void add(log_offset from, engine_page page, int64_t now_ms);

  bool has(log_offset offset) const;

  /// Returns the events from `what.from` on, if a page covers that offset. It
  /// always moves on, even if there are only holes.
  std::optional<hit> read(const read_request& what, int64_t now_ms);

  void expire(int64_t now_ms);
  bool empty() const { return pages_.empty(); }

private:
  struct entry {
    log_offset from;
    engine_page page;
    size_t bytes = 0;
    int64_t used_ms = 0;
    bool is_read_on = false; ///< It, or the page before it, has been read.

    bool has(log_offset x) const { return from <= x && x < page.next; }
  };

  void drop_oldest();

  memory_ptr memory_;
  byte_budget& pool_ = (*memory_)[memory_pool::engine_cache];
  std::list<entry> pages_; ///< The one that was used last comes first.
  size_t bytes_ = 0;
};

} // namespace eventd::actors
