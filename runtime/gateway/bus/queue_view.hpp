// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/queues.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/gateway/bus/event_search.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

class bus;

struct queue_ref {
  /// Only the implementation of `queue_view` looks inside.
  std::shared_ptr<const actors::route_target> target;
  std::string uid;
  std::string namespace_name;
  std::string name;      ///< Of its object.
  std::string amqp_name; ///< Empty if it is the same.
  std::string log_key;
};

/// Each queue has its own copy of a message, with the same source and id.
struct traced_queue : queue_ref {
  bool matches = true; ///< The current bindings would route the event here.
};

struct queue_fate {
  std::string_view state;
  std::string detail;
  std::optional<uint64_t> offset = {}; ///< Of the copy in the queue's log.
  std::string dead_letter_log = {};    ///< Set if it was to be searched.
  caused_events dead_letter = {};      ///< At most one.
};

/// All that the gateway knows of queues: their statistics, and their part of a
/// trace or an erase. runtime/extensions/queues implements it. Threads: any.
class queue_view {
public:
  using log_check = std::function<bool(const std::string& log_key)>;

  virtual ~queue_view() = default;

  /// Returns the queues that run on this node.
  virtual std::vector<queue_ref> local_queues() const = 0;
  /// A queue may move to another node while the caller waits for something.
  virtual bool is_local(const queue_ref& queue) const = 0;

  virtual task<result<actors::queue_report>>
  report_of(bus& on, const queue_ref& queue, uint64_t timeout_s) const = 0;

  /// Returns whether this Queue keeps its messages in a log.
  virtual bool has_log(const actors::stored_object& queue) const = 0;

  /// Sends `queue_verb::erase` once.
  virtual task<result<actors::erase_tally>>
  erase_in(bus& on, actors::object_ptr queue,
           actors::erase_selection selection) const = 0;

  /// Returns the queue whose log has the event, or all queues that its exchange
  /// leads to. Those that match come first.
  virtual task<result<std::vector<traced_queue>>>
  queues_of(bus& on, const found_event& at) const = 0;

  /// Returns what has become of the event in one queue.
  /// @param may_read whether the log of the dead letters may be searched
  virtual task<queue_fate> fate_in(const event_search& search,
                                   const traced_queue& queue,
                                   const found_event& at,
                                   const log_check& may_read) const = 0;
};

} // namespace eventd::runtime
