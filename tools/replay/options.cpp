// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/options.hpp"

#include <cmath>

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/object/duration.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "tools/client/selection.hpp"
#include "tools/replay/headers.hpp"

namespace eventd::replay {

namespace {

failure misuse(std::string why) {
  return {ec::invalid_config, std::move(why)};
}

/// Returns the message of the first rule whose condition holds.
result<void>
first_misuse(std::initializer_list<std::pair<bool, const char*>> rules) {
  for (const auto& [is_broken, why] : rules)
    if (is_broken)
      return misuse(why);
  return {};
}

/// Counts the flags that were given.
int given(const auto&... flags) {
  return (int{flags != std::remove_cvref_t<decltype(flags)>{}} + ...);
}

result<void> check_through_flags(const raw_options& x) {
  auto actions = given(x.lists, x.follow, x.cancel);
  auto starts = given(x.from, x.since, x.last);
  auto settings = given(x.to, x.until, x.partition, x.filter, x.speed,
                        x.parallel, x.is_dry_run, x.detaches, x.channel);
  return first_misuse({
    {given(x.data_dir), "--through needs a running server, not --data-dir"},
    {given(x.resume), "--through needs no --resume: the server tracks the "
                      "position, and --follow REPLAY shows it"},
    {given(x.headers), "--through sends the headers of the Subscription, so it "
                       "takes no --header"},
    {actions > 1, "give only one of --list, --follow and --cancel"},
    {actions && (starts || settings),
     "--list, --follow and --cancel start no replay: give them only --through"},
    {!actions && !starts,
     "say where the replay begins, with --since, --last or --from; --from "
     "earliest sends all events"},
    {x.detaches && x.is_dry_run, "--dry-run starts nothing to --detach from"},
  });
}

result<void> check_local_flags(const raw_options& x) {
  auto is_offline = !x.data_dir.empty();
  return first_misuse({
    {!given(x.channel), "name the channel, as in 'replay orders'"},
    {given(x.output) && given(x.headers, x.parallel),
     "--header and --parallel are for requests, and --output makes none"},
    {given(x.output) && x.output == x.resume,
     "--output and --resume need different files"},
    {is_offline && given(x.server.url),
     "--server and --data-dir cannot be used together"},
    {is_offline && given(x.into),
     "--into publishes to a running server, so it cannot be used with "
     "--data-dir: use --sink with the channel's URL"},
    {is_offline && x.partition.value_or(0) != 0,
     "a channel in a data directory has only the partition 0"},
  });
}

result<void> check_flags(const raw_options& x) {
  auto targets = given(x.through, x.sink, x.into, x.output);
  EVENTD_TRY(first_misuse({
    {!given(x.through) && given(x.detaches, x.lists, x.follow, x.cancel),
     "--detach, --list, --follow and --cancel need --through SUBSCRIPTION; "
     "'eventctl get replays' lists all replays"},
    {targets > 1 || (targets == 0 && !x.is_dry_run),
     "give exactly one of --through, --sink, --into and --output"},
    {given(x.from, x.since) > 1, "give --from or --since, but not both"},
    {given(x.to, x.until) > 1, "give --to or --until, but not both"},
  }));
  return given(x.through) ? check_through_flags(x) : check_local_flags(x);
}

result<void> read_bounds(const raw_options& raw, int64_t now_ms, options& out) {
  if (given(raw.from)) {
    auto start = tools::parse_start(raw.from);
    if (!start && runtime::parse_since(raw.from, now_ms))
      return misuse("--from takes no duration: write --since " + raw.from);
    if (!start)
      return start.error();
    out.epoch = start->epoch;
    out.from = start->from;
  }
  if (given(raw.since)) {
    auto since = EVENTD_TRY(tools::parse_ago("--since", raw.since, now_ms));
    out.from = since;
  }
  if (!given(raw.to, raw.until))
    return {};
  auto to = EVENTD_TRY(given(raw.to)
                         ? tools::parse_end(raw.to)
                         : tools::parse_ago("--until", raw.until, now_ms));
  out.to = std::move(to);
  return tools::check_order(out.from, out.to);
}

result<void> read_filter(const raw_options& raw, options& out) {
  auto sql
    = EVENTD_TRY(tools::filter_sql(given(raw.filter) ? raw.filter : "TRUE"));
  auto filter = actors::parse_typed_filter(sql);
  if (!filter)
    return misuse("--" + filter.error().detail);
  out.filter = *filter;
  out.filter_warning = runtime::warning_about_filter(raw.filter);
  return {};
}

result<void> read_timing(const raw_options& raw, options& out) {
  auto pace = EVENTD_TRY(parse_speed(given(raw.speed) ? raw.speed : "max"));
  out.speed = pace;
  if (given(raw.through)
      && (pace.how == speed::kind::factor || pace.value > INT32_MAX
          || pace.value != std::floor(pace.value)))
    return misuse("with --through, --speed is max or a whole number of events "
                  "a second, such as 100/s");
  if (!given(raw.max_wait))
    return {};
  auto ms = actors::parse_typed_duration(raw.max_wait);
  if (!ms)
    return misuse("--max-wait: " + ms.error().detail);
  out.retry.outage_max = std::chrono::milliseconds{*ms};
  return {};
}

result<void> read_target(const raw_options& raw, options& out) {
  if (given(raw.sink)) {
    auto url = EVENTD_TRY(tools::parse_url(raw.sink));
    out.sink = std::move(url);
  }
  auto headers = EVENTD_TRY(read_headers(raw.headers));
  tools::header_list own;
  if (given(raw.sink))
    own.emplace_back("User-Agent", "eventd-replay");
  if (auto login = tools::basic_login_in(raw.sink); !login.empty())
    own.emplace_back("Authorization", login);
  out.headers = with_headers(std::move(own), headers);
  for (const auto& header : out.headers)
    if (auto name = ascii::lower(header.first);
        given(raw.into) && (name == "authorization" || name.starts_with("ce-")))
      return misuse("--into sends batches with your own token, so it takes no "
                    "--header "
                    + header.first + ": use --sink with the channel's URL");
  return {};
}

result<void> read_source(const raw_options& raw, options& out) {
  if (!given(raw.data_dir)) {
    auto server = EVENTD_TRY(tools::choose_server(raw.server));
    out.server = std::move(server);
  }
  out.scope = {raw.scope.flag, out.server.ns};
  if (!given(raw.channel))
    return {};
  auto names
    = EVENTD_TRY(tools::parse_name(raw.channel, out.scope, tools::log_kinds));
  out.candidates = std::move(names);
  out.channel = out.candidates.front().channel();
  return {};
}

} // namespace

result<options> check(const raw_options& raw, int64_t now_ms) {
  EVENTD_TRY(check_flags(raw));
  options out{raw};
  if (auto ok = read_bounds(raw, now_ms, out); !ok)
    return misuse(ok.error().detail);
  for (auto* read : {read_filter, read_timing, read_target, read_source})
    EVENTD_TRY(read(raw, out));
  return out;
}

} // namespace eventd::replay
