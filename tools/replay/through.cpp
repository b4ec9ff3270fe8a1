// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/through.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <iostream>

#include "actors/base/object/document.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

using tools::exit_code;
using json_object = boost::json::object;

std::string text_in(const json_object& x, const char* path) {
  return tools::printable(actors::string_at(x, path));
}

uint64_t count_in(const json_object& x, const char* path) {
  return actors::number_at(x, path);
}

/// Returns why a replay makes no progress, or nothing.
std::string wait_reason(const json_object& replay) {
  auto state = text_in(replay, "state");
  auto message = text_in(replay, "message");
  auto word = text_in(replay, "delivery");
  if (state == "paused")
    return "the replay or its " + text_in(replay, "through.kind") + " is paused"
           + (message.empty() || text_in(replay, "pausedReason") == "Requested"
                ? ""
                : ": " + message);
  if (state == "unknown" && message.empty())
    return "no node reports on it, as during a failover";
  if (state == "done" || word == "OK" || word.empty())
    return message;
  return message.empty() ? word : word + ": " + message;
}

runtime::read_account account_in(const json_object& replay) {
  return {count_in(replay, "removed"), count_in(replay, "filterErrors"),
          text_in(replay, "filterError"), text_in(replay, "memorySince")};
}

std::string message_of(const json_object& replay) {
  auto text = wait_reason(replay);
  for (const auto& omission : account_in(replay).omissions())
    text += (text.empty() ? "" : "; ") + omission;
  return text;
}

void print_replays(const json_object& list) {
  using row = std::array<std::string, 8>;
  std::vector<row> rows{{"NAME", "STATE", "DELIVERED", "FAILED", "LOST",
                         "REMAINING", "CREATED", "MESSAGE"}};
  for (const auto* x : actors::objects_at(list, "items")) {
    auto count = [x](const char* key) {
      return x->contains(key) ? std::to_string(count_in(*x, key)) : "-";
    };
    rows.push_back({text_in(*x, "name"), text_in(*x, "state"),
                    count("delivered"), count("failed"), count("lost"),
                    count("remaining"), text_in(*x, "createdAt"),
                    message_of(*x)});
  }
  std::array<int, 7> widths{};
  for (const auto& x : rows)
    for (size_t i = 0; i < widths.size(); ++i)
      widths[i] = std::max<int>(widths[i], x[i].size() + 3);
  for (const auto& x : rows) {
    for (size_t i = 0; i < widths.size(); ++i)
      std::cout << std::left << std::setw(widths[i]) << x[i];
    std::cout << x.back() << '\n';
  }
}

/// One command about the replays of a Subscription or Trigger: their owner.
class through_run {
public:
  explicit through_run(const options& what) : options_(what) {}

  result<exit_code> run() {
    auto name = typed_.follow + typed_.cancel;
    if (!name.empty() && !is_subdomain(name))
      return failure{ec::invalid_config,
                     "'" + name + "' is not the name of a replay; see --list"};
    // In "--channel broker/x", "broker" is first a namespace, and then a kind.
    const auto& logs = options_.candidates;
    auto list
      = find_owner(logs.empty() ? options_.scope.ns() : logs.front().ns);
    if (!list && !logs.empty() && logs.back().ns != logs.front().ns
        && (list.error() == ec::not_found || list.error() == ec::forbidden))
      list = find_owner(logs.back().ns);
    if (!list)
      return list.error();
    if (typed_.lists) {
      print_replays(*list);
      return exit_code::ok;
    }
    if (name.empty())
      return start();
    auto replay
      = EVENTD_TRY(ask(typed_.cancel.empty() ? "GET" : "DELETE", '/' + name));
    if (typed_.cancel.empty())
      return follow(name, std::move(replay));
    auto was_done = text_in(replay, "state") == "done";
    std::cout << (was_done ? "removed " : "cancelled ") << name << '\n';
    if (!was_done && replay.contains("delivered"))
      say("it had delivered " + events_text(count_in(replay, "delivered")));
    return exit_code::ok;
  }

private:
  /// Waits for a server that has answered before. Each request is safe to
  /// repeat, because the tool chooses the name of a new replay.
  result<json_object> ask(const std::string& method, const std::string& rest) {
    progress_display display;
    auto show = [&](uint64_t searched) {
      if (display.is_due())
        display.show("searched " + events_text(searched));
    };
    // A server before 0.13 may scan its log silently for five minutes.
    tools::http_client scanning{options_.server.address,
                                {.answer_timeout = std::chrono::minutes{6},
                                 .stop = &tools::interrupted(),
                                 .on_searched = show}};
    auto& client = method == "POST" ? scanning : server_;
    for (outage down;;) {
      auto answer = client.send({.method = method,
                                 .target = owner_.path() + "/replays" + rest,
                                 .headers = {{"Prefer", "progress"}},
                                 .is_repeatable = true});
      if (method == "POST")
        display.clear();
      has_answered_ = has_answered_ || answer;
      if (answer && answer->ok())
        return actors::parse_document(answer->body);
      // The attempt before may have been carried out.
      if (method == "DELETE" && down.attempts > 0 && answer
          && answer->status == 404)
        return json_object{};
      auto why = answer ? tools::failure_of(answer->status, answer->body)
                        : answer.error();
      if (!has_answered_ || (answer && !is_outage(answer->status)))
        return why;
      EVENTD_TRY(waiter_.wait(down, why));
    }
  }

  /// Sets `owner_`, and returns the list of its replays.
  result<json_object> find_owner(const std::string& default_namespace) {
    tools::name_scope scope{options_.scope.flag, default_namespace};
    auto names = EVENTD_TRY(tools::parse_name(typed_.through, scope,
                                              {{"subscriptions", "triggers"}}));
    json_object list;
    auto attempt = [&](const tools::object_ref& x) -> result<void> {
      owner_ = x;
      auto answer = EVENTD_TRY(ask("GET", ""));
      list = std::move(answer);
      return {};
    };
    auto found = tools::first_found(names, attempt);
    if (!found)
      return explained(found.error());
    if (!found->has_kind && found->plural == "subscriptions"
        && attempt({found->ns, "triggers", found->name}))
      return failure{ec::invalid_config,
                     "a Subscription and a Trigger have this name: write "
                     "--through "
                       + full_name(*found) + " or " + full_name(owner_)};
    owner_ = *found;
    return list;
  }

  static failure explained(failure why) {
    if (why == ec::not_found || why == ec::method_not_allowed)
      why.detail
        += "; --through takes a Subscription or Trigger, not a group: see "
           "eventctl get subscriptions. The server must be 0.12 or later";
    return why;
  }

  static std::string full_name(const tools::object_ref& x) {
    return x.ns + '/' + x.singular() + '/' + x.name;
  }

  /// Returns --channel as the server compares it with that of the owner.
  result<std::string> channel_to_check() const {
    if (typed_.channel.empty())
      return std::string{};
    auto names
      = tools::parse_name(typed_.channel, {owner_.ns}, tools::log_kinds);
    if (!names)
      return failure{ec::invalid_config,
                     "--channel and --through name different namespaces"};
    const auto& log = names->front();
    return log.has_kind ? log.channel().name : log.name;
  }

  std::string start_query(const std::string& name,
                          const std::string& channel) const {
    auto number = [](std::optional<int64_t> x) {
      return x ? std::to_string(*x) : std::string{};
    };
    auto rate = static_cast<int64_t>(options_.speed.value);
    return tools::query_of(
      {{"name", name},
       {"channel", channel},
       {"since", typed_.since},
       {"from", typed_.from.empty() ? "" : options_.from},
       {"epoch", options_.epoch},
       {"to", typed_.until.empty() ? options_.to : ""},
       {"until", typed_.until},
       {"last", number(typed_.last)},
       {"partition", number(typed_.partition)},
       {"filter", options_.filter.takes_all() ? "" : options_.filter.text()},
       {"parallel", number(typed_.parallel)},
       {"rate", rate > 0 ? number(rate) : ""},
       {"dryRun", typed_.is_dry_run ? "true" : ""}});
  }

  result<exit_code> start() {
    constexpr size_t prefix_max = 50;
    auto channel = EVENTD_TRY(channel_to_check());
    auto name
      = owner_.name.substr(0, std::min(owner_.name.find('.'), prefix_max)) + '-'
        + tools::random_id().substr(0, 8);
    auto replay = ask("POST", start_query(name, channel));
    if (!replay && is_retryable(replay.error()) && !typed_.is_dry_run)
      say("the replay " + name + " may have started; see: " + own_command()
          + " --list");
    if (!replay)
      return replay.error();
    for (const auto& x : actors::array_at(*replay, "warnings"))
      if (x.is_string() && !x.get_string().starts_with("the filter "))
        say("note: " + std::string{x.get_string()});
    at_start_ = account_in(*replay);
    if (typed_.is_dry_run) {
      std::cout << "would replay " << events_text(count_in(*replay, "matching"))
                << '\n'
                << std::flush;
      return fails_strict(*replay) ? exit_code::partial : exit_code::ok;
    }
    std::cout << name << '\n' << std::flush;
    if (!typed_.detaches)
      return follow(name, std::move(*replay));
    say_how_to_return(name);
    return say_omissions(at_start_, options_.wants_remains())
               && typed_.is_strict
             ? exit_code::partial
             : exit_code::ok;
  }

  result<exit_code> follow(const std::string& name, json_object replay) {
    constexpr std::chrono::milliseconds poll_interval{250};
    constexpr int64_t reason_interval_ms = 10'000;
    progress_display display;
    int64_t reason_due_ms = 1'000; // A new replay has no report yet.
    while (text_in(replay, "state") != "done") {
      if (auto why = wait_reason(replay);
          !why.empty() && display.elapsed_ms() >= reason_due_ms) {
        say("waiting: " + why);
        reason_due_ms = display.elapsed_ms() + reason_interval_ms;
      }
      if (replay.contains("remaining") && display.is_due())
        display.show(progress_of(replay));
      auto paused = waiter_.pause(poll_interval);
      auto next = paused ? ask("GET", '/' + name) : paused.error();
      if (!next && next.error() == ec::not_found) {
        say("the replay was cancelled or removed: " + next.error().detail);
        return exit_code::partial;
      }
      if (!next) {
        say_how_to_return(name);
        return next.error();
      }
      replay = std::move(*next);
    }
    return conclude(name, replay);
  }

  static std::string progress_of(const json_object& replay) {
    auto all = std::max<double>(count_in(replay, "events"), 1);
    auto left = count_in(replay, "remaining");
    return tools::progress_bar(std::max(0.0, 1 - left / all), has_terminal())
           + std::to_string(count_in(replay, "delivered")) + " delivered  "
           + std::to_string(count_in(replay, "failed")) + " failed  "
           + std::to_string(left) + " remaining";
  }

  exit_code conclude(const std::string& name, const json_object& replay) const {
    auto failed = count_in(replay, "failed");
    auto lost = count_in(replay, "lost");
    say("replayed " + events_text(count_in(replay, "delivered")) + " through "
        + owner_.singular() + ' ' + owner_.text() + ", "
        + std::to_string(failed) + " failures");
    if (lost > 0)
      say("not delivered: " + events_text(lost)
          + " that the channel no longer had");
    if (failed > 0)
      say("list the failed events: eventctl failed list " + owner_.ns
          + "/replays/" + name + server_words());
    return fails_strict(replay) || failed + lost > 0 ? exit_code::partial
                                                     : exit_code::ok;
  }

  /// Also says what the replay has left out.
  bool fails_strict(const json_object& replay) const {
    auto account = account_in(replay);
    account.removed = std::max(account.removed, at_start_.removed);
    account.memory_since = at_start_.memory_since;
    auto is_unknown = !replay.contains("removed");
    if (is_unknown)
      say(server_cannot_tell);
    return (say_omissions(account, options_.wants_remains()) || is_unknown)
           && typed_.is_strict;
  }

  void say_how_to_return(const std::string& name) const {
    say("the replay continues on the server");
    say("follow it: " + own_command() + " --follow " + name);
    say("cancel it: " + own_command() + " --cancel " + name);
  }

  std::string own_command() const {
    return "replay" + server_words() + " --through " + full_name(owner_);
  }

  /// Returns the flags that a command needs to reach the same server.
  std::string server_words() const {
    const auto& flags = typed_.server;
    auto word = [](const std::string& flag, const std::string& value) {
      return value.empty() ? "" : flag + value;
    };
    return word(" --server ", flags.url.empty() ? "" : options_.server.name)
           + word(" --kubeconfig ", flags.kubeconfig)
           + word(" --token-file ", flags.token_file)
           + word(" --ca ", flags.ca);
  }

  const options& options_;
  const raw_options& typed_ = options_.typed;
  tools::http_client server_{options_.server.address,
                             {.stop = &tools::interrupted()}};
  waiter waiter_{"the server", options_.retry};
  tools::object_ref owner_;
  bool has_answered_ = false;
  runtime::read_account at_start_; ///< Later answers may lack parts of it.
};

} // namespace

exit_code run_through(const options& what) {
  auto code = through_run{what}.run();
  if (code)
    return *code;
  return tools::interrupted() ? exit_code::partial
                              : tools::report(code.error());
}

} // namespace eventd::replay
