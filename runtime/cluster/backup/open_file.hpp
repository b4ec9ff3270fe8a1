// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cerrno>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// A file that can be synced, which a stream cannot. Every call blocks, and
/// fails with `ec::io_error`, naming the file.
class synced_file {
public:
  synced_file() = default;
  synced_file(const synced_file&) = delete;
  synced_file& operator=(const synced_file&) = delete;
  ~synced_file() { close(); }

  /// Closes the previous file. Only its owner may read a file that this makes.
  result<void> open(std::string path, int flags) {
    close();
    path_ = std::move(path);
    descriptor_ = ::open(path_.c_str(), flags | O_CLOEXEC, 0600);
    return is_open() ? result<void>{} : last_error();
  }

  /// Uses a copy of standard input or output.
  result<void> share(int descriptor, std::string name) {
    close();
    path_ = std::move(name);
    descriptor_ = ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0);
    return is_open() ? result<void>{} : last_error();
  }

  /// Waits a moment for a pipe, and returns whether it is ready.
  /// @param event `POLLIN` or `POLLOUT`
  bool await(short event) const {
    constexpr int moment_ms = 100;
    pollfd wanted{descriptor_, event, 0};
    return ::poll(&wanted, 1, moment_ms) > 0;
  }

  bool is_open() const { return descriptor_ >= 0; }
  int descriptor() const { return descriptor_; }
  const std::string& path() const { return path_; }

  /// Returns 0 at the end.
  result<size_t> read(std::span<char> out) const {
    auto n = ::read(descriptor_, out.data(), out.size());
    if (n < 0)
      return last_error();
    return static_cast<size_t>(n);
  }

  result<void> write(std::string_view bytes) const {
    while (!bytes.empty()) {
      auto n = ::write(descriptor_, bytes.data(), bytes.size());
      if (n >= 0)
        bytes.remove_prefix(static_cast<size_t>(n));
      else if (errno == EAGAIN) // A parent may leave its pipe non-blocking.
        await(POLLOUT);
      else
        return last_error();
    }
    return {};
  }

  /// A pipe has nothing to sync.
  result<void> sync() const {
    return ::fsync(descriptor_) == 0 || errno == EINVAL ? result<void>{}
                                                        : last_error();
  }

private:
  failure last_error() const {
    return {ec::io_error,
            path_ + ": " + std::generic_category().message(errno)};
  }

  void close() {
    if (is_open())
      ::close(descriptor_);
    descriptor_ = -1;
  }

  std::string path_;
  int descriptor_ = -1;
};

} // namespace eventd::runtime
