// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/instance_probes.hpp"

#include <algorithm>
#include <csignal>
#include <optional>
#include <string>
#include <utility>

#include <sys/wait.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "runtime/base/net/deadline.hpp"
#include "runtime/base/net/request_head.hpp"
#include "runtime/extensions/program/process_facts.hpp"
#include "runtime/extensions/program/program_launch.hpp"
#include "runtime/extensions/program/program_text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;

namespace {

/// Each `try_` function returns why the probe has failed, or an empty text.
/// That never holds what the instance has said, which may be secret.
namespace probing {

using actors::program_probe;
using clock = wakeup::clock;
using ms = std::chrono::milliseconds;

/// A port forwarder closes a connection within this time if nobody listens
/// behind it.
constexpr auto forwarder_timeout = 500ms;

/// podman and docker get this long to enter a container, beyond the timeout.
constexpr auto entry_timeout = 4s;

std::string loopback_address(uint16_t port) {
  return "127.0.0.1:" + std::to_string(port);
}

bool is_over(const instance& x) {
  return x.has_exited() || x.is_ending();
}

/// The pauses add 2.5 % to a start.
clock::duration pause_at_start(clock::time_point begin, clock::duration least) {
  constexpr int share = 40;
  return std::clamp<clock::duration>((clock::now() - begin) / share, least, 2s);
}

std::string request_of(const program_probe& probe, uint16_t port) {
  auto host = loopback_address(port);
  std::string agent = "kube-probe/eventd";
  std::string others;
  for (const auto& [name, value] : probe.headers)
    if (ascii::iequals(name, "Host"))
      host = value;
    else if (ascii::iequals(name, "User-Agent"))
      agent = value;
    else
      add_header(others, name, value);
  std::string made;
  begin_request(made, "GET", probe.path, host);
  add_header(made, "User-Agent", agent);
  made += others + "Connection: close\r\n";
  end_request(made);
  return made;
}

/// As in Kubernetes, each status from 200 to 399 is a success.
task<std::string> try_get(tcp_socket& socket, deadline& limit,
                          const program_probe& probe, uint16_t port) {
  auto request = request_of(probe, port);
  co_await net::async_write(socket, net::buffer(request), no_throw);
  std::string begin(sizeof "HTTP/1.1 200" - 1, ' ');
  co_await net::async_read(socket, net::buffer(begin), no_throw);
  // Reads on to the end, because some servers log a connection that is reset.
  limit.set(clock::now() + 100ms);
  constexpr size_t rest_bytes_max = size_t{10} << 10;
  std::string rest;
  auto buffer = net::dynamic_buffer(rest, rest_bytes_max);
  co_await net::async_read(socket, buffer, no_throw);
  auto status = begin.substr(sizeof "HTTP/1.1");
  auto get = "GET " + plain_text(probe.path.substr(0, 200));
  if (!begin.starts_with("HTTP/1.") || !parse_number(status))
    co_return get + " gets no answer within "
      + std::to_string(probe.timeout_ms / 1'000) + " s";
  if (status[0] == '2' || status[0] == '3')
    co_return "";
  co_return get + " returns status " + status;
}

/// Where a port of an instance is on 127.0.0.1.
struct route {
  uint16_t port = 0;             ///< 0 if the instance does not listen.
  bool may_be_forwarder = false; ///< A connection alone proves nothing.
};

task<route> find_route(const instance& x, uint16_t port, slow_work& work) {
  auto serves = port == 0 || port == x.what.port;
  if (x.is_container()) {
    auto look
      = [process = x.container_process, inner = serves ? x.what.port : port] {
          return listens_in_container(process, inner);
        };
    auto seen = co_await work.run("/proc", look);
    auto listens = seen ? *seen : std::nullopt;
    if (listens == false)
      co_return route{};
    co_return route{serves ? x.host_port : x.probe_ports.at(port), !listens};
  }
  // A program that never opens $PORT may listen on the number itself.
  if (port == 0 || (serves && x.has_listened))
    co_return route{x.host_port};
  auto look = [roots = x.processes(), port] { return owns_port(roots, port); };
  auto is_own = co_await work.run("/proc", std::move(look));
  co_return is_own.has_value() && *is_own ? route{port} : route{};
}

task<std::string> try_port(const instance& x, const program_probe& probe,
                           slow_work& work) {
  auto port = probe.port == 0 ? x.what.port : probe.port;
  auto closed = x.is_container()
                  ? "nothing listens on 0.0.0.0:" + std::to_string(port)
                : port == x.what.port
                  ? "nothing listens on the port in $PORT"
                  : "the program does not listen on " + loopback_address(port);
  auto way = co_await find_route(x, probe.port, work);
  if (way.port == 0 || is_over(x))
    co_return closed;
  auto executor = co_await net::this_coro::executor;
  tcp_socket socket{executor};
  boost::system::error_code ignored;
  deadline limit{executor, [&] { socket.close(ignored); }};
  limit.set(clock::now() + ms{probe.timeout_ms});
  tcp::endpoint to{net::ip::address_v4::loopback(), way.port};
  auto [refused] = co_await socket.async_connect(to, no_throw);
  // A socket can connect to itself if nobody listens.
  if (refused || socket.local_endpoint(ignored) == to)
    co_return closed;
  if (!probe.path.empty())
    co_return co_await try_get(socket, limit, probe, way.port);
  if (!way.may_be_forwarder)
    co_return "";
  limit.set(clock::now() + forwarder_timeout);
  char byte = 0;
  auto [problem, n]
    = co_await socket.async_read_some(net::buffer(&byte, 1), no_throw);
  co_return n > 0 || problem == net::error::operation_aborted ? "" : closed;
}

task<std::string> try_command(const instance& x, const program_probe& probe,
                              const source_config& allowed) {
  auto executor = co_await net::this_coro::executor;
  auto started = child_process::watch(
    executor, launch_beside(x, probe.command, allowed), x.changed);
  if (!started)
    co_return started.error().detail;
  auto& child = **started;
  child.keep_only_last_output();
  auto has_ended = [&] { return child.status() || is_over(x); };
  auto timeout = ms{probe.timeout_ms} + (x.is_container() ? entry_timeout : 0s);
  co_await x.changed->wait_for(has_ended, clock::now() + timeout);
  child.send(SIGKILL);
  auto status = child.status();
  if (!status)
    co_return "its command does not end within "
      + std::to_string(probe.timeout_ms / 1'000) + " s";
  if (*status == 0)
    co_return "";
  co_return "its command exits with code "
    + std::to_string(WIFSIGNALED(*status) ? 128 + WTERMSIG(*status)
                                          : WEXITSTATUS(*status));
}

enum class purpose : uint8_t { startup, readiness, liveness };

/// One probe of one instance.
class prober {
public:
  prober(std::shared_ptr<instance> x, purpose goal, const program_probe& probe)
    : x_(std::move(x)), goal_(goal), probe_(probe) {}

  /// Returns when the instance ends, or a startup probe has succeeded.
  static task<> run(prober self, slow_work& work,
                    const source_config& allowed) {
    auto& x = *self.x_;
    const auto& probe = self.probe_;
    auto ends = [&] { return is_over(x); };
    // Hardly any process could answer at the moment of its start.
    auto is_early = self.goal_ == purpose::liveness && probe.delay_ms == 0;
    auto delay = ms{is_early ? probe.period_ms : probe.delay_ms};
    co_await x.changed->wait_for(ends, x.started_at + delay);
    self.begin_ = clock::now();
    while (!ends()) {
      auto next = clock::now() + ms{probe.period_ms};
      auto had_listened = x.has_listened;
      auto attempt = probe.command.empty() ? try_port(x, probe, work)
                                           : try_command(x, probe, allowed);
      auto problem = co_await std::move(attempt);
      if (ends() || (problem.empty() && self.goal_ == purpose::startup))
        co_return;
      self.judge(problem);
      auto hurries = self.is_starting() && !problem.empty();
      auto least = probe.command.empty() ? 25ms
                   : x.is_container()    ? 500ms
                                         : 100ms;
      if (hurries)
        next
          = std::min(next, clock::now() + pause_at_start(self.begin_, least));
      auto is_due
        = [&] { return ends() || (hurries && had_listened != x.has_listened); };
      co_await x.changed->wait_for(is_due, next);
    }
  }

private:
  bool is_starting() const {
    return goal_ != purpose::liveness && !has_passed_;
  }

  void judge(const std::string& problem) {
    successes_ = problem.empty() ? successes_ + 1 : 0;
    failures_ = problem.empty() ? 0 : failures_ + 1;
    if (goal_ == purpose::liveness) {
      if (failures_ >= probe_.failures)
        end("liveness", problem);
    } else if (goal_ == purpose::startup) {
      report("its startup probe fails: " + problem);
      // The quick tries must not shorten the time that it has.
      if (clock::now() - begin_ >= ms{probe_.failures * probe_.period_ms})
        end("startup", problem);
    } else if (successes_ >= probe_.successes) {
      has_passed_ = true;
      report("");
    } else if (failures_ >= (has_passed_ ? probe_.failures : 1)) {
      report("its readiness probe fails: " + problem);
    }
  }

  void report(const std::string& verdict) {
    if (std::exchange(verdict_, verdict) == verdict)
      return;
    x_->update.probe_problem = verdict;
    x_->changed->notify();
  }

  void end(const std::string& name, const std::string& problem) {
    auto why = "its " + name + " probe has failed: " + problem;
    x_->kill_reason = "stopped, because " + why;
    x_->kill_at
      = clock::now()
        + ms{probe_.grace_ms > 0 ? probe_.grace_ms : x_->what.grace_ms};
    report(why); // It should get no requests while it ends.
  }

  std::shared_ptr<instance> x_;
  purpose goal_;
  const program_probe& probe_; ///< Part of the instance.
  clock::time_point begin_;
  int64_t successes_ = 0; ///< In a row.
  int64_t failures_ = 0;  ///< In a row.
  bool has_passed_ = false;
  std::optional<std::string> verdict_;
};

} // namespace probing

} // namespace

task<> await_listening(std::shared_ptr<instance> x, slow_work& work) {
  const actors::program_probe connect;
  auto is_over = [&] { return probing::is_over(*x); };
  while (!is_over()) {
    auto problem = co_await probing::try_port(*x, connect, work);
    if (problem.empty() && !is_over()) {
      x->has_listened = true;
      x->update.address = probing::loopback_address(x->host_port);
      x->changed->notify();
      co_return;
    }
    auto pause
      = probing::pause_at_start(x->started_at, x->is_container() ? 5ms : 2ms);
    co_await x->changed->wait_for(is_over, wakeup::clock::now() + pause);
  }
}

task<> run_probes(std::shared_ptr<instance> x, slow_work& work,
                  const source_config& allowed) {
  using probing::purpose;
  auto run = [&](purpose goal, const actors::program_probe& probe) {
    return probing::prober::run({x, goal, probe}, work, allowed);
  };
  auto executor = co_await net::this_coro::executor;
  const auto& all = x->what.probes;
  if (all.startup)
    co_await run(purpose::startup, *all.startup);
  if (all.liveness)
    net::co_spawn(executor, run(purpose::liveness, *all.liveness),
                  net::detached);
  if (all.readiness) {
    co_await run(purpose::readiness, *all.readiness);
  } else if (all.startup && !probing::is_over(*x)) {
    x->update.probe_problem = "";
    x->changed->notify();
  }
}

} // namespace eventd::runtime
