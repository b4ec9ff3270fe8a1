// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/runtime/node/fake_store.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/object/document.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::tests {

namespace {

namespace atom = actors::atom;
using actors::object_changes;
using actors::object_query;

bool is_meant(const object_query& what, const actors::stored_object& x) {
  return x.kind == what.kind
         && (what.namespace_name.empty()
             || what.namespace_name == x.namespace_name())
         && (what.name.empty() || what.name == x.name());
}

void replace(fake_objects& to, const std::string& key,
             actors::object_ptr after) {
  auto& place = to.all[key];
  to.changes.push_back({place, after, ++to.version});
  place = std::move(after);
  if (!place)
    to.all.erase(key);
}

void put(fake_objects& to, const actors::resource_kind& kind,
         const std::string& key, const std::string& document) {
  auto x = std::make_shared<actors::stored_object>();
  x->key = key;
  x->kind = &kind;
  x->text = std::make_shared<std::string>(document);
  x->version = to.version + 1;
  replace(to, key, std::move(x));
}

result<actors::object_response> carry_out(fake_objects& to,
                                          const actors::object_request& what) {
  to.asked.push_back(what);
  if (to.refusal)
    return *to.refusal;
  const auto* kind = *actors::find_kind(what.group, what.version, what.plural);
  auto name = what.name;
  if (auto body = actors::parse_document(what.body); name.empty() && body)
    name = actors::string_at(*body, "metadata.name");
  auto key = kind->key(what.namespace_name, name);
  auto found = to.all.find(key);
  actors::object_response done;
  done.warnings = to.warnings;
  auto creates = what.verb == actors::object_verb::create;
  if (!creates && found == to.all.end())
    return failure{ec::not_found, "there is no such object"};
  if (what.verb == actors::object_verb::remove) {
    done.body = found->second->document();
    done.gone = true;
    replace(to, key, nullptr);
  } else {
    done.created = creates;
    put(to, *kind, key, what.body);
    done.body = what.body;
  }
  done.version = to.version;
  return done;
}

struct fake_store_state {
  fake_store_state() = default;

  struct waiter {
    object_query what;
    uint64_t after = 0;
    caf::typed_response_promise<object_changes> promise;
  };
  std::vector<waiter> waiters;
};

object_changes changes_after(const fake_objects& from, const object_query& what,
                             uint64_t after) {
  object_changes out;
  out.version = from.version;
  for (const auto& x : from.changes)
    if (x.version > after && is_meant(what, x.after ? *x.after : *x.before))
      out.changes.push_back(x);
  return out;
}

fake_store_actor::behavior_type
fake_store(fake_store_actor::stateful_pointer<fake_store_state> self,
           std::shared_ptr<fake_objects> objects) {
  auto tell = [self, objects](bool all) {
    std::erase_if(self->state.waiters, [&](auto& x) {
      auto found = changes_after(*objects, x.what, x.after);
      if (found.changes.empty() && !all)
        return false;
      x.promise.deliver(std::move(found));
      return true;
    });
  };
  return {
    [objects, tell](atom::change, const actors::object_request& what)
      -> caf::result<actors::object_response> {
      std::lock_guard guard{objects->mutex};
      auto done = carry_out(*objects, what);
      tell(false);
      return to_caf(std::move(done));
    },
    [objects](atom::find, const object_query& what) {
      std::lock_guard guard{objects->mutex};
      objects->queries.push_back(what);
      actors::object_list out;
      out.version = objects->version;
      out.objects = what.chosen;
      for (const auto& [key, x] : objects->all)
        if (what.chosen.empty() && is_meant(what, *x))
          out.objects.push_back(x);
      return out;
    },
    [self, objects](atom::watch, const object_query& what, uint64_t after,
                    uint64_t wait_ms) -> caf::result<object_changes> {
      std::lock_guard guard{objects->mutex};
      if (after < objects->forgotten)
        return to_caf(failure{ec::offset_trimmed, "that version is too old"});
      auto found = changes_after(*objects, what, after);
      if (!found.changes.empty() || wait_ms == 0)
        return found;
      auto promise = self->make_response_promise<object_changes>();
      self->state.waiters.push_back({what, after, promise});
      return promise;
    },
    [objects, tell](atom::tick) {
      std::lock_guard guard{objects->mutex};
      tell(true);
    },
  };
}

} // namespace

void fake_objects::put(const actors::resource_kind& kind,
                       const std::string& space, const std::string& name,
                       const std::string& more) {
  std::lock_guard guard{mutex};
  tests::put(*this, kind, kind.key(space, name),
             R"({"apiVersion":")" + kind.api_version() + R"(","kind":")"
               + std::string{kind.name} + R"(","metadata":{"name":")" + name
               + R"(","namespace":")" + space + "\"" + more + "}}");
}

fake_store_actor spawn_store(caf::actor_system& system,
                             std::shared_ptr<fake_objects> objects) {
  return system.spawn(fake_store, std::move(objects));
}

} // namespace eventd::tests
