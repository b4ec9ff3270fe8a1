// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/rate_limit.hpp"

namespace eventd::runtime::access {

namespace {

/// How many names are counted at a time. Any further ones share one account.
constexpr size_t limited_names_max = 100'000;

} // namespace

rate_limit::account& rate_limit::account_of(const std::string& name,
                                            double now_s) {
  if (now_s > swept_s_ + 1) {
    swept_s_ = now_s;
    std::erase_if(accounts_, [now_s](const auto& x) {
      return std::max(x.second.requests.full_at_s, x.second.bytes.full_at_s)
             < now_s;
    });
  }
  if (accounts_.size() >= limited_names_max && !accounts_.contains(name))
    return accounts_[""];
  return accounts_[name];
}

bool rate_limit::admit(const std::string& name, size_t bytes, double now_s) {
  std::lock_guard guard{mutex_};
  auto& x = account_of(name, now_s);
  if (x.requests.is_spent(now_s, 1) || x.bytes.is_spent(now_s, 1))
    return false;
  x.requests.spend(now_s, 1, requests_per_s_);
  x.bytes.spend(now_s, bytes, bytes_per_s_);
  return true;
}

void rate_limit::add(const std::string& name, size_t bytes, double now_s) {
  std::lock_guard guard{mutex_};
  account_of(name, now_s).bytes.spend(now_s, bytes, bytes_per_s_);
}

} // namespace eventd::runtime::access
