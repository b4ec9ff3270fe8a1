// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/trace.hpp"

#include "actors/kind/kind.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

result<trace_query> parse_trace_query(std::string_view query) {
  auto parameters = EVENTD_TRY(split_query(query));
  trace_query parsed;
  for (const auto& given : parameters) {
    if (given.name == "id" || given.name == "source") {
      (given.name == "id" ? parsed.id : parsed.source) = given.value;
      continue;
    }
    if (given.name != "offset" && given.name != "partition")
      return unknown_parameter(given);
    auto number = EVENTD_TRY(number_in(given));
    if (given.name == "offset")
      parsed.offset = number;
    else
      parsed.partition
        = static_cast<uint32_t>(std::min<uint64_t>(number, UINT32_MAX));
  }
  if (parsed.offset ? !parsed.id.empty() || !parsed.source.empty()
                    : parsed.id.empty())
    return failure{ec::invalid_request,
                   "name the event by id, with an optional source, or else by "
                   "offset",
                   "id"};
  return parsed;
}

} // namespace

task<> handle_trace(http_session& session) {
  auto query = parse_trace_query(session.request().query);
  if (!query)
    co_return co_await session.fail(query.error());
  if (auto ok = co_await session.reserve_answer(); !ok)
    co_return co_await session.fail_as_node(ok.error());
  const auto& caller = *session.caller();
  trace_reader reader{[&] { return session.has_client_left(); },
                      [&](const std::string& log) {
                        return caller.may(access::on_events("get", log));
                      },
                      [&](const actors::stored_object& x) {
                        return caller.may({"get", x.kind->group, x.kind->plural,
                                           "", x.namespace_name(), x.name()});
                      }};
  std::string key{session.request().key};
  auto text = co_await trace_event(session.bus(), key, *query, reader);
  if (auto spaced = with_plus_as_space(session.request().query);
      spaced && !text && text.error() == ec::not_found)
    if (auto other = parse_trace_query(*spaced))
      text = co_await trace_event(session.bus(), key, *other, reader);
  if (!text)
    co_return co_await session.fail(text.error());
  auto sending
    = session.answer_uncached("application/json", std::exchange(*text, {}));
  co_await std::move(sending);
}

} // namespace eventd::runtime
