// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/history.hpp"

#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/queue_view.hpp"

namespace eventd::runtime {

using actors::namespace_traffic;

namespace {

constexpr int64_t history_interval_ms = limits::history_interval_s * 1'000;

/// All nodes measure at the same moment. Their reports arrive within this time.
constexpr int64_t peer_traffic_wait_ms = 2'500;

constexpr uint64_t history_ask_timeout_s = 2;

/// A queue without messages or traffic is asked once in this many intervals.
constexpr uint64_t idle_queue_intervals = 6;

void add_traffic(namespace_traffic& sum, const namespace_traffic& part) {
  sum.published += part.published;
  sum.delivered += part.delivered;
  sum.failures += part.failures;
  sum.lag += part.lag;
}

class history_recorder {
public:
  history_recorder(bus& on, node_history& history,
                   std::function<int64_t()> wall_ms)
    : on_(on), history_(history), wall_ms_(std::move(wall_ms)) {}

  task<> run() {
    auto measured_ms = on_.now_ms();
    for (;; ++round_) {
      // The small margin keeps an early timer from measuring twice.
      co_await sleep_ms(history_interval_ms + 50
                        - wall_ms_() % history_interval_ms);
      if (on_.shared().draining)
        co_return;
      history_sample sample{wall_ms_() / 1'000, {}};
      // Otherwise the next interval would count all earlier events again.
      if (!co_await measure_logs())
        continue;
      co_await measure_queues();
      auto now_ms = on_.now_ms();
      sample.traffic
        = meter_.finish(now_ms - std::exchange(measured_ms, now_ms));
      history_.set_own(sample.traffic);
      if (wiring_.map) {
        co_await sleep_ms(peer_traffic_wait_ms);
        add_peers(sample);
      }
      sample.free_bytes = wiring_.free_bytes();
      history_.add(std::move(sample));
    }
  }

private:
  template <class Handle, class... Ts>
  auto ask(const Handle& whom, Ts... args) {
    return on_.asks().ask_within(history_ask_timeout_s, whom, args...);
  }

  task<bool> measure_logs() {
    auto logs = co_await ask(wiring_.supervisor, actors::atom::chans_v);
    auto readers = co_await ask(wiring_.supervisor, actors::atom::subs_v);
    if (!logs || !readers)
      co_return false;
    ends_.clear();
    for (const auto& log : *logs) {
      auto key = log.info.namespace_name + '/' + log.info.name;
      if (log.end.value > 0)
        ends_[key] = log.end.value;
      // A queue's exchange has counted its messages.
      if (log.published > 0 && !log.info.name.starts_with("queues/"))
        meter_.add(key, {log.info.namespace_name, log.published});
    }
    auto known = std::exchange(replays_, {});
    for (const auto& reader : *readers) {
      auto end = std::max(reader.end.value, reader.low.value);
      auto delivered = reader.delivered;
      if (reader.name.starts_with("replays/")) {
        // Its counter is stored, so it may have grown before a restart.
        auto first = known.try_emplace(reader.uid, delivered).first->second;
        delivered -= std::min(delivered, replays_[reader.uid] = first);
      } else {
        // A paused subscription does not report that its log has grown.
        end
          = std::max(end, ends_[reader.namespace_name + '/' + reader.channel]);
      }
      meter_.add(reader.uid, {reader.namespace_name, 0, delivered,
                              reader.attempts_failed, end - reader.low.value});
    }
    co_return true;
  }

  task<> measure_queues() {
    auto known = std::exchange(queues_, {});
    const auto& view = *wiring_.queue_view;
    for (size_t i = 0; const auto& queue : view.local_queues()) {
      if (!view.is_local(queue) || on_.shared().draining)
        continue;
      auto last = known.find(queue.uid);
      auto own = last == known.end() ? queue_counters{} : last->second;
      auto end = ends_[queue.log_key];
      if (!own.is_idle || end != own.end
          || ++i % idle_queue_intervals == round_ % idle_queue_intervals)
        if (auto report
            = co_await view.report_of(on_, queue, history_ask_timeout_s))
          own
            = {report->delivered, report->ready,
               report->ready == 0 && report->idle_ms > 2 * history_interval_ms,
               end};
      meter_.add(queue.uid,
                 {queue.namespace_name, 0, own.delivered, 0, own.ready});
      queues_[queue.uid] = own;
    }
  }

  void add_peers(history_sample& sample) const {
    auto fitness = wiring_.map->fitness();
    if (!fitness)
      return;
    for (const auto& node : fitness->nodes)
      sample.nodes
        += node.member && node.connected && node.node != fitness->self ? 1 : 0;
    for (const auto& [node, report] : fitness->reports)
      if (node != fitness->self)
        std::ranges::copy(report.usage.traffic,
                          std::back_inserter(sample.traffic));
  }

  struct queue_counters {
    uint64_t delivered = 0;
    uint64_t ready = 0;
    bool is_idle = false;
    uint64_t end = 0; ///< Of its log.
  };

  bus& on_;
  node_history& history_;
  std::function<int64_t()> wall_ms_;
  const bus_wiring& wiring_ = on_.shared().wiring;
  traffic_meter meter_;
  std::unordered_map<std::string, queue_counters> queues_; ///< By uid.
  std::unordered_map<std::string, uint64_t> ends_; ///< By the key of a log.
  /// The delivery count of each replay when this node first saw it.
  std::unordered_map<std::string, uint64_t> replays_;
  uint64_t round_ = 0;
};

} // namespace

void traffic_meter::add(const std::string& actor,
                        const namespace_traffic& counters) {
  // A counter that has fallen far belongs to an actor that has started again.
  // A queue only takes back the deliveries that no consumer has seen.
  auto growth = [](uint64_t before, uint64_t now) {
    return now < before / 2 ? now : now - std::min(now, before);
  };
  auto& last = actors_[actor];
  add_traffic(sums_[counters.name], {{},
                                     growth(last.published, counters.published),
                                     growth(last.delivered, counters.delivered),
                                     growth(last.failures, counters.failures),
                                     counters.lag});
  last = {counters.published, counters.delivered, counters.failures, interval_};
}

traffic_list traffic_meter::finish(int64_t interval_ms) {
  std::erase_if(actors_, [this](const auto& actor) {
    return actor.second.interval != interval_;
  });
  ++interval_;
  auto weight = [](const namespace_traffic& x) {
    return x.published + x.delivered + x.failures + x.lag;
  };
  traffic_list all;
  for (auto& [name, sum] : std::exchange(sums_, {})) {
    sum.name = name;
    for (auto* count : {&sum.published, &sum.delivered, &sum.failures})
      *count = *count * 1'000'000
               / static_cast<uint64_t>(std::max<int64_t>(interval_ms, 1));
    if (weight(sum) > 0)
      all.push_back(std::move(sum));
  }
  if (all.size() <= limits::history_namespaces_max)
    return all;
  std::ranges::sort(all, std::greater{}, weight);
  namespace_traffic rest;
  for (; all.size() > limits::history_namespaces_max; all.pop_back())
    add_traffic(rest, all.back());
  all.push_back(rest);
  return all;
}

void node_history::add(history_sample sample) {
  std::lock_guard guard{mutex_};
  // The clock may have been set back.
  while (!samples_.empty() && samples_.back().time_s >= sample.time_s)
    samples_.pop_back();
  samples_.push_back(std::move(sample));
  if (samples_.size() > limits::history_samples_max)
    samples_.pop_front();
}

std::vector<history_sample>
node_history::samples(std::string_view space) const {
  std::lock_guard guard{mutex_};
  std::vector<history_sample> found;
  for (const auto& sample : samples_) {
    namespace_traffic sum;
    for (const auto& part : sample.traffic)
      if (space.empty() || part.name == space)
        add_traffic(sum, part);
    found.push_back({sample.time_s, {sum}, sample.free_bytes, sample.nodes});
  }
  return found;
}

void node_history::set_own(traffic_list traffic) {
  std::lock_guard guard{mutex_};
  own_ = std::move(traffic);
}

traffic_list node_history::own() const {
  std::lock_guard guard{mutex_};
  return own_;
}

task<> record_history(bus& on, std::shared_ptr<node_history> history,
                      std::function<int64_t()> wall_ms) {
  history_recorder recorder{on, *history, std::move(wall_ms)};
  co_await recorder.run();
}

} // namespace eventd::runtime
