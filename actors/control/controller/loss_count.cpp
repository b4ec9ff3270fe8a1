// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/loss_count.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include "actors/base/protocol/partition.hpp"
#include "actors/base/protocol/schedule.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/control/controller/backlog_probe.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/source/source_position.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

constexpr size_t loss_counts_at_once = 64;

std::string with_plural(uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

/// The ways in which a change affects the backlog of a Subscription.
enum class backlog_fate : uint8_t { deleted, loses_channel };

class loss_counter : backlog_probe {
public:
  loss_counter(const controller_core& core, const queue_runner& queues,
               const log_effects& effects)
    : backlog_probe(core), queues_(queues) {
    for (const auto& object : effects.removed)
      removed_.insert(object->key);
    for (const auto& object : effects.removed)
      plan_removal(object);
    for (const auto& change : effects.shortened)
      jobs_.emplace_back(change.log, [this, change](loss_notice& out) {
        return count_shortened(out, change);
      });
    for (const auto& change : effects.queues)
      plan_new_limits(change);
  }

  term_task<std::vector<loss_notice>> run() {
    auto end_tick = core_.leader->ticks + ticks_a_second;
    std::vector<loss_notice> notices(jobs_.size());
    for (size_t i = 0; i < jobs_.size(); ++i)
      notices[i] = {jobs_[i].first,
                    title_of(*jobs_[i].first)
                      + " may lose events, but eventd could not count them"};
    for (size_t i = 0; i < jobs_.size() && core_.leader->ticks <= end_tick;) {
      task_group batch;
      for (auto end = std::min(jobs_.size(), i + loss_counts_at_once); i < end;
           ++i)
        batch.add(jobs_[i].second(notices[i]));
      co_await batch.join();
    }
    std::erase_if(notices, [](const auto& x) { return x.text.empty(); });
    co_return notices;
  }

private:
  using job = std::function<term_task<>(loss_notice&)>;

  void plan_removal(const object_ptr& object) {
    const auto& kind = *object->kind;
    if (kind.role == kind_role::subscription)
      plan_backlog(object, backlog_fate::deleted);
    if (kind.role == kind_role::source && !kind.read_workload)
      jobs_.emplace_back(
        object, [this](loss_notice& out) { return count_kept_events(out); });
    // An exclusive queue ends with its client, which is no loss.
    if (auto target = queues_.target_at(object->key);
        target && target->queue && target->queue.value().connection.empty()
        && !target->is_lost())
      jobs_.emplace_back(object, [this, target](loss_notice& out) {
        return count_messages(out, target);
      });
    const auto* log = log_of(*object);
    if (!log || !kind.read_log
        || std::ranges::any_of(
          twins_of(core_.table, kind, object->namespace_name(), object->name()),
          [this](auto* twin) { return !removed_.contains(twin->object->key); })
        || !ended_logs_.insert(log->info.id).second)
      return;
    // A queue's messages are counted above, and its other events are copies.
    auto has_only_copies = log->settings.copies != copy_policy::retained;
    if (!has_only_copies || &kind != &queue_kind)
      jobs_.emplace_back(object, [this, has_only_copies](loss_notice& out) {
        return count_events(out, has_only_copies);
      });
    for (const auto& key : core_.users_of(*object))
      if (const auto* user = core_.table.find_live(key);
          user && user->follows == log->info.name && !removed_.contains(key)
          && user->object->namespace_name() == object->namespace_name())
        plan_backlog(user->object, backlog_fate::loses_channel);
  }

  void plan_new_limits(const log_effects::queue_change& change) {
    auto target = queues_.target_at(change.queue->key);
    if (!target || !target->queue)
      return;
    auto policies = target->policies;
    if (const auto& policy = change.policy) {
      auto& winner
        = policy->is_operator ? policies.operator_policy : policies.policy;
      if (!winner || winner->object_name == policy->object_name
          || outranks(policy, winner))
        winner = policy;
    }
    const auto& queue = target->queue.value();
    auto next = rules_with(change.spec.value_or(queue), policies);
    if (drops_sooner(queue.rules, next))
      jobs_.emplace_back(change.queue, [this, target, next](loss_notice& out) {
        return count_dropped(out, target, next);
      });
  }

  void plan_backlog(const object_ptr& object, backlog_fate fate) {
    if (!object->kind->needs_owner_and_channel && log_of(*object))
      jobs_.emplace_back(object, [this, fate](loss_notice& out) {
        return count_backlog(out, fate);
      });
  }

  term_task<> count_events(loss_notice& out, bool has_only_copies) const {
    uint64_t events = 0;
    uint64_t delayed = 0;
    for (const auto& log : partitions_of(*out.object)) {
      auto status = co_await ask_log<channel_status>(log, atom::status_v);
      if (!status)
        co_return {};
      events += status->end - status->earliest - status->erased.count;
    }
    if (auto logs = partitions_of(*out.object);
        !logs.empty()
        && core_.wiring.members.all_speak(feature::delayed_events)) {
      auto whole = logs.front();
      whole.name = std::string{whole_name(whole.name)};
      schedule_request list{.verb = schedule_verb::list, .limit = 1};
      auto page = co_await ask_log<schedule_answer>(whole, atom::schedule_v,
                                                    event_batch{}, list);
      if (!page && events == 0)
        co_return {}; // The notice says that it could not count them.
      delayed = page ? page->total : 0;
    }
    out.is_bad = !has_only_copies || delayed > 0;
    out.events = events + delayed;
    out.text.clear();
    if (out.events > 0)
      out.text
        = title_of(*out.object) + " is deleted with "
          + with_plural(events, "event")
          + (delayed > 0 ? " and " + with_plural(delayed, "delayed event")
                         : "");
    co_return {};
  }

  term_task<uint64_t> messages_in(target_ptr queue) const {
    queue_request trace{.to = std::move(queue), .verb = queue_verb::trace};
    EVENTD_CO_ASSIGN(auto answer, co_await core_.request<queue_answer>(
                                    core_.wiring.queues->forwarder,
                                    probe_answer_timeout, atom::call_v, trace));
    const auto& report = answer.report();
    co_return report.ready + report.open + report.held_letters;
  }

  term_task<> count_messages(loss_notice& out, target_ptr queue) const {
    auto messages = co_await messages_in(std::move(queue));
    if (!messages)
      co_return {};
    out.events = *messages;
    out.text = *messages == 0 ? ""
                              : title_of(*out.object) + " is deleted with "
                                  + with_plural(*messages, "message");
    co_return {};
  }

  /// The number is exact only for a limit on the queue's length.
  term_task<> count_dropped(loss_notice& out, target_ptr queue,
                            queue_rules next) const {
    auto messages = co_await messages_in(queue);
    if (!messages)
      co_return {};
    const auto& now = queue->queue.value().rules;
    auto other_limits = next;
    other_limits.length_max.reset();
    auto is_exact = !drops_sooner(now, other_limits);
    out.events
      = is_exact ? *messages - std::min(*messages, next.length_max.value_or(0))
                 : *messages;
    out.text = out.events == 0
                 ? ""
                 : fmt::format("the lower limit {} {} of the {} of {}",
                               is_exact ? "removes" : "may remove up to",
                               out.events, with_plural(*messages, "message"),
                               title_of(*out.object));
    co_return {};
  }

  uint64_t age_ms_of(const stored_object& object) const {
    auto document = parse_document(object.document());
    auto created_ms = parse_time(
      document ? string_at(*document, "metadata.creationTimestamp") : "");
    return static_cast<uint64_t>(
      std::max<int64_t>(0, core_.now() - (created_ms ? *created_ms : 0)));
  }

  /// Retention removes whole batches, so the count is an upper bound. For a
  /// limit in bytes it assumes that the events are of one size.
  term_task<> count_shortened(loss_notice& out,
                              log_effects::shortening change) const {
    const auto& limits = change.limits;
    auto may_expire_copies = !limits.waits && limits.age_ms != 0
                             && age_ms_of(*out.object) >= limits.age_ms;
    uint64_t all = 0;
    uint64_t going = 0;
    for (const auto& log : partitions_of(*out.object)) {
      auto status = co_await ask_log<channel_status>(log, atom::status_v);
      if (!status)
        co_return {};
      auto count = status->end - status->earliest;
      auto kept = limits.events == 0 ? count : std::min(count, limits.events);
      if (limits.bytes != 0 && status->bytes > limits.bytes && count > 0)
        kept = std::min(kept, limits.bytes
                                / std::max<uint64_t>(1, status->bytes / count));
      if (auto now_ms = static_cast<uint64_t>(core_.now());
          !limits.waits && limits.age_ms != 0 && limits.age_ms < now_ms) {
        auto first = co_await ask_log<log_offset>(
          log, atom::locate_v, log_time{now_ms - limits.age_ms});
        if (!first)
          co_return {};
        kept = std::min(kept, status->end - std::min(*first, status->end));
      }
      // The copies of failed events are older than all others.
      auto copies = status->held.spilled;
      all += count + copies;
      going += count - kept + (kept < count || may_expire_copies ? copies : 0);
    }
    // Retention spares the messages that a queue has not delivered.
    if (auto target = queues_.target_at(out.object->key);
        target && target->queue)
      if (auto messages = co_await messages_in(target))
        going = std::min(going, all - std::min(all, *messages));
    out.events = going;
    out.is_bad = going > 0;
    out.text = all == 0 || (going == 0 && change.is_only_stricter)
                 ? ""
                 : fmt::format("the shorter retention removes {} of the "
                               "{} of {}",
                               going, with_plural(all, "event"),
                               title_of(*out.object));
    co_return {};
  }

  term_task<> count_backlog(loss_notice& out, backlog_fate fate) const {
    const auto& object = *out.object;
    auto logs = co_await backlog_of(out.object);
    if (!logs)
      co_return {};
    uint64_t pending = 0;
    uint64_t failed = 0;
    std::string position;
    for (const auto& each : *logs) {
      pending += each.pending;
      failed += each.failed;
      if (logs->size() > 1)
        add_to_position(position, each.log.name, each.low);
      else
        position = std::to_string(each.low.value);
    }
    out.is_bad = pending + failed > 0;
    out.stays = fate == backlog_fate::loses_channel;
    auto lost
      = with_plural(pending, "pending event")
        + (failed > 0 ? " and " + with_plural(failed, "failed event") : "");
    out.text = title_of(object);
    if (fate == backlog_fate::deleted)
      out.text
        += " is deleted with " + lost + way_back(object, *logs, position);
    else if (!out.is_bad)
      out.text.clear();
    else
      out.text += " loses " + lost + " with its channel";
    co_return {};
  }

  /// Reads the stored position, because the source may be unable to run.
  term_task<> count_kept_events(loss_notice& out) const {
    auto uid = uid_in(*out.object);
    auto home = core_.replicas.at(core_.home_of(*out.object).value);
    auto whole = co_await core_.request<std::string>(home, probe_answer_timeout,
                                                     atom::cursor_v, uid);
    auto changes = co_await core_.request<std::string>(
      home, probe_answer_timeout, atom::cursor_v, changes_row(uid));
    if (!whole || !changes)
      co_return {};
    source_position position{*whole};
    position.catch_up(*changes);
    auto failed = position.failed();
    auto parked = position.parked().size() - failed;
    out.text.clear();
    if (parked + failed > 0)
      out.text
        = fmt::format("{} is deleted with {}{}{}", title_of(*out.object),
                      parked > 0 ? with_plural(parked, "parked event") : "",
                      parked > 0 && failed > 0 ? " and " : "",
                      failed > 0 ? with_plural(failed, "failed event") : "");
    co_return {};
  }

  std::string way_back(const stored_object& object,
                       const std::vector<log_backlog>& logs,
                       const std::string& position) const {
    if (const auto* log = log_of(object);
        !log || ended_logs_.contains(log->info.id))
      return {};
    return (logs.size() > 1 ? "" : " at offset " + position)
           + "; to continue from there, create it with the annotation "
             "eventd.dev/start: \""
           + position + '"';
  }

  const queue_runner& queues_;
  std::set<std::string> removed_;
  std::set<channel_id> ended_logs_;
  std::vector<std::pair<object_ptr, job>> jobs_;
};

} // namespace

term_task<std::vector<loss_notice>> count_losses(const controller_core& core,
                                                 const queue_runner& queues,
                                                 log_effects effects) {
  loss_counter counter{core, queues, effects};
  co_return co_await counter.run();
}

uint64_t events_in(const std::vector<loss_notice>& losses) {
  uint64_t events = 0;
  for (const auto& notice : losses)
    events += notice.events;
  return events;
}

std::vector<std::string>
warnings_about(const std::vector<loss_notice>& losses) {
  std::vector<std::string> texts;
  if (std::ranges::count_if(losses, [](auto& x) { return x.events > 0; }) > 1)
    texts.push_back("this removes " + with_plural(events_in(losses), "event")
                    + " in all");
  for (const auto& notice : losses)
    if (notice.is_bad || notice.object->kind->read_log)
      texts.push_back(notice.text);
  return texts;
}

} // namespace eventd::actors
