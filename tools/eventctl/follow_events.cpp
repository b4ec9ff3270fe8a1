// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <atomic>
#include <chrono>
#include <thread>
#include <tuple>

#include "actors/base/protocol/partition.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/retry.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/event_output.hpp"
#include "tools/eventctl/follow.hpp"

namespace eventd::eventctl {

namespace {

/// Prints events as they come, also after a restart of the server. It asks for
/// server-sent events, because only those tell how far a filter has skipped.
/// It moves `range` on.
result<void> follow_one(tools::event_stream& stream,
                        const tools::channel_name& channel,
                        tools::event_range& range, event_output& output,
                        const std::atomic<bool>* stop = nullptr) {
  auto open = [&]() -> result<void> {
    auto begun = stream.open(channel, range, "text/event-stream");
    if (!begun)
      return begun.error();
    // Without an epoch it is all partitions in one stream, which would end when
    // more are added.
    if (!range.partition && begun->epoch.empty()) {
      tools::http_client other{stream.client().address(), {}};
      if (auto count = tools::count_partitions(other, channel); count > 0)
        return actors::needs_partition(count);
    }
    say_omissions(begun->account);
    // The connection may break before the first id arrives.
    if (range.from == "latest" && begun->end) {
      range.from = std::to_string(*begun->end);
      range.epoch = begun->epoch;
    }
    return {};
  };
  auto print = [&](const sent_event& x) {
    if (auto id = runtime::parse_event_id(x.id)) {
      range.from = std::to_string(id->next);
      range.epoch = std::to_string(id->epoch);
    }
    if (auto progress = runtime::search_progress::parse(x.data))
      say_omissions(progress->account);
    else if (!x.data.empty())
      // `follow_stream` notices if stdout fails.
      std::ignore = output.print(std::array{std::string_view{x.data}});
  };
  auto done = follow_stream(stream, {open, print, stop, stop != nullptr});
  if (done || range.epoch.empty() || !is_retryable(done.error()))
    return done;
  auto words = done.error().detail + "; go on with --from "
               + tools::start_text({range.epoch, range.from});
  if (range.partition)
    words += " --partition " + std::to_string(*range.partition);
  return failure{done.error().code, words};
}

tools::event_range whole_partition(const tools::event_range& like,
                                   size_t partition) {
  return tools::partition_span{.partition = static_cast<int64_t>(partition),
                               .is_from_earliest = true}
    .start_of(like);
}

/// Follows each partition on a thread of its own, also those that are added
/// later. The first failure ends them all.
result<void> follow_partitions(tools::http_client& server,
                               const tools::channel_name& channel,
                               std::vector<tools::event_range> ranges,
                               uint32_t partitions, event_output& output) {
  constexpr std::chrono::milliseconds tick{100};
  constexpr uint64_t ticks_between_counts = 50;
  std::atomic<bool> stop = false;
  result<void> outcome; // Written by the thread that sets `stop`.
  auto follow = [&](tools::event_range range) {
    tools::event_stream stream{
      tools::http_client{server.address(), {.stop = &stop}}, true};
    auto done = follow_one(stream, channel, range, output, &stop);
    if (!stop.exchange(true))
      outcome = done;
  };
  std::vector<std::thread> threads;
  for (uint64_t ticks = 1; !stop && tools::pause_for(tick); ++ticks) {
    if (ticks % ticks_between_counts == 0)
      partitions = tools::count_partitions(server, channel);
    while (ranges.size() < partitions)
      ranges.push_back(whole_partition(ranges.front(), ranges.size()));
    while (threads.size() < ranges.size())
      threads.emplace_back(follow, ranges[threads.size()]);
  }
  stop = true;
  for (auto& x : threads)
    x.join();
  return outcome;
}

} // namespace

result<void> follow_events(tools::event_stream& stream,
                           const tools::channel_name& channel,
                           tools::event_range range, event_output& output) {
  auto done = follow_one(stream, channel, range, output);
  auto partitions = done || range.partition ? 0 : done.error().partitions;
  if (partitions == 0)
    return done;
  std::vector<tools::event_range> ranges;
  if (done.error().field == actors::log_has_moved) {
    ranges.push_back(whole_partition(range, 0));
  } else if (range.epoch.empty()) {
    auto spans = tools::find_spans(stream.client(), channel, range, partitions);
    if (!spans)
      return spans.error();
    for (const auto& x : *spans) {
      say_omissions({x.is_from_earliest ? 0 : x.removed});
      // The server has refused the range, so the sealed log has none of it.
      if (x.partition != tools::sealed_log)
        ranges.push_back(x.start_of(range));
    }
  } else {
    // The channel had one partition when we began.
    range.partition = 0;
    ranges.push_back(range);
  }
  return follow_partitions(stream.client(), channel, std::move(ranges),
                           partitions, output);
}

} // namespace eventd::eventctl
