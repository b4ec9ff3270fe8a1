// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/later/schedule_round.hpp"

#include <algorithm>
#include <cstring>
#include <map>
#include <set>

#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// It is no secret: whoever may publish can make a duplicate anyway.
constexpr sip_words schedule_hash_key{};

} // namespace

event_hash hash_of(std::string_view source, std::string_view id) {
  auto words
    = sip_hash(schedule_hash_key, std::string{source}.append(1, '\0') += id);
  event_hash made{};
  std::memcpy(made.data(), words.data(), id_hash_bytes);
  return made;
}

event_hash hash_of(const event_view& event) {
  auto made = hash_of(event.source(), event.id());
  if (event.find_header(hops_header)) {
    std::string key;
    write_dedup_key(key, event);
    auto word = sip_hash(schedule_hash_key, key)[0] | 1U;
    std::memcpy(&made[id_hash_bytes], &word, made.size() - id_hash_bytes);
  }
  return made;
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
  // A part of this millisecond is over already, and no event may be early.
  return now_ms + ahead_ms + (when.is_delay ? 1 : 0);
}

std::vector<scheduled_event> sort_out(std::span<schedule_job> jobs,
                                      const schedule_page& waiting,
                                      std::span<const append_result> in_window,
                                      int64_t now_ms) {
  std::map<event_hash, int64_t> times;
  for (const auto& x : waiting.events)
    times[x.hash] = x.key.due_ms;
  std::vector<scheduled_event> made;
  size_t at = 0;
  for (auto& job : jobs) {
    auto& answer = job.answer;
    auto due_ms = answer.due_ms;
    for (size_t i = 0; i < job.events.size(); ++i, ++at) {
      const auto& hash = job.hashes[i];
      auto is_first = answer.stored + answer.duplicates == 0;
      if (auto known = times.find(hash); known != times.end()) {
        ++answer.duplicates;
        if (is_first)
          answer.due_ms = known->second;
      } else if (at < in_window.size() && in_window[at].duplicates > 0) {
        ++answer.duplicates;
        if (is_first) {
          answer.due_ms = now_ms;
          answer.offset = in_window[at].first.value;
        }
      } else {
        ++answer.stored;
        answer.due_ms = times[hash] = due_ms;
        answer.offset.reset();
        made.push_back(
          {{due_ms}, hash, std::string{job.events.slice(i, i + 1).records()}});
      }
    }
  }
  return made;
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
  auto is_meant = [&job](const scheduled_event& y) {
    return has_same_id(y.hash, job.hashes.front());
  };
  auto x = std::ranges::find_if(found.events, is_meant);
  if (x == found.events.end())
    return {};
  auto event = *x;
  job.answer.events = {listed(event)};
  job.answer.has_more = std::ranges::any_of(found.events, [&](const auto& y) {
    return is_meant(y) && y.key != event.key;
  });
  // Only one cancel can succeed.
  if (job.request.verb == schedule_verb::cancel)
    std::erase_if(found.events,
                  [&event](const auto& y) { return y.key == event.key; });
  return event;
}

listed_event listed(const scheduled_event& x) {
  auto event = event_view::parse(std::string_view{x.record}.substr(
    std::min(sizeof(uint32_t), x.record.size())));
  if (!event)
    return {x.key, {}, {}, {}};
  return {x.key, std::string{event->source()}, std::string{event->id()},
          std::string{event->type()}};
}

storage::unschedule_events::item removal_item(const scheduled_event& x) {
  return {x.key, x.hash, scheduled_bytes(x.record.size())};
}

result<event_batch> batch_of(std::span<const scheduled_event> events) {
  auto records = std::make_shared<std::string>();
  for (const auto& x : events)
    records->append(x.record);
  return event_batch::open(records, 0, static_cast<uint32_t>(events.size()));
}

event_batch batch_of(std::span<const schedule_job> jobs) {
  if (jobs.size() == 1)
    return jobs.front().events;
  auto records = std::make_shared<std::string>();
  size_t count = 0;
  for (const auto& x : jobs) {
    records->append(x.events.records());
    count += x.events.size();
  }
  return event_batch::reopen(records, 0, static_cast<uint32_t>(count)).value();
}

} // namespace eventd::actors
