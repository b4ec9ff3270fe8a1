// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/options.hpp"

#include <algorithm>

#include "storage/model/words.hpp"

namespace eventd::replay {

namespace {

/// Reads `--from` and `--to`. A `--from EPOCH:OFFSET`, as a replay that stopped
/// tells where to go on, begins at that very offset.
result<void> read_places(const raw_options& raw, options& out) {
  auto colon = std::min(raw.from.find(':'), raw.from.size());
  auto epoch = parse_number(raw.from.substr(0, colon));
  auto offset = colon < raw.from.size()
                  ? parse_number(raw.from.substr(colon + 1))
                  : std::nullopt;
  if (epoch && offset) {
    out.epoch = std::to_string(*epoch);
    out.from = std::to_string(*offset);
  } else if (!raw.from.empty()) {
    auto from = tools::parse_place("--from", raw.from);
    if (!from)
      return from.error();
    out.from = std::move(*from);
  }
  if (raw.to.empty())
    return {};
  auto to = tools::parse_place("--to", raw.to);
  if (!to)
    return to.error();
  out.to = std::move(*to);
  return tools::check_order(out.from, out.to);
}

result<void> read_target(const raw_options& raw, options& out) {
  auto n = int(!raw.sink.empty()) + int(!raw.into.empty())
           + int(!raw.output.empty());
  if (n != 1)
    return failure{ec::invalid_config,
                   "give exactly one of --sink, --into and --output"};
  if (!raw.sink.empty()) {
    auto url = tools::parse_url(raw.sink);
    if (!url)
      return url.error();
    out.sink = std::move(*url);
  }
  if (!raw.into.empty()) {
    auto channel = tools::parse_channel(raw.into);
    if (!channel)
      return channel.error();
    if (channel->text() == raw.channel)
      return failure{ec::invalid_config,
                     "--into names the channel that is being read, so the "
                     "replay would feed itself"};
    out.into = std::move(*channel);
  }
  out.output = raw.output;
  return {};
}

} // namespace

result<options> check(const raw_options& raw) {
  options out;
  auto channel = tools::parse_channel(raw.channel);
  if (!channel)
    return channel.error();
  out.channel = std::move(*channel);
  auto filter = actors::event_filter::parse(raw.filter);
  if (!filter)
    return failure{ec::invalid_config, "--" + filter.error().detail};
  out.filter = *filter;
  auto speed = parse_speed(raw.speed);
  if (!speed)
    return speed.error();
  out.speed = *speed;
  if (auto target = read_target(raw, out); !target)
    return target.error();
  if (auto places = read_places(raw, out); !places)
    return failure{ec::invalid_config, places.error().detail};
  if (!raw.data_dir.empty() && !raw.server.url.empty())
    return failure{ec::invalid_config,
                   "--server and --data-dir cannot be used together"};
  if (!raw.data_dir.empty() && out.into)
    return failure{ec::invalid_config,
                   "--into publishes to a running server, so it cannot be used "
                   "with --data-dir: use --sink with the channel's URL"};
  if (!raw.data_dir.empty() && raw.partition.value_or(0) != 0)
    return failure{ec::invalid_config,
                   "a channel in a data directory has only the partition 0"};
  out.partition = raw.partition;
  out.data_dir = raw.data_dir;
  if (out.data_dir.empty()) {
    auto server = tools::choose_server(raw.server);
    if (!server)
      return server.error();
    out.server = std::move(*server);
  }
  out.resume = raw.resume;
  return out;
}

} // namespace eventd::replay
