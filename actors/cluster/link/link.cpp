// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/link.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_config.hpp>
#include <caf/exit_reason.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/send.hpp>

#include "actors/base/protocol/groups.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/cluster/link/link_bytes.hpp"
#include "actors/cluster/link/refusal.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

using storage::byte_reader, storage::put_string, storage::put_varint;

/// An actor's handle means nothing on another node: that there is one does.
enum class answer_kind : uint8_t { message = 0, failure = 1, handle = 2 };

failure closing() {
  return {ec::not_ready, "the node is shutting down"};
}

std::string begin(peer_message kind, uint64_t id) {
  std::string out(1, static_cast<char>(kind));
  put_varint(out, id);
  return out;
}

void put_address(std::string& out, const call_address& x) {
  put_varint(out, static_cast<uint64_t>(x.kind));
  put_varint(out, x.shard.value);
  put_varint(out, x.key);
  put_string(out, x.name);
}

call_address read_address(byte_reader& in) {
  call_address x;
  x.kind = static_cast<call_target>(in.varint());
  x.shard = shard_id{in.varint()};
  x.key = in.varint();
  x.name = in.string();
  return x;
}

/// 0.14 cannot read the refusal of one joined publish, and would answer 202.
bool has_reused_id(call_name call, const caf::message& answer) {
  using results = std::vector<append_result>;
  return call.verb == atom::append::value && answer.match_elements<results>()
         && std::ranges::any_of(answer.get_as<results>(0), [](const auto& x) {
              return x.refusal && *x.refusal == ec::id_reused;
            });
}

/// How long the answer may take. Unit: ms.
int64_t patience_of(call_name call, const caf::message& what) {
  constexpr int64_t second = 1'000;
  auto kind = call.verb;
  if (kind == atom::await::value)
    return limits::wait_ms_max + 5 * second;
  // A member of a group has the Subscription's timeout, which progress extends.
  if (what.match_elements<atom::deliver, delivery_request>())
    return what.get_as<delivery_request>(1).timeout_ms * job_extensions_max
           + 10 * second;
  // A request to a Service has the Service's own timeout.
  if (call.target == call_target::workload && kind == atom::proxy::value)
    return proxied_ms_max + 10 * second;
  // A change of the servers copies a shard; one of an object is a moment.
  if (kind == atom::promote::value
      || (kind == atom::change::value && call.target != call_target::store))
    return 600 * second;
  return static_cast<int64_t>(limits::ask_timeout_s) * second;
}

} // namespace

link_actor::link_actor(caf::actor_config& config, wiring x)
  : caf::monitorable_actor(config), wiring_(std::move(x)),
    next_call_(wiring_.first_call) {}

void link_actor::enqueue(caf::mailbox_element_ptr what, caf::execution_unit*) {
  if (what->mid.is_response())
    send_answer(*what);
  else if (what->content()
             .match_elements<caf::atom_value, call_address, caf::message>())
    call(*what);
  // Anything else is a system message that means nothing to a link.
}

// -- calls to other nodes -----------------------------------------------------

void link_actor::call(caf::mailbox_element& what) {
  auto to = what.content().get_as<call_address>(1);
  auto content = what.content().get_as<caf::message>(2);
  // Without a second owner, translating the content does not copy it.
  if (!what.content().shared())
    what.content().get_mutable_as<caf::message>(2).reset();
  auto name = name_call(to.kind, content);
  pending entry{to.node,       std::move(what.sender),
                what.mid,      wiring_.steady_ms() + patience_of(name, content),
                to.repeatable, name};
  uint64_t id = 0;
  {
    std::lock_guard guard{mutex_};
    if (!closed_ && pending_.size() < limits::link_calls_max) {
      id = next_call_++;
      pending_.emplace(id, entry);
    }
  }
  if (id == 0)
    return fail(std::move(entry), refusal());
  auto sent = send_call(id, to, std::move(content));
  if (sent)
    return;
  {
    std::lock_guard guard{mutex_};
    if (pending_.erase(id) == 0)
      return; // Failed already, by `lost`.
  }
  fail(std::move(entry), sent.error());
}

result<void> link_actor::send_call(uint64_t id, const call_address& to,
                                   caf::message what) {
  auto not_sent = [&to](ec code, const char* why) {
    return failure{code, "node " + std::to_string(to.node) + why};
  };
  const auto* is_away = " cannot be reached at the moment";
  auto name = name_call(to.kind, what);
  auto version = wiring_.outlet->version(to.node);
  if (auto needed = version_for(name); needed > 1 && version < needed)
    return version == 0 ? not_sent(ec::not_leader, is_away)
                        : not_sent(ec::peer_too_old,
                                   " runs an older eventd, which does not know "
                                   "this request; upgrade it first");
  auto out = begin(peer_message::call, id);
  put_address(out, to);
  if (!put_message(home_system(), out, name, call_part::request,
                   std::move(what), version))
    return failure{ec::internal, "a request cannot be sent to another node"};
  if (!wiring_.outlet->send(
        to.node, std::make_shared<const std::string>(std::move(out))))
    return not_sent(ec::not_leader, is_away);
  return {};
}

failure link_actor::refusal() {
  std::lock_guard guard{mutex_};
  if (closed_)
    return closing();
  return {ec::overloaded, "too many requests wait for other nodes"};
}

result<void> link_actor::take_answer(uint64_t node, std::string_view bytes) {
  byte_reader in{bytes};
  auto id = in.varint();
  auto kind = static_cast<answer_kind>(in.fixed<uint8_t>());
  if (!in.ok())
    return unreadable_message("the head of an answer");
  pending to;
  {
    std::lock_guard guard{mutex_};
    auto found = pending_.find(id);
    if (found == pending_.end() || found->second.node != node)
      return {}; // Given up before.
    to = std::move(found->second);
    pending_.erase(found);
  }
  if (kind == answer_kind::handle) {
    auto nobody = to.name.verb == atom::open::value
                    ? caf::make_message(channel_actor{})
                    : caf::make_message(subscription_actor{});
    deliver(std::move(to), std::move(nobody));
    return {};
  }
  if (kind == answer_kind::message) {
    auto tail = in.rest();
    auto content = read_message(home_system(), tail);
    auto done = content ? from_wire(to.name, call_part::answer, *content, tail)
                        : content.error();
    if (done)
      deliver(std::move(to), std::move(*content));
    else
      fail(std::move(to), done.error());
    return done;
  }
  auto why = read_failure(in);
  auto is_readable = kind == answer_kind::failure && in.at_end();
  if (!is_readable)
    why = unreadable_message("an answer");
  fail(std::move(to), why);
  return is_readable ? result<void>{} : why;
}

void link_actor::deliver(pending to, caf::message what) {
  if (to.asker && to.mid.is_request())
    to.asker->enqueue(caf::strong_actor_ptr{ctrl()}, to.mid.response_id(),
                      std::move(what), nullptr);
}

void link_actor::fail(pending to, const failure& why) {
  deliver(std::move(to), caf::make_message(to_caf(why)));
}

template <class Which>
std::vector<link_actor::pending> link_actor::drop_calls(Which which) {
  std::vector<pending> dropped;
  std::lock_guard guard{mutex_};
  std::erase_if(pending_, [&](auto& x) {
    if (!which(x.second))
      return false;
    dropped.push_back(std::move(x.second));
    return true;
  });
  std::erase_if(serving_, [&](const auto& x) { return which(x.second); });
  return dropped;
}

void link_actor::lost(uint64_t node) {
  for (auto& x : drop_calls([node](const auto& y) { return y.node == node; })) {
    failure why{x.repeatable ? ec::not_leader : ec::unreachable,
                "the connection to node " + std::to_string(node)
                  + " was lost; the outcome is unknown"};
    fail(std::move(x), why);
  }
}

void link_actor::sweep() {
  auto is_late = [now = wiring_.steady_ms()](const auto& x) {
    return x.deadline_ms <= now;
  };
  for (auto& x : drop_calls(is_late))
    fail(std::move(x), {ec::timeout, "the other node did not answer in time; "
                                     "the outcome is unknown"});
}

// -- calls of other nodes -----------------------------------------------------

result<void> link_actor::receive(uint64_t node, peer_message kind,
                                 std::string_view bytes) {
  if (kind == peer_message::report) {
    if (auto whom = wiring_.locals->find({.kind = call_target::membership}))
      caf::anon_send(whom, atom::report_v, node, std::string{bytes});
    return {};
  }
  return kind == peer_message::call ? serve(node, bytes)
                                    : take_answer(node, bytes);
}

result<void> link_actor::serve(uint64_t node, std::string_view bytes) {
  byte_reader in{bytes};
  auto call = in.varint();
  auto to = read_address(in);
  if (!in.ok())
    return unreadable_message("the head of a call");
  auto tail = in.rest();
  auto content = read_message(home_system(), tail);
  auto name = content ? name_call(to.kind, *content) : call_name{};
  auto done = content ? from_wire(name, call_part::request, *content, tail)
                      : content.error();
  if (!done) {
    refuse(node, call, done.error());
    return done;
  }
  auto whom = wiring_.locals->find(to);
  if (!whom) {
    refuse(node, call, not_running(to));
    return {};
  }
  uint64_t id = 0;
  {
    std::lock_guard guard{mutex_};
    if (!closed_ && serving_.size() < limits::link_calls_max) {
      id = next_serving_++;
      serving_.emplace(
        id, serving{node, call,
                    wiring_.steady_ms() + patience_of(name, *content), name});
    }
  }
  if (id == 0) {
    refuse(node, call,
           {ec::overloaded, "too many requests from other nodes wait here"});
    return {};
  }
  caf::actor_cast<caf::abstract_actor*>(whom)->enqueue(
    caf::strong_actor_ptr{ctrl()}, caf::make_message_id(id),
    std::move(*content), nullptr);
  return {};
}

void link_actor::send_answer(caf::mailbox_element& what) {
  serving from;
  {
    std::lock_guard guard{mutex_};
    auto found = serving_.find(what.mid.request_id().integer_value());
    if (found == serving_.end())
      return;
    from = found->second;
    serving_.erase(found);
  }
  auto content = what.move_content_to_message();
  if (content.match_elements<caf::error>()) {
    const auto& why = content.get_as<caf::error>(0);
    // What an ending actor did not look at was not carried out.
    if (why.category() == caf::atom("exit")
        || why == caf::sec::request_receiver_down)
      return refuse(from.node, from.call,
                    {ec::not_ready, "the actor ended before it answered"});
    return refuse(from.node, from.call, from_caf(why));
  }
  auto version = wiring_.outlet->version(from.node);
  if (version < feature::v0_15 && has_reused_id(from.name, content))
    return refuse(from.node, from.call,
                  {ec::timeout, "one of several publishes that came together "
                                "was refused; send yours again"});
  auto out = begin(peer_message::answer, from.call);
  auto is_handle = content.match_elements<channel_actor>()
                   || content.match_elements<subscription_actor>();
  out.push_back(
    static_cast<char>(is_handle ? answer_kind::handle : answer_kind::message));
  if (!is_handle
      && !put_message(home_system(), out, from.name, call_part::answer,
                      std::move(content), version))
    return refuse(from.node, from.call,
                  {ec::internal, "an answer cannot be sent to another node"});
  // The request has been carried out, so the error must leave that open.
  if (!wiring_.outlet->send(
        from.node, std::make_shared<const std::string>(std::move(out))))
    refuse(
      from.node, from.call,
      {ec::timeout, "the link between the nodes has no room for the answer"});
}

std::shared_ptr<const std::string> refusal_of(uint64_t call,
                                              const failure& why) {
  auto out = begin(peer_message::answer, call);
  out.push_back(static_cast<char>(answer_kind::failure));
  put_failure(out, why);
  return std::make_shared<const std::string>(std::move(out));
}

void link_actor::refuse(uint64_t node, uint64_t call, const failure& why) {
  auto told = why;
  // 0.14 would answer 500 to a code that it does not know. This one is a 422.
  if (why == ec::id_reused && wiring_.outlet->version(node) < feature::v0_15)
    told.code = ec::invalid_resource;
  wiring_.outlet->send(node, refusal_of(call, told));
}

void link_actor::close() {
  std::unordered_map<uint64_t, pending> failed;
  {
    std::lock_guard guard{mutex_};
    closed_ = true;
    failed.swap(pending_);
    serving_.clear();
  }
  for (auto& [id, x] : failed)
    fail(std::move(x), closing());
  cleanup(caf::exit_reason::normal, nullptr);
}

// -- link_holder --------------------------------------------------------------

link_holder::link_holder(caf::actor_system& system, link_actor::wiring x) {
  caf::actor_config config;
  // Not counted as running: the node ends it, not `~actor_system`.
  ptr_ = caf::make_actor<link_actor, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, std::move(x));
}

} // namespace eventd::actors
