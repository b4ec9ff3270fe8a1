// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/event_search.hpp"

#include <algorithm>

#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/channel/event_hasher.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// How far the clocks of two nodes may differ, so that a reply is still found.
constexpr uint64_t clock_slack_ms = 10'000;

/// A log in an engine has no index. A search for the events that one event has
/// caused reads at most this many events of such a log.
constexpr uint64_t effect_events_max = 2'000'000;

/// A search by id goes back in steps that begin small, because most people look
/// for a recent event.
constexpr uint64_t first_step_events = 1'000;
constexpr uint64_t step_events_max = 100'000;

/// A failed event outlives its place in the log, where a search cannot find it.
std::string advice_on_copies(bool has_copies) {
  return has_copies ? "; if it has failed, 'eventctl failed list' still has it"
                    : "";
}

/// The steps of a search from the end. They grow fast while the index skips
/// most events, so a rare subject costs only a few reads in any log.
class backward_steps {
public:
  uint64_t size() const { return size_; }

  /// A step that has met more than `step_events_max` events is given up.
  void note(uint64_t visited) {
    constexpr uint64_t leap = 32;
    if (visited > step_events_max)
      size_ = size_max_ = std::max(size_ / leap, step_events_max);
    else if (visited < size_ / leap)
      size_ = std::min(leap * size_, size_max_);
    else
      size_ = std::max(size_, std::min(2 * size_, step_events_max));
  }

private:
  uint64_t size_ = first_step_events;
  uint64_t size_max_ = uint64_t{1} << 48;
};

/// Copies the event, so that it does not keep its log entry in memory.
found_event keep_found(const found_log& in, const event_batch& batch,
                       size_t i) {
  return {std::string{actors::whole_name(in.key)}, in.partition,
          in.status.info.epoch, batch.slice(i, i + 1).copy()};
}

log_offset search_end(const found_log& in, log_offset from) {
  return in.partition ? std::min(in.status.end, from + effect_events_max)
                      : in.status.end;
}

} // namespace

task<result<std::vector<found_log>>>
logs_to_search(bus& on, const std::string& channel,
               std::optional<uint32_t> partition) {
  auto one = co_await on.find_log(channel, partition);
  std::vector<found_log> all;
  auto count = one ? one->moved_to : one.error().partitions;
  if (one)
    all.push_back(std::move(*one));
  else if (partition || count == 0)
    co_return one.error();
  for (uint32_t i = 0; i < count; ++i) {
    EVENTD_CO_ASSIGN(auto part, co_await on.find_log(channel, i));
    all.push_back(std::move(part));
  }
  co_return all;
}

task<result<void>> event_search::each(const found_log& in, log_offset from,
                                      log_offset end,
                                      const event_visitor& visit,
                                      lookup_ptr lookup,
                                      const actors::event_filter* filter,
                                      const bool* is_enough) const {
  while (from < end && !(is_enough && *is_enough)) {
    if (is_over())
      co_return failure{ec::timeout, "the search has taken too long"};
    actors::read_request request{from,
                                 static_cast<uint32_t>(std::min<uint64_t>(
                                   end - from, limits::read_events_max)),
                                 limits::read_bytes_max,
                                 nullptr,
                                 lookup,
                                 end};
    auto read = co_await on.read(in.key, request, in.index);
    if (!read && read.error() == ec::offset_trimmed
        && read.error().offset > from.value) {
      from = log_offset{read.error().offset.value_or(0)};
      continue;
    }
    if (!read)
      co_return read.error();
    if (read->epoch != in.status.info.epoch)
      co_return failure{ec::conflict, "the channel was replaced meanwhile"};
    std::function<void()> work = [&] {
      for (const auto& batch : read->batches)
        for (size_t i = 0; i < batch.size() && batch.first_offset + i < end;
             ++i)
          visit(batch, i);
    };
    auto steps
      = filter ? actors::filter_job{*filter, read->batches, from}.steps() : 0;
    co_await on.compute(steps, work);
    if (on_searched && read->next > from)
      co_await on_searched(std::min(read->next, end) - from);
    from = read->next;
  }
  co_return result<void>{};
}

task<result<found_event>>
event_search::at(std::string channel, uint64_t offset,
                 std::optional<uint32_t> partition) const {
  EVENTD_CO_ASSIGN(auto log, co_await on.find_log(channel, partition));
  log_offset first{offset};
  std::optional<found_event> found;
  event_visitor keep
    = [&](const event_batch& x, size_t i) { found = keep_found(log, x, i); };
  EVENTD_CO_TRY(
    co_await each(log, first, std::min(first + 1, log.status.end), keep));
  if (found)
    co_return std::move(*found);
  co_return failure{
    ec::not_found,
    channel + " has no event at offset " + std::to_string(offset)
      + (first < log.status.earliest
           ? ": retention has removed it"
               + advice_on_copies(log.status.held.spilled > 0)
         : first < log.status.end && !log.partition ? ": it was erased"
                                                    : "")};
}

task<result<found_event>>
event_search::by_id(std::string channel, std::string id, std::string source,
                    std::optional<uint32_t> partition) const {
  EVENTD_CO_ASSIGN(auto logs, co_await logs_to_search(on, channel, partition));
  std::optional<found_event> found;
  auto is_trimmed = false;
  auto has_copies = std::ranges::any_of(
    logs, [](const found_log& x) { return x.status.held.spilled > 0; });
  auto lookup = actors::lookup_of(storage::column::id, id);
  for (auto step = first_step_events; !logs.empty();
       step = std::min(2 * step, step_events_max)) {
    for (auto& log : logs) {
      auto& end = log.status.end;
      log_offset from{end.value - std::min(step, end - log.status.earliest)};
      event_visitor look = [&](const event_batch& batch, size_t i) {
        if (auto event = batch[i];
            event.id() == id && (source.empty() || event.source() == source))
          found = keep_found(log, batch, i);
      };
      auto ok = co_await each(log, from, end, look, lookup);
      if (found)
        co_return std::move(*found);
      if (!ok)
        co_return failure{ok.error().code,
                          ok.error().detail + "; the id is not at offset "
                            + std::to_string(end.value) + " or later"};
      end = from;
      is_trimmed = is_trimmed || log.status.earliest.value > 0;
    }
    std::erase_if(logs, [](const found_log& x) {
      return x.status.end <= x.status.earliest;
    });
  }
  co_return failure{
    ec::not_found,
    channel + " has no event with the id \"" + id + '"'
      + (source.empty() ? "" : " from \"" + source + '"')
      + (is_trimmed ? "; retention has removed older events" : "")
      + advice_on_copies(has_copies)};
}

task<result<matching_events>>
event_search::last_matching(const found_log& in, log_offset from,
                            log_offset end, const actors::event_filter* filter,
                            uint64_t most) const {
  if (!filter && in.status.erased.count > 0) {
    actors::kept_events among{from, end, most};
    auto question = on.ask_channel<actors::kept_events, actors::erasing_actor>(
      in.key, actors::atom::erased_v, among);
    EVENTD_CO_ASSIGN(auto kept, co_await std::move(question));
    co_return matching_events{kept.count, kept.first};
  }
  if (auto count = std::min(most, end - from); !filter && !in.partition)
    co_return matching_events{count, log_offset{end.value - count}};
  matching_events found{0, end};
  auto lookup = filter ? actors::lookup_of(*filter) : nullptr;
  for (backward_steps steps; from < end && found.count < most;) {
    log_offset begin{end.value - std::min(steps.size(), end - from)};
    std::vector<log_offset> offsets;
    std::vector<log_offset> errors;
    std::string last_error;
    uint64_t visited = 0;
    auto is_too_dense = false;
    event_visitor look = [&](const event_batch& batch, size_t i) {
      is_too_dense = ++visited > step_events_max;
      auto [verdict, why]
        = filter ? filter->explain(batch[i], &found.account.names)
                 : std::pair{actors::filter_verdict::match, std::string{}};
      if (verdict == actors::filter_verdict::match) {
        offsets.push_back(batch.first_offset + i);
      } else if (!why.empty() && !filter->rules_out(batch[i])) {
        errors.push_back(batch.first_offset + i);
        last_error
          = "offset " + std::to_string(errors.back().value) + ": " + why;
      }
    };
    EVENTD_CO_TRY(
      co_await each(in, begin, end, look, lookup, filter, &is_too_dense));
    steps.note(visited);
    if (is_too_dense)
      continue;
    if (auto taken = std::min(most - found.count, offsets.size()); taken > 0)
      found
        = {found.count + taken, offsets[offsets.size() - taken], found.account};
    if (found.count == most)
      std::erase_if(errors, [&](log_offset at) { return at < found.first; });
    if (!errors.empty())
      found.account.add({0, errors.size(), last_error});
    end = begin;
  }
  // Older events may have the names.
  if (found.count == most)
    found.account.names = {};
  co_return found;
}

task<caused_events> event_search::caused_by(std::string channel,
                                            const found_event& cause,
                                            size_t limit) const {
  caused_events effects;
  auto logs = co_await logs_to_search(on, channel, std::nullopt);
  if (!logs) {
    effects.doubt = logs.error().detail;
    co_return effects;
  }
  auto since = cause.event.stored_at.value;
  auto start
    = actors::event_cause{cause.event.first_offset.value, since, ""}.text();
  position begin{position::kind::time, since - std::min(since, clock_slack_ms)};
  for (const auto& log : *logs) {
    auto is_own = channel == cause.log && log.partition == cause.partition;
    result<log_offset> from = cause.event.end_offset();
    if (!is_own)
      from = co_await on.find_offset(log.key, log.status, begin);
    if (!from) {
      effects.doubt = from.error().detail;
      break;
    }
    auto end = search_end(log, *from);
    if (end < log.status.end)
      effects.doubt = "the search ends at offset " + std::to_string(end.value);
    if (!is_own && *from <= log.status.earliest && from->value > 0)
      effects.doubt = "retention has removed events of that time";
    event_visitor look = [&](const event_batch& batch, size_t i) {
      auto header = batch[i].find_header(actors::cause_header);
      if (!header || !header->value.starts_with(start))
        return;
      if (effects.found.size() < limit)
        effects.found.push_back(keep_found(log, batch, i));
      else
        effects.doubt = "the event has caused too many others";
    };
    auto ok = co_await each(log, *from, end, look,
                            actors::lookup_of(storage::column::cause, start));
    if (!ok) {
      effects.doubt = ok.error().detail;
      break;
    }
  }
  co_return effects;
}

task<caused_events> event_search::copy_of(std::string channel,
                                          const found_event& original,
                                          bool may_be_late,
                                          const copy_test& fits) const {
  if (is_over())
    co_return caused_events{{}, "the search has taken too long"};
  auto log = co_await on.find_log(channel, std::nullopt);
  if (!log)
    co_return caused_events{{}, log.error().detail};
  auto since = original.event.stored_at.value;
  position begin{position::kind::time, since - std::min(since, clock_slack_ms)};
  auto from = co_await on.find_offset(log->key, log->status, begin);
  if (!from)
    co_return caused_events{{}, from.error().detail};
  caused_events copies;
  auto end = search_end(*log, *from);
  if (end < log->status.end)
    copies.doubt = "the search ends at offset " + std::to_string(end.value);
  if (*from <= log->status.earliest && from->value > 0)
    copies.doubt = "retention has removed events of that time";
  if (!may_be_late) {
    position past{position::kind::time, since + clock_slack_ms};
    if (auto at = co_await on.find_offset(log->key, log->status, past))
      end = std::min(end, std::max(*at, *from) + first_step_events);
  }
  auto wanted = original.event[0];
  auto lookup
    = actors::lookup_of(storage::column::id, std::string{wanted.id()});
  event_visitor look = [&](const event_batch& batch, size_t i) {
    if (auto event = batch[i]; copies.found.empty() && event.id() == wanted.id()
                               && event.source() == wanted.source()
                               && fits(event))
      copies = {{keep_found(*log, batch, i)}, ""};
  };
  for (auto [at, step] = std::pair{*from, first_step_events};
       at < end && copies.found.empty();
       at = at + step, step = std::min(2 * step, step_events_max)) {
    auto ok = co_await each(*log, at, std::min(at + step, end), look, lookup);
    if (!ok && copies.found.empty())
      co_return caused_events{{}, ok.error().detail};
  }
  co_return copies;
}

} // namespace eventd::runtime
