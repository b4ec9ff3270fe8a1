// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/key.hpp"
#include "storage/state/identity.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/system/node.hpp"
#include "tests/system/sink.hpp"

namespace eventd::tests {

namespace {

namespace fs = std::filesystem;

/// A node that always starts with --salvage, and was killed. Five events are in
/// its tables, and five in its write-ahead log.
struct salvaged_node : eventd_node {
  http_sink sink;
  std::string first_epoch;
  fs::path log;
  fs::path kept = data_dir() / "before-salvage-1";

  salvaged_node() : eventd_node({"--shards", "1", "--salvage"}) {
    create_channel("test/log");
    create_subscription({"audit", "test/log", sink.url()});
    first_epoch = epoch();
    for (int i = 0; i < 10; ++i) {
      if (i == 5) {
        REQUIRE(stop() == 0);
        start();
      }
      publish("test/log", std::to_string(i),
              "\"<<" + std::to_string(i) + ">><<" + std::to_string(i) + ">>\"");
    }
    REQUIRE(epoch() == first_epoch);
    kill();
    log = files_like(data_dir(), "", ".log").back();
  }

  std::string epoch() const {
    return text_at(resource("channels", "test/log"), "/status/eventd/epoch");
  }

  std::string ids(const std::string& channel = "test/log") const {
    std::string out;
    for (const auto& x : read_all(channel))
      out += x.id;
    return out;
  }

  bool refuses(const std::string& words,
               std::vector<std::string> flags = {}) const {
    flags.insert(flags.end(), {"--listen", "127.0.0.1:0", "--data-dir",
                               data_dir().string()});
    auto x = run("eventd", flags);
    UNSCOPED_INFO(x.err);
    return x.code == 2 && x.err.find(words) != std::string::npos;
  }

  bool has_logged(const std::string& words) {
    return running().err().find(words) != std::string::npos;
  }

  void remove_tables(const std::string& family) const {
    for (const auto& x : tables_of(data_dir(), family))
      fs::remove(x);
  }
};

} // namespace

TEST_CASE_METHOD(
  salvaged_node,
  "replay and a salvage keep what is readable, and deliveries go on",
  "[system][salvage]") {
  std::string left = "0123456789";
  SECTION("a flipped bit in the log") {
    flip_bit(log, bytes_of(log).find("<<7>>"));
    left = "012345689";
  }
  SECTION("a deleted log") {
    fs::remove(log);
    left = "01234";
  }
  SECTION("missing events") {
    remove_tables("log-0");
    left = "56789";
  }
  SECTION("a missing state") {
    remove_tables("state");
  }
  SECTION("a missing MANIFEST") {
    fs::remove(files_like(data_dir(), "MANIFEST", "").back());
  }
  SECTION("a cut MANIFEST") {
    auto file = files_like(data_dir(), "MANIFEST", "").back();
    fs::resize_file(file, fs::file_size(file) - 100);
  }
  auto damaged_log = bytes_of(log);
  CHECK(refuses("--salvage"));
  auto saved = run("replay", {"--data-dir", data_dir().string(), "--channel",
                              "test/log", "--output", "-"});
  CHECK(saved.code == 6);
  CHECK(std::ranges::count(saved.out, '\n') == std::ssize(left));

  start();
  CHECK(has_logged("permissions may be back"));
  CHECK(ids() == left);
  CHECK(bytes_of(kept / log.filename()) == damaged_log);
  CHECK(fs::status(kept).permissions() == fs::perms::owner_all);
  auto second_epoch = epoch();
  CHECK(second_epoch != first_epoch);
  publish("test/log", "n");
  for (auto id : left + 'n')
    CHECK(eventually([&] { return sink.has({id}); }));
  kill();
  start();
  CHECK(epoch() == second_epoch);
  CHECK(ids() == left + 'n');
}

TEST_CASE_METHOD(
  salvaged_node,
  "a salvage keeps events that have lost their object and its name",
  "[system][salvage]") {
  remove_tables("state");
  remove_tables("log-0");
  start();
  CHECK(ids("salvaged/channel-1") == "56789");
  CHECK(publish("salvaged/channel-1", "n") == 10);
}

TEST_CASE_METHOD(salvaged_node, "a salvage keeps the events that wait",
                 "[system][salvage]") {
  auto delay = [&](const std::string& id, const std::string& time) {
    auto what = binary_event("test/log", id);
    what.headers.emplace_back("Eventd-Delay", time);
    return send(what).header("Eventd-Count");
  };
  const std::string path = "/v1/namespaces/test/channels/log/scheduled";
  start();
  for (const auto* id : {"a", "b"})
    REQUIRE(delay(id, "P1D") == "1");
  REQUIRE(delay("c", "PT0.01S") == "1");
  REQUIRE(eventually([&] { return ids().ends_with('c'); }));
  REQUIRE(stop() == 0);
  remove_tables(GENERATE("state", "default"));
  start();
  CHECK(has_logged("salvage: done"));
  CHECK(text_at(send({"GET", path}).body, "/total") == "2");
  CHECK(delay("a", "PT1S") == "0");
  CHECK(ids() == "0123456789c");
}

TEST_CASE_METHOD(salvaged_node,
                 "a salvage that was killed is finished by the next one",
                 "[system][salvage]") {
  fs::remove(log);
  fs::create_directories(data_dir() / "salvage.partial/old");
  start();
  REQUIRE(stop() == 0);
  // Takes the exchange of the files back to a point in its middle.
  auto ready = data_dir() / "salvage.ready";
  fs::create_directory(ready);
  auto has_old_files = GENERATE(false, true);
  for (const auto& x : files_like(data_dir(), "", has_old_files ? "" : ".sst"))
    if (fs::is_regular_file(x))
      fs::rename(x, ready / x.filename());
  if (has_old_files) {
    fs::rename(kept / "CURRENT", data_dir() / "CURRENT");
    fs::rename(kept, ready / "old");
  }
  CHECK(refuses("start with --salvage again"));
  start();
  CHECK(ids() == "01234");
  CHECK(fs::exists(kept / "CURRENT"));
  CHECK(files_like(data_dir(), "salvage", "").empty());
}

TEST_CASE_METHOD(salvaged_node,
                 "a salvage refuses a running node, and a member of a cluster",
                 "[system][salvage]") {
  {
    auto db = storage::database::open({data_dir().string(), 1, false, {}});
    CHECK(refuses("in use", {"--salvage"}));
    auto who = storage::load_identity(*db.value()).value();
    who.cluster_id = "others";
    REQUIRE(storage::store_identity(**db, who).has_value());
  }
  CHECK(refuses("member of a cluster", {"--salvage"}));
  remove_tables("log-0");
  CHECK(refuses("member of a cluster", {"--salvage"}));
  CHECK_FALSE(fs::exists(kept));
}

TEST_CASE_METHOD(salvaged_node,
                 "a new data directory is private, and a shared one has files "
                 "for its group",
                 "[system][salvage]") {
  CHECK(fs::status(data_dir()).permissions() == fs::perms::owner_all);
  fs::permissions(data_dir(), fs::perms::group_all | fs::perms::set_gid,
                  fs::perm_options::add);
  start();
  auto rights = fs::status(fs::path{data_dir()} / "CURRENT").permissions();
  CHECK((rights & fs::perms::group_read) != fs::perms::none);
  CHECK((rights & fs::perms::others_all) == fs::perms::none);
}

TEST_CASE_METHOD(salvaged_node,
                 "a salvage notices that sound files lack an event",
                 "[system][salvage]") {
  start();
  REQUIRE(stop() == 0);
  {
    auto db
      = storage::database::open({data_dir().string(), 1, false, {}}).value();
    auto where = storage::log_family(shard_id{0});
    storage::write_batch batch{*db};
    for (uint64_t i = 1; i < 100; ++i) {
      auto key = storage::log_key(raft_index{i});
      if (db->get(where, key).value().value_or("").find("<<2>>")
          != std::string::npos)
        batch.remove(where, key);
    }
    REQUIRE(db->write(batch, true).has_value());
  }
  start();
  CHECK(ids() == "013456789");
}

} // namespace eventd::tests
