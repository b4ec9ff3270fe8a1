// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/net/byte_budget.hpp"

namespace eventd::runtime {

enum class answer_stage : uint8_t {
  planned, ///< Its size is an estimate.
  built,
  /// The answer can no longer be refused. So it may exceed its caller's share,
  /// but it may not use the last eighth of the budget.
  sending,
};

/// Sums over all large answers of a node. They limit nothing.
struct answer_totals {
  byte_budget by_route;
  byte_budget built; ///< Without the answers that are only planned.
};

/// The memory of one large answer, from before it is built until its client has
/// read it. One caller gets half of what the others leave for one route, and
/// three quarters for all routes. So slow readers mostly hold up themselves.
class answer_charge {
public:
  /// The only answer in a pool may have this size, however small the pool is.
  static constexpr size_t lone_bytes_max = size_t{256} << 20;

  answer_charge(byte_budget& pool, answer_totals& totals,
                const std::string& caller, std::string_view route)
    : caller_(pool, caller),
      route_(totals.by_route, std::string{route} + ' ' + caller),
      built_(totals.built) {}

  size_t bytes() const { return caller_.bytes(); }

  /// Returns false, and changes nothing, if it cannot grow to `size`.
  bool resize(size_t size, answer_stage stage = answer_stage::built) {
    auto most = caller_.budget().bytes_max();
    if (size > bytes() && !is_fair(size))
      most = stage == answer_stage::sending ? most / 8 * 7 : 0;
    if (!caller_.set(size, std::max(most, std::min(size, lone_bytes_max))))
      return false;
    route_.set(size);
    built_.set(stage == answer_stage::planned ? 0 : size);
    return true;
  }

  /// Whether clients that do not read should lose their connections.
  bool is_scarce() const {
    const auto& pool = caller_.budget();
    return pool.was_short_lately() && pool.used() > pool.bytes_max() / 4;
  }

private:
  bool is_fair(size_t size) const {
    auto more = size - bytes();
    auto left = caller_.budget().left();
    if (more > left)
      return false;
    left -= more;
    auto of_caller = caller_.owner_bytes();
    auto of_route = route_.owner_bytes();
    // The answer counts twice, so that large ones leave room for smaller ones.
    return of_caller == bytes()
           || (of_caller + more <= 3 * left
               && (of_route == bytes() || of_route + more + size <= left));
  }

  byte_budget::charge caller_;
  byte_budget::charge route_;
  byte_budget::charge built_;
};

} // namespace eventd::runtime
