// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/subject_table.hpp"

#include <algorithm>
#include <cstring>

#include "storage/codec/crc32c.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"

namespace eventd::storage {

namespace {

constexpr uint32_t table_format = 1;

/// A key is a hash, and then the event's number in the table. The last word of
/// a page is its checksum.
constexpr size_t key_bytes = sizeof(uint64_t);
constexpr size_t page_keys = 255;
constexpr size_t page_bytes = (page_keys + 1) * key_bytes;

/// The format, two sizes, the times and a checksum.
constexpr size_t footer_bytes = 4 + 2 * 8 + time_columns.size() * 4 + 4;

/// A merge reads and writes this many pages at a time.
constexpr size_t merged_pages = 32;

constexpr uint64_t table_key(uint32_t hash, uint64_t number) {
  return uint64_t{hash} << 32U | number;
}

uint32_t table_page_crc(std::span<const uint64_t> keys, uint32_t seed,
                        uint64_t page) {
  return crc32c({reinterpret_cast<const char*>(keys.data()), keys.size_bytes()},
                seed + static_cast<uint32_t>(page));
}

/// Writes sorted keys in pages, and then the footer.
class table_writer {
public:
  table_writer(uint32_t seed, const byte_sink& out) : seed_(seed), out_(out) {}

  result<void> add(std::span<const uint64_t> keys) {
    keys_.insert(keys_.end(), keys.begin(), keys.end());
    return write(keys_.size() / page_keys * page_keys);
  }

  result<void> finish(const table_summary& summary) {
    EVENTD_TRY(write(keys_.size()));
    std::string footer;
    put_fixed(footer, table_format);
    put_fixed(footer, written_);
    put_fixed(footer, summary.event_bytes);
    for (auto which : time_columns)
      put_fixed(footer, summary.last_times[which]);
    put_fixed(footer, crc32c(footer, seed_));
    return out_(footer);
  }

private:
  result<void> write(size_t count) {
    bytes_.clear();
    for (size_t at = 0; at < count; at += page_keys) {
      std::span page{&keys_[at], std::min(page_keys, count - at)};
      bytes_.append(reinterpret_cast<const char*>(page.data()),
                    page.size_bytes());
      put_fixed(bytes_,
                uint64_t{table_page_crc(page, seed_, written_ / page_keys)});
      written_ += page.size();
    }
    keys_.erase(keys_.begin(), keys_.begin() + static_cast<ptrdiff_t>(count));
    return out_(bytes_);
  }

  uint32_t seed_;
  const byte_sink& out_;
  std::vector<uint64_t> keys_; ///< Not written yet.
  std::string bytes_;
  uint64_t written_ = 0;
};

} // namespace

/// Goes through the keys of a table in their order.
class subject_table::cursor {
public:
  cursor(const subject_table& table, size_t pages_at_once)
    : table_(table), pages_at_once_(pages_at_once) {}

  /// Returns the next keys, which are none only at the end.
  result<std::span<const uint64_t>> peek() {
    if (at_ == keys_.size() && next_page_ < table_.pages())
      EVENTD_TRY(load(next_page_));
    return std::span<const uint64_t>{keys_}.subspan(at_);
  }

  void skip(size_t count) { at_ += count; }

  /// Moves to the first key that is not less. Hashes are spread evenly, so it
  /// guesses the page. If frequent subjects mislead it, it also bisects.
  result<void> seek(uint64_t key) {
    constexpr int first_guesses = 4;
    uint64_t low = 0;
    uint64_t high = table_.pages();
    uint64_t low_key = 0;
    uint64_t high_key = UINT64_MAX;
    for (int tries = 0; low < high; ++tries) {
      auto share = tries < first_guesses || tries % 2 == 1
                     ? static_cast<double>(key - low_key)
                         / (static_cast<double>(high_key - low_key) + 1)
                     : 0.5;
      auto ahead
        = static_cast<uint64_t>(share * static_cast<double>(high - low));
      auto page = std::min(low + ahead, high - 1);
      EVENTD_TRY(load(page));
      if (keys_.back() < key) {
        low = page + 1;
        low_key = keys_.back();
      } else if (keys_.front() > key && page > low) {
        high = page;
        high_key = keys_.front();
      } else {
        at_ = std::ranges::lower_bound(keys_, key) - keys_.begin();
        return {};
      }
    }
    at_ = keys_.size();
    next_page_ = low;
    return {};
  }

private:
  result<void> load(uint64_t page) {
    next_page_ = std::min(page + pages_at_once_, table_.pages());
    at_ = 0;
    return table_.read_pages(page, next_page_ - page, keys_);
  }

  const subject_table& table_;
  size_t pages_at_once_;
  std::vector<uint64_t> keys_;
  size_t at_ = 0;
  uint64_t next_page_ = 0;
};

result<subject_table> subject_table::open(const std::string& path,
                                          offset_range range, uint32_t seed) {
  auto file = EVENTD_TRY(index_file::open(path));
  subject_table table{std::move(file), seed};
  auto size = table.file_.size();
  std::array<char, footer_bytes> footer{};
  EVENTD_TRY(table.file_.read(size - std::min(size, footer.size()), footer));
  byte_reader in{{footer.data(), footer.size()}};
  auto format = in.fixed<uint32_t>();
  table.keys_ = in.fixed<uint64_t>();
  table.summary_ = {range, in.fixed<uint64_t>(), {}};
  for (auto which : time_columns)
    table.summary_.last_times[which] = in.fixed<uint32_t>();
  if (in.fixed<uint32_t>()
        != crc32c({footer.data(), footer.size() - sizeof(uint32_t)}, seed)
      || format != table_format)
    return failure{ec::corrupt_record, "its footer fails the checksum"};
  return table;
}

uint64_t subject_table::pages() const {
  return (keys_ + page_keys - 1) / page_keys;
}

result<void> subject_table::read_pages(uint64_t first, uint64_t count,
                                       std::vector<uint64_t>& out) const {
  auto keys = std::min(keys_ - first * page_keys, count * page_keys);
  out.resize(keys + count);
  EVENTD_TRY(
    file_.read(first * page_bytes,
               {reinterpret_cast<char*>(out.data()), out.size() * key_bytes}));
  // Checks each page, and closes the gaps that the checksums leave.
  for (size_t i = 0; i < count; ++i) {
    auto at = i * (page_keys + 1);
    std::span page{&out[at], std::min(page_keys, keys - i * page_keys)};
    if (table_page_crc(page, seed_, first + i) != out[at + page.size()])
      return failure{ec::corrupt_record, "a page fails the checksum"};
    std::memmove(&out[i * page_keys], page.data(), page.size_bytes());
  }
  out.resize(keys);
  return {};
}

result<subject_hits> subject_table::find(std::span<const uint32_t> hashes,
                                         offset_range part,
                                         size_t hits_max) const {
  auto first = range().first;
  subject_hits hits{{}, part.end};
  cursor keys{*this, /*pages_at_once=*/1};
  for (auto hash : hashes) {
    EVENTD_TRY(keys.seek(table_key(hash, part.first - first)));
    for (size_t count = 0;; ++count, keys.skip(1)) {
      auto next = EVENTD_TRY(keys.peek());
      if (next.empty() || next.front() >= table_key(hash, hits.end - first))
        break;
      auto at = first + static_cast<uint32_t>(next.front());
      if (count < hits_max)
        hits.offsets.push_back(at);
      else
        hits.end = at;
    }
  }
  std::erase_if(hits.offsets, [&](log_offset at) { return at >= hits.end; });
  std::ranges::sort(hits.offsets);
  return hits;
}

result<void> subject_table::write(const index_run& run, uint32_t seed,
                                  const byte_sink& out) {
  std::vector<uint64_t> keys;
  for (size_t i = 0; i < run.rows.size(); ++i)
    if (auto hash = run.rows[i][column::subject]; hash != 0)
      keys.push_back(table_key(hash, i));
  std::ranges::sort(keys);
  table_writer writer{seed, out};
  EVENTD_TRY(writer.add(keys));
  return writer.finish(
    {{run.first, run.end()}, run.event_bytes, run.rows.back()});
}

result<void> subject_table::merge(std::span<const subject_table* const> parts,
                                  offset_range range, uint32_t seed,
                                  const byte_sink& out) {
  EVENTD_ASSERT(parts.size() == 1 || parts.size() == 2);
  const auto& older = *parts.front();
  const auto& newer = *parts.back();
  auto dropped = range.first - older.range().first;
  auto shift = newer.range().first - older.range().first;
  cursor left{older, merged_pages};
  cursor right{newer, merged_pages};
  table_writer writer{seed, out};
  for (std::vector<uint64_t> keys;;) {
    auto a = EVENTD_TRY(left.peek());
    std::span<const uint64_t> b;
    if (parts.size() == 2) {
      auto next = EVENTD_TRY(right.peek());
      b = next;
    }
    if (a.empty() && b.empty())
      break;
    // Takes keys until one side has to read more.
    keys.clear();
    size_t i = 0;
    size_t k = 0;
    do {
      auto is_left = b.empty() || (!a.empty() && a[i] < b[k] + shift);
      auto key = is_left ? a[i++] : b[k++] + shift;
      if (static_cast<uint32_t>(key) >= dropped)
        keys.push_back(key - dropped);
    } while ((a.empty() || i < a.size()) && (b.empty() || k < b.size()));
    left.skip(i);
    right.skip(k);
    EVENTD_TRY(writer.add(keys));
  }
  auto bytes = older.summary_.event_bytes
               + (parts.size() == 2 ? newer.summary_.event_bytes : 0);
  return writer.finish({range, bytes / (range.size() + dropped) * range.size(),
                        newer.summary_.last_times});
}

} // namespace eventd::storage
