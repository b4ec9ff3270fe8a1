// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <deque>
#include <map>

#include "runtime/extensions/engine/rabbitmq/outgoing_message.hpp"
#include "runtime/extensions/engine/rabbitmq/worker.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// The most messages, and about the most bytes, that are not confirmed.
constexpr size_t unconfirmed_max = 1'024;
constexpr size_t unconfirmed_bytes_max = size_t{1} << 20;

/// After an attempt to connect has failed, appends fail at once for this long.
constexpr std::chrono::milliseconds reconnect_pause{500};

/// How long a refusal counts. Only another event can show that it has ended,
/// and none may come while the sink is not ready.
constexpr std::chrono::seconds refusal_life{10};

struct open_append {
  event_batch events;
  std::function<void(actors::append_report)> then;
  clock::time_point end;
  /// An event counts as `unreachable` until it is sent, and then as `timeout`.
  actors::append_report report;
  size_t sent = 0;
  size_t settled = 0;

  void settle(size_t index, ec code, const std::string& why) {
    ++settled;
    if (!then) // It has timed out.
      return;
    report.events[index].code = code;
    if (code != ec::none)
      report.problem = why;
  }
};

struct unconfirmed {
  std::shared_ptr<open_append> append;
  size_t index = 0;
  size_t bytes = 0;
  size_t fingerprint = 0;
  clock::time_point end;
  bool is_returned = false;
};

/// A returned message has no number, so we know it by its content.
size_t fingerprint_of(std::string_view id, std::string_view source,
                      std::string_view body) {
  std::hash<std::string_view> hash;
  return (hash(id) * 31 + hash(source)) * 31 + hash(body);
}

class confirming_publisher final : public publisher {
public:
  confirming_publisher(const actors::topic_plan& plan,
                       const actors::engine_access& access,
                       const driver_wiring& wiring)
    : publisher(access, wiring), plan_(plan), message_(plan) {}

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    auto count = events.size();
    auto bytes = events.records().size();
    std::unique_lock lock{mutex_};
    if (queued_bytes_ > 0
        && queued_bytes_ + bytes > limits::engine_queue_bytes_max) {
      lock.unlock();
      return then(actors::refuse_all(
        count, unreachable("too many events are waiting for RabbitMQ")));
    }
    queued_bytes_ += bytes;
    arrived_.push_back(std::make_shared<open_append>(
      open_append{std::move(events), std::move(then), clock::now() + max_wait,
                  actors::refuse_all(count, ec::unreachable)}));
    lock.unlock();
    wake();
  }

  std::optional<failure> refusal() override {
    std::lock_guard lock{mutex_};
    return clock::now() < refusal_end_ ? refusal_ : std::nullopt;
  }

  void run() override {
    while (!is_stopped_) {
      take_appends();
      auto is_busy = step();
      if (!is_busy)
        fail_unconfirmed(is_busy.error());
      if (!link_.blockage().empty()) {
        remember(
          failure{ec::unreachable, link_.blockage(), because{"EngineFull"}});
        answer_all(link_.blockage());
      }
      while (!appends_.empty()
             && (appends_[0]->settled == appends_[0]->events.size()
                 || appends_[0]->end < clock::now()))
        answer_first("RabbitMQ has not confirmed the event in time");
      if (is_busy && !*is_busy)
        sleep(!appends_.empty());
    }
    take_appends();
    answer_all("the connection to RabbitMQ was closed");
    link_.close();
  }

private:
  void remember(const std::optional<failure>& why) {
    if (!why && !refusal_) // Only this thread changes it.
      return;
    std::lock_guard lock{mutex_};
    refusal_ = why;
    refusal_end_ = clock::now() + refusal_life;
  }

  void take_appends() {
    std::lock_guard lock{mutex_};
    appends_.insert(appends_.end(), arrived_.begin(), arrived_.end());
    arrived_.clear();
  }

  /// @param why is for the events that have no outcome yet
  void answer_first(const std::string& why) {
    auto x = std::move(appends_.front());
    appends_.pop_front();
    sent_appends_ -= std::min<size_t>(sent_appends_, 1);
    if (x->settled < x->events.size())
      x->report.problem = why;
    std::unique_lock lock{mutex_};
    queued_bytes_ -= std::exchange(x->events, {}).records().size();
    lock.unlock();
    std::exchange(x->then, {})(std::move(x->report));
  }

  void answer_all(const std::string& why) {
    while (!appends_.empty())
      answer_first(why);
  }

  /// Reads or sends one thing. Returns false if there is nothing to do.
  result<bool> step() {
    auto got = EVENTD_TRY(link_.read());
    if (got.method == AMQP_BASIC_RETURN_METHOD)
      take_return(got);
    if (got.method == AMQP_BASIC_ACK_METHOD
        || got.method == AMQP_BASIC_NACK_METHOD)
      take_confirm(got);
    if (got.method != 0)
      return true;
    if (!link_.blockage().empty()) {
      for (auto& x : unconfirmed_)
        x.second.end = clock::now() + max_wait;
      return false;
    }
    if (!unconfirmed_.empty()
        && unconfirmed_.begin()->second.end < clock::now()) {
      link_.close();
      failure late{ec::unreachable,
                   "RabbitMQ has not confirmed the event in time",
                   because{actors::write_refused}};
      remember(late);
      return late;
    }
    while (sent_appends_ < appends_.size()
           && appends_[sent_appends_]->sent
                == appends_[sent_appends_]->events.size())
      ++sent_appends_;
    if (sent_appends_ == appends_.size())
      return false;
    if (link_.has_channel())
      return send_next(appends_[sent_appends_]);
    open_channel();
    return true;
  }

  void open_channel() {
    if (clock::now() < retry_at_)
      return answer_all(problem_);
    auto done = check_names({plan_.name, plan_.subject});
    amqp_confirm_select_t arguments{};
    if (done)
      done = link_.open_and_call(AMQP_CONFIRM_SELECT_METHOD, &arguments);
    last_tag_ = 0;
    safe_bytes_ = 0;
    if (done)
      return;
    problem_ = done.error().detail;
    retry_at_ = clock::now() + reconnect_pause;
    answer_all(problem_);
  }

  result<bool> send_next(const std::shared_ptr<open_append>& x) {
    auto event = x->events[x->sent];
    auto written = message_.write(event, link_.frame_bytes());
    auto bytes = message_.body.size();
    // The server closes the channel if a message is too large, and we would
    // never learn what became of the others. So a message goes alone unless one
    // of its size has been confirmed.
    if (!unconfirmed_.empty()
        && (std::max(bytes, unconfirmed_.begin()->second.bytes) >= safe_bytes_
            || unconfirmed_.size() >= unconfirmed_max
            || unconfirmed_bytes_ >= unconfirmed_bytes_max))
      return false;
    auto index = x->sent++;
    if (!written) {
      x->settle(index, written.error().code, written.error().detail);
      return true;
    }
    x->report.events[index].code = ec::timeout;
    unconfirmed_bytes_ += bytes;
    unconfirmed_[++last_tag_]
      = {x, index, bytes,
         fingerprint_of(text_of(message_.properties.message_id),
                        message_.source(), message_.body),
         clock::now() + max_wait};
    EVENTD_TRY(link_.publish(plan_, message_.properties, message_.body));
    return true;
  }

  /// The server returns a message first, and then confirms it.
  void take_return(const incoming& x) {
    std::string_view source;
    for (const auto& header : x.headers)
      if (header.first == "ce-source")
        source = header.second;
    auto wanted = fingerprint_of(x.id, source, x.body);
    for (auto& each : unconfirmed_)
      if (!each.second.is_returned && each.second.bytes == x.body_bytes
          && (each.second.fingerprint == wanted
              || x.body_bytes > body_bytes_max)) {
        each.second.is_returned = true;
        return;
      }
    link_.close();
    fail_unconfirmed(unreachable("RabbitMQ has returned an unknown message"));
  }

  void take_confirm(const incoming& x) {
    auto i = x.is_multiple ? unconfirmed_.begin() : unconfirmed_.find(x.tag);
    for (; i != unconfirmed_.end() && i->first <= x.tag;
         i = unconfirmed_.erase(i)) {
      const auto& sent = i->second;
      unconfirmed_bytes_ -= sent.bytes;
      safe_bytes_ = std::max(safe_bytes_, sent.bytes + 1);
      std::optional<failure> why;
      if (sent.is_returned)
        why
          = failure{ec::unreachable,
                    "no queue in RabbitMQ takes the event (exchange '"
                      + plan_.name + "', routing key '" + plan_.subject + "')",
                    because{actors::write_refused}};
      else if (x.method == AMQP_BASIC_NACK_METHOD)
        why = failure{ec::unreachable,
                      "RabbitMQ has refused the event; its queue may be full",
                      because{actors::write_refused}};
      remember(why);
      sent.append->settle(sent.index, why ? why->code : ec::none,
                          why ? why->detail : "");
    }
  }

  /// The channel has ended.
  void fail_unconfirmed(const failure& why) {
    if (why == ec::forbidden)
      remember(why);
    auto code = ec::timeout;
    if (unconfirmed_.size() == 1) {
      if (why == ec::not_found || why == ec::forbidden)
        code = ec::unreachable;
      else if (why.server_code == AMQP_PRECONDITION_FAILED
               && why.detail.find("message size") != why.detail.npos)
        code = ec::payload_too_large;
    }
    for (const auto& x : unconfirmed_)
      x.second.append->settle(x.second.index, code, why.detail);
    // The events that wait would fail as well, or overtake those that have.
    if (code != ec::payload_too_large && !unconfirmed_.empty())
      answer_all(why.detail);
    unconfirmed_.clear();
    unconfirmed_bytes_ = 0;
  }

  const actors::topic_plan plan_;
  outgoing_message message_;

  std::deque<std::shared_ptr<open_append>> appends_;
  size_t sent_appends_ = 0; ///< So many of them have nothing left to send.
  std::map<uint64_t, unconfirmed> unconfirmed_;
  size_t unconfirmed_bytes_ = 0;
  uint64_t last_tag_ = 0;
  size_t safe_bytes_ = 0; ///< The server takes bodies below this size.
  clock::time_point retry_at_;
  std::string problem_;

  std::mutex mutex_; ///< Guards what follows.
  std::optional<failure> refusal_;
  clock::time_point refusal_end_;
  std::vector<std::shared_ptr<open_append>> arrived_;
  size_t queued_bytes_ = 0;
};

} // namespace

std::shared_ptr<publisher> make_publisher(const actors::topic_plan& plan,
                                          const actors::engine_access& access,
                                          const driver_wiring& wiring) {
  return std::make_shared<confirming_publisher>(plan, access, wiring);
}

} // namespace eventd::runtime::engine::rabbitmq
