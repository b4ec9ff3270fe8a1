// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/moved_read.hpp"

#include "actors/base/protocol/partition.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

result<void> check_reader_of(const found_log& log, const read_query& query,
                             read_format format, bool knows_seal) {
  if (log.moved_to == 0 || format == read_format::sse || query.partition
      || query.epoch || query.last)
    return {};
  // Its next offset, sent without a partition, would be one of the sealed log.
  if (log.partition) {
    auto why = actors::needs_partition(log.moved_to);
    why.detail = "the channel has moved into an engine: name the partition 0";
    return why;
  }
  if (format == read_format::batch || query.to || query.limit || knows_seal)
    return {};
  // It would take the sealed log for the whole channel. Given the number of
  // partitions, an older `replay` would do the same with those.
  return failure{ec::epoch_mismatch,
                 "the channel has moved into an engine at offset "
                   + std::to_string(log.status.end.value)
                   + ": read it with partition=sealed and then each of its "
                   + std::to_string(log.moved_to)
                   + " partition(s), or with replay or eventctl 0.14 or newer"};
}

bool is_read_of_old_client(const read_query& query, read_format format) {
  return format == read_format::batch && query.partition && query.epoch
         && query.to && query.has_from
         && query.from.what == position::kind::earliest;
}

task<result<void>> check_nothing_sealed(bus& via, std::string channel,
                                        position from, failure why) {
  auto sealed = co_await via.find_log(channel, actors::sealed_partition);
  if (!sealed && sealed.error() == ec::invalid_request)
    co_return result<void>{}; // It has never moved.
  if (!sealed)
    co_return sealed.error();
  EVENTD_CO_ASSIGN(auto first,
                   co_await via.find_offset(sealed->key, sealed->status, from));
  co_return first >= sealed->status.end ? result<void>{} : why;
}

task<failure> explain_seal(bus& via, std::string channel, failure why) {
  if (why.reason != actors::log_has_moved)
    co_return why;
  auto sealed = co_await find_owner<actors::channel_status>(
    [&]() -> task<result<actors::channel_status>> {
      auto status = co_await via.status_of(channel);
      if (status && status->partitions == 0)
        co_return failure{ec::not_ready};
      co_return status;
    });
  co_return sealed ? actors::end_of_sealed_log(sealed->end, sealed->partitions)
                   : why;
}

} // namespace eventd::runtime
