// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/pubsub/api.hpp"

#include <algorithm>
#include <thread>

#include "actors/source/origin_reply.hpp"
#include "runtime/base/net/clock.hpp"

namespace eventd::runtime::engine::pubsub {

namespace {

/// The pause before a publish is repeated. It doubles each time.
constexpr milliseconds first_publish_pause{100};

/// Whether Google's own clients repeat a publish after this failure.
bool is_passing(const failure& why) {
  auto status = why.server_code;
  return status == 0 ? why.reason == "Unreachable"
                     : status == 409 || status == 429 || status >= 499;
}

} // namespace

result<json::object> api::call(const char* method, const std::string& path,
                               const std::string& body, milliseconds wait) {
  for (auto is_repeat = false;; is_repeat = true) {
    std::unique_lock lock{mutex_};
    if (!access_.key_file.empty() && client_.needs_token(steady_us() / 1000)
        && (!client_.has_token() || clock::now() >= next_renewal_)) {
      next_renewal_ = clock::now() + 2 * max_wait;
      lock.unlock();
      auto renewed = renew_token();
      lock.lock();
      // The old token serves until Pub/Sub refuses it.
      if (!renewed && !client_.has_token())
        return renewed.error();
    }
    auto what = client_.call(method, full_name(path), body);
    lock.unlock();
    auto answer = exchange(std::move(what), wait);
    if (answer || answer.error() != ec::unauthorized)
      return answer;
    lock.lock();
    client_.drop_token();
    if (is_repeat)
      return answer;
  }
}

result<void> api::publish(const std::string& path, const std::string& body,
                          clock::time_point deadline) {
  auto end = std::min(deadline, clock::now() + max_wait);
  auto may_be_stored = false;
  for (auto pause = first_publish_pause;; pause *= 2) {
    auto left = std::chrono::ceil<milliseconds>(deadline - clock::now());
    auto answer = call("POST", path, body, std::max(left, milliseconds{1'000}));
    if (answer)
      return {};
    auto why = answer.error();
    may_be_stored
      = may_be_stored || why == ec::timeout || why == ec::outcome_unknown;
    if (!is_passing(why) || clock::now() + pause >= end) {
      why.code = may_be_stored ? ec::timeout : ec::unreachable;
      return why;
    }
    std::this_thread::sleep_for(pause);
  }
}

result<void> api::renew_token() {
  auto now_ms = steady_us() / 1000;
  auto key = actors::read_google_key(access_.key_file);
  if (!key)
    return failure{ec::invalid_config, key.error().detail,
                   because{"ConfigInvalid"}};
  auto answer = exchange(actors::ask_for_token(*key, wall_ms()), max_wait);
  // OAuth answers 400 for a revoked key.
  if (!answer && answer.error().server_code != 400)
    return failure{ec::unreachable, answer.error().detail,
                   because{answer.error().reason}};
  std::lock_guard lock{mutex_};
  if (!answer || !client_.take_token(*answer, now_ms))
    return failure{ec::unauthorized,
                   "Google does not accept the service account",
                   because{"Unauthorized"}};
  return {};
}

result<json::object> api::exchange(actors::http_call what, milliseconds wait) {
  what.trust.is_configured = !access_.is_guarded;
  what.timeout_ms = wait.count() * (what.is_stream ? 2 : 1);
  auto reply = call_(std::move(what));
  if (!reply)
    return failure{
      reply.error().code, "cannot call Pub/Sub: " + reply.error().detail,
      because{reply.error() == ec::forbidden ? "Forbidden" : "Unreachable"}};
  if (actors::is_success(*reply)) {
    auto answer = actors::parse_document(reply->body);
    if (answer)
      return answer;
    return failure{ec::outcome_unknown, "the answer of Pub/Sub cannot be read",
                   because{"Unreachable"}};
  }
  failure why{reply->status >= 500 ? ec::outcome_unknown : ec::unreachable,
              "a call to Pub/Sub failed", because{"Unreachable"}};
  if (reply->status == 401)
    why = {ec::unauthorized, "Google does not accept the service account",
           because{"Unauthorized"}};
  else if (reply->status == 403)
    why = {ec::forbidden, "the service account lacks a permission in Pub/Sub",
           because{"Forbidden"}};
  else if (reply->status == 404)
    why = {ec::not_found, "there is no such topic or subscription",
           because{"TopicNotFound"}};
  else if (reply->status == 504)
    why.code = ec::timeout;
  why.detail += actors::quoted_answer("Pub/Sub", *reply);
  why.server_code = static_cast<uint16_t>(reply->status);
  return why;
}

} // namespace eventd::runtime::engine::pubsub
