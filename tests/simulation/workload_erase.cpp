// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <set>

#include "actors/channel/reader/read_index.hpp"
#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "tests/fixtures/index_damage.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// The subscriber refuses some events, which it retries until they are erased.
class erase_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    cluster_.starts_menders = true;
    for (size_t node = 0; node < cluster_.size(); ++node)
      if (cluster_.is_alive(node)) {
        cluster_.crash(node);
        cluster_.start(node);
      }
    apply(
      manifest("Channel", channel, {{"eventd.dev/retention-events", "400"}}),
      [this] { subscribe(); });
  }

  void serve(size_t, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<atom::deliver, delivery_request>())
      return;
    const auto& request = what.get_as<delivery_request>(1);
    if (request.target != subscriber)
      return;
    auto at = request.event.first_offset;
    check_event(at, request.event[0], forgotten_erases_);
    delivered_.insert(at);
    delivery_outcome outcome;
    outcome.status = 200;
    if (at.value % 11 == 0) {
      outcome.status = 503;
      doomed_.insert(at);
    }
    answer(caf::make_message(outcome));
  }

  std::string debt() const override {
    if (!std::ranges::all_of(doomed_, [this](auto at) { return is_gone(at); })
        || forgotten_erases_ < steps_)
      return "an erase gets no answer";
    for (auto at = earliest_; at < end_; ++at)
      if (!delivered_.contains(at) && !doomed_.contains(at))
        return "offset " + std::to_string(at.value) + " is not delivered";
    if (ended_readers_ < cluster_.size())
      return "a node cannot read its copy";
    for (size_t node = 0; node < cluster_.size(); ++node)
      if (!cluster_.is_alive(node) || has_erased_bytes(node))
        return "node " + std::to_string(node + 1) + " has erased bytes";
    return {};
  }

private:
  static constexpr const char* channel = "erased";
  static constexpr const char* subscriber = "http://picky.invalid/";

  static std::string data_of(std::string_view id) {
    return "<private " + std::string{id} + '>';
  }

  bool is_gone(log_offset at) const { return erased_by_.contains(at); }

  void subscribe() {
    boost::json::object spec{{"channel", reference("Channel", channel)}};
    spec["subscriber"] = boost::json::object{{"uri", subscriber}};
    apply(manifest("Subscription", "picky", {}, std::move(spec)), [this] {
      for (size_t node = 0; node < cluster_.size(); ++node) {
        write(node);
        open(node);
      }
      erase();
      disturb();
    });
  }

  void write(size_t node) {
    if (is_winding_down_)
      return;
    std::string records;
    auto first_id = events_;
    auto count = 1 + cluster_.roll(5);
    for (; events_ < first_id + count; ++events_)
      add_event(records, std::to_string(events_),
                data_of(std::to_string(events_)));
    cluster_.append(
      node, channel, open_events(records, static_cast<uint32_t>(count)),
      [=, this](const result<append_result>& answer) {
        for (uint64_t i = 0; answer && i < count; ++i)
          note_event(answer->first + i, std::to_string(first_id + i));
      });
    cluster_.after(cluster_.roll_ms(10, 150), [this, node] { write(node); });
  }

  void note_event(log_offset at, std::string_view id) {
    end_ = std::max(end_, at + 1);
    if (ids_.try_emplace(at, id).first->second != id)
      cluster_.fail("two events have the offset " + std::to_string(at.value));
  }

  // -- erasing

  /// Takes the steps of the gateway, and repeats what has failed.
  void erase() {
    if (!is_winding_down_ && earliest_ < end_) {
      auto first = earliest_ + cluster_.roll(end_ - earliest_);
      auto end = std::min(first + 1 + cluster_.roll(8), end_);
      for (; first < end; ++first)
        doomed_.insert(first);
    }
    erase_request request{info_.epoch};
    for (auto at : doomed_)
      if (!is_gone(at))
        request.offsets.push_back(at.value);
    if (request.offsets.empty())
      return tell_subscription();
    cluster_.erase(cluster_.any_node(), channel, request,
                   [this, request](const result<erase_answer>& answer) {
                     if (answer) {
                       ++steps_;
                       for (auto offset : request.offsets)
                         erased_by_[log_offset{offset}] = steps_;
                     }
                     tell_subscription();
                   });
  }

  void tell_subscription() {
    cluster_.inquire(
      cluster_.any_node(), "picky", {inquiry_verb::forget_erased},
      [this](const result<inquiry_answer>& answer) {
        forgotten_erases_ = answer ? steps_ : forgotten_erases_;
        cluster_.after(cluster_.roll_ms(20, 300), [this] { erase(); });
      });
  }

  void disturb() {
    cluster_.after(cluster_.roll_ms(100, 700), [this] { disturb(); });
    auto node = cluster_.any_node();
    // Other entries move the Raft start beyond the last events.
    if (is_winding_down_)
      for (size_t i = 0; i < 4; ++i)
        cluster_.erase(node, channel, {info_.epoch}, [](const auto&) {});
    if (!cluster_.is_alive(node))
      return;
    if (is_winding_down_ || cluster_.roll(3) == 0)
      cluster_.node(node).compact(info_.shard);
    else if (cluster_.roll(2) == 0)
      damage_index(cluster_.node(node).index_folder(), cluster_.roll(1 << 30));
    else if (earliest_ < end_)
      damage_entry(node, earliest_ + cluster_.roll(end_ - earliest_));
  }

  /// Each entry is damaged once at most, and only if two other nodes have it.
  /// So an intact copy is left even if one of them loses its disk.
  void damage_entry(size_t node, log_offset at) {
    auto& victim = cluster_.node(node);
    auto row = victim.stored().get(storage::idx_family,
                                   storage::idx_key(info_.id, at));
    if (!row || !*row)
      return;
    auto index = storage::decode_idx_row(**row)->index;
    size_t copies = 0;
    for (size_t i = 0; i < cluster_.size(); ++i)
      if (cluster_.is_alive(i)
          && index < cluster_.node(i).log_of(info_.shard.value).start)
        ++copies;
    if (copies >= 3 && index < victim.log_of(info_.shard.value).start
        && damaged_.insert(index).second)
      victim.damage_entry(info_.shard, index);
  }

  bool has_erased_bytes(size_t node) const {
    std::string log;
    auto walk
      = cluster_.node(node).stored().walk(storage::log_family(info_.shard));
    for (walk.seek(""); walk.valid(); walk.next())
      log += walk.value();
    return std::ranges::any_of(ids_, [&](const auto& known) {
      return is_gone(known.first)
             && log.find(data_of(known.second)) != log.npos;
    });
  }

  // -- reading

  /// In the end, each node reads all of its copy.
  void open(size_t node) {
    if (has_read_all_[node]) {
      ++ended_readers_;
      return;
    }
    cluster_.after(cluster_.roll_ms(30, 300), [this, node] { open(node); });
    cluster_.status(
      node, channel,
      [this, node, erases = steps_](const result<channel_status>& status) {
        if (!status)
          return;
        info_ = status->info;
        earliest_ = std::max(earliest_, status->earliest);
        end_ = std::max(end_, status->end);
        auto skipped = is_winding_down_
                         ? 0
                         : cluster_.roll(status->end - status->earliest + 1);
        read({node, {*status, cluster_.now_ms()}, erases, is_winding_down_},
             status->earliest + skipped);
      });
  }

  struct reading {
    size_t node;
    read_index index;
    size_t erases; ///< Those that had returned when it began.
    bool is_final;
  };

  void read(const reading& one, log_offset from) {
    auto request
      = one.index.local_request({from, 40, 1 << 20}, cluster_.now_ms());
    if (!request) {
      if (one.is_final && from >= end_)
        has_read_all_[one.node] = true;
      return;
    }
    cluster_.read_copy(
      one.node, *request, [=, this](const result<read_result>& page) {
        if (page && page->next > from) {
          check_page(*page, from, one.erases);
          return read(one, page->next);
        }
        cluster_.read(one.node, channel, from,
                      [=, this](const result<read_result>& leaders) {
                        if (leaders)
                          check_page(*leaders, from, one.erases);
                      });
      });
  }

  void check_page(const read_result& page, log_offset next, size_t erases) {
    auto skip_to = [&](log_offset end) {
      for (; next < end; ++next)
        if (!doomed_.contains(next))
          cluster_.fail("a read skips offset " + std::to_string(next.value));
    };
    for (const auto& batch : page.batches) {
      skip_to(batch.first_offset);
      for (size_t i = 0; i < batch.size(); ++i)
        check_event(std::exchange(next, next + 1), batch[i], erases);
    }
    skip_to(page.next);
  }

  void check_event(log_offset at, const event_view& event, size_t erases) {
    note_event(at, event.id());
    if (event.data() != data_of(event.id()))
      cluster_.fail("offset " + std::to_string(at.value) + " has changed");
    if (is_gone(at) && erased_by_[at] <= erases)
      cluster_.fail("the erased offset " + std::to_string(at.value)
                    + " is served");
  }

  channel_info info_;
  log_offset earliest_;
  log_offset end_;
  uint64_t events_ = 0;
  std::map<log_offset, std::string> ids_; ///< Acknowledged or read.
  std::set<log_offset> doomed_;           ///< They may be erased by now.
  /// The number of the erase that has returned for each. `steps_` is the last.
  std::map<log_offset, size_t> erased_by_;
  size_t forgotten_erases_ = 0; ///< Those that the Subscription has confirmed.
  std::set<log_offset> delivered_;
  std::set<raft_index> damaged_;
  std::map<size_t, bool> has_read_all_; ///< By node.
  size_t ended_readers_ = 0;
};

} // namespace

std::unique_ptr<workload> make_erase_workload(full_cluster& cluster) {
  return std::make_unique<erase_workload>(cluster);
}

} // namespace eventd::tests
