// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/id_table.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <span>
#include <string>
#include <vector>

#include <unistd.h>

#include "storage/model/try.hpp"
#include "tools/eventctl/text_input.hpp"

namespace eventd::eventctl {

namespace {

constexpr uint64_t first_slots = 4'096;

/// A table of up to about 4 MiB needs no temporary folder.
constexpr uint64_t memory_slots_max = 65'536;

failure table_failure() {
  return {ec::io_error, std::string{"the temporary file for the ids: "}
                          + std::strerror(errno)
                          + "; set TMPDIR to a folder with more space"};
}

off_t place_of(uint64_t slot) {
  return static_cast<off_t>(slot * sizeof(id_entry));
}

/// Beyond the end of the file, the entries stay empty.
result<void> read_slots(int file, uint64_t first, std::span<id_entry> entries) {
  if (::pread(file, entries.data(), entries.size_bytes(), place_of(first)) < 0)
    return table_failure();
  return {};
}

} // namespace

result<id_entry> id_table::find(const id_entry::hash& key) {
  if (2 * used_ >= slots_)
    EVENTD_TRY(grow());
  // A search does not wrap around, but goes on beyond the last slot.
  for (found_at_ = key[0] % slots_;;) {
    std::array<id_entry, 4> entries{};
    EVENTD_TRY(read_slots(file_.fd(), found_at_, entries));
    for (const auto& entry : entries) {
      is_new_ = entry.index == 0;
      if (is_new_ || entry.key == key)
        return is_new_ ? id_entry{key} : entry;
      ++found_at_;
    }
  }
}

result<void> id_table::store(const id_entry& entry) {
  if (::pwrite(file_.fd(), &entry, sizeof entry, place_of(found_at_))
      != sizeof entry)
    return table_failure();
  used_ += std::exchange(is_new_, false) ? 1 : 0;
  return {};
}

result<void> id_table::grow() {
  id_table larger;
  larger.slots_ = std::max(first_slots, 4 * slots_);
  larger.file_ = EVENTD_TRY(scratch_file(larger.slots_ <= memory_slots_max));
  for (uint64_t first = 0; larger.used_ < used_; first += first_slots) {
    std::vector<id_entry> entries(first_slots);
    EVENTD_TRY(read_slots(file_.fd(), first, entries));
    for (const auto& entry : entries)
      if (entry.index != 0) {
        EVENTD_TRY(larger.find(entry.key));
        EVENTD_TRY(larger.store(entry));
      }
  }
  *this = std::move(larger);
  return {};
}

} // namespace eventd::eventctl
