// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/dead_letter.hpp"

#include <algorithm>

#include "actors/base/protocol/partition.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/subscription/inheritance.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// A failed event names so many different failures. Past it, the oldest goes.
constexpr size_t attempt_runs_max = 4;

/// A failed event keeps so much of the last answer.
constexpr size_t answer_bytes_max = 512;

/// Begins the data of a dead letter if it does not quote an answer.
constexpr std::string_view own_words = "dispatch error: ";

/// Returns UTF-8 of a bounded length. It leaves out a character that was cut.
std::string start_of(std::string_view text) {
  text = text.substr(0, limits::given_up_reason_bytes_max);
  for (size_t cut = 0; cut < 4 && cut < text.size(); ++cut)
    if (auto rest = text.substr(0, text.size() - cut); is_utf8(rest))
      return std::string{rest};
  return readable(std::string{text});
}

} // namespace

error_extensions make_error_extensions(std::string url,
                                       const delivery_outcome& outcome) {
  error_extensions x;
  x.dest = std::move(url);
  x.code = outcome.status == 0 ? 500 : outcome.status;
  auto data = outcome.status == 0 ? std::string{own_words} + outcome.error
                                  : outcome.body;
  if (!outcome.reply_error.empty()) {
    x.code = bad_reply_code;
    data = std::string{own_words}
           + "the reply is not a valid event: " + outcome.reply_error;
  }
  x.data = to_base64(start_and_end(data, limits::error_data_bytes_max));
  return x;
}

header_list extra_attributes_of(const delivery_request& request) {
  header_list out;
  if (request.leg != delivery_leg::dead_letter || !request.error)
    return out;
  out.emplace_back("knativeerrordest", request.error->dest);
  out.emplace_back("knativeerrorcode", std::to_string(request.error->code));
  if (!request.error->data.empty())
    out.emplace_back("knativeerrordata", request.error->data);
  if (auto text = header_value(request.headers, cause_header); !text.empty()) {
    auto cause = event_cause::parse(text);
    std::string key{cause.subscription};
    if (!cause.through.empty())
      key.erase(key.find('/') + 1).append(cause.through);
    out.emplace_back("eventddeadsubscription", whole_name(key));
    out.emplace_back("eventddeadoffset", std::to_string(cause.offset));
    if (auto partition = partition_in(cause.subscription))
      out.emplace_back("eventddeadpartition", std::to_string(*partition));
  }
  std::erase_if(out, [](const auto& x) {
    return x.second.empty()
           || std::ranges::any_of(x.second, [](unsigned char c) {
                return (c < 0x20 && c != '\t') || c == 0x7f;
              });
  });
  return out;
}

void name_event(failed_event& x, const event_view& event) {
  x.id = start_of(event.id());
  x.cause.source = start_of(event.source());
  x.cause.type = start_of(event.type());
}

void add_failure(failed_event& x, std::string_view url,
                 const delivery_outcome& outcome, int64_t wall_ms) {
  attempt_run run{1,
                  outcome.reply_error.empty() ? outcome.status : bad_reply_code,
                  start_of(describe(url, outcome))};
  auto& runs = x.cause.runs;
  if (!runs.empty() && runs.back().error == run.error)
    ++runs.back().count;
  else
    runs.push_back(std::move(run));
  if (runs.size() > attempt_runs_max)
    runs.erase(runs.begin());
  ++x.cause.attempts;
  x.cause.answer = readable(start_and_end(outcome.body, answer_bytes_max));
  x.at_ms = wall_ms;
}

failed_event failure_in_cursor(log_offset offset, const tracked_event& event) {
  failed_event made;
  made.offset = offset.value;
  made.key = event.key;
  if (event.leg == delivery_leg::dead_letter) {
    delivery_outcome last;
    last.body = from_base64(event.error.data).value_or("");
    if (last.body.starts_with(own_words))
      last.error = std::exchange(last.body, {}).substr(own_words.size());
    else
      last.status = event.error.code;
    add_failure(made, event.error.dest, last, 0);
    made.cause.attempts = made.cause.runs[0].count = 0;
  } else if (event.attempts > 0) {
    made.cause.attempts = event.attempts;
    made.cause.runs.push_back(
      {event.attempts, event.last_status,
       event.is_postponed
         ? std::string{postponed_error}
         : "the reason was lost in a restart or a change of leader"});
  }
  return made;
}

bool ends_loop(const delivery_outcome& outcome) {
  return outcome.hints.reason == attempt_reason::loop;
}

std::string describe(std::string_view url, const delivery_outcome& outcome) {
  std::string text;
  if (!outcome.reply_error.empty())
    text = "a reply that is not a valid event (" + outcome.reply_error + ")";
  else if (outcome.status == 0)
    text = outcome.error.empty() ? "no answer" : outcome.error;
  else
    text = "status " + std::to_string(outcome.status);
  text += " from ";
  text += url;
  if (outcome.hints.reason == attempt_reason::transform)
    text = outcome.error;
  else if (outcome.hints.reason != attempt_reason::other
           && outcome.hints.reason != attempt_reason::forbidden_target)
    text += ": " + outcome.error;
  return start_and_end(text, limits::given_up_reason_bytes_max);
}

bool has_private_error(const delivery_outcome& outcome) {
  return outcome.hints.reason == attempt_reason::transform
         || outcome.hints.reason == attempt_reason::redirect;
}

std::string describe_for_log(std::string_view url,
                             const delivery_outcome& outcome) {
  if (has_private_error(outcome))
    return "status " + std::to_string(outcome.status) + " from "
           + std::string{url};
  return describe(url, outcome);
}

} // namespace eventd::actors
