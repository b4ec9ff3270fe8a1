// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/plan.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/replay/output_check.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

/// Finds --into. A bare name is in the namespace of the channel that is read.
/// @param has_answered false: the server may be mistyped, so it is not awaited
result<void> find_into(options& what, bool has_answered) {
  if (what.typed.into.empty())
    return {};
  auto names = EVENTD_TRY(tools::parse_name(
    what.typed.into, {.context = what.channel.ns}, tools::log_kinds));
  if (const auto& own = what.scope;
      !own.context.empty() && own.ns() != what.channel.ns
      && names.back().ns == what.channel.ns
      && !what.typed.into.starts_with(what.channel.ns + '/'))
    return failure{ec::invalid_config, "--into could be in " + own.ns()
                                         + " or in " + what.channel.ns
                                         + ": write its namespace"};
  tools::http_client server{what.server.address};
  waiter patient{what.typed.into, what.retry};
  auto found = tools::first_found(names, [&](const auto& x) -> result<void> {
    for (outage down;;) {
      auto answer = server.call({.target = x.path() + "/events?from=latest"});
      if (answer || answer.error().partitions > 0)
        return {};
      if (!has_answered && answer.error() == ec::unreachable)
        return answer.error();
      EVENTD_TRY(patient.wait(down, answer.error()));
    }
  });
  // The user may be allowed to publish there, but not to read.
  if (!found && found.error() != ec::forbidden)
    return found.error();
  if (found)
    tools::mention_queue(server, what.typed.into, *found);
  what.into = (found ? *found : tools::likeliest(names)).channel();
  if (what.into->text() == what.channel.text())
    return failure{ec::invalid_config,
                   "--into names the channel that is being read, so the "
                   "replay would feed itself"};
  return {};
}

result<void> open_range(plan& x, const tools::event_range& range) {
  auto source = EVENTD_TRY(x.what.typed.data_dir.empty()
                             ? make_online_source(x.what, x.resumes)
                             : make_offline_source(x.what));
  x.source = std::move(source);
  auto span = EVENTD_TRY(open_selection(
    *x.source, range, x.resumes ? std::nullopt : x.what.typed.last));
  x.span = span;
  x.token.enter(range.partition, x.span);
  return {};
}

/// Opens the range, or else fixes it in each partition.
result<void> open_new(plan& x) {
  const auto& what = x.what;
  tools::event_range range{what.from, what.to, what.epoch};
  range.partition = what.typed.partition;
  auto opened = open_range(x, range);
  if (opened || range.partition || opened.error().partitions == 0)
    return opened;
  if (what.typed.last)
    return failure{ec::invalid_request,
                   what.channel.text()
                     + " has several logs, each with its own order, so --last "
                       "needs --partition"};
  tools::http_client server{what.server.address};
  auto spans = EVENTD_TRY(
    tools::find_spans(server, what.channel, range, opened.error().partitions));
  server.close();
  for (const auto& span : spans) {
    x.token.spans.push_back({span, span.first});
    x.token.account.removed += span.removed;
  }
  x.source = make_online_source(what, /*resumes=*/true);
  return {};
}

result<void> plan_anew(plan& x) {
  auto found = tools::first_found(x.what.candidates, [&](const auto& name) {
    x.what.channel = name.channel();
    return open_new(x);
  });
  if (!found)
    return found.error();
  if (x.what.typed.data_dir.empty()) {
    tools::http_client server{x.what.server.address};
    tools::mention_queue(server, x.what.typed.channel, *found);
  }
  if (x.token.spans.empty()) {
    x.token.account = x.span.account;
    x.token.first = x.span.first;
  }
  auto ok = find_into(x.what, x.what.typed.data_dir.empty());
  name_command(x.token, x.what);
  return ok;
}

result<void> plan_the_rest(plan& x) {
  for (const auto& name : x.what.candidates)
    if (name.channel().text() == x.token.channel)
      x.what.channel = name.channel();
  EVENTD_TRY(find_into(x.what, false));
  EVENTD_TRY(check_matches(x.token, x.what));
  if (x.keeps_token())
    EVENTD_TRY(check_output(x.token, x.what.typed));
  auto is_merged = !x.token.spans.empty();
  auto text = is_merged ? "resumes in all partitions"
                        : "resumes at offset " + std::to_string(x.token.next);
  if (x.token.partition)
    text += " of partition " + tools::partition_word(*x.token.partition);
  if (!x.token.missing.empty())
    text += ", but first sends " + events_text(x.token.missing.size())
            + " that did not arrive";
  say(text);
  // A file of --output is cut back to what the token knows.
  if (x.keeps_token() && x.token.is_running && !x.what.typed.writes_a_file())
    say(
      std::string{"warning: the last run did not record where it stopped, so "
                  "this one may repeat its last events"}
      + (x.what.typed.output.empty() ? "" : "; its last line may be cut off"));
  if (is_merged) {
    x.source = make_online_source(x.what, /*resumes=*/true);
    return {};
  }
  auto opened = open_range(x, x.token.rest());
  if (!opened && opened.error() == ec::offset_trimmed)
    say(after_retention(x, x.token.next));
  if (!opened && opened.error() == ec::epoch_mismatch)
    say("the channel now has another log, so this replay cannot continue; "
        + how_to_start_over(x.what.typed));
  return opened;
}

} // namespace

result<plan> make_plan(const options& what) {
  plan made;
  made.what = what;
  if (!what.typed.resume.empty()) {
    auto token = EVENTD_TRY(load_token(what.typed.resume));
    made.resumes = token.has_value();
    made.token = token.value_or(resume_token{});
  }
  EVENTD_TRY(made.resumes ? plan_the_rest(made) : plan_anew(made));
  return made;
}

std::string after_retention(const plan& x, uint64_t next) {
  const auto& typed = x.what.typed;
  std::string words = "retention has overtaken the replay";
  if (!x.is_merged()) {
    auto range = x.token.rest();
    auto end = parse_number(std::exchange(range.to, {})).value_or(0);
    range.from = "earliest";
    if (auto left = x.source->open(range);
        left && std::min(left->first, end) > next) {
      words += ", which misses the offsets " + std::to_string(next) + " to "
               + std::to_string(std::min(left->first, end) - 1);
      if (left->first >= end)
        return words + "; nothing of its range is left";
    }
  }
  return words + "; to read what is left, "
         + (x.keeps_token() ? "remove " + typed.resume + " and " : "")
         + "use --from earliest" + (x.is_merged() ? "" : " --to " + x.token.to)
         + in_place_of_bounds(typed) + with_another_file(typed)
         + (x.is_merged()
              ? "; that repeats what was read from the other partitions"
              : "");
}

} // namespace eventd::replay
