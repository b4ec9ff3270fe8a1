// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/folder_watch.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <set>
#include <string_view>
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

/// Changes that come closer together than this are reported as one.
constexpr auto change_pause = 10ms;
/// Opens and closes wake nobody, but must not keep the thread busy either.
constexpr auto use_pause = 1ms;

/// After a listing, a folder rests for this many times as long, but at most for
/// `backoff_max`. So a folder with 10 000 files costs at most 5 % of a core.
constexpr int backoff_factor = 20;
constexpr auto backoff_max = 1s;

/// The watch of a folder ends if nobody asks for it for this long.
constexpr auto unused_max = 10min;

constexpr uint32_t watched_changes
  = IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVED_FROM | IN_MOVED_TO
    | IN_DELETE | IN_DELETE_SELF | IN_MOVE_SELF | IN_ONLYDIR | IN_MASK_ADD;

/// These events are not changes. They show which files are open.
constexpr uint32_t watched_uses = IN_OPEN | IN_CLOSE_NOWRITE;

} // namespace

/// Knows which files of a folder are being written. The kernel merges equal
/// events, so this forgets a file when in doubt.
class open_uploads {
public:
  void take(const inotify_event& event, const std::string& name) {
    if ((event.mask & IN_ISDIR) != 0 || name.empty())
      return;
    upload x;
    if (auto known = files_.extract(name))
      x = known.mapped();
    if ((event.mask & IN_CREATE) != 0) {
      x = {0, true};
    } else if ((event.mask & IN_OPEN) != 0) {
      ++x.opens;
    } else if ((event.mask & IN_MODIFY) != 0) {
      x.is_written = x.opens > 0; // Otherwise, only its time may have been set.
    } else if ((event.mask & IN_CLOSE_NOWRITE) != 0 && x.opens > 1) {
      --x.opens;
    } else if ((event.mask & IN_MOVED_FROM) != 0) {
      moved_ = std::exchange(x, {});
      moved_cookie_ = event.cookie;
    } else if ((event.mask & IN_MOVED_TO) != 0
               && moved_cookie_ == event.cookie) {
      x = moved_;
    } else {
      x = {};
    }
    if ((x.opens > 0 || x.is_written) && files_.size() < uploads_max)
      files_[name] = x;
  }

  bool contains(const std::string& name) const {
    auto found = files_.find(name);
    return found != files_.end() && found->second.opens > 0
           && found->second.is_written;
  }

private:
  static constexpr size_t uploads_max = 10'000;

  struct upload {
    uint32_t opens = 0;
    bool is_written = false;
  };

  std::map<std::string, upload> files_;
  upload moved_; ///< The file of the last rename.
  uint32_t moved_cookie_ = 0;
};

struct folder_watch::state {
  struct folder {
    std::vector<int> watches;
    uint64_t changed = 0; ///< The version of its last change.
    clock::time_point rest_end;
    clock::time_point used;
    std::vector<steady_timer*> waiting;
  };

  struct watch {
    size_t users = 0; ///< How many of `folders` use it.
    open_uploads uploads;
  };

  explicit state(net::io_context& context) : inotify(context.get_executor()) {
    auto fd = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    if (fd >= 0)
      inotify.assign(fd);
  }

  /// Handles the events in `bytes`. Returns true if something has changed.
  bool take(size_t size) {
    std::set<int> changed;
    auto is_all = false;
    for (size_t at = 0; at + sizeof(inotify_event) <= size;) {
      inotify_event event{};
      std::memcpy(&event, bytes.data() + at, sizeof event);
      std::string_view name{bytes.data() + at + sizeof event, event.len};
      at += sizeof event + event.len;
      is_all = is_all || (event.mask & IN_Q_OVERFLOW) != 0;
      if ((event.mask & watched_uses) == 0)
        changed.insert(event.wd);
      if (auto known = watches.find(event.wd); known != watches.end())
        known->second.uploads.take(
          event, std::string{name.substr(0, name.find('\0'))});
    }
    if (changed.empty())
      return false;
    if (is_all) // Some closes were lost.
      for (auto& [number, x] : watches)
        x.uploads = {};
    ++version;
    auto has_changed = [&](int x) { return changed.contains(x); };
    for (auto& [path, folder] : folders)
      if (is_all || std::ranges::any_of(folder.watches, has_changed))
        wake(folder);
    return true;
  }

  void wake(folder& x) const {
    x.changed = version;
    for (auto* timer : x.waiting)
      timer->cancel();
  }

  void drop(const std::vector<int>& numbers) {
    for (auto number : numbers)
      if (--watches[number].users == 0) {
        watches.erase(number);
        if (number >= 0)
          ::inotify_rm_watch(inotify.native_handle(), number);
      }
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
      drop(x->second.watches);
      x = folders.erase(x);
    }
  }

  net::posix::basic_stream_descriptor<io_executor> inotify;
  alignas(inotify_event) std::array<char, 64 * 1024> bytes{};
  std::map<std::string, folder> folders; ///< By path.
  std::map<int, watch> watches;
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

int folder_watch::add(int descriptor, int folder, bool sees_writers) {
  // Uses the descriptor, because the name may belong to another folder by now.
  auto path = "/proc/self/fd/" + std::to_string(folder);
  return ::inotify_add_watch(descriptor, path.c_str(),
                             watched_changes
                               | (sees_writers ? watched_uses : 0));
}

uint64_t folder_watch::version() const {
  return state_->version;
}

uint64_t folder_watch::changed(const std::string& path) const {
  auto found = state_->folders.find(path);
  return found == state_->folders.end() ? 0 : found->second.changed;
}

bool folder_watch::is_being_written(const std::string& path,
                                    const std::string& name) const {
  auto found = state_->folders.find(path);
  return found != state_->folders.end() && !found->second.watches.empty()
         && state_->watches.at(found->second.watches.front())
              .uploads.contains(name);
}

void folder_watch::listed(const std::string& path, std::vector<int> watches,
                          clock::duration took) {
  auto now = clock::now();
  auto& folder = state_->folders[path];
  for (auto number : watches)
    ++state_->watches[number].users;
  // The target of a link may have changed before its folder was watched.
  if (watches.size() > 1 && watches != folder.watches) {
    ++state_->version;
    state_->wake(folder);
  }
  state_->drop(std::exchange(folder.watches, std::move(watches)));
  folder.used = now;
  folder.rest_end
    = now + std::min<clock::duration>(took * backoff_factor, backoff_max);
  state_->drop_unused(now);
}

/// Registers a waiting coroutine, and cleans up even if that is cancelled.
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
    steady_timer pause{x->inotify.get_executor(),
                       x->take(size) ? change_pause : use_pause};
    co_await pause.async_wait(no_throw);
  }
  x->is_reading = false;
}

} // namespace eventd::runtime
