// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// The CHANNEL as a SOURCE sees it. The first argument is the source's uid.
using source_sink_actor = caf::typed_actor<
  // Claims the right to append for this source, and ends all earlier claims.
  // Answers once their appends are stored or refused. The answer is a token,
  // and the last stored position or an empty text. Fails: fenced (a later
  // generation of the source has a claim), and as `append` does.
  caf::replies_to<atom::claim, std::string, uint64_t>::with<uint64_t,
                                                            std::string>,
  // Appends events, the last of which carries a position. Fails: fenced
  // (nothing is stored; claim again), and as `append` does.
  caf::replies_to<atom::append, std::string, uint64_t,
                  event_batch>::with<append_result>,
  // Ends the claim with this token. No answer.
  caf::reacts_to<atom::release, std::string, uint64_t>>;

/// Tracks who may append for each source. It is kept in memory only, so every
/// source has to claim again after the CHANNEL has restarted.
class source_claims {
public:
  struct claim {
    uint64_t token = 0;
    uint64_t generation = 0;
    std::string position; ///< Used only if the channel is in memory.
  };

  /// Returns a new token, or 0 if a later generation of the source has a claim.
  /// `wall_ms` makes the token differ from those of an earlier CHANNEL. If
  /// there are more than `limits::resources_max` claims, it ends all the
  /// others.
  uint64_t grant(const std::string& uid, uint64_t generation, int64_t wall_ms);

  /// Returns null unless this is the newest token of the source.
  claim* find(const std::string& uid, uint64_t token);

  void release(const std::string& uid, uint64_t token);

private:
  std::map<std::string, claim> claims_; ///< By uid.
  uint64_t last_token_ = 0;
};

} // namespace eventd::actors
