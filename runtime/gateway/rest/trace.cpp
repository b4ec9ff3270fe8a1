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
  trace_query made;
  for (const auto& x : parameters) {
    if (x.name == "id" || x.name == "source") {
      (x.name == "id" ? made.id : made.source) = x.value;
      continue;
    }
    if (x.name != "offset" && x.name != "partition")
      return unknown_parameter(x);
    auto number = EVENTD_TRY(number_in(x));
    if (x.name == "offset")
      made.offset = number;
    else
      made.partition
        = static_cast<uint32_t>(std::min<uint64_t>(number, UINT32_MAX));
  }
  if (made.offset ? !made.id.empty() || !made.source.empty() : made.id.empty())
    return failure{ec::invalid_request,
                   "name the event by id, with an optional source, or else by "
                   "offset",
                   "id"};
  return made;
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
  if (!text)
    co_return co_await session.fail(text.error());
  auto sending
    = session.answer_uncached("application/json", std::exchange(*text, {}));
  co_await std::move(sending);
}

} // namespace eventd::runtime
