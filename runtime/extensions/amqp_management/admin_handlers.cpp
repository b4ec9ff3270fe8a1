// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Virtual hosts, users, permissions, policies and definitions.

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/extensions/amqp_management/definitions.hpp"
#include "runtime/extensions/amqp_management/handlers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

using actors::amqp_user, actors::to_stored;

namespace {

json::object show_vhost(const vhost& host) {
  auto fields = host.metadata;
  fields["name"] = to_stored(host.name);
  fields["metadata"] = host.metadata;
  fields["tracing"] = false;
  return fields;
}

/// @param list "users", "permissions", or any other for topic permissions
task<result<rows>> find_users(call& request, std::string_view list) {
  auto name = request.part("user");
  auto ok = request.check(
    administrator, name.empty() ? on_kind("list", actors::user_kind)
                                : on_kind("get", actors::user_kind, "",
                                          actors::object_name_for(name)));
  EVENTD_CO_TRY(ok);
  auto users = co_await request.users(name);
  if (!users || (users->empty() && !name.empty()))
    co_return users ? no_such_object() : users.error();
  rows items;
  for (const auto& user : *users) {
    auto add = [&](const auto& x, const char* key, const std::string& value) {
      if (!request.host || request.host->name == x.vhost)
        items.push_back({json::object{{"user", user.name},
                                      {"vhost", x.vhost},
                                      {key, value},
                                      {"write", x.write},
                                      {"read", x.read}}});
    };
    if (list == "users")
      items.push_back(
        {json::object{{"name", user.name},
                      {"password_hash", user.password_hash},
                      {"hashing_algorithm", access::own_hashing},
                      {"tags", json::array(user.tags.begin(), user.tags.end())},
                      {"limits", json::object{}},
                      {"loopback_only", user.is_loopback_only}}});
    else if (list == "permissions")
      for (const auto& x : user.permissions)
        add(x, "configure", x.configure);
    else
      for (const auto& x : user.topics)
        add(x, "exchange", x.exchange);
  }
  co_return items;
}

/// Returns whether the permission is new.
task<result<bool>> store_permission(call& request, const json::object& entry) {
  auto is_first = false;
  auto done = co_await request.edit_user(
    bytes_at(entry, "user"), [&](amqp_user& user, bool is_new) -> answering {
      is_first = grant(user, entry);
      co_return is_new
        ? failure{ec::invalid_request, "there is no user '" + user.name + "'"}
        : result<void>{};
    });
  co_return done ? is_first : done;
}

bool is_for_operator(const call& request) {
  return request.part("list") == "operator-policies";
}

task<result<rows>> find_policies(call& request, bool is_operator) {
  using actors::string_at;
  const auto& kind = actors::queue_policy_kind;
  auto name = request.part("name");
  auto visible = request.hosts_for(kind);
  if (!visible)
    co_return visible.error();
  auto space = request.host ? request.host->space : "";
  auto object
    = name.empty() ? "" : actors::policy_object_name(name, is_operator);
  EVENTD_CO_ASSIGN(auto all, co_await request.documents(kind, space, object));
  rows items;
  co_await request.bus().compute(all.size() * limits::pattern_bytes_max, [&] {
    for (const auto& document : all) {
      auto host = std::ranges::find(
        *visible, string_at(document, "metadata.namespace"), &vhost::space);
      auto x = actors::read_policy(document);
      if (host != visible->end() && x && x->is_operator == is_operator
          && (name.empty() || name == x->name))
        items.push_back({json::object{{"vhost", to_stored((*host)->name)},
                                      {"name", to_stored(x->name)},
                                      {"pattern", x->pattern_text},
                                      {"apply-to", x->apply_to},
                                      {"definition", x->definition},
                                      {"priority", x->priority}}});
    }
  });
  co_return items;
}

/// Whether an export leaves it out, because no import could declare it.
bool is_implicit(const row& x) {
  const auto& queue = x.target->queue;
  if (queue && (!queue->connection.empty() || x.name().starts_with("amq.")))
    return true;
  return x.binding ? x.binding->exchange.empty()
                   : x.name().empty() || x.name().starts_with("amq.");
}

task<result<rows>> rows_to_export(call& request, std::string_view list) {
  if (list == "users" || list.ends_with("permissions"))
    co_return co_await find_users(request, list);
  if (list == "policies" || list == "parameters")
    co_return co_await find_policies(request, list == "parameters");
  result<rows> items;
  if (list == "vhosts") {
    for (const auto& [space, host] : request.hosts)
      items->push_back({show_vhost(host)});
    co_return items;
  }
  auto what = list == "queues"      ? listed::queues
              : list == "exchanges" ? listed::exchanges
                                    : listed::bindings;
  items = co_await request.collect(what);
  if (items)
    std::erase_if(*items, is_implicit);
  co_return items;
}

json::object exported(const row& item, const definition_list& list) {
  auto fields = show(item);
  if (list.key == "parameters") {
    json::object parameter{{"component", "operator_policy"},
                           {"vhost", fields["vhost"]},
                           {"name", fields["name"]}};
    fields.erase("vhost");
    fields.erase("name");
    parameter["value"] = std::move(fields);
    return parameter;
  }
  // RabbitMQ refuses a user with both a password and a hash. It would store our
  // hash, which it cannot check, and so lock that user out.
  if (list.key == "users")
    fields["password"] = "";
  if (!item.target)
    return fields;
  if (item.is_queue())
    actors::ensure_object(fields["arguments"])["x-queue-type"] = fields["type"];
  json::object entry;
  for (const auto& x : list.fields)
    if (x.key != "type" || !item.is_queue())
      entry[x.key] = std::move(fields[x.key]);
  return entry;
}

/// Definitions are all of a server or virtual host. A permission is too little.
result<void> check_definitions(const call& request, std::string_view verb) {
  auto space = request.host ? request.host->space : "";
  auto ok = request.check(administrator,
                          on_kind(verb, actors::queue_policy_kind, space));
  for (const auto* kind : {&actors::queue_kind, &actors::channel_kind})
    if (ok)
      ok = request.check(administrator, on_kind(verb, *kind, space));
  return ok && !request.host
           ? request.check(administrator, on_kind(verb, actors::user_kind))
           : ok;
}

} // namespace

// -- virtual hosts ------------------------------------------------------------

answering get_vhosts(call& request) {
  auto sees_all = request.has_tag(monitoring);
  EVENTD_CO_ASSIGN(auto visible,
                   request.hosts_for(actors::queue_kind, sees_all));
  EVENTD_CO_ASSIGN(auto queues,
                   co_await request.collect(listed::queues, sees_all));
  EVENTD_CO_ASSIGN(auto sums, co_await add_up(request, queues));
  rows items;
  for (const auto* host : visible) {
    items.push_back({show_vhost(*host)});
    add_figures(items.back().fields, sums[host]);
  }
  if (request.host)
    co_return co_await request.send_first(items);
  co_return co_await request.send_list(std::move(items));
}

answering put_vhost(call& request) {
  auto entry = co_await request.read(vhost_shape);
  if (!entry)
    co_return entry.error();
  auto is_new = co_await request.put_vhost(*entry);
  // As in RabbitMQ, its creator gets all permissions there.
  if (is_new && *is_new && request.has_tag(administrator)) {
    json::object all{{"user", to_stored(request.user())},
                     {"vhost", entry->at("name")},
                     {"configure", ".*"},
                     {"write", ".*"},
                     {"read", ".*"}};
    EVENTD_CO_TRY(co_await store_permission(request, all));
  }
  co_return co_await request.confirm(is_new);
}

answering delete_vhost(call& request) {
  auto ok = check_definitions(request, "delete");
  if (ok)
    ok = request.check(administrator, on_kind("update", actors::namespace_kind,
                                              "", request.host->space));
  if (ok) // Otherwise clients would only see that their permissions are gone.
    ok = co_await close_connections(request);
  if (ok)
    ok = co_await request.delete_vhost(*request.host);
  if (ok) // Some may have connected again meanwhile.
    ok = co_await close_connections(request);
  co_return co_await request.confirm(ok);
}

// -- users --------------------------------------------------------------------

answering get_users(call& request) {
  auto list = request.part("list");
  EVENTD_CO_ASSIGN(auto items, co_await find_users(request, list));
  auto is_one
    = request.path.contains("user")
      && (list == "users"
          || (request.host && (list == "permissions" || items.empty())));
  if (is_one)
    co_return co_await request.send_first(items);
  co_return co_await request.send_list(std::move(items));
}

answering put_user(call& request) {
  auto fields = user_shape;
  // Or a script that sets a password would take the user's tags away.
  std::ranges::find(fields, "tags", &member::key)->fallback = {};
  EVENTD_CO_ASSIGN(auto entry, co_await request.read(fields));
  co_return co_await request.confirm(co_await request.edit_user(
    request.part("name"), [&](amqp_user& user, bool is_new) {
      return request.set_login(user, is_new, entry);
    }));
}

answering delete_user(call& request) {
  EVENTD_CO_TRY(co_await find_users(request, "users"));
  co_return co_await request.confirm(
    co_await request.remove(administrator, actors::user_kind, "",
                            actors::object_name_for(request.part("user"))));
}

answering put_permission(call& request) {
  const auto& fields
    = request.part("list") == "permissions" ? permission_shape : topic_shape;
  EVENTD_CO_ASSIGN(auto entry, co_await request.read(fields));
  co_return co_await request.confirm(co_await store_permission(request, entry));
}

answering delete_permission(call& request) {
  const auto& host = request.host->name;
  auto exchange = request.part("exchange");
  co_return co_await request.confirm(co_await request.edit_user(
    request.part("user"), [&](amqp_user& user, bool) -> answering {
      auto count
        = request.part("list") == "permissions"
            ? std::erase_if(user.permissions,
                            [&](const auto& x) { return x.vhost == host; })
            : std::erase_if(user.topics, [&](const auto& x) {
                return x.vhost == host
                       && (exchange.empty() || x.exchange == exchange);
              });
      co_return count == 0 ? no_such_object() : result<void>{};
    }));
}

// -- policies -----------------------------------------------------------------

answering get_policies(call& request) {
  EVENTD_CO_ASSIGN(auto items,
                   co_await find_policies(request, is_for_operator(request)));
  if (request.path.contains("name"))
    co_return co_await request.send_first(items);
  co_return co_await request.send_list(std::move(items));
}

answering put_policy(call& request) {
  EVENTD_CO_ASSIGN(auto entry, co_await request.read(policy_shape));
  co_return co_await request.confirm(
    co_await request.put_policy(entry, is_for_operator(request)));
}

answering delete_policy(call& request) {
  auto is_operator = is_for_operator(request);
  auto found = co_await find_policies(request, is_operator);
  if (!found || found->empty())
    co_return found ? no_such_object() : found.error();
  auto tag = is_operator ? administrator : policymaker;
  co_return co_await request.confirm(co_await request.remove(
    tag, actors::queue_policy_kind, request.host->space,
    actors::policy_object_name(request.part("name"), is_operator)));
}

// -- definitions --------------------------------------------------------------

answering get_definitions(call& request) {
  auto text = json::serialize(
    json::object{{"rabbit_version", rabbitmq_version},
                 {"rabbitmq_version", rabbitmq_version},
                 {"product_name", "eventd"},
                 {"product_version", request.shared().wiring.version}});
  text.pop_back();
  if (request.host)
    text
      += R"(,"original_vhost_name":)" + json::serialize(request.path["vhost"]);
  EVENTD_CO_TRY(check_definitions(request, "list"));
  for (const auto& list : definition_lists) {
    if (request.host && !list.is_in_vhost)
      continue;
    EVENTD_CO_ASSIGN(auto items, co_await rows_to_export(request, list.key));
    text.append(",\"").append(list.key).append("\":[");
    for (const auto* comma = ""; const auto& item : items) {
      auto entry = exported(item, list);
      if (request.host)
        entry.erase("vhost");
      text.append(std::exchange(comma, ",")).append(json::serialize(entry));
      EVENTD_CO_TRY(co_await request.write(std::exchange(text, {})));
    }
    text += ']';
  }
  co_return co_await request.finish(text + '}');
}

answering post_definitions(call& request) {
  EVENTD_CO_TRY(check_definitions(request, "create"));
  EVENTD_CO_ASSIGN(auto body, co_await request.session.read_body(
                                limits::definitions_bytes_max));
  result<definitions> given;
  co_await request.bus().compute(16 * body.size(), [&] {
    given = read_definitions(body, request.part("vhost"));
  });
  if (!given)
    co_return given.error();
  if (request.has_tag(administrator))
    request.caller().permit_all_names();
  auto report = co_await import_definitions(request, *given);
  co_await request.bus().compute(body.size(), [&] { given = definitions{}; });
  if (!report)
    co_return report.error();
  if (report->left_out.empty())
    co_return co_await request.confirm(false);
  json::object answer;
  if (!report->broken.empty())
    answer = {{"error", "bad_request"}, {"reason", report->broken}};
  answer["left_out"]
    = json::array(report->left_out.begin(), report->left_out.end());
  unsigned status = report->broken.empty() ? 200 : 400;
  co_await request.session.answer_json(json::serialize(answer), status);
  co_return result<void>{};
}

} // namespace eventd::runtime::management
