// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <deque>

#include <boost/json/serialize.hpp>

#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/pubsub/api.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::engine::pubsub {

namespace {

// The limits of Pub/Sub.
constexpr size_t request_messages_max = 1'000;
/// Pub/Sub takes 10 MB, but HOST holds only 4 MiB for one call.
constexpr size_t request_bytes_max = 4'000'000;
constexpr size_t attributes_max = 100;
constexpr size_t attribute_name_bytes_max = 256;
constexpr size_t attribute_value_bytes_max = 1'024;

bool fits_attribute(const field& x) {
  return x.name.size() <= attribute_name_bytes_max
         && x.value.size() <= attribute_value_bytes_max;
}

actors::topic_plan as_structured(actors::topic_plan plan) {
  plan.is_structured = true;
  return plan;
}

struct waiting_append {
  event_batch events;
  std::function<void(actors::append_report)> then;
  clock::time_point end;
  actors::append_report report;
  size_t taken = 0;
};

/// Has one request under way at most, which keeps the order.
class publish_queue : public std::enable_shared_from_this<publish_queue> {
public:
  publish_queue(const actors::topic_plan& plan, api& server, job_pool& jobs)
    : path_("topics/" + plan.name + ":publish"), server_(server), jobs_(jobs),
      binary_(plan), structured_(as_structured(plan)) {}

  void add(event_batch events,
           std::function<void(actors::append_report)> then) {
    auto count = events.size();
    auto bytes = events.records().size();
    std::unique_lock lock{mutex_};
    if (bytes_ > 0 && bytes_ + bytes > limits::engine_queue_bytes_max) {
      lock.unlock();
      return then(actors::refuse_all(
        count, {ec::unreachable, "too many events are waiting for Pub/Sub"}));
    }
    bytes_ += bytes;
    arrived_.push_back({std::move(events), std::move(then),
                        clock::now() + publish_timeout,
                        actors::refuse_all(count, ec::unreachable)});
    auto was_busy = std::exchange(is_busy_, true);
    lock.unlock();
    if (!was_busy)
      start_request();
  }

private:
  void start_request() {
    std::unique_lock lock{mutex_};
    std::ranges::move(arrived_, std::back_inserter(appends_));
    arrived_.clear();
    if (appends_.empty()) {
      is_busy_ = false;
      return;
    }
    lock.unlock();
    jobs_.run<void>(
      [self = shared_from_this()](const result<void>& done) {
        self->answer(done);
        self->start_request();
      },
      [this] { return publish(); });
  }

  /// Answers those that are complete or late, or all after a failure.
  void answer(const result<void>& done) {
    for (; !appends_.empty(); appends_.pop_front()) {
      auto& x = appends_.front();
      auto is_complete = x.taken == x.events.size();
      if (!done)
        x.report.problem = done.error().detail;
      else if (!is_complete && clock::now() < x.end)
        return;
      else if (!is_complete)
        x.report.problem = "Pub/Sub does not take the events in time";
      std::unique_lock lock{mutex_};
      bytes_ -= x.events.records().size();
      lock.unlock();
      x.then(std::move(x.report));
    }
  }

  result<void> publish() {
    std::string body = R"({"messages":[)";
    std::vector<actors::event_outcome*> outcomes;
    for (auto& x : appends_) {
      for (;
           x.taken < x.events.size() && outcomes.size() < request_messages_max;
           ++x.taken) {
        auto message = to_message(x.events[x.taken]);
        if (!message) {
          x.report.events[x.taken].code = message.error().code;
          x.report.problem = message.error().detail;
          continue;
        }
        if (!outcomes.empty()
            && body.size() + message->size() > request_bytes_max)
          break;
        body.append(outcomes.empty() ? "" : ",").append(*message);
        outcomes.push_back(&x.report.events[x.taken]);
      }
      if (x.taken < x.events.size())
        break;
    }
    if (outcomes.empty())
      return {};
    auto done = server_.publish(path_, body += "]}", appends_.front().end);
    for (auto* x : outcomes)
      x->code = done ? ec::none : done.error().code;
    return done;
  }

  result<std::string> to_message(const event_view& event) {
    auto* writer = &binary_;
    writer->write(event);
    if (writer->refusal)
      return *writer->refusal;
    if (writer->headers.size() >= attributes_max
        || writer->content_type.size() > attribute_value_bytes_max
        || !std::ranges::all_of(writer->headers, fits_attribute)) {
      writer = &structured_;
      writer->write(event);
    }
    json::object attributes;
    if (!writer->content_type.empty())
      attributes["content-type"] = writer->content_type;
    // In structured mode, only forwarded headers can still be too large.
    for (const auto& x : writer->headers)
      if (fits_attribute(x) && attributes.size() < attributes_max)
        attributes[x.name] = x.value;
    auto made = R"({"attributes":)" + json::serialize(attributes);
    append_base64(made += R"(,"data":")", writer->body);
    made += "\"}";
    if (made.size() > request_bytes_max)
      return failure{ec::payload_too_large,
                     "an event for Pub/Sub can have at most "
                       + std::to_string(request_bytes_max)
                       + " bytes, counted in base64"};
    return made;
  }

  const std::string path_;
  api& server_;
  job_pool& jobs_;
  // These three belong to whoever has set `is_busy_`.
  message_writer binary_;
  message_writer structured_;
  std::deque<waiting_append> appends_;

  std::mutex mutex_; ///< Guards the rest.
  std::vector<waiting_append> arrived_;
  size_t bytes_ = 0;
  bool is_busy_ = false;
};

class topic_log final : public actors::engine_log {
public:
  topic_log(const actors::topic_plan& plan, api& server, job_pool& jobs)
    : queue_(std::make_shared<publish_queue>(plan, server, jobs)) {}

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    queue_->add(std::move(events), std::move(then));
  }

private:
  std::shared_ptr<publish_queue> queue_;
};

} // namespace

std::unique_ptr<actors::engine_log> make_log(const actors::topic_plan& plan,
                                             api& server, job_pool& jobs) {
  return std::make_unique<topic_log>(plan, server, jobs);
}

} // namespace eventd::runtime::engine::pubsub
