// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Released nodes read these fields by their position, so no list may change.
// A new field gets a name: see actors/cluster/link/translation.hpp.

#include "actors/base/protocol/inspect.hpp"

#include <caf/deserializer.hpp>
#include <caf/meta/load_callback.hpp>
#include <caf/serializer.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/messages.hpp"

// Defines both `inspect` functions by the body that follows.
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a type
#define EVENTD_FIELDS_IN_ORDER(type)                                           \
  template <class Inspector>                                                   \
  caf::error fields_in_order(Inspector& f, type& x);                           \
  caf::error inspect(caf::serializer& f, type& x) {                            \
    return fields_in_order(f, x);                                              \
  }                                                                            \
  caf::error inspect(caf::deserializer& f, type& x) {                          \
    return fields_in_order(f, x);                                              \
  }                                                                            \
  template <class Inspector>                                                   \
  caf::error fields_in_order(Inspector& f, type& x)
// NOLINTEND(bugprone-macro-parentheses)

namespace eventd {

EVENTD_FIELDS_IN_ORDER(event_batch) {
  std::string records;
  uint32_t count = 0;
  if constexpr (Inspector::reads_state) {
    records = x.records();
    count = static_cast<uint32_t>(x.size());
  }
  auto load = [&]() -> caf::error {
    auto first = x.first_offset;
    auto time = x.stored_at;
    auto opened = event_batch::open(
      std::make_shared<const std::string>(std::move(records)), 0, count);
    if (!opened)
      return to_caf(opened.error());
    x = std::move(*opened);
    x.first_offset = first;
    x.stored_at = time;
    return caf::none;
  };
  return f(records, count, x.first_offset, x.stored_at,
           caf::meta::load_callback(load));
}

EVENTD_FIELDS_IN_ORDER(damaged_place) {
  return f(x.shard, x.index, x.channel, x.first, x.count);
}

} // namespace eventd

namespace eventd::actors {

/// Lets CAF serialise a `std::optional`, which 0.17 does not know.
template <class T>
struct optional_field {
  std::optional<T>& value;

  template <class Inspector>
  friend typename Inspector::result_type inspect(Inspector& f,
                                                 optional_field& x) {
    bool has = x.value.has_value();
    T content = has ? *x.value : T{};
    auto load = [&]() -> caf::error {
      if (has)
        x.value = std::move(content);
      else
        x.value.reset();
      return caf::none;
    };
    return f(has, content, caf::meta::load_callback(load));
  }
};

EVENTD_FIELDS_IN_ORDER(channel_info) {
  return f(x.id, x.epoch, x.shard, x.namespace_name, x.name, x.in_memory);
}

EVENTD_FIELDS_IN_ORDER(channel_settings) {
  return f(x.retention_age_ms, x.retention_bytes, x.retention_events,
           x.dedup_window_ms);
}

EVENTD_FIELDS_IN_ORDER(append_result) {
  // The duplicate of an event that waits has no offset. The highest bit tells
  // that, because most messages would pay for a tail.
  constexpr auto lacks = uint64_t{1} << 63U;
  log_offset first{x.first.value | (x.has_offset ? 0 : lacks)};
  auto load = [&]() -> caf::error {
    x.has_offset = (first.value & lacks) == 0;
    x.first = log_offset{first.value & ~lacks};
    return caf::none;
  };
  return f(first, x.stored, x.duplicates, caf::meta::load_callback(load));
}

EVENTD_FIELDS_IN_ORDER(joined_append) {
  return f(x.events, x.sizes);
}

EVENTD_FIELDS_IN_ORDER(read_request) {
  return f(x.from, x.events_max, x.bytes_max);
}

EVENTD_FIELDS_IN_ORDER(read_result) {
  return f(x.batches, x.next, x.earliest, x.end, x.epoch);
}

EVENTD_FIELDS_IN_ORDER(channel_status) {
  optional_field corrupt_offset{x.corrupt_offset};
  return f(x.info, x.earliest, x.end, x.bytes, x.published, x.duplicates,
           corrupt_offset);
}

EVENTD_FIELDS_IN_ORDER(await_request) {
  return f(x.seen, x.wait_ms);
}

EVENTD_FIELDS_IN_ORDER(shared_bytes) {
  std::string text;
  if constexpr (Inspector::reads_state)
    text = x.data ? *x.data : std::string{};
  auto load = [&]() -> caf::error {
    x.data = std::make_shared<const std::string>(std::move(text));
    return caf::none;
  };
  return f(text, caf::meta::load_callback(load));
}

EVENTD_FIELDS_IN_ORDER(proposed) {
  return f(x.index, x.stored_at);
}

EVENTD_FIELDS_IN_ORDER(server_status) {
  return f(x.server, x.address, x.role, x.match);
}

EVENTD_FIELDS_IN_ORDER(shard_status) {
  return f(x.shard, x.role, x.ready, x.leader, x.term, x.start, x.last,
           x.commit, x.applied, x.changing, x.servers);
}

EVENTD_FIELDS_IN_ORDER(log_chunk) {
  return f(x.next, x.indexes, x.records, x.idx_keys, x.idx_values);
}

EVENTD_FIELDS_IN_ORDER(state_chunk) {
  return f(x.token, x.applied, x.total, x.bytes);
}

EVENTD_FIELDS_IN_ORDER(cursor_commit) {
  return f(x.subscription_uid, x.channel, x.cursor, x.urgent);
}

EVENTD_FIELDS_IN_ORDER(delivery_policy) {
  optional_field retry{x.retry};
  optional_field backoff{x.backoff};
  optional_field backoff_delay_ms{x.backoff_delay_ms};
  optional_field retry_after_max_ms{x.retry_after_max_ms};
  return f(retry, backoff, backoff_delay_ms, x.timeout_ms, retry_after_max_ms,
           x.format);
}

EVENTD_FIELDS_IN_ORDER(subscription_spec) {
  if constexpr (!Inspector::reads_state)
    x.is_complete = false;
  return f(x.uid, x.namespace_name, x.name, x.channel, x.subscriber_uri,
           x.reply_uri, x.dead_letter_uri, x.delivery, x.start, x.start_value,
           x.ordering, x.max_in_flight, x.rate, x.paused);
}

EVENTD_FIELDS_IN_ORDER(error_extensions) {
  return f(x.dest, x.code, x.data);
}

EVENTD_FIELDS_IN_ORDER(delivery_request) {
  optional_field error{x.error};
  return f(x.namespace_name, x.target, x.leg, x.format, x.event, error,
           x.headers, x.timeout_ms, x.origin.subscription, x.origin.epoch,
           x.origin.offset, x.origin.attempt, x.origin.key, x.origin.fence,
           x.origin.shard, x.origin.term);
}

EVENTD_FIELDS_IN_ORDER(delivery_outcome) {
  optional_field retry_after_ms{x.retry_after_ms};
  return f(x.status, x.error, retry_after_ms, x.body, x.reply, x.headers,
           x.reply_error, x.receipt);
}

EVENTD_FIELDS_IN_ORDER(undelivered) {
  return f(x.offset, x.code, x.reason);
}

EVENTD_FIELDS_IN_ORDER(subscription_status) {
  return f(x.uid, x.namespace_name, x.name, x.channel, x.ready, x.paused,
           x.paused_reason, x.low, x.end, x.in_flight, x.waiting, x.delivered,
           x.attempts_failed, x.dead_lettered, x.given_up, x.skipped,
           x.last_given_up, x.last_error);
}

EVENTD_FIELDS_IN_ORDER(resource_request) {
  return f(x.verb, x.group, x.version, x.plural, x.namespace_name, x.name,
           x.body, x.dry_run);
}

EVENTD_FIELDS_IN_ORDER(resource_response) {
  return f(x.created, x.body);
}

} // namespace eventd::actors
