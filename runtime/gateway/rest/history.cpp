// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/history.hpp"

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

/// The last hour of traffic, as far as the caller may see it.
namespace eventd::runtime {

namespace {

result<std::string> history_namespace(std::string_view query) {
  auto parameters = EVENTD_TRY(split_query(query));
  std::string space;
  for (const auto& given : parameters) {
    if (given.name != "namespace")
      return failure{ec::invalid_request,
                     "this request takes only the parameter namespace",
                     given.name};
    space = given.value;
  }
  return space;
}

} // namespace

task<> handle_history(http_session& session) {
  auto space = history_namespace(session.request().query);
  if (!space)
    co_return co_await session.fail(space.error());
  const auto& caller = *session.caller();
  const auto& logs = actors::channel_kind;
  auto sees_traffic = caller.may({"list", logs.group, logs.plural, "", *space});
  auto sees_disk = caller.may({.verb = "get", .path = "/metrics"});
  auto sees_nodes = caller.may({"get", "eventd.dev", "cluster"});
  boost::json::array samples;
  const auto& history = session.shared().wiring.history;
  for (const auto& sample :
       history ? history->samples(*space) : std::vector<history_sample>{}) {
    boost::json::object shown{{"time", sample.time_s}};
    if (const auto& sum = sample.traffic.front(); sees_traffic) {
      shown["published"] = static_cast<double>(sum.published) / 1'000;
      shown["delivered"] = static_cast<double>(sum.delivered) / 1'000;
      shown["failures"] = static_cast<double>(sum.failures) / 1'000;
      shown["lag"] = sum.lag;
    }
    if (sees_disk && sample.free_bytes != UINT64_MAX)
      shown["diskFree"] = sample.free_bytes;
    if (sees_nodes)
      shown["nodes"] = sample.nodes;
    samples.push_back(std::move(shown));
  }
  auto text = boost::json::serialize(
    boost::json::object{{"intervalSeconds", limits::history_interval_s},
                        {"samples", std::move(samples)}});
  co_await session.answer_uncached("application/json", text);
}

} // namespace eventd::runtime
