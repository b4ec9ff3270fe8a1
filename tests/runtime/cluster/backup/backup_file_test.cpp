// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/backup_file.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

namespace {

std::string small_backup() {
  std::string out;
  backup_writer writer;
  writer.add(out, backup_frame::about, "{}");
  writer.add(out, backup_frame::file, "1.sst");
  writer.add(out, backup_frame::data, "abc");
  writer.add(out, backup_frame::end, "");
  return out;
}

/// Returns all kinds and payloads, or "refused".
std::string read_backup(std::string_view bytes, size_t piece_bytes) {
  std::string seen;
  backup_reader reader{[&](backup_frame kind, std::string_view payload) {
    (seen += static_cast<char>(kind)) += payload;
    return result<void>{};
  }};
  for (size_t i = 0; i < bytes.size(); i += piece_bytes)
    if (!reader.feed(bytes.substr(i, piece_bytes)))
      return "refused";
  return reader.finish() ? seen : "refused";
}

} // namespace

TEST_CASE("a backup has the documented bytes, and is read in any pieces",
          "[backup]") {
  using namespace std::string_view_literals;
  auto bytes = small_backup();
  CHECK(bytes.starts_with("eventd backup 1\na\2\0\0\0{}\xd9\xc5\x47\x97"sv));
  for (size_t piece_bytes = 1; piece_bytes <= bytes.size(); ++piece_bytes)
    CHECK(read_backup(bytes, piece_bytes) == "a{}f1.sstdabce");
}

TEST_CASE("a backup is refused after any cut, and with any wrong bit",
          "[backup]") {
  auto bytes = small_backup();
  for (size_t i = 0; i < bytes.size(); ++i) {
    CHECK(read_backup(bytes.substr(0, i), 7) == "refused");
    for (unsigned bit = 0; bit < 8; ++bit) {
      auto other = bytes;
      other[i] = static_cast<char>(other[i] ^ 1 << bit);
      CHECK(read_backup(other, 7) == "refused");
    }
  }
}

TEST_CASE("a backup names only files of the database, and keys", "[backup]") {
  for (const auto* name : {"CURRENT", "MANIFEST-000005", "OPTIONS-000007",
                           "000012.sst", "000004.log", "access/ca.key"})
    CHECK(is_backup_name(name));
  for (const auto* name :
       {"", "..", "/1.sst", "../1.sst", ".sst", "SYNCED", "MANIFEST-1/x",
        "access/", "access/..", "access/a/b"})
    CHECK_FALSE(is_backup_name(name));
}

} // namespace eventd::runtime
