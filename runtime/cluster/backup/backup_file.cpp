// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/backup_file.hpp"

#include <algorithm>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr std::string_view backup_line = "eventd backup 1\n";
constexpr size_t backup_version_at = backup_line.size() - 2;

/// A frame is [1 kind][4 length][payload][4 CRC].
constexpr size_t frame_head_bytes = 5;
constexpr size_t frame_crc_bytes = 4;

failure no_backup() {
  return {ec::corrupt_record, "is not a file that eventctl backup has made, or "
                              "is still compressed or encrypted"};
}

} // namespace

bool is_backup_name(std::string_view name) {
  if (name.find('\0') != name.npos)
    return false;
  if (auto folder = std::string_view{"access/"}; name.starts_with(folder)) {
    name.remove_prefix(folder.size());
    return !name.empty() && name != "." && name != ".."
           && name.find('/') == name.npos;
  }
  auto is_numbered = [name](std::string_view start, std::string_view end) {
    auto rest = name.substr(std::min(start.size(), name.size()));
    return name.starts_with(start) && rest.ends_with(end)
           && parse_number(rest.substr(0, rest.size() - end.size()));
  };
  return name == "CURRENT" || name == earlier_cursors_name
         || is_numbered("MANIFEST-", "") || is_numbered("OPTIONS-", "")
         || is_numbered("", ".sst") || is_numbered("", ".log");
}

void backup_writer::add(std::string& out, backup_frame kind,
                        std::string_view payload) {
  if (!std::exchange(has_begun_, true))
    out += backup_line;
  auto start = out.size();
  out += static_cast<char>(kind);
  storage::put_fixed(out, static_cast<uint32_t>(payload.size()));
  out += payload;
  crc_ = storage::crc32c(std::string_view{out}.substr(start), crc_);
  storage::put_fixed(out, crc_);
}

result<void> backup_reader::feed(std::string_view bytes) {
  unread_ += bytes;
  std::string_view rest = unread_;
  while (!rest.empty()) {
    auto used = EVENTD_TRY(at_ == 0 ? read_first_line(rest) : read_frame(rest));
    if (used == 0)
      break;
    at_ += used;
    rest.remove_prefix(used);
  }
  unread_.erase(0, unread_.size() - rest.size());
  return {};
}

result<void> backup_reader::finish() const {
  if (at_ == 0 && unread_.empty())
    return failure{ec::corrupt_record, "is empty"};
  if (last_ != backup_frame::end)
    return failure{ec::corrupt_record, "is cut short: it ends after "
                                         + std::to_string(at_ + unread_.size())
                                         + " bytes"};
  return {};
}

/// @returns the bytes that it has used; 0 if it needs more
result<size_t> backup_reader::read_first_line(std::string_view bytes) {
  if (!backup_line.starts_with(bytes.substr(0, backup_version_at)))
    return no_backup();
  if (bytes.size() < backup_line.size())
    return size_t{0};
  if (!bytes.starts_with(backup_line))
    return failure{ec::format_too_new,
                   "is damaged, or was made by a newer version of eventd"};
  return backup_line.size();
}

result<size_t> backup_reader::read_frame(std::string_view bytes) {
  if (last_ == backup_frame::end)
    return damaged("there is more after its end");
  storage::byte_reader in{bytes};
  auto kind = static_cast<backup_frame>(in.fixed<uint8_t>());
  auto size = in.fixed<uint32_t>();
  if (size > backup_frame_bytes_max)
    return damaged("a length is wrong");
  auto payload = in.take(size);
  auto stored = in.fixed<uint32_t>();
  if (!in.ok())
    return size_t{0};
  crc_ = storage::crc32c(bytes.substr(0, frame_head_bytes + size), crc_);
  if (crc_ != stored)
    return damaged("a checksum is wrong");
  if (!may_follow(kind, payload))
    return damaged("it has something that does not belong in a backup");
  last_ = kind;
  EVENTD_TRY(take_(kind, payload));
  return frame_head_bytes + size + frame_crc_bytes;
}

bool backup_reader::may_follow(backup_frame kind,
                               std::string_view payload) const {
  if (last_ == backup_frame{})
    return kind == backup_frame::about;
  if (kind == backup_frame::file)
    return is_backup_name(payload);
  return (kind == backup_frame::data || kind == backup_frame::end)
         && last_ != backup_frame::about;
}

failure backup_reader::damaged(std::string_view what) const {
  return {ec::corrupt_record, "is damaged after byte " + std::to_string(at_)
                                + ": " + std::string{what}};
}

} // namespace eventd::runtime
