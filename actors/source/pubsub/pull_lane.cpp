// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pull_lane.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/serialize.hpp>

namespace eventd::actors {

namespace {

/// One message can have 10 MB, which are 13.4 MB in base64. If several messages
/// are larger than this, they are pulled one by one.
constexpr size_t pulled_bytes_max = size_t{16} << 20;

/// How long Pub/Sub waits before it sends a message again. What the sink has
/// not taken by `held_ms_max` is dropped, because it comes again.
constexpr int64_t acknowledge_s = 60;
constexpr int64_t held_ms_max = 50'000;

/// Pub/Sub keeps a pull open while there is no message.
constexpr int64_t pull_timeout_ms = 180'000;

/// If it answers at once instead.
constexpr int64_t first_pull_pause_ms = 500;
constexpr int64_t pull_pause_ms_max = 10'000;

constexpr std::string_view messages_mark = "messages";

/// A token is renewed so long before its end.
constexpr int64_t token_reserve_ms = 60'000;

/// What Google says about an error: "Resource not found (resource=orders)."
std::string google_message_in(const http_reply& x) {
  auto body = parse_document(x.body);
  auto message = body ? string_at(*body, "error.message") : std::string_view{};
  if (body && message.empty())
    message = string_at(*body, "error_description");
  return message.empty() ? "" : ": " + std::string{message.substr(0, 300)};
}

} // namespace

pull_lane::pull_lane(std::shared_ptr<const pull_order> order,
                     const source_marks& marks)
  : order_(std::move(order)) {
  if (auto mark = marks.find(messages_mark); mark != marks.end())
    known_ = ' ' + mark->second + ' ';
}

source_step pull_lane::next(int64_t now_ms) {
  if (refusal_)
    return *refusal_;
  if (has_more_)
    return next_piece{pull_timeout_ms};
  if (order_->key && now_ms >= token_ends_ms_ - token_reserve_ms) {
    asked_ = question::token;
    token_ends_ms_ = now_ms; // The answer says how much later it is.
    return ask_for_token(*order_->key, now_ms);
  }
  if (!has_subscription_)
    return ask(
      question::subscribe, "PUT", order_->subscription,
      json::serialize(json::object{{"topic", order_->topic},
                                   {"ackDeadlineSeconds", acknowledge_s}}));
  if (!stored_.empty())
    return ask(question::acknowledge, "POST",
               order_->subscription + ":acknowledge",
               json::serialize(json::object{
                 {"ackIds", json::array(stored_.begin(), stored_.end())}}));
  if (!held_ms_)
    held_ms_ = now_ms;
  if (now_ms > *held_ms_ + held_ms_max)
    held_.clear();
  return held_.empty() ? pull(now_ms) : emit();
}

void pull_lane::take(outside_answer answer) {
  auto& reply = std::get<http_reply>(answer);
  if (asked_ == question::pull) {
    take_piece(reply);
    if (has_more_)
      return;
  }
  auto is_ok = reply.status >= 200 && reply.status < 300;
  switch (asked_) {
  case question::token:
    return is_ok ? take_token(reply) : refuse(reply);
  case question::subscribe: // 409: there is one already.
    has_subscription_ = is_ok || reply.status == 409;
    return has_subscription_ ? void() : refuse(reply);
  case question::acknowledge: // 400: too late. The messages come again.
    stored_.clear();
    return is_ok || reply.status == 400 ? void() : refuse(reply);
  case question::pull:
    return is_ok ? take_messages(reply) : refuse(reply);
  }
}

http_call remove_subscription(const pull_order& order, int64_t now_ms) {
  http_call made;
  made.method = "DELETE";
  made.url = order.api + "/v1/" + order.subscription;
  if (order.key)
    made.headers.emplace_back(
      "Authorization",
      "Bearer "
        + own_token(*order.key, "https://pubsub.googleapis.com/", now_ms));
  return made;
}

http_call pull_lane::ask(question what, std::string method,
                         const std::string& path, std::string body) {
  asked_ = what;
  http_call made;
  made.method = std::move(method);
  made.url = order_->api + "/v1/" + path;
  made.headers = {{"Content-Type", "application/json"}};
  if (!token_.empty())
    made.headers.emplace_back("Authorization", "Bearer " + token_);
  made.body = std::move(body);
  return made;
}

source_step pull_lane::pull(int64_t now_ms) {
  if (now_ms < pulled_ms_ + pause_ms_)
    return sleep_until{pulled_ms_ + pause_ms_};
  pulled_ms_ = now_ms;
  auto call
    = ask(question::pull, "POST", order_->subscription + ":pull",
          json::serialize(json::object{{"maxMessages", messages_max_}}));
  call.is_stream = true; // The answer can be larger than those of other calls.
  call.timeout_ms = pull_timeout_ms;
  return call;
}

emit_events pull_lane::emit() {
  emit_events made;
  size_t bytes = 0;
  std::string ids;
  while (!held_.empty() && made.events.size() < emitted_events_max) {
    auto& next = held_.front();
    bytes += next.event.data.size();
    if (bytes > emitted_bytes_max && !made.events.empty())
      break;
    ids.append(ids.empty() ? "" : " ").append(next.event.id);
    made.events.push_back(std::move(next.event));
    stored_.push_back(std::move(next.ack_id));
    held_.pop_front();
  }
  known_ = ' ' + ids + ' ';
  made.marks.emplace(messages_mark, std::move(ids));
  return made;
}

/// Collects the answer of a pull; the last piece gets all of it.
void pull_lane::take_piece(http_reply& reply) {
  answer_ += reply.body;
  has_more_ = !reply.is_last;
  if (answer_.size() > pulled_bytes_max) {
    // The next call ends this one, and the messages come again.
    has_more_ = false;
    messages_max_ = 1;
    answer_.clear();
  }
  if (!has_more_)
    reply.body = std::exchange(answer_, {});
}

void pull_lane::take_token(const http_reply& reply) {
  auto answer = parse_document(reply.body);
  token_ = answer ? string_at(*answer, "access_token") : std::string_view{};
  if (token_.empty()) {
    refusal_ = {"Unauthorized", "Google answered without an access token"};
    return;
  }
  auto life_s
    = std::clamp<uint64_t>(number_at(*answer, "expires_in"), 120, 3'600);
  token_ends_ms_ += static_cast<int64_t>(life_s) * 1'000;
}

void pull_lane::take_messages(const http_reply& reply) {
  auto messages = read_messages(reply.body, order_->source);
  if (!messages) {
    refusal_ = {"InvalidAnswer", "the answer of Pub/Sub cannot be read: "
                                   + messages.error().detail};
    return;
  }
  pause_ms_ = !messages->empty() ? 0
              : pause_ms_ == 0   ? first_pull_pause_ms
                                 : std::min(2 * pause_ms_, pull_pause_ms_max);
  if (!messages->empty())
    messages_max_ = std::min(2 * messages_max_, pulled_messages_max);
  for (auto& x : *messages) {
    if (known_.find(' ' + x.event.id + ' ') == known_.npos)
      held_.push_back(std::move(x));
    else
      stored_.push_back(std::move(x.ack_id));
  }
  held_ms_.reset();
}

void pull_lane::refuse(const http_reply& reply) {
  struct row {
    int32_t status;
    const char* reason;
    const char* message;
  };
  constexpr row rows[]{
    {401, "Unauthorized", "Google does not accept the service account"},
    {403, "Forbidden", "the service account may not use this subscription"},
    {404, "NotFound", "there is no such topic or subscription"},
  };
  give_up why{"PubSubFailed", "Pub/Sub does not work"};
  for (const auto& x : rows)
    if (x.status == reply.status)
      why = {x.reason, x.message};
  why.message += " (it answered " + std::to_string(reply.status)
                 + google_message_in(reply) + ")";
  refusal_ = std::move(why);
}

} // namespace eventd::actors
