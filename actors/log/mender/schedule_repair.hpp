// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/log/mender/mender_wiring.hpp"
#include "storage/rocks/schedule_rewrite.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::actors {

/// The part of the MENDER that repairs delayed events. All shards share their
/// table files, so it rewrites one shard after the other. It reads each page
/// from this node if it can, or else from another. It never gives up.
///
/// The REPLICA goes on applying entries meanwhile. A copy is used only if this
/// node passes the copy's applied index while the rewrite watches. Then each
/// row of the copy is still live, or the rewrite has seen it change.
class schedule_repair {
public:
  /// @param on_change is called when `damaged` has changed
  schedule_repair(mender_actor::pointer self, const mender_wiring& wiring,
                  std::function<void(const std::string&)> say,
                  std::function<void()> on_change);

  const std::set<shard_id>& damaged() const { return damaged_; }

  /// Notes damage in the shard, and starts a repair unless one is running.
  void start(shard_id shard);
  /// The same, but answers when the repair ends, or fails if it takes too long.
  caf::result<uint64_t> await(shard_id shard);
  /// Call it every few seconds.
  void check();
  /// Handles the message `copy`.
  void step() { (this->*next_)(); }

private:
  using stage = void (schedule_repair::*)();

  // The stages, in their order.
  void begin();
  void read_own();
  void ask_peer();
  void write();
  void finish();

  void start();
  void next_peer(const std::string& why);
  result<void> take_page(const storage::copied_state& copy);
  result<raft_index> applied() const;
  void go_on(stage next, int64_t after_ms = 0);
  void retry(stage next, const std::string& why);
  bool is_late() const;
  void refuse_if_late();

  mender_actor::pointer self_;
  const mender_wiring& wiring_;
  std::function<void(const std::string&)> say_;
  std::function<void()> on_change_;

  std::unique_ptr<storage::schedule_rewrite> rewrite_; ///< Null while idle.
  stage next_ = nullptr;
  int64_t started_ms_ = 0;
  std::set<shard_id> damaged_;
  /// One for each SCHEDULE at most, because it reads one page at a time.
  std::vector<caf::typed_response_promise<uint64_t>> promises_;
  std::string problem_; ///< Why the last stage has failed.
  std::string logged_problem_;
  uint64_t fetched_rows_ = 0;

  // Of the page that is being rewritten:
  shard_id shard_;
  std::string page_key_;
  std::optional<std::string> next_page_key_; ///< None: it is the shard's last.
  raft_index watched_from_;
  std::vector<uint64_t> peers_; ///< Still to be asked, the last one first.
  storage::schedule_rewrite::rows rows_;
  raft_index rows_applied_;
};

} // namespace eventd::actors
