// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/memtable.hpp"

#include <algorithm>
#include <cstdint>

#include <boost/endian/conversion.hpp>

#include "storage/codec/key.hpp"

namespace eventd::storage {

namespace {

/// In a memtable, our key is followed by the sequence number and the type of
/// the change, in one little-endian word. The newest change comes first.
int compare_memtable_keys(rocksdb::Slice x, rocksdb::Slice y) {
  using boost::endian::load_big_u64, boost::endian::load_little_u64;
  constexpr size_t word = sizeof(uint64_t);
  const auto* a = reinterpret_cast<const unsigned char*>(x.data());
  const auto* b = reinterpret_cast<const unsigned char*>(y.data());
  auto common = std::min(x.size(), y.size()) - word;
  size_t at = 0;
  for (; at + word <= common; at += word)
    if (load_big_u64(a + at) != load_big_u64(b + at))
      return load_big_u64(a + at) < load_big_u64(b + at) ? -1 : 1;
  for (; at < common; ++at)
    if (a[at] != b[at])
      return a[at] - b[at];
  if (x.size() != y.size())
    return x.size() < y.size() ? -1 : 1;
  auto x_sequence = load_little_u64(a + common) >> 8U;
  auto y_sequence = load_little_u64(b + common) >> 8U;
  return x_sequence > y_sequence ? -1 : x_sequence < y_sequence ? 1 : 0;
}

struct memtable_order final : rocksdb::MemTableRep::KeyComparator {
  /// A key begins with its length as a varint. We decode it here, because a
  /// call to RocksDB, even a rare one, makes every comparison save registers.
  rocksdb::Slice decode_key(const char* key) const override {
    size_t size = 0;
    for (unsigned shift = 0;; shift += 7) {
      auto byte = static_cast<unsigned char>(*key++);
      size |= size_t{byte & 0x7fU} << shift;
      if (byte < 0x80) [[likely]]
        return {key, size};
    }
  }

  int operator()(const char* x, const char* y) const override {
    return compare_memtable_keys(decode_key(x), decode_key(y));
  }

  int operator()(const char* x, const rocksdb::Slice& y) const override {
    return compare_memtable_keys(decode_key(x), y);
  }
};

class bytewise_skip_lists final : public rocksdb::SkipListFactory {
public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(
    const rocksdb::MemTableRep::KeyComparator&, rocksdb::Allocator* memory,
    const rocksdb::SliceTransform* prefix, rocksdb::Logger* log) override {
    return SkipListFactory::CreateMemTableRep(order_, memory, prefix, log);
  }

private:
  memtable_order order_; ///< A family keeps its factory while it has memtables.
};

/// Rows with the same prefix share a hint.
class hint_prefix final : public rocksdb::SliceTransform {
public:
  explicit hint_prefix(family where) : where_(where) {}

  const char* Name() const override { return "eventd.hint_prefix"; }

  bool InDomain(const rocksdb::Slice& key) const override {
    // RocksDB passes the key of a row here, without its sequence number.
    return has_insert_hint(where_, key.ToStringView());
  }

  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    auto is_idx = where_.which == family::kind::idx;
    return {key.data(), is_idx ? channel_id_bytes : state_key_prefix_bytes};
  }

private:
  family where_;
};

} // namespace

std::shared_ptr<rocksdb::MemTableRepFactory> bytewise_memtables() {
  return std::make_shared<bytewise_skip_lists>();
}

bool has_insert_hint(family where, std::string_view key) {
  if (where.which == family::kind::idx) {
    auto at = position_of_idx_key(key);
    return at && at->first != log_offset{0};
  }
  return where.which == family::kind::state
         && key.size() == state_key_prefix_bytes
         && key.front() == static_cast<char>(state_row::log_end);
}

std::shared_ptr<const rocksdb::SliceTransform> insert_hints(family where) {
  return std::make_shared<hint_prefix>(where);
}

} // namespace eventd::storage
