// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/receiver.hpp"

#include <boost/asio/post.hpp>

#include "actors/base/text/named_fields.hpp"
#include "actors/extensions/queue/queue.hpp"

namespace eventd::runtime::amqp {

using actors::receiver_demand;

namespace {

/// The next QUEUE gets the acks of at least this time again, unless they are
/// more than this.
constexpr int64_t recent_acks_ms = 500;
constexpr size_t recent_acks_max = 16'384;

/// How long the last acks wait for a new leader.
constexpr int64_t leave_timeout_ms = 10'000;

/// In a cluster, a consumer waits for so many pauses, two seconds, while
/// another one is in its way. The node of that one may just have failed.
constexpr uint64_t exclusive_pauses = 26;

void add_offsets(std::vector<uint64_t>& to, const std::vector<uint64_t>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

} // namespace

receiver::receiver(session& client, receiver_owner& owner,
                   actors::target_ptr queue)
  : target(std::move(queue)), client_(client.shared_from_this()),
    owner_(&owner), id_(client.hub().new_receiver()) {
  ++client.node.receivers;
}

receiver::~receiver() {
  client_->stop_awaiting_room(*this);
  --client_->node.receivers;
}

void receiver::settle(uint64_t offset, verdict how) {
  if (has_ended_)
    return;
  (how == verdict::ack      ? next_.acked
   : how == verdict::reject ? next_.rejected
                            : next_.requeued)
    .push_back(offset);
  poke();
}

bool receiver::has_update() const {
  return !has_ended_
         && !(next_.acked.empty() && next_.rejected.empty()
              && next_.requeued.empty() && next_.unseen.empty());
}

void receiver::poke() {
  if (!std::exchange(is_posted_, true))
    net::post(client_->bus().context(), [self = shared_from_this()] {
      self->is_posted_ = false;
      self->flush();
    });
}

void receiver::ask_for_receipt() {
  awaits_receipt_ = true;
  flush();
}

void receiver::leave() {
  owner_ = nullptr;
  is_consumer = false;
  left_ms_ = client_->bus().now_ms();
  flush();
}

void receiver::flush() {
  if (has_ended_ || is_pausing_ || sent_.size() >= (is_attached_ ? 2 : 1))
    return;
  auto& x = next_;
  x.demand = receiver_demand::leave;
  if (owner_)
    owner_->state_demand(*this, x);
  x.is_consumer = is_consumer;
  // Until the answer to an attach, no ack could follow it.
  x.is_urgent = awaits_receipt_ || !is_attached_;
  if (!sent_.empty()) {
    const auto& last = sent_.back().sync;
    if (last.demand == receiver_demand::leave
        || (!has_update() && last.demand == x.demand && last.limit == x.limit
            && last.is_urgent == x.is_urgent))
      return;
  }
  x.id = id_;
  x.node = client_->hub().node();
  x.is_exclusive = is_exclusive;
  x.is_forced = client_->is_dismissed();
  x.attaches = !is_attached_;
  if (x.attaches)
    introduce(x);
  sent_.push_back({++requests_, x, client_->bus().now_ms()});
  asked_node_ = client_->hub().node_of(*target);
  client_->bus().asks().ask_then(
    [self = shared_from_this(), number = requests_](const auto& answer) {
      self->take(number, answer);
    },
    client_->hub().forwarder, actors::atom::call_v,
    actors::queue_request{
      target, actors::queue_verb::sync, {}, std::exchange(next_, {})});
}

void receiver::introduce(actors::receiver_sync& sync) const {
  auto name = client_->hub()
                .connections->name_of(client_->id)
                .value_or(actors::client_name{client_->id, "", client_->user,
                                              client_->caller()->address()});
  actors::receiver_intro intro{
    {std::move(name), shown_tag, channel, prefetch, no_ack}};
  if (owner_)
    owner_->list_open(*this, sync.held, intro.held_ms);
  for (const auto* more : {&sync.acked, &sync.rejected, &sync.unseen})
    add_offsets(sync.held, *more);
  sync.intro = actors::to_fields(intro);
}

void receiver::take(uint64_t number, const result<actors::queue_answer>& x) {
  if (sent_.empty() || number < sent_.front().number)
    return; // It was given up.
  client_->progress.notify();
  if (!x || number != sent_.front().number)
    return fail(x ? failure{ec::timeout, "an answer was lost"} : x.error());
  auto asked = std::move(sent_.front());
  sent_.pop_front();
  is_attached_ = true;
  renewed_ms_ = asked.sent_ms;
  failures_ = refusals_ = 0;
  problem.reset();
  remember_acks(asked.sync.acked);
  if (asked.sync.is_urgent && asked.sync.is_consumer == is_consumer)
    awaits_receipt_ = false;
  for (const auto& each : x->deliveries)
    if (asked.is_stale || !next_.unseen.empty() || !owner_
        || !owner_->deliver(*this, each, x->count))
      next_.unseen.push_back(each.offset);
  for (auto& later : sent_)
    later.is_stale = !next_.unseen.empty();
  if (asked.sync.demand == receiver_demand::one && x->deliveries.empty()
      && x->count == 0)
    is_getting = false;
  saw_retirement = x->is_retired;
  if (x->is_retired || asked.sync.demand == receiver_demand::leave)
    return end();
  flush();
}

void receiver::remember_acks(const std::vector<uint64_t>& offsets) {
  if (target->node() != 0 || !client_->hub().wiring.link)
    return;
  if (auto now_ms = client_->bus().now_ms();
      now_ms - rotated_ms_ >= recent_acks_ms
      || recent_acks_[0].size() >= recent_acks_max) {
    recent_acks_[1] = std::exchange(recent_acks_[0], {});
    rotated_ms_ = now_ms;
  }
  add_offsets(recent_acks_[0], offsets);
}

/// A requeue is not repeated: the attach returns all that it does not name.
void receiver::fail(const failure& why) {
  problem = why;
  is_attached_ = false;
  for (const auto& x : std::exchange(sent_, {})) {
    add_offsets(next_.acked, x.sync.acked);
    add_offsets(next_.rejected, x.sync.rejected);
  }
  for (auto& x : recent_acks_)
    add_offsets(next_.acked, std::exchange(x, {}));
  if (!client_->hub().routes.newest(*target))
    problem = failure{ec::not_found};
  auto may_be_freed = *problem == ec::forbidden && client_->is_in_cluster()
                      && refusals_++ < exclusive_pauses;
  if ((!is_retryable(*problem) && !may_be_freed)
      || (!owner_
          && (why == ec::shutting_down
              || client_->bus().now_ms() - left_ms_ >= leave_timeout_ms)))
    return end();
  is_pausing_ = true;
  spawn(client_->bus().context(), try_again(), shared_from_this());
}

task<> receiver::try_again() {
  co_await session::pause(failures_++);
  is_pausing_ = false;
  flush();
}

void receiver::pass_second() {
  if (!sent_.empty() && asked_node_ != client_->hub().node_of(*target))
    fail({ec::not_leader, "it is moving to another node"});
}

bool receiver::was_displaced() const {
  if (!problem || !client_->is_in_cluster())
    return false;
  if (*problem != ec::not_found)
    return true;
  const auto& queue = target->queue.value();
  return (queue.auto_deletes || queue.rules.expires_ms)
         && client_->hub().node_of(*target) != client_->hub().node()
         && client_->bus().now_ms() - renewed_ms_ >= limits::receiver_lease_ms;
}

void receiver::end() {
  has_ended_ = true;
  sent_.clear();
  if (auto* owner = std::exchange(owner_, nullptr))
    owner->ended(*this);
}

} // namespace eventd::runtime::amqp
