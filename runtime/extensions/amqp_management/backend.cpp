// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/backend.hpp"

#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "runtime/extensions/amqp/protocol.hpp"
#include "runtime/extensions/amqp_management/definitions.hpp"
#include "runtime/gateway/access/audited_changes.hpp"
#include "runtime/gateway/access/route_rights.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

using actors::amqp_user, actors::ensure_object, actors::namespace_kind,
  actors::namespace_of_vhost, actors::string_at;

namespace {

/// Changes that are in progress together share their syncs.
constexpr size_t parallel_steps_max = 64;

/// How often a change is planned if others keep changing the object.
constexpr uint64_t edit_tries_max = 100;

/// What reading a user costs, for `bus::compute`.
constexpr size_t user_steps = 1'024;

// The annotations of a Namespace.
constexpr std::string_view name_note = "vhost.eventd.dev/name";
constexpr std::string_view description_note = "vhost.eventd.dev/description";
constexpr std::string_view tags_note = "vhost.eventd.dev/tags";

json::object& notes_of(json::object& document) {
  return ensure_object(ensure_object(document["metadata"])["annotations"]);
}

bool is_closed_to_amqp(std::string_view space) {
  return actors::is_reserved_namespace(space)
         || space == actors::system_namespace;
}

vhost read_vhost(const json::object& document) {
  using actors::annotation_of;
  vhost host{std::string{string_at(document, "metadata.name")},
             actors::from_stored(annotation_of(document, name_note))};
  host.is_named
    = !host.name.empty() && namespace_of_vhost(host.name) == host.space;
  host.metadata["description"] = annotation_of(document, description_note);
  if (auto tags = actors::parse_json(annotation_of(document, tags_note)))
    host.metadata["tags"] = *tags;
  host.metadata["default_queue_type"]
    = annotation_of(document, actors::default_type_annotation, "classic");
  return host;
}

std::string taken_by(const vhost& other) {
  return "its namespace " + other.space + " belongs to the virtual host '"
         + other.name + "'";
}

} // namespace

task<result<void>>
for_each_index(bus& on, size_t count,
               std::function<task<result<void>>(size_t)> step) {
  size_t next = 0;
  auto workers = std::min(count, parallel_steps_max);
  result<void> outcome;
  wakeup ended{on.context()};
  auto work = [&]() -> task<> {
    while (outcome && next < count) {
      result<void> done = node_stops();
      try {
        if (!on.shared().draining)
          done = co_await step(next++);
      } catch (const std::exception& thrown) {
        done = failure{ec::internal, thrown.what()};
      }
      if (outcome)
        outcome = done;
      // A step with nothing to do does not wait, but other clients need a turn.
      co_await net::post(on.context(), use_task);
    }
    --workers;
    ended.notify();
  };
  for (auto left = workers; left > 0; --left)
    spawn(on.context(), work());
  co_await ended.wait_for([&] { return workers == 0; });
  co_return outcome;
}

// -- rights -------------------------------------------------------------------

bool backend::may(std::string_view tag, const access::action& what) const {
  return has_tag(administrator)
         || (has_tag(tag) && caller_->has_permission(what.namespace_name))
         || caller_->may(what);
}

result<void> backend::check(std::string_view tag,
                            const access::action& what) const {
  caller_->catch_up();
  if (may(tag, what))
    return {};
  if (caller_->account() && !has_tag(tag))
    return caller_->refuse(
      what, {ec::forbidden, "Not " + std::string{tag} + " user"});
  return caller_->check(what);
}

// -- objects ------------------------------------------------------------------

task<result<std::vector<json::object>>>
backend::documents(const actors::resource_kind& kind, std::string space,
                   std::string name) {
  EVENTD_CO_ASSIGN(auto found, co_await bus().find_objects(
                                 {&kind, std::move(space), std::move(name)}));
  size_t bytes = 0;
  for (const auto& x : found.objects)
    bytes += x->document().size();
  std::vector<json::object> all;
  co_await bus().compute(bytes, [&] {
    for (const auto& x : found.objects)
      if (auto document = actors::parse_document(x->document()))
        all.push_back(std::move(*document));
  });
  co_return all;
}

task<result<void>> backend::store(const actors::object_request& request,
                                  const access::action& what,
                                  std::string changes) {
  auto done = co_await bus().change_object(request);
  if (done || done.error() == ec::timeout) // It may be stored then, too.
    caller_->note_change(what,
                         !done           ? 504
                         : done->created ? 201
                                         : 200,
                         "by the management API", changes);
  co_return done ? result<void>{} : done.error();
}

task<result<bool>> backend::edit(std::string_view tag,
                                 actors::object_query which,
                                 document_change change) {
  const auto& kind = *which.kind;
  for (uint64_t tries = 1;; ++tries) {
    EVENTD_CO_ASSIGN(auto found, co_await bus().find_objects(which));
    auto current = found.objects.empty() ? nullptr : found.objects[0];
    json::object before{{"apiVersion", kind.api_version()},
                        {"kind", kind.name},
                        {"metadata", json::object{{"name", which.name}}}};
    if (kind.is_namespaced)
      ensure_object(before["metadata"])["namespace"] = which.namespace_name;
    if (current)
      before = actors::parse_document(current->document()).value();
    auto what = on_kind(current ? "update" : "create", kind,
                        which.namespace_name, which.name);
    auto after = before;
    auto ok = check(tag, what);
    if (ok)
      ok = co_await change(after, !current);
    if (!ok || after == before)
      co_return ok ? result<bool>{false} : ok.error();
    auto request
      = creation_of(kind, which.namespace_name, json::serialize(after));
    request.name = which.name;
    if (current) {
      request.verb = actors::object_verb::replace;
      request.version_wanted = std::to_string(current->version);
    }
    if (!has_tag(administrator))
      ok = access::check_routes(*caller_, kind, request.body, current.get());
    auto changes = access::describe_changes(current ? current->document() : "",
                                            request.body);
    if (ok)
      ok = co_await store(request, what, changes);
    if (ok)
      co_return !current;
    const auto& why = ok.error();
    auto is_race = current ? why == ec::conflict || why == ec::not_found
                           : why == ec::already_exists;
    if (!is_race || tries == edit_tries_max)
      co_return why;
    co_await amqp::session::pause(tries);
  }
}

task<result<void>> backend::remove(std::string_view tag,
                                   const actors::resource_kind& kind,
                                   std::string space, std::string name) {
  auto request = creation_of(kind, space, {});
  request.verb = actors::object_verb::remove;
  request.name = name;
  auto what = on_kind("delete", kind, space, name);
  EVENTD_CO_TRY(check(tag, what));
  actors::object_query query{&kind, space, name};
  EVENTD_CO_ASSIGN(auto found, co_await bus().find_objects(query));
  auto changes = access::describe_changes(
    found.objects.empty() ? "" : found.objects[0]->document(), "");
  co_return co_await store(request, what, changes);
}

// -- virtual hosts ------------------------------------------------------------

task<result<void>> backend::load_hosts(std::string space) {
  EVENTD_CO_ASSIGN(auto spaces, co_await documents(namespace_kind, "", space));
  hosts.clear();
  for (const auto& document : spaces) {
    auto host = read_vhost(document);
    hosts[host.space] = host;
  }
  if (hosts.contains(space) && hosts[space].is_named
      && !is_closed_to_amqp(space))
    co_return result<void>{};
  EVENTD_CO_ASSIGN(auto policies,
                   co_await bus().find_objects(
                     {&actors::queue_policy_kind, space, "", false}));
  if (auto rights = shared().authority.now().rights)
    for (auto [key, name] : rights->vhosts())
      if (space.empty() || key == space)
        if (auto& host = hosts[std::string{key}];
            !std::exchange(host.is_named, true))
          host.name = name;
  std::set<std::string_view> used{"default"};
  for (const auto& x : policies.objects)
    used.insert(x->namespace_name());
  // Its queues must not pass to a new virtual host that is called "default".
  if (auto& root = hosts["default"]; !root.is_named) {
    root.name = "/";
    root.is_named = hub().routes.has_targets("default");
  }
  for (auto& [key, host] : hosts) {
    host.space = key;
    if (!host.is_named && key != "default")
      host.name = key;
  }
  std::erase_if(hosts, [&](const auto& x) {
    return is_closed_to_amqp(x.first) || (!space.empty() && x.first != space)
           || !(x.second.is_named || used.contains(x.first)
                || hub().routes.has_targets(x.first));
  });
  co_return result<void>{};
}

result<const vhost*> backend::find_host(std::string_view name) const {
  auto found = hosts.find(namespace_of_vhost(name));
  if (found != hosts.end()
      && (found->second.name == name
          || (!found->second.is_named && found->first != "default")))
    return &found->second;
  return failure{
    ec::not_found,
    "there is no virtual host '" + std::string{name} + "'"
      + (found == hosts.end() ? "" : ": " + taken_by(found->second))};
}

task<result<bool>> backend::put_vhost(const json::object& entry) {
  auto name = bytes_at(entry, "name");
  auto space = namespace_of_vhost(name);
  if (is_closed_to_amqp(space))
    co_return failure{ec::conflict,
                      "the namespace " + space + " is reserved for eventd"};
  auto is_new = !find_host(name);
  auto type = string_at(entry, "default_queue_type");
  if (!type.empty() && type != "quorum" && type != "classic"
      && type != "undefined")
    warnings.push_back("the default_queue_type of the virtual host '" + name
                       + "': eventd has only classic and quorum");
  auto done
    = co_await edit(administrator, {&namespace_kind, "", space},
                    [&](json::object& document, bool) -> task<result<void>> {
                      auto current = read_vhost(document);
                      if (!current.is_named && hosts.contains(space))
                        current = hosts[space];
                      if (current.is_named && current.name != name)
                        co_return failure{ec::conflict, taken_by(current)};
                      auto& notes = notes_of(document);
                      notes[name_note] = entry.at("name");
                      if (const auto* text = entry.if_contains("description"))
                        notes[description_note] = *text;
                      if (const auto* tags = entry.if_contains("tags"))
                        notes[tags_note] = json::serialize(*tags);
                      if (type == "quorum")
                        notes[actors::default_type_annotation] = type;
                      else if (!type.empty())
                        notes.erase(actors::default_type_annotation);
                      co_return result<void>{};
                    });
  if (!done)
    co_return done;
  hosts[space] = {space, name, true};
  co_return is_new;
}

task<result<void>> backend::revoke_all(const vhost& host) {
  EVENTD_CO_ASSIGN(auto all, co_await users());
  auto revoke = [&](amqp_user& user) {
    auto is_here = [&](const auto& x) {
      return namespace_of_vhost(x.vhost) == host.space;
    };
    return std::erase_if(user.permissions, is_here)
             + std::erase_if(user.topics, is_here)
           > 0;
  };
  for (auto& known : all) {
    if (!revoke(known))
      continue;
    auto done = co_await edit_user(
      known.name, [&](amqp_user& user, bool is_new) -> task<result<void>> {
        revoke(user);
        co_return is_new ? failure{ec::not_found} : result<void>{};
      });
    if (!done && done.error() != ec::not_found)
      co_return done.error();
  }
  co_return result<void>{};
}

task<result<void>> backend::delete_vhost(const vhost& host) {
  for (const auto& target : hub().routes.targets(host.space))
    if (target->spec().is_protected)
      co_return actors::refusal_by_protection(
        *target->object, "its virtual host cannot be deleted");
  // First, so that its clients declare nothing again.
  EVENTD_CO_TRY(co_await revoke_all(host));
  EVENTD_CO_ASSIGN(
    auto policies,
    co_await bus().find_objects({&actors::queue_policy_kind, host.space, ""}));
  auto targets = hub().routes.targets(host.space);
  auto ok = co_await for_each_index(
    bus(), targets.size(), [&](size_t i) -> task<result<void>> {
      const auto& object = *targets[i]->object;
      auto what = on_kind("delete", *object.kind, host.space, object.name());
      auto done = check(administrator, what);
      if (auto now = hub().routes.newest(*targets[i]); now && done)
        done = co_await store(removal_of(*now), what);
      co_return !done && done.error() == ec::not_found ? result<void>{} : done;
    });
  for (const auto& x : policies.objects)
    if (ok)
      ok = co_await remove(administrator, *x->kind, host.space,
                           std::string{x->name()});
  if (!ok)
    co_return ok;
  auto done = co_await edit(
    administrator, {&namespace_kind, "", host.space},
    [](json::object& document, bool) -> task<result<void>> {
      for (auto key : {name_note, description_note, tags_note,
                       actors::default_type_annotation})
        if (actors::object_at(document, "metadata.annotations").contains(key))
          notes_of(document).erase(key);
      co_return result<void>{};
    });
  co_return done ? ok : done.error();
}

// -- users and policies -------------------------------------------------------

task<result<std::vector<amqp_user>>> backend::users(std::string_view name) {
  auto object = name.empty() ? "" : actors::object_name_for(name);
  EVENTD_CO_ASSIGN(auto found,
                   co_await documents(actors::user_kind, "", object));
  std::vector<amqp_user> all;
  co_await bus().compute(found.size() * user_steps, [&] {
    for (const auto& document : found)
      if (auto user = actors::read_user(document);
          name.empty() || user.name == name)
        all.push_back(std::move(user));
    std::ranges::sort(all, {}, &amqp_user::name);
  });
  co_return all;
}

task<result<bool>> backend::edit_user(std::string name, user_change change) {
  co_return co_await edit(
    administrator, {&actors::user_kind, "", actors::object_name_for(name)},
    [&](json::object& document, bool is_new) -> task<result<void>> {
      auto before = is_new ? amqp_user{name} : actors::read_user(document);
      if (before.name != name)
        co_return failure{ec::conflict, "its object belongs to the user '"
                                          + before.name + "'"};
      auto after = before;
      auto ok = co_await change(after, is_new);
      if (ok && (is_new || after != before))
        for (const auto& [key, value] : actors::user_manifest(after))
          if (key != "metadata")
            document[key] = value;
      co_return ok;
    });
}

task<result<void>> backend::set_login(amqp_user& user, bool is_new,
                                      const json::object& entry) const {
  user.tags = actors::strings_in(entry.if_contains("tags"));
  if (const auto* flag = entry.if_contains("loopback_only"))
    user.is_loopback_only = flag->get_bool();
  else if (is_new)
    user.is_loopback_only = user.name == "guest";
  auto text
    = [&](std::string_view key) { return std::string{string_at(entry, key)}; };
  EVENTD_CO_ASSIGN(auto hash, co_await shared().authority.passwords.hash_for(
                                {text("password"), text("password_hash"),
                                 text("hashing_algorithm")},
                                user.password_hash));
  user.password_hash = hash;
  co_return result<void>{};
}

bool grant(amqp_user& user, const json::object& entry) {
  auto text
    = [&](std::string_view key) { return std::string{string_at(entry, key)}; };
  auto put = [](auto& all, auto wanted, auto key_of) {
    auto found = std::ranges::find(all, key_of(wanted), key_of);
    auto is_new = found == all.end();
    (is_new ? all.emplace_back() : *found) = std::move(wanted);
    return is_new;
  };
  if (entry.contains("exchange"))
    return put(user.topics,
               actors::topic_permission{text("vhost"), text("exchange"),
                                        text("write"), text("read")},
               [](const auto& x) { return std::tie(x.vhost, x.exchange); });
  return put(user.permissions,
             actors::vhost_permission{text("vhost"), text("configure"),
                                      text("write"), text("read")},
             [](const auto& x) { return std::tie(x.vhost); });
}

task<result<bool>> backend::put_policy(const json::object& entry,
                                       bool is_operator) {
  json::object spec{{"name", entry.at("name")},
                    {"pattern", entry.at("pattern")},
                    {"applyTo", entry.at("apply-to")},
                    {"priority", entry.at("priority")},
                    {"definition", entry.at("definition")}};
  if (is_operator)
    spec["operator"] = true;
  actors::object_query which{
    &actors::queue_policy_kind, namespace_of_vhost(bytes_at(entry, "vhost")),
    actors::policy_object_name(bytes_at(entry, "name"), is_operator)};
  json::object stored;
  auto tag = is_operator ? administrator : policymaker;
  auto done = co_await edit(
    tag, which, [&](json::object& document, bool is_new) -> task<result<void>> {
      if (!is_new
          && actors::is_true_at(document, "spec.operator") != is_operator)
        co_return failure{ec::conflict, "its object belongs to another policy"};
      document["spec"] = spec;
      stored = document;
      co_return result<void>{};
    });
  if (done)
    for (const auto& text : actors::queue_policy_kind.warn(stored))
      warnings.push_back("a part of " + title_of("policy", entry) + ": "
                         + text);
  co_return done;
}

// -- queues and exchanges -----------------------------------------------------

amqp::local_client backend::connect(std::string_view host) const {
  return {worker_, caller_, amqp::state_of(amqp_), host, user_};
}

task<result<void>> backend::declare(amqp::method_id what,
                                    const json::object& entry) const {
  using actors::is_true_at;
  EVENTD_CO_ASSIGN(auto table,
                   encode_table(actors::object_at(entry, "arguments")));
  if (table.size() > limits::amqp_frame_bytes_max)
    co_return failure{ec::invalid_request,
                      "the arguments do not fit into a frame"};
  auto is_binding = entry.contains("source");
  auto name = bytes_at(entry, is_binding ? "destination" : "name");
  auto exchange = is_binding ? bytes_at(entry, "source") : name;
  auto key = bytes_at(entry, "routing_key");
  auto client = connect(bytes_at(entry, "vhost"));
  co_return co_await client.run(
    {.id = what,
     .queue = name,
     .exchange = exchange,
     .destination = name,
     .key = key,
     .type = string_at(entry, "type"),
     .table = table,
     .durable = is_true_at(entry, "durable"),
     .auto_delete = is_true_at(entry, "auto_delete"),
     .internal = is_true_at(entry, "internal")});
}

} // namespace eventd::runtime::management
