// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

#include <spdlog/fwd.h>

#include "runtime/base/threads/file_thread.hpp"
#include "runtime/gateway/access/identity.hpp"
#include "runtime/gateway/access/rate_limit.hpp"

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
  std::string_view changes = {}; ///< JSON: see `describe_changes`.
};

/// Returns where a JSON Web Token begins in the text, or `npos`. People mistake
/// a token for its name.
size_t find_token_in(std::string_view text);

/// Extra fields for a request's line in the audit log.
struct change_details {
  std::string note = {};
  std::string changes = {};
};

struct audit_query {
  bool is_for_refusals = false;
  int64_t since_ms = 0;
  std::string after
    = {}; ///< The id of the line with which the last page ended.
};

/// A page ends with the line that reaches this size.
inline constexpr size_t audit_page_bytes = size_t{512} << 10;

/// Returns lines of the audit log in this folder, the oldest first. It leaves
/// out those that a crash has cut. If rotation may have deleted lines since the
/// query's start, the first line has only the field `problem`. Blocks.
/// @errors `ec::io_error`
result<std::string> read_audit_page(const std::string& folder,
                                    const audit_query& query);

/// Records who changed what, and which requests were refused. It writes nothing
/// before `open`.
/// Threads: any. Blocking: only `open` and the destructor.
class audit_log {
public:
  audit_log();
  ~audit_log();
  audit_log(const audit_log&) = delete;
  audit_log& operator=(const audit_log&) = delete;

  /// @errors `ec::invalid_config`
  result<void> open(const std::string& folder);

  void changed(const audit_entry& x, int64_t now_ms);

  /// @param steady_s the time on a clock that never goes back
  /// @returns words for the caller's error that name the entry; empty if no
  ///   entry was written
  std::string refused(const audit_entry& x, int64_t now_ms, double steady_s);

  uint64_t refusals() const { return n_refused_; }

  /// Whether the disk is so slow that no further change should begin. It warns
  /// when that starts.
  bool is_behind();

  /// Copies the lines that still wait to the main log, each only once.
  void report_unwritten();

  bool is_open() const { return changes_ != nullptr; }
  const std::string& folder() const { return folder_; }

  /// The thread that writes the lines, in their order.
  file_thread& writer() { return writer_; }

private:
  struct waiting_lines;

  void write(const std::shared_ptr<spdlog::logger>& to,
             const std::string& line);

  const std::shared_ptr<waiting_lines> waiting_;
  std::atomic<bool> was_behind_{false};
  file_thread writer_;
  std::string folder_;
  std::shared_ptr<spdlog::logger> changes_;
  std::shared_ptr<spdlog::logger> refusals_;
  std::atomic<uint64_t> n_refused_{0};
  std::mutex mutex_;
  allowance lines_;
  uint64_t skipped_ = 0;
};

} // namespace eventd::runtime::access
