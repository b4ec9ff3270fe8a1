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

std::string short_mark_of(const stored_log& x) {
  return std::to_string(x.at.offset) + ' ' + x.at.stamp + ' '
         + std::to_string(x.at.tail) + ' ' + std::to_string(x.file.inode) + ' '
         + std::to_string(static_cast<int>(x.at.mark));
}

std::string long_mark_of(const stored_log& x) {
  auto flags = (x.at.has_sums ? has_sums_flag : 0U)
               | (x.is_lost ? is_lost_flag : 0U)
               | (x.has_fitting_name ? has_fitting_name_flag : 0U);
  return short_mark_of(x) + ' ' + std::to_string(x.at.head) + ' '
         + std::to_string(x.at.whole) + ' ' + std::to_string(x.file.born_ms)
         + ' ' + std::to_string(x.file.changed_ms) + ' ' + std::to_string(flags)
         + ' ' + x.past + ' ' + to_url_part(x.file.name);
}

std::optional<stored_log> stored_log_of(std::string_view mark) {
  stored_log made;
  auto has_offset = read_number(mark, made.at.offset);
  made.at.stamp = take_word(mark);
  auto code = 0U;
  if (!has_offset || !read_number(mark, made.at.tail)
      || !read_number(mark, made.file.inode) || !read_number(mark, code)
      || code > 3)
    return {};
  made.at.mark = static_cast<text_mark>(code);
  made.at.has_sums = false;
  if (mark.empty())
    return made.at.offset > 0 ? std::optional{made} : std::nullopt;
  auto flags = 0U;
  if (!read_number(mark, made.at.head) || !read_number(mark, made.at.whole)
      || !read_number(mark, made.file.born_ms)
      || !read_number(mark, made.file.changed_ms) || !read_number(mark, flags))
    return {};
  made.at.has_sums = (flags & has_sums_flag) != 0;
  made.is_lost = (flags & is_lost_flag) != 0;
  made.has_fitting_name = (flags & has_fitting_name_flag) != 0;
  made.past = take_word(mark);
  made.file.name = from_url_part(take_word(mark));
  return made;
}

} // namespace eventd::actors
