// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <map>

#include "actors/channel/conflict_search.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class condition_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", channel, {{"eventd.dev/dedup-window", "PT0S"}}),
          [this] {
            for (int writer = 0; writer < 5; ++writer)
              read_position();
            write_plain();
          });
  }

  std::string debt() const override {
    return is_checked_ ? "" : "a conditional append never gets its outcome";
  }

private:
  static constexpr const char* channel = "accounts";

  struct request {
    event_batch events;
    append_condition condition;
    std::optional<log_offset> stored_at = {};
    std::optional<log_offset> conflict_at = {};
  };

  struct logged_event {
    std::string id;
    std::string subject;
    std::string type;
  };

  std::string any(const char* prefix, uint64_t values) {
    return prefix + std::to_string(cluster_.roll(values));
  }

  void add_any_event(std::string& records, const char* prefix) {
    add_event_about(records, prefix + std::to_string(events_++), any("t", 6),
                    cluster_.roll(20) == 0 ? "" : any("s", 8));
  }

  void write_plain() {
    if (is_winding_down_)
      return read_log();
    std::string records;
    add_any_event(records, "plain");
    cluster_.append(cluster_.any_node(), channel, open_events(records, 1),
                    [](const result<append_result>&) {});
    cluster_.after(cluster_.roll_ms(10, 300), [this] { write_plain(); });
  }

  void read_position() {
    if (is_winding_down_)
      return;
    cluster_.status(cluster_.any_node(), channel,
                    [this](result<channel_status> status) {
                      cluster_.after(cluster_.roll_ms(1, 30), [this, status] {
                        status ? write(*status) : read_position();
                      });
                    });
  }

  /// Sends one request, or several that the gateway has joined.
  void write(const channel_status& seen) {
    if (is_winding_down_)
      return;
    std::vector<size_t> joined;
    for (auto count = 1 + cluster_.roll(3); count > 0; --count) {
      append_condition condition{seen.info.epoch, seen.end};
      if (cluster_.roll(10) == 0)
        condition.from = log_offset{cluster_.roll(seen.end.value + 1)};
      if (auto kind = cluster_.roll(4); kind == 0) {
        condition.filter = "type = '" + any("t", 8) + "'";
      } else if (kind == 1) {
        condition.subjects = {any("s", 8)};
        condition.filter = "subject = '" + condition.subjects.front() + "'";
      }
      condition.events = 1 + static_cast<uint32_t>(cluster_.roll(2));
      std::string records;
      for (uint32_t i = 0; i < condition.events; ++i)
        add_any_event(records, "e");
      joined.push_back(requests_.size());
      requests_.push_back({open_events(records, condition.events), condition});
      ++open_;
    }
    send(joined, [this] { read_position(); });
  }

  void send(const std::vector<size_t>& joined, std::function<void()> then) {
    std::string records;
    append_conditions conditions;
    uint32_t count = 0;
    for (auto i : joined) {
      records += requests_[i].events.records();
      count += requests_[i].condition.events;
      conditions.requests.push_back(requests_[i].condition);
    }
    cluster_.append_if(
      cluster_.any_node(), channel, open_events(records, count), conditions,
      [=, this](const result<std::vector<append_result>>& answer) {
        if (!answer && is_retryable(answer.error()))
          return cluster_.after(40, [=, this] { send(joined, then); });
        for (size_t k = 0; k < joined.size(); ++k)
          if (answer && is_undecided(answer->at(k)))
            send({joined[k]}, [] {});
          else
            settle(requests_[joined[k]], answer, k);
        then();
      });
  }

  void settle(request& own, const result<std::vector<append_result>>& answer,
              size_t k) {
    --open_;
    if (answer)
      own.stored_at = answer->at(k).first;
    else if (answer.error() == ec::condition_failed)
      own.conflict_at = log_offset{answer.error().offset.value()};
    else
      cluster_.fail("a conditional append fails: " + answer.error().detail);
    steps_ += answer ? 1 : 0;
  }

  void read_log() {
    auto again = [this] { cluster_.after(100, [this] { read_log(); }); };
    if (open_ > 0)
      return again();
    cluster_.read(cluster_.any_node(), channel, log_offset{log_.size()},
                  [this, again](const result<read_result>& page) {
                    if (page && page->batches.empty())
                      return check_history();
                    if (page)
                      for (const auto& batch : page->batches)
                        take(batch);
                    again();
                  });
  }

  void take(const event_batch& batch) {
    for (size_t i = 0; i < batch.size(); ++i) {
      std::string id{batch[i].id()};
      if (!offsets_.emplace(id, log_offset{log_.size()}).second)
        cluster_.fail("the event " + id + " is stored twice");
      log_.push_back(
        {id, std::string{subject_of(batch[i])}, std::string{batch[i].type()}});
    }
  }

  static bool matches(const request& own, const logged_event& other) {
    if (const auto& filter = own.condition.filter; !filter.empty())
      return filter == "type = '" + other.type + "'"
             || filter == "subject = '" + other.subject + "'";
    for (size_t i = 0; i < own.events.size(); ++i)
      if (auto subject = subject_of(own.events[i]);
          subject.empty() || subject == other.subject)
        return true;
    return false;
  }

  void check_history() {
    is_checked_ = true;
    for (const auto& own : requests_) {
      std::string name{own.events[0].id()};
      for (size_t i = 0; i < own.events.size(); ++i) {
        auto found = offsets_.find(std::string{own.events[i].id()});
        if (found == offsets_.end()
              ? own.stored_at.has_value()
              : !own.stored_at || found->second != *own.stored_at + i)
          cluster_.fail("the log contradicts the answer to " + name);
      }
      auto first = own.condition.from.value;
      while (first < log_.size() && !matches(own, log_[first]))
        ++first;
      if (own.stored_at && first < own.stored_at->value)
        cluster_.fail(name + " was accepted after " + log_[first].id);
      if (own.conflict_at
          && (first == log_.size() || own.conflict_at->value != first))
        cluster_.fail(name + " was not refused for its first conflict");
    }
  }

  std::vector<request> requests_;
  std::vector<logged_event> log_;
  std::map<std::string, log_offset> offsets_;
  uint64_t events_ = 0;
  size_t open_ = 0;
  bool is_checked_ = false;
};

} // namespace

std::unique_ptr<workload> make_condition_workload(full_cluster& cluster) {
  return std::make_unique<condition_workload>(cluster);
}

} // namespace eventd::tests
