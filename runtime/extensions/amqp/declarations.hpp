// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <set>
#include <string>

#include "actors/extensions/queue/binding_change.hpp"
#include "runtime/extensions/amqp/session.hpp"

namespace eventd::runtime::amqp {

/// Declares, binds and deletes for one connection, by changing objects. What
/// changes nothing writes nothing. Threads: the I/O thread.
class declarations {
public:
  explicit declarations(session& client) : client_(client) {}

  // -- queue_declarations.cpp -------------------------------------------------

  /// Returns the queue, if the client has this right on it or owns it.
  outcome<actors::target_ptr> find_queue(std::string_view name,
                                         std::string_view verb,
                                         std::string_view subresource = {});

  /// @param name `x.queue`, or the one that the server has chosen
  task<outcome<actors::queue_answer>> declare_queue(const method& x,
                                                    std::string name);

  /// Carries out queue.purge or queue.delete. Returns the number of messages.
  task<outcome<uint64_t>> empty_queue(const method& x);

  /// Checks that the client could still declare and bind its exclusive queues.
  outcome<> check_own_queues();

  /// Deletes the exclusive queues. It tries until they are gone.
  task<> release_queues();

  // -- declarations.cpp -------------------------------------------------------

  task<outcome<>> declare_exchange(const method& x);
  task<outcome<>> delete_exchange(const method& x);

  /// Gives a built-in exchange its Channel.
  task<outcome<>> realize(actors::target_ptr exchange);

  /// Carries out a bind or unbind of a queue or an exchange.
  task<outcome<>> bind(const method& x);

  /// Deletes an object, and the auto-delete exchanges that only it has used.
  task<outcome<>> remove(actors::target_ptr x);

private:
  struct unbinding;

  using planned = outcome<std::optional<actors::object_request>>;
  using planner = std::function<planned(const actors::object_ptr&)>;

  actors::topology& routes() const { return client_.hub().routes; }

  /// Makes the change that `plan` returns, if any. After a conflict it plans
  /// again. The plan gets the object that `wanted` names, or null.
  task<outcome<>> change(planner plan, actors::object_query wanted = {});

  outcome<> check(const actors::resource_kind& kind, std::string_view name,
                  std::string_view verb, std::string_view subresource = {});
  outcome<> check_sight(const actors::resource_kind& kind,
                        std::string_view name);
  planned creation(const actors::resource_kind& kind, std::string_view name,
                   boost::json::object document);
  refusal inequivalent(const actors::route_target& x, std::string_view what,
                       const boost::json::value& given,
                       const boost::json::value& current) const;

  outcome<actors::target_ptr> find_exchange(std::string_view name) const;
  outcome<actors::target_ptr> destination_of(const method& x, bool binds);
  outcome<> compare(const actors::route_target& x,
                    const actors::exchange_spec& wanted) const;
  planned plan_exchange(actors::exchange_spec wanted,
                        const actors::object_ptr& channel);
  task<outcome<>> ensure_exchange(actors::exchange_spec wanted);
  task<outcome<>> edit_bindings(actors::target_ptr x,
                                actors::binding_change edit);
  task<> unbind_some(std::shared_ptr<unbinding> all);
  task<outcome<>> remove_only(actors::target_ptr x);
  task<outcome<>> remove_abandoned();

  refusal locked(std::string_view name) const;
  outcome<> compare(const actors::route_target& x, const method& wanted,
                    const boost::json::object& arguments) const;
  outcome<> check_exclusive(bool takes_name);
  outcome<> check_dead_letters(const actors::queue_rules& rules);
  planned plan_queue(const method& x, const std::string& name,
                     const boost::json::object& arguments);
  task<bool> is_lost(actors::target_ptr queue);
  task<outcome<>> remove_as_lost(actors::target_ptr queue);
  task<outcome<>> remove_if_lost(actors::target_ptr queue);
  task<outcome<actors::queue_answer>> declare_once(const method& x,
                                                   const std::string& name);
  task<outcome<actors::queue_answer>> ask(actors::queue_request what);

  task<> release_some();

  session& client_;
  size_t releases_ = 0;
  std::set<std::string> exclusive_; ///< The queues that it may own.
};

} // namespace eventd::runtime::amqp
