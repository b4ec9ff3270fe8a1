// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/registration.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

namespace eventd::actors {

namespace {

constexpr int64_t check_interval_ms = 12LL * 3'600'000;

http_call call_github(const webhook_registration& to, std::string method,
                      std::string url, std::string body = {}) {
  http_call made;
  made.method = std::move(method);
  made.url = std::move(url);
  made.headers = {{"Accept", "application/vnd.github+json"},
                  {"Authorization", "Bearer " + to.token},
                  {"X-GitHub-Api-Version", "2022-11-28"}};
  if (!body.empty())
    made.headers.emplace_back("Content-Type", "application/json");
  made.body = std::move(body);
  return made;
}

/// Where the webhooks of the repository or organization are.
std::string hooks_url(const webhook_registration& x) {
  auto is_organization = x.rules.repository.empty();
  return x.api + (is_organization ? "/orgs/" : "/repos/") + x.rules.origin()
         + "/hooks";
}

/// The webhook as GitHub is to have it.
std::string hook_text(const webhook_registration& x) {
  json::array events(x.rules.event_types.begin(), x.rules.event_types.end());
  return json::serialize(json::object{{"name", "web"},
                                      {"active", true},
                                      {"events", std::move(events)},
                                      {"config",
                                       {{"url", x.url},
                                        {"content_type", "json"},
                                        {"insecure_ssl", "0"},
                                        {"secret", x.rules.secret}}}});
}

/// What GitHub says about an error: "Validation Failed".
std::string message_in(const http_reply& x) {
  auto body = parse_document(x.body);
  auto message = body ? string_at(*body, "message") : std::string_view{};
  return message.empty() ? "" : ": " + std::string{message.substr(0, 200)};
}

give_up refusal_of(const http_reply& x, const webhook_registration& by) {
  auto answer
    = " (GitHub answered " + std::to_string(x.status) + message_in(x) + ")";
  if (x.status == 401)
    return {"Unauthorized", "the access token is not valid" + answer, true};
  if (x.status == 403 || x.status == 404)
    return {"Forbidden", "the access token does not allow to manage the "
                         "webhooks of "
                           + by.rules.origin()
                           + ", or there is no such owner "
                             "or repository"
                           + answer};
  return {"WebhookFailed", "the webhook could not be set up" + answer};
}

class registration_lane final : public source_lane {
public:
  registration_lane(std::shared_ptr<const webhook_registration> wanted,
                    std::string known)
    : wanted_(std::move(wanted)), hooks_(hooks_url(*wanted_)),
      stored_(std::move(known)), hook_(stored_) {
    if (hook_.empty())
      step_ = step::find;
    else if (!hook_.starts_with(hooks_ + '/'))
      step_ = step::leave;
  }

  source_step next(int64_t now_ms) override {
    if (wanted_->url.empty())
      return give_up{"NoPublicURL",
                     "GitHub has to know the address of this source: start "
                     "eventd with --public-url",
                     true};
    if (refusal_)
      return *refusal_;
    switch (step_) {
    case step::leave:
      return *remove_webhook(*wanted_, {{std::string{webhook_mark}, hook_}});
    case step::find:
      return call_github(*wanted_, "GET", hooks_ + "?per_page=100");
    case step::create:
      return call_github(*wanted_, "POST", hooks_, hook_text(*wanted_));
    case step::update:
      return call_github(*wanted_, "PATCH", hook_, hook_text(*wanted_));
    case step::rest:
      break;
    }
    return rest(now_ms);
  }

  void take(outside_answer answer) override {
    const auto& reply = std::get<http_reply>(answer);
    auto is_ok = reply.status >= 200 && reply.status < 300;
    if (step_ == step::leave || (step_ == step::update && reply.status == 404))
      step_ = step::find;
    else if (!is_ok)
      refusal_ = refusal_of(reply, *wanted_);
    else if (step_ == step::find)
      find_in(reply.body);
    else
      keep(reply.body);
  }

private:
  enum class step : uint8_t {
    leave, ///< Removes the webhook of the repository that was set before.
    find,
    create,
    update,
    rest,
  };

  void find_in(std::string_view body) {
    step_ = step::create;
    auto hooks = parse_json(body);
    if (!hooks || !hooks->is_array())
      return;
    for (const auto& x : hooks->get_array())
      if (x.is_object()
          && string_at(x.get_object(), "config.url") == wanted_->url) {
        hook_ = hooks_ + '/' + std::to_string(number_at(x.get_object(), "id"));
        step_ = step::update;
      }
  }

  /// The webhook is as it should be.
  void keep(std::string_view body) {
    auto hook = parse_document(body);
    if (auto id = hook ? number_at(*hook, "id") : 0; id != 0)
      hook_ = hooks_ + '/' + std::to_string(id);
    step_ = step::rest;
    checked_ms_.reset();
  }

  source_step rest(int64_t now_ms) {
    if (stored_ != hook_) {
      stored_ = hook_;
      return emit_events{{}, {{std::string{webhook_mark}, hook_}}};
    }
    if (!checked_ms_)
      checked_ms_ = now_ms;
    if (now_ms < *checked_ms_ + check_interval_ms)
      return sleep_until{*checked_ms_ + check_interval_ms};
    step_ = step::update;
    return next(now_ms);
  }

  std::shared_ptr<const webhook_registration> wanted_;
  std::string hooks_;  ///< URL of all webhooks.
  std::string stored_; ///< As the mark has it.
  std::string hook_;   ///< URL of ours.
  step step_ = step::update;
  std::optional<int64_t> checked_ms_;
  std::optional<give_up> refusal_;
};

} // namespace

std::unique_ptr<source_lane>
make_registration(std::shared_ptr<const webhook_registration> wanted,
                  const source_marks& marks) {
  auto known = marks.find(webhook_mark);
  auto is_there
    = known != marks.end() && known->second.starts_with(wanted->api + '/');
  return std::make_unique<registration_lane>(
    std::move(wanted), is_there ? known->second : std::string{});
}

std::optional<http_call> remove_webhook(const webhook_registration& wanted,
                                        const source_marks& marks) {
  auto known = marks.find(webhook_mark);
  // The token must not go to another server.
  if (known == marks.end() || !known->second.starts_with(wanted.api + '/'))
    return {};
  return call_github(wanted, "DELETE", known->second);
}

} // namespace eventd::actors
