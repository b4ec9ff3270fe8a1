// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Creates, checks, changes and deletes streams.

#include <algorithm>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "runtime/extensions/engine/nats/api.hpp"

namespace eventd::runtime::engine::nats {

namespace {

using actors::topic_plan;
using actors::topic_state;

constexpr std::string_view mark_begin = "created by eventd for ";

/// NATS 2.9 forgets `created` if it restarts, changes the stream, and restarts
/// again. So each of our changes keeps that time in the mark, after this word.
constexpr std::string_view mark_time = " at ";

/// Knative's Broker publishes to "NS.NAME._knative_broker.events". Brokers that
/// an older eventd has created lack the last token.
constexpr std::string_view broker_token = "._knative_broker";

/// Returns "NS.NAME._knative_broker", or an empty text if it is no Broker.
std::string broker_root(const topic_plan& plan) {
  auto at = plan.subject.find(broker_token);
  return plan.subject.substr(
    0, at == std::string::npos ? 0 : at + broker_token.size());
}

std::string stream_mark(const topic_plan& plan) {
  return std::string{mark_begin} + plan.owner;
}

bool has_stream_mark(const json::value& info, const topic_plan& plan) {
  auto text = text_at(info, "/config/description");
  return text.substr(0, text.find(mark_time)) == stream_mark(plan);
}

failure stream_refusal(const topic_plan& plan, const std::string& why) {
  return {ec::unreachable, "the stream " + plan.name + ' ' + why,
          because{"TopicRefused"}};
}

/// Says whether a subject fits a pattern, which may have `*` and `>`.
bool fits_subject(std::string_view pattern, std::string_view subject) {
  for (;;) {
    auto wanted = pattern.substr(0, pattern.find('.'));
    auto token = subject.substr(0, subject.find('.'));
    if (wanted == ">")
      return true;
    if (wanted != "*" && wanted != token)
      return false;
    if (wanted == pattern || token == subject)
      return wanted == pattern && token == subject;
    pattern.remove_prefix(wanted.size() + 1);
    subject.remove_prefix(token.size() + 1);
  }
}

bool takes_subject(const json::value& config, std::string_view subject) {
  const auto* all = value_at(config, "/subjects").if_array();
  return all != nullptr && std::ranges::any_of(*all, [&](const json::value& x) {
           return fits_subject(text_at(x, ""), subject);
         });
}

result<void> check_stream_config(const json::object& config,
                                 const topic_plan& plan) {
  if (const auto* x = config.if_contains("retention"); x && *x != "limits")
    return stream_refusal(plan, "must have the retention Limits: with another, "
                                "NATS deletes events that eventd still needs");
  if (const auto* x = config.if_contains("no_ack"); x && *x == true)
    return stream_refusal(plan, "must not have noAck: eventd could not tell "
                                "whether an event is stored");
  if (!takes_subject(config, subject_in(config, plan)))
    return stream_refusal(plan, "does not take the subject " + plan.subject);
  return {};
}

/// NATS refuses a window for duplicates that is longer than the retention.
void limit_duplicate_window(json::object& config) {
  auto age = number_at(config["max_age"], "");
  if (auto* window = config.if_contains("duplicate_window");
      window != nullptr && age > 0 && number_at(*window, "") > age)
    *window = age;
}

/// Returns `config` with the settings of the plan.
result<json::object> with_plan(json::object config, const topic_plan& plan) {
  auto limit = [](uint64_t x) {
    return x == 0 || x > INT64_MAX ? int64_t{-1} : static_cast<int64_t>(x);
  };
  auto in_ns = [](int64_t ms) {
    return std::min(ms, INT64_MAX / 1'000'000) * 1'000'000;
  };
  config["subjects"] = json::array{};
  config["max_age"] = in_ns(plan.retention_age_ms);
  config["max_bytes"] = limit(plan.retention_bytes);
  config["max_msgs_per_subject"] = -1;
  config["max_msgs"] = limit(plan.retention_events);
  if (plan.replicas > 0)
    config["num_replicas"] = plan.replicas;
  if (plan.dedup_window_ms > 0)
    config["duplicate_window"] = in_ns(plan.dedup_window_ms);
  for (const auto& [name, text] : plan.options) {
    boost::system::error_code error;
    config[name] = json::parse(text, error);
    if (error || (name == "subjects" && !config[name].is_array()))
      return stream_refusal(plan, "cannot have " + text + " as its " + name);
  }
  config["name"] = plan.name;
  config["description"] = stream_mark(plan);
  if (!takes_subject(config, plan.subject)) {
    auto& all = config["subjects"].get_array();
    auto root = broker_root(plan);
    if (root.empty() || root == plan.subject)
      all.emplace(all.begin(), plan.subject);
    else
      all.insert(all.begin(), {root + ".>", root});
  }
  return config;
}

/// Whether a stream would keep less if this setting were changed.
bool shortens(std::string_view key, const json::value& from,
              const json::value& to) {
  // 0 means no limit, and so becomes the largest number.
  return (key == "max_age" || key == "max_bytes" || key.starts_with("max_msgs"))
         && number_at(to, "") - 1 < number_at(from, "") - 1;
}

/// Returns `config` with those settings of `planned` that a user has changed in
/// the object. All others may be an operator's.
json::object with_changes(json::object config, const json::object& planned,
                          const actors::topic_check& how) {
  const auto* window = config.if_contains("duplicate_window");
  auto old_age = value_at(config, "/max_age");
  auto was_cut = window && *window == old_age;
  for (const auto& x : planned) {
    std::string key{x.key()};
    if (how.may_shorten.contains(key)
        || (how.removed.contains(key)
            && !shortens(key, config[key], x.value())))
      config[key] = x.value();
  }
  if (was_cut && config["max_age"] != old_age)
    config["duplicate_window"] = planned.at("duplicate_window");
  limit_duplicate_window(config);
  return config;
}

/// Tells how a stream of ours differs from its plan.
topic_state own_state(const json::value& info, json::object planned,
                      const topic_plan& plan) {
  topic_state made{1, true};
  auto& more = made.keeps_more.emplace();
  std::string differences;
  limit_duplicate_window(planned);
  for (const auto& x : planned) {
    std::string key{x.key()};
    const auto& now = value_at(info, "/config/" + key);
    if (shortens(key, now, x.value()))
      more[key] = json::serialize(now);
    // The server fills in the defaults of lists, objects and zeros.
    else if (plan.options.contains(key) && x.value().is_primitive()
             && x.value() != 0 && x.value() != now)
      differences
        += (differences.empty() ? "" : ", ") + key + '=' + json::serialize(now);
  }
  if (!differences.empty())
    made.warnings.push_back("unlike this object, the stream has "
                            + differences);
  return made;
}

void create_stream(client& to, const topic_plan& plan, int replicas,
                   const engine_handler<checked_stream>& then) {
  auto config = with_plan(
    {{"storage", "file"}, {"retention", "limits"}, {"num_replicas", replicas}},
    plan);
  if (!config)
    return then(config.error());
  limit_duplicate_window(*config);
  auto is_guess = replicas > 1 && plan.replicas == 0
                  && !plan.options.contains("num_replicas");
  ask(to, "STREAM.CREATE", plan.name, *config, 1,
      [&to, plan, is_guess, then](const result<json::value>& made) {
        if (made)
          return then(checked_stream{own_state(*made, {}, plan), *made});
        auto why = made.error();
        auto code = error_of(why);
        if (is_guess && code == api_error::no_cluster)
          return create_stream(to, plan, 1, then);
        if (code == api_error::size_required)
          why.detail += "; set eventd.dev/retention-bytes";
        // A cluster of two looks like one of three in which a server is down.
        // There, a single copy would be a bad surprise.
        if (is_guess
            && (code == api_error::no_peers || code == api_error::no_resources))
          why.detail += "; in a cluster, a stream has 3 replicas by default";
        then(std::move(why));
      });
}

void check_stream(client& to, const topic_plan& plan,
                  const actors::topic_check& how, const json::value& info,
                  const engine_handler<checked_stream>& then) {
  topic_state state{1, has_stream_mark(info, plan)};
  if (how.must_own && state.is_own == false)
    return then(failure{ec::already_exists,
                        "the stream " + plan.name
                          + " exists in NATS, and was not created for this "
                            "object",
                        because{"TopicExists"}});
  const auto* found = info.get_object().if_contains("config");
  if (found == nullptr || !found->is_object())
    return then(unreachable("the answer of NATS is not that of JetStream"));
  const auto& config = found->get_object();
  auto planned = with_plan(config, plan);
  if (!planned)
    return then(planned.error());
  auto wanted = how.applies_settings && state.is_own == true
                  ? with_changes(config, *planned, how)
                  : config;
  if (auto checked = check_stream_config(wanted, plan); !checked)
    return then(checked.error());
  if (state.is_own == false)
    return then(checked_stream{state, info});
  auto finish = [planned, plan, then](const result<json::value>& x) {
    if (!x)
      return then(x.error());
    then(checked_stream{own_state(*x, *planned, plan), *x});
  };
  if (wanted == config)
    return finish(info);
  wanted["description"]
    = stream_mark(plan).append(mark_time).append(creation_of(info));
  ask(to, "STREAM.UPDATE", plan.name, wanted, 1, finish);
}

/// NATS cannot check a stream without creating it. The stream of a dry run has
/// a mark of its own, so that nobody uses it, and no other is deleted for it.
topic_plan trial_of(topic_plan plan) {
  plan.owner += " in a dry run";
  return plan;
}

} // namespace

std::string subject_in(const json::value& config, const topic_plan& plan) {
  auto root = broker_root(plan);
  if (root.empty() || takes_subject(config, plan.subject))
    return plan.subject;
  auto other = root == plan.subject ? root + ".events" : root;
  return takes_subject(config, other) ? other : plan.subject;
}

std::string_view creation_of(const json::value& info) {
  auto text = text_at(info, "/config/description");
  auto at = text.find(mark_time);
  return text.starts_with(mark_begin) && at != text.npos
           ? text.substr(at + mark_time.size())
           : text_at(info, "/created");
}

void ensure_stream(client& to, const topic_plan& plan,
                   const actors::topic_check& how,
                   engine_handler<checked_stream> then) {
  ask_stream(
    to, plan.name,
    [&to, plan, how, then = std::move(then)](const result<json::value>& info) {
      auto go_on_without = [&to, plan, how, then](const failure& why) {
        if (plan.may_create && error_of(why) == api_error::no_stream)
          create_stream(to, how.is_dry_run ? trial_of(plan) : plan, 3, then);
        else
          then(why);
      };
      if (!info)
        return go_on_without(info.error());
      if (!has_stream_mark(*info, trial_of(plan)))
        return check_stream(to, plan, how, *info, then);
      // A dry run was cut short.
      remove_trial(to, plan, [plan, go_on_without](const result<bool>& gone) {
        go_on_without(gone ? missing_stream(plan.name) : gone.error());
      });
    },
    plan.subject);
}

void remove_trial(client& to, const topic_plan& plan,
                  engine_handler<bool> then) {
  remove_stream(to, trial_of(plan), std::move(then));
}

void remove_stream(client& to, const topic_plan& plan,
                   engine_handler<bool> then) {
  auto finish
    = [then = std::move(then)](const result<json::value>& x, bool is_deleted) {
        if (x || error_of(x.error()) == api_error::no_stream)
          then(x && is_deleted);
        else
          then(x.error());
      };
  ask_stream(to, plan.name, [&to, plan, finish](const result<json::value>& x) {
    if (!x || !has_stream_mark(*x, plan))
      return finish(x, false);
    ask(to, "STREAM.DELETE", plan.name, {}, 1,
        [finish](const result<json::value>& y) { finish(y, true); });
  });
}

} // namespace eventd::runtime::engine::nats
