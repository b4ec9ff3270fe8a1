// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_access.hpp"

#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <string>

#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/file/file_reader.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace fs = std::filesystem;

namespace {

void write_file(const std::string& path, const std::string& bytes) {
  std::ofstream{path, std::ios::binary} << bytes;
}

/// Returns the names of the files in a folder, or the error.
std::string names_in(const file_rules& rules, const std::string& path) {
  auto folder = open_folder(rules, path);
  auto files = folder ? list(rules, *folder, path) : folder.error();
  if (!files)
    return std::string{name_of(files.error().code)};
  std::string out;
  for (const auto& x : files->files)
    out += x.name + ' ';
  return out;
}

actors::file_piece read_all(const file_rules& rules, actors::read_file what) {
  file_reader reader{std::move(what),
                     std::make_shared<const file_rules>(rules)};
  while (!reader.step()) {
  }
  return reader.take();
}

/// "allowed" with some files, beside "secret" and "data".
struct tree {
  tree() {
    for (const auto* name : {"allowed", "allowed/in", "secret", "data"})
      fs::create_directory(temp / name);
    write_file(temp / "allowed/in/a", "abc");
    write_file(temp / "secret/s", "secret");
    write_file(temp / "data/d", "data");
  }

  tests::temp_dir temp;
  std::string in = temp / "allowed/in";
  file_rules rules{{fs::canonical(temp.path()) / "allowed"}, ""};
};

} // namespace

TEST_CASE("only regular files of allowed folders are listed",
          "[runtime][files]") {
  tree x;
  ::mkfifo((x.in + "/fifo").c_str(), 0600);
  fs::create_directory(x.in + "/folder");
  fs::create_symlink("a", x.in + "/link");
  fs::create_symlink(x.temp / "secret/s", x.in + "/out");
  fs::create_symlink("missing", x.in + "/broken");
  write_file(x.in + "/.b\n\xff", "");
  CHECK(names_in(x.rules, x.in) == ".b\n\xff a link ");

  fs::create_directory_symlink(x.temp / "secret", x.temp / "allowed/leak");
  fs::create_directory_symlink(x.in, x.temp / "way");
  CHECK(names_in(x.rules, x.temp / "way") == ".b\n\xff a link ");
  for (const auto* bad : {"secret", "allowed/leak", "allowed/in/../../secret",
                          "missing", "allowed/in/../../missing"}) {
    INFO(bad);
    CHECK(names_in(x.rules, x.temp / bad) == "invalid_request");
  }
  CHECK(names_in(x.rules, x.temp / "allowed/missing") == "not_found");
  CHECK(names_in(x.rules, x.in + "/a") == "not_found");
  CHECK(names_in({}, x.in) == "invalid_request");
}

TEST_CASE("a file that is renamed while its folder is listed is in the list",
          "[runtime][files]") {
  tree x;
  for (int i = 0; i < 200; ++i)
    write_file(x.in + '/' + std::to_string(i), "");
  auto log = [&](int i) { return x.in + "/log." + std::to_string(i); };
  write_file(log(0), "");
  for (int i = 0; i < 200; ++i) {
    auto rotation = std::async(std::launch::async, [&] {
      ::usleep(i);
      fs::rename(log(i), log(i + 1));
    });
    REQUIRE(names_in(x.rules, x.in).find("log.") != std::string::npos);
  }
}

TEST_CASE("eventd's own data is never read", "[runtime][files]") {
  tree x;
  auto root = fs::canonical(x.temp.path());
  file_rules rules{{root}, root / "data"};
  CHECK(names_in(rules, x.in) == "a ");
  CHECK(names_in(rules, x.temp / "data") == "invalid_request");
  fs::create_symlink(x.temp / "data/d", x.in + "/d");
  CHECK(names_in(rules, x.in) == "a ");
  CHECK(read_all(rules, {x.in + "/d", 0, 9}).bytes == "");
}

TEST_CASE("a listing has the facts of each file", "[runtime][files]") {
  tree x;
  auto found = list(x.rules, *open_folder(x.rules, x.in), x.in);
  REQUIRE(found.has_value());
  struct stat facts{};
  REQUIRE(::stat((x.in + "/a").c_str(), &facts) == 0);
  const auto& a = found->files.at(0);
  CHECK(a.size == 3);
  CHECK(a.inode == facts.st_ino);
  CHECK(a.changed_ms / 1'000 == facts.st_mtim.tv_sec);
  CHECK(a.born_ms <= a.changed_ms);
}

TEST_CASE("a link that is not allowed is reported, the others are located",
          "[runtime][files]") {
  tree x;
  write_file(x.temp / "allowed/0.log", "");
  fs::create_symlink("../0.log", x.in + "/good");
  fs::create_symlink("../1.log", x.in + "/broken");
  fs::create_symlink(x.temp / "secret/s", x.in + "/out");
  link_targets links;
  auto found = list(x.rules, *open_folder(x.rules, x.in), x.in, &links);
  REQUIRE(found.has_value());
  CHECK(found->refused.size() == 1);
  CHECK(found->refused["out"].ends_with("see --file-dir"));
  CHECK(links.size() == 1);
  CHECK(links[x.rules.allowed[0]]
        == link_targets::mapped_type{{"0.log", "good"}, {"1.log", "broken"}});
}

TEST_CASE("a folder with too many files is refused with words for it",
          "[runtime][files]") {
  tree x;
  for (size_t i = 0; i < actors::folder_files_max; ++i)
    write_file(x.in + "/f" + std::to_string(i), "");
  CHECK(names_in(x.rules, x.in) == "overloaded");
  fs::remove(x.in + "/a");
  CHECK(names_in(x.rules, x.in) != "overloaded");
}

TEST_CASE("a piece of a file is read, and its digest", "[runtime][files]") {
  tree x;
  auto piece = read_all(x.rules, {x.in + "/a", 1, 100});
  CHECK(piece.bytes == "bc");
  CHECK(piece.size == 3);
  CHECK(piece.problem == "");
  CHECK(piece.sha256 == "");
  CHECK(read_all(x.rules, {x.in + "/a", 0, 2}).bytes == "ab");
  CHECK(read_all(x.rules, {x.in + "/a", 9, 2}).bytes == "");
  CHECK(read_all(x.rules, {x.in + "/a", 0, 0, true}).sha256
        == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  // More than one step. The digest is that of sha256sum.
  write_file(x.in + "/zeros", std::string(size_t{20} << 20, '\0'));
  CHECK(read_all(x.rules, {x.in + "/zeros", 0, 0, true}).sha256
        == "cd52d81e25f372e6fa4db2c0dfceb59862c1969cab17096da352b34950c973cc");
}

TEST_CASE("what is not a regular file is not opened", "[runtime][files]") {
  tree x;
  ::mkfifo((x.in + "/fifo").c_str(), 0600);
  fs::create_symlink(x.temp / "secret/s", x.in + "/out");
  struct row {
    const char* name;
    const char* problem;
  };
  for (const auto& [name, problem] : std::initializer_list<row>{
         {"fifo", "it is not a regular file"},
         {"missing", "No such file or directory"},
         {"out", "--file-dir"},
       }) {
    auto piece = read_all(x.rules, {x.in + '/' + name, 0, 9, true});
    INFO(piece.problem);
    CHECK(piece.problem.find(problem) != std::string::npos);
    CHECK(piece.bytes == "");
    CHECK(piece.sha256 == "");
  }
}
