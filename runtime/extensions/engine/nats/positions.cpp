// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The part of `reader` that finds offsets.

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "runtime/extensions/engine/nats/reader.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime::engine::nats {

using actors::log_bounds;

namespace {

/// The server counts time in nanoseconds, which end in the year 2262.
constexpr uint64_t latest_start_ms = INT64_MAX / 1'000'000;

log_bounds bounds_in(const json::value& info) {
  auto end = number_at(info, "/state/last_seq");
  auto first = std::max<uint64_t>(number_at(info, "/state/first_seq"), 1);
  auto start = number_at(info, "/state/messages") == 0 ? end : first - 1;
  // All nodes and versions must get the same number.
  auto identity = actors::stable_hash(creation_of(info));
  auto window_ms = number_at(info, "/config/duplicate_window") / 1'000'000;
  return {log_offset{start},
          log_offset{end},
          identity,
          {},
          static_cast<int64_t>(window_ms)};
}

} // namespace

void reader::ask_bounds(engine_handler<log_bounds> then) {
  ask_stream(client_, stream_,
             [self = shared_from_this(),
              then = std::move(then)](const result<json::value>& info) {
               if (!info)
                 return then(info.error());
               self->leader_ = text_at(*info, "/cluster/leader");
               auto made = bounds_in(*info);
               made.refusal = self->on_info(*info);
               then(std::move(made));
             });
}

void reader::bounds(engine_handler<log_bounds> then) {
  ask_bounds([this, then = std::move(then)](const result<log_bounds>& now) {
    // What was read ahead may be from a stream that is gone.
    if (now && identity_ != 0 && identity_ != now->identity)
      close();
    if (now)
      identity_ = now->identity;
    then(now);
  });
}

void reader::locate(log_time when, engine_handler<log_offset> then) {
  auto time
    = to_rfc3339(static_cast<int64_t>(std::min(when.value, latest_start_ms)));
  auto on_consumer = [this, self = shared_from_this(),
                      then = std::move(then)](const result<json::value>& made) {
    if (!made)
      return then(made.error());
    delete_consumer(client_, stream_, text_at(*made, "/name"));
    log_offset found{number_at(*made, "/delivered/stream_seq")};
    ask_bounds([found, then](const result<log_bounds>& now) {
      if (!now)
        return then(now.error());
      then(std::min(std::max(found, now->start), now->end));
    });
  };
  create_consumer(
    client_, stream_,
    {{"deliver_policy", "by_start_time"}, {"opt_start_time", time}},
    std::move(on_consumer));
}

void reader::position_of(const std::string& consumer,
                         engine_handler<std::optional<log_offset>> then) {
  if (!is_valid_name(consumer))
    return then(failure{ec::invalid_request,
                        "the name of a consumer in NATS must have 1 to 255 "
                        "characters, without spaces or any of . * > / \\",
                        because{"ConfigInvalid"}});
  ask(client_, "CONSUMER.INFO", stream_ + '.' + consumer, {}, 3,
      [this, self = shared_from_this(),
       then = std::move(then)](const result<json::value>& info) {
        if (!info && error_of(info.error()) == api_error::no_consumer)
          return then(std::optional<log_offset>{});
        if (!info)
          return then(info.error());
        // The floor is 0 before the first acknowledgement, wherever it began.
        auto first = number_at(*info, "/config/opt_start_seq");
        auto done = number_at(*info, "/delivered/consumer_seq") == 0
                      ? number_at(*info, "/delivered/stream_seq")
                      : number_at(*info, "/ack_floor/stream_seq");
        if (done > 0 || first > 0)
          return then(
            std::optional{log_offset{first > done ? first - 1 : done}});
        ask_bounds([then](const result<log_bounds>& now) {
          if (!now)
            return then(now.error());
          then(std::optional{now->start});
        });
      });
}

} // namespace eventd::runtime::engine::nats
