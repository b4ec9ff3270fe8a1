// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/disk_probe.hpp"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "runtime/base/net/clock.hpp"
#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

/// The reserve has room for what can be written in this time.
constexpr std::chrono::milliseconds free_space_interval{200};

/// Returns the directory itself if its file system has no files without a name.
int open_probe_file(const std::string& directory) {
  auto file = ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  return file >= 0 ? file : ::open(directory.c_str(), O_RDONLY | O_CLOEXEC);
}

} // namespace

disk_probe::disk_probe(std::string directory, storage::disk_reserve& reserve,
                       actors::disk_health& health)
  : directory_(std::move(directory)), reserve_(reserve), health_(health),
    thread_([this](const std::stop_token& stop) { run(stop); }) {}

void disk_probe::run(const std::stop_token& stop) {
  set_up_thread("eventd.disk");
  auto file = open_probe_file(directory_);
  std::mutex mutex;
  std::unique_lock held{mutex};
  std::condition_variable_any pause;
  do {
    auto began_ms = steady_us() / 1'000;
    health_.begin_probe(began_ms);
    if (health_.needs_probe(began_ms)) {
      // Only the time counts. A disk that fails is reported by the LOG WRITER.
      [[maybe_unused]] auto written = ::pwrite(file, "", 1, 0);
      ::fdatasync(file);
      health_.note_sync(began_ms, steady_us() / 1'000);
    }
    reserve_.free_now();
    health_.end_probe();
  } while (!pause.wait_for(held, stop, free_space_interval,
                           [&] { return stop.stop_requested(); }));
  ::close(file);
}

} // namespace eventd::runtime
