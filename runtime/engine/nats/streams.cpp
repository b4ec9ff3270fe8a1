// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Creates, checks, changes and deletes streams.

#include <algorithm>

#include <boost/json/parse.hpp>

#include "runtime/engine/nats/api.hpp"

namespace eventd::runtime::engine::nats {

namespace {

using actors::topic_plan;
using actors::topic_state;

constexpr std::string_view mark_begin = "created by eventd for ";

/// NATS 2.9 forgets `created` if it restarts, changes the stream, and restarts
/// again. So each of our changes keeps that time in the mark, after this word.
constexpr std::string_view mark_time = " at ";

std::string stream_mark(const topic_plan& plan) {
  return std::string{mark_begin} + plan.owner;
}

bool has_stream_mark(const json::value& info, const topic_plan& plan) {
  auto text = text_at(info, "/config/description");
  return text.substr(0, text.find(mark_time)) == stream_mark(plan);
}

failure stream_refusal(const topic_plan& plan, const std::string& why) {
  return {ec::unreachable, "the stream " + plan.name + ' ' + why,
          "TopicRefused"};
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

bool takes_subject(const json::object& config, std::string_view subject) {
  const auto* all = config.if_contains("subjects");
  return all != nullptr && all->is_array()
         && std::ranges::any_of(all->get_array(), [&](const json::value& x) {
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
  if (!takes_subject(config, plan.subject))
    return stream_refusal(plan, "does not take the subject " + plan.subject);
  return {};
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
    all.emplace(all.begin(), plan.subject);
  }
  auto age = number_at(config["max_age"], "");
  if (auto* window = config.if_contains("duplicate_window");
      window != nullptr && age > 0 && number_at(*window, "") > age)
    *window = age;
  if (auto checked = check_stream_config(config, plan); !checked)
    return checked.error();
  return config;
}

void create_stream(client& to, const topic_plan& plan, int replicas,
                   const engine_handler<topic_state>& then) {
  auto config = with_plan(
    {{"storage", "file"}, {"retention", "limits"}, {"num_replicas", replicas}},
    plan);
  if (!config)
    return then(config.error());
  auto is_guess = replicas > 1 && plan.replicas == 0
                  && !plan.options.contains("num_replicas");
  ask(to, "STREAM.CREATE", plan.name, *config, 1,
      [&to, plan, is_guess, then](const result<json::value>& made) {
        if (made)
          return then(topic_state{1, true});
        auto why = made.error();
        auto code = error_of(why);
        if (is_guess && code == api_error::no_cluster)
          return create_stream(to, plan, 1, then);
        // A cluster of two looks like one of three in which a server is down.
        // There, a single copy would be a bad surprise.
        if (is_guess
            && (code == api_error::no_peers || code == api_error::no_resources))
          why.detail += "; in a cluster, a stream has 3 replicas by default";
        then(std::move(why));
      });
}

void check_stream(client& to, const topic_plan& plan, actors::topic_check how,
                  const json::value& info,
                  const engine_handler<topic_state>& then) {
  topic_state state{1, has_stream_mark(info, plan)};
  if (how.must_own && state.is_own == false)
    return then(failure{ec::already_exists,
                        "the stream " + plan.name
                          + " exists in NATS, and was not created for this "
                            "object",
                        "TopicExists"});
  const auto* found = info.get_object().if_contains("config");
  if (found == nullptr || !found->is_object())
    return then(unreachable("the answer of NATS is not that of JetStream"));
  const auto& config = found->get_object();
  auto wanted = how.applies_settings && state.is_own == true
                  ? with_plan(config, plan)
                  : result<json::object>{config};
  if (!wanted)
    return then(wanted.error());
  if (auto checked = check_stream_config(*wanted, plan); !checked)
    return then(checked.error());
  // The server leaves out some members that have their default.
  auto is_set = [&config](const json::key_value_pair& x) {
    const auto* now = config.if_contains(x.key());
    return now != nullptr ? *now == x.value() : x.value() == false;
  };
  wanted->erase("description");
  if (std::ranges::all_of(*wanted, is_set))
    return then(state);
  (*wanted)["description"]
    = stream_mark(plan).append(mark_time).append(creation_of(info));
  ask(to, "STREAM.UPDATE", plan.name, *wanted, 1,
      [state, then](const result<json::value>& made) {
        then(made ? result<topic_state>{state} : made.error());
      });
}

} // namespace

std::string_view creation_of(const json::value& info) {
  auto text = text_at(info, "/config/description");
  auto at = text.find(mark_time);
  return text.starts_with(mark_begin) && at != text.npos
           ? text.substr(at + mark_time.size())
           : text_at(info, "/created");
}

void ensure_stream(client& to, const topic_plan& plan, actors::topic_check how,
                   engine_handler<topic_state> then) {
  ask_stream(
    to, plan.name,
    [&to, plan, how, then = std::move(then)](const result<json::value>& info) {
      if (info)
        check_stream(to, plan, how, *info, then);
      else if (plan.may_create
               && error_of(info.error()) == api_error::no_stream)
        create_stream(to, plan, 3, then);
      else
        then(info.error());
    });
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
