// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/source/file_door.hpp"

#include <chrono>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

namespace eventd::runtime {

namespace {

std::string real_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored).string();
}

} // namespace

file_door::file_door(net::io_context& context, std::vector<std::string> folders,
                     const std::string& data_dir)
  : rules_(std::make_shared<const file_rules>(
    file_rules{std::move(folders), real_path(data_dir)})),
    watch_(context), work_(context) {}

task<result<actors::folder_listing>> file_door::list(actors::list_folder what) {
  struct listed {
    result<actors::folder_listing> files;
    int watch = -1;
    folder_watch::clock::duration took{};
  };
  auto version = watch_.version();
  auto work = [rules = rules_, inotify = watch_.descriptor(),
               path = what.path]() -> listed {
    auto begin = folder_watch::clock::now();
    auto folder = open_folder(*rules, path);
    if (!folder)
      return {folder.error()};
    // Before it is listed, so that no change is missed between the two.
    auto watch = folder_watch::add(inotify, folder->fd());
    auto files = runtime::list(*rules, *folder, path);
    return {std::move(files), watch, folder_watch::clock::now() - begin};
  };
  auto made = co_await work_.run(what.path, std::move(work));
  if (!made)
    co_return made.error();
  watch_.listed(what.path, made->watch, made->took);
  if (made->files)
    made->files->version = version;
  co_return std::move(made->files);
}

task<result<actors::folder_listing>>
file_door::await(actors::await_change what) {
  if (what.seen > 0)
    co_await watch_.wait(what.path, what.seen,
                         std::chrono::milliseconds{what.wait_ms});
  actors::list_folder folder{std::move(what.path)};
  co_return co_await list(std::move(folder));
}

task<result<actors::file_piece>> file_door::read(actors::read_file what) {
  auto folder = what.path.substr(0, what.path.rfind('/'));
  auto reader = std::make_shared<file_reader>(std::move(what), rules_);
  for (;;) {
    auto step = [reader] { return reader->step(); };
    auto is_done = co_await work_.run(folder, std::move(step));
    if (!is_done)
      co_return is_done.error();
    if (*is_done)
      co_return reader->take();
  }
}

} // namespace eventd::runtime
