// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/schedule_round.hpp"

#include <algorithm>
#include <cstring>
#include <map>
#include <set>

#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// The key need not be secret: any publisher can send a duplicate anyway.
constexpr sip_words schedule_hash_key{};

/// Builds the change for one round. Each publish sees the ones before it.
class publish_round {
public:
  explicit publish_round(const schedule_page& waiting) : waiting_(waiting) {
    for (size_t i = 0; i < waiting.events.size(); ++i)
      old_[waiting.events[i].hash] = i;
  }

  /// Returns when the event with this hash is due, if one waits.
  std::optional<int64_t> time_of(const event_hash& hash) const {
    if (auto found = added_.find(hash); found != added_.end())
      return change_.events[found->second].key.due_ms;
    if (auto found = old_.find(hash); found != old_.end())
      return waiting_.events[found->second].key.due_ms;
    return {};
  }

  /// Adds the event in place of any with its hash.
  void put(scheduled_event event) {
    if (auto old = old_.extract(event.hash))
      change_.replaced.push_back({waiting_.events[old.mapped()].key, event.hash,
                                  waiting_.sizes.at(old.mapped())});
    if (auto added = added_.extract(event.hash))
      change_.events[added.mapped()].record.clear();
    added_[event.hash] = change_.events.size();
    change_.events.push_back(std::move(event));
  }

  storage::schedule_events take_change() {
    std::erase_if(change_.events,
                  [](const auto& x) { return x.record.empty(); });
    return std::move(change_);
  }

private:
  const schedule_page& waiting_;
  storage::schedule_events change_;
  std::map<event_hash, size_t> old_;   ///< Indices into `waiting_`.
  std::map<event_hash, size_t> added_; ///< Indices into `change_`.
};

} // namespace

event_hash hash_of(std::string_view source, std::string_view id) {
  auto words
    = sip_hash(schedule_hash_key, std::string{source}.append(1, '\0') += id);
  event_hash hash{};
  std::memcpy(hash.data(), words.data(), id_hash_bytes);
  return hash;
}

event_hash hash_of(const event_view& event) {
  auto hash = hash_of(event.source(), event.id());
  if (event.find_header(hops_header)) {
    std::string key;
    write_dedup_key(key, event);
    auto word = sip_hash(schedule_hash_key, key)[0] | 1U;
    std::memcpy(&hash[id_hash_bytes], &word, hash.size() - id_hash_bytes);
  }
  return hash;
}

result<int64_t> due_time(const delivery_time& when, int64_t now_ms) {
  auto ahead_ms = when.is_delay ? when.ms : when.ms - now_ms;
  if (ahead_ms > limits::delay_ms_max)
    return failure{ec::invalid_request,
                   (when.is_delay
                      ? "the delay is more than ten years"
                      : to_rfc3339(when.ms) + " is more than ten years ahead")
                     + "; an event may wait until "
                     + format_time(now_ms + limits::delay_ms_max) + " at most"};
  if (ahead_ms <= 0)
    return now_ms;
  // Part of this millisecond has already passed, and no event may be early.
  return now_ms + ahead_ms + (when.is_delay ? 1 : 0);
}

storage::schedule_events sort_out(std::span<schedule_job> jobs,
                                  const schedule_page& waiting,
                                  std::span<const append_result> in_window,
                                  int64_t now_ms) {
  publish_round round{waiting};
  size_t first = 0;
  for (auto& job : jobs) {
    auto& answer = job.answer;
    auto due_ms = answer.due_ms;
    for (size_t i = 0; i < job.events.size() && !answer.is_too_late; ++i) {
      auto is_first = answer.stored + answer.duplicates == 0;
      auto at = first + i;
      auto known_ms = round.time_of(job.hashes[i]);
      if (known_ms && !job.request.when.replaces) {
        ++answer.duplicates;
        if (is_first)
          answer.due_ms = *known_ms;
      } else if (at < in_window.size() && in_window[at].duplicates > 0) {
        ++answer.duplicates;
        if (is_first) {
          answer.due_ms = now_ms;
          if (in_window[at].has_offset)
            answer.offset = in_window[at].first.value;
        }
      } else {
        ++answer.stored;
        answer.replaced += known_ms ? 1 : 0;
        answer.due_ms = due_ms;
        answer.offset.reset();
        round.put({{due_ms},
                   job.hashes[i],
                   std::string{job.events.slice(i, i + 1).records()}});
      }
    }
    first += job.events.size();
  }
  return round.take_change();
}

bool mark_waiting(std::span<schedule_job> jobs, const schedule_page& waiting) {
  std::set<event_hash> all;
  for (const auto& x : waiting.events)
    all.insert(x.hash);
  for (auto& job : jobs)
    for (const auto& hash : job.hashes)
      job.answer.waits.push_back(all.contains(hash));
  return !all.empty();
}

std::optional<scheduled_event> take_found(schedule_job& job,
                                          schedule_page& found) {
  auto is_meant = [&job](const scheduled_event& other) {
    return has_same_id(other.hash, job.hashes.front());
  };
  auto match = std::ranges::find_if(found.events, is_meant);
  if (match == found.events.end())
    return {};
  auto event = *match;
  job.answer.events = {listed(event)};
  if (job.request.verb == schedule_verb::get)
    if (auto whole = batch_of({&event, 1}))
      job.answer.events[0].whole = std::move(*whole);
  job.answer.has_more
    = std::ranges::any_of(found.events, [&](const auto& other) {
        return is_meant(other) && other.key != event.key;
      });
  // Only one cancel can succeed.
  if (job.request.verb == schedule_verb::cancel)
    std::erase_if(found.events, [&event](const auto& other) {
      return other.key == event.key;
    });
  return event;
}

listed_event listed(const scheduled_event& scheduled) {
  auto event = event_view::parse(std::string_view{scheduled.record}.substr(
    std::min(sizeof(uint32_t), scheduled.record.size())));
  if (!event)
    return {scheduled.key, {}, {}, {}};
  return {scheduled.key, std::string{event->source()}, std::string{event->id()},
          std::string{event->type()},
          std::string{event->find("subject").value_or(attribute_view{}).value}};
}

storage::unschedule_events::item removal_item(const scheduled_event& event) {
  return {event.key, event.hash, scheduled_bytes(event.record.size())};
}

result<event_batch> batch_of(std::span<const scheduled_event> events) {
  auto records = std::make_shared<std::string>();
  for (const auto& x : events)
    records->append(x.record);
  return event_batch::open(records, /*position=*/0,
                           static_cast<uint32_t>(events.size()));
}

event_batch batch_of(std::span<const schedule_job> jobs) {
  if (jobs.size() == 1)
    return jobs.front().events;
  auto records = std::make_shared<std::string>();
  size_t count = 0;
  for (const auto& job : jobs) {
    records->append(job.events.records());
    count += job.events.size();
  }
  return event_batch::reopen(records, /*position=*/0,
                             static_cast<uint32_t>(count))
    .value();
}

} // namespace eventd::actors
