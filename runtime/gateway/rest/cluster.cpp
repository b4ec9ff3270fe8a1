// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <string>
#include <string_view>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/protocol/cluster_view.hpp"
#include "runtime/base/config/node_address.hpp"
#include "runtime/base/text/json_check.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

/// Lists the nodes of the cluster, and changes its membership.
namespace eventd::runtime {

namespace {

/// This is long, because a joining node first gets a snapshot of every shard.
constexpr uint64_t change_timeout_s = 600;

/// Enough for `{"id":4,"address":"HOST:PORT"}` with the longest host name.
constexpr size_t node_bytes_max = 4'096;

using actors::cluster_view, actors::member_change;

failure bad_field(std::string text, std::string field) {
  return {ec::invalid_request, std::move(text), std::move(field)};
}

/// Reads the body of "add".
result<member_change> parse_node(std::string_view body) {
  auto parsed = EVENTD_TRY(parse_json(body));
  const auto* object = parsed.if_object();
  if (object == nullptr)
    return bad_field("the body must be an object with id and address",
                     /*field=*/"");
  for (const auto& member : *object)
    if (member.key() != "id" && member.key() != "address")
      return bad_field("unknown field",
                       std::string{std::string_view{member.key()}});
  member_change out;
  const auto* id = object->if_contains("id");
  boost::system::error_code wrong;
  if (id != nullptr && (id->is_int64() || id->is_uint64()))
    out.node = id->to_number<uint64_t>(wrong);
  if (wrong || out.node == 0 || out.node > node_id_max)
    return bad_field("id must be a node's id (1 to 65535)", "id");
  const auto* address = object->if_contains("address");
  if (address == nullptr || !address->is_string())
    return bad_field("address must be a string, HOST:PORT", "address");
  auto read = parse_node_address(std::string_view{address->get_string()});
  if (!read)
    return bad_field(read.error().detail, "address");
  if (read->is_wildcard())
    return bad_field("the other nodes cannot connect to " + read->text(),
                     "address");
  out.address = read->text();
  return out;
}

task<result<member_change>> read_change(http_session& session) {
  auto name = session.request().name;
  if (name.empty()) {
    EVENTD_CO_ASSIGN(auto body, co_await session.read_body(node_bytes_max));
    co_return parse_node(body);
  }
  auto node = parse_node_id(name);
  if (!node)
    co_return bad_field(node.error().detail, "id");
  using kind = member_change::kind;
  auto is_delete = session.method() == "DELETE";
  auto verb = is_delete ? kind::remove : kind::replace;
  if (session.request().subresource == "cordon")
    verb = is_delete ? kind::uncordon : kind::cordon;
  co_return member_change{verb, *node, {}};
}

task<result<cluster_view>> carry_out(http_session& session) {
  auto cluster = session.shared().wiring.cluster;
  if (!cluster) {
    failure why{ec::not_found, "this node is not part of a cluster"};
    if (const auto& usage = session.shared().wiring.usage)
      for (const auto& warning : usage().warnings)
        why.detail += "; " + warning;
    co_return why;
  }
  if (!session.request().query.empty())
    co_return bad_field("this request takes no parameter",
                        std::string{session.request().query});
  if (session.method() == "GET")
    co_return co_await session.bus().asks().ask(cluster,
                                                actors::atom::status_v);
  EVENTD_CO_ASSIGN(auto wanted, co_await read_change(session));
  auto done = co_await find_owner<cluster_view>([&] {
    return session.bus().asks().wait_for(change_timeout_s, cluster,
                                         actors::atom::change_v, wanted);
  });
  // After an incident, operators first ask what was changed.
  spdlog::info("cluster: {} node {}{}: {}", verb_of(wanted), wanted.node,
               wanted.address.empty() ? "" : " at " + wanted.address,
               done ? "done" : done.error().detail);
  co_return done;
}

task<std::string> why_needed(http_session& session) {
  auto cluster = session.shared().wiring.cluster;
  if (!cluster)
    co_return "this node runs alone, so no other can take over";
  auto view
    = co_await session.bus().asks().ask(cluster, actors::atom::status_v);
  if (!view)
    co_return view.error().detail;
  for (const auto& node : view->document.at("nodes").as_array())
    if (node.at("self").as_bool() && !node.at("safeToStop").as_bool())
      co_return node.at("neededBecause").as_string().c_str();
  co_return "";
}

} // namespace

task<> handle_safe_to_stop(http_session& session) {
  if (auto why = co_await why_needed(session); !why.empty())
    co_return co_await session.fail({ec::not_ready, std::move(why)}, 503);
  co_await session.answer_uncached("text/plain; charset=utf-8", "ok\n");
}

task<> handle_cluster(http_session& session) {
  auto answer = co_await carry_out(session);
  if (!answer)
    co_return co_await session.fail_as_node(answer.error());
  auto text = boost::json::serialize(answer->document);
  co_await session.answer_uncached("application/json", text);
}

} // namespace eventd::runtime
