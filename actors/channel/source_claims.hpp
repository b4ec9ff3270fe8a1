// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/protocol/atoms.hpp"
#include "actors/protocol/messages.hpp"

namespace eventd::actors {

/// The version of the protocol between nodes that brought `source_sink_actor`.
inline constexpr uint32_t claims_protocol = 4;

/// Role: the CHANNEL as a SOURCE sees it. The first argument is its uid.
using source_sink_actor = caf::typed_actor<
  // Claims the right to append for this source, and ends all earlier claims.
  // Answers once their appends are stored or refused: a token, and the position
  // that came with the last stored one, or an empty text.
  // Fails: fenced (a later generation than the given one has a claim), and as
  // `append` does.
  caf::replies_to<atom::open, std::string, uint64_t>::with<uint64_t,
                                                           std::string>,
  // Appends events of which the last has a position.
  // Fails: fenced (nothing is stored; claim again), and as `append` does.
  caf::replies_to<atom::append, std::string, uint64_t,
                  event_batch>::with<append_result>,
  // Ends the claim with this token. No answer.
  caf::reacts_to<atom::release, std::string, uint64_t>>;

/// Who may append for each source. It is kept in memory only: a CHANNEL that
/// starts again knows no token, so every source has to claim again.
class source_claims {
public:
  struct claim {
    uint64_t token = 0;
    uint64_t generation = 0;
    std::string position; ///< Only of a channel that has no disk.
  };

  /// Returns a new token, or 0 if a later generation of the source has a claim.
  /// The time keeps it apart from the tokens of an earlier CHANNEL. Past
  /// `limits::resources_max` claims, it ends all the others.
  uint64_t grant(const std::string& uid, uint64_t generation, int64_t wall_ms);

  /// Returns null unless this is the newest token of the source.
  claim* find(const std::string& uid, uint64_t token);

  void release(const std::string& uid, uint64_t token);

private:
  std::map<std::string, claim> claims_; ///< By uid.
  uint64_t last_token_ = 0;
};

} // namespace eventd::actors
