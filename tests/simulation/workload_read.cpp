// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include "actors/channel/reader/read_index.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// Each node has a publisher that does not wait for answers, so a leader that
/// is cut off stores entries that are never committed. Each node also has a
/// reader, which takes the steps of `bus::read`.
class read_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(
      manifest("Channel", channel, {{"eventd.dev/retention-events", "200"}}),
      [this] {
        for (size_t node = 0; node < cluster_.size(); ++node) {
          write(node);
          open(node);
        }
      });
  }

  std::string debt() const override {
    return ended_readers_ == cluster_.size() ? ""
                                             : "a node cannot read its copy";
  }

private:
  static constexpr const char* channel = "replayed";

  void write(size_t node) {
    if (is_winding_down_)
      return;
    auto id = std::to_string(++events_);
    cluster_.append(node, channel, one_event(id),
                    [this, id](const result<append_result>& answer) {
                      if (answer)
                        note_event(answer->first, id);
                    });
    cluster_.after(cluster_.roll_ms(10, 150), [this, node] { write(node); });
  }

  void note_event(log_offset at, std::string_view id) {
    end_ = std::max(end_, at + 1);
    if (ids_.try_emplace(at, id).first->second != id)
      cluster_.fail("two events have the offset " + std::to_string(at.value));
  }

  /// Begins reads all the time, also while earlier ones get no answer.
  void open(size_t node) {
    if (is_winding_down_ && next_[node] >= end_) {
      ++ended_readers_;
      return;
    }
    cluster_.after(cluster_.roll_ms(1, 20), [this, node] { open(node); });
    cluster_.status(node, channel,
                    [this, node, earliest = earliest_,
                     end = end_](const result<channel_status>& status) {
                      if (!status)
                        return;
                      if (status->end < end || status->earliest < earliest)
                        cluster_.fail("a read begins with an outdated range");
                      earliest_ = std::max(earliest_, status->earliest);
                      next_[node] = std::max(next_[node], status->earliest);
                      read(node, {*status, cluster_.now_ms()}, next_[node]);
                    });
  }

  void read(size_t node, const read_index& index, log_offset from) {
    auto request = index.local_request({from, 5, 1'000}, cluster_.now_ms());
    if (!request)
      return;
    cluster_.read_copy(
      node, *request,
      [this, node, index, from](const result<read_result>& page) {
        if (!page && page.error() == ec::corrupt_record)
          cluster_.fail("a copy that lags seems damaged: "
                        + page.error().detail);
        if (!page || page->batches.empty())
          return cluster_.read(
            node, channel, from,
            [this, from](const result<read_result>& leaders) {
              if (leaders)
                check(*leaders, from);
            });
        check(*page, from);
        ++steps_;
        next_[node] = std::max(next_[node], page->next);
        read(node, index, page->next);
      });
  }

  void check(const read_result& page, log_offset next) {
    for (const auto& batch : page.batches) {
      if (batch.first_offset != next)
        cluster_.fail("a read skips the offset " + std::to_string(next.value));
      for (size_t i = 0; i < batch.size(); ++i)
        note_event(next + i, batch[i].id());
      next = batch.end_offset();
    }
  }

  std::map<log_offset, std::string> ids_; ///< Acknowledged or read.
  log_offset earliest_;
  log_offset end_;
  /// The first offset that each node has not read from its own copy.
  std::vector<log_offset> next_{cluster_.size()};
  size_t events_ = 0;
  size_t ended_readers_ = 0;
};

} // namespace

std::unique_ptr<workload> make_read_workload(full_cluster& cluster) {
  return std::make_unique<read_workload>(cluster);
}

} // namespace eventd::tests
