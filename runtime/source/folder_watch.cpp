// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/source/folder_watch.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <sys/inotify.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

namespace eventd::runtime {

namespace {

using namespace std::chrono_literals;

/// Changes that come closer together than this are told as one.
constexpr auto change_pause = 10ms;

/// After a folder was listed, it is left alone for this many times as long: so
/// a folder with 10 000 files costs at most 5 % of a core. But not for longer
/// than the second.
constexpr int rest_factor = 20;
constexpr auto rest_max = 1s;

/// When a folder that nobody asks for is watched no longer.
constexpr auto unused_max = 10min;

constexpr uint32_t watched_changes
  = IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVED_FROM | IN_MOVED_TO
    | IN_DELETE | IN_DELETE_SELF | IN_MOVE_SELF | IN_ONLYDIR;

} // namespace

struct folder_watch::state {
  struct folder {
    int watch = -1;
    uint64_t changed = 0; ///< The version of its last change.
    clock::time_point rest_end;
    clock::time_point used;
    std::vector<steady_timer*> waiting;
  };

  explicit state(net::io_context& context) : inotify(context.get_executor()) {
    auto fd = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    if (fd >= 0)
      inotify.assign(fd);
  }

  /// Takes over what the system has told.
  void take(size_t size) {
    std::set<int> changed;
    auto is_all = false;
    for (size_t at = 0; at + sizeof(inotify_event) <= size;) {
      inotify_event event{};
      std::memcpy(&event, bytes.data() + at, sizeof event);
      at += sizeof event + event.len;
      is_all = is_all || (event.mask & IN_Q_OVERFLOW) != 0;
      changed.insert(event.wd);
    }
    ++version;
    for (auto& [path, folder] : folders) {
      if (!is_all && !changed.contains(folder.watch))
        continue;
      folder.changed = version;
      for (auto* timer : folder.waiting)
        timer->cancel();
    }
  }

  void drop(int watch) {
    auto is_used = std::ranges::any_of(
      folders, [&](const auto& x) { return x.second.watch == watch; });
    if (watch >= 0 && !is_used)
      ::inotify_rm_watch(inotify.native_handle(), watch);
  }

  void drop_unused(clock::time_point now) {
    if (now < next_drop)
      return;
    next_drop = now + unused_max / 10;
    for (auto x = folders.begin(); x != folders.end();) {
      if (!x->second.waiting.empty() || now - x->second.used < unused_max) {
        ++x;
        continue;
      }
      auto watch = x->second.watch;
      x = folders.erase(x);
      drop(watch);
    }
  }

  net::posix::basic_stream_descriptor<io_executor> inotify;
  alignas(inotify_event) std::array<char, 64 * 1024> bytes{};
  std::map<std::string, folder> folders; ///< By path.
  uint64_t version = 1;
  size_t n_waiting = 0;
  bool is_reading = false;
  clock::time_point next_drop;
};

folder_watch::folder_watch(net::io_context& context)
  : state_(std::make_shared<state>(context)) {}

int folder_watch::descriptor() const {
  return state_->inotify.native_handle();
}

int folder_watch::add(int descriptor, int folder) {
  // Not by its name, which may stand for another folder by now.
  auto path = "/proc/self/fd/" + std::to_string(folder);
  return ::inotify_add_watch(descriptor, path.c_str(), watched_changes);
}

uint64_t folder_watch::version() const {
  return state_->version;
}

void folder_watch::listed(const std::string& path, int watch,
                          clock::duration took) {
  auto now = clock::now();
  auto& folder = state_->folders[path];
  auto before = std::exchange(folder.watch, watch);
  folder.used = now;
  folder.rest_end
    = now + std::min<clock::duration>(took * rest_factor, rest_max);
  if (before != watch)
    state_->drop(before);
  state_->drop_unused(now);
}

/// Somebody who waits for a change. Also ends well when the coroutine is cut.
class folder_watch::waiter {
public:
  waiter(std::shared_ptr<state> x, const std::string& path)
    : state_(std::move(x)), folder_(state_->folders[path]),
      timer_(state_->inotify.get_executor()) {
    folder_.used = clock::now();
    folder_.waiting.push_back(&timer_);
    ++state_->n_waiting;
  }
  ~waiter() {
    std::erase(folder_.waiting, &timer_);
    boost::system::error_code ignored;
    if (--state_->n_waiting == 0)
      state_->inotify.cancel(ignored);
  }
  waiter(const waiter&) = delete;
  waiter& operator=(const waiter&) = delete;

  state::folder& folder() { return folder_; }
  steady_timer& timer() { return timer_; }

private:
  std::shared_ptr<state> state_;
  state::folder& folder_;
  steady_timer timer_;
};

task<> folder_watch::wait(std::string path, uint64_t seen,
                          clock::duration wait) {
  auto end = clock::now() + wait;
  waiter own{state_, path};
  if (!std::exchange(state_->is_reading, true))
    net::co_spawn(state_->inotify.get_executor(), read(state_), net::detached);
  while (own.folder().changed <= seen && clock::now() < end) {
    own.timer().expires_at(end);
    co_await own.timer().async_wait(no_throw);
  }
  while (clock::now() < own.folder().rest_end) {
    own.timer().expires_at(own.folder().rest_end);
    co_await own.timer().async_wait(no_throw);
  }
}

/// Runs as long as somebody waits, so that a busy folder costs nothing while
/// nobody asks.
task<> folder_watch::read(std::shared_ptr<state> x) {
  while (x->n_waiting > 0 && x->inotify.is_open()) {
    auto [problem, size]
      = co_await x->inotify.async_read_some(net::buffer(x->bytes), no_throw);
    if (problem && problem != net::error::operation_aborted)
      break;
    if (problem)
      continue;
    x->take(size);
    steady_timer pause{x->inotify.get_executor(), change_pause};
    co_await pause.async_wait(no_throw);
  }
  x->is_reading = false;
}

} // namespace eventd::runtime
