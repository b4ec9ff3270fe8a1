// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pull_reader.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/source/origin_reply.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::actors {

namespace {

/// Pub/Sub keeps a pull open while there is no message.
constexpr int64_t pull_timeout_ms = 180'000;

/// The pause between empty pulls, if the server answers them at once.
constexpr int64_t first_pull_pause_ms = 500;
constexpr int64_t pull_pause_ms_max = 10'000;

/// The pause between pulls, if all messages of the last one were given back.
constexpr int64_t refused_pull_pause_ms = 100;

/// A pull that fails after this long was waiting for messages, and was cut.
constexpr int64_t cut_pull_ms = 1'000;

/// The minimum time between two checks of the subscription.
constexpr int64_t inspect_pause_ms = 5'000;

/// How much of an error's body the reader keeps.
constexpr size_t google_refusal_bytes_max = size_t{64} << 10;

} // namespace

pull_reader::pull_reader(std::shared_ptr<const pull_order> order,
                         const source_marks& marks)
  : order_(std::move(order)), client_(order_->api),
    had_messages_(!marks.empty()), answer_(pull_answer_parser()),
    held_(marks, order_->sink_is_log) {}

source_step pull_reader::next(int64_t now_ms) {
  now_ms_ = now_ms;
  if (refusal_)
    return *refusal_;
  if (has_more_)
    return next_piece{pull_timeout_ms};
  if (order_->key && client_.needs_token(now_ms)) {
    asked_ = question::token;
    return ask_for_token(*order_->key, now_ms);
  }
  // Without the empty policy, the subscription expires after an idle month.
  if (!has_subscription_)
    return ask(
      question::subscribe, "PUT", order_->subscription,
      json::serialize(json::object{{"topic", order_->topic},
                                   {"ackDeadlineSeconds", acknowledge_s},
                                   {"expirationPolicy", json::object{}}}));
  if (is_drained_ && is_orphan_)
    return ask(question::unsubscribe, "DELETE", order_->subscription);
  if (must_inspect_
      || (is_drained_ && now_ms >= inspected_ms_ + inspect_pause_ms))
    return ask(question::inspect, "GET", order_->subscription);
  if (auto receipt = held_.receipt(now_ms))
    return tell(*receipt);
  if (auto events = held_.emit(now_ms))
    return std::move(*events);
  return pull();
}

void pull_reader::take(host_answer answer) {
  auto& reply = std::get<http_reply>(answer);
  switch (asked_) {
  case question::token:
    return is_success(reply) ? take_token(reply) : refuse(reply);
  case question::subscribe:
    return take_subscribed(reply);
  case question::inspect:
    return take_subscription(reply);
  case question::unsubscribe:
    has_subscription_ = false;
    return is_success(reply) || reply.status == 404 ? void() : refuse(reply);
  case question::receipt: // 400 means too late. The messages come again.
    held_.end_receipt(is_success(reply));
    return is_success(reply) || reply.status == 400 ? void() : refuse(reply);
  case question::pull:
    return take_pull(reply);
  }
}

bool pull_reader::recover(const failure& why, int64_t now_ms) {
  now_ms_ = now_ms;
  return asked_ == question::pull && answer_.bytes() == 0
         && (why == ec::unreachable || why == ec::timeout) && take_cut();
}

bool pull_reader::settle(uint64_t ticket, bool has_arrived) {
  return held_.settle(ticket, has_arrived);
}

std::vector<inbox_receipt> pull_reader::take_unconfirmed(bool is_ending) {
  return is_ending ? held_.unmarked() : std::vector<inbox_receipt>{};
}

std::string pull_reader::obstacle() const {
  return is_orphan_ && has_subscription_
           ? "the topic " + order_->topic
               + " was deleted; the source first takes what is left of it"
           : "";
}

bool pull_reader::is_at_work() const {
  return has_subscription_ && !must_inspect_ && !is_orphan_ && !refusal_;
}

http_call remove_subscription(const pull_order& order, int64_t now_ms) {
  http_call request;
  request.method = "DELETE";
  request.url = order.api + "/v1/" + order.subscription;
  if (order.key)
    request.headers.emplace_back(
      "Authorization",
      "Bearer "
        + own_token(*order.key, "https://pubsub.googleapis.com/", now_ms));
  return request;
}

http_call pull_reader::ask(question asked, std::string method,
                           const std::string& path, std::string body) {
  asked_ = asked;
  return client_.call(std::move(method), path, std::move(body));
}

// -- messages -----------------------------------------------------------------

source_step pull_reader::pull() {
  is_drained_ = false;
  if (held_.was_in_vain()) // The same messages may come again at once.
    pause_ms_ = refused_pull_pause_ms;
  if (now_ms_ < pulled_ms_ + pause_ms_)
    return sleep_until{pulled_ms_ + pause_ms_};
  pulled_ms_ = now_ms_;
  pull_size_ = held_.pull_size(now_ms_);
  auto call = ask(question::pull, "POST", order_->subscription + ":pull",
                  json::serialize(json::object{{"maxMessages", pull_size_}}));
  call.timeout_ms = pull_timeout_ms;
  return call;
}

http_call pull_reader::tell(const pull_receipt& receipt) {
  json::object body{
    {"ackIds", json::array(receipt.ack_ids.begin(), receipt.ack_ids.end())}};
  if (receipt.deadline_s)
    body["ackDeadlineSeconds"] = *receipt.deadline_s;
  return ask(question::receipt, "POST",
             order_->subscription
               + (receipt.deadline_s ? ":modifyAckDeadline" : ":acknowledge"),
             json::serialize(body));
}

void pull_reader::take_pull(http_reply& reply) {
  auto piece = std::exchange(reply.body, {});
  if (!std::exchange(has_more_, !reply.is_last))
    reply_ = std::move(reply);
  if (!is_success(reply_)) {
    reply_.body += piece;
    has_more_ = has_more_ && reply_.body.size() < google_refusal_bytes_max;
    // 504 means that a proxy, or Pub/Sub itself, has timed out a quiet pull.
    if (!has_more_ && (reply_.status != 504 || !take_cut()))
      refuse(reply_);
  } else if (auto bytes = answer_.bytes() + piece.size();
             pull_size_ > 1 && bytes > pulled_bytes_max) {
    // The next call ends this one. The unread messages come again.
    has_more_ = false;
    redelivered_ms_ = now_ms_ + acknowledge_s * 1'000;
    warn("an answer of Pub/Sub was too large, so some of its messages come "
         "only after their deadline");
    take_messages(std::exchange(answer_, pull_answer_parser()), bytes);
  } else {
    answer_.add(piece);
    if (has_more_)
      return;
    if (auto frame = answer_.frame(); !frame && answer_.bytes() > 0)
      refusal_ = {"InvalidAnswer", "the answer of Pub/Sub cannot be read: "
                                     + frame.error().detail};
    else
      take_messages(std::exchange(answer_, pull_answer_parser()), bytes);
  }
}

void pull_reader::take_messages(const json_items& answer, size_t bytes) {
  std::vector<pulled_message> all;
  auto has_work = false;
  for (const auto& item : answer.items()) {
    const auto& message = all.emplace_back(read_message(item, order_->source));
    has_work = has_work || !message.ack_id.empty();
    if (!message.problem.empty())
      warn(message.problem);
    else if (message.attempt > held_messages::attempts_max)
      warn("the dead letter policy does not work, so the message "
           + message.event.id + " is acknowledged even if the sink refuses it");
  }
  held_.take(std::move(all), bytes);
  if (has_work)
    pause_ms_ = 0;
  else
    end_empty_pull(/*is_drained=*/true);
}

/// Returns true if the pull was only cut while it waited. If Pub/Sub is down,
/// the check of the subscription that follows fails.
bool pull_reader::take_cut() {
  if (now_ms_ < pulled_ms_ + cut_pull_ms)
    return false;
  has_more_ = false;
  must_inspect_ = true;
  // A cut means "drained" only once Pub/Sub has said that the topic is gone.
  end_empty_pull(is_orphan_);
  return true;
}

void pull_reader::end_empty_pull(bool is_drained) {
  is_drained_ = is_drained && now_ms_ >= redelivered_ms_;
  pause_ms_
    = std::max(first_pull_pause_ms, backoff(pause_ms_, pull_pause_ms_max, 1));
}

// -- the subscription ---------------------------------------------------------

void pull_reader::take_subscribed(const http_reply& reply) {
  auto exists = reply.status == 409;
  if (!exists && !is_success(reply))
    return refuse(reply);
  if (!exists && !is_orphan_ && had_messages_)
    warn("the subscription " + order_->subscription
         + " was gone and has been created again; messages may be missing");
  has_subscription_ = true;
  must_inspect_ = exists;
  // Messages that an earlier reader has not acknowledged come again by then.
  if (exists)
    redelivered_ms_ = now_ms_ + acknowledge_s * 1'000;
  else
    held_.set_deadline(acknowledge_s);
  inspected_ms_ = now_ms_;
  is_orphan_ = false;
  is_drained_ = false;
}

void pull_reader::take_subscription(const http_reply& reply) {
  must_inspect_ = false;
  inspected_ms_ = now_ms_;
  // An account with fewer permissions than Pub/Sub Editor can still pull.
  if (reply.status == 403) {
    if (!std::exchange(has_warned_, true))
      warn("the source cannot notice if its topic is deleted, because Pub/Sub "
           "does not show the subscription"
           + quoted_answer("it", reply));
    return;
  }
  if (!is_success(reply))
    return refuse(reply);
  auto found = parse_document(reply.body);
  if (found)
    held_.set_deadline(number_at(*found, "ackDeadlineSeconds"));
  if (found && string_at(*found, "topic") == "_deleted-topic_"
      && !std::exchange(is_orphan_, true))
    warn("the topic " + order_->topic
         + " was deleted; messages of a new topic with this name are missing "
           "until the source has subscribed again");
}

// -- the account --------------------------------------------------------------

void pull_reader::take_token(const http_reply& reply) {
  auto answer = parse_document(reply.body);
  if (!answer || !client_.take_token(*answer, now_ms_))
    refusal_ = {"Unauthorized", "Google answered without an access token"};
}

void pull_reader::refuse(const http_reply& reply) {
  struct row {
    int32_t status;
    const char* reason;
    const char* message;
  };
  constexpr row rows[]{
    {401, "Unauthorized", "Google does not accept the service account"},
    {403, "Forbidden", "the service account may not use this subscription"},
    {404, "NotFound", "there is no such topic or subscription"},
    {429, "RateLimited", "Google limits the calls of this project"},
  };
  give_up why{"PubSubFailed", "a call to Pub/Sub failed"};
  // OAuth answers 400 for a revoked key.
  auto status
    = asked_ == question::token && reply.status == 400 ? 401 : reply.status;
  for (const auto& x : rows)
    if (x.status == status)
      why = {x.reason, x.message};
  why.message += quoted_answer("it", reply);
  why.pause_ms = retry_after_in(reply);
  refusal_ = std::move(why);
}

} // namespace eventd::actors
