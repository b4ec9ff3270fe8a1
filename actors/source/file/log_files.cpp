// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_files.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <set>
#include <tuple>

#include "actors/source/file/file_name.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The name of a long mark is this prefix and the key of its log. No file has
/// such a name. It sorts after the names of files, which the status shows. A
/// node of protocol version 3 removes these marks, and continues from the short
/// ones.
constexpr std::string_view long_mark_prefix = "~/";

std::string long_mark_name(const log_file& x) {
  return std::string{long_mark_prefix} + std::to_string(x.key);
}

/// A file system gives the inode of a deleted file to the next new one.
bool is_same_file(const folder_entry& known, const folder_entry& file) {
  return known.inode == file.inode
         && (known.device == 0 || known.device == file.device)
         && (known.born_ms == 0 || file.born_ms == 0
             || known.born_ms == file.born_ms);
}

/// Returns a warning if lines of a lost log may be missing, or an empty text.
std::string loss_of(const log_file& x) {
  if (!x.is_wanted || x.is_copied)
    return {};
  auto name = "'" + shown_name(x.file.name) + "'";
  auto offset = std::to_string(x.at.offset);
  if (x.has_half && x.looked == x.version)
    return name + " ended in the middle of a line, which was not sent";
  if (x.is_released || (x.at.offset == 0 && x.looked == x.version))
    return {};
  return name + " was emptied or removed after " + offset
         + " bytes had been read, and there is no copy to continue with: any "
           "later lines were not sent";
}

} // namespace

log_files::log_files(std::shared_ptr<const file_spec> spec,
                     const source_marks& marks)
  : spec_(std::move(spec)) {
  auto has_long_marks = std::ranges::any_of(
    marks, [](const auto& x) { return x.first.starts_with(long_mark_prefix); });
  for (const auto& [name, mark] : marks) {
    auto record = stored_log_of(mark);
    auto key = name.starts_with(long_mark_prefix)
                 ? parse_number(name.substr(long_mark_prefix.size()))
                 : std::nullopt;
    auto is_excluded = record && record->has_fitting_name
                       && !matches(spec_->pattern, record->file.name);
    if (!record || is_excluded || (has_long_marks && !key)) {
      marks_.try_emplace(name); // Removes it, unless a log has noted it.
      continue;
    }
    log_file made;
    static_cast<stored_log&>(made) = std::move(*record);
    made.key = key.value_or(0);
    made.is_wanted = true;
    made.found_in = made.left_in = 1;
    if (!key)
      made.file.name = from_url_part(name);
    // If the file still has this version, there is nothing to read.
    if (made.at.has_sums)
      made.looked = file_version{made.at.offset, made.file.changed_ms};
    made.is_done = true;
    has_lost_ = has_lost_ || made.is_lost;
    note(add(std::move(made)));
  }
  std::erase_if(marks_, [&](const auto& x) {
    auto stored = marks.find(x.first);
    return stored != marks.end() && stored->second == x.second;
  });
  index();
}

log_file& log_files::add(log_file x) {
  auto key = x.key = x.key == 0 ? next_key_ : x.key;
  next_key_ = std::max(next_key_, key + 1);
  return files_.insert_or_assign(key, std::move(x)).first->second;
}

void log_files::update(const folder_listing& listing, int64_t now_ms) {
  ++listings_;
  needs_listing_ = false;
  is_partial_ = listing.is_partial;
  std::multimap<uint64_t, log_file*> missing; // By inode.
  for (auto& [key, x] : files_)
    if (!x.is_lost)
      missing.emplace(x.file.inode, &x);
  // A file can have several names. A log keeps the one that it has, and any
  // other file gets one that fits the pattern.
  std::set<std::pair<uint64_t, uint64_t>> placed;
  auto find = [&](const folder_entry& file, bool by_name) {
    auto [x, end] = missing.equal_range(file.inode);
    for (; x != end; ++x)
      if (is_same_file(x->second->file, file)
          && (!by_name
              || (x->second->is_wanted && x->second->file.name == file.name))) {
        placed.emplace(file.device, file.inode);
        place(*x->second, file, now_ms);
        missing.erase(x);
        return true;
      }
    return false;
  };
  std::vector<const folder_entry*> left;
  for (const auto& file : listing.files)
    if (placed.contains({file.device, file.inode}) || !find(file, true))
      left.push_back(&file);
  std::stable_partition(left.begin(), left.end(),
                        std::mem_fn(&folder_entry::is_match));
  for (const auto* file : left)
    if (placed.emplace(file->device, file->inode).second && !find(*file, false))
      add(*file, now_ms);
  for (auto [inode, x] : missing)
    if (!is_partial_ && !listing.refused.contains(x->file.name))
      lose(*x);
  index();
  for (auto& [key, x] : files_)
    if (!x.is_wanted && x.looked != x.version && originals_of(x).empty()) {
      x.looked = x.version;
      x.is_done = true;
    }
}

void log_files::add(const folder_entry& file, int64_t now_ms) {
  log_file made;
  made.file = file;
  made.is_wanted = file.is_match || is_missed_rotation(file);
  made.version = {file.size, file.changed_ms};
  made.found_ms = made.grown_ms = now_ms;
  made.found_in = made.left_in = listings_;
  made.is_older = !made.is_listed() || !originals_of(made).empty();
  if (listings_ == 1 && is_missed_archive(file))
    losses_.push_back("'" + shown_name(file.name)
                      + "' was written and compressed while eventd was not "
                        "watching: its lines were not sent");
  note(add(std::move(made)));
}

/// True if a log was rotated twice between two listings, so that this file has
/// lines which the reader has never seen.
bool log_files::is_missed_rotation(const folder_entry& file) const {
  for (const auto& name : names_before_rotation(file.name))
    for (auto [x, end] = by_name_.equal_range(name); x != end; ++x) {
      auto since_ms = x->second.changed_ms;
      // In the first listing, the files that were ignored before are new, too.
      if (is_numbered(file.name, name) && since_ms > 0
          && file.changed_ms >= since_ms
          && (listings_ > 1 || file.born_ms > since_ms))
        return true;
    }
  return false;
}

/// True if a log that was empty has been filled, rotated and compressed since.
/// The log itself does not show that, because nothing of it was read.
bool log_files::is_missed_archive(const folder_entry& file) const {
  auto plain = without_compression(file.name);
  if (plain == file.name)
    return false;
  for (const auto& name : names_before_rotation(plain))
    for (auto [x, end] = by_name_.equal_range(name); x != end; ++x)
      if (auto since_ms = x->second.changed_ms;
          is_numbered(plain, name) && since_ms > 0 && file.changed_ms > since_ms
          && files_.at(x->second.key).at.offset == 0)
        return true;
  return false;
}

void log_files::place(log_file& x, const folder_entry& file, int64_t now_ms) {
  auto is_moved = x.file.name != file.name || x.file.place != file.place;
  auto is_new = x.file.born_ms != file.born_ms;
  if (x.is_listed() && file.place != file_place::listed)
    x.left_in = listings_;
  // rsync writes under another name, and renames the file.
  if (x.file.name != file.name)
    x.found_in = listings_;
  x.file = file;
  x.is_released = false;
  if (file_version now{file.size, file.changed_ms}; now != x.version) {
    x.version = now;
    x.grown_ms = now_ms;
  }
  if (x.found_ms == 0)
    x.found_ms = now_ms;
  if (is_moved) {
    x.is_older = true;
    x.retry_ms = 0;
  }
  if (file.is_match && !std::exchange(x.is_wanted, true)) {
    x.is_older = false;
    x.looked.reset();
    is_new = true;
  }
  if (is_moved || is_new)
    note(x);
}

void log_files::lose(log_file& x) {
  if (x.is_listed())
    x.left_in = listings_;
  x.is_lost = has_lost_ = true;
  note(x);
}

void log_files::index() {
  by_name_.clear();
  for (const auto& [key, x] : files_)
    if (x.is_wanted)
      by_name_.emplace(x.file.name, named_log{key, x.file.changed_ms});
}

std::vector<log_file*> log_files::originals_of(const log_file& x) {
  std::vector<log_file*> made;
  auto names = names_before_rotation(x.file.name);
  names.push_back(x.file.name);
  for (const auto& name : names)
    for (auto [at, end] = by_name_.equal_range(name); at != end; ++at) {
      auto found = files_.find(at->second.key);
      if (found == files_.end() || found->second.at.offset == 0)
        continue;
      auto& log = found->second;
      auto is_replaced = (log.is_lost || log.file.place == file_place::deleted)
                         && log.left_in == x.found_in
                         && !is_same_file(log.file, x.file);
      if (name != x.file.name || is_replaced)
        made.push_back(&log);
    }
  return made;
}

void log_files::start_over(log_file& x, int64_t now_ms) {
  log_file made;
  made.file = x.file;
  made.past = x.at.stamp;
  made.at.mark = x.at.mark;
  made.is_wanted = x.file.is_match || is_missed_rotation(x.file);
  made.version = x.version;
  made.found_ms = made.grown_ms = now_ms;
  lose(x);
  note(add(std::move(made)));
  // Its copy may wait for this, or may be newer than the last listing.
  for (auto& [key, other] : files_) {
    if (other.at.offset == 0)
      other.retry_ms = 0;
    if (!other.is_wanted)
      other.looked.reset();
  }
  needs_listing_ = true;
}

bool log_files::is_due(const log_file& x, int64_t now_ms) const {
  return !x.is_lost && now_ms >= x.retry_ms
         && (x.looked != x.version || (!x.is_done && is_settled(x, now_ms)));
}

log_file* log_files::next(int64_t now_ms) {
  auto age = [](const log_file& x) {
    return std::tuple{x.version.second, !x.is_older, x.file.born_ms};
  };
  log_file* first = nullptr;
  for (auto& [key, x] : files_)
    if (is_due(x, now_ms) && (!first || age(x) < age(*first)))
      first = &x;
  return first;
}

/// Returns when HOST may close a log that was read to its end.
int64_t log_files::release_ms(const log_file& x) const {
  if (x.is_listed() || is_partial_ || x.file.writers == file_writers::some)
    return std::numeric_limits<int64_t>::max();
  auto quiet_ms = x.file.writers == file_writers::none ? 0 : departed_quiet_ms;
  return x.grown_ms + std::max(quiet_ms, spec_->settle_ms);
}

int64_t log_files::next_ms(int64_t now_ms) const {
  auto next = now_ms + folder_wait_ms;
  for (const auto& [key, x] : files_) {
    if (x.is_lost)
      continue;
    if (now_ms < x.retry_ms)
      next = std::min(next, x.retry_ms);
    else if (!x.is_done)
      next = std::min(next, x.grown_ms + spec_->settle_ms);
    else
      next = std::min(next, release_ms(x));
  }
  return next;
}

std::vector<finished_file> log_files::finished(int64_t now_ms) {
  std::vector<finished_file> made;
  for (auto& [key, x] : files_) {
    if (x.is_lost || x.looked != x.version || !x.is_done)
      continue;
    x.is_released = !x.is_wanted || release_ms(x) <= now_ms;
    made.push_back({x.file.device, x.file.inode, x.version.first,
                    x.version.second, x.is_released});
  }
  return made;
}

std::vector<std::string> log_files::forget_lost(int64_t now_ms) {
  auto may_be_copy = [&](const auto& x) {
    const auto& file = x.second;
    return !file.is_lost && file.at.offset == 0 && file.looked != file.version
           && (now_ms >= file.retry_ms
               || now_ms - file.found_ms < copy_wait_ms_max);
  };
  auto losses = std::exchange(losses_, {});
  if (!has_lost_ || needs_listing_ || std::ranges::any_of(files_, may_be_copy))
    return losses;
  has_lost_ = false;
  std::erase_if(files_, [&](const auto& row) {
    const auto& x = row.second;
    if (!x.is_lost)
      return false;
    if (x.is_wanted)
      marks_[long_mark_name(x)] = "";
    if (auto loss = loss_of(x); !loss.empty())
      losses.push_back(std::move(loss));
    return true;
  });
  return losses;
}

void log_files::note(log_file& x) {
  if (!x.is_wanted)
    return;
  x.has_fitting_name = matches(spec_->pattern, x.file.name);
  marks_[long_mark_name(x)] = long_mark_of(x);
  hide(x);
  if (!x.is_listed() || x.at.offset == 0)
    return;
  x.shown = to_url_part(x.file.name);
  shown_[x.shown] = x.key;
  marks_[x.shown] = short_mark_of(x);
}

/// Removes its short mark, unless another log has that name by now.
void log_files::hide(log_file& x) {
  auto found = shown_.find(std::exchange(x.shown, {}));
  if (found == shown_.end() || found->second != x.key)
    return;
  marks_[found->first] = "";
  shown_.erase(found);
}

} // namespace eventd::actors
