// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/host/program_runs.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string_view>
#include <utility>

#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

#include "runtime/config/systemd.hpp"
#include "runtime/host/program_start.hpp"
#include "runtime/host/program_text.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;
using actors::program_news;

namespace {

using program_pipe = net::posix::basic_stream_descriptor<io_executor>;

/// The capacity of a pipe.
constexpr size_t pipe_bytes = size_t{64} << 10;

/// eventd empties a pipe this often. A program that writes without end has to
/// wait for that, and so costs little.
constexpr auto read_interval = 50ms;

/// Returns the mark for the processes of a lane: "LANE@PID.", with eventd's own
/// process id.
std::string mark_of(const std::string& lane) {
  return lane + '@' + std::to_string(::getpid()) + '.';
}

/// Kills the processes of this lane that an earlier eventd has left behind.
/// When that was killed, its programs died with it, but their children did not.
/// @pre the lane has no program here
void kill_leftovers(const std::string& lane) {
  for (const auto& x : find_marked(lane + '@')) {
    auto owner = std::strtol(x.mark.c_str() + lane.size() + 1, nullptr, 10);
    if (owner == ::getpid() || ::kill(static_cast<pid_t>(owner), 0) != 0)
      ::kill(x.process, SIGKILL);
  }
}

/// Sets a variable that the manifest may not set. It comes first, so that no
/// other can hide it.
void set_first(std::vector<std::string>& variables, std::string_view name,
               const std::string& value) {
  auto begin = std::string{name} + '=';
  std::erase_if(variables,
                [&](const auto& each) { return each.starts_with(begin); });
  variables.insert(variables.begin(), begin + value);
}

std::string end_of_program(int status) {
  auto is_asked
    = WIFSIGNALED(status)
      && (WTERMSIG(status) == SIGTERM || WTERMSIG(status) == SIGKILL);
  auto advice = status == 0 || is_asked
                  ? ""
                  : sandbox::of_this_process().advice_for_program();
  if (WIFEXITED(status))
    return "exit code " + std::to_string(WEXITSTATUS(status)) + advice;
  const auto* name = ::sigdescr_np(WTERMSIG(status));
  return "killed by signal " + std::to_string(WTERMSIG(status))
         + (name ? " (" + std::string{name} + ')' : "") + advice;
}

failure no_program() {
  return {ec::not_found, "the source has no program any more"};
}

} // namespace

struct program_runs::program {
  program(io_executor by, std::string of_lane)
    : lane(std::move(of_lane)), mark(mark_of(lane)), handle(by), output(by),
      read_pace(by), news(by), kill_timer(by) {}

  /// Reads the output that is available.
  /// @returns false if no more will come
  bool take_output() {
    std::array<char, pipe_bytes> piece{};
    auto n = ::read(output.native_handle(), piece.data(), piece.size());
    if (n > 0) {
      written.append(piece.data(), static_cast<size_t>(n));
      actors::keep_last_lines(written, actors::program_output_bytes_max);
      news.cancel();
    }
    return n > 0 || (n < 0 && errno == EAGAIN);
  }

  void send(int signal) const { ::kill(-process, signal); }

  /// Kills the program and all that it has started.
  void kill_all() const {
    send(SIGKILL);
    // Some may have left its session, and may start others before we find them.
    constexpr int rounds_max = 5;
    for (int i = 0; i < rounds_max; ++i) {
      auto left = find_marked(mark);
      if (left.empty())
        return;
      for (const auto& x : left)
        ::kill(x.process, SIGKILL);
    }
  }

  void ask_to_end(const std::shared_ptr<program>& self,
                  std::chrono::milliseconds grace) {
    is_leaving = true;
    news.cancel();
    if (process == 0)
      return;
    send(SIGTERM);
    kill_timer.expires_after(grace);
    kill_timer.async_wait([self](auto problem) {
      if (!problem && self->process != 0)
        self->send(SIGKILL);
    });
  }

  /// Kills the program if it still runs, and collects its exit status.
  void finish() {
    // Kills first: after `waitpid`, another process may get the same id.
    kill_all();
    int status = 0;
    while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    process = 0;
    take_output();
    end = kill_reason.empty() ? end_of_program(status) : kill_reason;
    boost::system::error_code ignored;
    handle.close(ignored);
    output.close(ignored);
    for (auto* x : {&read_pace, &kill_timer, &news})
      x->cancel();
  }

  const std::string lane;
  const std::string mark;
  pid_t process = 0; ///< 0 before it starts and after it ends.
  program_pipe handle;
  program_pipe output;
  steady_timer read_pace;
  steady_timer news;       ///< Cancelled when there is news.
  steady_timer kill_timer; ///< Until SIGKILL.
  std::string written;     ///< Output that was not reported yet.
  std::string kill_reason; ///< Why eventd has killed it.
  std::optional<std::string> end;
  bool is_leaving = false;
};

program_runs::program_runs(net::io_context& context,
                           std::vector<std::string> folders,
                           program_limits limits)
  : context_(context), folders_(std::move(folders)), limits_(limits),
    next_count_(context.get_executor(), [this] { count_processes(); }) {
  // We may have inherited SIG_IGN from our parent. With that, `waitpid` cannot
  // tell how a process has ended.
  std::signal(SIGCHLD, SIG_DFL);
}

program_runs::~program_runs() {
  for (const auto& [lane, x] : programs_)
    leaving_.push_back(x);
  for (const auto& x : leaving_)
    if (x->process != 0)
      x->finish();
}

task<result<program_news>> program_runs::run(std::string lane,
                                             actors::run_program what) {
  if (is_closed_)
    co_return failure{ec::shutting_down, "eventd is shutting down"};
  end(lane);
  auto x = std::make_shared<program>(context_.get_executor(), lane);
  programs_[lane] = x;
  // Waits for the previous program: two at a time would send each event twice.
  while (auto before = leaving(lane)) {
    before->news.expires_at(steady_timer::time_point::max());
    co_await before->news.async_wait(no_throw);
  }
  if (x->is_leaving)
    co_return no_program();
  if (auto started = start(x, std::move(what)); !started) {
    programs_.erase(lane);
    co_return started.error();
  }
  // If the program ends at once, the source must not become ready.
  auto settled = steady_timer::clock_type::now() + limits_.settle;
  while (!x->end && !x->is_leaving
         && steady_timer::clock_type::now() < settled) {
    x->news.expires_at(settled);
    co_await x->news.async_wait(no_throw);
  }
  co_return tell(x);
}

result<void> program_runs::start(const program_ptr& x,
                                 actors::run_program what) {
  drop_ended();
  if (programs_.size() + leaving_.size() > programs_max)
    return failure{ec::overloaded, "this node runs "
                                     + std::to_string(programs_max)
                                     + " programs already"};
  if (what.command.empty())
    return failure{ec::invalid_request, "there is no command"};
  auto path = find_below(what.command.front(), folders_);
  if (!path && path.error() == ec::invalid_request && !folders_.empty())
    return failure{ec::invalid_request,
                   path.error().detail
                     + ". To run a script, name the script itself, and let its "
                       "first line name the interpreter, such as "
                       "#!/usr/bin/env python3"};
  if (!path)
    return path.error();
  result<std::string> folder
    = std::filesystem::path{*path}.parent_path().string();
  if (!what.folder.empty())
    folder = find_below(what.folder, folders_);
  if (!folder)
    return folder.error();
  kill_leftovers(x->lane);
  set_first(what.environment, "HOME", *folder);
  set_first(what.environment, actors::mark_variable, x->mark);
  auto memory
    = what.memory_bytes_max == 0 ? limits_.memory_bytes : what.memory_bytes_max;
  auto started = start_program(*path, *folder, what, memory);
  if (!started)
    return started.error();
  x->process = started->process;
  boost::system::error_code problem;
  x->handle.assign(started->handle.release(), problem);
  if (!problem)
    x->output.assign(started->output.release(), problem);
  if (problem) {
    x->finish();
    return failure{ec::io_error,
                   "cannot watch the program: " + problem.message()};
  }
  net::co_spawn(context_, listen(x), net::detached);
  net::co_spawn(context_, await_end(x), net::detached);
  next_count_.set(deadline::clock::now() + limits_.count_interval);
  return {};
}

task<result<program_news>> program_runs::more(std::string lane,
                                              int64_t timeout_ms) {
  auto at = programs_.find(lane);
  if (at == programs_.end())
    co_return no_program();
  auto x = at->second;
  if (x->written.empty() && !x->end) {
    x->news.expires_after(std::chrono::milliseconds{timeout_ms});
    co_await x->news.async_wait(no_throw);
  }
  co_return tell(x);
}

result<program_news> program_runs::tell(const program_ptr& x) {
  if (x->is_leaving)
    return no_program();
  program_news made{plain_text(std::exchange(x->written, {})), x->end};
  if (x->end)
    programs_.erase(x->lane);
  return made;
}

void program_runs::end(const std::string& lane) {
  auto at = programs_.find(lane);
  if (at == programs_.end())
    return;
  auto x = std::move(at->second);
  programs_.erase(at);
  x->ask_to_end(x, limits_.grace);
  if (x->process != 0)
    leaving_.push_back(std::move(x));
}

void program_runs::close() {
  is_closed_ = true;
  while (!programs_.empty())
    end(std::string{programs_.begin()->first});
  next_count_.cancel();
}

program_runs::program_ptr program_runs::leaving(const std::string& lane) const {
  for (const auto& x : leaving_)
    if (x->lane == lane && x->process != 0)
      return x;
  return nullptr;
}

void program_runs::drop_ended() {
  std::erase_if(leaving_, [](const auto& x) { return x->process == 0; });
}

void program_runs::count_processes() {
  drop_ended();
  if (programs_.empty() && leaving_.empty())
    return;
  std::map<std::string, size_t> counts;
  for (const auto& x : find_marked(""))
    ++counts[x.mark];
  for (const auto& [lane, x] : programs_)
    if (x->process != 0 && counts[x->mark] > limits_.processes_max) {
      x->kill_reason = "killed, because it had more than "
                       + std::to_string(limits_.processes_max) + " processes";
      x->send(SIGKILL);
    }
  next_count_.set(deadline::clock::now() + limits_.count_interval);
}

task<> program_runs::listen(program_ptr x) {
  for (;;) {
    auto [problem]
      = co_await x->output.async_wait(program_pipe::wait_read, no_throw);
    if (problem || !x->take_output())
      co_return;
    x->read_pace.expires_after(read_interval);
    co_await x->read_pace.async_wait(no_throw);
  }
}

task<> program_runs::await_end(program_ptr x) {
  auto [problem]
    = co_await x->handle.async_wait(program_pipe::wait_read, no_throw);
  if (!problem && x->process != 0)
    x->finish();
}

} // namespace eventd::runtime
