// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Changes of objects, exchanges and bindings.

#include "runtime/extensions/amqp/declarations.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "runtime/extensions/amqp/permissions.hpp"
#include "runtime/gateway/access/route_rights.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace json = boost::json;

using actors::channel_kind, actors::ensure_object, actors::target_ptr;

namespace {

/// Adds the annotations that say what a new exchange keeps.
void add_retention(json::object& notes, const actors::exchange_spec& wanted,
                   const session& client) {
  auto matches = [&](std::string_view pattern) {
    return pattern.ends_with('*')
             ? wanted.name.starts_with(pattern.substr(0, pattern.size() - 1))
             : wanted.name == pattern;
  };
  const auto* key = actors::copies_key;
  if (client.hub().members.all_speak(actors::feature::overdraft)) {
    if (std::ranges::any_of(client.node.without_copies, matches))
      notes[key] = "none";
    else if (wanted.is_durable)
      notes[key] = "if-room";
  }
  if (!wanted.is_durable || !notes.contains(key))
    notes["eventd.dev/retention-bytes"]
      = std::to_string(wanted.is_durable ? actors::durable_exchange_bytes
                                         : actors::transient_exchange_bytes);
}

/// The most unbinds in progress for a deleted exchange. They share their syncs.
constexpr size_t parallel_unbinds_max = 64;

refusal default_exchange() {
  return {reply_code::access_refused,
          "operation not permitted on the default exchange"};
}

outcome<actors::exchange_spec> exchange_of(const method& x) {
  actors::exchange_spec made;
  made.is_delayed = x.type == actors::delayed_exchange_type;
  auto inner = actors::find_field(x.table, "x-delayed-type");
  const auto* type = std::ranges::find(
    actors::exchange_types, made.is_delayed && inner ? inner->value : x.type);
  if (type == actors::exchange_types.end() && made.is_delayed)
    return refusal{reply_code::precondition_failed,
                   "Invalid argument, 'x-delayed-type' must be an existing "
                   "exchange type: direct, fanout, topic or headers"};
  // RabbitMQ's federation falls back to a fanout exchange only after a 503.
  if (type == actors::exchange_types.end())
    return refusal{x.type == "x-federation-upstream"
                     ? reply_code::command_invalid
                     : reply_code::precondition_failed,
                   "unknown exchange type '" + std::string{x.type}
                     + "'; eventd has direct, fanout, topic, headers and "
                       "x-delayed-message"};
  made.name = x.exchange;
  made.type
    = static_cast<actors::exchange_type>(type - actors::exchange_types.begin());
  made.is_durable = x.durable;
  made.auto_deletes = x.auto_delete;
  made.is_internal = x.internal;
  if (auto other = actors::find_field(x.table, "alternate-exchange")) {
    if (other->type != 'S')
      return refusal{reply_code::precondition_failed,
                     "invalid arg 'alternate-exchange': must be a string"};
    made.alternate = other->value;
  }
  auto arguments = actors::table_to_json(x.table);
  arguments.erase("alternate-exchange");
  if (made.is_delayed)
    arguments.erase("x-delayed-type");
  made.ignored_arguments = actors::arguments_to_store(arguments);
  return made;
}

json::object annotated(const actors::exchange_spec& x) {
  json::object made;
  ensure_object(made["metadata"])["annotations"] = exchange_annotations(&x);
  return made;
}

/// Whether another change has come first, or the cluster needs a moment.
bool is_worth_repeating(const actors::object_request& x, const failure& why) {
  return (is_retryable(why) && why != ec::shutting_down && why != ec::no_space)
         || why == ec::already_exists
         || (x.verb != actors::object_verb::create
             && (why == ec::conflict || why == ec::not_found));
}

} // namespace

task<outcome<>> declarations::change(planner plan,
                                     actors::object_query wanted) {
  using enum actors::object_verb;
  auto& bus = client_.bus();
  auto end_ms = bus.now_ms() + limits::amqp_timeout_ms;
  for (uint64_t tries = 0;; ++tries) {
    result<actors::object_list> found;
    if (wanted.kind)
      found = co_await bus.find_objects(wanted);
    if (!found)
      co_return refusal::of(found.error());
    auto request = plan(found->objects.empty() ? nullptr : found->objects[0]);
    if (!request || !*request)
      co_return request ? outcome<>{} : request.error();
    const auto& x = **request;
    auto done = co_await bus.change_object(x);
    if (done || done.error() == ec::timeout) // It may be stored then, too.
      client_.caller()->note_change({x.verb == create  ? "create"
                                     : x.verb == patch ? "update"
                                                       : "delete",
                                     x.group, x.plural, "", x.namespace_name,
                                     x.name},
                                    !done           ? 504
                                    : done->created ? 201
                                                    : 200,
                                    "over AMQP");
    if (done)
      co_return outcome<>{};
    if (!is_worth_repeating(x, done.error()) || bus.now_ms() >= end_ms)
      co_return refusal::of(done.error());
    co_await session::pause(tries);
  }
}

outcome<> declarations::check(const actors::resource_kind& kind,
                              std::string_view name, std::string_view verb,
                              std::string_view subresource) {
  return client_.check({verb, kind.group, kind.plural, subresource,
                        client_.space, actors::object_name_for(name)});
}

/// Whoever may create it may also declare it again.
outcome<> declarations::check_sight(const actors::resource_kind& kind,
                                    std::string_view name) {
  if (client_.caller()->may({"create", kind.group, kind.plural, "",
                             client_.space, actors::object_name_for(name)}))
    return {};
  return check(kind, name, "get");
}

declarations::planned declarations::creation(const actors::resource_kind& kind,
                                             std::string_view name,
                                             json::object document) {
  document["apiVersion"] = kind.api_version();
  document["kind"] = kind.name;
  auto& meta = ensure_object(document["metadata"]);
  meta["name"] = actors::object_name_for(name);
  meta["namespace"] = client_.space;
  auto made = creation_of(kind, client_.space, json::serialize(document));
  made.name = actors::object_name_for(name);
  if (auto ok
      = access::check_routes(*client_.caller(), kind, made.body, nullptr);
      !ok)
    return refusal::of(ok.error());
  return std::optional{std::move(made)};
}

refusal declarations::inequivalent(const actors::route_target& x,
                                   std::string_view what,
                                   const json::value& given,
                                   const json::value& current) const {
  auto shown = [](const json::value& y) -> std::string {
    if (y.is_null())
      return "none";
    return "'" + (y.is_string() ? std::string{y.get_string()} : serialize(y))
           + "'";
  };
  return {reply_code::precondition_failed,
          "inequivalent arg '" + std::string{what} + "' for "
            + client_.title(x.queue ? "queue" : "exchange", x.spec().name)
            + ": received " + shown(given) + " but current is "
            + shown(current)};
}

task<outcome<>> declarations::remove_only(target_ptr x) {
  return change([this, x](const auto&) -> planned {
    auto now = routes().newest(*x);
    return now ? std::optional{removal_of(*now)} : std::nullopt;
  });
}

/// The CONTROLLER would do it too, but only after the client has its answer.
task<outcome<>> declarations::remove_abandoned() {
  for (std::set<std::string> tried;;) {
    auto all = routes().abandoned();
    auto next = std::ranges::find_if(all, [&](const target_ptr& x) {
      return x->namespace_name == client_.space && tried.insert(x->uid).second;
    });
    if (next == all.end())
      co_return outcome<>{};
    EVENTD_CO_TRY(co_await remove_only(*next));
  }
}

task<outcome<>> declarations::remove(target_ptr x) {
  client_.losses.used(*x);
  EVENTD_CO_TRY(co_await remove_only(std::move(x)));
  co_return co_await remove_abandoned();
}

// -- exchanges ----------------------------------------------------------------

outcome<target_ptr> declarations::find_exchange(std::string_view name) const {
  if (name.empty())
    return default_exchange();
  if (auto found = routes().exchange(client_.space, name))
    return found;
  return refusal::not_found(client_.title("exchange", name));
}

outcome<> declarations::compare(const actors::route_target& x,
                                const actors::exchange_spec& wanted) const {
  auto traits = [](const actors::exchange_spec& y) {
    auto type = actors::exchange_types.at(static_cast<size_t>(y.type));
    return json::object{
      {"type", y.is_delayed ? actors::delayed_exchange_type : type},
      {"x-delayed-type", type},
      {"durable", y.is_durable},
      {"auto_delete", y.auto_deletes},
      {"internal", y.is_internal},
      {"alternate-exchange",
       y.alternate ? json::value(*y.alternate) : json::value()}};
  };
  auto current = traits(x.exchange.value());
  for (const auto& [name, value] : traits(wanted))
    if (value != current[name])
      return inequivalent(x, name, value, current[name]);
  return {};
}

declarations::planned
declarations::plan_exchange(actors::exchange_spec wanted,
                            const actors::object_ptr& channel) {
  auto known = routes().exchange(client_.space, wanted.name);
  if (known && known->object) {
    auto same = compare(*known, wanted);
    return same ? planned{} : same.error();
  }
  if (auto other = channel ? read_target(channel) : nullptr;
      other && routes().newest(*other))
    return refusal{reply_code::precondition_failed,
                   "the Channel " + other->log_key + " is another exchange"};
  if (channel || !known)
    EVENTD_TRY(check(channel_kind, wanted.name, channel ? "update" : "create"));
  if (channel && !read_target(channel))
    EVENTD_TRY(check_adoption(client_, *channel));
  wanted.owns_channel = !channel;
  json::object document;
  auto& notes
    = ensure_object(ensure_object(document["metadata"])["annotations"]);
  for (const auto& [key, value] : exchange_annotations(&wanted))
    if (!value.is_null())
      notes[key] = value;
  notes["eventd.dev/durability"] = wanted.is_durable ? "fsync" : "memory";
  add_retention(notes, wanted, client_);
  // The default of the namespace may be an engine.
  ensure_object(document["spec"])["channelTemplate"] = actors::plain_template();
  auto made = creation(channel_kind, wanted.name, std::move(document));
  if (made && channel)
    *made = patch_of(*channel, annotated(wanted));
  return made;
}

task<outcome<>> declarations::ensure_exchange(actors::exchange_spec wanted) {
  return change(
    std::bind_front(&declarations::plan_exchange, this, wanted),
    {&channel_kind, client_.space, actors::object_name_for(wanted.name)});
}

task<outcome<>> declarations::realize(target_ptr exchange) {
  if (exchange->object)
    co_return outcome<>{};
  co_return co_await ensure_exchange(exchange->exchange.value());
}

task<outcome<>> declarations::declare_exchange(const method& x) {
  if (x.exchange.empty())
    co_return default_exchange();
  auto ok = check_sight(channel_kind, x.exchange);
  if (ok)
    ok = co_await remove_abandoned();
  if (!ok)
    co_return ok;
  auto found = find_exchange(x.exchange);
  if (x.passive)
    co_return found ? outcome<>{} : found.error();
  EVENTD_CO_ASSIGN(auto wanted, exchange_of(x));
  if (found && client_.is_in_cluster())
    client_.losses.declared_again(*found);
  if (found)
    co_return compare(**found, wanted);
  if (x.exchange.starts_with("amq."))
    co_return refusal{reply_code::access_refused,
                      "exchange name '" + wanted.name
                        + "' contains reserved prefix 'amq.*'"};
  EVENTD_CO_TRY(co_await check_shared_log(client_, wanted.name));
  co_return co_await ensure_exchange(wanted);
}

/// The queues and exchanges that have yet to leave an exchange.
struct declarations::unbinding {
  actors::binding_change edit;
  std::vector<target_ptr> bound;
  size_t workers = 0;
  outcome<> done = {};
};

task<> declarations::unbind_some(std::shared_ptr<unbinding> all) {
  while (!all->bound.empty() && all->done) {
    auto next = std::move(all->bound.back());
    all->bound.pop_back();
    if (auto done = co_await edit_bindings(next, all->edit); !done)
      all->done = done;
  }
  --all->workers;
  client_.progress.notify();
}

task<outcome<>> declarations::delete_exchange(const method& x) {
  auto title = client_.title("exchange", x.exchange);
  if (x.exchange.empty())
    co_return default_exchange();
  if (x.exchange.starts_with("amq."))
    co_return refusal{reply_code::access_refused,
                      "deletion of system " + title + " not allowed"};
  auto found = find_exchange(x.exchange);
  if (auto ok = check(channel_kind, x.exchange, "delete"); !ok || !found)
    co_return ok;
  // Its bindings go first, so the CONTROLLER would refuse too late.
  if (const auto& own = (*found)->exchange.value();
      own.is_protected && own.owns_channel)
    co_return refusal::of(actors::refusal_by_protection(
      *(*found)->object, "its exchange cannot be deleted"));
  auto bound = routes().bound_to(client_.space, x.exchange);
  if (x.if_unused && !std::ranges::all_of(bound, &actors::route_target::is_tap))
    co_return refusal{reply_code::precondition_failed, title + " in use"};
  auto all = std::make_shared<unbinding>();
  all->edit = {actors::binding_verb::unbind_all, {std::string{x.exchange}}};
  all->bound = std::move(bound);
  all->workers = std::min(all->bound.size(), parallel_unbinds_max);
  for (auto left = all->workers; left > 0; --left)
    spawn(client_.bus().context(), unbind_some(all),
          client_.shared_from_this());
  co_await client_.progress.wait_for([&] { return all->workers == 0; });
  if (!all->done)
    co_return all->done;
  co_return co_await remove(*found);
}

// -- bindings -----------------------------------------------------------------

task<outcome<>> declarations::edit_bindings(target_ptr x,
                                            actors::binding_change edit) {
  return change([this, x, edit](const auto&) -> planned {
    // A built-in exchange has just got its object.
    auto now = x->object ? routes().newest(*x)
                         : routes().exchange(client_.space, x->spec().name);
    if (!now || !now->object)
      return {};
    if (edit.verb == actors::binding_verb::bind
        && routes().has_binding(*now, edit.binding))
      return {};
    if (routes().rows_of(*now) > 0)
      return std::optional{edit.as_request(*now)};
    if (!edit.changes_list_of(*now))
      return {};
    return std::optional{
      client_.hub().members.all_speak(actors::feature::binding_rows)
        ? edit.as_request(*now)
        : edit.as_patch(*now)};
  });
}

outcome<target_ptr> declarations::destination_of(const method& x, bool binds) {
  if (x.exchange.empty())
    return default_exchange();
  // An unbind must not hide from `check_own_queues` where messages came from.
  auto is_own = x.id == method_id::queue_unbind
                && exclusive_.contains(std::string{x.queue});
  auto ok = binds || is_own ? check(channel_kind, x.exchange, "watch", "events")
                            : outcome<>{};
  if (ok && (x.id == method_id::queue_bind || x.id == method_id::queue_unbind))
    return find_queue(x.queue, "update");
  if (ok)
    ok = check(channel_kind, x.destination, "create", "events");
  if (ok)
    ok = check(channel_kind, x.destination, "update");
  return ok ? find_exchange(x.destination) : ok.error();
}

task<outcome<>> declarations::bind(const method& x) {
  auto binds
    = x.id == method_id::queue_bind || x.id == method_id::exchange_bind;
  auto to = destination_of(x, binds);
  if (!to && to.error().code != reply_code::not_found)
    co_return to.error();
  actors::binding_change edit{binds ? actors::binding_verb::bind
                                    : actors::binding_verb::unbind,
                              {std::string{x.exchange}, std::string{x.key},
                               actors::table_to_json(x.table)}};
  if (!binds) {
    if (to)
      EVENTD_CO_TRY(co_await edit_bindings(*to, edit));
    co_return co_await remove_abandoned();
  }
  for (const auto& each : {find_exchange(x.exchange), to}) {
    EVENTD_CO_ASSIGN(auto target, each);
    EVENTD_CO_TRY(co_await realize(target));
  }
  auto done = co_await edit_bindings(*to, edit);
  // An auto-delete exchange may have lost its last binding just before.
  EVENTD_CO_ASSIGN(auto source, find_exchange(x.exchange));
  client_.losses.used(*source);
  co_return done;
}

} // namespace eventd::runtime::amqp
