// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/block_seal.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include <rocksdb/env.h>

#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

/// After each user key: [8: sequence number << 8 | kind].
constexpr size_t key_tail_bytes = 8;
constexpr uint8_t kind_removed = 0;
constexpr uint8_t kind_value = 1;

/// Reads the number that follows `label`, and moves `text` past it.
template <class T>
bool take_number(std::string_view& text, std::string_view label, T& x) {
  auto at = text.find(label);
  if (at == std::string_view::npos)
    return false;
  text.remove_prefix(at + label.size());
  auto done = std::from_chars(text.data(), text.data() + text.size(), x);
  text.remove_prefix(static_cast<size_t>(done.ptr - text.data()));
  return done.ec == std::errc{};
}

/// Reads the rows of a block one by one, and checks their form.
class row_reader {
public:
  row_reader(std::string_view bytes, const row_form& rows, uint64_t newest)
    : begin_(bytes.size()), in_(bytes), rows_(rows), newest_(newest) {}

  bool at_end() const { return in_.at_end(); }
  size_t damaged() const { return damaged_; }
  /// The positions of the rows that store their whole key.
  const std::vector<uint32_t>& starts() const { return starts_; }

  /// Returns false if the row does not fit this family, or is out of order.
  bool next() {
    auto at = begin_ - in_.rest().size();
    auto shared = in_.varint();
    auto other = in_.varint();
    auto value_bytes = in_.varint();
    if (!in_.ok() || shared > key_.size())
      return false;
    if (shared == 0)
      starts_.push_back(static_cast<uint32_t>(at));
    auto before = key_;
    key_.resize(shared);
    key_ += in_.take(other);
    auto value = in_.take(value_bytes);
    return in_.ok() && key_.size() == rows_.key_bytes + key_tail_bytes
           && fits(before, value);
  }

private:
  std::string_view user_key(std::string_view key) const {
    return key.substr(0, rows_.key_bytes);
  }
  uint64_t tail(std::string_view key) const {
    return byte_reader{key.substr(rows_.key_bytes)}.fixed<uint64_t>();
  }

  bool fits(std::string_view before, std::string_view value) {
    auto kind = static_cast<uint8_t>(tail(key_));
    if ((kind != kind_value && kind != kind_removed)
        || tail(key_) >> 8 > newest_
        || (kind == kind_removed && !value.empty()))
      return false;
    auto is_whole = kind == kind_value && rows_.is_whole(value);
    if (kind == kind_value && !is_whole)
      ++damaged_;
    auto last = std::exchange(last_, is_whole ? value : std::string_view{});
    if (before.empty())
      return true;
    // Among the versions of one key, the newest comes first.
    if (user_key(key_) == user_key(before))
      return tail(key_) < tail(before);
    return user_key(key_) > user_key(before)
           && (!is_whole || last.empty() || !rows_.may_follow
               || rows_.may_follow({user_key(before), last},
                                   {user_key(key_), value}));
  }

  size_t begin_;
  byte_reader in_;
  const row_form& rows_;
  uint64_t newest_;
  std::string key_;
  std::string_view last_; ///< The previous value; empty if damaged or none.
  std::vector<uint32_t> starts_;
  size_t damaged_ = 0;
};

} // namespace

/// Reads "block checksum mismatch: stored = 1, computed = 2, type = 4  in
/// /data/000012.sst offset 3 size 4".
std::optional<block_mismatch> mismatch_of(const rocksdb::Status& why) {
  // Type 4 is XXH3, the default checksum of RocksDB.
  constexpr std::string_view in = ", type = 4  in ";
  constexpr std::string_view offset = " offset ";
  auto words = why.ToString();
  std::string_view text{words};
  block_mismatch x;
  if (!why.IsCorruption()
      || !take_number(text, "block checksum mismatch: stored = ", x.stored)
      || !take_number(text, ", computed = ", x.computed)
      || !text.starts_with(in))
    return {};
  text.remove_prefix(in.size());
  // Search from the end, because the path may contain the same word.
  auto end = text.rfind(offset);
  if (end == std::string_view::npos)
    return {};
  x.table = text.substr(0, end);
  text.remove_prefix(end);
  if (!take_number(text, offset, x.offset)
      || !take_number(text, " size ", x.size))
    return {};
  return x;
}

/// A block is [rows][4 each: positions of the rows with a whole key][4: the
/// number of those positions]. A row is [varints: bytes shared with the
/// previous key, other bytes of the key, bytes of the value][other
/// bytes][value].
std::optional<size_t> damaged_values(std::string_view block,
                                     const row_form& rows, uint64_t newest) {
  constexpr size_t number_bytes = 4;
  if (block.size() < number_bytes)
    return {};
  uint64_t marks
    = byte_reader{block.substr(block.size() - number_bytes)}.fixed<uint32_t>();
  auto tail = (marks + 1) * number_bytes;
  if (marks == 0 || tail > block.size())
    return {};
  row_reader in{block.substr(0, block.size() - tail), rows, newest};
  while (!in.at_end())
    if (!in.next())
      return {};
  std::vector<uint32_t> marked;
  marked.reserve(marks);
  byte_reader places{block.substr(block.size() - tail)};
  for (uint64_t i = 0; i < marks; ++i)
    marked.push_back(places.fixed<uint32_t>());
  if (marked[0] != 0 || !std::is_sorted(marked.begin(), marked.end())
      || !std::includes(in.starts().begin(), in.starts().end(), marked.begin(),
                        marked.end()))
    return {};
  return in.damaged();
}

namespace {

/// The bytes to write so that a block can be read again.
struct patch {
  std::string table;
  uint64_t offset = 0;
  std::string bytes; ///< Empty if the block is already repaired.
};

std::optional<patch> patch_for(rocksdb::Env& env, const rocksdb::Status& why,
                               const row_form& rows, uint64_t newest) {
  auto x = mismatch_of(why);
  if (!x || x->size > limits::resealed_bytes_max)
    return {};
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  if (!env.NewRandomAccessFile(x->table, &file, {}).ok())
    return {};
  // The bit may have flipped only in memory, while the disk is right. So drop
  // the cached pages, and neither check nor write them back. The kernel keeps a
  // large folio that a range covers only in part, so this names the whole file.
  (void)file->InvalidateCache(0, 0);
  std::string buffer(x->size + block_trailer_bytes, '\0');
  rocksdb::Slice bytes;
  if (!file->Read(x->offset, buffer.size(), &bytes, buffer.data()).ok()
      || bytes.size() != buffer.size())
    return {};
  auto block = bytes.ToStringView().substr(0, x->size);
  byte_reader trailer{bytes.ToStringView().substr(x->size)};
  auto compression = trailer.fixed<uint8_t>();
  auto stored = trailer.fixed<uint32_t>();
  patch out{x->table, x->offset + x->size, {}};
  // Another thread has already resealed it.
  if (stored == x->computed)
    return out;
  // A compressed block is readable only if all of its bytes are intact.
  if (compression != 0 && stored == x->stored
      && std::has_single_bit(stored ^ x->computed)) {
    put_fixed(out.bytes, compression);
    put_fixed(out.bytes, x->computed);
    return out;
  }
  auto damaged = damaged_values(block, rows, newest);
  if (!damaged || stored != x->stored)
    return {};
  out.bytes.push_back('\0');
  if (compression != 0)
    return std::has_single_bit(compression) ? std::optional{out} : std::nullopt;
  // If all values are intact, only one wrong bit in the checksum is accepted.
  if (*damaged == 0 && !std::has_single_bit(stored ^ x->computed))
    return {};
  put_fixed(out.bytes, x->computed);
  return out;
}

} // namespace

bool reseal_block(rocksdb::Env& env, const rocksdb::Status& why,
                  const row_form& rows, uint64_t newest) {
  auto x = patch_for(env, why, rows, newest);
  if (!x || x->bytes.empty())
    return x.has_value();
  std::unique_ptr<rocksdb::RandomRWFile> file;
  return env.NewRandomRWFile(x->table, &file, {}).ok()
         && file->Write(x->offset, x->bytes).ok() && file->Sync().ok()
         && file->Close().ok();
}

bool is_readable(rocksdb::Env& env, const rocksdb::Status& why,
                 const row_form& rows, uint64_t newest) {
  return patch_for(env, why, rows, newest).has_value();
}

} // namespace eventd::storage
