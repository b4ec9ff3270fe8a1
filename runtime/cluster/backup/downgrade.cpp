// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/downgrade.hpp"

#include <string_view>

#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/subscription/cursor.hpp"
#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/state/downgrade.hpp"
#include "storage/state/lone_shard.hpp"

namespace eventd::runtime {

namespace {

/// Returns 4 for "0.4.0", "v0.4.0" and "0.4", and 0 for any other form.
uint64_t minor_version_of(std::string_view version) {
  if (version.starts_with('v'))
    version.remove_prefix(1);
  if (!version.starts_with("0."))
    return 0;
  version.remove_prefix(2);
  return parse_number(version.substr(0, version.find('.'))).value_or(0);
}

failure no_downgrade(const std::string& why, ec code = ec::invalid_config) {
  return {code, "--prepare-downgrade: " + why};
}

/// An older version would not remove the timer of an unused queue when a client
/// comes. After the next upgrade, that queue would then expire early.
result<void> remove_unused_timers(storage::database& db) {
  std::vector<storage::row_change> rows;
  for (shard_id shard; shard.value < db.shards(); ++shard) {
    auto clear = [&](const storage::put_cursors::row& row) {
      const auto& name = row.subscription_uid;
      auto cursor = actors::decode_cursor(row.cursor);
      if (row.channel == storage::no_channel || name.find('/') != name.npos
          || !cursor || std::exchange(cursor->unused, {}).empty())
        return;
      std::string body;
      storage::put_varint(body, row.channel.value);
      storage::put_string(body, encode(*cursor));
      rows.push_back(storage::put_row(
        storage::state_key(storage::state_row::cursor, shard, name), body));
    };
    EVENTD_TRY(storage::each_cursor(db, shard, clear));
  }
  return storage::write_changes(db, rows);
}

} // namespace

result<void> prepare_downgrade(const std::string& data_dir,
                               const std::string& version) {
  auto minor = minor_version_of(version);
  if (minor == 0 || minor >= minor_version_of(EVENTD_VERSION))
    return no_downgrade('\'' + version
                        + "' is not an older version, such as 0.4.0");
  struct stat current{};
  if (::stat((data_dir + "/CURRENT").c_str(), &current) != 0)
    return no_downgrade(data_dir + " has no data that this user can read");
  // The node could not write to the files that root would leave.
  if (::geteuid() == 0 && current.st_uid != 0)
    return no_downgrade("run this as the owner of " + data_dir);
  auto db = storage::database::open({data_dir, 1, false, {}});
  if (!db)
    return db.error();
  spdlog::info("checking whether eventd {} can read {}", version, data_dir);
  auto done = minor < 14 ? remove_unused_timers(**db) : result<void>{};
  if (done)
    done = storage::prepare_downgrade(**db, static_cast<uint32_t>(minor));
  if (!done)
    return no_downgrade(done.error().detail, done.error().code);
  // Opening begins a new MANIFEST, which has no trace of the marks.
  db->reset();
  if (db = storage::database::open({data_dir, 1, false, {}}); !db)
    return db.error();
  spdlog::info("you can now start eventd {} with {}", version, data_dir);
  return {};
}

} // namespace eventd::runtime
