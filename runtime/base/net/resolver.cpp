// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/resolver.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <thread>
#include <utility>

#include <ares.h>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/address_v4.hpp>
#include <boost/asio/ip/address_v6.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "runtime/base/net/deadline.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/base/threads/thread_setup.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

namespace {

/// The first try of each name server is short, so that a lost packet costs
/// little. The second try takes twice as long.
constexpr int first_try_ms = 1'500;
constexpr int tries = 2;

/// A change of /etc/resolv.conf takes effect within this time.
constexpr std::chrono::seconds settings_age_max{10};

resolver::addresses addresses_of(const ares_addrinfo* found) {
  resolver::addresses out;
  for (auto* x = found ? found->nodes : nullptr; x; x = x->ai_next) {
    if (x->ai_family == AF_INET) {
      sockaddr_in at{};
      std::memcpy(&at, x->ai_addr, sizeof at);
      out.emplace_back(net::ip::address_v4{ntohl(at.sin_addr.s_addr)});
    } else if (x->ai_family == AF_INET6) {
      sockaddr_in6 at{};
      std::memcpy(&at, x->ai_addr, sizeof at);
      net::ip::address_v6::bytes_type bytes;
      std::memcpy(bytes.data(), &at.sin6_addr, bytes.size());
      out.emplace_back(net::ip::address_v6{bytes, at.sin6_scope_id});
    }
  }
  return out;
}

/// Returns the context on which c-ares runs. It is never destroyed, because its
/// thread may hang in a file.
net::io_context& names_context() {
  static auto* const context = [] {
    auto* made = new net::io_context{1};
    std::thread{[made] {
      set_up_thread("eventd.names");
      auto work = net::make_work_guard(*made);
      made->run();
    }}.detach();
    return made;
  }();
  return *context;
}

} // namespace

/// One name, and all who wait for it.
struct resolver::lookup {
  std::vector<std::shared_ptr<steady_timer>> waiters;
  result<addresses> found = failure{ec::timeout, "still looked up"};
  bool done = false;
};

/// A channel of c-ares. That library opens and closes its sockets itself, and
/// tells us which to watch. It reads the system's files when the channel is
/// made.
class resolver::session {
public:
  using answer = std::function<void(result<addresses>)>;

  session(net::io_context& context, const std::string& servers)
    : context_(context),
      late_(context.get_executor(), [this] { process(none, none); }) {
    ares_options options{};
    options.timeout = first_try_ms;
    options.tries = tries;
    options.sock_state_cb
      = [](void* self, ares_socket_t fd, int reads, int writes) {
          static_cast<session*>(self)->watch(fd, {reads != 0, writes != 0});
        };
    options.sock_state_cb_data = this;
    auto status = ares_init_options(&ares_, &options,
                                    ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES
                                      | ARES_OPT_SOCK_STATE_CB);
    if (status == ARES_SUCCESS && !servers.empty())
      status = ares_set_servers_ports_csv(ares_, servers.c_str());
    if (status != ARES_SUCCESS)
      broken_ = ares_strerror(status);
  }
  /// Ends the open lookups, and calls their callbacks before it returns.
  ~session() {
    if (ares_)
      ares_destroy(ares_);
  }
  session(const session&) = delete;
  session& operator=(const session&) = delete;

  bool is_fresh() const {
    return broken_.empty() && clock::now() < made_ + settings_age_max;
  }
  bool is_idle() const { return questions_ == 0; }

  /// Calls `then` once, perhaps before it returns.
  void ask(const std::string& host, answer then) {
    if (!broken_.empty())
      return then(failure{ec::unreachable, broken_});
    ++questions_;
    ares_addrinfo_hints hints{};
    hints.ai_family = AF_UNSPEC;
    hints.ai_socktype = SOCK_STREAM;
    ares_getaddrinfo(ares_, host.c_str(), nullptr, &hints, on_answer,
                     new question{this, std::move(then)});
    set_timer();
  }

private:
  enum way : size_t { reading, writing };
  static constexpr ares_socket_t none = ARES_SOCKET_BAD;

  struct question {
    session* asked;
    answer then;
  };
  struct watched {
    explicit watched(io_executor executor) : socket(executor) {}

    net::posix::basic_stream_descriptor<io_executor> socket;
    std::array<bool, 2> wanted{}; ///< By `way`.
    std::array<bool, 2> waits{};
  };

  static void on_answer(void* given, int status, int, ares_addrinfo* found) {
    std::unique_ptr<question> x{static_cast<question*>(given)};
    --x->asked->questions_;
    auto all = addresses_of(found);
    if (found)
      ares_freeaddrinfo(found);
    if (status == ARES_SUCCESS && all.empty())
      status = ARES_ENODATA;
    if (status == ARES_SUCCESS)
      x->then(std::move(all));
    else
      x->then(failure{ec::unreachable, ares_strerror(status)});
  }

  void watch(ares_socket_t fd, std::array<bool, 2> wanted) {
    auto& x = sockets_[fd];
    if (wanted == std::array{false, false}) {
      // c-ares closes it next.
      if (x)
        x->socket.release();
      sockets_.erase(fd);
      return;
    }
    if (!x) {
      x = std::make_shared<watched>(context_.get_executor());
      boost::system::error_code failed;
      x->socket.assign(fd, failed);
      if (failed) { // The lookup ends by its timeouts.
        sockets_.erase(fd);
        return;
      }
    }
    x->wanted = wanted;
    auto watched = x;
    wait(watched, reading);
    wait(watched, writing);
  }

  void wait(const std::shared_ptr<watched>& x, way what) {
    if (!x->wanted[what] || std::exchange(x->waits[what], true))
      return;
    x->socket.async_wait(
      what == reading ? net::posix::descriptor_base::wait_read
                      : net::posix::descriptor_base::wait_write,
      [this, x, what](boost::system::error_code failed) {
        x->waits[what] = false;
        // c-ares may have taken the socket back, and this session may be gone.
        if (failed || !x->socket.is_open())
          return;
        auto fd = x->socket.native_handle();
        process(what == reading ? fd : none, what == writing ? fd : none);
        if (x->socket.is_open())
          wait(x, what);
      });
  }

  void process(ares_socket_t readable, ares_socket_t writable) {
    ares_process_fd(ares_, readable, writable);
    set_timer();
  }

  void set_timer() {
    timeval in{};
    if (ares_timeout(ares_, nullptr, &in) == nullptr)
      return late_.clear();
    late_.set(clock::now() + std::chrono::seconds{in.tv_sec}
              + std::chrono::microseconds{in.tv_usec});
  }

  net::io_context& context_;
  deadline late_; ///< The next try of c-ares.
  ares_channel ares_ = nullptr;
  std::string broken_; ///< Why it cannot be used.
  const clock::time_point made_ = clock::now();
  size_t questions_ = 0; ///< Open questions.
  std::unordered_map<ares_socket_t, std::shared_ptr<watched>> sockets_;
};

/// Threads: that of `names_context`.
struct resolver::session_list {
  session& fresh(const std::string& servers) {
    std::erase_if(
      all, [](const auto& old) { return !old->is_fresh() && old->is_idle(); });
    if (all.empty() || !all.back()->is_fresh())
      all.push_back(std::make_unique<session>(names_context(), servers));
    return *all.back();
  }

  /// The newest is last. Older ones stay until their lookups have ended.
  std::vector<std::unique_ptr<session>> all;
};

resolver::resolver(net::io_context& context, std::string servers)
  : context_(context), servers_(std::move(servers)) {}

resolver::~resolver() {
  close();
}

void resolver::close() {
  closed_ = true;
  while (!lookups_.empty())
    finish(lookups_.begin()->first,
           failure{ec::unreachable, "the resolver is closed"});
  if (sessions_)
    net::post(names_context(), [x = std::move(sessions_)] { x->all.clear(); });
}

void resolver::finish(const std::string& host, result<addresses> found) {
  auto x = std::move(lookups_.extract(host).mapped());
  x->done = true;
  x->found = std::move(found);
  for (const auto& waiter : x->waiters)
    waiter->cancel();
}

std::shared_ptr<resolver::lookup> resolver::start(const std::string& host) {
  auto& x = lookups_[host];
  if (x)
    return x;
  x = std::make_shared<lookup>();
  if (!sessions_)
    sessions_ = std::make_shared<session_list>();
  auto then = [this, host, post = poster_to(context_),
               weak = std::weak_ptr{x}](const result<addresses>& found) {
    post([this, host, weak, found] {
      // The resolver lives as long as one of its lookups is open.
      if (auto open = weak.lock(); open && !open->done)
        finish(host, found);
    });
  };
  net::post(names_context(), [all = sessions_, servers = servers_, host, then] {
    all->fresh(servers).ask(host, then);
  });
  return x;
}

task<result<resolver::addresses>> resolver::find(std::string host,
                                                 clock::time_point until) {
  boost::system::error_code is_name;
  auto address = net::ip::make_address(host, is_name);
  addresses known;
  if (!is_name) {
    known.push_back(address);
  } else if (ascii::iequals(host, "localhost")) {
    known.emplace_back(net::ip::address_v4::loopback());
    known.emplace_back(net::ip::address_v6::loopback());
  }
  if (!known.empty())
    co_return known;
  if (closed_)
    co_return failure{ec::unreachable, "the resolver is closed"};
  if (lookups_.size() >= lookups_max && !lookups_.contains(host))
    co_return failure{ec::overloaded, "too many names are being looked up"};
  auto x = start(host);
  if (!x->done) {
    auto end = std::min(until, clock::now() + lookup_timeout);
    auto waiter = std::make_shared<steady_timer>(context_.get_executor(), end);
    x->waiters.push_back(waiter);
    co_await waiter->async_wait(no_throw);
    std::erase(x->waiters, waiter);
  }
  if (!x->done)
    co_return failure{ec::timeout, "DNS lookup of " + host + " timed out"};
  if (!x->found)
    co_return failure{x->found.error().code,
                      "DNS lookup of " + host
                        + " failed: " + x->found.error().detail};
  co_return x->found;
}

} // namespace eventd::runtime
