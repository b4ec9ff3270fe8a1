// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <string>
#include <unordered_map>

namespace eventd::runtime::access {

/// A token bucket that can be overdrawn. It stores only the time when it will
/// be full again.
struct allowance {
  double full_at_s = 0;

  bool is_spent(double now_s, double burst_s) const {
    return full_at_s - now_s >= burst_s;
  }

  /// @param per_s 0 means that there is no limit
  void spend(double now_s, uint64_t amount, uint64_t per_s) {
    if (per_s != 0)
      full_at_s = std::max(full_at_s, now_s) + 1.0 * amount / per_s;
  }
};

/// Limits the requests and bytes a second for each name. Threads: any.
class rate_limit {
public:
  /// A rate of 0 is no limit.
  rate_limit(uint64_t requests_per_s, uint64_t bytes_per_s)
    : requests_per_s_(requests_per_s), bytes_per_s_(bytes_per_s) {}

  bool is_on() const { return requests_per_s_ != 0 || bytes_per_s_ != 0; }

  /// Counts a request. Returns false instead if the name has used up either
  /// limit.
  bool admit(const std::string& name, size_t bytes, double now_s);

  /// Counts bytes that were not known when their request was admitted.
  void add(const std::string& name, size_t bytes, double now_s);

private:
  struct account {
    allowance requests;
    allowance bytes;
  };

  account& account_of(const std::string& name, double now_s);

  const uint64_t requests_per_s_;
  const uint64_t bytes_per_s_;
  std::mutex mutex_;
  std::unordered_map<std::string, account> accounts_;
  double swept_s_ = 0;
};

} // namespace eventd::runtime::access
