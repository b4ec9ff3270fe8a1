// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/partitions.hpp"

#include <algorithm>

#include "actors/base/protocol/partition.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::tools {

namespace {

/// Reads no event, so that the answer only tells where `place` is.
result<http_answer> look_at(http_client& server, const channel_name& channel,
                            const std::string& place,
                            std::optional<int64_t> partition,
                            const std::string& epoch = {}) {
  event_range nothing{
    .from = place, .to = "earliest", .epoch = epoch, .partition = partition};
  return server.call({"GET",
                      channel.events_path() + nothing.query(),
                      {{"Accept", "application/x-ndjson"}},
                      {}});
}

result<partition_span> find_span(http_client& server,
                                 const channel_name& channel,
                                 const event_range& range, int64_t partition) {
  auto from = range.from.empty() ? "earliest" : range.from;
  auto begin
    = EVENTD_TRY(look_at(server, channel, from, partition, range.epoch));
  auto first = parse_number(begin.header("Eventd-Next-Offset"));
  auto end = parse_number(begin.header("Eventd-End-Offset"));
  if (auto to = parse_number(range.to); to && end) {
    end = std::min(*to, *end);
  } else if (!range.to.empty()) {
    auto stop = EVENTD_TRY(look_at(server, channel, range.to, partition));
    end = parse_number(stop.header("Eventd-Next-Offset"));
  }
  if (!first || !end)
    return failure{ec::internal, "the answer for partition "
                                   + partition_word(partition)
                                   + " has no offsets"};
  return partition_span{partition,
                        std::string{begin.header("Eventd-Epoch")},
                        *first,
                        std::max(*first, *end),
                        from == "earliest",
                        account_in(begin).removed};
}

} // namespace

void add_partition_flag(command to, std::optional<int64_t>& out,
                        const std::string& about) {
  static_assert(sealed_log == -1);
  to.add_option("--partition", &out, about)
    .between_or("sealed", 0, actors::partitions_max - 1);
}

uint32_t count_partitions(http_client& server, const channel_name& channel) {
  auto answer = look_at(server, channel, "latest", std::nullopt);
  return answer ? 0 : answer.error().partitions;
}

result<std::vector<partition_span>> find_spans(http_client& server,
                                               const channel_name& channel,
                                               const event_range& range,
                                               uint32_t partitions) {
  auto sealed = look_at(server, channel, "latest", sealed_log);
  if (!sealed && sealed.error() != ec::invalid_request)
    return sealed.error();
  auto is_sealed_epoch
    = sealed
      && (range.epoch.empty() || range.epoch == sealed->header("Eventd-Epoch"));
  auto has_offset = parse_number(range.from) || parse_number(range.to);
  if (has_offset && !is_sealed_epoch && partitions > 1)
    return failure{ec::invalid_request,
                   channel.text() + " has " + std::to_string(partitions)
                     + " partitions, each with its own offsets: name one with "
                       "--partition, or give earliest, latest or a time"};
  std::vector<partition_span> spans;
  auto rest = range;
  if (is_sealed_epoch) {
    auto span = EVENTD_TRY(find_span(server, channel, range, sealed_log));
    spans.push_back(std::move(span));
    if (parse_number(range.to))
      return spans;
    rest.epoch.clear();
    if (has_offset)
      rest.from = "earliest";
  }
  for (uint32_t i = 0; i < partitions; ++i) {
    auto span = EVENTD_TRY(find_span(server, channel, rest, i));
    spans.push_back(std::move(span));
  }
  return spans;
}

} // namespace eventd::tools
