// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/own_files.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <optional>
#include <vector>

#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/manifest.hpp"
#include "storage/rocks/synced_mark.hpp"
#include "storage/rocks/wal_frame.hpp"

namespace eventd::storage {

namespace {

namespace fs = std::filesystem;

/// RocksDB numbers all files with one counter. After a crash, the counter may
/// have been ahead of the MANIFEST, but only by a few files.
constexpr uint64_t unrecorded_files_max = 10'000;

/// The kinds up to `manifest` make a database.
enum class file_kind {
  log,
  table,
  manifest,
  options,
  draft, ///< Of `CURRENT` or `IDENTITY`.
  spare,
  info_log,
  current,
  identity,
  time,
  mark,
  hash,
};

/// The name is the prefix, a number of at least `digits` digits, and the
/// suffix. With 0 digits, it has no number.
struct name_form {
  file_kind kind;
  std::string_view prefix;
  size_t digits = 0;
  std::string_view suffix = {};
};

constexpr size_t counter_digits = 6;
constexpr size_t microsecond_digits = 16;

constexpr auto own_name_forms = std::to_array<name_form>({
  {file_kind::log, "", counter_digits, ".log"},
  {file_kind::table, "", counter_digits, ".sst"},
  {file_kind::draft, "", counter_digits, ".dbtmp"},
  {file_kind::manifest, "MANIFEST-", counter_digits},
  {file_kind::options, "OPTIONS-", counter_digits},
  {file_kind::options, "OPTIONS-", counter_digits, ".dbtmp"},
  {file_kind::spare, "SPARE-", 1},
  {file_kind::info_log, "LOG.old.", microsecond_digits},
  {file_kind::info_log, "LOG"},
  {file_kind::current, "CURRENT"},
  {file_kind::identity, "IDENTITY"},
  {file_kind::time, "RECLAIMED"},
  {file_kind::time, "LAST_BACKUP"},
  {file_kind::mark, "SYNCED"},
  {file_kind::mark, "SCRUBBED"},
  {file_kind::hash, "IMPORTED_LOGINS"},
});

/// What the beginning of a file says about its author.
enum class likeness {
  foreign,
  unreadable,
  binary, ///< It may be a damaged file of ours.
  blank,  ///< It may be one of ours after a crash.
  typical,
};

/// No file of ours begins like this.
constexpr std::string_view unreadable_head = "(unreadable)";

struct named_file {
  std::string name;
  name_form form;
  uint64_t number = 0;
  likeness looks = likeness::foreign;
};

/// Returns the number in the name, if the name has exactly this form.
std::optional<uint64_t> number_in_name(std::string_view name,
                                       const name_form& form) {
  if (form.digits == 0)
    return name == form.prefix ? std::optional<uint64_t>{0} : std::nullopt;
  if (!name.starts_with(form.prefix))
    return {};
  name.remove_prefix(form.prefix.size());
  if (!name.ends_with(form.suffix))
    return {};
  name.remove_suffix(form.suffix.size());
  if (name.size() < form.digits
      || (name.size() > form.digits && name[0] == '0'))
    return {};
  return parse_number(name);
}

/// Whether both agree as far as the shorter one goes. A 9 is any digit.
bool fits_pattern(std::string_view head, std::string_view pattern) {
  auto size = std::min(head.size(), pattern.size());
  return std::ranges::equal(
    head.substr(0, size), pattern.substr(0, size), [](char found, char wanted) {
      return wanted == '9' ? found >= '0' && found <= '9' : found == wanted;
    });
}

/// The first key of a block shares 0 bytes with the key before it. In a
/// compressed block, that 0 follows the block's size and LZ4's first token.
bool begins_like_table(std::string_view head) {
  constexpr uint8_t long_literal = 0xf0;
  byte_reader in{head};
  if (in.varint() == 0)
    return in.ok();
  if (in.fixed<uint8_t>() >= long_literal)
    while (in.fixed<uint8_t>() == UINT8_MAX) {
    }
  return in.fixed<uint8_t>() == 0 && in.ok();
}

uint32_t log_of_frame(std::string_view head) {
  constexpr size_t log_at = 8;
  byte_reader in{head};
  in.take(log_at);
  return in.fixed<uint32_t>();
}

bool is_typical(const named_file& file, std::string_view head) {
  constexpr size_t type_at = 6; // In a record of RocksDB, and in a frame.
  constexpr size_t hash_letters_min = 32;
  auto has_only = [head](std::string_view letters) {
    return head.find_first_not_of(letters) == std::string_view::npos;
  };
  auto has_type = [head](char type) {
    return head.size() > type_at && head[type_at] == type;
  };
  auto is_frame = has_type('\xfa');
  auto is_identity = has_only("0123456789abcdef-");
  switch (file.form.kind) {
  case file_kind::log:
    return is_frame && log_of_frame(head) == wal_number(file.name);
  case file_kind::table:
    return begins_like_table(head);
  case file_kind::manifest:
    return has_type('\1');
  case file_kind::spare:
    return is_frame;
  case file_kind::options:
    return fits_pattern(head, "# This is a RocksDB option file.");
  case file_kind::info_log:
    return fits_pattern(head, "9999/99/99-99:99:99.999999 ");
  case file_kind::draft:
    return is_identity || fits_pattern(head, "MANIFEST-999999");
  case file_kind::current:
    return fits_pattern(head, "MANIFEST-999999");
  case file_kind::identity:
    return is_identity;
  case file_kind::time:
    return has_only("0123456789");
  case file_kind::mark:
    return head.contains('\0');
  case file_kind::hash:
    return head.size() >= hash_letters_min
           && has_only("0123456789+/=ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                       "abcdefghijklmnopqrstuvwxyz");
  }
  return false;
}

/// Returns none for a name that eventd never uses. Does not read the file.
std::optional<named_file> parse_file_name(const std::string& name) {
  for (const auto& form : own_name_forms)
    if (auto number = number_in_name(name, form))
      return named_file{name, form, *number};
  return {};
}

likeness likeness_of(const std::string& path, const named_file& file) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored))
    return likeness::foreign;
  auto head = beginning_of_file(path);
  if (head.empty() || head == unreadable_head)
    return head.empty() ? likeness::blank : likeness::unreadable;
  if (is_typical(file, head))
    return likeness::typical;
  // All our binary files have a zero among their first bytes.
  return file.form.kind <= file_kind::manifest && head.contains('\0')
           ? likeness::binary
           : likeness::foreign;
}

/// What `CURRENT`, the MANIFEST and `SYNCED` say about the files.
class recorded_files {
public:
  explicit recorded_files(const std::string& dir)
    : known_(read_manifest(dir)), synced_(read_synced_mark(dir)) {
    newest_ = std::max<uint64_t>(manifest_number(known_.path), synced_.log);
    if (!known_.tables.empty())
      newest_ = std::max(newest_, known_.tables.rbegin()->first);
    if (!known_.removed_tables.empty())
      newest_ = std::max(newest_, *known_.removed_tables.rbegin());
    for (const auto& [family, log] : known_.first_logs) {
      newest_ = std::max(newest_, log);
      first_log_ = std::min(first_log_, log);
    }
  }

  /// Such a file is ours, however damaged it is.
  bool names(const named_file& file) const {
    switch (file.form.kind) {
    case file_kind::log:
      return synced_.log != 0 && wal_number(file.name) == synced_.log
             && (!known_.is_sound || known_.last_sequence < synced_.sequence);
    case file_kind::table:
      return known_.tables.contains(file.number);
    case file_kind::manifest:
      return known_.path.ends_with('/' + file.name);
    default:
      return false;
    }
  }

  /// Learns how far the counter has come, where the records may not say.
  void note(const named_file& file) {
    auto kind = file.form.kind;
    if (file.looks == likeness::typical
        && (kind == file_kind::log
            || (!known_.is_sound && file.form.digits == counter_digits)))
      newest_ = std::max(newest_, file.number);
  }

  bool is_own(const named_file& file, folder_use use) const {
    if (names(file))
      return true;
    // If the database needs it, its open reports why it cannot be read.
    if (file.looks == likeness::unreadable)
      return file.form.digits == 0 || file.form.kind == file_kind::manifest
             || may_be_needed_log(file);
    if (file.looks == likeness::foreign
        || (file.looks == likeness::binary && !may_be_damaged(file)))
      return false;
    return use == folder_use::temporary || file.form.digits != counter_digits
           || is_near(file.number);
  }

  bool may_be_needed_log(const named_file& file) const {
    return file.form.kind == file_kind::log && file.number >= first_log_
           && (synced_.log != 0 ? file.number <= synced_.log
                                : is_near(file.number));
  }

private:
  bool is_near(uint64_t number) const {
    return number - std::min(number, newest_) <= unrecorded_files_max;
  }

  /// A table that a sound MANIFEST lacks is unfinished, and begins as usual.
  bool may_be_damaged(const named_file& file) const {
    return newest_ != 0
           && (file.form.kind != file_kind::table || !known_.is_sound
               || known_.removed_tables.contains(file.number));
  }

  manifest known_;
  synced_point synced_;
  uint64_t first_log_ = UINT64_MAX;
  uint64_t newest_ = 0;
};

failure file_failure(const std::string& path, const std::error_code& why) {
  return {ec::io_error, path + ": " + why.message()};
}

bool has_entry(const std::string& path) {
  std::error_code ignored; // Whoever uses the path next reports it.
  return fs::exists(fs::symlink_status(path, ignored));
}

} // namespace

std::string beginning_of_file(const std::string& path) {
  std::string head(wal_frame_bytes, '\0');
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) // A pipe would block.
    return {};
  std::ifstream file{path, std::ios::binary};
  if (!file || file.read(head.data(), std::ssize(head)).bad())
    return std::string{unreadable_head};
  head.resize(head.find_last_not_of('\0') + 1);
  return head;
}

bool looks_like_own_file(const std::string& path) {
  auto file = parse_file_name(fs::path{path}.filename().string());
  return file && likeness_of(path, *file) != likeness::foreign;
}

result<directory_listing> list_directory(const std::string& dir,
                                         folder_use use) {
  directory_listing listing;
  std::error_code why;
  if (!fs::exists(dir, why) && !why)
    return listing;
  recorded_files records{dir};
  std::vector<named_file> files;
  for (fs::directory_iterator entry{dir, why}; !why && entry != fs::end(entry);
       entry.increment(why)) {
    auto file = parse_file_name(entry->path().filename().string());
    if (!file)
      continue;
    // There may be very many tables, so a start reads only the unknown ones.
    if (!records.names(*file))
      file->looks = likeness_of(entry->path().string(), *file);
    records.note(files.emplace_back(std::move(*file)));
  }
  if (why)
    return file_failure(dir, why);
  for (const auto& file : files) {
    if (records.is_own(file, use)) {
      listing.own.insert(file.name);
      listing.has_database |= file.form.kind <= file_kind::manifest;
    } else if (file.form.digits == 0) {
      listing.in_the_way.insert(file.name);
    } else if (records.may_be_needed_log(file)) {
      listing.doubtful_log = file.name;
    }
  }
  // Beside our other files, it is more likely damaged than foreign.
  if (listing.has_database && listing.in_the_way.erase("CURRENT") != 0)
    listing.own.insert("CURRENT");
  return listing;
}

result<void> move_out_of_the_way(const std::string& path,
                                 const warning_sink& warn) {
  if (!has_entry(path))
    return {};
  std::string aside;
  for (size_t n = 1; aside.empty() || has_entry(aside); ++n)
    aside = path + ".foreign-" + std::to_string(n);
  std::error_code why;
  fs::rename(path, aside, why);
  if (why)
    return file_failure(path, why);
  if (warn)
    warn(path
         + " is not eventd's or is damaged, and eventd needs that name; "
           "the file is now "
         + aside);
  return {};
}

result<void> move_if_foreign(const std::string& path,
                             const warning_sink& warn) {
  return looks_like_own_file(path) ? result<void>{}
                                   : move_out_of_the_way(path, warn);
}

result<void> remove_own_folder(const std::string& dir,
                               std::initializer_list<std::string_view> extras) {
  if (!has_entry(dir))
    return {};
  failure is_foreign{ec::conflict,
                     dir
                       + " has data that eventd has not written, and eventd "
                         "needs that name; remove it, or move it elsewhere"};
  std::error_code why;
  if (!fs::is_directory(fs::symlink_status(dir, why)))
    return is_foreign;
  auto listing = EVENTD_TRY(list_directory(dir, folder_use::temporary));
  std::vector<std::string> names{listing.own.begin(), listing.own.end()};
  names.insert(names.end(), extras.begin(), extras.end());
  if (beginning_of_file(dir + "/LOCK").empty())
    names.emplace_back("LOCK");
  for (const auto& name : names)
    if (fs::remove_all(fs::path{dir} / name, why); why)
      return file_failure(dir + '/' + name, why);
  fs::remove(dir, why);
  if (why == std::errc::directory_not_empty)
    return is_foreign;
  return why ? file_failure(dir, why) : result<void>{};
}

} // namespace eventd::storage
