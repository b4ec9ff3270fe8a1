// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/kept_receipts.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/text/debug_log.hpp"
#include "actors/kind/core/core.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/system_records.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Every node has all receipts in memory. A larger one keeps only its totals.
constexpr size_t kept_receipt_bytes_max = 32'768;

std::string receipt_name(const kept_receipt& which) {
  return "erasure." + which.space + '.' + which.id;
}

/// Leaves out what may be personal or secret: the filter, what its errors
/// quote, and the paths of URLs.
boost::json::object copy_to_keep(boost::json::object receipt) {
  receipt.erase("filter");
  if (auto* problems = receipt.if_contains("problems"))
    for (auto& problem : problems->as_array())
      if (auto& text = problem.as_string();
          text.starts_with("the filter has failed"))
        text.resize(std::min(text.size(), text.find_first_of(":;")));
  if (auto* logs = receipt.if_contains("logs"))
    for (auto& log : logs->as_array())
      if (auto* followers = log.as_object().if_contains("subscriptions"))
        for (auto& follower : followers->as_array())
          for (auto& field : follower.as_object())
            field.value() = without_url_secrets(field.value().as_string());
  return receipt;
}

boost::json::object record_of(const kept_receipt& which) {
  namespace json = boost::json;
  auto receipt = copy_to_keep(which.receipt);
  for (const auto* list : {"logs", "notReached", "problems"})
    if (json::serialize(receipt).size() > kept_receipt_bytes_max) {
      receipt[list] = json::array{};
      receipt["shortened"] = true;
    }
  return {{"user", which.user}, {"receipt", json::serialize(receipt)}};
}

} // namespace

bool is_receipt_id(std::string_view text) {
  constexpr size_t id_bytes_max = 63;
  return !text.empty() && text.size() <= id_bytes_max && text.front() != '-'
         && text.back() != '-'
         && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-")
              == text.npos;
}

task<result<void>> begin_receipt(bus& on, kept_receipt which) {
  namespace json = boost::json;
  json::array problems(1,
                       "the erase is still running, or was interrupted, so its "
                       "counts are unknown; the same command finishes it");
  which.receipt = {{"id", which.id},
                   {"dryRun", false},
                   {"time", to_rfc3339(wall_ms())},
                   {"namespace", which.space},
                   {"complete", false},
                   {"unfinished", true},
                   {"events", 0},
                   {"delayedEvents", 0},
                   {"logsSearched", 0},
                   {"logs", json::array{}},
                   {"nodes", json::array{}},
                   {"problems", problems},
                   {"notReached", json::array{}}};
  auto record = record_of(which);
  EVENTD_CO_TRY(co_await create_record(on, receipt_name(which), record));
  auto prefix = receipt_name({which.space, ""});
  EVENTD_CO_ASSIGN(auto all, co_await find_records(on, prefix));
  for (auto i = kept_receipts_max; i < all.size(); ++i) {
    EVENTD_CO_TRY(co_await remove_record(on, std::string{all[i]->name()}));
  }
  co_return result<void>{};
}

task<result<void>> end_receipt(bus& on, const kept_receipt& which) {
  return which.receipt.empty()
           ? remove_record(on, receipt_name(which))
           : put_record(on, receipt_name(which), record_of(which));
}

task<result<kept_receipt>> find_receipt(bus& on, kept_receipt which) {
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace},
                             receipt_name(which)};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  if (found.objects.empty())
    co_return failure{ec::not_found,
                      "the namespace '" + which.space
                        + "' has no receipt with this id; the erase has not "
                          "begun, or 1000 newer ones have followed it"};
  EVENTD_CO_ASSIGN(auto document,
                   actors::parse_document(found.objects[0]->document()));
  EVENTD_CO_ASSIGN(auto receipt, actors::parse_document(actors::string_at(
                                   document, "data.receipt")));
  which.user = actors::string_at(document, "data.user");
  which.receipt = std::move(receipt);
  co_return which;
}

} // namespace eventd::runtime
