// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/child_process.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include "runtime/extensions/program/program_text.hpp"

namespace eventd::runtime {

namespace {

/// The usual capacity of a pipe.
constexpr size_t pipe_bytes = size_t{64} << 10;

/// A program can make its pipe so many times larger.
constexpr int pipe_growth_max = 16;

/// eventd empties a pipe this often. A program that writes without end has to
/// wait for that, and so costs little.
constexpr std::chrono::milliseconds read_interval{50};

} // namespace

result<std::shared_ptr<child_process>>
child_process::watch(io_executor executor, result<started_program> started,
                     std::shared_ptr<wakeup> changed) {
  if (!started)
    return started.error();
  auto x = std::make_shared<child_process>(executor, started->process,
                                           std::move(changed));
  boost::system::error_code problem;
  x->handle_.assign(started->handle.release(), problem);
  if (!problem)
    x->output_.assign(started->output.release(), problem);
  if (problem)
    return failure{ec::io_error,
                   "cannot watch the program: " + problem.message()};
  net::co_spawn(executor, listen(x), net::detached);
  net::co_spawn(executor, await_end(x), net::detached);
  return x;
}

child_process::child_process(io_executor executor, pid_t process,
                             std::shared_ptr<wakeup> changed)
  : process_(process), handle_(executor), output_(executor),
    changed_(std::move(changed)) {}

void child_process::send(int signal) const {
  if (!status_)
    ::kill(-process_, signal);
}

void child_process::kill_now() {
  if (status_)
    return;
  // Kills first: after `waitpid`, another process may get the same id.
  send(SIGKILL);
  int status = 0;
  while (::waitpid(process_, &status, 0) < 0 && errno == EINTR) {
  }
  status_ = status;
  for (int i = 0; i < pipe_growth_max && read_once() > 0; ++i) {
  }
  boost::system::error_code ignored;
  handle_.close(ignored);
  output_.close(ignored);
}

size_t child_process::ready_bytes() const {
  return status_ ? written_.size() : complete_bytes(written_);
}

bool child_process::has_output() const {
  return ready_bytes() > 0;
}

std::string child_process::take_output() {
  auto n = ready_bytes();
  auto made = plain_text(std::string_view{written_}.substr(0, n));
  written_ = written_.substr(n);
  changed_->notify();
  return made;
}

void child_process::keep_only_last_output() {
  drops_output_ = true;
  changed_->notify();
}

ssize_t child_process::read_once() {
  std::array<char, pipe_bytes> piece{};
  auto n = ::read(output_.native_handle(), piece.data(), piece.size());
  if (n <= 0)
    return n;
  written_.append(piece.data(), static_cast<size_t>(n));
  if (drops_output_)
    actors::keep_last_lines(written_, pipe_bytes);
  return n;
}

task<> child_process::listen(std::shared_ptr<child_process> x) {
  auto has_ended = [&] { return x->status_.has_value(); };
  auto has_room = [&] {
    return has_ended() || x->drops_output_ || x->written_.size() < pipe_bytes;
  };
  while (!has_ended()) {
    auto [problem]
      = co_await x->output_.async_wait(descriptor::wait_read, no_throw);
    if (problem || has_ended())
      co_return;
    if (auto n = x->read_once(); n == 0 || (n < 0 && errno != EAGAIN))
      co_return;
    x->changed_->notify();
    co_await x->changed_->wait_for(has_ended,
                                   wakeup::clock::now() + read_interval);
    co_await x->changed_->wait_for(has_room);
  }
}

task<> child_process::await_end(std::shared_ptr<child_process> x) {
  co_await x->handle_.async_wait(descriptor::wait_read, no_throw);
  x->kill_now();
  x->changed_->notify();
}

} // namespace eventd::runtime
