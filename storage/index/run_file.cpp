// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/run_file.hpp"

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "storage/codec/crc32c.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"

namespace eventd::storage {

namespace {

constexpr uint32_t run_format = 1;
constexpr size_t word_bytes = sizeof(uint32_t);

/// The format, the varying columns, the events' size, a row and a checksum.
constexpr size_t run_header_bytes = (5 + column_count) * word_bytes;

/// Returns how many words so many rows take in a column, with checksums.
size_t column_words(size_t rows) {
  return rows + (rows + run_page_rows - 1) / run_page_rows;
}

std::string_view bytes_of_words(std::span<const uint32_t> words) {
  return {reinterpret_cast<const char*>(words.data()), words.size_bytes()};
}

/// The position counts too, so a page in the wrong place fails its check.
uint32_t page_crc(std::span<const uint32_t> values, uint32_t header_crc,
                  uint64_t position) {
  return crc32c(bytes_of_words(values),
                header_crc + static_cast<uint32_t>(position));
}

failure run_failure(int code) {
  auto is_passing = code == EMFILE || code == ENFILE || code == ENOMEM;
  return {is_passing ? ec::not_ready : ec::corrupt_record,
          std::generic_category().message(code)};
}

} // namespace

std::string encode_run(const index_run& run, uint32_t seed) {
  EVENTD_ASSERT(!run.rows.empty());
  const auto first = run.rows.front().values;
  std::array<uint32_t, column_count> differences{};
  for (const auto& row : run.rows)
    for (size_t i = 0; i < column_count; ++i)
      differences[i] |= row.values[i] ^ first[i];
  uint32_t varying = 0;
  for (size_t i = 0; i < column_count; ++i)
    varying |= differences[i] != 0 ? 1U << i : 0;
  std::string out;
  out.reserve(run_header_bytes
              + std::popcount(varying) * column_words(run.rows.size())
                  * word_bytes);
  put_fixed(out, run_format);
  put_fixed(out, varying);
  put_fixed(out, run.event_bytes);
  out.append(bytes_of_words(first));
  auto header_crc = crc32c(out, seed);
  put_fixed(out, header_crc);
  std::array<uint32_t, run_page_rows> page{};
  for (size_t i = 0; i < column_count; ++i)
    for (size_t at = 0; differences[i] != 0 && at < run.rows.size();
         at += run_page_rows) {
      std::span values{page.data(),
                       std::min(page.size(), run.rows.size() - at)};
      for (size_t k = 0; k < values.size(); ++k)
        values[k] = run.rows[at + k].values[i];
      auto crc = page_crc(values, header_crc, out.size());
      out.append(bytes_of_words(values));
      put_fixed(out, crc);
    }
  return out;
}

bool is_run_file(const std::string& path, uint64_t bytes, uint64_t rows) {
  auto column_bytes = column_words(rows) * word_bytes;
  if (bytes == 0
      || (rows > 0 && bytes >= run_header_bytes
          && (bytes - run_header_bytes) % column_bytes == 0
          && (bytes - run_header_bytes) / column_bytes <= column_count))
    return true;
  std::array<char, word_bytes> format{};
  std::ifstream{path}.read(format.data(), format.size());
  return byte_reader{{format.data(), format.size()}}.fixed<uint32_t>()
         == run_format;
}

result<index_file> index_file::open(const std::string& path) {
  auto number = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (number < 0)
    return run_failure(errno);
  return index_file{number};
}

index_file::~index_file() {
  if (number_ >= 0)
    ::close(number_);
}

uint64_t index_file::size() const {
  return static_cast<uint64_t>(
    std::max<off_t>(::lseek(number_, 0, SEEK_END), 0));
}

result<void> index_file::read(uint64_t position, std::span<char> out) const {
  while (!out.empty()) {
    auto got
      = ::pread(number_, out.data(), out.size(), static_cast<off_t>(position));
    if (got == 0)
      return failure{ec::corrupt_record, "it is cut short"};
    if (got < 0 && errno != EINTR)
      return run_failure(errno);
    auto bytes = static_cast<size_t>(std::max<ssize_t>(got, 0));
    position += bytes;
    out = out.subspan(bytes);
  }
  return {};
}

result<run_file> run_file::open(const std::string& path, offset_range range,
                                uint32_t seed) {
  auto opened = EVENTD_TRY(index_file::open(path));
  run_file file{std::move(opened), range};
  std::array<char, run_header_bytes> header{};
  EVENTD_TRY(file.file_.read(0, header));
  byte_reader in{{header.data(), header.size()}};
  auto format = in.fixed<uint32_t>();
  file.varying_ = in.fixed<uint32_t>();
  file.event_bytes_ = in.fixed<uint64_t>();
  for (auto& value : file.first_row_.values)
    value = in.fixed<uint32_t>();
  file.header_crc_ = crc32c({header.data(), header.size() - word_bytes}, seed);
  if (in.fixed<uint32_t>() != file.header_crc_ || format != run_format)
    return failure{ec::corrupt_record, "its header fails the checksum"};
  return file;
}

result<std::vector<uint32_t>> run_file::read(column which,
                                             offset_range part) const {
  EVENTD_ASSERT(range_.first <= part.first && part.first <= part.end
                && part.end <= range_.end);
  auto bit = 1U << static_cast<unsigned>(which);
  if ((varying_ & bit) == 0)
    return std::vector<uint32_t>(part.size(), first_row_[which]);
  auto first = part.first - range_.first;
  auto end = part.end - range_.first;
  auto row = first / run_page_rows * run_page_rows;
  auto pages_end = std::min(range_.size(), (end + run_page_rows - 1)
                                             / run_page_rows * run_page_rows);
  auto position
    = run_header_bytes
      + (std::popcount(varying_ & (bit - 1)) * column_words(range_.size())
         + column_words(row))
          * word_bytes;
  std::vector<uint32_t> words(column_words(pages_end - row));
  EVENTD_TRY(file_.read(position, {reinterpret_cast<char*>(words.data()),
                                   words.size() * word_bytes}));
  // Checks each page, and moves its wanted values to the front.
  size_t kept = 0;
  for (size_t at = 0; row < end;
       row += run_page_rows, at += run_page_rows + 1) {
    std::span page{&words[at], std::min(run_page_rows, pages_end - row)};
    if (page_crc(page, header_crc_, position + at * word_bytes)
        != words[at + page.size()])
      return failure{ec::corrupt_record, "a page fails the checksum"};
    auto wanted = page.first(std::min(page.size(), end - row))
                    .subspan(std::max(first, row) - row);
    std::memmove(&words[kept], wanted.data(), wanted.size_bytes());
    kept += wanted.size();
  }
  words.resize(kept);
  return words;
}

result<index_run> run_file::read(std::span<const column> columns,
                                 offset_range part) const {
  index_run run{part.first, std::vector<index_row>(part.size()),
                event_bytes_ * part.size() / range_.size()};
  for (auto which : columns) {
    if ((varying_ >> static_cast<unsigned>(which) & 1U) == 0
        && first_row_[which] == 0)
      continue;
    auto values = EVENTD_TRY(read(which, part));
    for (size_t i = 0; i < run.rows.size(); ++i)
      run.rows[i][which] = values[i];
  }
  return run;
}

} // namespace eventd::storage
