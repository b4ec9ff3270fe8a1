// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/source_config.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/kind/workloads/workload_spec.hpp"
#include "runtime/base/config/config.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

using path_list = std::vector<std::string>;

result<source_config> sources_of(const path_list& flags) {
  std::vector<const char*> words{"eventd"};
  for (const auto& flag : flags)
    words.push_back(flag.c_str());
  auto x = parse_command_line(static_cast<int>(words.size()), words.data());
  if (!x)
    return x.error();
  return x->settings.sources;
}

std::string made_dir(const std::string& path) {
  std::filesystem::create_directory(path);
  return std::filesystem::canonical(path).string();
}

} // namespace

TEST_CASE("sources may use nothing of a machine unless a flag allows it",
          "[runtime][config][source]") {
  auto x = sources_of({});
  REQUIRE(x.has_value());
  CHECK(x->program_dirs.empty());
  CHECK(x->file_dirs.empty());
  CHECK(x->kubeconfig.empty());
}

TEST_CASE("directories of sources are flags, a variable, or a list of the file",
          "[runtime][config][source]") {
  tests::temp_dir dir;
  auto one = made_dir(dir / "one");
  auto two = made_dir(dir / "two");
  auto file = dir / "eventd.yaml";
  for (const std::string name : {"program-dir", "file-dir"}) {
    INFO(name);
    auto dirs = [&](const result<source_config>& x) {
      return name == "file-dir" ? x->file_dirs : x->program_dirs;
    };
    auto flag = "--" + name;
    CHECK(dirs(sources_of({flag, one, flag, two})) == path_list{one, two});
    CHECK(dirs(sources_of({flag, one, flag, one + "/"})) == path_list{one});
    const auto* variable
      = name == "file-dir" ? "EVENTD_FILE_DIR" : "EVENTD_PROGRAM_DIR";
    ::setenv(variable, (one + ", " + two).c_str(), 1);
    auto from_environment = sources_of({});
    ::unsetenv(variable);
    CHECK(dirs(from_environment) == path_list{one, two});
    std::ofstream{file} << name << ": [" << one << ", " << two << "]\n";
    CHECK(dirs(sources_of({"--config", file})) == path_list{one, two});
  }
}

TEST_CASE("a directory is kept as it is called without symbolic links",
          "[runtime][config][source]") {
  tests::temp_dir dir;
  auto real = made_dir(dir / "real");
  auto link = dir / "link";
  std::filesystem::create_directory_symlink(real, link);
  CHECK(sources_of({"--file-dir", link})->file_dirs == path_list{real});
  CHECK(sources_of({"--file-dir", link + "/../real/."})->file_dirs
        == path_list{real});
  CHECK(policy_of(*sources_of({"--program-dir", link + '/'})).program_dirs
        == path_list{real, link});
}

TEST_CASE("the flags for containers are checked at the start",
          "[runtime][config][source]") {
  CHECK(!policy_of(*sources_of({})).runs_images);
  auto x = sources_of({"--container-runtime=/bin/true", "--domain=Apps.Test",
                       "--allow-image=ghcr.io/a/, bash:5,*,localhost:5000/*",
                       "--sink-listen=[::]:81"});
  REQUIRE(x.has_value());
  CHECK(policy_of(*x).runs_images);
  CHECK(policy_of(*x).images.size() == 4);
  CHECK(policy_of(*x).domain == "apps.test");
  CHECK(x->sink_host == "::");
  CHECK(x->sink_port == 81);
  CHECK(sources_of({"--allow-image=bash"}).error().field == "allow-image");
  for (std::string flag : {"container-runtime=lxc", "container-runtime=/tmp",
                           "domain=a..b", "allow-image=https://ghcr.io",
                           "allow-image=ghcr.io/a*b", "sink-listen=8080"}) {
    INFO(flag);
    path_list flags{"--" + flag};
    if (flag.starts_with("allow"))
      flags.emplace_back("--container-runtime=/bin/true");
    CHECK(sources_of(flags).error().field == flag.substr(0, flag.find('=')));
  }
}

TEST_CASE("a directory that cannot be used is refused by its flag",
          "[runtime][config][source]") {
  tests::temp_dir dir;
  auto file = dir / "file";
  std::ofstream{file} << "text";
  for (const std::string flag : {"program-dir", "file-dir"})
    for (const auto& path : {std::string{"relative"}, dir / "missing", file}) {
      INFO(flag << ' ' << path);
      auto x = sources_of({"--" + flag, path});
      REQUIRE(x.has_error());
      CHECK(x.error().code == ec::invalid_config);
      CHECK(x.error().field == flag);
      CHECK(x.error().detail.starts_with("--" + flag + ": '" + path + "' "));
    }
}

TEST_CASE("a kubeconfig is a file that can be read",
          "[runtime][config][source]") {
  tests::temp_dir dir;
  auto file = dir / "config";
  std::ofstream{file} << "apiVersion: v1\n";
  CHECK(sources_of({"--kubeconfig", file})->kubeconfig == file);
  for (const auto& path : {dir / "missing", std::string{dir.path()}}) {
    INFO(path);
    auto x = sources_of({"--kubeconfig", path});
    REQUIRE(x.has_error());
    CHECK(x.error().detail.starts_with("--kubeconfig: '"));
  }
}
