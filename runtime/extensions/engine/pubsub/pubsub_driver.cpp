// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <set>

#include <boost/json/serialize.hpp>

#include "runtime/extensions/engine/pubsub/api.hpp"

namespace eventd::runtime::engine::pubsub {

namespace {

/// Pub/Sub sends a message again if eventd has not stored it by then.
constexpr int ack_deadline_s = 20;

/// Each channel keeps one thread for its pulls, and one while it publishes.
/// Further channels take turns.
constexpr size_t channel_threads_max = 256;
constexpr size_t call_threads_max = 16;

bool is_marked(const json::object& x, const actors::topic_plan& plan) {
  return !plan.owner.empty()
         && actors::string_at(x, "labels.eventd-owner") == plan.owner;
}

bool is_missing(const result<json::object>& x) {
  return !x && x.error() == ec::not_found;
}

/// Gives a failure a reason that stops publishers. Without the subscription,
/// Pub/Sub would take their events, but never bring them back.
failure unsubscribed(failure why) {
  why.detail.insert(0, "eventd cannot create its subscription: ");
  why.reason = "TopicNotFound";
  return why;
}

class pubsub_driver final : public actors::engine {
public:
  pubsub_driver(actors::engine_access access, const driver_wiring& wiring)
    : server_(std::move(access), wiring) {}

  void ensure(actors::topic_plan plan, actors::topic_check how,
              actors::engine_handler<actors::topic_state> then) override {
    calls_.run(std::move(then), [this, how, plan = std::move(plan)] {
      return check(plan, how);
    });
  }

  void remove(actors::topic_plan plan,
              actors::engine_handler<bool> then) override {
    calls_.run(std::move(then),
               [this, plan = std::move(plan)] { return erase(plan); });
  }

  std::unique_ptr<actors::engine_log> open(const actors::topic_plan& plan,
                                           std::optional<uint32_t>) override {
    return make_log(plan, server_, publishes_);
  }

  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan& plan) override {
    return make_inbox(plan, server_, pulls_);
  }

private:
  void note_bound(const std::string& subscription, bool is_bound) {
    std::lock_guard lock{mutex_};
    if (is_bound)
      unbound_.erase(subscription);
    else
      unbound_.insert(subscription);
  }

  bool was_unbound(const std::string& subscription) {
    std::lock_guard lock{mutex_};
    return unbound_.contains(subscription);
  }

  result<json::object> create(const std::string& path, json::object settings,
                              const actors::topic_plan& plan) {
    settings["labels"] = json::object{{"eventd-owner", plan.owner}};
    auto made = server_.call("PUT", path, json::serialize(settings));
    // Another node may have been quicker.
    return !made && made.error().server_code == 409 ? server_.call("GET", path)
                                                    : made;
  }

  result<actors::topic_state> check(const actors::topic_plan& plan,
                                    actors::topic_check how) {
    auto topic_path = "topics/" + plan.name;
    auto path = "subscriptions/" + plan.subject;
    auto wanted = server_.full_name(topic_path);
    auto found = server_.call("GET", path);
    if (!found && !is_missing(found))
      return was_unbound(path) ? unsubscribed(found.error()) : found.error();
    auto is_cheap = !how.must_own && !how.applies_settings;
    auto is_bound = found && actors::string_at(*found, "topic") == wanted;
    note_bound(path, is_bound);
    if (is_bound && is_cheap)
      return actors::topic_state{};
    auto topic = server_.call("GET", topic_path);
    if (is_missing(topic) && plan.may_create)
      topic = create(topic_path, {}, plan);
    if (!topic)
      return is_bound ? topic.error() : unsubscribed(topic.error());
    if (how.must_own && !is_marked(*topic, plan))
      return failure{ec::already_exists,
                     "the topic " + wanted + " exists, and has another owner",
                     because{"TopicExists"}};
    auto is_orphan
      = found && actors::string_at(*found, "topic") == "_deleted-topic_";
    if (is_orphan) {
      found = server_.call("DELETE", path);
      if (found)
        found = failure{ec::not_found};
    }
    auto is_lost = is_orphan || (is_cheap && is_missing(found));
    // The empty policy keeps a subscription that nobody pulls for a month.
    if (is_missing(found))
      found = create(path,
                     {{"topic", wanted},
                      {"ackDeadlineSeconds", ack_deadline_s},
                      {"expirationPolicy", json::object{}}},
                     plan);
    if (!found)
      return unsubscribed(found.error());
    if (actors::string_at(*found, "topic") != wanted)
      return failure{ec::already_exists,
                     "the subscription " + server_.full_name(path)
                       + " belongs to another topic",
                     because{"TopicExists"}};
    note_bound(path, true);
    // The next check succeeds. This one tells the user.
    if (is_lost)
      return failure{
        ec::unreachable,
        "the subscription " + server_.full_name(path)
          + " or its topic was deleted, and eventd has created it again; "
            "events may be missing",
        because{"SubscriptionLost"}};
    return actors::topic_state{1, is_marked(*topic, plan)};
  }

  result<bool> erase(const actors::topic_plan& plan) {
    note_bound("subscriptions/" + plan.subject, true);
    auto done = erase_marked("subscriptions/" + plan.subject, plan);
    return done ? erase_marked("topics/" + plan.name, plan) : done;
  }

  result<bool> erase_marked(const std::string& path,
                            const actors::topic_plan& plan) {
    auto found = server_.call("GET", path);
    if (found && !is_marked(*found, plan))
      return false;
    if (found)
      found = server_.call("DELETE", path);
    if (!found && !is_missing(found))
      return found.error();
    return found.has_value();
  }

  std::mutex mutex_;
  std::set<std::string>
    unbound_; ///< Subscriptions that were last seen missing.
  api server_;
  job_pool calls_{call_threads_max};
  job_pool publishes_{channel_threads_max};
  job_pool pulls_{channel_threads_max};
};

} // namespace

} // namespace eventd::runtime::engine::pubsub

namespace eventd::runtime::engine {

std::unique_ptr<actors::engine>
make_pubsub_driver(actors::engine_access access, const driver_wiring& wiring) {
  return std::make_unique<pubsub::pubsub_driver>(std::move(access), wiring);
}

} // namespace eventd::runtime::engine
