// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_account.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

void read_account::count_error(const actors::paced_filter& filter,
                               const event_view& event, log_offset at) {
  if (!filter.rules_out(event) && filter_errors++ == 0)
    filter_error = filter.problem(event, at);
}

void read_account::add(const read_account& more) {
  removed += more.removed;
  erased += more.erased;
  filter_errors += more.filter_errors;
  if (filter_error.empty())
    filter_error = more.filter_error;
  memory_since = std::max(memory_since, more.memory_since);
}

std::vector<std::string> read_account::omissions() const {
  auto events = [](uint64_t count) {
    return std::to_string(count) + (count == 1 ? " event" : " events");
  };
  std::vector<std::string> all;
  if (removed > 0)
    all.push_back("retention has removed up to " + events(removed)
                  + " of this range");
  if (!memory_since.empty())
    all.push_back("the channel is in memory, and has no events from before its "
                  "last start at "
                  + memory_since);
  if (filter_errors > 0)
    all.push_back("left out " + events(filter_errors)
                  + " on which the filter failed, such as " + filter_error);
  return all;
}

uint64_t removed_from_range(position from, log_offset first,
                            log_offset earliest, uint64_t removed_until_ms) {
  auto reaches_back
    = from.what == position::kind::earliest
      || (from.what == position::kind::time
          && (removed_until_ms == 0 || from.value <= removed_until_ms));
  return reaches_back && first <= earliest ? earliest.value : 0;
}

/// The epoch of a channel in memory is the time of its start.
std::string memory_since(position from, const actors::channel_info& channel) {
  return channel.in_memory && from.what == position::kind::time
             && from.value < channel.epoch.value
           ? to_rfc3339(static_cast<int64_t>(channel.epoch.value))
           : "";
}

std::optional<search_progress> search_progress::parse(std::string_view line) {
  if (!line.starts_with(prefix))
    return {};
  auto document = actors::parse_document(line);
  if (!document)
    return {};
  const auto& own = actors::object_at(*document, "eventdprogress");
  return search_progress{
    actors::number_at(own, "next"),
    {.filter_errors = actors::number_at(own, "filterErrors"),
     .filter_error = std::string{actors::string_at(own, "filterError")},
     .erased = actors::number_at(own, "erased")}};
}

std::string search_progress::json() const {
  boost::json::object own{{"next", next}};
  if (account.erased > 0)
    own["erased"] = account.erased;
  if (account.filter_errors > 0) {
    own["filterErrors"] = account.filter_errors;
    own["filterError"] = account.filter_error;
  }
  return std::string{prefix} + boost::json::serialize(own) + '}';
}

} // namespace eventd::runtime
