// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include <boost/asio/any_completion_handler.hpp>

#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

class bus;
struct later_options;

struct publish_options {
  /// The bytes to reserve in `bus_shared::bodies` until the publish ends. 0 if
  /// the caller has reserved them.
  size_t charged_bytes = 0;
  const later_options* when = nullptr; ///< If set, the events are delayed.
  /// If set, the events are stored only if it holds. Then they are not delayed.
  const actors::append_condition* condition = nullptr;
  /// May vouch for the user_id of AMQP messages.
  const cloudevents::sender* sender = nullptr;
};

/// Gets the outcome of one publish request, once.
using publish_handler
  = net::any_completion_handler<void(result<actors::append_result>)>;

/// Records the span of a publish that is refused before it has any events.
void trace_refusal(std::string_view channel,
                   std::span<const cloudevents::field> fields,
                   const failure& why);

/// Joins the publishes to a channel from one turn of the I/O thread into one
/// message, so that they share one round trip to the channel. It never waits
/// for more publishes: it sends the message at the end of the turn.
/// Threads: the I/O thread.
class append_joiner {
public:
  explicit append_joiner(bus& on);
  ~append_joiner();

  /// Does the work of `bus::publish_then`.
  void append(std::string_view key, std::span<const cloudevents::field> fields,
              std::string_view body, const publish_options& options,
              publish_handler done);
  void append(std::string_view key, event_batch events, publish_handler done);

private:
  struct group;
  using group_ptr = std::unique_ptr<group>;
  using outcome = result<std::vector<actors::append_result>>;

  template <class Whole, class Into>
  void add(std::string_view key, std::span<const cloudevents::field> fields,
           size_t size, const publish_options& options, publish_handler& done,
           Whole whole, Into into);
  void add(std::string_view key, std::span<const cloudevents::field> fields,
           result<event_batch> events, const publish_options& options,
           publish_handler& done);
  group& group_of(std::string_view key, bool is_conditional);
  void send_all();
  void send(group_ptr batch);
  task<> send_patiently(group_ptr batch);
  task<> send_conditional(group_ptr batch);
  task<outcome> ask_with_conditions(group& batch);
  void send_undecided_alone(group& batch,
                            const std::vector<actors::append_result>& outcomes);
  task<> answer_soon(group_ptr batch, outcome stored);
  void answer(group& batch, outcome stored);

  bus& bus_;
  std::vector<group_ptr> groups_; ///< Of this turn, in the order of arrival.
  bool is_posted_ = false;        ///< `send_all` will run in this turn.
  size_t last_group_bytes_ = 0;   ///< Predicts the size of the next group.
};

} // namespace eventd::runtime
