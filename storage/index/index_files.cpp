// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/index_files.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <fcntl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "storage/codec/crc32c.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::storage {

namespace {

constexpr std::string_view index_secret_name = "SECRET";
/// Each file is written under this name first. Version 0.13.0 used "partial".
constexpr std::string_view index_partial_name = ".eventd-partial";
constexpr const char* table_suffix = ".subjects";
constexpr uint64_t disk_block_bytes = 4'096;

failure index_failure(const std::string& path, int code) {
  return {ec::io_error, path + ": " + std::generic_category().message(code)};
}

/// Returns a checksum of a file, unless it is missing or is a valid secret.
std::optional<uint32_t> checksum_of_foreign(const std::string& path) {
  constexpr size_t crc_bytes = sizeof(uint32_t);
  std::ifstream file{path};
  std::string bytes(disk_block_bytes, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<size_t>(file.gcount()));
  auto body = std::string_view{bytes}.substr(
    0, bytes.size() - std::min(bytes.size(), crc_bytes));
  auto crc = byte_reader{std::string_view{bytes}.substr(body.size())}
               .fixed<uint32_t>();
  return crc == crc32c(body) ? std::nullopt : std::optional{crc32c(bytes)};
}

/// All files of the index have numbers with zero bytes near their beginning.
bool is_foreign_text(const std::string& path) {
  auto head = beginning_of_file(path);
  return !head.empty() && !head.contains('\0');
}

} // namespace

index_secret draw_index_secret() {
  index_secret secret{};
  auto failed = getentropy(secret.data(), sizeof(secret));
  EVENTD_ASSERT(failed == 0);
  return secret;
}

index_files::index_files(options settings) : settings_(std::move(settings)) {
  is_secret_stored_ = load_secret();
  if (!is_secret_stored_) {
    secret_ = settings_.new_secret;
    settings_.ends.clear();
  }
  load_runs();
  settings_.ends = {};
}

std::string index_files::path_of(index_shelf shelf, offset_range range) const {
  return settings_.folder + '/' + std::to_string(shelf.channel.value) + '-'
         + std::to_string(range.first.value) + '-'
         + std::to_string(range.end.value)
         + (shelf.has_tables ? table_suffix : "");
}

uint32_t index_files::seed_of(index_shelf shelf, offset_range range) const {
  std::string place;
  for (auto word : {secret_[0], secret_[1], shelf.channel.value,
                    range.first.value, range.end.value})
    put_fixed(place, word);
  return crc32c(place);
}

std::string index_files::secret_file() const {
  std::string bytes;
  for (auto word : secret_)
    put_fixed(bytes, word);
  bytes += settings_.owner;
  put_fixed(bytes, crc32c(bytes));
  return bytes;
}

bool index_files::load_secret() {
  std::ifstream file{settings_.folder + '/' + std::string{index_secret_name}};
  std::string bytes(secret_file().size(), '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  byte_reader in{bytes};
  for (auto& word : secret_)
    word = in.fixed<uint64_t>();
  return file && bytes == secret_file();
}

void index_files::load_runs() {
  namespace fs = std::filesystem;
  std::error_code failed;
  for (fs::directory_iterator file{settings_.folder, failed};
       !failed && file != fs::end(file); file.increment(failed)) {
    auto path = file->path().string();
    auto name = file->path().filename().string();
    auto is_table = name.ends_with(table_suffix);
    auto rest = std::string_view{name}.substr(0, name.rfind('.'));
    auto number
      = [&] { return parse_number(take_word(rest, '-')).value_or(0); };
    index_shelf shelf{channel_id{number()}, is_table};
    offset_range range{log_offset{number()}, log_offset{number()}};
    auto end = settings_.ends.find(shelf.channel);
    std::error_code unreadable;
    auto bytes = file->file_size(unreadable);
    auto has_name
      = name == "partial" || name == index_partial_name
        || (path == path_of(shelf, range) && range.first < range.end);
    if (unreadable || !has_name || is_foreign_text(path)
        || (!is_table && !is_run_file(path, bytes, range.size())))
      continue;
    auto is_run = end != settings_.ends.end() && range.first < range.end
                  && range.end <= end->second;
    if (!is_run && bytes == 0)
      continue; // Nothing shows whose it is.
    // A crash may have left both a merged run and its parts.
    auto other = is_run ? run_from(shelf, range.first) : std::nullopt;
    if (!is_run
        || (other && other->first < range.end
            && other->size() > range.size())) {
      dropped_paths_.push_back(path);
      continue;
    }
    add(shelf, range, bytes);
  }
}

void index_files::add(index_shelf shelf, offset_range range, uint64_t bytes) {
  drop(shelf, range);
  bytes = (bytes + disk_block_bytes - 1) / disk_block_bytes * disk_block_bytes;
  runs_[shelf][range.end] = {range, bytes};
  bytes_ += bytes;
}

bool index_files::is_checked(index_shelf shelf, offset_range range) const {
  const std::lock_guard guard{mutex_};
  auto found = runs_.find(shelf);
  if (found == runs_.end())
    return false;
  auto run = found->second.find(range.end);
  return run != found->second.end() && run->second.range == range
         && run->second.checked_history == history_;
}

void index_files::note_checked(index_shelf shelf, offset_range range,
                               uint64_t history) {
  const std::lock_guard guard{mutex_};
  if (auto found = runs_.find(shelf); found != runs_.end())
    if (auto run = found->second.find(range.end);
        run != found->second.end() && run->second.range == range)
      run->second.checked_history = history;
}

std::vector<channel_id> index_files::channels() const {
  const std::lock_guard guard{mutex_};
  std::vector<channel_id> all;
  all.reserve(runs_.size());
  for (const auto& [shelf, runs] : runs_)
    if (all.empty() || all.back() != shelf.channel)
      all.push_back(shelf.channel);
  return all;
}

std::vector<offset_range> index_files::runs(index_shelf shelf) const {
  const std::lock_guard guard{mutex_};
  std::vector<offset_range> all;
  if (auto found = runs_.find(shelf); found != runs_.end())
    for (const auto& [end, run] : found->second)
      all.push_back(run.range);
  return all;
}

log_offset index_files::end_of(channel_id channel) const {
  const std::lock_guard guard{mutex_};
  auto found = runs_.find(channel);
  return found == runs_.end() ? log_offset{} : found->second.rbegin()->first;
}

std::optional<offset_range> index_files::run_from(index_shelf shelf,
                                                  log_offset at) const {
  const std::lock_guard guard{mutex_};
  auto found = runs_.find(shelf);
  if (found == runs_.end())
    return {};
  auto run = found->second.upper_bound(at);
  if (run == found->second.end())
    return {};
  return run->second.range;
}

template <class File>
bool index_files::read_file(
  index_shelf shelf, log_offset at,
  const std::function<result<void>(const File&)>& use) {
  for (auto range = run_from(shelf, at); range && range->first <= at;) {
    auto path = path_of(shelf, *range);
    auto file = File::open(path, *range, seed_of(shelf, *range));
    auto done = file ? use(*file) : file.error();
    if (done || done.error() != ec::corrupt_record)
      return done.has_value();
    // A merge may have replaced the file meanwhile.
    if (auto tried = std::exchange(range, run_from(shelf, at)); tried != range)
      continue;
    ++damaged_files_;
    settings_.warn("the index file " + path
                   + " cannot be used, and is rebuilt: " + done.error().detail);
    const std::lock_guard guard{mutex_};
    if (drop(shelf, *range) > 0)
      damaged_channels_.push_back(shelf.channel);
    break;
  }
  return false;
}

bool index_files::read(
  channel_id channel, log_offset at,
  const std::function<result<void>(const run_file&)>& use) {
  return read_file(channel, at, use);
}

bool index_files::read_table(
  channel_id channel, log_offset at,
  const std::function<result<void>(const subject_table&)>& use) {
  return read_file(tables_of(channel), at, use);
}

std::optional<index_run> index_files::read_run(channel_id channel,
                                               log_offset at) {
  std::optional<index_run> run;
  read(channel, at, [&run](const run_file& file) -> result<void> {
    auto all = EVENTD_TRY(file.read(columns_through(), file.range()));
    run = std::move(all);
    return {};
  });
  return run;
}

size_t index_files::drop(index_shelf shelf, offset_range range) {
  auto found = runs_.find(shelf);
  if (found == runs_.end())
    return 0;
  auto& runs = found->second;
  size_t count = 0;
  for (auto run = runs.upper_bound(range.first);
       run != runs.end() && run->second.range.first < range.end; ++count) {
    dropped_paths_.push_back(path_of(shelf, run->second.range));
    bytes_ -= run->second.bytes;
    run = runs.erase(run);
  }
  if (runs.empty())
    runs_.erase(found);
  return count;
}

void index_files::remove(index_shelf shelf, offset_range range) {
  const std::lock_guard guard{mutex_};
  drop(shelf, range);
}

result<uint64_t>
index_files::store(const std::string& path,
                   const std::function<result<void>(const byte_sink&)>& make,
                   bool is_synced) const {
  auto partial = settings_.folder + '/' + std::string{index_partial_name};
  auto file
    = ::open(partial.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0)
    return index_failure(path, errno);
  uint64_t size = 0;
  auto done = make([&](std::string_view bytes) -> result<void> {
    size += bytes.size();
    while (!bytes.empty()) {
      auto written = ::write(file, bytes.data(), bytes.size());
      if (written >= 0)
        bytes.remove_prefix(static_cast<size_t>(written));
      else if (errno != EINTR)
        return index_failure(path, errno);
    }
    return {};
  });
  if (done && is_synced && ::fdatasync(file) != 0)
    done = index_failure(path, errno);
  if (::close(file) != 0 && done)
    done = index_failure(path, errno);
  if (done && ::rename(partial.c_str(), path.c_str()) != 0)
    done = index_failure(path, errno);
  if (done)
    return size;
  ::unlink(partial.c_str());
  return done.error();
}

/// Somebody may have deleted the folder or its files to free space.
result<void> index_files::store_secret() {
  auto path = settings_.folder + '/' + std::string{index_secret_name};
  if (is_secret_stored_ && ::access(path.c_str(), F_OK) == 0)
    return {};
  ::mkdir(settings_.folder.c_str(), 0700);
  if (auto other = checksum_of_foreign(path))
    if (auto aside = path + '.' + std::to_string(*other);
        ::rename(path.c_str(), aside.c_str()) == 0)
      settings_.warn(path + " is damaged or is not eventd's; it is now "
                     + aside);
  auto done = store(
    path, [this](const byte_sink& out) { return out(secret_file()); },
    /*is_synced=*/true);
  is_secret_stored_ = done.has_value();
  return done ? result<void>{} : done.error();
}

result<void> index_files::write(channel_id channel, const index_run& run,
                                bool is_synced) {
  auto make = [&run](uint32_t seed, const byte_sink& out) {
    return out(encode_run(run, seed));
  };
  return write(channel, {run.first, run.end()}, make, is_synced);
}

result<void> index_files::write(index_shelf shelf, offset_range range,
                                const file_maker& make, bool is_synced) {
  EVENTD_TRY(store_secret());
  auto path = path_of(shelf, range);
  if (is_foreign_text(path))
    EVENTD_TRY(move_out_of_the_way(path, settings_.warn));
  auto fill
    = [&](const byte_sink& out) { return make(seed_of(shelf, range), out); };
  auto bytes = EVENTD_TRY(store(path, fill, is_synced));
  const std::lock_guard guard{mutex_};
  add(shelf, range, bytes);
  std::erase(dropped_paths_, path);
  return {};
}

result<std::vector<channel_id>> index_files::sweep(bool is_final) {
  std::unique_lock lock{mutex_};
  auto paths = std::exchange(dropped_paths_, {});
  lock.unlock();
  std::optional<failure> problem;
  std::erase_if(paths, [&problem](const std::string& path) {
    if (::unlink(path.c_str()) == 0 || errno == ENOENT)
      return true;
    problem = index_failure(path, errno);
    return false;
  });
  if (auto folder
      = is_final ? ::open(settings_.folder.c_str(), O_RDONLY | O_CLOEXEC) : -1;
      folder >= 0) {
    if (::fsync(folder) != 0)
      problem = index_failure(settings_.folder, errno);
    ::close(folder);
  }
  lock.lock();
  dropped_paths_.insert(dropped_paths_.end(), paths.begin(), paths.end());
  if (problem)
    return *problem;
  return std::exchange(damaged_channels_, {});
}

} // namespace eventd::storage
