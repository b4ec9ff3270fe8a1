// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "actors/extensions/queue/queue_core.hpp"
#include "runtime/extensions/queues/messages.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// After this long, a move ends, and tells its caller how to go on.
constexpr int64_t move_turn_ms = 3'000;

/// If nothing has moved by then, it keeps trying for this long.
constexpr int64_t move_overtime_ms = 20'000;

/// A move gives up when so many messages have stayed.
constexpr size_t move_stayed_max = 10'000;

/// The consumers of a full queue get so many pauses to make room.
constexpr int move_pauses_max = 5;
constexpr int64_t move_pause_ms = 50;

std::string_view death_field(std::string_view table, std::string_view name,
                             char type) {
  auto field = actors::find_field(table, name);
  return field && field->type == type ? field->value : "";
}

/// Gives a dead letter the exchange and key that it had in the queue `to`,
/// because consumers may choose their handler by them.
/// @returns that queue; if `to` is empty, the one in which it died last
std::string undo_death(actors::envelope& message, const std::string& to) {
  auto headers = message.parsed().get(actors::property::headers);
  for (const auto& death :
       actors::items_of(death_field(headers, "x-death", 'A'))) {
    auto queue
      = death.type == 'F' ? death_field(death.value, "queue", 'S') : "";
    if (queue.empty() || queue.size() > UINT8_MAX
        || (!to.empty() && queue != to))
      continue;
    auto keys = actors::items_of(death_field(death.value, "routing-keys", 'A'));
    if (!keys.empty()) {
      message.exchange = death_field(death.value, "exchange", 'S');
      message.key = keys.front().value;
    }
    return std::string{queue};
  }
  return to;
}

/// Each round claims some messages, offers their copies, and releases them.
class message_mover {
public:
  message_mover(bus& on, move_order order) : on_(on), order_(std::move(order)) {
    order_.which.count = limits::queue_batch_max;
    order_.which.from = 0;
  }

  task<move_outcome> run() {
    auto goes_on = co_await check_named_target();
    while (goes_on && *goes_on && !is_late())
      goes_on = co_await round();
    if (!goes_on)
      outcome_.problem = goes_on.error();
    else if (*goes_on)
      outcome_.before = order_.which.before;
    co_return std::move(outcome_);
  }

private:
  /// Each has the offset of its original.
  using copies = std::vector<event_batch>;

  /// Each call must move something, or its caller would repeat it for ever.
  bool is_late() const { return outcome_.moved > 0 && on_.now_ms() >= end_ms_; }

  task<result<actors::target_ptr>> find_target(std::string name) {
    if (name.empty())
      co_return failure{
        ec::conflict,
        "no header x-death names a queue, so you have to name one"};
    name = actors::object_name_for(name);
    EVENTD_CO_TRY(order_.check(name));
    auto queue = co_await look_up_queue(on_, order_.from->namespace_name, name);
    if (queue && (*queue)->uid == order_.from->uid)
      co_return failure{ec::conflict,
                        "a message cannot move to the queue that it is in"};
    if (queue && (*queue)->is_tap())
      co_return failure{ec::conflict, "a tap may drop messages"};
    co_return queue;
  }

  task<result<bool>> check_named_target() {
    if (order_.to.empty())
      co_return true;
    auto queue = co_await find_target(order_.to);
    if (!queue)
      co_return failure{queue.error().code, queue.error().detail, "to"};
    order_.to = (*queue)->spec().name;
    co_return true;
  }

  std::map<std::string, copies>
  copy(const actors::queue_answer& claimed) const {
    std::map<std::string, copies> by_target;
    for (const auto& [delivery, stored_ms, state] : claimed.messages) {
      if (state != actors::message_state::ready)
        continue;
      auto event = delivery.event[0];
      std::string memory;
      auto message = actors::envelope::of(event, memory);
      auto& all = by_target[undo_death(message, order_.to)];
      // With this token, a log drops the copy of a move that is repeated.
      auto token
        = actors::lineage_hash(delivery.offset, {order_.from->uid, "move"});
      all.push_back(actors::with_envelope(
        event, message, actors::body_of(event, message), token));
      all.back().first_offset = log_offset{delivery.offset};
    }
    return by_target;
  }

  /// @returns whether there may be more to move
  task<result<bool>> round() {
    actors::queue_request request{order_.from, actors::queue_verb::peek};
    request.sync.id = on_.shared().wiring.queues->new_receiver();
    request.peek = order_.which;
    EVENTD_CO_ASSIGN(auto claimed, co_await call_queue(on_, request));
    outcome_.left = claimed.count;
    // A message that dies again at once must not move a second time.
    order_.which.before = order_.which.before.value_or(claimed.end);
    auto by_target = copy(claimed);
    if (by_target.empty() && order_.which.only)
      co_return failure{ec::conflict, "the message is not ready; if a consumer "
                                      "holds it, close its connection first"};
    if (!claimed.messages.empty())
      order_.which.from = claimed.messages.back().delivery.offset + 1;
    if (by_target.empty())
      co_return claimed.may_have_more ? may_go_on() : result<bool>{false};
    claimed.messages.clear();
    for (auto& [name, events] : by_target)
      co_await send_to(name, events);
    request = {order_.from,
               actors::queue_verb::release,
               {},
               {.id = request.sync.id, .acked = std::exchange(stored_, {})}};
    auto released = co_await call_queue(on_, request);
    if (!released)
      co_return failure{released.error().code,
                        "messages may be in both queues now: "
                          + released.error().detail};
    outcome_.left = released->count;
    co_return may_go_on();
  }

  result<bool> may_go_on() const {
    for (const auto& [name, tally] : outcome_.targets)
      if (tally.problem && (order_.which.only || !order_.to.empty()))
        return *tally.problem;
    if (outcome_.moved == 0 && on_.now_ms() >= end_ms_ + move_overtime_ms)
      return failure{ec::timeout, "found no message that can move; try again"};
    if (stayed_ >= move_stayed_max)
      return failure{ec::conflict,
                     "the first " + std::to_string(stayed_)
                       + " messages cannot move back; name a queue for them"};
    return !order_.which.only;
  }

  task<> send_to(const std::string& name, copies& events) {
    auto& tally = outcome_.targets[name];
    // After a failure, later messages must not overtake those that stay.
    if (!tally.problem && !is_late())
      if (auto done = co_await offer(name, events); !done)
        tally.problem = done.error();
    if (!tally.problem)
      co_return;
    tally.stayed += events.size();
    stayed_ += events.size();
  }

  /// Takes the stored ones out of `events`.
  task<result<void>> offer(const std::string& name, copies& events) {
    EVENTD_CO_ASSIGN(auto queue, co_await find_target(name));
    auto count = events.size();
    for (auto pauses = 0; !events.empty() && !is_late();) {
      actors::queue_request request{queue, actors::queue_verb::offer, events};
      request.events.resize(std::min(count, events.size()));
      EVENTD_CO_ASSIGN(auto answer, co_await call_queue(on_, request));
      auto stored = take_stored(events, request.events.size(), answer.refused);
      outcome_.targets[name].moved += stored;
      outcome_.moved += stored;
      if (stored > 0)
        pauses = 0;
      else if (answer.count > 0)
        count = answer.count;
      else if (++pauses <= move_pauses_max)
        co_await sleep_ms(move_pause_ms);
      else
        co_return failure{ec::conflict, "the queue '" + actors::to_stored(name)
                                          + "' is full"};
    }
    co_return result<void>{};
  }

  size_t take_stored(copies& events, size_t offered,
                     const std::vector<uint64_t>& refused) {
    for (size_t i = 0; i < offered; ++i)
      if (!std::ranges::binary_search(refused, i))
        stored_.push_back(std::exchange(events[i], {}).first_offset.value);
    return std::erase_if(events, [](const auto& x) { return x.empty(); });
  }

  bus& on_;
  move_order order_;
  const int64_t end_ms_ = on_.now_ms() + move_turn_ms;
  move_outcome outcome_;
  std::vector<uint64_t> stored_; ///< Offsets, in this round.
  size_t stayed_ = 0;
};

} // namespace

task<move_outcome> move_messages(bus& on, move_order order) {
  message_mover mover{on, std::move(order)};
  co_return co_await mover.run();
}

} // namespace eventd::runtime
