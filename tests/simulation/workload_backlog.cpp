// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "actors/base/object/document.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// Events have their offset as their id. Each seed has its own share of bad
/// ones, its own retries, and perhaps a retention that loses events.
class backlog_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    is_to_group_ = cluster_.roll(2) == 0;
    has_retry_ = cluster_.roll(2) == 0;
    is_by_key_ = cluster_.roll(3) == 0;
    json::object retention;
    if ((may_lose_ = cluster_.roll(2) == 0))
      retention["eventd.dev/retention-events"] = "60";
    apply(manifest("Channel", "tasks", std::move(retention)), [this] {
      apply(manifest("Group", "crew"), [this] {
        for (size_t i = 0; is_to_group_ && i < is_silent_.size(); ++i)
          live(i);
        set_paused(false, [this] {
          add_events();
          pause_at_times();
          look();
        });
      });
    });
  }

  void serve(size_t, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<atom::deliver, delivery_request>())
      return;
    const auto& x = what.get_as<delivery_request>(1);
    if (!x.target.starts_with(url_prefix))
      return;
    auto is_dead = is_silent_.at(x.target.back() - '0');
    auto offset = x.event.first_offset.value;
    cluster_.after(cluster_.roll_ms(1, 30), [this, offset, is_dead, answer] {
      delivery_outcome done;
      done.status = is_dead ? 0 : bad_.contains(offset) ? 500 : 200;
      if (done.status == 200)
        steps_ += open_.erase(offset);
      answer(caf::make_message(done));
    });
  }

  std::string debt() const override { return debt_; }

private:
  static constexpr std::string_view url_prefix = "http://crew.invalid/";
  static constexpr int64_t lease_ms = 1'500;

  void set_paused(bool is_paused, std::function<void()> then) {
    json::object spec{{"channel", reference("Channel", "tasks")}};
    if (is_to_group_)
      spec["subscriber"].emplace_object()["ref"] = reference("Group", "crew");
    else
      spec["subscriber"].emplace_object()["uri"]
        = std::string{url_prefix} + '0';
    if (has_retry_)
      spec["delivery"].emplace_object()["retry"] = 2;
    apply(
      manifest("Subscription", "tasks",
               {{"eventd.dev/paused", is_paused ? "true" : "false"},
                {"eventd.dev/ordering", is_by_key_ ? "by-key" : "unordered"},
                {"eventd.dev/start", "earliest"}},
               std::move(spec)),
      std::move(then));
  }

  void pause_at_times() {
    if (is_winding_down_)
      return;
    cluster_.after(cluster_.roll_ms(1'000, 6'000), [this] {
      set_paused(true, [this] {
        cluster_.after(cluster_.roll_ms(100, 3'000), [this] {
          set_paused(false, [this] { pause_at_times(); });
        });
      });
    });
  }

  /// Now and then a member dies, and comes back after its lease.
  void live(size_t i) {
    if ((is_silent_[i] = !is_winding_down_ && cluster_.roll(12) == 0))
      return cluster_.after(3 * lease_ms, [this, i] { live(i); });
    group_member member;
    member.id = std::to_string(i);
    member.url = std::string{url_prefix} + member.id;
    member.meta = "{}";
    member.lease = "crew-" + std::to_string(++leases_);
    member.lease_ms = lease_ms;
    member.credit = 4;
    cluster_.ask_group(
      cluster_.any_node(), {"default/crew", group_verb::join{member}},
      [this, i](const result<group_answer>& answer) {
        cluster_.after(answer ? 400 : 50, [this, i] { live(i); });
      });
  }

  /// Bad events come alone, and in runs that fill more than a window.
  void add_events() {
    if ((has_ended_ = is_winding_down_))
      return;
    auto is_run = cluster_.roll(12) == 0;
    auto count = is_run ? 40 : 1 + cluster_.roll(6);
    std::string records;
    for (auto offset = end_; offset < end_ + count; ++offset) {
      add_event(records, std::to_string(offset));
      open_.insert(offset);
      if (is_run || cluster_.roll(10) == 0)
        bad_.insert(offset);
    }
    publish("tasks", open_events(std::move(records), count), [this, count] {
      end_ += count;
      cluster_.after(cluster_.roll_ms(10, 300), [this] { add_events(); });
    });
  }

  void look() {
    object_query what{&subscription_kind, "default", "tasks", true, true};
    cluster_.find(
      cluster_.any_node(), what, [this](const result<object_list>& x) {
        if (!x || !x->statistics || x->statistics->subscriptions.empty())
          return cluster_.after(100, [this] { look(); });
        auto status = x->statistics->subscriptions.begin()->second;
        cluster_.inquire(
          cluster_.any_node(), "tasks",
          {inquiry_verb::list, 0, UINT64_MAX, inquiry_events_max},
          [this, status](const result<inquiry_answer>& failed) {
            if (failed && status.ready)
              judge(status, *failed);
            cluster_.after(300, [this] { look(); });
          });
      });
  }

  /// The status is a little older than the rest, which can only excuse it.
  void judge(const subscription_status& status, const inquiry_answer& failed) {
    auto open = open_;
    open.erase(open.lower_bound(status.end.value), open.end());
    for (const auto& x : failed.events)
      open.erase(x.offset);
    const auto& shown = status.oldest;
    auto passed
      = std::distance(open.begin(), open.lower_bound(status.low.value));
    // A crash can take a failure off the list again, until it is repeated.
    // So can retention, which a later status counts. Newer failures may then
    // have filled the list, but not below the lowest offset of this status.
    uint64_t listed = failed.total;
    if (may_lose_)
      listed = std::ranges::count_if(failed.events, [&](const auto& event) {
        return event.offset < status.low.value;
      });
    auto unlisted = status.failed - std::min(status.failed, listed);
    if (static_cast<uint64_t>(passed) > status.skipped + unlisted
        || open.size() > shown.pending + status.skipped + unlisted)
      cluster_.fail("of " + std::to_string(open.size())
                    + " events that are neither delivered nor failed, "
                    + std::to_string(shown.pending) + " wait and "
                    + std::to_string(status.skipped) + " are counted as lost");
    if (status.skipped > 0 && !may_lose_)
      cluster_.fail("events are lost although retention keeps them");
    if (shown.pending > 0 && shown.reason == wait_reason::none)
      cluster_.fail("events wait without a reason");
    debt_.clear();
    if (!has_ended_ || status.end.value < end_)
      debt_ = "the status does not know all events";
    else if (status.skipped == 0 && open.size() < shown.pending)
      debt_ = "finished events are shown as waiting";
    // What is below the lowest offset was found to be counted as lost.
    for (auto x = open.lower_bound(status.low.value); x != open.end(); ++x)
      if (!bad_.contains(*x))
        debt_ = "the sound event " + std::to_string(*x) + " still waits";
  }

  std::set<uint64_t> open_; ///< Published, and not delivered.
  std::set<uint64_t> bad_;
  std::array<bool, 2> is_silent_{};
  std::string debt_ = "the Subscription has no status";
  uint64_t end_ = 0;
  size_t leases_ = 0;
  bool is_to_group_ = false;
  bool has_retry_ = false;
  bool is_by_key_ = false;
  bool may_lose_ = false;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_backlog_workload(full_cluster& cluster) {
  return std::make_unique<backlog_workload>(cluster);
}

} // namespace eventd::tests
