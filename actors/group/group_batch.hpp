// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/base/protocol/groups.hpp"

/// How an I/O thread talks to a GROUP on the same node. These messages never
/// leave the node.
namespace eventd::actors {

/// The asker keeps the request, because it may have to send it again.
using shared_group_request = std::shared_ptr<const group_request>;

/// Requests for one group, in order. The GROUP sends `group_answers` for them,
/// and no response to the batch itself.
struct group_batch {
  struct entry {
    uint64_t id = 0;
    shared_group_request request;
  };

  std::vector<entry> entries; ///< Never empty.
};

/// All that one message to a GROUP has brought about for one I/O thread.
struct group_answers {
  struct entry {
    entry(uint64_t to, result<group_answer>&& what, bool pushes)
      : id(to), answer(std::move(what)), is_push(pushes) {}

    uint64_t id;
    result<group_answer> answer;
    bool is_push; ///< The request is a `take`, and it stays open.
  };

  std::vector<entry> entries;
  /// The `answer` and `progress` requests that have succeeded. There is nothing
  /// more to say about them.
  std::vector<uint64_t> done;
};

/// Sends each request of the batch by itself, with its id as the id of the
/// message. So `asker` gets a response to each.
inline void send_singly(const group_batch& batch,
                        const caf::strong_actor_ptr& asker,
                        caf::abstract_actor& to) {
  for (const auto& x : batch.entries)
    to.eq_impl(caf::make_message_id(x.id), asker, nullptr, atom::call_v,
               *x.request);
}

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::group_batch)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::group_answers)
