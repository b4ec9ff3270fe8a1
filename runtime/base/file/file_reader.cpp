// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_reader.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <span>
#include <system_error>

#include <unistd.h>

#include <openssl/evp.h>

#include "actors/source/file/log_position.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime {

namespace {

/// One step reads at most 16 MiB, besides the requested piece.
constexpr size_t read_block_bytes = size_t{256} << 10;
constexpr int step_blocks_max = 64;

} // namespace

struct file_reader::digest {
  using context_ptr = std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)>;

  digest() { ::EVP_DigestInit_ex(context.get(), ::EVP_sha256(), nullptr); }

  std::string text() {
    std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
    unsigned size = 0;
    ::EVP_DigestFinal_ex(context.get(), bytes.data(), &size);
    return ascii::hex(std::span{bytes.data(), size});
  }

  context_ptr context{::EVP_MD_CTX_new(), &::EVP_MD_CTX_free};
};

file_reader::file_reader(actors::read_file what,
                         std::shared_ptr<const file_rules> rules,
                         actors::file_writers writers)
  : what_(std::move(what)), rules_(std::move(rules)) {
  piece_.writers = writers;
}

file_reader::~file_reader() = default;

bool file_reader::step() {
  for (int i = 0; i < step_blocks_max && stage_ != stage::done; ++i) {
    if (stage_ == stage::begin)
      begin();
    else if (stage_ == stage::hole)
      find_hole_end();
    else if (stage_ == stage::sums)
      sum_on();
    else
      digest_on();
  }
  return stage_ == stage::done;
}

void file_reader::fail(std::string problem) {
  piece_ = {};
  piece_.problem = std::move(problem);
  stage_ = stage::done;
}

/// Reads fewer bytes only at the end of the file. Returns false on failure.
bool file_reader::read_at(uint64_t offset, uint64_t size, std::string& to) {
  to.resize(size);
  size_t done = 0;
  while (done < size) {
    auto n = ::pread(file_->fd(), to.data() + done, size - done,
                     static_cast<off_t>(offset + done));
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0) {
      fail(std::generic_category().message(errno));
      return false;
    }
    if (n == 0)
      break;
    done += static_cast<size_t>(n);
  }
  to.resize(done);
  return true;
}

/// Returns the first offset from this one on that is not in a hole.
uint64_t file_reader::skip_hole(uint64_t offset) const {
  auto found = ::lseek(file_->fd(), static_cast<off_t>(offset), SEEK_DATA);
  if (found >= 0)
    return static_cast<uint64_t>(found);
  return errno == ENXIO ? std::max(offset, piece_.size) : offset;
}

void file_reader::begin() {
  if (!file_) {
    auto opened = open_regular(*rules_, what_.path);
    if (!opened)
      return fail(opened.error().detail);
    file_ = std::make_shared<const open_file>(std::move(*opened));
  }
  if (what_.digest)
    if (auto known = writers_of(*file_); known != actors::file_writers::unknown)
      piece_.writers = known;
  auto facts = entry_of(*file_);
  if (!facts)
    return fail(facts.error().detail);
  piece_.inode = facts->inode;
  piece_.size = facts->size;
  piece_.changed_ms = facts->changed_ms;
  stage_ = stage::done;
  auto left = piece_.size - std::min(what_.offset, piece_.size);
  if (piece_.writers == actors::file_writers::some
      || !read_at(what_.offset, std::min(what_.bytes_max, left), piece_.bytes))
    return;
  piece_.hole_end = what_.offset + piece_.bytes.size();
  stage_ = piece_.bytes.ends_with('\0') ? stage::hole : stage::sums;
}

void file_reader::find_hole_end() {
  auto& end = piece_.hole_end;
  end = std::min(skip_hole(end), piece_.size);
  if (!read_at(end, std::min<uint64_t>(read_block_bytes, piece_.size - end),
               block_))
    return;
  auto zeros = std::min(block_.find_first_not_of('\0'), block_.size());
  end += zeros;
  if (zeros < read_block_bytes)
    stage_ = stage::sums;
}

/// Computes the sums after the piece was read. So they do not match if the file
/// was truncated in between.
void file_reader::sum_on() {
  if (piece_.sums.size() == what_.prefixes.size()) {
    at_ = 0;
    stage_ = what_.digest ? stage::digest : stage::done;
    return;
  }
  auto end = std::max(what_.prefixes[piece_.sums.size()], at_);
  if (end - at_ > read_block_bytes)
    at_ = std::min(skip_hole(at_), end);
  auto size = std::min<uint64_t>(read_block_bytes, end - at_);
  if (!read_at(at_, size, block_))
    return;
  sum_ = actors::content_sum(block_, sum_);
  at_ = block_.size() < size ? end : at_ + size;
  if (at_ == end)
    piece_.sums.push_back(sum_);
}

void file_reader::digest_on() {
  if (!digest_)
    digest_ = std::make_unique<digest>();
  if (!read_at(at_, read_block_bytes, block_))
    return;
  ::EVP_DigestUpdate(digest_->context.get(), block_.data(), block_.size());
  at_ += block_.size();
  if (block_.size() == read_block_bytes)
    return;
  piece_.size = at_; // Lets the source see whether the file has changed.
  piece_.sha256 = digest_->text();
  stage_ = stage::done;
}

} // namespace eventd::runtime
