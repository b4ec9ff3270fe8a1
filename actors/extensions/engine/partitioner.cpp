// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/partitioner.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "actors/base/errors/error.hpp"
#include "actors/base/host/driver_call.hpp"
#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/extensions/engine/sealed_check.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// A request to an actor that has ended gets its exit reason.
failure failure_of_partition(const caf::error& error) {
  auto why = from_caf(error);
  if (error.category() == caf::atom("exit") || why == ec::actor_died
      || why == ec::epoch_mismatch)
    return {ec::not_ready, "the partition is restarting"};
  return why;
}

/// Says which error a request gets whose events have several. It is highest if
/// repeating the request cannot help.
int weight_of(ec code) {
  return is_refusal(code) ? 2 : code == ec::timeout ? 1 : 0;
}

class partitioner final : public driver_caller {
public:
  partitioner(caf::actor_config& config, partitioner_wiring wiring)
    : driver_caller(config), wiring_(std::move(wiring)) {}

  const char* name() const override { return "eventd.partitioner"; }

  caf::behavior make_behavior() override {
    return {
      [this](atom::append, event_batch& x) { append(std::move(x), {}); },
      [this](atom::append, joined_append& x) {
        append(std::move(x.events), std::move(x.sizes));
      },
      [this](atom::deliver, const std::string&, event_batch& x) {
        append(std::move(x), {});
      },
      [this](atom::read, const read_request& x) { pass(atom::read_v, x); },
      [this](atom::await, const await_request& x) { pass(atom::await_v, x); },
      [this](atom::locate, log_time x) { pass(atom::locate_v, x); },
      [this](atom::status) { status(); },
      [this](atom::erase, const erase_request& x) { erase(atom::erase_v, x); },
      [this](atom::erased, const kept_events& x) { erase(atom::erased_v, x); },
      [this](atom::check) { probe(); },
      [this](atom::schedule, event_batch& events, schedule_request& x) {
        pass_to_schedule(std::move(events), std::move(x));
      },
      [this](atom::claim, const std::string&, uint64_t) { refuse_claim(); },
      [](atom::append_if, const event_batch&, const append_conditions&) {
        return to_caf(
          failure{ec::invalid_request,
                  "the channel is in an engine, which cannot check "
                  "a condition; use a channel in eventd's own log"});
      },
      [this](atom::retry) {
        for (auto& x : std::exchange(waiting_, {}))
          send_part(std::move(x));
      },
      [this](atom::dedup, event_batch& x) { find_sealed(std::move(x)); },
      [this](atom::moved) { sealed_.ask(); },
    };
  }

private:
  /// One message with events.
  struct job {
    caf::response_promise answer;
    event_batch events;
    std::vector<uint32_t> sizes; ///< Of the requests, if they were joined.
    append_report report;
    size_t open = 0; ///< Parts without an outcome.
    int64_t end_ms = 0;
  };

  /// The events of a job that go to one partition.
  struct part {
    std::shared_ptr<job> whole;
    uint32_t partition = 0;
    std::vector<uint32_t> indexes;
  };

  template <class... Ts>
  void pass(Ts... xs) {
    auto answer = make_response_promise();
    const auto& all = wiring_.partitions;
    if (wiring_.sealed)
      answer.delegate(wiring_.sealed, std::move(xs)...);
    else if (all.size() == 1)
      answer.delegate(all.front(), std::move(xs)...);
    else if (!all.empty())
      answer.deliver(
        to_caf(needs_partition(static_cast<uint32_t>(all.size()))));
    else if (wiring_.topic && wiring_.topic->is_sink)
      answer.deliver(to_caf(failure{
        ec::invalid_request, "a sink takes events, but cannot be read"}));
    else
      answer.deliver(to_caf(wiring_.refusal.value_or(ec::not_ready)));
  }

  void status() {
    if (!wiring_.sealed)
      return pass(atom::status_v);
    auto answer = make_response_promise();
    request(wiring_.sealed, caf::infinite, atom::status_v)
      .then(
        [this, answer](channel_status& sealed) mutable {
          sealed.partitions = static_cast<uint32_t>(wiring_.partitions.size());
          answer.deliver(std::move(sealed));
        },
        [answer](const caf::error& why) mutable { answer.deliver(why); });
  }

  void erase(auto verb, const auto& what) {
    if (wiring_.sealed)
      return pass(verb, what);
    make_response_promise().deliver(
      to_caf(failure{ec::invalid_request, "the channel is in an engine"}));
  }

  /// The source then reads its position from the old log's shard, which is
  /// final only after the seal.
  void refuse_claim() {
    auto refuse
      = [answer = make_response_promise()](const auto& found) mutable {
          answer.deliver(
            to_caf(found ? failure{ec::not_found, "the channel is in an engine"}
                         : found.error()));
        };
    if (sealed_.is_needed())
      sealed_.check({}, steady_ms() + limits::owner_patience_ms, refuse);
    else
      refuse(result<void>{});
  }

  void find_sealed(event_batch events) {
    using results = std::vector<append_result>;
    auto tell = [answer = make_response_promise()](
                  const result<std::span<const append_result>>& found) mutable {
      if (found)
        answer.deliver(results(found->begin(), found->end()));
      else
        answer.deliver(to_caf(found.error()));
    };
    if (sealed_.is_needed())
      sealed_.check(std::move(events), steady_ms() + limits::owner_patience_ms,
                    tell);
    else
      tell(std::span<const append_result>{});
  }

  /// Events can begin to wait while the engine is away.
  void pass_to_schedule(event_batch events, schedule_request x) {
    auto answer = make_response_promise();
    if (wiring_.schedule)
      answer.delegate(wiring_.schedule, atom::schedule_v, std::move(events),
                      std::move(x));
    else if (wiring_.topic && wiring_.topic->is_sink)
      answer.deliver(
        to_caf(failure{ec::invalid_request,
                       "a sink does not support delayed events; publish them "
                       "to a Channel whose subscriber is the sink"}));
    else
      answer.deliver(to_caf(wiring_.refusal.value_or(ec::not_ready)));
  }

  void probe() {
    auto answer
      = std::make_shared<caf::response_promise>(make_response_promise());
    auto asked
      = wiring_.bridge ? std::vector{wiring_.bridge} : wiring_.partitions;
    auto open = std::make_shared<size_t>(asked.size() + 1);
    auto done = [answer, open] {
      if (--*open == 0 && answer->pending())
        std::exchange(*answer, {}).deliver(true);
    };
    auto fail = [answer, done](const caf::error& why) {
      // The other errors are those of eventd's own cluster.
      if (from_caf(why) == ec::unreachable && answer->pending())
        std::exchange(*answer, {}).deliver(why);
      done();
    };
    for (const auto& x : asked) {
      auto try_write = [this, x, done, fail](const channel_status&) {
        if (wiring_.topic) // A bridge writes past its log.
          return done();
        request(x, caf::infinite, atom::produce_v, event_batch{})
          .then([done](const append_report&) { done(); }, fail);
      };
      request(x, caf::infinite, atom::status_v).then(try_write, fail);
    }
    done();
  }

  void append(event_batch events, std::vector<uint32_t> sizes) {
    auto x = std::make_shared<job>();
    x->answer = make_response_promise();
    x->events = std::move(events);
    x->sizes = std::move(sizes);
    x->end_ms = steady_ms() + limits::owner_patience_ms;
    if (wiring_.refusal) {
      x->answer.deliver(to_caf(*wiring_.refusal));
    } else if (x->events.empty()) {
      answer(*x);
    } else if (wiring_.topic) {
      if (!log_)
        log_ = wiring_.engines->open(*wiring_.topic, std::nullopt);
      append_to(*log_, x->events, [this, x](append_report report) {
        x->report = std::move(report);
        answer(*x);
      });
    } else if (sealed_.is_needed()) {
      sealed_.check(x->events, x->end_ms, [this, x](const auto& found) {
        if (found)
          split(x, *found);
        else
          x->answer.deliver(to_caf(found.error()));
      });
    } else {
      split(x, {});
    }
  }

  /// @param sealed what the sealed log says of each event; may be empty
  void split(const std::shared_ptr<job>& x,
             std::span<const append_result> sealed) {
    auto count = static_cast<uint32_t>(wiring_.partitions.size());
    std::map<uint32_t, std::vector<uint32_t>> parts;
    x->report.events.resize(x->events.size());
    for (uint32_t i = 0; i < x->events.size(); ++i)
      if (i < sealed.size() && sealed[i].duplicates > 0)
        x->report.events[i]
          = {ec::none, /*is_duplicate=*/true,
             sealed[i].has_offset ? sealed[i].first : storage::no_offset,
             sealed_partition};
      else
        parts[partition_of(x->events[i], count, wiring_.by_subject)].push_back(
          i);
    x->open = parts.size();
    if (parts.empty())
      answer(*x);
    for (auto& [partition, indexes] : parts)
      send_part({x, partition, std::move(indexes)});
  }

  void send_part(part what) {
    auto x = std::make_shared<part>(std::move(what));
    request(wiring_.partitions[x->partition], caf::infinite, atom::produce_v,
            events_at(x->whole->events, x->indexes))
      .then(
        [this, x](append_report& report) {
          // The outcome is unknown for what another node has left out.
          report.events.resize(x->indexes.size(), {ec::timeout});
          take(*x, std::move(report));
        },
        [this, x](const caf::error& why) {
          take(*x, refuse_all(x->indexes.size(), failure_of_partition(why)));
        });
  }

  void take(part& x, append_report report) {
    auto& whole = *x.whole;
    std::vector<uint32_t> again;
    for (size_t i = 0; i < x.indexes.size(); ++i) {
      auto& outcome = whole.report.events[x.indexes[i]] = report.events[i];
      outcome.partition = x.partition;
      if (is_unavailable(outcome.code) && steady_ms() < whole.end_ms)
        again.push_back(x.indexes[i]);
      else if (outcome.code != ec::none)
        whole.report.problem = report.problem;
    }
    if (again.empty()) {
      if (--whole.open == 0)
        answer(whole);
      return;
    }
    if (waiting_.empty())
      delayed_send(this, std::chrono::milliseconds(limits::owner_retry_ms),
                   atom::retry_v);
    waiting_.push_back({x.whole, x.partition, std::move(again)});
  }

  void answer(job& x) const {
    std::span<const event_outcome> rest = x.report.events;
    auto next = [&](size_t size) {
      size = std::min(size, rest.size());
      auto made = sum_of(rest.first(size), x.report.problem);
      rest = rest.subspan(size);
      if (wiring_.topic && wiring_.topic->access.kind != engine_kind::kafka) {
        made.partition.reset();
        made.has_offset = false;
      }
      return made;
    };
    if (!x.sizes.empty()) {
      std::vector<append_result> all;
      std::ranges::transform(x.sizes, std::back_inserter(all), next);
      x.answer.deliver(std::move(all));
    } else if (auto one = next(rest.size()); one.refusal) {
      x.answer.deliver(to_caf(*one.refusal));
    } else {
      x.answer.deliver(std::move(one));
    }
  }

  const partitioner_wiring wiring_;
  std::unique_ptr<engine_log> log_;
  std::vector<part> waiting_; ///< They have found no leader.
  sealed_check sealed_{
    *this, wiring_.sealed, [this] {
      delayed_send(this, std::chrono::milliseconds(limits::owner_retry_ms),
                   atom::moved_v);
    }};
};

} // namespace

event_batch events_at(const event_batch& all,
                      const std::vector<uint32_t>& indexes) {
  if (indexes.size() == all.size())
    return all;
  auto records = std::make_shared<std::string>();
  for (auto i : indexes)
    records->append(all.slice(i, i + 1).records());
  return event_batch::reopen(records, 0, static_cast<uint32_t>(indexes.size()))
    .value();
}

append_result sum_of(std::span<const event_outcome> events,
                     const std::string& problem) {
  append_result made;
  std::optional<ec> worst;
  for (const auto& x : events) {
    if (x.code != ec::none) {
      if (!worst || weight_of(x.code) > weight_of(*worst))
        worst = x.code;
      continue;
    }
    if (made.stored == 0 && (!x.is_duplicate || made.duplicates == 0)) {
      made.has_offset = x.offset != storage::no_offset;
      made.first = made.has_offset ? x.offset : log_offset{};
      made.partition = x.partition == sealed_partition
                         ? std::nullopt
                         : std::optional{x.partition};
    }
    ++(x.is_duplicate ? made.duplicates : made.stored);
  }
  if (!worst)
    return made;
  // With `ec::not_ready`, the gateway would repeat the stored events, too.
  failure why{weight_of(*worst) > 0 ? *worst : ec::unreachable, problem};
  if (made.stored > 0)
    why.detail += "; " + std::to_string(made.stored) + " of the "
                  + std::to_string(events.size()) + " events are stored";
  made.refusal = std::make_shared<const failure>(std::move(why));
  return made;
}

channel_actor spawn_partitioner(caf::actor_system& system,
                                partitioner_wiring wiring) {
  return caf::actor_cast<channel_actor>(
    system.spawn<partitioner>(std::move(wiring)));
}

} // namespace eventd::actors
