// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/erased_keys.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/index/index_files.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

std::array<uint32_t, 3> words_of(const fingerprint& print) {
  return {print.high, print.middle, print.low};
}

} // namespace

erased_keys::erased_keys(std::string_view row) {
  storage::byte_reader in{row};
  for (auto& word : secret_)
    word = in.fixed<uint64_t>();
  while (in.ok() && !in.at_end()) {
    std::array<uint32_t, 3> print{};
    for (auto& word : print)
      word = in.fixed<uint32_t>();
    known_[print] = original{log_offset{in.varint()},
                             {log_time{in.varint()}, log_time{in.varint()}}};
  }
  if (!in.ok())
    known_.clear();
}

size_t erased_keys::page_of(const print_words& print) {
  return print[0] / (UINT32_MAX / storage::erased_key_pages + 1);
}

void erased_keys::append_key(std::string& row, const print_words& print,
                             const original& own) {
  for (auto word : print)
    storage::put_fixed(row, word);
  for (auto number :
       {own.at.value, own.stored.log.value, own.stored.wall.value})
    storage::put_varint(row, number);
}

std::string erased_keys::encoded_secret() const {
  std::string row;
  if (!empty())
    for (auto word : secret_)
      storage::put_fixed(row, word);
  return row;
}

std::string erased_keys::encode() const {
  auto row = encoded_secret();
  for (const auto& [print, own] : known_)
    append_key(row, print, own);
  return row;
}

storage::put_cursors erased_keys::take_changes(channel_id channel,
                                               bool has_pages) {
  storage::put_cursors command{{{storage::erased_keys_row(channel), channel,
                                 has_pages ? encoded_secret() : encode()}}};
  if (!has_pages) {
    touch_all();
    return command;
  }
  for (size_t page = 0; page < changed_.size(); ++page) {
    if (!changed_[page])
      continue;
    std::string row;
    auto first = page * (UINT32_MAX / storage::erased_key_pages + 1);
    for (auto key = known_.lower_bound({static_cast<uint32_t>(first), 0, 0});
         key != known_.end() && page_of(key->first) == page; ++key)
      append_key(row, key->first, key->second);
    command.rows.push_back(
      {storage::erased_keys_row(channel, page), channel, std::move(row)});
  }
  changed_.reset();
  return command;
}

void erased_keys::add(std::string_view key, log_offset at,
                      storage::channel_time stored) {
  if (empty())
    secret_ = storage::draw_index_secret();
  auto print = words_of(fingerprint_of(key, secret_));
  known_[print] = {at, stored};
  changed_.set(page_of(print));
}

uint64_t erased_keys::limit() {
  if (known_.size() <= keys_max)
    return 0;
  std::vector<decltype(known_)::iterator> oldest;
  oldest.reserve(known_.size());
  for (auto entry = known_.begin(); entry != known_.end(); ++entry)
    oldest.push_back(entry);
  std::ranges::nth_element(oldest, oldest.end() - keys_max, {}, [](auto entry) {
    return std::pair{entry->second.stored.wall, entry->second.at};
  });
  oldest.resize(known_.size() - keys_max);
  for (auto entry : oldest) {
    changed_.set(page_of(entry->first));
    known_.erase(entry);
  }
  return oldest.size();
}

bool erased_keys::expire(storage::channel_time now, int64_t window_ms) {
  auto is_old = [&](const auto& entry) {
    if (std::cmp_less(age_ms(entry.second.stored, now), window_ms))
      return false;
    changed_.set(page_of(entry.first));
    return true;
  };
  return std::erase_if(known_, is_old) > 0;
}

std::optional<log_offset> erased_keys::find(const event_view& event,
                                            storage::channel_time now,
                                            int64_t window_ms) const {
  auto found = known_.find(words_of(fingerprint_of(event, secret_)));
  if (found == known_.end()
      || std::cmp_greater_equal(age_ms(found->second.stored, now), window_ms))
    return {};
  return found->second.at;
}

} // namespace eventd::actors
