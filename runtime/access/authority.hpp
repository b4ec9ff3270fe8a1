// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "runtime/access/audit_log.hpp"
#include "runtime/access/policy.hpp"
#include "runtime/access/trust.hpp"
#include "runtime/net/target_guard.hpp"

namespace eventd::runtime::access {

struct authority_options {
  access_config config;
  uint64_t requests_per_s = 0; ///< For each identity; 0: no limit.
  uint64_t bytes_per_s = 0;
  std::function<int64_t()> wall_ms;
  std::function<int64_t()> mono_us;
};

/// What a node knows of callers and their rights at one moment.
struct knowledge {
  uint64_t version = 0;
  std::shared_ptr<const trust> trusted;
  std::shared_ptr<const policy> rights; ///< Null: not loaded yet.
};

/// Holds the newest knowledge for all threads of a node. They keep a copy, and
/// take no lock as long as `version` stays the same.
class authority {
public:
  explicit authority(authority_options x);

  uint64_t version() const { return version_; }
  knowledge now() const;

  /// Only one thread at a time calls these two.
  void change_trust(const std::function<void(trust&)>& change);
  void set_policy(policy_parts parts);

  /// As `trust::identify`, but it checks a good signature only once.
  result<identity_ptr> identify(const trust& by, std::string_view token);

  /// Returns this node's key, once the other nodes can know it.
  /// @errors `ec::not_leader`: it is not stored yet
  result<token_key> signing_key() const;

  /// Writes the audit log. @returns as `audit_log::refused`
  std::string refused(const audit_entry& x);

  /// Turns the check of targets on. Call it before other threads start.
  void guard_targets(std::vector<host_pattern> allowed);
  /// Null: all targets are allowed.
  const target_guard* targets() const {
    return targets_ ? &*targets_ : nullptr;
  }
  failure refuse_target(audit_entry x, const http_url& url);

  /// May objects of a namespace send events to the log with this key?
  /// @errors `ec::forbidden`; `ec::overloaded`: not known yet
  result<void> check_delivery(std::string_view namespace_name,
                              std::string_view key);

  const authority_options options;
  audit_log audit;
  rate_limit rates;

private:
  mutable std::mutex mutex_;
  knowledge now_;
  token_table verified_;      ///< By `now_.trusted`.
  size_t verified_bytes_ = 0; ///< Of the tokens in `verified_`, at most.
  std::atomic<uint64_t> version_{0};
  std::optional<target_guard> targets_;
};

} // namespace eventd::runtime::access
