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
  names.add(more.names);
}

read_account read_account::with_name_errors() const {
  auto told = *this;
  if (filter_errors > 0) {
    told.names.missed.clear();
  } else if (has_filter_failed()) {
    told.filter_errors = names.misses;
    told.filter_error = names.problem();
  }
  return told;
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
  if (auto problem = names.problem(); !problem.empty())
    all.push_back("the filter has failed: " + problem);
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
  search_progress progress{actors::number_at(own, "next"),
                           {.erased = actors::number_at(own, "erased")}};
  auto& account = progress.account;
  for (auto [key, names] : {std::pair{"seenNames", &account.names.seen},
                            {"absentNames", &account.names.missed}})
    for (const auto& name : actors::array_at(own, key))
      if (name.is_string())
        names->emplace(name.get_string());
  // Another answer may have events with the absent names.
  if (account.names.missed.empty()) {
    account.filter_errors = actors::number_at(own, "filterErrors");
    account.filter_error = actors::string_at(own, "filterError");
  }
  return progress;
}

std::string search_progress::json() const {
  auto told = account.with_name_errors();
  boost::json::object own{{"next", next}};
  if (told.erased > 0)
    own["erased"] = told.erased;
  if (told.filter_errors > 0) {
    own["filterErrors"] = told.filter_errors;
    own["filterError"] = told.filter_error;
  }
  if (const auto& seen = told.names.seen; !seen.empty())
    own["seenNames"] = boost::json::array(seen.begin(), seen.end());
  if (auto absent = told.names.absent(); !absent.empty())
    own["absentNames"] = boost::json::array(absent.begin(), absent.end());
  return std::string{prefix} + boost::json::serialize(own) + '}';
}

} // namespace eventd::runtime
