// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_reads.hpp"

#include <chrono>
#include <exception>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>

#include "actors/source/file/file_name.hpp"
#include "actors/source/file/file_spec.hpp"
#include "runtime/base/file/file_reader.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// How long the files of a reader stay open after it ends, without and with
/// unread bytes. The second time is longer than the longest pause before a
/// restart.
constexpr std::chrono::seconds idle_linger{2};
constexpr std::chrono::seconds unread_linger{120};

/// How many folders the links of one folder may lead to. In further folders,
/// eventd only polls the targets, and does not look for their rotated files.
constexpr size_t link_folders_max = 1'000;

std::string real_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored).string();
}

/// Adds the files of `beside` that are rotated targets of these links.
void add_rotated(actors::folder_listing& to, actors::folder_listing beside,
                 const link_targets::value_type& links) {
  for (auto& file : beside.files)
    for (const auto& name : actors::names_before_rotation(file.name)) {
      auto link = links.second.find(name);
      if (link == links.second.end() || !file.name.starts_with(name)
          || to.files.size() >= 2 * actors::folder_files_max)
        continue;
      file.path = links.first + '/' + file.name;
      file.link = link->second;
      file.name = file.link + file.name.substr(name.size());
      to.files.push_back(std::move(file));
      break;
    }
}

/// Lists a folder, and watches it and the folders that its links lead to.
result<actors::folder_listing> watch_and_list(const file_rules& rules,
                                              const actors::await_change& what,
                                              int inotify,
                                              std::vector<int>& watches) {
  auto folder = EVENTD_TRY(open_folder(rules, what.path));
  auto is_followed = !what.followed.empty();
  // Watches before it lists, so that no change is missed in between.
  watches.push_back(folder_watch::add(inotify, folder.fd(), !is_followed));
  link_targets links;
  auto made = list(rules, folder, what.path, &links);
  for (const auto& x : links) {
    if (watches.size() > link_folders_max)
      break;
    auto other = open_folder(rules, x.first);
    if (!other)
      continue;
    watches.push_back(folder_watch::add(inotify, other->fd()));
    if (made && is_followed)
      if (auto beside = list(rules, *other, x.first))
        add_rotated(*made, std::move(*beside), x);
  }
  return made;
}

} // namespace

/// Keeps the logs of one reader open, also while the reader waits for its sink.
struct file_reads::follower {
  std::string path;
  std::string pattern;
  std::shared_ptr<file_holder> files;
  uint64_t seen = 0; ///< The version of the last listing.
  folder_watch::clock::time_point listed;
  bool is_awaited = false; ///< The reader itself lists at the next change.
  /// When the reader ended.
  std::optional<folder_watch::clock::time_point> ended;
  std::vector<actors::finished_file> finished; ///< For the next listing.
  bool is_over = false;
  net::cancellation_signal cut;

  void stop() {
    is_over = true;
    cut.emit(net::cancellation_type::terminal);
  }
};

file_reads::file_reads(net::io_context& context,
                       std::vector<std::string> folders,
                       const std::string& data_dir)
  : context_(context), rules_(std::make_shared<const file_rules>(
                         file_rules{std::move(folders), real_path(data_dir)})),
    open_logs_(std::make_shared<open_logs>(open_logs_max())), watch_(context),
    work_(context) {}

task<result<actors::folder_listing>> file_reads::scan(actors::await_change what,
                                                      follower_ptr by) {
  struct listed {
    result<actors::folder_listing> files;
    std::vector<int> watches;
    folder_watch::clock::duration took{};
  };
  auto version = watch_.version();
  auto path = what.path;
  std::shared_ptr<file_holder> holder;
  if (by) {
    by->seen = version;
    by->listed = folder_watch::clock::now();
    holder = by->files;
    what.finished = std::exchange(by->finished, {});
  }
  auto work = [rules = rules_, inotify = watch_.descriptor(), holder,
               what = std::move(what)]() -> listed {
    listed made;
    auto look = [&] {
      auto begin = folder_watch::clock::now();
      auto files = watch_and_list(*rules, what, inotify, made.watches);
      made.took = folder_watch::clock::now() - begin;
      return files;
    };
    made.files = holder ? holder->list(what, look) : look();
    return made;
  };
  EVENTD_CO_ASSIGN(auto made, co_await work_.run(path, std::move(work)));
  watch_.listed(path, std::move(made.watches), made.took);
  if (made.files)
    made.files->version = version;
  co_return std::move(made.files);
}

task<result<actors::folder_listing>>
file_reads::await(actors::await_change what, std::string reader_id) {
  follower_ptr by;
  if (!what.followed.empty()) {
    by = follower_for(reader_id, what.path);
    by->pattern = what.followed;
    // Kept even if the wait is cancelled.
    by->finished = std::move(what.finished);
    by->ended.reset();
    by->is_awaited = true;
  }
  std::chrono::milliseconds wait{what.wait_ms};
  if (what.seen > 0)
    co_await watch_.wait(what.path, what.seen, wait);
  if (by)
    by->is_awaited = false;
  co_return co_await scan(std::move(what), by);
}

file_reads::follower_ptr file_reads::follower_for(const std::string& reader_id,
                                                  const std::string& path) {
  auto& x = followers_[reader_id];
  if (x && x->path == path)
    return x;
  if (x)
    x->stop();
  x = std::make_shared<follower>();
  x->path = path;
  x->files = std::make_shared<file_holder>(rules_, open_logs_);
  // The handler keeps the signal alive for as long as its slot is used.
  net::co_spawn(context_, follow(reader_id, x),
                net::bind_cancellation_slot(
                  x->cut.slot(), [kept = x](const std::exception_ptr&) {}));
  return x;
}

task<> file_reads::follow(std::string reader_id, follower_ptr x) {
  constexpr std::chrono::milliseconds poll{actors::folder_wait_ms};
  for (auto seen = watch_.version(); !x->is_over;) {
    co_await watch_.wait(x->path, seen, poll);
    seen = watch_.version();
    auto now = folder_watch::clock::now();
    if (!x->is_awaited
        && (watch_.changed(x->path) > x->seen || now - x->listed >= poll)) {
      actors::await_change what;
      what.path = x->path;
      what.followed = x->pattern;
      co_await scan(std::move(what), x); // The reader will see any error.
    }
    auto linger = x->files->has_unread() ? unread_linger : idle_linger;
    if (x->ended && now - *x->ended >= linger)
      break;
  }
  if (auto found = followers_.find(reader_id);
      found != followers_.end() && found->second == x)
    followers_.erase(found);
  // Closing a large file that was deleted takes a while.
  auto close_all = [files = x->files] {
    files->close_all();
    return true;
  };
  co_await work_.run(x->path, std::move(close_all));
}

void file_reads::end(const std::string& reader_id) {
  auto found = followers_.find(reader_id);
  if (found == followers_.end())
    return;
  found->second->is_awaited = false;
  if (!found->second->ended)
    found->second->ended = folder_watch::clock::now();
}

void file_reads::close() {
  for (auto& [reader_id, x] : std::exchange(followers_, {}))
    x->stop();
}

task<result<actors::file_piece>> file_reads::read(actors::read_file what,
                                                  std::string reader_id) {
  auto slash = what.path.rfind('/');
  auto folder = what.path.substr(0, slash);
  auto writers
    = what.digest
          && watch_.is_being_written(folder, what.path.substr(slash + 1))
        ? actors::file_writers::some
        : actors::file_writers::unknown;
  std::shared_ptr<file_holder> holder;
  if (auto found = followers_.find(reader_id); found != followers_.end())
    holder = found->second->files;
  auto device = what.device;
  auto inode = what.inode;
  auto reader = std::make_shared<file_reader>(std::move(what), rules_, writers);
  for (;; holder = nullptr) {
    auto step = [reader, holder, device, inode] {
      if (holder)
        reader->use(holder->find(device, inode));
      return reader->step();
    };
    EVENTD_CO_ASSIGN(auto is_done, co_await work_.run(folder, std::move(step)));
    if (is_done)
      co_return reader->take();
  }
}

} // namespace eventd::runtime
