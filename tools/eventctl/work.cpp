// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <csignal>
#include <iostream>
#include <memory>

#include "runtime/base/cloudevents/json_writer.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/try.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/job_pool.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

using std::chrono::milliseconds;

struct work_options {
  std::string group;
  std::string member = "work-" + tools::random_id().substr(0, 8);
  int parallel = 1;
  int64_t lease_s = 6;
  std::vector<std::string> command;
};

/// Each command needs a thread, a connection and a few files. So many fit into
/// the usual limit of 1 024 open files.
constexpr int64_t work_parallel_max = 64;
constexpr milliseconds work_pause_first{100};
/// The longest take, and the longest pause after a failure.
constexpr milliseconds work_round{1'000};
/// While all commands run, the member asks for cancels this often.
constexpr milliseconds work_round_busy{250};

constexpr auto work_footer = R"(Examples:
  eventctl work default/workers --parallel 4 -- ./resize.sh
  eventctl work default/agents --member a1 -- sh -c 'echo "got $JOB_METHOD"'

The command gets the data on stdin, and JOB_KIND (event or call), JOB_ID,
JOB_CONTENT_TYPE, JOB_TYPE, JOB_SOURCE, JOB_SUBJECT, JOB_ATTEMPT, JOB_METHOD,
JOB_FENCE, TRACEPARENT and TRACESTATE. Exit code 0 acknowledges an event, or
answers a call with stdout. Any other fails the job with the end of stderr. If
its last line is "Retry-After: SECONDS", the event is retried after that time.

After SIGINT or SIGTERM it finishes its jobs and leaves. A second signal stops
the commands, and it leaves at once.)";

std::atomic<int> work_signals = 0;
/// Ends the request in progress, so that the member acts on a signal at once.
std::atomic<bool> has_new_work_signal = false;

extern "C" void count_work_signal(int signal) {
  if (++work_signals > 2) {
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  }
  has_new_work_signal = true;
}

/// Takes are short, so that there is time within the lease to give up on a
/// silent node. With the default lease, that happens before `node_list` begins
/// its slower check.
tools::client_options work_timeouts(milliseconds lease) {
  auto timeout = std::max(milliseconds{1'900}, lease * 3 / 10);
  return {timeout, timeout, &has_new_work_signal};
}

/// A member that polls, and hands its jobs to a pool.
class polling_member {
public:
  polling_member(const work_options& x, std::string path, tools::url server)
    : options_(x), path_(std::move(path)),
      lease_time_(std::chrono::seconds{x.lease_s}),
      server_(server, work_timeouts(lease_time_)),
      pool_({x.command, x.parallel, server, work_timeouts(lease_time_),
             lease_time_}) {}

  tools::exit_code run() {
    for (uint64_t failures = 0;;) {
      has_new_work_signal = false;
      if (work_signals > 1 || (work_signals > 0 && lease_.empty()))
        return leave();
      auto done = lease_.empty() ? join() : poll();
      if (has_left_) {
        std::cerr << options_.member + " has left " + options_.group + '\n';
        return tools::exit_code::ok;
      }
      if (done)
        failures = 0;
      if (done || has_new_work_signal)
        continue;
      if (!has_joined_ || !is_retryable(done.error())
          || (work_signals > 0 && pool_.is_idle()))
        return tools::report(done.error());
      if (failures == 0)
        std::cerr << tools::one_line(done.error()) + "; trying again\n";
      std::this_thread::sleep_for(backoff(
        work_pause_first, std::min(work_round, lease_time_ / 6), failures++));
    }
  }

private:
  using clock = std::chrono::steady_clock;

  std::string target(const char* action) const {
    return path_ + action + "?lease=" + tools::percent_encoded(lease_);
  }

  /// Returns the body of the answer. It also notices that the member is gone.
  result<std::string> ask(const char* method, std::string to,
                          std::string body = {}) {
    auto answer = EVENTD_TRY(
      server_.send({.method = method,
                    .target = std::move(to),
                    .headers = {{"Content-Type", "application/json"}},
                    .body = std::move(body),
                    .is_repeatable = true}));
    if (answer.ok())
      return std::move(answer.body);
    auto reason = string_at(answer.body, "reason");
    has_left_ = reason == "left";
    if (reason != "lease-expired")
      return tools::failure_of(answer.status, answer.body);
    pool_.cancel_all();
    lease_.clear();
    instance_ = tools::random_id();
    return failure{ec::timeout,
                   "the lease of " + options_.member + " has ended"};
  }

  result<void> join() {
    std::string body;
    runtime::cloudevents::json_object_writer out{body};
    out.raw("poll", "true");
    out.string("instance", instance_);
    out.number("leaseMs", lease_time_.count());
    out.number("credit", options_.parallel);
    out.number("calls", options_.parallel);
    out.close();
    auto answer = EVENTD_TRY(ask("PUT", path_, body));
    lease_ = string_at(answer, "lease");
    if (lease_.empty())
      return failure{ec::internal, "the server's answer has no lease"};
    cursor_ = "0";
    has_joined_ = true;
    std::cerr << options_.member + " has joined " + options_.group + '\n';
    return {};
  }

  result<void> poll() {
    if (work_signals > 0 && !is_draining_)
      return drain();
    auto wait = pool_.report_interval(options_.lease_s < 6 ? milliseconds{300}
                                                           : work_round);
    if (clock::now() >= reported_at_ + wait / 2)
      EVENTD_TRY(report());
    auto answer = EVENTD_TRY(take(wait));
    cursor_ = string_at(answer, "cursor");
    if (cursor_.empty())
      return failure{ec::internal, "the server's answer has no cursor"};
    for (auto item : elements_at(answer, "items")) {
      is_old_node_ = is_old_node_ && raw_at(item, "job").empty();
      if (auto op = string_at(item, "op"); op == "cancel")
        pool_.cancel(string_at(item, "call"));
      else if (op == "event" || op == "call")
        pool_.add(item, target("/ack"));
    }
    return {};
  }

  /// Asks for as many jobs as can start. Without room it waits here and not at
  /// eventd, so that it can ask for the next job as soon as a command ends.
  result<std::string> take(milliseconds wait) {
    auto room = pool_.await_room(std::min(wait, work_round_busy));
    auto seconds = room == 0 ? 0 : std::chrono::duration<double>{wait}.count();
    auto to = target("/take") + "&wait=" + std::to_string(seconds)
              + "&after=" + tools::percent_encoded(cursor_);
    if (!is_old_node_) {
      auto count = std::to_string(room);
      auto busy = pool_.busy();
      // Events and calls share the room, so `max` limits their sum.
      auto answer = ask("POST", to + "&max=" + (room == 0 ? "1024" : count)
                                  + "&events=" + count + "&calls=" + count
                                  + (busy.empty() ? "" : "&busy=" + busy));
      if (answer || answer.error() != ec::invalid_request)
        return answer;
      is_old_node_ = true;
    }
    return ask("POST", to + "&max=1024");
  }

  /// Asks for more time for the open events. This is also the only way to learn
  /// that eventd has taken one back.
  result<void> report() {
    auto reports = pool_.reports();
    if (!reports.empty()) {
      std::string list;
      for (const auto& x : reports)
        list += (list.empty() ? '[' : ',') + x.message;
      auto answer = EVENTD_TRY(ask("POST", target("/ack"), list + ']'));
      auto items = elements_at(answer, "items");
      for (size_t i = 0; i < std::min(items.size(), reports.size()); ++i)
        if (auto status = raw_at(items[i], "status");
            status.empty() || status == "409")
          pool_.settle(reports[i], !status.empty());
    }
    reported_at_ = clock::now();
    return {};
  }

  result<void> drain() {
    auto answer = EVENTD_TRY(ask("POST", target("/drain")));
    is_draining_ = true;
    has_left_ = raw_at(answer, "left") == "true";
    if (!pool_.is_idle())
      std::cerr << options_.member
                     + " finishes its jobs; another signal stops them\n";
    return {};
  }

  tools::exit_code leave() {
    auto code
      = pool_.is_idle() ? tools::exit_code::ok : tools::exit_code::partial;
    pool_.cancel_all();
    if (lease_.empty())
      return code;
    auto answer = ask("DELETE", target(""));
    auto is_gone = answer || answer.error() == ec::not_found || lease_.empty();
    return is_gone ? code : tools::report(answer.error());
  }

  const work_options& options_;
  std::string path_;
  milliseconds lease_time_;
  tools::http_client server_;
  job_pool pool_;
  std::string instance_ = tools::random_id();
  std::string lease_; ///< Empty while it is not a member.
  std::string cursor_;
  clock::time_point reported_at_;
  bool is_old_node_ = false; ///< It does not know `events`, `calls` and `busy`.
  bool has_joined_ = false;
  bool is_draining_ = false;
  bool has_left_ = false;
};

tools::exit_code run_work(const globals& shared, const work_options& x) {
  auto group = group_named(shared, x.group);
  if (!group)
    return tools::report(group.error());
  auto path = member_path(*group, x.member, "--member");
  if (!path)
    return tools::report(path.error());
  // Otherwise a typing error would fail every job that the member gets.
  if (auto found = check_program(x.command[0]); !found)
    return tools::report(found.error());
  std::signal(SIGINT, count_work_signal);
  std::signal(SIGTERM, count_work_signal);
  // A closed terminal would leave the commands behind. nohup still works.
  if (std::signal(SIGHUP, count_work_signal) == SIG_IGN)
    std::signal(SIGHUP, SIG_IGN);
  return polling_member{x, *path, shared.server->address}.run();
}

} // namespace

void add_work(tools::command app, const globals& shared) {
  auto x = std::make_shared<work_options>();
  auto command = app.add_subcommand(
    "work", "Join a group, and run a command for each event or call");
  command.footer(work_footer);
  command.add_option("GROUP", &x->group, "[NAMESPACE/]NAME").required();
  command
    .add_option("COMMAND", &x->command, "After --: a program and its arguments")
    .required();
  command.add_option("--member", &x->member, "Member id; default: random");
  command
    .add_option("--parallel", &x->parallel,
                "Number of commands to run concurrently")
    .between(1, work_parallel_max)
    .show_default();
  command
    .add_option(
      "--lease", &x->lease_s,
      "Seconds without contact after which its events go to other members")
    .in_seconds()
    .between(1, 3'600)
    .show_default();
  command.when_parsed([&shared, x] {
    x->command = shared.last_words;
    if (x->command.empty())
      tools::refuse_usage("write -- before the command");
  });
  command.runs([&shared, x] { return run_work(shared, *x); });
}

} // namespace eventd::eventctl
