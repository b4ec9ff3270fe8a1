// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/registration.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/source/origin_reply.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t check_interval_ms = 12LL * 3'600'000;

/// GitHub asks clients to wait this long if a rate limit names no pause.
constexpr int64_t rate_limit_pause_ms = 60'000;

/// The most redirects of one call. One more counts as an error.
constexpr uint32_t github_redirects_max = 3;

http_call call_github(const webhook_registration& to, std::string method,
                      std::string url, std::string body = {}) {
  http_call request;
  request.method = std::move(method);
  request.url = std::move(url);
  request.headers = {{"Accept", "application/vnd.github+json"},
                     {"Authorization", "Bearer " + to.token},
                     {"X-GitHub-Api-Version", "2022-11-28"}};
  if (!body.empty())
    request.headers.emplace_back("Content-Type", "application/json");
  request.body = std::move(body);
  return request;
}

/// Returns the URL of the webhooks of the repository or organization.
std::string hooks_url(const webhook_registration& wanted) {
  auto is_organization = wanted.rules.repository.empty();
  return wanted.api + (is_organization ? "/orgs/" : "/repos/")
         + wanted.rules.origin() + "/hooks";
}

/// Returns the body that creates or updates the webhook.
std::string hook_text(const webhook_registration& wanted) {
  json::array events(wanted.rules.event_types.begin(),
                     wanted.rules.event_types.end());
  return json::serialize(json::object{{"name", "web"},
                                      {"active", true},
                                      {"events", std::move(events)},
                                      {"config",
                                       {{"url", wanted.url},
                                        {"content_type", "json"},
                                        {"insecure_ssl", "0"},
                                        {"secret", wanted.rules.secret}}}});
}

/// GitHub answers 403 both to a missing permission and to too many calls.
bool is_rate_limit(const http_reply& reply) {
  return reply.status == 429
         || (reply.status == 403
             && (!header_in(reply.headers, "retry-after").empty()
                 || header_in(reply.headers, "x-ratelimit-remaining") == "0"
                 || reply.body.find("rate limit") != std::string::npos));
}

int64_t pause_of_rate_limit(const http_reply& reply, int64_t now_ms) {
  if (auto asked = retry_after_in(reply); asked > 0)
    return asked;
  auto reset_s
    = parse_number(header_in(reply.headers, "x-ratelimit-reset")).value_or(0);
  auto reset_ms
    = static_cast<int64_t>(std::min<uint64_t>(reset_s, UINT32_MAX)) * 1'000;
  if (header_in(reply.headers, "x-ratelimit-remaining") == "0"
      && reset_ms > now_ms)
    return reset_ms - now_ms;
  return rate_limit_pause_ms;
}

give_up refusal_of(const http_reply& reply, const webhook_registration& by,
                   int64_t now_ms) {
  auto answer = quoted_answer("GitHub", reply);
  if (is_rate_limit(reply))
    return {"RateLimited",
            "eventd will set up the webhook when the rate limit resets"
              + answer,
            false, pause_of_rate_limit(reply, now_ms)};
  if (reply.status == 401)
    return {"Unauthorized", "the access token is not valid" + answer};
  if (reply.status == 403 || reply.status == 404)
    return {"Forbidden", "the access token may not manage the webhooks of "
                           + by.rules.origin()
                           + ", or there is no such owner or repository"
                           + answer};
  return {"WebhookFailed", "the webhook could not be set up" + answer, false,
          retry_after_in(reply)};
}

/// Returns the URL in a mark. The token must not go to another server, so the
/// result is empty unless the URL belongs to the API.
std::string url_in_mark(const webhook_registration& wanted,
                        const source_marks& marks, std::string_view name) {
  auto url = mark_value(marks, name);
  return std::string{url.starts_with(wanted.api + '/') ? url : ""};
}

class registration_reader final : public source_reader {
public:
  registration_reader(std::shared_ptr<const webhook_registration> wanted,
                      const source_marks& marks)
    : wanted_(std::move(wanted)), hooks_(hooks_url(*wanted_)),
      hook_(url_in_mark(*wanted_, marks, webhook_mark)),
      moved_(url_in_mark(*wanted_, marks, moved_webhook_mark)) {
    if (!hook_.starts_with(hooks_ + '/')) {
      old_hook_ = std::exchange(hook_, {});
      step_ = step::find;
    }
  }

  source_step next(int64_t now_ms) override {
    if (wanted_->url.empty())
      return give_up{"NoPublicURL",
                     "GitHub has to know the address of this source: start "
                     "eventd with --public-url",
                     true};
    if (refusal_)
      return refusal_of(*refusal_, *wanted_, now_ms);
    switch (step_) {
    case step::find:
      return call("GET", hooks_ + "?per_page=100");
    case step::leave:
      return call("DELETE", old_hook_);
    case step::keep:
      return hook_.empty() ? call("POST", hooks_, hook_text(*wanted_))
                           : call("PATCH", hook_, hook_text(*wanted_));
    case step::rest:
      break;
    }
    return rest(now_ms);
  }

  void take(host_answer answer) override {
    auto& reply = std::get<http_reply>(answer);
    if (follow(reply))
      return;
    auto is_ok = is_success(reply);
    if (step_ == step::leave && !is_rate_limit(reply)) {
      if (!is_ok && reply.status != 404)
        warn("the old webhook " + old_hook_ + " could not be removed"
             + quoted_answer("GitHub", reply));
      old_hook_.clear();
      step_ = step::keep;
    } else if (step_ == step::keep && !hook_.empty() && reply.status == 404
               && !std::exchange(has_missed_, true)) {
      warn("the webhook is not at GitHub any more, so events may be missing");
      hook_.clear();
      step_ = step::find;
    } else if (!is_ok) {
      refusal_ = std::move(reply);
    } else if (step_ == step::find) {
      find_in(reply.body);
    } else {
      keep(reply.body);
    }
    redirect_.clear();
    redirects_ = 0;
  }

  bool is_at_work() const override { return step_ == step::rest; }

private:
  enum class step : uint8_t {
    find,
    /// Removes the webhook from the repository that the spec named before.
    leave,
    keep, ///< Creates or updates the webhook.
    rest,
  };

  http_call call(std::string method, const std::string& url,
                 std::string body = {}) const {
    return call_github(*wanted_, std::move(method),
                       redirect_.empty() ? url : redirect_, std::move(body));
  }

  /// GitHub redirects the calls of a repository that was renamed.
  bool follow(const http_reply& reply) {
    auto to = header_in(reply.headers, "location");
    if (reply.status / 100 != 3 || !to.starts_with(wanted_->api + '/')
        || redirects_ == github_redirects_max)
      return false;
    ++redirects_;
    redirect_ = to;
    return true;
  }

  void find_in(std::string_view body) {
    auto hooks = parse_json(body);
    if (hooks && hooks->is_array())
      for (const auto& hook : hooks->get_array()) {
        if (!hook.is_object()
            || string_at(hook.get_object(), "config.url") != wanted_->url)
          continue;
        auto id = '/' + std::to_string(number_at(hook.get_object(), "id"));
        hook_ = hooks_ + id;
        // The spec changed only because of a rename: it is the same webhook.
        if (old_hook_.ends_with(id))
          old_hook_.clear();
        update_[std::string{webhook_mark}] = hook_;
      }
    step_ = old_hook_.empty() ? step::keep : step::leave;
  }

  /// Called when GitHub has created or updated the webhook.
  void keep(std::string_view body) {
    auto moved = redirect_;
    if (hook_.empty()) {
      auto hook = parse_document(body);
      auto id = '/' + std::to_string(hook ? number_at(*hook, "id") : 0);
      hook_ = hooks_ + id;
      moved += moved.empty() ? "" : id;
      update_[std::string{webhook_mark}] = hook_;
    }
    if (moved != moved_) {
      if (!moved.empty())
        warn(wanted_->rules.origin()
             + " was renamed or transferred: change ownerAndRepository");
      moved_ = moved;
      update_[std::string{moved_webhook_mark}] = moved;
    }
    step_ = step::rest;
    has_missed_ = false;
    checked_ms_.reset();
  }

  source_step rest(int64_t now_ms) {
    if (!update_.empty())
      return emit_events{{}, std::exchange(update_, {})};
    if (!checked_ms_)
      checked_ms_ = now_ms;
    if (now_ms < *checked_ms_ + check_interval_ms)
      return sleep_until{*checked_ms_ + check_interval_ms};
    step_ = step::keep;
    return next(now_ms);
  }

  std::shared_ptr<const webhook_registration> wanted_;
  std::string hooks_;    ///< The URL of the list of webhooks.
  std::string hook_;     ///< The URL of our webhook, if it exists.
  std::string moved_;    ///< Where GitHub redirects `hook_`, if it does.
  std::string old_hook_; ///< Our webhook in the previous repository, if any.
  source_marks update_;  ///< Marks that are not stored yet.
  step step_ = step::keep;
  /// The reader looks for a missing webhook only once.
  bool has_missed_ = false;
  std::string redirect_; ///< If set, the next call goes here instead.
  uint32_t redirects_ = 0;
  std::optional<int64_t> checked_ms_;
  std::optional<http_reply> refusal_;
};

} // namespace

std::unique_ptr<source_reader>
make_registration(std::shared_ptr<const webhook_registration> wanted,
                  const source_marks& marks) {
  return std::make_unique<registration_reader>(std::move(wanted), marks);
}

std::optional<http_call> remove_webhook(const webhook_registration& wanted,
                                        const source_marks& marks) {
  for (auto name : {moved_webhook_mark, webhook_mark})
    if (auto url = url_in_mark(wanted, marks, name); !url.empty())
      return call_github(wanted, "DELETE", std::move(url));
  return {};
}

} // namespace eventd::actors
