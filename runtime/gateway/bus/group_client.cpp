// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/group_client.hpp"

#include <boost/json/serialize.hpp>

#include "actors/kind/kind.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::group_answer, actors::group_request;
namespace group_verb = actors::group_verb;

namespace {

/// The ids of requests start at 1, and those of batches start here.
constexpr uint64_t first_group_batch_id = uint64_t{1} << 56;

/// Checks whether a group that is not running exists at all. If it does not,
/// creates it, provided that the request may do so.
task<result<void>> look_for_group(bus& on, const group_request& request) {
  const auto& store = on.shared().wiring.store;
  auto query = query_of_group(request.group);
  auto found = co_await on.asks().ask(store, actors::atom::find_v, query);
  if (!found || !found->objects.empty())
    co_return result<void>{};
  const auto* call = std::get_if<group_verb::call>(&request.verb);
  if (!request.is<group_verb::join>() && !(call && call->keeps))
    co_return failure{ec::not_found, "there is no group " + request.group};
  auto manifest = boost::json::serialize(
    boost::json::object{{"apiVersion", query.kind->api_version()},
                        {"kind", query.kind->name},
                        {"metadata", {{"name", query.name}}}});
  auto create = creation_of(*query.kind, query.namespace_name, manifest);
  auto created = co_await on.asks().ask(store, actors::atom::change_v, create);
  if (created || created.error() == ec::already_exists
      || is_retryable(created.error()))
    co_return result<void>{};
  co_return created.error();
}

/// Returns the field that says how much time the request has left, or null.
int64_t* time_left_ms(group_request& request) {
  if (auto* call = std::get_if<group_verb::call>(&request.verb))
    return &call->timeout_ms;
  if (auto* follow = std::get_if<group_verb::follow>(&request.verb))
    return &follow->timeout_ms;
  auto* miss = std::get_if<group_verb::miss>(&request.verb);
  return miss ? &miss->grace_ms : nullptr;
}

void tell_failure(const group_ask& asked, const failure& why) {
  result<group_answer> failed = why;
  if (asked.then)
    asked.then(failed);
}

} // namespace

group_client::group_client(caf::actor_config& config, bus& on)
  : io_actor(config, on.context()), bus_(on), batch_id_(first_group_batch_id) {}

// -- requests -----------------------------------------------------------------

void group_client::ask(group_ask request) {
  pending entry{std::move(request), bus_.now_ms()};
  entry.waits = entry.what.request->wait_ms() != 0;
  send(std::move(entry));
}

task<result<group_answer>> group_client::answer_to(group_ask request) {
  return net::async_initiate<decltype(use_task), void(result<group_answer>)>(
    [this](auto handler, group_ask asked) {
      asked.then = copyable(std::move(handler));
      ask(std::move(asked));
    },
    use_task, std::move(request));
}

result<void> group_client::check_versions(std::string_view novelty) {
  if (novelty.empty() || bus_.now_s() < versions_valid_s_)
    return {};
  auto ok
    = bus_.shared().wiring.members.all_speak(actors::feature::polls, novelty);
  if (ok)
    versions_valid_s_ = bus_.now_s() + 1;
  // A caller would take `ec::unreachable` for an unknown outcome.
  if (!ok && ok.error() == ec::unreachable)
    return failure{ec::peer_too_old, ok.error().detail};
  return ok;
}

result<void> group_client::admit(const pending& entry) {
  if (is_closed_ || (entry.waits && refuses_waits_))
    return node_stops();
  const auto& request = *entry.what.request;
  EVENTD_TRY(check_versions(request.novelty()));
  const auto* join = std::get_if<group_verb::join>(&request.verb);
  auto is_new = request.is<group_verb::call>()
                || request.is<group_verb::members>()
                || (join && join->member.is_session);
  if (pending_.size() >= limits::bridge_asks_max
      || (is_new && bus_.shared().group_asks >= limits::group_asks_max))
    return failure{ec::overloaded, "too many requests are waiting for groups"};
  return {};
}

void group_client::send(pending&& entry) {
  if (auto ok = admit(entry); !ok)
    return net::post(executor(),
                     [what = std::move(entry.what), why = ok.error()] {
                       tell_failure(what, why);
                     });
  if (entry.waits)
    ++bus_.shared().group_asks;
  if (unsent_.empty())
    net::post(executor(), [this, alive = strong()] { flush(); });
  const auto& request = entry.what.request;
  if (unsent_.empty()
      || unsent_.back().entries.back().request->group != request->group) {
    unsent_.emplace_back();
    ++batch_id_;
  }
  unsent_.back().entries.push_back({++last_id_, request});
  entry.batch = batch_id_;
  entry.deadline_s = bus_.now_s() + limits::ask_timeout_s + 1;
  pending_.try_emplace(last_id_, std::move(entry));
}

void group_client::flush() {
  auto id = batch_id_ - unsent_.size();
  for (auto& batch : unsent_)
    caf::actor_cast<caf::abstract_actor*>(bus_.shared().wiring.groups)
      ->eq_impl(caf::make_message_id(++id), strong(), /*ctx=*/nullptr,
                actors::atom::call_v, std::move(batch));
  unsent_.clear();
}

// -- answers ------------------------------------------------------------------

void group_client::handle(caf::mailbox_element& message) {
  auto& content = message.content();
  auto id = message.mid.request_id().integer_value();
  if (!message.mid.is_response()) {
    if (content.match_elements<actors::group_answers>())
      take(content.get_mutable_as<actors::group_answers>(0));
  } else if (content.match_elements<group_answer>()) {
    result<group_answer> answer = content.move_if_unshared<group_answer>(0);
    finish(id, answer);
  } else {
    take_failure(
      id, failure_in(content).value_or(
            failure{ec::internal, "a group gave an answer of another type"}));
  }
}

void group_client::take(actors::group_answers& all) {
  for (auto id : all.done) {
    result<group_answer> empty{boost::system::in_place_value};
    finish(id, empty);
  }
  for (auto& entry : all.entries) {
    if (entry.is_push) {
      auto found = pending_.find(entry.id);
      if (found == pending_.end())
        continue;
      const auto& on_push = found->second.what.on_push;
      if (on_push && on_push(*entry.answer))
        continue;
    }
    finish(entry.id, entry.answer);
  }
}

/// A batch fails as a whole only if its GROUP ended before the batch arrived.
void group_client::take_failure(uint64_t id, const failure& why) {
  if (id >= first_group_batch_id)
    return fail_where(why, [id](const pending& x) { return x.batch == id; });
  result<group_answer> failed = why;
  finish(id, failed);
}

void group_client::finish(uint64_t id, result<group_answer>& answer) {
  auto found = pending_.extract(id);
  if (!found)
    return; // The caller has already given up.
  auto& entry = found.mapped();
  if (entry.waits)
    --bus_.shared().group_asks;
  // The time is checked here, so that a group is asked once more even if it
  // took long to create.
  if (!answer && can_be_found_later(answer.error())
      && bus_.now_ms() - entry.began_ms < limits::owner_patience_ms)
    spawn(bus_.context(), retry(std::move(entry), answer.error()));
  else if (entry.what.then)
    entry.what.then(answer);
}

task<> group_client::retry(pending entry, failure why) {
  if (auto ok = co_await look_for_group(bus_, *entry.what.request); !ok)
    co_return tell_failure(entry.what, ok.error());
  // The pause grows, because thousands may wait for the same election.
  co_await sleep_ms(backoff<int64_t>(5, 160, entry.tries++));
  auto request = *entry.what.request;
  auto waited_ms = bus_.now_ms() - entry.began_ms;
  auto is_over = entry.what.is_given_up && *entry.what.is_given_up;
  if (auto* left_ms = time_left_ms(request); left_ms && *left_ms > 0) {
    *left_ms -= waited_ms - std::exchange(entry.deducted_ms, waited_ms);
    is_over = is_over || *left_ms <= 0;
  }
  if (is_over)
    co_return tell_failure(entry.what, why);
  entry.what.request = shared_request(std::move(request));
  send(std::move(entry));
}

// -- giving up ----------------------------------------------------------------

void group_client::fail_where(
  const failure& why, const std::function<bool(const pending&)>& applies) {
  std::vector<uint64_t> ids;
  for (const auto& [id, entry] : pending_)
    if (applies(entry))
      ids.push_back(id);
  std::ranges::sort(ids);
  for (auto id : ids)
    take_failure(id, why);
}

void group_client::sweep() {
  fail_where({ec::timeout, "no answer in time; the outcome is unknown"},
             [this](const pending& x) { return x.deadline_s <= bus_.now_s(); });
}

void group_client::interrupt_waits() {
  refuses_waits_ = true;
  end_waits(node_stops());
}

void group_client::end_waits(const failure& why) {
  fail_where(why, [](const pending& x) { return x.waits; });
}

void group_client::close() {
  if (std::exchange(is_closed_, true))
    return;
  close_inbox();
  flush();
  fail_where(node_stops(), [](const pending&) { return true; });
  cleanup(caf::exit_reason::normal, /*host=*/nullptr);
}

} // namespace eventd::runtime
