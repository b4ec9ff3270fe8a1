// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/source_claims.hpp"

#include <algorithm>

#include "storage/model/limits.hpp"

namespace eventd::actors {

uint64_t source_claims::grant(const std::string& uid, uint64_t generation,
                              int64_t wall_ms) {
  constexpr uint64_t tokens_per_ms = 100'000;
  // A source whose node has crashed cannot release its claim.
  if (claims_.size() > limits::resources_max)
    claims_.clear();
  auto& current = claims_[uid];
  if (current.generation > generation)
    return 0;
  last_token_
    = std::max(last_token_ + 1, static_cast<uint64_t>(wall_ms) * tokens_per_ms);
  current.token = last_token_;
  current.generation = generation;
  return last_token_;
}

source_claims::claim* source_claims::find(const std::string& uid,
                                          uint64_t token) {
  auto found = claims_.find(uid);
  return found != claims_.end() && found->second.token == token ? &found->second
                                                                : nullptr;
}

void source_claims::release(const std::string& uid, uint64_t token) {
  if (find(uid, token))
    claims_.erase(uid);
}

} // namespace eventd::actors
