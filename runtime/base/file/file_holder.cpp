// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_holder.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <sys/resource.h>

#include "actors/source/file/file_name.hpp"

namespace eventd::runtime {

namespace {

using actors::file_place;
using actors::folder_entry;

/// A rotated file or a copy may have lines that were not read yet.
bool may_be_log(const folder_entry& x, const std::string& pattern) {
  auto fits = [&](const auto& name) { return actors::matches(pattern, name); };
  return x.is_match || !x.link.empty()
         || std::ranges::any_of(actors::names_before_rotation(x.name), fits);
}

} // namespace

size_t open_logs_max() {
  rlimit limit{1'024, 1'024};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return std::min<rlim_t>(limit.rlim_cur, rlim_t{1} << 20) / 32;
}

file_holder::listing file_holder::list(const actors::await_change& what,
                                       const std::function<listing()>& scan) {
  std::lock_guard lock{mutex_};
  for (const auto& x : what.finished)
    finished_[{x.device, x.inode}] = x;
  // The source was edited. Files that matched only the old pattern are no
  // longer logs.
  if (auto before = std::exchange(pattern_, what.followed); before != pattern_)
    std::erase_if(held_, [&](const auto& x) {
      const auto& name = x.second.entry.name;
      return actors::matches(before, name) && !actors::matches(pattern_, name);
    });
  auto found = scan();
  auto made = found ? std::move(*found) : actors::folder_listing{};
  made.is_partial = !found;
  std::vector<folder_entry*> logs;
  for (auto& x : made.files) {
    auto held = held_.find({x.device, x.inode});
    x.is_match = x.link.empty() && actors::matches(what.followed, x.name);
    if (held != held_.end()) {
      x.is_match = x.is_match || held->second.entry.is_match;
      held->second.entry = x;
    }
    // It was released under a name that did not match, and is a log now.
    if (const auto* state = finished(x);
        state && state->is_released && x.is_match)
      finished_.erase({x.device, x.inode});
    if (held != held_.end() || may_be_log(x, what.followed))
      logs.push_back(&x);
  }
  std::ranges::sort(logs, {}, [](const folder_entry* x) {
    return std::tuple{!x->is_match, -x->changed_ms};
  });
  close_finished(logs);
  made.not_open = open_new(logs, what.path);
  add_departed(made);
  has_unread_ = std::ranges::any_of(
    held_, [&](const auto& x) { return !finished(x.second.entry); });
  if (!found && !has_unread_)
    return found.error();
  std::ranges::stable_sort(made.files, {}, &folder_entry::name);
  return made;
}

/// Returns the reader's report that it has finished the file, or null if there
/// is more to read.
const actors::finished_file*
file_holder::finished(const folder_entry& x) const {
  auto found = finished_.find({x.device, x.inode});
  if (found == finished_.end() || found->second.size != x.size
      || found->second.changed_ms != x.changed_ms)
    return nullptr;
  return &found->second;
}

/// Whether less than this many quarters of both limits are used.
bool file_holder::has_room(size_t quarters) const {
  return all_->count * 4 < all_->max * quarters
         && held_.size() * 8 < all_->max * quarters;
}

/// Closes finished logs to make room, the least recently written first.
void file_holder::close_finished(const std::vector<folder_entry*>& logs) {
  for (auto x = logs.rbegin(); x != logs.rend(); ++x)
    if (const auto* state = finished(**x))
      if (state->is_released || !has_room(3))
        held_.erase({(*x)->device, (*x)->inode});
}

/// Returns how many logs with unread bytes could not be opened for lack of
/// room.
size_t file_holder::open_new(const std::vector<folder_entry*>& logs,
                             const std::string& path) {
  size_t not_open = 0;
  for (auto is_read : {false, true})
    for (const auto* x : logs) {
      const auto* state = finished(*x);
      if ((state != nullptr) != is_read || (state && state->is_released)
          || held_.contains({x->device, x->inode}))
        continue;
      if (has_room(is_read ? 2 : 4))
        open(*x, path);
      else if (!is_read && x->is_match)
        ++not_open;
    }
  return not_open;
}

/// If this fails, the reader learns why when it reads the file by its name.
void file_holder::open(const folder_entry& x, const std::string& path) {
  auto file
    = open_regular(*rules_, x.path.empty() ? path + '/' + x.name : x.path);
  auto facts = file ? entry_of(*file) : file.error();
  if (!facts || facts->device != x.device || facts->inode != x.inode)
    return;
  struct counted_file {
    counted_file(open_file given, std::shared_ptr<open_logs> logs)
      : file(std::move(given)), all(std::move(logs)) {
      ++all->count;
    }
    ~counted_file() { --all->count; }

    open_file file;
    std::shared_ptr<open_logs> all;
  };
  auto made = std::make_shared<counted_file>(std::move(*file), all_);
  held_[{x.device, x.inode}] = {{made, &made->file}, x};
}

/// Adds the open files that are not in the listing, and closes those of them
/// that are released.
void file_holder::add_departed(actors::folder_listing& found) {
  std::set<file_id> known;
  for (const auto& x : found.files)
    known.emplace(x.device, x.inode);
  for (auto x = held_.begin(); x != held_.end();) {
    auto& [file, entry] = x->second;
    if (known.contains(x->first)) {
      ++x;
      continue;
    }
    // Before the size, so that no last write is missed.
    entry.writers = writers_of(*file);
    auto facts = entry_of(*file);
    if (facts) {
      entry.size = facts->size;
      entry.changed_ms = facts->changed_ms;
      entry.place = facts->place == file_place::deleted ? file_place::deleted
                                                        : file_place::moved;
    }
    const auto* state = finished(entry);
    if (!facts || (state && state->is_released)) {
      x = held_.erase(x);
      continue;
    }
    known.insert(x->first);
    found.files.push_back(entry);
    ++x;
  }
  std::erase_if(finished_,
                [&](const auto& x) { return !known.contains(x.first); });
}

std::shared_ptr<const open_file> file_holder::find(uint64_t device,
                                                   uint64_t inode) {
  std::lock_guard lock{mutex_};
  auto found = held_.find({device, inode});
  return found == held_.end() ? nullptr : found->second.file;
}

void file_holder::close_all() {
  std::lock_guard lock{mutex_};
  held_.clear();
}

} // namespace eventd::runtime
