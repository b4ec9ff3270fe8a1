// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <optional>

#include <boost/json/serialize.hpp>

#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

/// Erases removed data from the files of a node.
namespace eventd::runtime {

namespace {

constexpr uint64_t reclaim_poll_ms = 50;

/// The longest wait, and the default. After it, the answer is 202.
constexpr uint64_t reclaim_wait_s_max = 86'400;

struct reclaim_query {
  std::optional<uint64_t> node;
  std::optional<uint64_t> ticket;
  uint64_t wait_s = reclaim_wait_s_max;
};

result<reclaim_query> parse_reclaim_query(std::string_view text) {
  auto parameters = EVENTD_TRY(split_query(text));
  reclaim_query query;
  for (const auto& given : parameters) {
    std::string name{given.name};
    if (name != "node" && name != "ticket" && name != "wait")
      return failure{ec::invalid_request,
                     "the parameters are node, ticket and wait", name};
    auto number = parse_number(given.value);
    if (!number)
      return failure{ec::invalid_request,
                     "parameter " + name + " must be a whole number", name};
    if (name == "wait")
      query.wait_s = std::min(*number, reclaim_wait_s_max);
    else
      (name == "node" ? query.node : query.ticket) = number;
  }
  if (query.ticket && !query.node)
    return failure{ec::invalid_request,
                   "a ticket needs the node that has given it", "node"};
  return query;
}

/// Polls, because a call to another node cannot wait as long as this may take.
task<result<bool>> await_erasure(http_session& session,
                                 actors::eraser_actor eraser, uint64_t ticket,
                                 uint64_t wait_s) {
  auto& bus = session.bus();
  auto end_ms = bus.now_ms() + static_cast<int64_t>(wait_s) * 1'000;
  while (bus.now_ms() < end_ms) {
    auto is_done
      = co_await bus.asks().ask(eraser, actors::atom::status_v, ticket);
    if (!is_done || *is_done)
      co_return is_done;
    if (session.shared().draining)
      co_return failure{ec::shutting_down, "the node is stopping"};
    co_await sleep_ms(reclaim_poll_ms);
  }
  co_return co_await bus.asks().ask(eraser, actors::atom::status_v, ticket);
}

task<result<boost::json::object>> run_reclaim(http_session& session) {
  EVENTD_CO_ASSIGN(auto query, parse_reclaim_query(session.request().query));
  const auto& shared = session.shared();
  if (!shared.wiring.erasers)
    co_return failure{ec::not_found, "this node has no data directory"};
  auto erasers = shared.wiring.erasers();
  auto node = query.node.value_or(shared.options.node_id);
  if (!erasers.contains(node))
    co_return failure{ec::not_found,
                      "there is no node " + std::to_string(node)};
  result<uint64_t> ticket = query.ticket.value_or(0);
  if (!query.ticket)
    ticket
      = co_await session.bus().asks().ask(erasers[node], actors::atom::erase_v);
  if (!ticket)
    co_return ticket.error();
  EVENTD_CO_ASSIGN(auto is_done, co_await await_erasure(session, erasers[node],
                                                        *ticket, query.wait_s));
  boost::json::object answer{
    {"node", node}, {"ticket", *ticket}, {"done", is_done}};
  auto& nodes = answer["nodes"].emplace_array();
  for (const auto& x : erasers)
    nodes.emplace_back(x.first);
  co_return answer;
}

} // namespace

task<> handle_reclaim(http_session& session) {
  auto answer = co_await run_reclaim(session);
  if (!answer)
    co_return co_await session.fail_as_node(answer.error());
  result<std::string> text = boost::json::serialize(*answer);
  unsigned status = answer->at("done").as_bool() ? 200 : 202;
  co_await session.answer_json(text, status);
}

} // namespace eventd::runtime
