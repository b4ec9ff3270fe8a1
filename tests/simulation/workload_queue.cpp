// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <list>
#include <map>
#include <set>

#include "actors/extensions/queue/message.hpp"
#include "storage/model/limits.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/queue_client.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// The exchange `post` leads to the queue `inbox`, whose consumers reject each
/// fifth message. Those go through the exchange `bin` to the queue `rejects`.
/// A message has its number as its id.
class queue_workload final : public workload {
public:
  enum class limit : uint8_t { none, disk, quota };

  queue_workload(full_cluster& cluster, limit room)
    : workload(cluster), limit_(room) {}

  void begin() override {
    has_single_consumer_ = cluster_.roll(2) == 0;
    declare("bin", rejects_, {}, [this] {
      declare("post", inbox_,
              {{"x-dead-letter-exchange", "bin"},
               {"x-single-active-consumer", has_single_consumer_}},
              [this] {
                limit_ == limit::none ? start_consumers() : limit_room();
                look(inbox_);
                look(rejects_);
                add_publisher();
                add_publisher();
                publish_events();
              });
    });
  }

  std::string debt() const override {
    if (limit_ != limit::none && !is_let_in_again_)
      return has_consumers_ ? "publishers stay out" : "there was always room";
    if (open_publishes_ > 0)
      return "a publish is not confirmed";
    for (auto id : confirmed_)
      if (!inbox_.seen.contains(id))
        return "the confirmed message " + std::to_string(id) + " is missing";
    for (auto [id, offset] : inbox_.seen)
      if (is_bad(id) && !rejects_.seen.contains(id))
        return "the dead letter " + std::to_string(id) + " is missing";
    return inbox_.debt.empty() ? rejects_.debt : inbox_.debt;
  }

private:
  /// What the consumers of a queue have seen.
  struct account {
    std::string name;
    std::map<uint64_t, uint64_t> seen = {}; ///< The lowest offset, by id.
    std::set<uint64_t> fresh = {};   ///< Offsets that came as not redelivered.
    std::set<uint64_t> settled = {}; ///< Offsets.
    std::string debt = "a queue has no status";
    uint64_t earliest = 0;
  };

  static bool is_bad(uint64_t id) { return id % 5 == 0; }

  void declare(const std::string& exchange, const account& queue,
               const json::object& arguments,
               const std::function<void()>& then) {
    json::object spec{{"arguments", arguments}};
    spec["bindings"] = bindings_to_json({{exchange, "#"}});
    json::object of_queue;
    json::object of_exchange{{exchange_key("type"), "topic"}};
    if (limit_ == limit::none)
      of_queue["eventd.dev/retention-events"] = "5";
    else
      of_exchange[copies_key] = "if-room";
    auto made = manifest("Queue", queue.name, of_queue, spec);
    apply(manifest("Channel", exchange, of_exchange),
          [this, made, then] { apply(made, then); });
  }

  void connect(const std::function<void(const queue_client&)>& then) {
    queue_client::connect(cluster_, "inbox", then);
  }

  // -- room

  void limit_room() {
    auto some_bytes = [this] { return 1'000 + cluster_.roll(4'000); };
    if (limit_ == limit::quota) {
      json::object hard{{storage_key, std::to_string(some_bytes())}};
      return apply(manifest("ResourceQuota", "room", {}, {{"hard", hard}}),
                   [] {});
    }
    other_file_bytes_ = cluster_.roll(46) << 20;
    for (size_t i = 0; i < cluster_.size(); ++i)
      measure_disk(i, limits::disk_reserve_bytes + some_bytes());
  }

  /// Another program's file takes a part of the reserve, from the first refusal
  /// until the queues are empty.
  void measure_disk(size_t node, uint64_t size) {
    if (!inbox_.seen.empty() && inbox_.debt.empty() && rejects_.debt.empty())
      other_file_bytes_ = 0;
    auto own_bytes = size - (has_consumers_ ? other_file_bytes_ : 0);
    if (cluster_.is_alive(node)
        && cluster_.node(node).measure_disk(own_bytes) < (uint64_t{88} << 20))
      cluster_.fail("too much of the reserve is used");
    cluster_.after(200, [this, node, size] { measure_disk(node, size); });
  }

  // -- publishers

  uint64_t new_message(size_t publisher) {
    publisher_of_.push_back(publisher);
    return publisher_of_.size() - 1;
  }

  /// As over HTTP, so that the EXCHANGE has to route them.
  void publish_events() {
    if (is_winding_down_)
      return;
    auto id = new_message(0);
    ++open_publishes_;
    publish("post", one_event(std::to_string(id)), [this, id] {
      cluster_.tell("the event " + std::to_string(id) + " is stored");
      --open_publishes_;
      confirmed_.insert(id);
      cluster_.after(cluster_.roll_ms(1, 400), [this] { publish_events(); });
    });
  }

  void add_publisher() {
    connect(
      [this](const auto& client) { publish_batch(client, ++publishers_); });
  }

  void publish_batch(const queue_client& client, size_t publisher) {
    if (is_winding_down_ && (limit_ == limit::none || is_let_in_again_))
      return;
    if (!client.hub())
      return add_publisher();
    std::set<uint64_t> ids;
    std::vector<event_batch> events;
    for (auto left = 1 + cluster_.roll(4); left > 0; --left) {
      auto id = *ids.insert(new_message(publisher)).first;
      events.push_back(with_envelope(one_event(std::to_string(id))[0],
                                     {"post", "key", {"\0\0", 2}}, "", 0));
    }
    auto targets = client.hub()->routes.route("default", "post", "key", "");
    if (targets.size() != 2)
      return cluster_.fail("a node has forgotten a binding");
    auto left = std::make_shared<size_t>(targets.size());
    auto done = [this, client, publisher, ids, left] {
      if (--*left > 0)
        return;
      --open_publishes_;
      if (client.hub())
        confirmed_.insert(ids.begin(), ids.end());
      cluster_.after(cluster_.roll_ms(1, 300), [this, client, publisher] {
        publish_batch(client, publisher);
      });
    };
    ++open_publishes_;
    for (const auto& to : targets)
      send(client, {to, queue_verb::publish, events}, done);
  }

  /// Repeats a batch as runtime/extensions/amqp/outlets.cpp does.
  void send(const queue_client& client, const queue_request& what,
            const std::function<void()>& then) {
    if (!client.hub())
      return then();
    cluster_.ask_queue(client.node, what, [=, this](const auto& x) {
      if (!x && x.error() == ec::no_space)
        start_consumers();
      if (x && other_file_bytes_ == 0 && !rejects_.seen.empty())
        is_let_in_again_ = true;
      if (x || !client.hub() || !client.hub()->routes.newest(*what.to))
        return then();
      if (!is_retryable(x.error()))
        return cluster_.fail("a publish is refused: " + x.error().detail);
      cluster_.after(cluster_.roll_ms(1, 100),
                     [=, this] { send(client, what, then); });
    });
  }

  // -- consumers

  void start_consumers() {
    if (!std::exchange(has_consumers_, true))
      for (auto* x : {&inbox_, &inbox_, &rejects_})
        consume(*x);
  }

  void consume(account& queue) {
    connect([this, &queue](const queue_client& client) {
      auto& receiver = receivers_.emplace_back(client, queue.name);
      receiver.ended = [this, &queue] { consume(queue); };
      receiver.deliver = [this, &queue, &receiver](const queue_delivery& x) {
        take(queue, receiver, x);
      };
      receiver.pass_seconds();
    });
  }

  void take(account& queue, model_receiver& receiver, const queue_delivery& x) {
    auto id = std::stoull(std::string{x.event[0].id()});
    auto what = queue.name + " delivers " + std::to_string(id) + " at offset "
                + std::to_string(x.offset);
    cluster_.tell(what);
    if (!x.is_redelivered && !queue.fresh.insert(x.offset).second)
      cluster_.fail(what + " again, and does not say so");
    if (&queue == &rejects_ && !is_bad(id))
      cluster_.fail(what + ", which nobody has rejected");
    auto [place, is_new] = queue.seen.emplace(id, x.offset);
    place->second = std::min(place->second, x.offset);
    steps_ += is_new ? 1 : 0;
    if (is_new && &queue == &inbox_ && has_single_consumer_
        && std::exchange(last_seen_[publisher_of_.at(id)], id) > id)
      cluster_.fail(what + " after a later message of its publisher");
    auto how = cluster_.roll(10) == 0            ? &receiver_sync::requeued
               : &queue == &inbox_ && is_bad(id) ? &receiver_sync::rejected
                                                 : &receiver_sync::acked;
    cluster_.spilled_deliveries += x.offset < queue.earliest ? 1 : 0;
    auto is_slow
      = cluster_.roll(40) == 0
        || (limit_ != limit::none && how == &receiver_sync::requeued);
    cluster_.after(cluster_.roll_ms(1, is_slow ? 4'000 : 20),
                   [&queue, &receiver, how, offset = x.offset] {
                     if (how != &receiver_sync::requeued)
                       queue.settled.insert(offset);
                     receiver.settle(offset, how);
                   });
  }

  // -- the logs

  void look(account& queue) {
    cluster_.status(cluster_.any_node(), "queues/" + queue.name,
                    [this, &queue](const result<channel_status>& x) {
                      if (x)
                        judge(queue, *x);
                      cluster_.after(300, [this, &queue] { look(queue); });
                    });
  }

  void judge(account& queue, const channel_status& log) {
    queue.earliest = log.earliest.value;
    uint64_t low = 0;
    while (queue.settled.contains(low))
      ++low;
    auto what = "offset " + std::to_string(low) + " of " + queue.name;
    // Without room, the queue sets open messages aside.
    if (log.earliest.value > low && limit_ == limit::none)
      cluster_.fail("retention has passed " + what);
    queue.debt = low < log.end.value ? what + " still waits" : "";
    if (low > 100 && log.earliest.value == 0)
      queue.debt = queue.name + " keeps all that was consumed";
    if (&queue != &inbox_)
      return;
    // Several consumers see no common order, but the offsets show it.
    std::map<size_t, uint64_t> last;
    for (auto [id, offset] : queue.seen)
      if (offset < low
          && std::exchange(last[publisher_of_[id]], offset) > offset)
        cluster_.fail("the message " + std::to_string(id) + " has overtaken");
  }

  const limit limit_;
  uint64_t other_file_bytes_ = 0;
  bool has_consumers_ = false;
  bool is_let_in_again_ = false;
  account inbox_{"inbox"};
  account rejects_{"rejects"};
  std::list<model_receiver> receivers_;
  std::vector<size_t> publisher_of_;
  std::map<size_t, uint64_t> last_seen_; ///< By publisher.
  std::set<uint64_t> confirmed_;
  size_t publishers_ = 0;
  size_t open_publishes_ = 0;
  bool has_single_consumer_ = false;
};

} // namespace

std::unique_ptr<workload> make_queue_workload(full_cluster& cluster) {
  return std::make_unique<queue_workload>(cluster, queue_workload::limit::none);
}

std::unique_ptr<workload> make_full_disk_workload(full_cluster& cluster) {
  return std::make_unique<queue_workload>(cluster, queue_workload::limit::disk);
}

std::unique_ptr<workload> make_full_quota_workload(full_cluster& cluster) {
  return std::make_unique<queue_workload>(cluster,
                                          queue_workload::limit::quota);
}

} // namespace eventd::tests
