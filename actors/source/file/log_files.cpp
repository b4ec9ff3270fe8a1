// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_files.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "actors/source/file/file_name.hpp"

namespace eventd::actors {

namespace {

/// "5120 0f3a5c7e9b1d2f40 2899104311 131 0": see `log_of`.
std::string text_of(const log_file& x) {
  return std::to_string(x.offset) + ' ' + x.stamp + ' ' + std::to_string(x.tail)
         + ' ' + std::to_string(x.inode) + ' '
         + std::to_string(static_cast<int>(x.mark));
}

/// Takes a word off the text.
std::string_view word_of(std::string_view& text) {
  auto word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

template <class Number>
bool read_number(std::string_view& text, Number& to) {
  auto word = word_of(text);
  auto [end, problem]
    = std::from_chars(word.data(), word.data() + word.size(), to);
  return problem == std::errc{} && end == word.data() + word.size();
}

/// None: the mark is of another mode.
std::optional<log_file> log_of(std::string_view mark) {
  log_file made;
  auto has_offset = read_number(mark, made.offset);
  made.stamp = word_of(mark);
  auto code = 0U;
  if (!has_offset || made.offset == 0 || !read_number(mark, made.tail)
      || !read_number(mark, made.inode) || !read_number(mark, code) || code > 3
      || !mark.empty())
    return {};
  made.mark = static_cast<text_mark>(code);
  return made;
}

size_t common_begin(std::string_view a, std::string_view b) {
  auto end = std::ranges::mismatch(a, b).in1;
  return static_cast<size_t>(end - a.begin());
}

} // namespace

log_files::log_files(std::shared_ptr<const file_spec> spec,
                     const source_marks& marks)
  : spec_(std::move(spec)) {
  for (const auto& [name, mark] : marks) {
    if (auto log = log_of(mark))
      files_.emplace(from_url_part(name), std::move(*log));
    else
      marks_[name] = "";
  }
}

void log_files::update(const std::vector<folder_entry>& files, int64_t now_ms) {
  auto old = std::exchange(files_, {});
  std::vector<const folder_entry*> left;
  std::unordered_set<uint64_t> placed; // Inodes: a file can have two names.
  for (const auto& file : files) {
    auto known = old.find(file.name);
    if (known == old.end() || known->second.inode != file.inode) {
      left.push_back(&file);
      continue;
    }
    placed.insert(file.inode);
    place(old.extract(known), file, now_ms);
  }
  std::unordered_map<uint64_t, table::iterator> moved;
  for (auto x = old.begin(); x != old.end(); ++x)
    moved.emplace(x->second.inode, x);
  std::erase_if(left, [&](const folder_entry* file) {
    if (placed.contains(file->inode))
      return true;
    auto known = moved.find(file->inode);
    if (known == moved.end())
      return false;
    placed.insert(file->inode);
    auto x = old.extract(known->second);
    forget(x.key(), x.mapped());
    x.mapped().is_older = x.mapped().is != log_file::role::other;
    place(std::move(x), *file, now_ms);
    return true;
  });
  std::erase_if(left, [&](const folder_entry* file) {
    auto known = old.find(file->name);
    if (known == old.end())
      return false;
    place(old.extract(known), *file, now_ms);
    return true;
  });
  for (const auto& [name, log] : old)
    forget(name, log);
  for (const auto* file : left) {
    if (!placed.insert(file->inode).second)
      continue;
    log_file made;
    made.inode = file->inode;
    made.born_ms = file->born_ms;
    made.size = file->size;
    made.changed_ms = file->changed_ms;
    made.grown_ms = now_ms;
    start_over(*files_.emplace(file->name, std::move(made)).first,
               left.size() <= new_copies_max);
  }
}

void log_files::place(table::node_type x, const folder_entry& file,
                      int64_t now_ms) {
  auto& log = x.mapped();
  auto is_moved = x.key() != file.name || log.inode != file.inode;
  x.key() = file.name;
  log.inode = file.inode;
  log.born_ms = file.born_ms;
  log.changed_ms = file.changed_ms;
  if (log.size != file.size) {
    log.size = file.size;
    log.grown_ms = now_ms;
  }
  if (is_moved)
    log.retry_ms = 0;
  auto& row = *files_.insert(std::move(x)).position;
  if (log.is == log_file::role::other) {
    if (is_moved && matches(spec_->pattern, row.first))
      log.is = log_file::role::log;
  } else if (is_moved) {
    note(row);
  }
}

/// The log that a new file could be a copy of, such as app.log of app.log.1 or
/// of app-20260102.log; null: none.
const log_file* log_files::original_of(std::string_view name) const {
  const log_file* best = nullptr;
  size_t most = 0;
  for (const auto& [other, log] : files_) {
    if (log.is != log_file::role::log || log.offset == 0 || log.is_older
        || other.size() >= name.size())
      continue;
    auto same = common_begin(name, other);
    if (same == 0 || same < std::min(other.find('.'), other.size()))
      continue;
    std::string name_end{name.rbegin(), name.rend()};
    std::string other_end{other.rbegin(), other.rend()};
    same += common_begin(name_end, other_end);
    if (same > most) {
      most = same;
      best = &log;
    }
  }
  return best;
}

bool log_files::is_due(const log_file& x, int64_t now_ms) const {
  if (x.is == log_file::role::other || now_ms < x.retry_ms)
    return false;
  if (x.is == log_file::role::copy)
    return x.size >= x.offset || is_settled(x, now_ms);
  if (x.size < x.offset)
    return true; // Emptied.
  return x.size > x.offset
         && (x.size != x.looked || (x.size != x.done && is_settled(x, now_ms)));
}

log_files::row* log_files::next(int64_t now_ms) {
  auto age = [](const log_file& x) {
    return std::tuple{x.changed_ms, !x.is_older, x.born_ms};
  };
  row* first = nullptr;
  for (auto& x : files_)
    if (is_due(x.second, now_ms)
        && (!first || age(x.second) < age(first->second)))
      first = &x;
  return first;
}

int64_t log_files::next_ms(int64_t now_ms) const {
  auto next = now_ms + folder_wait_ms;
  for (const auto& [name, x] : files_) {
    if (now_ms < x.retry_ms)
      next = std::min(next, x.retry_ms);
    else if (x.is == log_file::role::copy
             || (x.is == log_file::role::log && x.size > x.offset
                 && x.size != x.done))
      next = std::min(next, x.grown_ms + spec_->settle_ms);
  }
  return next;
}

void log_files::start_over(row& x, bool may_be_copy) {
  auto& [name, log] = x;
  auto was_copy = log.is == log_file::role::copy;
  auto past = was_copy || log.stamp.empty() ? log.past : log.stamp;
  log_file made;
  const auto* original = may_be_copy && !was_copy ? original_of(name) : nullptr;
  if (original) {
    made = *original;
    made.is = log_file::role::copy;
    made.is_older = true;
    made.looked = made.done = 0;
  } else if (!matches(spec_->pattern, name)) {
    made.is = log_file::role::other;
    forget(name, log);
    past.clear();
  }
  made.inode = log.inode;
  made.born_ms = log.born_ms;
  made.size = log.size;
  made.changed_ms = log.changed_ms;
  made.grown_ms = log.grown_ms;
  made.past = std::move(past);
  log = std::move(made);
}

void log_files::note(const row& x) {
  if (x.second.is == log_file::role::log && x.second.offset > 0)
    marks_[to_url_part(x.first)] = text_of(x.second);
}

/// Removes the mark of a file, unless another one has its name by now.
void log_files::forget(const std::string& name, const log_file& x) {
  auto has_mark
    = !x.past.empty() || (x.is == log_file::role::log && !x.stamp.empty());
  auto now = files_.find(name);
  if (has_mark
      && (now == files_.end() || &now->second == &x || now->second.offset == 0))
    marks_[to_url_part(name)] = "";
}

} // namespace eventd::actors
