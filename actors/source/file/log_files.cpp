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

std::string long_mark_name(const log_file& log) {
  return std::string{long_mark_prefix} + std::to_string(log.key);
}

/// A file system gives the inode of a deleted file to the next new one.
bool is_same_file(const folder_entry& known, const folder_entry& file) {
  return known.inode == file.inode
         && (known.device == 0 || known.device == file.device)
         && (known.born_ms == 0 || file.born_ms == 0
             || known.born_ms == file.born_ms);
}

/// Returns a warning if lines of a lost log may be missing, or an empty text.
std::string loss_of(const log_file& log) {
  if (!log.is_wanted || log.is_copied)
    return {};
  auto name = "'" + shown_name(log.file.name) + "'";
  auto offset = std::to_string(log.at.offset);
  if (log.has_half && log.looked == log.version)
    return name + " ended in the middle of a line, which was not sent";
  if (log.is_released || (log.at.offset == 0 && log.looked == log.version))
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
    log_file log;
    static_cast<stored_log&>(log) = std::move(*record);
    log.key = key.value_or(0);
    log.is_wanted = true;
    log.found_in = log.left_in = 1;
    if (!key)
      log.file.name = from_url_part(name);
    // If the file still has this version, there is nothing to read.
    if (log.at.has_sums)
      log.looked = file_version{log.at.offset, log.file.changed_ms};
    log.is_done = true;
    has_lost_ = has_lost_ || log.is_lost;
    note(add(std::move(log)));
  }
  std::erase_if(marks_, [&](const auto& x) {
    auto stored = marks.find(x.first);
    return stored != marks.end() && stored->second == x.second;
  });
  index();
}

log_file& log_files::add(log_file log) {
  auto key = log.key = log.key == 0 ? next_key_ : log.key;
  next_key_ = std::max(next_key_, key + 1);
  return files_.insert_or_assign(key, std::move(log)).first->second;
}

void log_files::update(const folder_listing& listing, int64_t now_ms) {
  ++listings_;
  needs_listing_ = false;
  is_partial_ = listing.is_partial;
  std::multimap<uint64_t, log_file*> missing; // By inode.
  for (auto& [key, log] : files_)
    if (!log.is_lost)
      missing.emplace(log.file.inode, &log);
  // A file can have several names. A log keeps its current name. For any other
  // file, a name that matches the pattern wins.
  std::set<std::pair<uint64_t, uint64_t>> placed;
  auto find = [&](const folder_entry& file, bool by_name) {
    auto [it, end] = missing.equal_range(file.inode);
    for (; it != end; ++it)
      if (is_same_file(it->second->file, file)
          && (!by_name
              || (it->second->is_wanted
                  && it->second->file.name == file.name))) {
        placed.emplace(file.device, file.inode);
        place(*it->second, file, now_ms);
        missing.erase(it);
        return true;
      }
    return false;
  };
  std::vector<const folder_entry*> left;
  for (const auto& file : listing.files)
    if (placed.contains({file.device, file.inode})
        || !find(file, /*by_name=*/true))
      left.push_back(&file);
  std::stable_partition(left.begin(), left.end(),
                        std::mem_fn(&folder_entry::is_match));
  for (const auto* file : left)
    if (placed.emplace(file->device, file->inode).second
        && !find(*file, /*by_name=*/false))
      add(*file, now_ms);
  for (auto [inode, log] : missing)
    if (!is_partial_ && !listing.refused.contains(log->file.name))
      lose(*log);
  index();
  for (auto& [key, log] : files_)
    if (!log.is_wanted && log.looked != log.version
        && originals_of(log).empty()) {
      log.looked = log.version;
      log.is_done = true;
    }
}

void log_files::add(const folder_entry& file, int64_t now_ms) {
  log_file log;
  log.file = file;
  log.is_wanted = file.is_match || is_missed_rotation(file);
  log.version = {file.size, file.changed_ms};
  log.found_ms = log.grown_ms = now_ms;
  log.found_in = log.left_in = listings_;
  log.is_older = !log.is_listed() || !originals_of(log).empty();
  if (listings_ == 1 && is_missed_archive(file))
    losses_.push_back("'" + shown_name(file.name)
                      + "' was written and compressed while eventd was not "
                        "watching: its lines were not sent");
  note(add(std::move(log)));
}

/// True if a log was rotated twice between two listings, so that this file has
/// lines which the reader has never seen.
bool log_files::is_missed_rotation(const folder_entry& file) const {
  for (const auto& name : names_before_rotation(file.name))
    for (auto [it, end] = by_name_.equal_range(name); it != end; ++it) {
      auto since_ms = it->second.changed_ms;
      // In the first listing, the files that were ignored before are new, too.
      if (is_numbered(file.name, name) && since_ms > 0
          && file.changed_ms >= since_ms
          && (listings_ > 1 || file.born_ms > since_ms))
        return true;
    }
  return false;
}

/// True if a log that was empty has been filled, rotated and compressed since.
/// The log itself does not show that, because none of it was read.
bool log_files::is_missed_archive(const folder_entry& file) const {
  auto plain = without_compression(file.name);
  if (plain == file.name)
    return false;
  for (const auto& name : names_before_rotation(plain))
    for (auto [it, end] = by_name_.equal_range(name); it != end; ++it)
      if (auto since_ms = it->second.changed_ms;
          is_numbered(plain, name) && since_ms > 0 && file.changed_ms > since_ms
          && files_.at(it->second.key).at.offset == 0)
        return true;
  return false;
}

void log_files::place(log_file& log, const folder_entry& file, int64_t now_ms) {
  auto is_moved = log.file.name != file.name || log.file.place != file.place;
  auto is_new = log.file.born_ms != file.born_ms;
  if (log.is_listed() && file.place != file_place::listed)
    log.left_in = listings_;
  // rsync writes under another name, and renames the file.
  if (log.file.name != file.name)
    log.found_in = listings_;
  log.file = file;
  log.is_released = false;
  if (file_version now{file.size, file.changed_ms}; now != log.version) {
    log.version = now;
    log.grown_ms = now_ms;
  }
  if (log.found_ms == 0)
    log.found_ms = now_ms;
  if (is_moved) {
    log.is_older = true;
    log.retry_ms = 0;
  }
  if (file.is_match && !std::exchange(log.is_wanted, true)) {
    log.is_older = false;
    log.looked.reset();
    is_new = true;
  }
  if (is_moved || is_new)
    note(log);
}

void log_files::lose(log_file& log) {
  if (log.is_listed())
    log.left_in = listings_;
  log.is_lost = has_lost_ = true;
  note(log);
}

void log_files::index() {
  by_name_.clear();
  for (const auto& [key, log] : files_)
    if (log.is_wanted)
      by_name_.emplace(log.file.name, named_log{key, log.file.changed_ms});
}

std::vector<log_file*> log_files::originals_of(const log_file& candidate) {
  std::vector<log_file*> originals;
  auto names = names_before_rotation(candidate.file.name);
  names.push_back(candidate.file.name);
  for (const auto& name : names)
    for (auto [at, end] = by_name_.equal_range(name); at != end; ++at) {
      auto found = files_.find(at->second.key);
      if (found == files_.end() || found->second.at.offset == 0)
        continue;
      auto& log = found->second;
      auto is_replaced = (log.is_lost || log.file.place == file_place::deleted)
                         && log.left_in == candidate.found_in
                         && !is_same_file(log.file, candidate.file);
      if (name != candidate.file.name || is_replaced)
        originals.push_back(&log);
    }
  return originals;
}

void log_files::start_over(log_file& log, int64_t now_ms) {
  log_file fresh;
  fresh.file = log.file;
  fresh.past = log.at.stamp;
  fresh.at.mark = log.at.mark;
  fresh.is_wanted = log.file.is_match || is_missed_rotation(log.file);
  fresh.version = log.version;
  fresh.found_ms = fresh.grown_ms = now_ms;
  lose(log);
  note(add(std::move(fresh)));
  // The old log's copy may be waiting, or may be newer than the last listing.
  for (auto& [key, other] : files_) {
    if (other.at.offset == 0)
      other.retry_ms = 0;
    if (!other.is_wanted)
      other.looked.reset();
  }
  needs_listing_ = true;
}

bool log_files::is_due(const log_file& log, int64_t now_ms) const {
  return !log.is_lost && now_ms >= log.retry_ms
         && (log.looked != log.version
             || (!log.is_done && is_settled(log, now_ms)));
}

log_file* log_files::next(int64_t now_ms) {
  auto age = [](const log_file& log) {
    return std::tuple{log.version.second, !log.is_older, log.file.born_ms};
  };
  log_file* first = nullptr;
  for (auto& [key, log] : files_)
    if (is_due(log, now_ms) && (!first || age(log) < age(*first)))
      first = &log;
  return first;
}

/// Returns when HOST may close a log that was read to its end.
int64_t log_files::release_ms(const log_file& log) const {
  if (log.is_listed() || is_partial_ || log.file.writers == file_writers::some)
    return std::numeric_limits<int64_t>::max();
  auto quiet_ms
    = log.file.writers == file_writers::none ? 0 : departed_quiet_ms;
  return log.grown_ms + std::max(quiet_ms, spec_->settle_ms);
}

int64_t log_files::next_ms(int64_t now_ms) const {
  auto next = now_ms + folder_wait_ms;
  for (const auto& [key, log] : files_) {
    if (log.is_lost)
      continue;
    if (now_ms < log.retry_ms)
      next = std::min(next, log.retry_ms);
    else if (!log.is_done)
      next = std::min(next, log.grown_ms + spec_->settle_ms);
    else
      next = std::min(next, release_ms(log));
  }
  return next;
}

std::vector<finished_file> log_files::finished(int64_t now_ms) {
  std::vector<finished_file> done;
  for (auto& [key, log] : files_) {
    if (log.is_lost || log.looked != log.version || !log.is_done)
      continue;
    log.is_released = !log.is_wanted || release_ms(log) <= now_ms;
    done.push_back({log.file.device, log.file.inode, log.version.first,
                    log.version.second, log.is_released});
  }
  return done;
}

std::vector<std::string> log_files::forget_lost(int64_t now_ms) {
  auto may_be_copy = [&](const auto& row) {
    const auto& file = row.second;
    return !file.is_lost && file.at.offset == 0 && file.looked != file.version
           && (now_ms >= file.retry_ms
               || now_ms - file.found_ms < copy_wait_ms_max);
  };
  auto losses = std::exchange(losses_, {});
  if (!has_lost_ || needs_listing_ || std::ranges::any_of(files_, may_be_copy))
    return losses;
  has_lost_ = false;
  std::erase_if(files_, [&](const auto& row) {
    const auto& log = row.second;
    if (!log.is_lost)
      return false;
    if (log.is_wanted)
      marks_[long_mark_name(log)] = "";
    if (auto loss = loss_of(log); !loss.empty())
      losses.push_back(std::move(loss));
    return true;
  });
  return losses;
}

void log_files::note(log_file& log) {
  if (!log.is_wanted)
    return;
  log.has_fitting_name = matches(spec_->pattern, log.file.name);
  marks_[long_mark_name(log)] = long_mark_of(log);
  hide(log);
  if (!log.is_listed() || log.at.offset == 0)
    return;
  log.shown = to_url_part(log.file.name);
  shown_[log.shown] = log.key;
  marks_[log.shown] = short_mark_of(log);
}

/// Removes the log's short mark, unless another log has that name by now.
void log_files::hide(log_file& log) {
  auto found = shown_.find(std::exchange(log.shown, {}));
  if (found == shown_.end() || found->second != log.key)
    return;
  marks_[found->first] = "";
  shown_.erase(found);
}

} // namespace eventd::actors
