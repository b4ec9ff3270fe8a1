// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr uint64_t audit_timeout_s = 5;

struct audit_request {
  uint64_t node = 0;
  access::audit_query query = {};
};

result<audit_request> parse_audit_request(std::string_view text,
                                          uint64_t self) {
  audit_request request{self};
  auto parameters = EVENTD_TRY(split_query(text));
  for (const auto& given : parameters) {
    if (given.name == "since") {
      request.query.since_ms = EVENTD_TRY(parse_time(given.value));
    } else if (given.name == "after") {
      request.query.after = given.value;
    } else if (given.name == "node") {
      request.node = parse_number(given.value).value_or(0);
    } else if (given.name != "log") {
      return unknown_parameter(given);
    } else if (given.value == "changes" || given.value == "refusals") {
      request.query.is_for_refusals = given.value == "refusals";
    } else {
      return failure{ec::invalid_request,
                     "parameter log must be changes or refusals", "log"};
    }
  }
  return request;
}

task<result<std::string>> audit_page_for(http_session& session) {
  namespace json = boost::json;
  const auto& shared = session.shared();
  EVENTD_CO_ASSIGN(auto request, parse_audit_request(session.request().query,
                                                     shared.options.node_id));
  auto readers
    = shared.wiring.audit_readers
        ? shared.wiring.audit_readers()
        : decltype(shared.wiring.audit_readers()){{request.node, {}}};
  if (!readers.contains(request.node))
    co_return failure{ec::not_found, "the cluster has no such node", "node"};
  if (!readers[request.node])
    co_return failure{ec::not_found,
                      "this node keeps no audit log; start it with --tls or "
                      "--audit-dir"};
  const auto& query = request.query;
  auto question = session.bus().asks().ask_within(
    audit_timeout_s, readers[request.node], actors::atom::read_v,
    query.is_for_refusals, query.since_ms, query.after);
  auto lines = co_await std::move(question);
  json::object page{{"node", request.node}};
  auto& nodes = page["nodes"].emplace_array();
  for (const auto& [node, reader] : readers)
    nodes.emplace_back(node);
  json::array entries;
  // A client would retry an error, but should go on with the other nodes.
  if (!lines)
    page["problem"] = lines.error().detail;
  for (auto rest = lines ? std::string_view{*lines} : std::string_view{};
       !rest.empty();)
    if (auto entry = actors::parse_document(take_word(rest, '\n'));
        entry && entry->contains("problem"))
      page["problem"] = entry->at("problem");
    else if (entry)
      entries.push_back(std::move(*entry));
  if (lines && lines->size() >= access::audit_page_bytes && !entries.empty())
    page["next"] = actors::string_at(entries.back().get_object(), "id");
  page["entries"] = std::move(entries);
  co_return json::serialize(page);
}

} // namespace

task<> handle_audit(http_session& session) {
  auto page = co_await audit_page_for(session);
  co_await session.answer_json(page);
}

} // namespace eventd::runtime
