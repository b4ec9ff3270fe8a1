// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/text_input.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/base/text/unicode.hpp"
#include "storage/model/try.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::eventctl {

namespace {

constexpr size_t piece_bytes_min = size_t{64} << 10;

failure system_failure(const std::string& what) {
  return {errno == ENOENT ? ec::not_found : ec::io_error,
          what + ": " + std::strerror(errno)};
}

int64_t changed_ns_of(const struct stat& file) {
  return file.st_mtim.tv_sec * 1'000'000'000 + file.st_mtim.tv_nsec;
}

result<runtime::open_file> copy_of_pipe(int pipe, const std::string& name) {
  auto copy = EVENTD_TRY(scratch_file(/*is_in_memory=*/true));
  for (std::string piece(piece_bytes_min, '\0');;) {
    auto size = ::read(pipe, piece.data(), piece.size());
    if (size == 0)
      return copy;
    if (size < 0 || ::write(copy.fd(), piece.data(), size) != size)
      return system_failure(name);
  }
}

} // namespace

result<runtime::open_file> scratch_file(bool is_in_memory) {
  std::error_code no_folder; // Then `open` fails.
  auto folder = std::filesystem::temp_directory_path(no_folder);
  runtime::open_file file{
    is_in_memory
      ? ::memfd_create("import", MFD_CLOEXEC)
      : ::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600)};
  if (file.fd() >= 0)
    return file;
  return failure{ec::io_error,
                 system_failure("cannot create a temporary file").detail
                   + "; set TMPDIR to a folder that you can write to"};
}

result<text_input> text_input::open(const std::string& path,
                                    std::string charset) {
  if (!actors::text_decoder::of(charset))
    return failure{ec::invalid_config,
                   "'" + charset + "' is unknown; see iconv --list",
                   "--encoding"};
  auto name = tools::shown_path(path);
  text_input input;
  input.declared_ = std::move(charset);
  input.file_ = runtime::open_file{
    path == "-" ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                : ::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  struct stat file{};
  if (input.file_.fd() < 0 || ::fstat(input.file_.fd(), &file) != 0)
    return system_failure(name);
  if (S_ISREG(file.st_mode)) {
    // A shell may have read the first lines of standard input.
    input.first_byte_ = ::lseek(input.file_.fd(), 0, SEEK_CUR);
    ::lseek(input.file_.fd(), 0, SEEK_END);
  } else {
    input.file_ = EVENTD_TRY(copy_of_pipe(input.file_.fd(), name));
    ::fstat(input.file_.fd(), &file);
  }
  input.file_bytes_ = file.st_size;
  input.changed_ns_ = changed_ns_of(file);
  EVENTD_TRY(input.rewind());
  return input;
}

result<void> text_input::rewind() {
  struct stat file{};
  if (::fstat(file_.fd(), &file) != 0 || changed_ns_of(file) != changed_ns_
      || std::cmp_not_equal(file.st_size, file_bytes_))
    return failure{ec::conflict, "the file has changed while it was read; "
                                 "import it once it is complete"};
  std::string begin(3, '\0');
  begin.resize(std::max<ssize_t>(::pread(file_.fd(), begin.data(), begin.size(),
                                         static_cast<off_t>(first_byte_)),
                                 0));
  auto mark = actors::text_mark_of(begin);
  charset_ = actors::charset_of(mark, declared_);
  decoder_ = actors::text_decoder::of(charset_);
  next_byte_ = first_byte_ + actors::size_of(mark);
  text_.clear();
  taken_ = 0;
  line_ = column_ = 1;
  is_after_cr_ = false;
  if (auto zero = begin.substr(0, 2).find('\0');
      charset_.empty() && zero != begin.npos)
    return unfit(std::string_view{begin}.substr(zero));
  return {};
}

result<bool> text_input::read_more() {
  if (next_byte_ >= file_bytes_)
    return false;
  text_.erase(0, std::exchange(taken_, 0));
  // A long record is searched again after each piece, so the pieces grow.
  std::string piece(std::min<uint64_t>(std::max(piece_bytes_min, text_.size()),
                                       file_bytes_ - next_byte_),
                    '\0');
  if (::pread(file_.fd(), piece.data(), piece.size(),
              static_cast<off_t>(next_byte_))
      != std::ssize(piece))
    return failure{ec::io_error, "the file cannot be read to its end"};
  std::string_view rest{piece};
  if (decoder_)
    decoder_->decode(rest, text_);
  // Otherwise the next piece begins with the rest.
  if (rest.size() == piece.size())
    return unfit(rest);
  next_byte_ += piece.size() - rest.size();
  if (next_byte_ == file_bytes_)
    decoder_->finish(text_);
  return true;
}

failure text_input::unfit(std::string_view rest) {
  take(text().size());
  return {ec::invalid_request,
          place() + ": " + runtime::why_unfit(rest, charset_)};
}

void text_input::take(size_t bytes) {
  for (auto c : text().substr(0, bytes)) {
    line_ += c == '\r' || (c == '\n' && !is_after_cr_) ? 1 : 0;
    column_ = c == '\r' || c == '\n' ? 1 : column_ + 1;
    is_after_cr_ = c == '\r';
  }
  taken_ += bytes;
}

std::string text_input::place() const {
  return "line " + std::to_string(line_) + ", column "
         + std::to_string(column_);
}

} // namespace eventd::eventctl
