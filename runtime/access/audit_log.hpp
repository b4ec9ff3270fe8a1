// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

#include <spdlog/fwd.h>

#include "runtime/access/identity.hpp"
#include "runtime/access/rate_limit.hpp"
#include "runtime/schedule/file_thread.hpp"

namespace eventd::runtime::access {

/// The log leaves out the members that are empty or 0.
struct audit_entry {
  action what = {};
  std::string_view user = {};
  std::string_view impersonator = {};
  std::string_view from = {};
  std::string_view target = {};
  std::string_view reason = {};
  unsigned status = 0;
};

/// Records who changed what, and which requests were refused. It writes nothing
/// before `open`.
/// Threads: any. Blocking: only `open`.
class audit_log {
public:
  /// @errors `ec::invalid_config`
  result<void> open(const std::string& folder);

  void changed(const audit_entry& x, int64_t now_ms);

  /// @param steady_s the time on a clock that never goes back
  /// @returns words for the caller's error that name the entry; empty if no
  ///   entry was written
  std::string refused(const audit_entry& x, int64_t now_ms, double steady_s);

  uint64_t refusals() const { return n_refused_; }

  /// Whether so many lines wait that no further change should begin.
  bool is_behind() const {
    return writer_.backlog_bytes() > file_backlog_bytes_max / 2;
  }

  bool is_open() const { return changes_ != nullptr; }

  /// The thread that writes the lines, in their order.
  file_thread& writer() { return writer_; }

private:
  file_thread writer_;
  std::shared_ptr<spdlog::logger> changes_;
  std::shared_ptr<spdlog::logger> refusals_;
  std::atomic<uint64_t> n_refused_{0};
  std::mutex mutex_;
  allowance lines_;
  uint64_t skipped_ = 0;
};

} // namespace eventd::runtime::access
