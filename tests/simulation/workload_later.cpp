// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <map>

#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class later_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", channel, {{"eventd.dev/dedup-window", "PT0S"}}),
          [this] {
            publish_next();
            follow();
          });
  }

  std::string debt() const override {
    for (const auto& [id, x] : events_)
      if (x.open > 0 || x.entered < x.least || x.entered > x.most)
        return "the event " + id + " has entered " + std::to_string(x.entered)
               + " times, not " + std::to_string(x.least) + " to "
               + std::to_string(x.most);
    return waiting_ == 0 ? "" : "events still wait";
  }

private:
  static constexpr const char* channel = "later";

  /// A request without an answer may or may not have had its effect.
  struct fate {
    int open = 0; ///< Requests.
    int least = 0;
    int most = 0;
    int entered = 0;
    int64_t due_ms = 0;
    int64_t earliest_ms = 0; ///< In true time, which no node's clock changes.
  };

  static event_batch event_of(const std::string& id) {
    std::string records;
    add_event(records, id);
    return open_events(std::move(records), 1);
  }

  void ask(const std::string& id, event_batch events, schedule_request what,
           std::function<void(fate&, const result<schedule_answer>&)> then) {
    ++events_[id].open;
    cluster_.schedule(cluster_.any_node(), channel, std::move(events),
                      std::move(what),
                      [this, id, then](const result<schedule_answer>& x) {
                        cluster_.tell("the event " + id + ": "
                                      + (x ? "done" : x.error().detail));
                        --events_[id].open;
                        then(events_[id], x);
                      });
  }

  void publish_next() {
    if (is_winding_down_)
      return;
    cluster_.after(cluster_.roll_ms(1, 60), [this] { publish_next(); });
    auto id = std::to_string(events_.size());
    auto delay_ms = cluster_.roll_ms(1, 4'000);
    events_[id].earliest_ms = cluster_.now_ms() + delay_ms;
    ask(id, event_of(id), {schedule_verb::publish, {delay_ms, true}},
        [this, id, delay_ms](fate& own, const result<schedule_answer>& x) {
          own.most = 1;
          if (!x)
            return;
          ++steps_;
          own.least = 1;
          own.due_ms = x->due_ms;
          if (auto what = cluster_.roll(4); what < 2)
            cluster_.after(cluster_.roll_ms(0, delay_ms + 50),
                           [=, this] { what == 0 ? cancel(id) : repeat(id); });
          else if (what == 2)
            cluster_.after(cluster_.roll_ms(0, delay_ms + 50),
                           [=, this] { send_now(id); });
        });
  }

  void repeat(const std::string& id) {
    ask(id, event_of(id), {schedule_verb::publish, {1, true}},
        [this, id](fate& own, const result<schedule_answer>& x) {
          if (x && x->stored > 0 && x->due_ms <= own.due_ms)
            cluster_.fail("the event " + id + " waits twice");
          own.least += x && x->stored > 0 ? 1 : 0;
          own.most += !x || x->stored > 0 ? 1 : 0;
        });
  }

  /// Whatever the answer is, the event enters once.
  void send_now(const std::string& id) {
    std::string source{event_of(id)[0].source()};
    events_[id].due_ms = events_[id].earliest_ms = 0;
    ask(id, {}, {schedule_verb::send, {}, {}, 0, source, id},
        [](fate&, const result<schedule_answer>&) {});
  }

  void cancel(const std::string& id) {
    std::string source{event_of(id)[0].source()};
    ask(id, {}, {schedule_verb::cancel, {}, {}, 0, source, id},
        [](fate& own, const result<schedule_answer>& x) {
          if (!x || !x->events.empty())
            own.least = 0;
          if (x && !x->events.empty())
            own.most = 0;
        });
  }

  void follow() {
    auto again = [this] { cluster_.after(200, [this] { follow(); }); };
    auto count = [this, again](const result<schedule_answer>& x) {
      if (x && x->total < 1'000 && x->total != x->events.size())
        cluster_.fail("the total differs from the list");
      waiting_ = x ? x->total : 1;
      again();
    };
    cluster_.read(cluster_.any_node(), channel, next_,
                  [this, count](const result<read_result>& x) {
                    if (x)
                      note(*x);
                    cluster_.schedule(cluster_.any_node(), channel, {},
                                      {schedule_verb::list, {}, {}, 1'000},
                                      count);
                  });
  }

  void note(const read_result& read) {
    next_ = read.next;
    for (const auto& batch : read.batches)
      for (size_t i = 0; i < batch.size(); ++i) {
        std::string id{batch[i].id()};
        auto& own = events_[id];
        ++own.entered;
        if (static_cast<int64_t>(batch.stored_at.value) < own.due_ms
            || cluster_.now_ms() < own.earliest_ms)
          cluster_.fail("the event " + id + " has entered early");
      }
  }

  std::map<std::string, fate> events_;
  log_offset next_;
  uint64_t waiting_ = 1;
};

} // namespace

std::unique_ptr<workload> make_later_workload(full_cluster& cluster) {
  return std::make_unique<later_workload>(cluster);
}

} // namespace eventd::tests
