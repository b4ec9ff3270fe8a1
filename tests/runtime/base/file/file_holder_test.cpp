// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_holder.hpp"

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

struct holder_world {
  holder_world() { std::filesystem::create_directory(in); }

  void write(const std::string& name) const {
    std::ofstream{in + '/' + name, std::ios::app} << "line\n";
  }

  file_holder::listing look() {
    auto made = holder.list(what, [&]() -> file_holder::listing {
      auto folder = open_folder(*rules, in);
      return folder ? list(*rules, *folder, in) : folder.error();
    });
    what.finished.clear();
    return made;
  }

  void finish(const actors::folder_entry& x, bool is_released) {
    what.finished.push_back(
      {x.device, x.inode, x.size, x.changed_ms, is_released});
  }

  tests::temp_dir temp;
  std::string in = temp / "in";
  std::shared_ptr<const file_rules> rules = std::make_shared<const file_rules>(
    file_rules{{std::filesystem::canonical(temp.path())}, ""});
  std::shared_ptr<open_logs> all = std::make_shared<open_logs>(8);
  file_holder holder{rules, all};
  actors::await_change what{in, 0, 0, "*.log"};
};

} // namespace

TEST_CASE("a log is listed wherever it goes, until all of it is released",
          "[runtime][files]") {
  holder_world x;
  x.write("a.log");
  x.write("other");
  auto first = x.look().value().files.at(0);
  CHECK(x.all->count == 1);
  x.write("a.log");
  std::filesystem::rename(x.in + "/a.log", x.temp / "away");
  x.finish(first, true); // It has grown since.
  CHECK(x.look().value().files.at(0).place == actors::file_place::moved);
  std::filesystem::remove(x.temp / "away");
  auto last = x.look().value().files.at(0);
  CHECK(last.place == actors::file_place::deleted);
  CHECK(last.size == 10);
  CHECK(x.holder.find(last.device, last.inode) != nullptr);
  x.finish(last, true);
  CHECK(x.look().value().files.size() == 1);
  CHECK(x.all->count == 0);
}

TEST_CASE("a file that was released is opened when it gets a name that fits",
          "[runtime][files]") {
  holder_world x;
  x.write("a.tmp");
  x.finish(x.look().value().files.at(0), true);
  x.look();
  std::filesystem::rename(x.in + "/a.tmp", x.in + "/a.log");
  x.look();
  CHECK(x.all->count == 1);
}

TEST_CASE("a log that a new pattern leaves out is no match any more",
          "[runtime][files]") {
  holder_world x;
  x.write("a.log");
  CHECK(x.look().value().files.at(0).is_match);
  x.what.followed = "b.log";
  CHECK_FALSE(x.look().value().files.at(0).is_match);
  CHECK(x.all->count == 0);
}

TEST_CASE("a missing folder is an error once its logs are read",
          "[runtime][files]") {
  holder_world x;
  x.write("a.log");
  x.look();
  std::filesystem::remove_all(x.in);
  auto found = x.look().value();
  CHECK(found.is_partial);
  x.finish(found.files.at(0), false);
  CHECK(x.look().error() == ec::not_found);
}

TEST_CASE("open logs are limited, and those that were read make room",
          "[runtime][files]") {
  holder_world x;
  for (auto i = 0; i < 6; ++i)
    x.write(std::to_string(i) + ".log");
  auto found = x.look().value();
  CHECK(x.all->count == 4);
  CHECK(found.not_open == 2);
  for (const auto& file : found.files)
    if (x.holder.find(file.device, file.inode))
      x.finish(file, false);
  CHECK(x.look().value().not_open == 0);
  CHECK(x.all->count == 4);
}
