// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "runtime/base/net/target_guard.hpp"
#include "runtime/gateway/access/audit_log.hpp"
#include "runtime/gateway/access/password_checker.hpp"
#include "runtime/gateway/access/policy.hpp"
#include "runtime/gateway/access/trust.hpp"

namespace eventd::runtime::access {

struct authority_options {
  access_config config;
  uint64_t requests_per_s = 0; ///< For each identity; 0 is no limit.
  uint64_t bytes_per_s = 0;
  std::function<int64_t()> wall_ms;
  std::function<int64_t()> mono_us;
};

/// What a node knows of callers and their rights at one moment.
struct access_snapshot {
  uint64_t version = 0;
  std::shared_ptr<const trust> trusted;
  std::shared_ptr<const policy> rights; ///< Null until the roles are loaded.
};

/// Holds the newest snapshot for all threads of a node. Each thread keeps a
/// copy, and takes no lock as long as `version` stays the same.
class authority {
public:
  explicit authority(authority_options x);

  uint64_t version() const { return version_; }
  access_snapshot now() const;

  void change_trust(const std::function<void(trust&)>& change);
  void set_policy(policy_parts parts);

  /// Like `trust::identify`, but remembers the tokens that it has verified.
  result<identity_ptr> identify(const trust& by, std::string_view token);

  /// Returns this node's key, once the other nodes can know it.
  /// @errors `ec::not_ready`: it is not stored yet
  result<token_key> signing_key() const;

  /// Writes the refusal to the audit log.
  /// @returns the same as `audit_log::refused`
  std::string refused(const audit_entry& x);

  /// Turns the check of targets on. Call it before other threads start.
  void guard_targets(std::vector<host_pattern> allowed);
  /// Returns null if all targets are allowed.
  const target_guard* targets() const {
    return targets_ ? &*targets_ : nullptr;
  }
  failure refuse_target(audit_entry x, const http_url& url);

  /// Checks that objects of a namespace may do what a delivery needs.
  /// @errors `ec::forbidden`; `ec::overloaded`: the roles are not loaded yet
  result<void> check_delivery(std::string_view namespace_name,
                              const action& what);

  /// Notes in the audit log that `check_delivery` has forbidden a delivery.
  void refused_delivery(std::string_view namespace_name, const action& what);

  const authority_options options;
  audit_log audit;
  rate_limit rates;
  password_checker passwords;

private:
  std::mutex trust_change_; ///< Held for the whole of `change_trust`.
  mutable std::mutex mutex_;
  access_snapshot now_;
  token_table verified_;      ///< Verified with `now_.trusted`.
  size_t verified_bytes_ = 0; ///< Upper bound for the tokens in it.
  std::atomic<uint64_t> version_{0};
  std::optional<target_guard> targets_;
};

} // namespace eventd::runtime::access
