// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_position.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

#include "actors/source/file/file_name.hpp"
#include "storage/codec/crc32c.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr unsigned has_sums_flag = 1;
constexpr unsigned is_lost_flag = 2;
constexpr unsigned has_fitting_name_flag = 4;

template <class Number>
bool read_number(std::string_view& text, Number& to) {
  auto word = take_word(text);
  auto [end, problem]
    = std::from_chars(word.data(), word.data() + word.size(), to);
  return problem == std::errc{} && end == word.data() + word.size();
}

} // namespace

uint32_t content_sum(std::string_view bytes, uint32_t seed) {
  while (!bytes.empty()) {
    auto data = bytes.substr(0, bytes.find('\0'));
    seed = storage::crc32c(data, seed);
    bytes.remove_prefix(
      std::min(bytes.find_first_not_of('\0', data.size()), bytes.size()));
  }
  return seed;
}

size_t log_position::head_bytes() const {
  return std::min<uint64_t>(offset, log_head_bytes);
}

size_t log_position::tail_bytes() const {
  return std::min<uint64_t>(offset, log_tail_bytes);
}

void log_position::advance(std::string_view before, size_t count) {
  auto added = before.substr(before.size() - count);
  head = content_sum(added.substr(0, log_head_bytes - head_bytes()), head);
  whole = content_sum(added, whole);
  offset += count;
  tail = storage::crc32c(before.substr(before.size() - tail_bytes()));
}

std::string short_mark_of(const stored_log& log) {
  return std::to_string(log.at.offset) + ' ' + log.at.stamp + ' '
         + std::to_string(log.at.tail) + ' ' + std::to_string(log.file.inode)
         + ' ' + std::to_string(static_cast<int>(log.at.mark));
}

std::string long_mark_of(const stored_log& log) {
  auto flags = (log.at.has_sums ? has_sums_flag : 0U)
               | (log.is_lost ? is_lost_flag : 0U)
               | (log.has_fitting_name ? has_fitting_name_flag : 0U);
  return short_mark_of(log) + ' ' + std::to_string(log.at.head) + ' '
         + std::to_string(log.at.whole) + ' ' + std::to_string(log.file.born_ms)
         + ' ' + std::to_string(log.file.changed_ms) + ' '
         + std::to_string(flags) + ' ' + log.past + ' '
         + to_url_part(log.file.name);
}

std::optional<stored_log> stored_log_of(std::string_view mark) {
  stored_log log;
  auto has_offset = read_number(mark, log.at.offset);
  log.at.stamp = take_word(mark);
  auto code = 0U;
  if (!has_offset || !read_number(mark, log.at.tail)
      || !read_number(mark, log.file.inode) || !read_number(mark, code)
      || code > 3)
    return {};
  log.at.mark = static_cast<text_mark>(code);
  log.at.has_sums = false;
  if (mark.empty())
    return log.at.offset > 0 ? std::optional{log} : std::nullopt;
  auto flags = 0U;
  if (!read_number(mark, log.at.head) || !read_number(mark, log.at.whole)
      || !read_number(mark, log.file.born_ms)
      || !read_number(mark, log.file.changed_ms) || !read_number(mark, flags))
    return {};
  log.at.has_sums = (flags & has_sums_flag) != 0;
  log.is_lost = (flags & is_lost_flag) != 0;
  log.has_fitting_name = (flags & has_fitting_name_flag) != 0;
  log.past = take_word(mark);
  log.file.name = from_url_part(take_word(mark));
  return log;
}

} // namespace eventd::actors
