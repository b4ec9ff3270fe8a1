// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <map>

#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class archive_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    for (size_t i = 0; i < full_shards; ++i)
      apply(manifest("Channel", channel(i)), [this, i] {
        write(i);
        if (i == 0 && cluster_.bytes_per_ms() > 0)
          write_bulk();
      });
  }

  std::string debt() const override {
    for (const auto& events : unread_)
      if (!events.empty())
        return "the acknowledged event " + events.begin()->second
               + " is missing";
    return open_ == 0 ? "" : "an event is never acknowledged";
  }

private:
  static std::string channel(size_t i) {
    return "archive-" + std::to_string(i);
  }

  void write(size_t i) {
    if (is_winding_down_)
      return read(i);
    send(i, 0, [this, i] {
      cluster_.after(cluster_.roll_ms(20, 300), [this, i] { write(i); });
    });
  }

  /// An event may occupy a link for longer than an election timeout.
  void write_bulk() {
    if (is_winding_down_)
      return;
    auto bytes = cluster_.bytes_per_ms() * cluster_.roll_ms(300, 1'300);
    send(cluster_.roll(full_shards), static_cast<size_t>(bytes), [this] {
      cluster_.after(cluster_.roll_ms(1, 3'000), [this] { write_bulk(); });
    });
  }

  void send(size_t i, size_t bytes, const std::function<void()>& then) {
    ++open_;
    retry(i, one_event(std::to_string(++events_), std::string(bytes, 'x')),
          then);
  }

  void retry(size_t i, const event_batch& event,
             const std::function<void()>& then) {
    cluster_.append(
      cluster_.any_node(), channel(i), event,
      [=, this](const result<append_result>& answer) {
        if (!answer)
          return cluster_.after(100, [=, this] { retry(i, event, then); });
        --open_;
        ++steps_;
        if (!unread_[i].emplace(answer->first, event[0].id()).second)
          cluster_.fail("two events of " + channel(i) + " have one offset");
        then();
      });
  }

  void read(size_t i) {
    auto again = [this, i] { cluster_.after(200, [this, i] { read(i); }); };
    if (unread_[i].empty())
      return again();
    cluster_.read(cluster_.any_node(), channel(i), unread_[i].begin()->first,
                  [this, i, again](const result<read_result>& page) {
                    if (page)
                      for (const auto& batch : page->batches)
                        check(i, batch);
                    again();
                  });
  }

  void check(size_t i, const event_batch& batch) {
    for (size_t j = 0; j < batch.size(); ++j)
      if (auto known = unread_[i].extract(batch.first_offset + j);
          known && known.mapped() != batch[j].id())
        cluster_.fail("the acknowledged event " + known.mapped()
                      + " was replaced");
  }

  /// The ids of acknowledged events, by channel and offset.
  std::array<std::map<log_offset, std::string>, full_shards> unread_;
  size_t events_ = 0;
  size_t open_ = 0;
};

} // namespace

std::unique_ptr<workload> make_archive_workload(full_cluster& cluster) {
  return std::make_unique<archive_workload>(cluster);
}

} // namespace eventd::tests
