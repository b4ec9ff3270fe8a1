// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <memory>
#include <set>
#include <unordered_map>

#include "actors/group/deadline_set.hpp"
#include "actors/group/roster.hpp"
#include "actors/group/world.hpp"

namespace eventd::limits {

/// Changes that a group remembers. A watcher further behind gets a snapshot.
inline constexpr size_t member_changes_max = 1'024;

/// Requests that wait for a change or for the log. More get `ec::overloaded`.
inline constexpr size_t group_waiters_max = 32'768;

/// The size of the kept call, which is stored with the roster.
inline constexpr size_t kept_call_bytes_max = size_t{256} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// The key of the kept call among the `group_rows`.
inline constexpr const char* kept_row = "/kept";

/// Tracks the members of a group: it times their leases, stores them, publishes
/// their wills, and answers watchers. Nobody learns of a change before it is
/// stored. One write runs at a time, and includes all changes made before it.
class presence {
public:
  presence(group_world& world, std::string namespace_name)
    : world_(world), namespace_name_(std::move(namespace_name)) {}

  /// Called when `stored()` has changed, before anybody is answered.
  std::function<void(const roster_update&)> on_stored = [](const auto&) {};
  /// Called when a member has joined or renewed its lease.
  std::function<void(const group_member&)> on_heard = [](const auto&) {};
  /// Asked when a lease ends. If it returns true, the lease is renewed.
  std::function<bool(const group_member&)> is_waiting
    = [](const auto&) { return false; };

  /// Restores the rows from `group_world::store`. Members get a full lease.
  /// @returns false if it cannot be read
  bool load(const group_rows& rows);

  const roster& stored() const { return stored_; }

  void join(const group_verb::join& x, group_reply reply);
  void renew(const group_verb::renew& x, group_reply reply);
  void leave(const group_verb::leave& x, group_reply reply);
  void drain(const group_verb::drain& x, group_reply reply);
  void members(const group_verb::members& x, group_reply reply);
  void end(group_reply reply);

  /// As `renew`, without an answer.
  void hear(const member_ref& x);

  /// Lets a member leave that has finished its drain.
  void release(const member_ref& x);

  /// The member's node asks for its jobs, so it still has the connection.
  void is_connected(const member_ref& x);

  /// A session has lost its connection. Unless it joins again, it leaves after
  /// `grace_ms`, or earlier if its lease ends.
  void leave_in(const member_ref& x, int64_t grace_ms);

  /// Returns why a lease has ended. The result is empty if that is not known,
  /// or if the member has a new lease.
  std::string_view end_of(std::string_view lease) const;

  /// Whether `end` was called.
  bool has_ended() const { return has_ended_; }

  /// Returns the answer for a member that is gone.
  group_answer farewell(const member_ref& x) const;

  /// Returns the stored kept call, or null if there is none.
  const std::shared_ptr<const call_body>& kept() const { return kept_; }
  /// Replaces the kept call, or removes it if `x` is null. `then` gets the new
  /// number.
  void keep(std::shared_ptr<const call_body> x, answer_to_group<uint64_t> then);
  /// Returns the number of the kept call that a member has applied, even if
  /// that is not stored yet.
  uint64_t kept_by(const std::string& id) const;
  /// Sets that number.
  void set_kept(const member_ref& x, uint64_t number);
  /// Snapshots show this text until the member applies the call or leaves.
  void set_kept_error(const member_ref& x, std::string text);

  void tick();

  /// Fails all waiting requests.
  void close(const failure& why);

private:
  struct watcher {
    uint64_t after = 0;
    int64_t until_ms = 0;
    group_reply reply;
  };

  /// One write. An id in `ids` without an entry in `members` has left.
  struct written {
    group_mark mark;
    std::vector<last_will> wills;
    uint64_t kept = 0;
    std::vector<roster_change> changes;
    std::set<std::string> ids;
    std::vector<group_member> members;
  };

  const group_member* find(const member_ref& x) const;
  void remove_earlier_runs(uint64_t node, const std::string& run);
  void extend(const group_member& x);
  void end_lease_at(const std::string& id, int64_t at_ms);
  const roster_change* leave_of(std::string_view lease) const;
  void remove(std::string id, const std::string& reason);
  void answer_member(member_ref x, group_reply reply);
  group_answer updates_after(std::optional<uint64_t> revision) const;
  void when_stored(answer_to_group<void> then);
  void write();
  written take_touched();
  void take_over(written what);
  void publish_will();

  group_world& world_;
  const std::string namespace_name_;
  roster wanted_;
  roster stored_;
  roster_rows rows_;
  std::shared_ptr<const call_body> wanted_kept_;
  std::shared_ptr<const call_body> kept_;
  deadline_set lease_ends_;                                  ///< By member id.
  std::unordered_map<std::string, std::string> kept_errors_; ///< The same.
  std::set<std::string> cut_off_; ///< Leases that `leave_in` has shortened.
  /// Ids of members that may have ended with their node before `load`.
  std::set<std::string> doubted_;
  /// Members whose answer waits for the disk. They cannot renew meanwhile.
  std::multiset<std::string> unanswered_;
  std::deque<roster_change> history_;
  std::vector<watcher> watchers_;
  std::vector<answer_to_group<void>> wait_for_this_; ///< The write under way.
  std::vector<answer_to_group<void>> wait_for_next_;
  size_t keeps_waiting_ = 0; ///< How many at its front come from `keep`.
  int64_t write_after_ms_ = 0;
  int64_t will_after_ms_ = 0;
  bool is_dirty_ = false;
  bool is_writing_ = false;
  bool is_publishing_ = false;
  bool has_ended_ = false;
};

} // namespace eventd::actors
