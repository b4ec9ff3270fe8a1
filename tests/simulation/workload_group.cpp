// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "actors/base/object/document.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class group_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    constexpr std::array modes{"shared", "by-key", "exclusive"};
    json::object spec{{"channel", reference("Channel", "jobs")}};
    spec["subscriber"].emplace_object()["ref"] = reference("Group", "workers");
    auto subscription
      = manifest("Subscription", "jobs",
                 {{"eventd.dev/mode", modes[cluster_.roll(modes.size())]}},
                 std::move(spec));
    apply(manifest("Group", "workers"), [this, subscription] {
      for (size_t i = 0; i < members_.size(); ++i)
        live(i);
      apply(manifest("Channel", "jobs"), [this, subscription] {
        apply(subscription, [this] { add_job(); });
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
    if (x.origin.fence != 0)
      check_fence(x.origin.fence, x.target.substr(url_prefix.size()));
    std::string id{x.event[0].id()};
    cluster_.after(cluster_.roll_ms(1, 100), [this, id, answer] {
      steps_ += open_jobs_.erase(id);
      delivery_outcome done;
      done.status = 200;
      answer(caf::make_message(done));
    });
  }

  std::string debt() const override {
    if (!open_jobs_.empty())
      return "nobody has done the job " + *open_jobs_.begin();
    return has_ended_ ? "" : "the group does not run";
  }

private:
  static constexpr std::string_view url_prefix = "http://workers.invalid/";
  static constexpr int64_t lease_ms = 1'500;

  /// What a member may assume. Its lease counts from the time of its request.
  struct belief {
    std::string lease;
    int64_t until_ms = 0;
    bool holds = false;
    size_t life = 0; ///< It has another id after it has left.
  };

  std::string id_of(size_t i) const {
    return 'w' + std::to_string(i) + '-' + std::to_string(members_[i].life);
  }

  void add_job() {
    has_ended_ = is_winding_down_;
    if (has_ended_)
      return;
    auto id = "job-" + std::to_string(++jobs_);
    open_jobs_.insert(id);
    publish("jobs", one_event(id, "", std::to_string(cluster_.roll(5))),
            [this] {
              cluster_.after(cluster_.roll_ms(10, 200), [this] { add_job(); });
            });
  }

  /// Mostly renews. Now and then it leaves, or is silent beyond its lease.
  void live(size_t i) {
    auto what = is_winding_down_ ? 2 : cluster_.roll(24);
    if (what == 0)
      return cluster_.after(2 * lease_ms, [this, i] { live(i); });
    group_member member;
    member.id = id_of(i);
    member.url = std::string{url_prefix} + member.id;
    member.meta = "{}";
    member.lease = "lease-" + std::to_string(++leases_);
    member.lease_ms = lease_ms;
    member.credit = 4;
    group_request x{"default/workers", group_verb::join{member}};
    if (what == 1) {
      x.verb = group_verb::leave{{member.id}, leave_reason::left};
      members_[i] = {"", 0, false, members_[i].life + 1};
    }
    auto asked_ms = cluster_.now_ms();
    cluster_.ask_group(cluster_.any_node(), x,
                       [this, i, asked_ms,
                        joins = what != 1](const result<group_answer>& answer) {
                         if (answer && joins)
                           take(i, *answer, asked_ms);
                         cluster_.after(answer ? cluster_.roll_ms(100, 500)
                                               : 50,
                                        [this, i] { live(i); });
                       });
  }

  void take(size_t i, const group_answer& x, int64_t asked_ms) {
    auto& me = members_[i];
    auto now = cluster_.now_ms();
    auto lease = x.members.empty() ? "" : x.members.front().lease;
    if (now < me.until_ms && lease != me.lease)
      cluster_.fail(id_of(i) + " was dropped within its lease");
    if (lease.empty())
      return;
    me = {lease, asked_ms + lease_ms, x.mark.holder == id_of(i), me.life};
    check_fence(x.mark.fence, x.mark.holder);
    auto holds = [now](const belief& b) { return b.holds && now < b.until_ms; };
    if (std::ranges::count_if(members_, holds) > 1)
      cluster_.fail(id_of(i) + " holds the group while another member does");
    for (const auto& [answered_ms, fence] : fences_)
      if (answered_ms < asked_ms && fence > x.mark.fence)
        cluster_.fail("the fence goes back");
    fences_.emplace_back(now, x.mark.fence);
  }

  void check_fence(uint64_t fence, const std::string& holder) {
    if (holders_.try_emplace(fence, holder).first->second != holder)
      cluster_.fail("two holders have the fence " + std::to_string(fence));
  }

  std::array<belief, 3> members_;
  std::map<uint64_t, std::string> holders_; ///< By fence.
  std::vector<std::pair<int64_t, uint64_t>> fences_;
  std::set<std::string> open_jobs_;
  size_t jobs_ = 0;
  size_t leases_ = 0;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_group_workload(full_cluster& cluster) {
  return std::make_unique<group_workload>(cluster);
}

} // namespace eventd::tests
