// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/kept_receipts.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/text/debug_log.hpp"
#include "actors/kind/core/core.hpp"
#include "runtime/base/net/clock.hpp"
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

actors::object_request request_for_receipt(actors::object_verb verb,
                                           const kept_receipt& which) {
  namespace json = boost::json;
  auto receipt = copy_to_keep(which.receipt);
  for (const auto* list : {"logs", "notReached", "problems"})
    if (json::serialize(receipt).size() > kept_receipt_bytes_max) {
      receipt[list] = json::array{};
      receipt["shortened"] = true;
    }
  json::object manifest{
    {"apiVersion", "v1"},
    {"kind", "ConfigMap"},
    {"metadata", json::object{{"name", receipt_name(which)}}},
    {"data", json::object{{"user", which.user},
                          {"receipt", json::serialize(receipt)}}}};
  auto request = creation_of(
    actors::config_map_kind, actors::system_namespace,
    verb == actors::object_verb::remove ? "" : json::serialize(manifest));
  request.verb = verb;
  if (verb != actors::object_verb::create)
    request.name = receipt_name(which);
  return request;
}

task<result<void>> drop_oldest_receipts(bus& on, std::string space) {
  auto prefix = receipt_name({space, ""});
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace}, ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  auto& all = found.objects;
  std::erase_if(all,
                [&](const auto& x) { return !x->name().starts_with(prefix); });
  std::ranges::sort(all, {}, [](const auto& x) { return x->version; });
  for (size_t i = 0; i + kept_receipts_max < all.size(); ++i) {
    kept_receipt old{space, std::string{all[i]->name().substr(prefix.size())}};
    EVENTD_CO_TRY(co_await end_receipt(on, old));
  }
  co_return result<void>{};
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
  auto request = request_for_receipt(actors::object_verb::create, which);
  EVENTD_CO_TRY(co_await on.change_object(request));
  co_return co_await drop_oldest_receipts(on, which.space);
}

task<result<void>> end_receipt(bus& on, kept_receipt which) {
  using enum actors::object_verb;
  auto request
    = request_for_receipt(which.receipt.empty() ? remove : replace, which);
  auto done = co_await on.change_object(request);
  if (!done && done.error() == ec::not_found) {
    if (which.receipt.empty())
      co_return result<void>{};
    request = request_for_receipt(create, which);
    done = co_await on.change_object(request);
  }
  co_return done ? result<void>{} : done.error();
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
