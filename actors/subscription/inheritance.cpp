// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/inheritance.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// A subscription remembers between this many origins and twice as many. A loop
/// that is forgotten ends at `replies_max`.
constexpr size_t origins_kept = 256;

bool name_begins(std::string_view name, std::string_view start) {
  return ascii::iequals(name.substr(0, start.size()), start);
}

bool has_header(const header_list& headers, std::string_view start) {
  return std::any_of(headers.begin(), headers.end(), [start](const auto& x) {
    return name_begins(x.first, start);
  });
}

/// Returns the three bits of a subscription in `lineage::repliers`.
uint64_t replier_bits(std::string_view uid) {
  auto hash = lineage_hash(0, {uid});
  return uint64_t{1} << (hash & 63) | uint64_t{1} << (hash >> 6 & 63)
         | uint64_t{1} << (hash >> 12 & 63);
}

} // namespace

std::string_view header_value(const header_list& headers,
                              std::string_view name) {
  for (const auto& x : headers)
    if (x.first == name)
      return x.second;
  return {};
}

header_list::value_type lineage_after(const subscription_spec& spec,
                                      const channel_info& channel,
                                      log_offset offset,
                                      const event_view& event) {
  auto here = visit_mark(spec.namespace_name, whole_name(spec.channel),
                         event.find("knativeerrordest").has_value());
  auto way = lineage_of(event);
  if (way.path == 0) // This is its first subscription.
    way.origin
      = lineage_hash(here + channel.epoch.value + (channel.id.value >> 32U), {})
        + offset.value;
  way.path = lineage_hash(way.path, {spec.uid});
  way.visits.push_back(here);
  return {std::string{lineage_header}, way.text()};
}

header_list headers_for_reply(const event_view& event) {
  header_list out;
  for (const auto& x : event.headers())
    if (x.name == rounds_header || name_begins(x.name, "x-b3-"))
      out.emplace_back(x.name, x.value);
  auto trace = trace_of(event);
  if (!trace.parent.empty())
    out.emplace_back("traceparent", trace.parent);
  if (!trace.state.empty())
    out.emplace_back("tracestate", trace.state);
  return out;
}

bool keeps_identity(const event_view& reply, const event_view& cause) {
  return reply.id() == cause.id() && reply.source() == cause.source()
         && !cause.find("knativeerrordest")
         && (reply.type() == cause.type() || !cause.find_header(hops_header));
}

void add_cause(header_list& headers, const event_view& cause,
               std::string_view maker) {
  std::string key;
  write_dedup_key(key, cause);
  if (cause.type() == plain_type) // It has no id of its own.
    key += cause.data();
  auto header = std::ranges::find(headers, lineage_header,
                                  &header_list::value_type::first);
  if (header == headers.end())
    header = headers.emplace(header, lineage_header, "");
  auto way = lineage::parse(header->second);
  way.digest
    = sip_hash({way.digest, lineage_hash(0, {maker, cause.type()})}, key)[0]
      | 1U;
  if (way.origin == 0) // Otherwise it would look like a timer.
    way.origin = way.digest;
  header->second = way.text();
}

void reply_marker::mark(std::string_view subscription_uid,
                        const header_list& inherited,
                        delivery_outcome& outcome) {
  auto& headers = outcome.headers;
  auto has_trace = has_header(headers, "traceparent")
                   || !trace_of(outcome.reply[0]).parent.empty();
  auto has_b3 = has_header(headers, "x-b3-");
  for (const auto& [name, value] : inherited) {
    if ((has_trace && name_begins(name, "trace"))
        || (has_b3 && name_begins(name, "x-b3-")))
      continue;
    headers.emplace_back(name, value);
    if (name != lineage_header)
      continue;
    auto way = lineage::parse(value);
    auto own = replier_bits(subscription_uid);
    if ((way.repliers & own) == own && count_return(way.origin) > rounds_max)
      way.replies = replies_max;
    ++way.replies;
    way.repliers |= own;
    way.visits.clear();
    headers.back().second = way.text();
  }
}

uint32_t reply_marker::count_return(uint64_t origin) {
  if (auto found = recent_.find(origin); found != recent_.end())
    return ++found->second;
  auto found = older_.find(origin);
  auto before = found != older_.end() ? found->second : 0;
  if (recent_.size() >= origins_kept)
    older_ = std::exchange(recent_, {});
  return recent_[origin] = before + 1;
}

} // namespace eventd::actors
