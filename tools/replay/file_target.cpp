// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/replay/event_target.hpp"

namespace eventd::replay {

namespace {

/// Lines are written in pieces of this size: fewer, and the system calls
/// would cost more than the events.
constexpr size_t piece_bytes = size_t{1} << 20;

class file_target final : public event_target {
public:
  file_target(std::string path, int fd, const counters& so_far, uint64_t bytes)
    : done_(so_far), path_(std::move(path)), fd_(fd), written_(bytes) {
    buffer_.reserve(piece_bytes + (piece_bytes >> 2));
  }

  ~file_target() override {
    if (fd_ != STDOUT_FILENO)
      ::close(fd_);
  }

  result<void> take(const stored_event& event) override {
    if (buffer_.size() >= piece_bytes)
      if (auto written = write_out(); !written)
        return written;
    if (!first_open_)
      first_open_ = event.offset;
    buffer_.append(event.json);
    buffer_.push_back('\n');
    ++waiting_;
    return {};
  }

  result<void> sync() override {
    if (auto written = write_out(); !written)
      return written;
    // A resume token must never tell of bytes that the file does not have.
    if (fd_ != STDOUT_FILENO && ::fdatasync(fd_) != 0 && errno != EINVAL
        && errno != EROFS)
      synced_ = wrong();
    return synced_;
  }

  bool drop_open() override {
    if (!is_taken_back_)
      return false;
    buffer_.clear();
    waiting_ = 0;
    first_open_.reset();
    return true;
  }

  uint64_t output_bytes() const override { return written_; }
  std::optional<uint64_t> first_open() const override { return first_open_; }
  counters done() const override { return done_; }

private:
  failure wrong() const {
    const auto* reason = errno == EPIPE ? "BrokenPipe" : "";
    return {ec::io_error, path_ + ": " + std::strerror(errno), because{reason}};
  }

  /// Removes what a failed write has left in a file, which then ends before
  /// `first_open`. A pipe keeps it, and so does a file that has grown since.
  void take_back() {
    struct stat now{};
    auto end = ::lseek(fd_, 0, SEEK_CUR);
    auto begin = end - static_cast<off_t>(begun_);
    is_taken_back_ = begin >= 0 && ::fstat(fd_, &now) == 0 && now.st_size == end
                     && ::ftruncate(fd_, begin) == 0
                     && ::lseek(fd_, begin, SEEK_SET) == begin;
    if (is_taken_back_)
      begun_ = 0;
  }

  result<void> write_out() {
    is_taken_back_ = false;
    auto bytes = buffer_.size();
    while (begun_ < bytes) {
      auto n = ::write(fd_, buffer_.data() + begun_, bytes - begun_);
      if (n >= 0) {
        begun_ += static_cast<size_t>(n);
      } else if (errno != EINTR) {
        auto why = wrong();
        take_back();
        return why;
      }
    }
    buffer_.clear();
    // The disk begins now, so that the next sync has little left to wait for.
    // An error shows there, and a pipe just refuses this.
    if (fd_ != STDOUT_FILENO)
      ::sync_file_range(fd_, static_cast<off_t>(written_),
                        static_cast<off_t>(bytes), SYNC_FILE_RANGE_WRITE);
    begun_ = 0;
    written_ += bytes;
    done_.bytes += bytes - waiting_; // Without line feeds.
    done_.events += waiting_;
    waiting_ = 0;
    first_open_.reset();
    return {};
  }

  counters done_;
  std::optional<uint64_t> first_open_;
  result<void> synced_; ///< A failure stays: a second fdatasync would hide it.
  std::string path_;
  int fd_;
  uint64_t written_;
  uint64_t waiting_ = 0;       ///< Events in the buffer.
  size_t begun_ = 0;           ///< Bytes of them that are in the file already.
  bool is_taken_back_ = false; ///< The last write failed, and was undone.
  std::string buffer_;
};

} // namespace

result<std::unique_ptr<event_target>>
make_file_target(const std::string& path, const counters& so_far,
                 std::optional<uint64_t> output_bytes) {
  auto wrong = [&] {
    return failure{errno == ENOENT ? ec::not_found : ec::io_error,
                   path + ": " + std::strerror(errno)};
  };
  int fd = STDOUT_FILENO;
  if (path != "-") {
    fd = ::open(path.c_str(),
                O_WRONLY | O_CREAT | O_CLOEXEC | (output_bytes ? 0 : O_TRUNC),
                0644);
    if (fd < 0)
      return wrong();
  }
  auto target = std::make_unique<file_target>(path == "-" ? "stdout" : path, fd,
                                              so_far, output_bytes.value_or(0));
  if (path != "-" && output_bytes) {
    auto end = static_cast<off_t>(*output_bytes);
    if (::ftruncate(fd, end) != 0 || ::lseek(fd, end, SEEK_SET) != end)
      return wrong();
  }
  return target;
}

} // namespace eventd::replay
