// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/typed_response_promise.hpp>

#include "actors/control/runner/report_reader.hpp"
#include "actors/control/runner/runner.hpp"
#include "actors/control/runner/subscription_reports.hpp"
#include "actors/control/runner/subscription_runs.hpp"

namespace eventd::actors {

/// A new leader starts this many subscriptions at a time. In between it opens
/// logs and answers requests, so no publish waits for thousands of them.
inline constexpr size_t subscription_starts_max = 64;

/// Returns what a Subscription has to do now, with its references looked up.
/// @errors why it cannot be read, although it was valid when it was stored
result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document);

/// Has SUPERVISOR run the subscriptions of the logs that this node leads. It
/// must come after `log_runner`, because a subscription needs a running log.
class subscription_runner : public runner {
public:
  explicit subscription_runner(controller_core& shared)
    : runner(shared, kind_role::subscription, lead_stage::current),
      reader(shared) {}

  void changed(const stored_object& x, const table_row& before) override;
  void rest(shard_id shard, answer_counter& pending) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;
  term_task<> admit(const resource_kind& kind, edit& planned) override;
  term_task<> admit_change(const resource_kind& kind,
                           const json::object& current, edit& planned) override;
  result<void> prepare(const resource_kind& kind,
                       json::object& document) override;
  placement where(const stored_object& x) const override;
  std::vector<std::string> awaited_uids(const std::string& key,
                                        shard_id shard) const override;
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;
  void poll(bool wants_all) override;
  void forget_reports() override;
  term_task<> tear_down(const table_row& row) override;

  using lookup_promise = caf::typed_response_promise<subscription_actor>;

  /// Answers with the SUBSCRIPTION "namespace/name", or a FORWARDER to it.
  /// @returns false, without answering, if the table has no such object
  bool lookup(const std::string& name, lookup_promise promise);

  /// Returns the key of the subscription with this name. If there is none, it
  /// returns the key that the first kind would give it.
  std::string key_of(const std::string& namespace_name,
                     const std::string& name) const;

  /// Sends a SUBSCRIPTION its spec again, which ends a pause that it began.
  void follow_again(const std::string& key);

  report_reader<subscription_status, atom::subs> reader;

private:
  term_task<log_offset> end_of(std::string log);
  struct sent_spec {
    uint64_t mark = 0; ///< A hash of the spec.
    shard_id shard;
  };

  void refresh(const std::string& key) override;
  std::vector<std::string> replays_of(const stored_object& x) const;
  void take_over(const table_row& row) override;
  void start_some();
  void start_if_due(const std::string& key);
  std::string why_not_started(const table_row& row) const;
  void find_actor(const stored_object& x, const std::string& name,
                  lookup_promise promise);
  void let_go(shard_id shard) override;
  term_task<> remove_cursor(channel_info partition, std::string uid);
  void unfollow(const stored_object& x);
  void take(const subscription_status& report);
  const log_part* log_of(const stored_object& x) const;
  std::vector<subscription_run> running_parts(const std::string& key,
                                              bool also_held) const;
  void send(const subscription_run& x, bool is_resolved);
  std::vector<std::string> sent_for(const std::string& uid) const;
  std::optional<subscription_status> last_report(const std::string& uid,
                                                 const log_part& log) const;

  std::map<std::string, sent_spec> sent_; ///< By uid.
  std::set<std::string> due_; ///< The keys of those that wait for their start.
  bool is_starting_ = false;  ///< `start_some` will be called again.
  subscription_reports reports_;
  /// The keys of Replays that are not in the table yet, by that of their owner.
  std::multimap<std::string, std::string> new_replays_;
};

} // namespace eventd::actors
