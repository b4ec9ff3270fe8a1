// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a connection declares and deletes queues.

#include <algorithm>

#include "actors/base/text/utf8.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/extensions/amqp/declarations.hpp"
#include "runtime/gateway/bus/losses.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace json = boost::json;

using actors::queue_answer, actors::queue_kind, actors::target_ptr;

namespace {

/// Of one connection. They need no right, so they need a limit.
constexpr size_t exclusive_queues_max = 4'096;

/// A declare replaces a queue whose node is away for so many pauses: a second.
constexpr uint64_t lost_node_pauses = 16;

/// It waits a quarter of that for the end of another connection's queue.
constexpr uint64_t lost_owner_pauses = 8;

/// So many exclusive queues are deleted at a time, and share their syncs.
constexpr size_t releases_max = 64;

/// Returns the arguments to store. Like RabbitMQ, it keeps unknown ones.
result<json::object> checked_arguments(std::string_view table) {
  auto given = actors::table_to_json(table);
  EVENTD_TRY(actors::read_queue_rules(given, ""));
  return actors::arguments_to_store(given);
}

} // namespace

refusal declarations::locked(std::string_view name) const {
  return {reply_code::resource_locked,
          "cannot obtain exclusive access to locked "
            + client_.title("queue", name)
            + ". Another connection has declared it, or with another value for "
              "exclusive"};
}

outcome<target_ptr> declarations::find_queue(std::string_view name,
                                             std::string_view verb,
                                             std::string_view subresource) {
  auto found = routes().queue(client_.space, name);
  if (found && client_.owns(*found))
    return found;
  // An auto-delete queue of its own may have just gone.
  if (found || !exclusive_.contains(std::string{name}))
    EVENTD_TRY(verb == "get" ? check_sight(queue_kind, name)
                             : check(queue_kind, name, verb, subresource));
  if (!found || !found->object || client_.hub().has_ended(*found))
    return refusal::not_found(client_.title("queue", name));
  if (!found->queue.value().connection.empty())
    return locked(name);
  return found;
}

task<outcome<queue_answer>> declarations::ask(actors::queue_request what) {
  auto end_ms = client_.bus().now_ms() + limits::amqp_timeout_ms;
  for (uint64_t tries = 0;; ++tries) {
    auto answer = co_await client_.bus().asks().ask(client_.hub().forwarder,
                                                    actors::atom::call_v, what);
    if (answer)
      co_return std::move(*answer);
    auto title = client_.title("queue", what.to->spec().name);
    if (!routes().newest(*what.to))
      co_return refusal::not_found(title);
    auto why = answer.error();
    why.detail = title + (is_retryable(why) ? ": " : " ") + why.detail;
    if (!is_retryable(why) || !client_.is_live()
        || client_.bus().now_ms() >= end_ms)
      co_return refusal::of(why);
    co_await session::pause(tries);
  }
}

outcome<> declarations::compare(const actors::route_target& x,
                                const method& wanted,
                                const json::object& arguments) const {
  const auto& spec = x.queue.value();
  if (wanted.exclusive != client_.owns(x))
    return locked(spec.name);
  if (wanted.durable != spec.is_durable && !wanted.exclusive)
    return inequivalent(x, "durable", wanted.durable, spec.is_durable);
  if (wanted.auto_delete != spec.auto_deletes)
    return inequivalent(x, "auto_delete", wanted.auto_delete,
                        spec.auto_deletes);
  auto given = arguments;
  auto current = spec.arguments;
  for (auto key : actors::queue_arguments) {
    if (given[key] == current[key])
      continue;
    // RabbitMQ does not compare the first. Versions before 0.13.0 did not
    // compare the second, and their clients must keep working.
    if (key != "x-consumer-timeout" && key != actors::strategy_argument)
      return inequivalent(x, key, given[key], current[key]);
    client_.worker().warn_rarely(
      key == actors::strategy_argument
        ? "a declare has another x-dead-letter-strategy"
        : "a declare has another x-consumer-timeout",
      actors::readable(client_.title("queue", spec.name)) + " keeps its own");
  }
  return {};
}

outcome<> declarations::check_exclusive(bool takes_name) {
  if (exclusive_.size() >= exclusive_queues_max)
    std::erase_if(exclusive_, [this](const std::string& name) {
      return !routes().queue(client_.space, name);
    });
  if (exclusive_.size() >= exclusive_queues_max)
    return refusal{reply_code::precondition_failed,
                   "a connection may have "
                     + std::to_string(exclusive_queues_max)
                     + " exclusive queues"};
  return client_.check_own_queue(takes_name);
}

outcome<> declarations::check_dead_letters(const actors::queue_rules& rules) {
  if (!rules.dead_letter_exchange)
    return {};
  if (!rules.dead_letter_exchange->empty())
    return client_.check_publish(actors::channel_kind,
                                 *rules.dead_letter_exchange);
  if (rules.dead_letter_key)
    return client_.check_publish(queue_kind, *rules.dead_letter_key);
  return client_.check(
    {"create", queue_kind.group, queue_kind.plural, "events", client_.space});
}

outcome<> declarations::check_own_queues() {
  for (const auto& name : exclusive_) {
    auto queue = routes().queue(client_.space, name);
    if (!queue || !client_.owns(*queue))
      continue;
    auto ok = client_.check_sources(*queue);
    if (ok)
      ok = check_dead_letters(queue->queue.value().declared);
    if (ok)
      ok = client_.check_own_queue(!queue->is_tap());
    if (!ok)
      return ok;
  }
  return {};
}

declarations::planned declarations::plan_queue(const method& x,
                                               const std::string& name,
                                               const json::object& arguments) {
  if (routes().queue(client_.space, name))
    return {};
  EVENTD_TRY(x.exclusive ? check_exclusive(!x.queue.empty())
                         : check(queue_kind, name, "create"));
  json::object document;
  auto& spec = actors::ensure_object(document["spec"]);
  if (actors::object_name_for(name) != name)
    spec["name"] = actors::to_stored(name);
  spec["durable"] = x.durable && !x.exclusive;
  spec["autoDelete"] = x.auto_delete;
  if (!arguments.empty())
    spec["arguments"] = arguments;
  if (!x.durable || x.exclusive)
    spec["memory"]
      = json::object{{"node", std::to_string(client_.hub().node())},
                     {"run", client_.hub().run}};
  if (x.exclusive) {
    spec["memory"].get_object()["connection"] = client_.id;
    exclusive_.insert(name);
  }
  if (x.exclusive && !client_.is_writer()) {
    auto& meta = actors::ensure_object(document["metadata"]);
    actors::ensure_object(meta["annotations"])[actors::tap_annotation] = "true";
  }
  return creation(queue_kind, name, std::move(document));
}

/// A client that connects again may find the queue of its old connection or of
/// its old node. It need not wait for the lease of that node.
task<bool> declarations::is_lost(target_ptr queue) {
  auto& hub = client_.hub();
  auto is_local = queue->node() == hub.node();
  auto is_locked
    = !queue->queue.value().connection.empty() && !client_.owns(*queue);
  for (uint64_t i = 0; i < lost_node_pauses && routes().newest(*queue); ++i) {
    if (hub.has_ended(*queue)
        || (!is_local && hub.members.is_leaving(queue->node())))
      co_return true;
    result<queue_answer> answer{queue_answer{}};
    if (!is_local)
      answer = co_await client_.bus().asks().ask(
        hub.forwarder, actors::atom::call_v, actors::queue_request{queue});
    if (answer && (answer->is_retired || !is_locked || i >= lost_owner_pauses))
      co_return answer->is_retired;
    co_await session::pause(i);
  }
  co_return hub.has_ended(*queue) || hub.is_away(queue->node());
}

task<outcome<>> declarations::remove_as_lost(target_ptr queue) {
  auto marked = co_await change([&](const auto&) -> planned {
    auto now = routes().newest(*queue);
    if (!now || now->has_loss_mark || !client_.is_in_cluster())
      return {};
    return std::optional{loss_mark_of(*now)};
  });
  // A queue that has no room for the mark must still go.
  if (!marked && marked.error().code == reply_code::internal_error)
    co_return marked;
  co_return co_await remove_only(queue);
}

task<outcome<>> declarations::remove_if_lost(target_ptr queue) {
  if (!queue || queue->node() == 0)
    co_return outcome<>{};
  if (!co_await is_lost(queue))
    co_return outcome<>{};
  auto ok = queue->queue.value().connection.empty()
              ? check(queue_kind, queue->spec().name, "create")
              : check_exclusive(true);
  if (!ok)
    co_return ok;
  co_return co_await remove_as_lost(queue);
}

task<outcome<queue_answer>>
declarations::declare_once(const method& x, const std::string& name) {
  auto arguments = checked_arguments(x.passive ? "" : x.table);
  if (!arguments)
    co_return refusal{reply_code::precondition_failed,
                      "invalid arg " + arguments.error().detail + ", for "
                        + client_.title("queue", name)};
  outcome<> ok;
  auto before = routes().queue(client_.space, name);
  if (!x.passive)
    ok = co_await remove_if_lost(before);
  if (!x.passive && ok)
    ok = co_await change(
      [&](const auto&) { return plan_queue(x, name, *arguments); });
  EVENTD_CO_ASSIGN(auto found, ok ? find_queue(name, "get") : ok.error());
  EVENTD_CO_TRY(x.passive ? ok : compare(*found, x, *arguments));
  // A reader must not keep the queue of another client from expiring.
  auto verb = client_.owns(*found) || client_.is_writer()
                ? actors::queue_verb::declare
                : actors::queue_verb::inspect;
  auto answer = co_await ask({found, verb});
  if (answer && !x.passive && client_.is_in_cluster()) {
    if (found->node() == client_.hub().node())
      client_.losses.declared_here(found);
    if (before && before->uid == found->uid)
      client_.losses.declared_again(found);
  }
  co_return answer;
}

task<outcome<queue_answer>> declarations::declare_queue(const method& x,
                                                        std::string name) {
  if (name == actors::reply_queue)
    co_return queue_answer{.reports = {{.consumers = 1}}};
  if (name.starts_with(actors::reply_queue))
    if (auto replies = routes().queue(client_.space, name))
      co_return co_await ask({replies});
  if (!x.passive && x.queue.starts_with("amq."))
    co_return refusal{reply_code::access_refused,
                      "queue name '" + name
                        + "' contains reserved prefix 'amq.*'"};
  // The queue that it finds may just be deleting itself.
  for (int tries = 0; tries < 3; ++tries) {
    auto done = co_await declare_once(x, name);
    if (done || x.passive || done.error().code != reply_code::not_found)
      co_return done;
  }
  co_return queue_answer{}; // Its x-expires is shorter than its creation.
}

task<outcome<uint64_t>> declarations::empty_queue(const method& x) {
  auto deletes = x.id == method_id::queue_delete;
  auto found = deletes ? find_queue(x.queue, "delete")
                       : find_queue(x.queue, "create", "consumers");
  actors::queue_request what{.to = found ? *found : nullptr,
                             .verb = deletes ? actors::queue_verb::retire
                                             : actors::queue_verb::purge,
                             .if_unused = x.if_unused,
                             .if_empty = x.if_empty};
  outcome<actors::queue_answer> answer;
  if (found)
    answer = co_await ask(what);
  else
    answer = found.error();
  if (!answer && deletes && answer.error().code == reply_code::not_found)
    co_return uint64_t{0};
  if (!answer)
    co_return answer.error();
  client_.caller()->note_change(
    action_on(**found, "delete", deletes ? "" : "events"), 200, "over AMQP");
  if (!deletes) {
    if ((*found)->object && (*found)->queue.value().connection.empty())
      co_await announce_purge(client_.bus(), (*found)->object, answer->count);
    co_return answer->count;
  }
  // The QUEUE has begun this. The answer tells that all nodes know of it.
  co_await client_.bus().change_object(removal_of(**found));
  auto done = co_await remove(*found);
  co_return done ? outcome<uint64_t>{answer->count} : done.error();
}

task<> declarations::release_queues() {
  // This node may be unable to delete them. Their QUEUEs then tell the client's
  // next node that they are lost.
  if (client_.is_in_cluster() && client_.is_dismissed())
    for (const auto& name : exclusive_)
      if (auto queue = routes().queue(client_.space, name);
          queue && client_.owns(*queue))
        *queue->loss = true;
  while (!exclusive_.empty() && releases_ < releases_max) {
    ++releases_;
    spawn(client_.bus().context(), release_some(), client_.shared_from_this());
  }
  return client_.progress.wait_for([this] { return releases_ == 0; });
}

/// If the node stops, the rest end with it.
task<> declarations::release_some() {
  while (!exclusive_.empty()) {
    auto found = routes().queue(client_.space,
                                exclusive_.extract(exclusive_.begin()).value());
    for (uint64_t tries = 0; found && client_.owns(*found); ++tries) {
      auto removal = found->is_lost() ? remove_as_lost(found) : remove(found);
      auto removed = co_await std::move(removal);
      if (removed || client_.shared().draining)
        break;
      co_await session::pause(tries);
    }
  }
  --releases_;
  client_.progress.notify();
}

} // namespace eventd::runtime::amqp
