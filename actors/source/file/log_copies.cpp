// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_copies.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace eventd::actors {

namespace {

/// Lines that are in both files must not be sent twice. So the reader reads the
/// original first, and waits until the copy is complete.
bool is_too_early(const log_file& file, const log_file& original,
                  int64_t now_ms) {
  auto has_more = original.looked != original.version
                  || (original.is_listed() && !original.is_done);
  return (has_more && original.at.offset < file.version.first)
         || (original.is_listed() && now_ms - file.grown_ms < copy_quiet_ms);
}

} // namespace

bool may_begin_as(const log_file& file, uint32_t head, const copy_trial& trial,
                  int64_t now_ms) {
  const auto& at = trial.original->at;
  // A copy gets its first KiB quickly, so a file that stays shorter is not one.
  if (file.version.first < at.head_bytes())
    return !trial.is_early || now_ms - file.found_ms < 2 * copy_quiet_ms;
  return !at.has_sums || head == at.head;
}

void log_copies::remember(uint64_t key, uint64_t offset, uint32_t whole) {
  if (ends_.size() == line_ends_max)
    ends_.pop_front();
  ends_.push_back({key, offset, whole});
}

std::vector<copy_trial>
log_copies::trials(const log_file& file,
                   const std::vector<log_file*>& originals,
                   int64_t now_ms) const {
  std::vector<copy_trial> found;
  auto size = file.version.first;
  for (auto* log : originals) {
    if (!file.is_wanted && file.version.second < log->file.born_ms)
      continue; // It is older than the log.
    copy_trial trial{log, log->at};
    auto may_wait = !log->is_lost && now_ms - file.found_ms < copy_wait_ms_max;
    trial.is_early = may_wait && is_too_early(file, *log, now_ms);
    trial.needs_quiet = may_wait && log->is_listed() && !trial.is_early;
    trial.is_short = !trial.is_early && size < log->at.offset;
    if (trial.is_short) {
      // A shorter file counts as a copy only with a name like app.log.1.
      if (file.file.name == log->file.name
          || !file.file.name.starts_with(log->file.name))
        continue;
      auto end = std::find_if(ends_.rbegin(), ends_.rend(), [&](const auto& x) {
        return x.key == log->key && x.offset <= size;
      });
      if (end == ends_.rend())
        continue;
      trial.at.offset = end->offset;
      trial.at.whole = end->whole;
    }
    found.push_back(std::move(trial));
  }
  std::ranges::sort(found, {}, [](const copy_trial& x) {
    return std::tuple{x.at.offset, x.is_early};
  });
  return found;
}

} // namespace eventd::actors
