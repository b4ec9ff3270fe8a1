// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/manifest.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <rocksdb/env.h>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/data_features.hpp"
#include "storage/rocks/frame_check.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/synced_mark.hpp"

namespace eventd::storage {

namespace {

/// The fields of a record that our options cause (db/version_edit.h).
enum class edit_tag : uint64_t {
  comparator = 1,
  first_log = 2,
  next_file = 3,
  last_sequence = 4,
  removed_table = 6,
  previous_log = 9,
  kept_log = 10,
  new_table = 103,
  family = 200,
  family_name = 201,
  dropped_family = 202,
  last_family = 203,
  group = 300,
  ignorable = 8'192, ///< This and all above are followed by a string.
};

std::pair<uint64_t, manifest::table> read_new_table(byte_reader& in) {
  constexpr uint64_t last_field = 1;
  auto user_key = [&in] {
    auto key = in.string();
    return std::string{key.substr(0, key.size() - sizeof(uint64_t))};
  };
  in.varint(); // The level.
  auto number = in.varint();
  in.varint(); // The size.
  manifest::table x{0, user_key(), user_key()};
  in.varint(); // The lowest and the highest sequence number.
  in.varint();
  while (in.ok() && in.varint() != last_field)
    in.string();
  return {number, std::move(x)};
}

bool apply_edit(byte_reader in, manifest& out) {
  std::map<uint64_t, manifest::table> added;
  uint32_t family = 0;
  uint64_t first_log = 0;
  while (in.ok() && !in.at_end()) {
    switch (std::min(edit_tag{in.varint()}, edit_tag::ignorable)) {
    case edit_tag::first_log:
      first_log = in.varint();
      break;
    case edit_tag::last_sequence:
      out.last_sequence = std::max(out.last_sequence, in.varint());
      break;
    case edit_tag::removed_table:
      in.varint(); // The level.
      out.tables.erase(*out.removed_tables.insert(in.varint()).first);
      break;
    case edit_tag::new_table:
      added.insert(read_new_table(in));
      break;
    case edit_tag::family:
      family = static_cast<uint32_t>(in.varint());
      break;
    case edit_tag::next_file:
    case edit_tag::previous_log:
    case edit_tag::kept_log:
    case edit_tag::last_family:
    case edit_tag::group:
      in.varint();
      break;
    case edit_tag::family_name:
      if (in.string().starts_with(feature_mark_prefix))
        out.marks.insert(family);
      break;
    case edit_tag::dropped_family:
      break;
    case edit_tag::comparator:
    case edit_tag::ignorable:
      in.string();
      break;
    default:
      return false;
    }
  }
  out.first_logs[family] = std::max(out.first_logs[family], first_log);
  for (auto& [number, table] : added) {
    table.family = family;
    out.tables[number] = std::move(table);
    out.removed_tables.erase(number); // It has moved to another level.
  }
  return in.ok();
}

} // namespace

manifest read_manifest(const std::string& dir) {
  auto* env = rocksdb::Env::Default();
  manifest out;
  std::string name;
  std::string bytes;
  auto synced = read_synced_manifest(dir);
  auto is_sound = rocksdb::ReadFileToString(env, dir + "/CURRENT", &name).ok();
  name = name.substr(0, name.find('\n'));
  if (manifest_number(name) == 0 || !env->FileExists(dir + '/' + name).ok()) {
    std::vector<std::string> names;
    if (!env->GetChildren(dir, &names).ok())
      return out;
    std::erase_if(names, [&dir](const std::string& x) {
      return manifest_number(x) == 0 || !looks_like_own_file(dir + '/' + x);
    });
    if (names.empty())
      return out;
    name = *std::ranges::max_element(names, {}, manifest_number);
    is_sound = false;
  }
  out.path = dir + '/' + name;
  is_sound = rocksdb::ReadFileToString(env, out.path, &bytes).ok() && is_sound;
  out.is_cut
    = synced.number == manifest_number(name)
      && synced.crc != crc32c(std::string_view{bytes}.substr(0, synced.bytes));
  auto is_whole = each_record(bytes, [&](const std::string& record) {
    is_sound = apply_edit(byte_reader{record}, out) && is_sound;
  });
  out.is_sound = is_sound && is_whole && !out.is_cut && !out.first_logs.empty();
  return out;
}

uint32_t manifest_number(const std::string& path) {
  constexpr std::string_view prefix = "MANIFEST-";
  auto name = std::string_view{path}.substr(path.rfind('/') + 1);
  if (!name.starts_with(prefix))
    return 0;
  return static_cast<uint32_t>(
    parse_number(name.substr(prefix.size())).value_or(0));
}

std::string numbered_file(const std::string& dir, uint64_t number,
                          const char* ending) {
  constexpr size_t digits = 6;
  auto name = std::to_string(number);
  name.insert(0, digits - std::min(digits, name.size()), '0');
  return dir + '/' + name + ending;
}

} // namespace eventd::storage
