// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/pod_log_reader.hpp"

#include <utility>

#include "actors/kind/workloads/pod.hpp"
#include "runtime/gateway/kube_api/request.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// A follower notices after at most this time that its client has left.
constexpr uint64_t log_wait_ms = 5'000;

failure invalid_log_option(const std::string& name, const std::string& why) {
  return {ec::invalid_resource, name + ": " + why, name};
}

result<uint64_t> log_number(const query_parameter& option, uint64_t least) {
  auto is_negative = option.value.starts_with('-');
  auto number = parse_number(option.value.substr(is_negative ? 1 : 0));
  if (!number)
    return failure{ec::invalid_request,
                   "query parameter " + option.name + ": '" + option.value
                     + "' is not a number",
                   option.name};
  if (is_negative || *number < least)
    return invalid_log_option(
      option.name, "Invalid value: " + option.value + ": must be greater than "
                     + (least == 0 ? "or equal to 0" : "0"));
  return *number;
}

result<void> read_log_option(const query_parameter& option, int64_t now_ms,
                             log_query& out) {
  if (option.name == "container")
    out.container = option.value;
  else if (option.name == "follow")
    out.follows = is_true(option.value);
  else if (option.name == "previous")
    out.what.previous = is_true(option.value);
  else if (option.name == "timestamps")
    out.what.timestamps = is_true(option.value);
  if (option.name == "sinceTime") {
    auto time = parse_rfc3339(option.value);
    if (!time)
      return failure{ec::invalid_request,
                     "query parameter sinceTime: '" + option.value
                       + "' is not a time such as 2026-01-02T03:04:05Z",
                     option.name};
    out.what.since_ms = static_cast<uint64_t>(std::max<int64_t>(*time, 0));
  }
  auto is_tail = option.name == "tailLines";
  if (!is_tail && option.name != "limitBytes" && option.name != "sinceSeconds")
    return {};
  auto number = EVENTD_TRY(log_number(option, is_tail ? 0 : 1));
  auto now = static_cast<uint64_t>(now_ms);
  if (option.name == "sinceSeconds")
    out.what.since_ms = now - std::min(number, now / 1'000) * 1'000;
  else
    (is_tail ? out.what.tail : out.bytes_max) = number;
  out.what.has_tail = out.what.has_tail || is_tail;
  return {};
}

/// Refuses a request for a process that the Pod does not have, in the words of
/// Kubernetes.
result<void> check_process(const boost::json::object& pod,
                           const log_query& query) {
  auto state = actors::state_of_pod(pod);
  std::string name{actors::string_at(actors::container_status_of(pod), "name")};
  auto named = "container \"" + name + "\" in pod \"" + state.name + '"';
  auto has_lived = state.last_exit.has_value();
  auto is_job_over = state.phase == actors::pod_phase::succeeded
                     || state.phase == actors::pod_phase::failed;
  if (!query.container.empty() && query.container != name)
    return failure{ec::invalid_request, "container " + query.container
                                          + " is not valid for pod "
                                          + state.name};
  if (query.what.previous && (!has_lived || is_job_over))
    return failure{ec::invalid_request,
                   "previous terminated " + named + " not found"};
  if (state.phase == actors::pod_phase::waiting && !has_lived)
    return failure{
      ec::invalid_request,
      named + " is waiting to start: "
        + (state.reason.empty() ? "ContainerCreating" : state.reason)};
  return {};
}

} // namespace

result<log_query> parse_log_query(std::string_view query, int64_t now_ms) {
  auto all = EVENTD_TRY(split_query(query));
  log_query parsed;
  int starts = 0;
  for (const auto& option : all) {
    EVENTD_TRY(read_log_option(option, now_ms, parsed));
    starts
      += option.name == "sinceTime" || option.name == "sinceSeconds" ? 1 : 0;
  }
  if (starts > 1)
    return invalid_log_option("sinceTime",
                              "Forbidden: at most one of `sinceTime` or "
                              "`sinceSeconds` may be specified");
  return parsed;
}

task<result<std::string>> pod_log_reader::begin(std::string namespace_name,
                                                std::string name) {
  // Followers wait at the FORWARDER, as members of groups do.
  if (query_.follows && bus_.shared().group_asks >= limits::group_asks_max)
    co_return failure{ec::overloaded,
                      "too many requests are waiting for groups and logs"};
  actors::object_query pod_query{&actors::pod_kind, namespace_name, name};
  EVENTD_CO_ASSIGN(auto found, co_await bus_.find_objects(pod_query));
  if (found.objects.empty())
    co_return failure{ec::not_found,
                      "there is no Pod '" + namespace_name + '/' + name + "'"};
  EVENTD_CO_ASSIGN(auto pod,
                   actors::parse_document(found.objects.front()->document()));
  EVENTD_CO_TRY(check_process(pod, query_));
  workload_ = actors::workload_of(pod);
  query_.what.pod = name;
  auto answer = co_await ask();
  if (!answer && answer.error() == ec::not_found)
    co_return failure{ec::unreachable,
                      "the Pod '" + name
                        + "' is not running; it is being replaced or removed"};
  if (!answer)
    co_return answer.error();
  query_.what.wait_ms = log_wait_ms;
  co_return take(std::move(*answer));
}

task<result<std::string>> pod_log_reader::next() {
  ++bus_.shared().group_asks;
  auto answer = co_await ask();
  // The process was replaced between two requests, and may have written more.
  if (answer && answer->next == 0 && !std::exchange(query_.what.previous, true))
    answer = co_await ask();
  --bus_.shared().group_asks;
  if (!answer)
    co_return answer.error();
  co_return take(std::move(*answer));
}

/// Repeats the request while the workload's shard has no leader.
task<result<actors::log_answer>> pod_log_reader::ask() {
  auto attempt = [this] {
    return bus_.asks().wait_for(limits::ask_timeout_s,
                                bus_.shared().wiring.groups,
                                actors::atom::read_v, workload_, query_.what);
  };
  return find_owner<actors::log_answer>(std::move(attempt));
}

std::string pod_log_reader::take(actors::log_answer answer) {
  auto text = std::move(answer.text);
  text.resize(std::min<uint64_t>(text.size(), query_.bytes_max));
  query_.bytes_max -= text.size();
  query_.what.from = answer.next;
  is_ended_ = answer.is_ended || !query_.follows || query_.bytes_max == 0;
  return text;
}

} // namespace eventd::runtime
