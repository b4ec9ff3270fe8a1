// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/groups.hpp"
#include "runtime/base/net/net.hpp"

/// Helpers that all routes of groups share.
namespace eventd::runtime {

class http_session;

/// The parts of an HTTP request that all routes of groups read in the same way.
struct group_question {
  http_session& session;
  std::string group = {};
  std::string member = {};
  std::string operation = {};
  actors::call_body body = {};
  bool is_for_holder = false;

  // From the query:
  std::string lease = {};
  actors::call_rule rule = actors::call_rule::one;
  bool keeps = false;
  bool watches = false;
  std::optional<uint64_t> since = {};
  int64_t timeout_ms = 0;
  std::optional<int64_t> wait_ms = {};
  uint32_t max = 1;
  std::optional<uint32_t> events = {};
  std::optional<uint32_t> calls = {};
  std::vector<std::string> busy = {};
  std::optional<std::string> cursor = {};

  actors::member_ref ref() const { return {member, lease}; }

  task<result<actors::group_answer>> ask(actors::group_verb::any verb);
};

/// If a handler fails, its caller sends the error response.
using group_handler = task<result<void>> (*)(group_question& question);

/// Reads the request, and passes it to the handler.
/// @param parameters the names that the route accepts, each between two spaces
task<> serve_group(http_session& session, group_handler handler,
                   std::string_view parameters = {});

task<result<void>> answer_group_json(http_session& session, std::string text);

/// Tells a member that it is gone, with one of `actors::leave_reason`.
task<result<void>> answer_gone(http_session& session, failure why,
                               std::string reason);

/// Asks the group to remove something. It also succeeds if that is missing, so
/// a client can retry the request.
task<result<void>> remove_from_group(group_question& question,
                                     actors::group_verb::any verb);

} // namespace eventd::runtime
