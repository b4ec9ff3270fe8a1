// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/route_rights.hpp"

#include <set>

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/queues/policy.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::access {

namespace {

/// A right on the events of an object, and the route that needs it.
struct route_right {
  std::string_view verb;
  const actors::resource_kind* kind = nullptr;
  std::string name; ///< Empty: all objects of the kind.
  std::string route = {};

  auto operator<=>(const route_right&) const = default;

  action in(std::string_view space) const {
    return {verb, kind->group, kind->plural, "events", space, name};
  }
};

/// A pattern can match any name, so these rights are those on all objects.
std::set<route_right> policy_rights_in(const json::object& document) {
  using actors::channel_kind, actors::queue_kind;
  auto policy = actors::read_policy(document);
  if (!policy)
    return {};
  std::set<route_right> rights;
  auto route = json::serialize(actors::object_at(document, "spec"));
  auto add_exit = [&](const auto& from, const std::string& exchange) {
    rights.insert({"watch", &from, "", route});
    if (exchange.empty())
      rights.insert({"create", &queue_kind, "", route});
    else
      rights.insert(
        {"create", &channel_kind, actors::object_name_for(exchange), route});
  };
  if (const auto& to = policy->dead_letter_exchange)
    add_exit(queue_kind, *to);
  if (const auto& to = policy->alternate)
    add_exit(channel_kind, *to);
  // The key also steers the queues that have declared another exchange.
  if (policy->dead_letter_key) {
    add_exit(queue_kind, "");
    rights.insert({"create", &channel_kind, "", route});
  }
  return rights;
}

/// @param is_new then the caller is the owner, if the queue is exclusive
std::set<route_right> route_rights_in(const actors::resource_kind& kind,
                                      const json::object& document,
                                      bool is_new) {
  using actors::channel_kind, actors::queue_kind, actors::object_name_for;
  if (&kind == &actors::queue_policy_kind)
    return policy_rights_in(document);
  std::set<route_right> made;
  std::string own{actors::string_at(document, "metadata.name")};
  auto add_bindings = [&](const actors::amqp_spec& spec) {
    for (const auto& x : spec.bindings) {
      auto route = json::serialize(actors::bindings_to_json({x}));
      made.insert({"watch", &channel_kind, object_name_for(x.exchange), route});
      if (&kind == &channel_kind)
        made.insert({"create", &kind, own, route});
    }
  };
  auto add_exit = [&](const std::string& exchange,
                      const std::optional<std::string>& key, bool is_private) {
    auto route = exchange + '\n' + key.value_or("");
    if (!is_private)
      made.insert({"watch", &kind, own, route});
    if (exchange.empty())
      made.insert({"create", &queue_kind, key ? object_name_for(*key) : ""});
    else
      made.insert({"create", &channel_kind, object_name_for(exchange), route});
  };
  if (&kind == &queue_kind) {
    if (auto x = actors::read_queue(document)) {
      add_bindings(*x);
      if (const auto& to = x->rules.dead_letter_exchange)
        add_exit(*to, x->rules.dead_letter_key,
                 is_new && !x->connection.empty());
    }
  } else if (auto x = actors::read_exchange(document); x && *x) {
    add_bindings(**x);
    if (const auto& to = (*x)->alternate)
      add_exit(*to, {}, false);
  }
  return made;
}

result<void> check_policy_names(caller& who, std::string_view space,
                                const json::object& document) {
  auto policy = actors::read_policy(document);
  if (!policy)
    return {}; // Admission refuses it.
  // With the default exchange, a key can name any queue.
  auto by_key
    = policy->dead_letter_key ? std::optional<std::string>{""} : std::nullopt;
  result<void> ok;
  for (const auto& to :
       {policy->dead_letter_exchange, policy->alternate, by_key})
    if (ok && to)
      ok = who.check_name(amqp_right::write, space, "exchange", *to);
  return ok;
}

/// Checks the patterns of an AmqpUser for a dead letter or alternate exchange.
result<void> check_exit_names(caller& who, const actors::resource_kind& kind,
                              const json::object& document) {
  auto space = actors::string_at(document, "metadata.namespace");
  if (&kind == &actors::queue_policy_kind)
    return check_policy_names(who, space, document);
  auto check = [&](std::string_view word, const std::string& own,
                   const std::optional<std::string>& to) -> result<void> {
    if (!to)
      return {};
    auto ok = who.check_name(amqp_right::read, space, word, own);
    return ok ? who.check_name(amqp_right::write, space, "exchange", *to) : ok;
  };
  if (&kind == &actors::queue_kind) {
    auto x = actors::read_queue(document);
    return x ? check("queue", x->name, x->rules.dead_letter_exchange)
             : x.error();
  }
  auto x = EVENTD_TRY(actors::read_exchange(document));
  const auto& exchange = x;
  return exchange ? check("exchange", exchange->name, exchange->alternate)
                  : result<void>{};
}

bool has_routes(const actors::resource_kind& kind) {
  return &kind == &actors::channel_kind || &kind == &actors::queue_kind
         || &kind == &actors::queue_policy_kind;
}

} // namespace

bool may_lack_route_rights(const caller& who, const actors::resource_kind& kind,
                           std::string_view namespace_name) {
  if (!has_routes(kind))
    return false;
  for (const auto* other : {&actors::channel_kind, &actors::queue_kind})
    for (const auto* verb : {"watch", "create"})
      if (!who.may(route_right{verb, other, ""}.in(namespace_name)))
        return true;
  return false;
}

result<void> check_routes(caller& who, const actors::resource_kind& kind,
                          std::string_view document,
                          const actors::stored_object* before) {
  if (!who.is_checked() || !has_routes(kind))
    return {};
  auto now = EVENTD_TRY(actors::parse_document(document));
  auto needed = route_rights_in(kind, now, before == nullptr);
  if (before)
    for (const auto& x : route_rights_in(
           kind, actors::parse_document(before->document()).value(), false))
      needed.erase(x);
  for (const auto& x : needed)
    EVENTD_TRY(who.check(x.in(actors::string_at(now, "metadata.namespace"))));
  return who.account() ? check_exit_names(who, kind, now) : result<void>{};
}

} // namespace eventd::runtime::access
