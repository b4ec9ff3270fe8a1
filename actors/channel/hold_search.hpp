// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/channel/committed_log.hpp"
#include "actors/channel/spill_store.hpp"

namespace eventd::actors {

/// Finds the first event that the default retention must not remove. It reads
/// the stored cursors and failed events of the log's subscriptions, looks for
/// dead letters that none of them has, and copies failed events out of the way.
/// One search runs at a time.
class hold_search {
public:
  struct query {
    log_offset first; ///< A limit of the user removes the events below it.
    log_offset end;   ///< The default retention would remove those below it.
    bool is_event_store = false;
  };

  struct finding {
    log_offset floor;
    bool is_partial = false; ///< Another search would get further.
    /// Without their amounts, unless they have only copies.
    std::vector<log_holder> holders = {};
  };

  /// Gets nothing if the shard or a read has failed.
  using handler = std::function<void(std::optional<finding>)>;

  hold_search(const channel_host& host, const committed_log& log,
              spill_store& spill)
    : host_(host), log_(log), spill_(spill) {}

  /// The caller must store the changes of the `spill_store` before it trims.
  void run(query what, handler then);

  /// Whether no subscription has appeared since the last search began.
  bool is_current() const;

private:
  /// The lowest failed events of a subscription that have no dead letter.
  struct failures {
    decltype(cursor_needs::failure_counts) counts = {};
    std::vector<log_offset> offsets = {};
    log_offset known_end{UINT64_MAX}; ///< It has more from here on.

    void keep_lowest();
  };

  struct follower {
    subscription_table::subscriber_ptr who;
    cursor_needs needs;
    /// Parsed when the first dead letter needs it.
    std::optional<std::shared_ptr<const event_filter>> filter = {};
  };

  std::string log_key() const;
  void take_cursors(const std::vector<subscription_table::subscriber_ptr>& all,
                    const std::vector<std::string>& cursors);
  void load_failures(size_t index);
  void load_rows(size_t index, size_t runs_row, failures found);
  void add_failed(failures& to, uint64_t first, uint64_t end) const;
  void hold(log_offset from, hold_reason reason, const log_subscriber* who);
  void drop_unneeded_copies();
  void find_dead_letter(log_offset from);
  bool is_taken(const event_view& event, log_offset offset);
  void begin_copying();
  void copy_next(size_t index);
  void hold_failed(log_offset from);
  using read_handler = std::function<void(const read_result&)>;
  void read(const read_request& request, const read_handler& on_read,
            const std::function<void(log_offset)>& on_damage);

  const channel_host& host_;
  const committed_log& log_;
  spill_store& spill_;
  std::map<std::string, failures> failures_; ///< By uid, between searches too.
  uint64_t version_ = 0;

  query query_;
  handler then_;
  finding found_;
  std::vector<follower> followers_;
  std::vector<log_offset> to_copy_;
  uint64_t read_bytes_ = 0;
};

} // namespace eventd::actors
