// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/backup_maker.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <thread>

#include <boost/json/serialize.hpp>
#include <caf/detail/scope_guard.hpp>
#include <caf/logger.hpp>
#include <caf/scoped_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/budgets/admission.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/base/object/document.hpp"
#include "actors/log/replica/trim_pause.hpp"
#include "runtime/base/config/directories.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/backup/renewal.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/erasure.hpp"
#include "storage/rocks/frame_check.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/table_rows.hpp"
#include "storage/state/lone_shard.hpp"

namespace eventd::runtime {

namespace {

/// What a backup holds in memory, and gives to an I/O thread at a time.
constexpr uint64_t backup_piece_bytes = uint64_t{256} << 10;

/// How long a follower may take to get what its leaders have.
constexpr int64_t catch_up_timeout_us = 20'000'000;

/// A backup names this many channels that it lacks, and counts the others.
constexpr size_t named_channels_max = 100;

failure backup_stopped() {
  return {ec::shutting_down, "the node is stopping"};
}

/// Returns where each channel is that has no events on the disk, by its name.
result<std::map<std::string, std::string>>
channels_elsewhere(const storage::database& db) {
  std::map<uint64_t, std::string> engines;
  auto note = [&engines](const std::string&, storage::byte_reader in) {
    in.varint();
    auto text = in.string();
    if (text.find(R"("engine":)") == text.npos)
      return;
    if (auto x = actors::parse_document(text))
      engines[actors::number_at(*x, "status.eventd.id")]
        = actors::string_at(*x, "status.eventd.engine");
  };
  EVENTD_TRY(storage::each_row(db, storage::state_row::resource, shard_id{0},
                               note, true));
  std::map<std::string, std::string> found;
  for (uint32_t i = 0; i < db.shards(); ++i) {
    auto rows = EVENTD_TRY(storage::shard_state::channel_rows(db, shard_id{i}));
    for (const auto& x : rows)
      if (auto where = x.in_memory ? "memory" : engines[x.id.value];
          x.in_memory || where == "kafka" || where == "jetstream")
        found[x.namespace_name + '/' + x.name] = where;
  }
  return found;
}

} // namespace

backup_maker::backup_maker(backup_wiring wiring)
  : folder_(std::filesystem::path{wiring.data_dir}
            / storage::checkpoint_folder),
    last_(wiring.data_dir), wiring_(std::move(wiring)) {
  clean_up();
}

result<std::string> backup_maker::begin(bool without_majority) {
  std::lock_guard guard{mutex_};
  if (is_closed_)
    return backup_stopped();
  auto done = take_checkpoint(without_majority);
  if (done && !damage_.empty()) {
    // The node still has in its memory what the write-ahead log should have.
    done = wiring_.database->flush();
    if (done)
      done = take_checkpoint(without_majority);
  }
  if (!done)
    return done.error();
  auto about = EVENTD_TRY(describe(without_majority));
  had_room_ = !wiring_.reserve->low();
  std::string out;
  writer_ = {};
  writer_.add(out, backup_frame::about, about);
  return out;
}

result<void> backup_maker::take_checkpoint(bool without_majority) {
  clean_up();
  if (auto why = make_directories(folder_, std::filesystem::perms::owner_all))
    return file_error(folder_, why);
  auto done = save_keys();
  // A node that is far behind must not hold up retention.
  if (done && !without_majority)
    done = catch_up();
  if (!done)
    return done;
  done = without_majority ? save_cursors() : save_cursors_and_catch_up();
  auto files
    = done ? wiring_.database->checkpoint(folder_.string()) : done.error();
  if (!without_majority && !pause_trims(""))
    spdlog::warn("backup: not all leaders answer, so retention may wait for up "
                 "to {} s",
                 actors::trim_pause_ms / 1'000);
  if (!files)
    return files.error();
  files_.insert(files_.end(), files->begin(), files->end());
  return note_damage(
    storage::check_logs(folder_.string(), {files->begin(), files->end()}));
}

/// The shards of a node are not all equally far. A cursor could be ahead of the
/// shard to which its subscription or source has written, and a restore would
/// then lose those events. So the cursors are saved first, and the checkpoint
/// waits for all that was committed until then. Trims pause, so that it also
/// has all events that those cursors have not passed.
result<void> backup_maker::save_cursors_and_catch_up() {
  // The other half is for clocks that differ.
  auto end_us = steady_us() + int64_t{actors::trim_pause_ms} / 2 * 1'000;
  auto done = pause_trims(std::to_string(
    wiring_.map->clock().now_ms(wall_ms(), steady_us() / 1'000)));
  if (done)
    done = catch_up();
  if (done)
    done = save_cursors();
  if (done)
    done = catch_up();
  if (done && steady_us() > end_us)
    return failure{ec::not_ready, "this node follows its leaders too slowly; "
                                  "take the backup from another one"};
  return done;
}

/// Damage does not end a backup, because the rest may be all that is left.
result<void> backup_maker::note_damage(const result<void>& checked) {
  if (checked || checked.error() != ec::corrupt_store)
    return checked;
  // The files of the checkpoint are those of the data directory.
  auto text = checked.error().detail;
  auto part = folder_.filename().string() + '/';
  for (size_t at = 0; (at = text.find(part)) != text.npos;)
    text.erase(at, part.size());
  spdlog::error("backup: a file is damaged: {}", text);
  if (damage_.empty())
    damage_ = std::move(text);
  return {};
}

/// Calls `take` with the answer. It tries once even if the node stops.
result<void> backup_maker::ask_leader(shard_id shard, auto take,
                                      const auto&... request) {
  constexpr std::chrono::seconds max_wait{2};
  auto end_us = steady_us() + int64_t{limits::owner_patience_ms} * 1'000;
  // CAF binds this thread to its logger, and the node's stop would wait for the
  // thread to end. But the thread belongs to a pool.
  auto unbind = caf::detail::make_scope_guard(
    [] { caf::logger::set_current_actor_system(nullptr); });
  caf::scoped_actor self{*wiring_.system};
  // CAF 0.17 needs an untyped handle for an answer without a value.
  auto own = caf::actor_cast<caf::actor>(wiring_.shards[shard.value]);
  do {
    auto has_failed = false;
    auto fail = [&](const caf::error&) { has_failed = true; };
    actors::call_address to;
    to.kind = actors::call_target::replica;
    to.shard = shard;
    to.node = wiring_.map->owner(shard);
    if (to.node == 0 || to.node == wiring_.map->self())
      self->request(own, max_wait, request...).receive(take, fail);
    else
      self
        ->request(wiring_.link, max_wait, actors::atom::call_v, to,
                  caf::make_message(request...))
        .receive(take, fail);
    if (!has_failed)
      return {};
    if (steady_us() >= end_us)
      return failure{ec::not_leader,
                     "no leader of shard " + std::to_string(shard.value)
                       + " answers, so this node may lack events; if the other "
                         "nodes are lost for good, use eventctl backup "
                         "--without-majority"};
    std::this_thread::sleep_for(
      std::chrono::milliseconds{limits::owner_retry_ms});
  } while (!is_closed_);
  return backup_stopped();
}

/// @param since_ms empty ends the pause, in all shards that answer
result<void> backup_maker::pause_trims(const std::string& since_ms) {
  // A node that is alone always stores a copy before the trim that follows it.
  if (!wiring_.link || !wiring_.members.all_speak(actors::feature::overdraft))
    return {};
  actors::cursor_commit row{actors::trim_pause_row(wiring_.map->self()),
                            storage::no_channel, since_ms, true};
  auto ignore = [] {};
  result<void> done;
  for (uint32_t i = 0; (done || since_ms.empty()) && i < wiring_.shards.size();
       ++i)
    if (auto ok = ask_leader(shard_id{i}, ignore, actors::atom::commit_v, row);
        !ok)
      done = ok;
  return done;
}

/// Waits until the rows on this node's disk show all that is committed now.
result<void> backup_maker::catch_up() {
  std::vector<raft_index> wanted;
  auto take = [&](raft_index committed) { wanted.push_back(committed); };
  for (uint32_t i = 0; i < wiring_.shards.size(); ++i)
    EVENTD_TRY(ask_leader(shard_id{i}, take, actors::atom::confirm_v));
  auto end_us = steady_us() + catch_up_timeout_us;
  for (uint32_t i = 0; i < wanted.size();) {
    auto applied = EVENTD_TRY(storage::load_index(
      *wiring_.database, storage::state_row::applied, shard_id{i}));
    if (applied >= wanted[i])
      ++i;
    else if (is_closed_)
      return backup_stopped();
    else if (steady_us() >= end_us)
      return failure{ec::not_ready, "this node is behind the leader of shard "
                                      + std::to_string(i)
                                      + "; take the backup from another one"};
    else
      std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
  return {};
}

result<void> backup_maker::save_cursors() {
  auto path = folder_ / earlier_cursors_name;
  std::ofstream out{path, std::ios::binary};
  uint64_t size = 0;
  for (uint32_t i = 0; i < wiring_.shards.size(); ++i) {
    auto save = [&](const storage::put_cursors::row& x) {
      auto bytes = saved_cursor(i, x);
      out << bytes;
      size += bytes.size();
    };
    EVENTD_TRY(
      storage::each_cursor(*wiring_.database, shard_id{i}, save, true));
  }
  if (!out.flush())
    return file_error(path, {errno, std::generic_category()});
  files_.emplace_back(earlier_cursors_name, size);
  return {};
}

/// Copies them, because they may be replaced or be links to other disks.
result<void> backup_maker::save_keys() {
  namespace fs = std::filesystem;
  auto from = fs::path{wiring_.data_dir} / "access";
  std::error_code why;
  if (!fs::exists(from, why) && !why)
    return {};
  if (!why)
    fs::create_directory(folder_ / "access", why);
  if (why)
    return file_error(from, why);
  for (fs::directory_iterator x{from, why}; !why && x != fs::end(x);
       x.increment(why)) {
    auto name = "access/" + x->path().filename().string();
    if (name.ends_with(".new") || name.ends_with(".eventd-partial")
        || !x->is_regular_file(why))
      continue;
    if (fs::copy_file(x->path(), folder_ / name, why))
      files_.emplace_back(name, fs::file_size(folder_ / name, why));
    if (why)
      return file_error(x->path(), why);
  }
  return why ? file_error(from, why) : result<void>{};
}

result<std::string> backup_maker::describe(bool without_majority) const {
  auto elsewhere = EVENTD_TRY(channels_elsewhere(*wiring_.database));
  boost::json::array lacks;
  for (const auto& [name, where] : elsewhere)
    if (lacks.size() < named_channels_max)
      lacks.push_back(boost::json::object{{"channel", name}, {"in", where}});
  uint64_t bytes = 0;
  for (const auto& x : files_)
    bytes += x.second;
  return boost::json::serialize(
    boost::json::object{{"version", EVENTD_VERSION},
                        {"takenAt", to_rfc3339(wall_ms())},
                        {"node", wiring_.map->self()},
                        {"withoutMajority", without_majority},
                        {"bytes", bytes},
                        {"lacks", std::move(lacks)},
                        {"lacksTotal", elsewhere.size()}});
}

result<std::string> backup_maker::next() {
  std::lock_guard guard{mutex_};
  if (is_closed_)
    return backup_stopped();
  // The checkpoint keeps files that retention wants to remove.
  if (had_room_ && wiring_.reserve->low())
    return failure{ec::no_space, "the disk has become full"};
  std::string out;
  if (files_.empty())
    return out;
  EVENTD_TRY(read_piece(out));
  if (files_.empty())
    writer_.add(out, backup_frame::end, damage_);
  return out;
}

result<void> backup_maker::read_piece(std::string& out) {
  auto& [name, left] = files_.back();
  if (!file_.is_open()) {
    if (name.ends_with(".sst") && !name.starts_with("access/"))
      EVENTD_TRY(note_damage(storage::check_table(folder_ / name)));
    file_.open(folder_ / name, std::ios::binary);
    writer_.add(out, backup_frame::file, name);
  }
  std::string piece(std::min(left, backup_piece_bytes), '\0');
  if (!file_ || !file_.read(piece.data(), std::ssize(piece)))
    return failure{ec::io_error, (folder_ / name).string() + " cannot be read"};
  writer_.add(out, backup_frame::data, piece);
  left -= piece.size();
  if (left == 0) {
    file_.close();
    std::error_code ignored; // `clean_up` tries again, and reports it.
    std::filesystem::remove(folder_ / name, ignored);
    files_.pop_back();
  }
  return {};
}

void backup_maker::end() {
  std::lock_guard guard{mutex_};
  if (!is_closed_)
    clean_up();
  slot_.release();
}

void backup_maker::close() {
  is_closed_ = true;
  std::lock_guard guard{mutex_};
  clean_up();
  wiring_ = {};
}

void backup_maker::clean_up() {
  file_ = {};
  files_.clear();
  damage_.clear();
  if (auto done = storage::remove_own_folder(folder_.string(),
                                             {"access", earlier_cursors_name});
      !done)
    spdlog::warn("backup: {}", done.error().detail);
}

} // namespace eventd::runtime
