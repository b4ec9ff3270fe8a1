// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/file_watch.hpp"

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <utility>

#include <spdlog/spdlog.h>

#include "runtime/base/text/unicode.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t setting_file_bytes_max = size_t{4} << 20;

/// If a refresh takes longer, the log says so.
constexpr std::chrono::seconds slow_refresh{5};

failure unusable_file(const std::string& path, const std::string& why) {
  return {ec::invalid_config, path + ": " + why};
}

} // namespace

result<std::string> read_setting_file(const std::string& path) {
  std::error_code problem;
  auto size = std::filesystem::file_size(path, problem);
  if (problem)
    return unusable_file(path, "cannot be read: " + problem.message());
  if (size > setting_file_bytes_max)
    return unusable_file(path, "is larger than 4 MiB");
  // Asks for the size again, because the file may have been replaced.
  std::ifstream in{path, std::ios::binary | std::ios::ate};
  std::string bytes(std::clamp<int64_t>(in.tellg(), 0, setting_file_bytes_max),
                    '\0');
  if (!in.seekg(0).read(bytes.data(), std::ssize(bytes)))
    return unusable_file(path, "cannot be read by the user of eventd");
  if (auto text = decoded_lines(bytes))
    return text;
  return unusable_file(path, "is not text in UTF-8 or UTF-16");
}

result<void>
file_changes::follow(const texts& paths,
                     const std::function<result<void>(const texts&)>& take) {
  texts files;
  std::vector<size_t> hashes;
  for (const auto& path : paths) {
    auto text = EVENTD_TRY(read_setting_file(path));
    hashes.push_back(std::hash<std::string>{}(text));
    files.push_back(std::move(text));
  }
  if (taken_[paths] == hashes)
    return {};
  auto names = fmt::format("{}", fmt::join(paths, ", "));
  if (auto ok = take(files); !ok)
    return unusable_file(names, ok.error().detail);
  if (!std::exchange(taken_[paths], hashes).empty())
    spdlog::info("read {} again", names);
  return {};
}

file_watch::file_watch(std::string what, std::function<result<void>()> refresh)
  : what_(std::move(what)), refresh_(std::move(refresh)),
    timer_([this](const std::stop_token& stop) { run(stop); }) {}

file_watch::~file_watch() {
  timer_.request_stop();
  timer_.join();
  for (auto timeout = slow_refresh; !reader_.flush(timeout); timeout *= 2)
    spdlog::warn("shutdown is waiting for the disk with {}", what_);
}

void file_watch::run(const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock held{mutex};
  std::condition_variable_any pause;
  auto hung = false;
  while (!pause.wait_for(held, stop, std::chrono::seconds{1},
                         [&] { return stop.stop_requested(); })) {
    if (reader_.backlog_bytes() == 0)
      reader_.add([this] { refresh_and_report(); });
    auto hangs = reader_.busy_for() > slow_refresh;
    if (!std::exchange(hung, hangs) && hangs)
      spdlog::warn("the disk with {} does not answer; the node continues with "
                   "those that it has read",
                   what_);
  }
}

void file_watch::refresh_and_report() {
  auto done = refresh_();
  auto problem = done ? "" : done.error().detail;
  if (std::exchange(problem_, problem) != problem && !done)
    spdlog::warn("{}; the node continues with what it has read before",
                 problem);
}

} // namespace eventd::runtime
