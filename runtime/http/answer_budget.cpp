// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/http/answer_budget.hpp"

#include <utility>

namespace eventd::runtime {

bool answer_budget::is_fair(const share& x, size_t bytes) const {
  size_t of_caller = 0;
  size_t of_route = 0;
  if (auto found = held_.find(x.caller); found != held_.end())
    for (const auto& [route, held] : found->second) {
      of_caller += held;
      of_route += route == x.route ? held : 0;
    }
  auto more = bytes - x.bytes;
  if (used() + more > all_.bytes_max())
    return false;
  auto left = all_.bytes_max() - used() - more;
  // The answer counts twice, so that large ones leave room for smaller ones.
  return of_caller == x.bytes
         || (of_caller + more <= 3 * left
             && (of_route == x.bytes || of_route + more + bytes <= left));
}

bool answer_budget::resize(share& x, size_t bytes, answer_stage stage) {
  if (bytes == 0 && x.bytes == 0)
    return true;
  std::lock_guard guard{mutex_};
  if (bytes <= x.bytes) {
    all_.give_back(x.bytes - bytes);
  } else {
    auto most = all_.bytes_max();
    if (!is_fair(x, bytes))
      most = stage == answer_stage::sending ? most / 8 * 7 : 0;
    if (!all_.take(bytes - x.bytes, most))
      return false;
  }
  auto built_bytes = stage == answer_stage::planned ? 0 : bytes;
  built_ = built_ + built_bytes - std::exchange(x.built_bytes, built_bytes);
  auto& routes = held_[x.caller];
  auto& held = routes[x.route];
  held = held + bytes - std::exchange(x.bytes, bytes);
  if (held == 0)
    routes.erase(x.route);
  if (routes.empty())
    held_.erase(x.caller);
  return true;
}

} // namespace eventd::runtime
