// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/program/instance_probes.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "runtime/net/deadline.hpp"
#include "runtime/net/request_head.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;

namespace {

constexpr int proc_hex = 16;

std::ifstream open_proc_file(pid_t process, const std::string& name) {
  return std::ifstream{"/proc/" + std::to_string(process) + '/' + name};
}

/// Reads a table of proc_net(5), in which the listeners come first.
bool has_listener(std::ifstream& table, uint16_t port) {
  std::string line;
  std::getline(table, line);
  while (std::getline(table, line)) {
    std::string number;
    std::string local;
    std::string remote;
    std::string state;
    std::istringstream{line} >> number >> local >> remote >> state;
    auto colon = local.find(':');
    if (state != "0A" || colon == local.npos)
      return false;
    auto host = local.substr(0, colon);
    auto is_loopback = host.ends_with("0100007F")
                       || host == "00000000000000000000000001000000";
    if (!is_loopback
        && std::strtol(local.c_str() + colon + 1, nullptr, proc_hex) == port)
      return true;
  }
  return false;
}

/// Whether the container listens on the port, and not only on its loopback
/// address. Returns none if eventd cannot see the process.
std::optional<bool> listens_in_container(pid_t process, uint16_t port) {
  auto v4 = open_proc_file(process, "net/tcp");
  if (!v4)
    return std::nullopt;
  auto v6 = open_proc_file(process, "net/tcp6");
  return has_listener(v4, port) || has_listener(v6, port);
}

constexpr auto probe_timeout = 5s;

/// A port forwarder closes a connection within this time if nobody listens
/// behind it.
constexpr auto forwarder_timeout = 500ms;

std::string loopback_address_of(const instance& x) {
  return "127.0.0.1:" + std::to_string(x.host_port);
}

/// As in Kubernetes, each status from 200 to 399 is a success.
task<bool> answers_get(tcp_socket& socket, const instance& x) {
  const auto& path = x.what.probe_path;
  std::string request;
  begin_request(request, "GET", path.starts_with('/') ? path : '/' + path,
                loopback_address_of(x));
  request += "User-Agent: kube-probe/eventd\r\nConnection: close\r\n";
  end_request(request);
  co_await net::async_write(socket, net::buffer(request), no_throw);
  // Reads on to the end, because some servers log a connection that is reset.
  constexpr size_t answer_bytes_max = size_t{10} << 10;
  std::string answer;
  auto buffer = net::dynamic_buffer(answer, answer_bytes_max);
  co_await net::async_read(socket, buffer, no_throw);
  constexpr size_t status_at = sizeof "HTTP/1.1";
  co_return answer.starts_with("HTTP/1.") && answer.size() > status_at
    && (answer[status_at] == '2' || answer[status_at] == '3');
}

enum class probe_outcome : uint8_t { closed, not_ready, ready };

/// @param may_be_forwarder a connection alone proves nothing
task<probe_outcome> probe_port(const instance& x, bool may_be_forwarder) {
  auto executor = co_await net::this_coro::executor;
  tcp_socket socket{executor};
  boost::system::error_code ignored;
  deadline limit{executor, [&] { socket.close(ignored); }};
  limit.set(deadline::clock::now() + probe_timeout);
  tcp::endpoint to{net::ip::address_v4::loopback(), x.host_port};
  auto [refused] = co_await socket.async_connect(to, no_throw);
  // A socket can connect to itself if nobody listens.
  if (refused || socket.local_endpoint(ignored) == to)
    co_return probe_outcome::closed;
  auto is_ready = true;
  if (!x.what.probe_path.empty()) {
    is_ready = co_await answers_get(socket, x);
  } else if (may_be_forwarder) {
    limit.set(deadline::clock::now() + forwarder_timeout);
    char byte = 0;
    auto [problem, n]
      = co_await socket.async_read_some(net::buffer(&byte, 1), no_throw);
    is_ready = n > 0 || problem == net::error::operation_aborted;
  }
  co_return is_ready ? probe_outcome::ready : probe_outcome::not_ready;
}

task<probe_outcome> probe_instance(const instance& x, slow_work& work) {
  std::optional<bool> listens = true;
  if (x.is_container()) {
    auto look = [process = x.container_process, port = x.what.port] {
      return listens_in_container(process, port);
    };
    auto seen = co_await work.run("/proc", look);
    listens = seen ? *seen : std::nullopt;
  }
  if (listens == false)
    co_return probe_outcome::closed;
  co_return co_await probe_port(x, !listens.has_value());
}

} // namespace

uint16_t unused_port(io_executor executor) {
  tcp_socket socket{executor};
  boost::system::error_code problem;
  socket.open(tcp::v4(), problem);
  if (!problem)
    socket.bind({tcp::v4(), 0}, problem);
  return problem ? 0 : socket.local_endpoint(problem).port();
}

task<> await_listening(std::shared_ptr<instance> x, slow_work& work) {
  using duration = wakeup::clock::duration;
  auto begin = wakeup::clock::now();
  auto is_over = [&] { return x->has_exited() || x->is_ending(); };
  while (!is_over()) {
    auto outcome = co_await probe_instance(*x, work);
    if (outcome == probe_outcome::ready && !is_over()) {
      x->news.address = loopback_address_of(*x);
      x->changed->notify();
      co_return;
    }
    // A request disturbs the program more than a refused connection does.
    duration least = outcome != probe_outcome::closed ? 25ms
                     : x->is_container()              ? 5ms
                                                      : 2ms;
    constexpr int share = 40; // So the pauses add 2.5 % to a start.
    auto now = wakeup::clock::now();
    auto pause = std::clamp<duration>((now - begin) / share, least, 2s);
    co_await x->changed->wait_for(is_over, now + pause);
  }
}

bool would_die_of_sigterm(pid_t process) {
  auto status = open_proc_file(process, "status");
  std::string threads;
  for (std::string word; status >> word;) {
    if (word == "Threads:")
      status >> threads;
    if ((word == "SigBlk:" || word == "SigIgn:" || word == "SigCgt:")
        && status >> word
        && (std::strtoull(word.c_str(), nullptr, proc_hex)
            & (1ULL << (SIGTERM - 1)))
             != 0)
      return false;
  }
  // A process that waits in sigwait(3) looks the same. That is what an init
  // process with children does, and a server with threads, but no shell.
  std::string name;
  std::getline(open_proc_file(process, "cmdline"), name, '\0');
  auto children
    = open_proc_file(process, "task/" + std::to_string(process) + "/children");
  std::string child;
  return threads == "1"
         && (name.ends_with("sh") || (children && !(children >> child)));
}

} // namespace eventd::runtime
