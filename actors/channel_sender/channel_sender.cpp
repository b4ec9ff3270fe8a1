// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel_sender/channel_sender.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include <caf/event_based_actor.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/base/errors/http_status.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/channel_sender/stored_event.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/subscription/held_delivery.hpp"
#include "actors/subscription/inheritance.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// The most cached URLs. Past it, those without open deliveries are evicted.
constexpr size_t known_channel_urls_max = 1'024;

delivery_outcome refused_by_channel(const failure& why) {
  delivery_outcome out;
  out.status = static_cast<int32_t>(http_status(why.code));
  out.error = out.body = why.detail; // A dead letter quotes the body.
  if (why == ec::loop_detected)
    out.hints.reason = attempt_reason::loop;
  return out;
}

/// Fails if the channel must refuse any of the events.
result<event_batch> joined_events_to_store(const delivery_request& joined,
                                           std::string_view log_key) {
  auto records = std::make_shared<std::string>();
  for (const auto& request : split_deliveries(joined)) {
    auto event = EVENTD_TRY(event_to_store(request, log_key));
    *records += event.records();
  }
  return event_batch::open(std::move(records), /*position=*/0,
                           static_cast<uint32_t>(joined.event.size()));
}

class channel_sender final : public caf::event_based_actor {
public:
  channel_sender(caf::actor_config& config, channel_sender_wiring wiring)
    : caf::event_based_actor(config), wiring_(std::move(wiring)),
      http_(caf::actor_cast<caf::actor>(wiring_.http)) {}

  const char* name() const override { return "eventd.channel_sender"; }

  /// Runs on the thread of the actor that sends the message. See `ask`.
  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr element,
               caf::execution_unit* host) override {
    if (element->mid.is_response())
      element = caf::make_mailbox_element(
        nullptr, caf::make_message_id(), {},
        uint64_t{element->mid.request_id().integer_value()},
        element->move_content_to_message());
    caf::event_based_actor::enqueue(std::move(element), host);
  }

  caf::behavior make_behavior() override {
    set_exit_handler([this](caf::exit_msg& message) {
      while (!open_.empty())
        finish(open_.begin(), stopping());
      for (auto& [id, asked] : std::exchange(undecided_, {}))
        answer(asked.promise, stopping());
      routes_.clear();
      quit(message.reason);
    });
    send(wiring_.directory, atom::watch_v,
         caf::actor_cast<route_watcher_actor>(this));
    return {
      [this](atom::deliver, delivery_request& x) { begin(x); },
      [this](uint64_t id, const caf::message& answer) {
        if (auto x = open_.find(id); x != open_.end())
          on_answer(x, answer);
        else if (auto asked = undecided_.extract(id))
          decide(asked.mapped(), answer);
      },
      [this](atom::route, const std::string& key, const channel_actor& x) {
        routes_[key] = x;
      },
      [this](atom::unroute, const std::string& key) { routes_.erase(key); },
      [this](atom::retry) {
        for (auto id : std::exchange(waiting_, {}))
          if (auto x = open_.find(id); x != open_.end())
            try_channel(x);
      },
      [this](atom::tick) { end_late_attempts(); },
      [this](atom::stop) {
        is_stopped_ = true;
        stopped_ = make_response_promise();
        answer_stop();
      },
    };
  }

private:
  using time_point = caf::actor_clock::time_point;

  struct target {
    std::optional<channel_target> channel;
    size_t attempts = 0;
    size_t bytes = 0;
  };

  struct attempt {
    caf::response_promise promise;
    target* to = nullptr;
    event_batch event;
    size_t bytes = 0;
    time_point began = {};
    std::string space = {}; ///< Of the Subscription.
    time_point asked = {};  ///< When it last sent a request.
    bool asks_directory = false;
    caf::error no_room = {}; ///< Why the plain append was refused.
  };

  /// A delivery that waits to hear whether its Broker is in this cluster.
  struct undecided {
    caf::response_promise promise;
    delivery_request request;
  };

  using attempt_ref = std::map<uint64_t, attempt>::iterator;

  static failure stopping() {
    return {ec::shutting_down, "the node is shutting down"};
  }

  static void answer(caf::response_promise& promise,
                     result<delivery_outcome> outcome) {
    if (outcome)
      promise.deliver(std::move(*outcome));
    else
      promise.deliver(to_caf(outcome.error()));
  }

  target& target_of(const std::string& url) {
    if (auto found = targets_.find(url); found != targets_.end())
      return found->second;
    if (targets_.size() >= known_channel_urls_max)
      std::erase_if(targets_,
                    [](const auto& x) { return x.second.attempts == 0; });
    return targets_[url] = {channel_target_of(url, wiring_.own_urls)};
  }

  /// A slow channel may take only a part of each limit, so that it does not
  /// hold up the others.
  result<void> admit(const delivery_request& request, const target& to) const {
    if (is_stopped_)
      return stopping();
    if (open_.size() + undecided_.size() >= limits::deliveries_max)
      return failure{ec::overloaded, "too many deliveries are in progress"};
    if (request.event.empty())
      return failure{ec::internal, "a delivery has no event"};
    auto bytes = request.event.records().size();
    auto is_busy = to.attempts > 0;
    auto most = held_.budget().bytes_max();
    if (is_busy
        && (to.bytes + bytes > most / 2
            || to.attempts >= limits::deliveries_max / 2))
      return failure{ec::overloaded,
                     "too many deliveries to it are in progress"};
    // An event of any size can take the place of the last quarter.
    if (held_.bytes() + (is_busy ? bytes : std::min(bytes, most / 4))
        > most / 4 * (is_busy ? 3 : 4))
      return failure{ec::overloaded,
                     "the deliveries in progress are too large"};
    return {};
  }

  /// Returns the outcome if the event must not go to the channel.
  std::optional<result<delivery_outcome>>
  refusal_of(const delivery_request& request, const target& to) const {
    if (auto ok = admit(request, to); !ok)
      return result<delivery_outcome>{ok.error()};
    if (auto why = header_value(request.headers, plain_result_note);
        !why.empty()) {
      delivery_outcome refused;
      refused.status = 422;
      refused.hints.reason = attempt_reason::transform;
      refused.error = refused.body = why;
      return refused;
    }
    const auto& key = to.channel->key;
    const auto& path = to.channel->path;
    if (path != "/" && !path.starts_with("/?"))
      return refused_by_channel(
        {ec::not_found, "a channel takes events at / only, not at " + path});
    auto ok = wiring_.check ? wiring_.check(request.namespace_name, key)
                            : result<void>{};
    if (ok)
      return std::nullopt;
    if (is_retryable(ok.error()))
      return result<delivery_outcome>{ok.error()};
    // Report it like an unreachable server, so that events wait until a role is
    // bound. The subscription's status adds "from URL" to this text.
    delivery_outcome unsent;
    unsent.error = ok.error().detail + "; so there is no answer";
    return unsent;
  }

  void begin(delivery_request& request) {
    auto promise = make_response_promise();
    auto& to = target_of(request.target);
    if (!to.channel)
      return send_elsewhere(request, promise);
    if (!to.channel->may_be_elsewhere || routes_.contains(to.channel->key))
      return begin_here(request, promise, to);
    if (auto ok = admit(request, to); !ok)
      return answer(promise, ok.error());
    undecided_[++last_id_] = {std::move(promise), std::move(request)};
    caf::actor_cast<caf::abstract_actor*>(wiring_.directory)
      ->eq_impl(caf::make_message_id(last_id_), ctrl(), context(),
                atom::lookup_v, to.channel->key);
  }

  void decide(undecided& delivery, const caf::message& found) {
    if (is_stopped_ || !found.match_elements<caf::error>()
        || from_caf(found.get_as<caf::error>(0)) != ec::not_found)
      return begin_here(delivery.request, delivery.promise,
                        target_of(delivery.request.target));
    // The check of a namespace against itself fails only while the node does
    // not know its channels. The Broker may then be one of them.
    const auto& own = delivery.request.namespace_name;
    if (auto ok
        = wiring_.check ? wiring_.check(own, own + "/any") : result<void>{};
        !ok)
      return answer(delivery.promise, ok.error());
    send_elsewhere(delivery.request, delivery.promise);
  }

  void send_elsewhere(delivery_request& request,
                      caf::response_promise& promise) {
    if (request.event.size() > 1)
      return answer(promise, failure{ec::not_found,
                                     "only a channel takes events together",
                                     because{not_our_channel}});
    promise.delegate(http_, atom::deliver_v, std::move(request));
  }

  void begin_here(delivery_request& request, caf::response_promise& promise,
                  target& to) {
    if (auto refusal = refusal_of(request, to))
      return answer(promise, std::move(*refusal));
    auto event = request.event.size() == 1
                   ? event_to_store(request, to.channel->key)
                   : joined_events_to_store(request, to.channel->key);
    if (!event)
      return answer(promise, refused_by_channel(event.error()));
    auto bytes = request.event.records().size();
    ++to.attempts;
    to.bytes += bytes;
    held_.set(held_.bytes() + bytes);
    try_channel(open_.emplace_hint(
      open_.end(), ++last_id_,
      attempt{std::move(promise), &to, std::move(*event), bytes, clock().now(),
              std::move(request.namespace_name)}));
    tick_soon();
  }

  /// A channel that was just created may not be among the routes yet.
  void try_channel(attempt_ref entry) {
    const auto& key = entry->second.to->channel->key;
    if (auto found = routes_.find(key); found != routes_.end())
      return append(entry, found->second);
    entry->second.asks_directory = true;
    ask(entry, wiring_.directory, atom::lookup_v, key);
  }

  void append(attempt_ref entry, const channel_actor& channel) {
    entry->second.asks_directory = false;
    // Older nodes know only the plain append, so that goes first.
    if (entry->second.no_room)
      ask(entry, channel, atom::deliver_v, entry->second.space,
          entry->second.event);
    else
      ask(entry, channel, atom::append_v, entry->second.event);
  }

  /// CAF keeps the handlers of `request` in a vector, which is slow with
  /// thousands of them. So a request has the id of its attempt, and `enqueue`
  /// turns the response into an ordinary message with that id.
  template <class Handle, class... Ts>
  void ask(attempt_ref entry, const Handle& whom, const Ts&... args) {
    entry->second.asked = clock().now();
    caf::actor_cast<caf::abstract_actor*>(whom)->eq_impl(
      caf::make_message_id(entry->first), ctrl(), context(), args...);
  }

  void on_answer(attempt_ref entry, const caf::message& response) {
    if (response.match_elements<channel_actor>())
      return append(entry, response.get_as<channel_actor>(0));
    if (!response.match_elements<caf::error>()) {
      delivery_outcome stored;
      stored.status = 202;
      if (response.match_elements<append_result>()
          && response.get_as<append_result>(0).duplicates > 0)
        stored.headers.emplace_back(duplicate_note, "1");
      return finish(entry, std::move(stored));
    }
    const auto& error = response.get_as<caf::error>(0);
    auto why = from_caf(error.category() == caf::atom("exit")
                          ? caf::make_error(caf::sec::request_receiver_down)
                          : error);
    auto earlier = std::exchange(entry->second.no_room, caf::error{});
    if (!earlier && waits_for_room(why)) {
      entry->second.no_room = error;
      return try_channel(entry);
    }
    if (earlier && why == ec::peer_too_old)
      why = from_caf(earlier);
    // These do not count as attempts, so the event is never given up for them.
    if (why == ec::shutting_down || waits_for_room(why)
        || why.reason == awaits_engine)
      return finish(entry, why);
    if (why == ec::not_found && entry->second.asks_directory)
      why = no_such_channel(entry->second.to->channel->key);
    auto max_wait = std::chrono::milliseconds(limits::owner_patience_ms);
    if ((!is_unavailable(why) && why != ec::actor_died)
        || clock().now() >= entry->second.began + max_wait)
      return finish(entry, refused_by_channel(why));
    if (waiting_.empty())
      delayed_send(this, std::chrono::milliseconds(limits::owner_retry_ms),
                   atom::retry_v);
    waiting_.push_back(entry->first);
  }

  void finish(attempt_ref entry, result<delivery_outcome> outcome) {
    auto& ended = entry->second;
    answer(ended.promise, std::move(outcome));
    --ended.to->attempts;
    ended.to->bytes -= ended.bytes;
    held_.set(held_.bytes() - ended.bytes);
    open_.erase(entry);
    answer_stop();
  }

  void answer_stop() {
    if (is_stopped_ && open_.empty() && stopped_.pending())
      std::exchange(stopped_, {}).deliver(true);
  }

  /// One timer serves all attempts, because each timer wakes CAF's clock.
  void tick_soon() {
    if (!open_.empty() && !std::exchange(is_tick_due_, true))
      delayed_send(this, std::chrono::seconds(1), atom::tick_v);
  }

  void end_late_attempts() {
    is_tick_due_ = false;
    auto oldest = clock().now() - std::chrono::seconds(limits::ask_timeout_s);
    for (auto next = open_.begin(); next != open_.end();)
      if (auto x = next++; x->second.asked <= oldest)
        finish(x, refused_by_channel(
                    from_caf(caf::make_error(caf::sec::request_timeout))));
    tick_soon();
  }

  const channel_sender_wiring wiring_;
  const caf::actor http_;
  std::unordered_map<std::string, channel_actor> routes_; ///< By key.
  std::unordered_map<std::string, target> targets_;       ///< By URL.
  std::map<uint64_t, attempt> open_;                      ///< By id.
  std::map<uint64_t, undecided> undecided_;               ///< By id.
  std::vector<uint64_t> waiting_; ///< Attempts that found no leader.
  caf::response_promise stopped_;
  byte_budget::charge held_{(*wiring_.memory)[memory_pool::channel_deliveries]};
  uint64_t last_id_ = 0;
  bool is_tick_due_ = false;
  bool is_stopped_ = false;
};

} // namespace

channel_sender_actor spawn_channel_sender(caf::actor_system& system,
                                          channel_sender_wiring wiring) {
  return caf::actor_cast<channel_sender_actor>(
    system.spawn<channel_sender>(std::move(wiring)));
}

} // namespace eventd::actors
