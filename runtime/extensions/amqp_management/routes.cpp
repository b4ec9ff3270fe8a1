// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/routes.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/text/utf8.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/extensions/amqp_management/handlers.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::management {

namespace {

struct route {
  std::string_view method;
  /// ":key" takes a name, and "a|b" one of the words, with the key "list".
  std::string_view pattern;
  answering (*answer)(call&);
};

/// Terraform would take a 404 to mean that the virtual host is gone.
answering without_limits(call& request) {
  return request.session.method() == "DELETE" ? request.confirm(false)
                                              : request.send_list({});
}

constexpr auto all_routes = std::to_array<route>({
  {"GET", "overview", get_overview},
  {"GET", "whoami", get_whoami},
  {"GET", "nodes", get_nodes},
  {"GET", "nodes/:name", get_nodes},
  {"GET", "nodes/:name/memory", get_node_memory},
  {"GET", "federation-links", [](call& x) { return x.send_list({}); }},
  {"GET", "cluster-name", [](call& x) { return x.send({{"name", "eventd"}}); }},
  {"GET", "feature-flags", get_feature_flags},
  {"GET", "aliveness-test/:vhost", get_health},
  {"GET", "healthchecks/node", get_health},
  {"GET", "health/checks/alarms|local-alarms|virtual-hosts", get_health},
  {"GET", "health/checks/is-in-service|ready-to-serve-clients", get_health},

  {"GET", "queues|exchanges|bindings", list_targets},
  {"GET", "queues/detailed", list_targets},
  {"GET", "queues|exchanges|bindings/:vhost", list_targets},
  {"GET", "queues|exchanges/:vhost/:name", get_target},
  {"PUT", "queues|exchanges/:vhost/:name", put_target},
  {"DELETE", "queues|exchanges/:vhost/:name", delete_target},
  {"DELETE", "queues/:vhost/:name/contents", purge_queue},
  {"POST", "queues/:vhost/:name/get", get_messages},
  {"POST", "exchanges/:vhost/:source/publish", publish_message},

  {"GET", "queues/:vhost/:destination/bindings", get_bindings},
  {"GET", "exchanges/:vhost/:source/bindings/source", get_bindings},
  {"GET", "exchanges/:vhost/:destination/bindings/destination", get_bindings},
  {"GET", "bindings/:vhost/e/:source/q|e/:destination", get_bindings},
  {"POST", "bindings/:vhost/e/:source/q|e/:destination", post_binding},
  {"GET", "bindings/:vhost/e/:source/q|e/:destination/:key", get_bindings},
  {"DELETE", "bindings/:vhost/e/:source/q|e/:destination/:key", delete_binding},

  {"GET", "consumers", get_consumers},
  {"GET", "consumers/:vhost", get_consumers},
  {"GET", "connections", get_connections},
  {"GET", "vhosts/:vhost/connections", get_connections},
  {"GET", "connections/:name", get_connections},
  {"DELETE", "connections/:name", delete_connection},

  {"GET", "vhosts", get_vhosts},
  {"GET", "vhosts/:vhost", get_vhosts},
  {"PUT", "vhosts/:name", put_vhost},
  {"DELETE", "vhosts/:vhost", delete_vhost},

  {"GET", "users|permissions|topic-permissions", get_users},
  {"GET", "users/:user", get_users},
  {"PUT", "users/:name", put_user},
  {"DELETE", "users/:user", delete_user},
  {"GET", "users/:user/permissions|topic-permissions", get_users},
  {"GET", "vhosts/:vhost/permissions|topic-permissions", get_users},
  {"GET", "permissions|topic-permissions/:vhost/:user", get_users},
  {"PUT", "permissions|topic-permissions/:vhost/:user", put_permission},
  {"DELETE", "permissions|topic-permissions/:vhost/:user", delete_permission},
  {"DELETE", "topic-permissions/:vhost/:user/:exchange", delete_permission},

  {"GET", "policies|operator-policies", get_policies},
  {"GET", "policies|operator-policies/:vhost", get_policies},
  {"GET", "policies|operator-policies/:vhost/:name", get_policies},
  {"PUT", "policies|operator-policies/:vhost/:name", put_policy},
  {"DELETE", "policies|operator-policies/:vhost/:name", delete_policy},

  {"GET", "vhost-limits|user-limits", without_limits},
  {"GET", "vhost-limits/:vhost", without_limits},
  {"GET", "user-limits/:user", without_limits},
  {"DELETE", "vhost-limits/:vhost/:name", without_limits},
  {"DELETE", "user-limits/:user/:name", without_limits},

  {"GET", "definitions", get_definitions},
  {"GET", "definitions/:vhost", get_definitions},
  {"POST", "definitions", post_definitions},
  {"POST", "definitions/:vhost", post_definitions},
});

/// These do not look at `backend::hosts`.
constexpr std::array without_hosts{
  get_health, get_whoami, get_nodes,   get_node_memory, get_feature_flags,
  get_users,  put_user,   delete_user, get_connections, delete_connection};

/// Each is looked up in each row.
constexpr size_t columns_max = 128;

/// Returns the names in the path. Without a choice, "list" is its first word.
std::optional<json::object> match(std::string_view pattern,
                                  std::string_view path) {
  if (std::ranges::count(pattern, '/') != std::ranges::count(path, '/'))
    return {};
  json::object names;
  while (!pattern.empty()) {
    auto words = take_word(pattern, '/');
    auto given = percent_decoded(take_word(path, '/'));
    if (!given || (given->empty() && words != ":source")
        || (given->size() > UINT8_MAX && words != ":key"))
      return {};
    if (words.starts_with(':')) {
      names[words.substr(1)] = words == ":source" && given == "amq.default"
                                 ? ""
                                 : actors::to_stored(*given);
      continue;
    }
    auto is_list = names.empty() || words.find('|') != words.npos;
    while (take_word(words, '|') != *given)
      if (words.empty())
        return {};
    if (is_list)
      names["list"] = *given;
  }
  return names;
}

/// Fills in the path and the query of the request.
result<const route*> find_route(call& request) {
  auto method = request.session.method();
  auto path = request.session.request().path;
  std::string query; // Here a plus is a space.
  for (auto c : request.session.request().query)
    query += c == '+' ? std::string_view{"%20"} : std::string_view{&c, 1};
  auto parameters = EVENTD_TRY(split_query(query));
  request.query = std::move(parameters);
  for (auto text = request.option("columns"); !text.empty();)
    request.columns.insert(take_word(text, ','));
  if (request.columns.size() > columns_max)
    return failure{ec::invalid_request, "columns may have at most "
                                          + std::to_string(columns_max)
                                          + " names"};
  // A script that has left out a name must not delete more than it means.
  while (path.ends_with('/') && method != "DELETE")
    path.remove_suffix(1);
  std::string allowed;
  constexpr std::string_view prefix = "/api/";
  for (const auto& x : all_routes) {
    auto names = path.starts_with(prefix)
                   ? match(x.pattern, path.substr(prefix.size()))
                   : std::nullopt;
    if (names && x.method == (method == "HEAD" ? "GET" : method)) {
      request.path = std::move(*names);
      return &x;
    }
    if (names)
      allowed.append(allowed.empty() ? "" : ", ").append(x.method);
  }
  if (!allowed.empty())
    return failure{ec::method_not_allowed, "this route takes only " + allowed,
                   allowed};
  return failure{
    ec::not_found,
    "eventd does not have this route of RabbitMQ's management API; "
    "docs/reference/management-api.md lists those that it has"};
}

/// Finds the virtual host in the path, and checks that the caller may enter.
answering enter_host(call& request, const route& way) {
  auto name = request.part("vhost");
  auto space = actors::namespace_of_vhost(name);
  EVENTD_CO_TRY(co_await request.load_hosts(space));
  auto found = request.find_host(name);
  if (!found)
    co_return failure{way.answer == put_permission ? ec::invalid_request
                                                   : ec::not_found,
                      found.error().detail};
  request.hosts[space].name = name;
  request.host = *found;
  if (request.has_tag(administrator) || request.caller().may_enter(name)
      || (way.answer == get_connections && request.has_tag(monitoring)))
    co_return result<void>{};
  co_return request.caller().refuse(
    request.session.action(),
    {ec::forbidden, "User not authorised to access virtual host"});
}

std::string name_of_caller(const http_session& session) {
  const auto& caller = *session.caller();
  if (caller.account())
    return caller.account()->name;
  if (caller.is_checked())
    return caller.who().user;
  auto shown = access::read_credentials(session.fields(), {});
  return shown ? shown->user.value_or("guest") : "guest";
}

answering serve(http_session& session) {
  if (session.request().path == "/") // RabbitMQ has its web page there.
    co_return failure{ec::not_found,
                      "this port has only /api/; eventd's web page is /console "
                      "at the port of --listen"};
  auto ok = co_await session.log_in_with_password();
  if (!ok)
    co_return ok;
  call request{session, name_of_caller(session)};
  if (request.caller().account() && !request.has_tag(any_tag))
    co_return request.caller().refuse(session.action(),
                                      {ec::forbidden, "Not management user"});
  EVENTD_CO_ASSIGN(auto found, find_route(request));
  const auto& way = *found;
  if (way.method != "GET")
    ok = session.admit_change();
  if (ok && request.path.contains("vhost"))
    ok = co_await enter_host(request, way);
  else if (ok && std::ranges::count(without_hosts, way.answer) == 0)
    ok = co_await request.load_hosts();
  if (!ok)
    co_return ok;
  co_return co_await way.answer(request);
}

std::pair<unsigned, std::string_view> status_and_word(const failure& why) {
  switch (why.code) {
  case ec::unauthorized:
  case ec::forbidden:
    return {401, "not_authorised"};
  case ec::not_found:
    return {404, "Object Not Found"};
  case ec::offset_out_of_range:
    return {400, "page_out_of_range"};
  case ec::invalid_request:
  case ec::invalid_resource:
  case ec::immutable_field:
  case ec::conflict:
    return {400, "bad_request"};
  default:
    return {http_status(why.code), name_of(why.code)};
  }
}

} // namespace

task<> handle_request(http_session& session) {
  auto done = co_await serve(session);
  if (done)
    co_return;
  if (session.status() != 0)
    co_return session.cut_answer();
  const auto& why = done.error();
  auto [status, word] = status_and_word(why);
  auto& head = session.begin(status, &why);
  add_header(head, "Content-Type", "application/json");
  if (why == ec::unauthorized)
    add_header(head, "WWW-Authenticate",
               R"(Basic realm="RabbitMQ Management")");
  if (why == ec::method_not_allowed)
    add_header(head, "Allow", why.field);
  if (uint64_t wait_s = retry_after_s(status))
    add_header(head, "Retry-After", wait_s);
  co_await session.finish(json::serialize(
    json::object{{"error", word}, {"reason", actors::readable(why.detail)}}));
}

} // namespace eventd::runtime::management
