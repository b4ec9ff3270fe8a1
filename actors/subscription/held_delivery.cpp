// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/held_delivery.hpp"

#include <memory>
#include <string>
#include <utility>

#include "actors/base/protocol/delivery_notes.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

delivery_outcome hold_delivery(delivery_request next) {
  std::string where;
  storage::put_string(where, next.namespace_name);
  storage::put_string(where, next.target);
  storage::put_string(where, next.ca ? *next.ca : "");
  storage::put_fixed(where, static_cast<uint8_t>(next.leg));
  storage::put_fixed(where, static_cast<uint8_t>(next.format));
  delivery_outcome outcome;
  outcome.status = 200;
  outcome.reply = std::move(next.event);
  outcome.headers = std::move(next.headers);
  outcome.headers.emplace_back(held_note, std::move(where));
  return outcome;
}

std::optional<delivery_request> held_delivery(delivery_outcome outcome) {
  auto& headers = outcome.headers;
  if (headers.empty() || headers.back().first != held_note)
    return std::nullopt;
  storage::byte_reader where{headers.back().second};
  delivery_request next;
  next.namespace_name = where.string();
  next.target = where.string();
  if (auto ca = where.string(); !ca.empty())
    next.ca = std::make_shared<const std::string>(ca);
  next.leg = static_cast<delivery_leg>(where.fixed<uint8_t>());
  next.format = static_cast<delivery_format>(where.fixed<uint8_t>());
  headers.pop_back();
  next.headers = std::move(headers);
  next.event = std::move(outcome.reply);
  return next;
}

result<delivery_request>
join_deliveries(std::span<const delivery_request> all) {
  auto joined = all.front();
  joined.headers.clear();
  auto records = std::make_shared<std::string>();
  for (const auto& one : all) {
    *records += one.event.records();
    joined.headers.append_range(one.headers);
    joined.headers.emplace_back(end_of_event_note, "");
  }
  joined.event = EVENTD_TRY(event_batch::open(
    std::move(records), /*position=*/0, static_cast<uint32_t>(all.size())));
  return joined;
}

std::vector<delivery_request> split_deliveries(delivery_request joined) {
  auto headers = std::exchange(joined.headers, {});
  auto events = std::exchange(joined.event, {});
  std::vector<delivery_request> all(events.size(), joined);
  auto header = headers.begin();
  for (size_t i = 0; i < all.size(); ++i) {
    all[i].event = events.slice(i, i + 1);
    while (header != headers.end()) {
      auto& next = *header++;
      if (next.first == end_of_event_note)
        break;
      all[i].headers.push_back(std::move(next));
    }
  }
  return all;
}

} // namespace eventd::actors
