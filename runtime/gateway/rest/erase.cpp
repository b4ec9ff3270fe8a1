// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// POST …/erase: erases single events, in one log or in a whole namespace.

#include "runtime/gateway/bus/erase.hpp"
#include "actors/base/text/token.hpp"
#include "runtime/gateway/bus/kept_receipts.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/filter/dialects.hpp"
#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/text/utf8.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/replay_query.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "runtime/gateway/rest/search_ticker.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t named_offsets_max = 1'000;

struct erase_query {
  std::optional<actors::event_filter> filter;
  erase_order order;
  std::string id = actors::new_token().substr(0, 16); ///< Of the receipt.
};

failure bad_parameter(const query_parameter& given, const std::string& why) {
  return {ec::invalid_request, "parameter " + given.name + why, given.name};
}

result<void> add_filter(erase_query& query,
                        const result<actors::event_filter>& more) {
  auto both = more && query.filter
                ? actors::event_filter::both(*query.filter, *more)
                : more;
  if (!both)
    return both.error();
  query.filter = std::move(*both);
  return {};
}

/// Takes "7", "7,9" or "[7,9]".
result<void> add_offsets(std::vector<uint64_t>& offsets,
                         const query_parameter& given) {
  std::string_view list{given.value};
  if (list.starts_with('[') && list.ends_with(']'))
    list = list.substr(1, list.size() - 2);
  do {
    auto offset = parse_number(take_word(list, ','));
    if (!offset || *offset > INT64_MAX || offsets.size() == named_offsets_max)
      return bad_parameter(given, " must be a whole number, or a list of up to "
                                    + std::to_string(named_offsets_max));
    offsets.push_back(*offset);
  } while (!list.empty());
  std::ranges::sort(offsets);
  offsets.erase(std::unique(offsets.begin(), offsets.end()), offsets.end());
  return {};
}

result<void> take_erase_parameter(const query_parameter& given,
                                  erase_query& query) {
  auto& order = query.order;
  // An unset shell variable must not select everything.
  if (given.value.empty())
    return bad_parameter(given, " is empty; give it a value, or leave it out");
  if (given.name == "subject")
    return actors::is_utf8(given.value)
             ? add_filter(query,
                          actors::event_filter::parse(
                            actors::exact_condition("subject", given.value)))
             : bad_parameter(given, " must be UTF-8");
  if (given.name == "filter")
    return add_filter(query, actors::parse_typed_filter(given.value));
  if (given.name == "offset" || given.name == "offsets") // As in a receipt.
    return add_offsets(order.selection.offsets, given);
  if (given.name == "epoch") {
    auto epoch = parse_number(given.value);
    if (!epoch)
      return bad_parameter(given, " must be a whole number");
    order.epoch = incarnation{*epoch};
    return {};
  }
  if (given.name == "receipt") {
    query.id = given.value;
    return is_receipt_id(query.id)
             ? result<void>{}
             : bad_parameter(given, " must have up to 63 lower-case letters, "
                                    "digits and dashes");
  }
  if (given.name != "dryRun" && given.name != "force")
    return unknown_parameter(given);
  auto& flag
    = given.name == "force" ? order.is_forced : order.selection.is_dry_run;
  flag = given.value == "true";
  if (!flag && given.value != "false")
    return bad_parameter(given, " must be true or false");
  return {};
}

result<erase_query> parse_erase_query(const api_request& request,
                                      std::string_view body) {
  erase_query query;
  auto& order = query.order;
  auto parameters = EVENTD_TRY(parameters_of(request.query, body));
  for (const auto& given : parameters)
    EVENTD_TRY(take_erase_parameter(given, query));
  if (!query.filter && order.selection.offsets.empty())
    return failure{ec::invalid_request,
                   "say which events to erase: with subject, filter or offset",
                   "subject"};
  if (request.name.empty() && (order.epoch || !order.selection.offsets.empty()))
    return failure{
      ec::invalid_request,
      "an offset or epoch belongs to one channel; in all channels, "
      "select by subject or filter",
      "offset"};
  order.namespace_name = request.namespace_name;
  order.log_key = request.name.empty() ? "" : request.key;
  order.selection.filter = query.filter ? query.filter->text() : "";
  return query;
}

/// The route has checked the permission for one log, or for all Channels.
result<void> check_permissions(http_session& session,
                               const erase_query& query) {
  const auto& order = query.order;
  std::vector<std::string> keys{order.log_key};
  if (order.log_key.empty())
    keys = {order.namespace_name + "/-", order.namespace_name + "/brokers/-",
            order.namespace_name + "/queues/-"};
  for (const auto& key : keys) {
    auto reading = access::on_events("get", key);
    reading.name = session.request().name;
    reading.path = session.request().path;
    auto erasing = reading;
    erasing.verb = "create";
    erasing.subresource = "erase";
    EVENTD_TRY(session.caller()->check(erasing));
    // The counts of many such filters would reveal the events' data.
    if (query.filter && query.filter->reads_data())
      EVENTD_TRY(session.caller()->check(reading));
  }
  return {};
}

task<result<boost::json::object>> search_and_erase(http_session& session,
                                                   erase_order order) {
  // An erase that has begun goes on without its client.
  event_search search{session.bus(),
                      [&session, is_dry_run = order.selection.is_dry_run] {
                        return session.shared().draining
                               || (is_dry_run && session.has_client_left());
                      }};
  search_ticker ticker{session};
  search.on_searched = [&ticker](uint64_t more) { return ticker.add(more); };
  const auto& who = *session.caller();
  auto may = [&who](std::string_view verb, const actors::stored_object& x) {
    return who.may(
      {verb, x.kind->group, x.kind->plural, "", x.namespace_name(), x.name()});
  };
  erase_caller caller{
    [&who](const std::string& log) {
      return who.may(access::on_events("get", log));
    },
    [may](const auto& x) { return may("get", x); },
    [may](const auto& x) { return may("update", x) || may("patch", x); }};
  co_return co_await run_erase(search, order, caller);
}

task<result<boost::json::object>> erase_for(http_session& session) {
  EVENTD_CO_ASSIGN(auto body,
                   co_await session.read_body(limits::small_body_bytes_max));
  EVENTD_CO_ASSIGN(auto query, parse_erase_query(session.request(), body));
  EVENTD_CO_TRY(check_permissions(session, query));
  if (query.order.selection.is_dry_run) {
    session.mark_dry_run();
    co_return co_await search_and_erase(session, query.order);
  }
  kept_receipt kept{query.order.namespace_name, query.id,
                    session.caller()->who().user};
  // Other errors, as of a full disk, must not keep events from being erased.
  if (auto begun = co_await begin_receipt(session.bus(), kept);
      !begun && begun.error() == ec::already_exists)
    co_return failure{ec::already_exists,
                      "an earlier erase has the receipt '" + query.id + "'",
                      "receipt"};
  auto note = "receipt " + query.id + (query.order.is_forced ? ", forced" : "");
  // The node may be killed before it answers.
  session.caller()->note_change(session.action(), 202, "begun; " + note);
  session.describe_change({.note = note});
  auto receipt = co_await search_and_erase(session, query.order);
  if (receipt) {
    (*receipt)["id"] = query.id;
    kept.receipt = *receipt;
  }
  auto stored = co_await end_receipt(session.bus(), kept);
  if (receipt && !stored)
    (*receipt)["notKept"] = stored.error().detail;
  co_return receipt;
}

/// A receipt names the subscribers, so it is for its author, and for those who
/// may erase in the whole namespace and see its Subscriptions.
task<result<boost::json::object>> receipt_for(http_session& session) {
  auto& caller = *session.caller();
  kept_receipt which{std::string{session.request().namespace_name},
                     std::string{session.request().name}};
  auto found = co_await find_receipt(session.bus(), which);
  if (!found || found->user != caller.who().user) {
    auto key = which.space + "/-";
    auto erasing = access::on_events("create", key);
    erasing.name = "";
    erasing.subresource = "erase";
    EVENTD_CO_TRY(caller.check(erasing));
    EVENTD_CO_TRY(caller.check(
      {"list", "messaging.knative.dev", "subscriptions", "", which.space}));
  }
  EVENTD_CO_TRY(found);
  co_return found->receipt;
}

task<> answer_receipt(http_session& session,
                      result<boost::json::object> receipt) {
  if (!receipt)
    co_return co_await session.fail(receipt.error());
  result<std::string> text = boost::json::serialize(*receipt);
  co_await session.answer_json(text);
}

} // namespace

task<> handle_erase(http_session& session) {
  auto receipt = co_await erase_for(session);
  co_await answer_receipt(session, std::move(receipt));
}

task<> handle_receipt(http_session& session) {
  auto receipt = co_await receipt_for(session);
  co_await answer_receipt(session, std::move(receipt));
}

} // namespace eventd::runtime
