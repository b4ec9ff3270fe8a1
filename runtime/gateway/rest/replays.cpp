// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/channel/lineage.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/status.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/kube_api/shown.hpp"
#include "runtime/gateway/rest/replay_plan.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "runtime/gateway/rest/search_ticker.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

/// Starts, lists and cancels the Replays of a Subscription or Trigger.
namespace eventd::runtime {

namespace {

using actors::number_at;
using actors::replay_kind;
using actors::string_at;

/// A count ends if it has not advanced for this long.
constexpr int64_t stall_ms_max = 300'000;

uint64_t events_in_ranges(const boost::json::object& replay) {
  uint64_t sum = 0;
  for (const auto& [partition, range] : actors::ranges_of(replay))
    sum += range.end - range.from;
  return sum;
}

void add_account(boost::json::object& summary, const read_account& account) {
  summary["removed"] = account.removed;
  if (!account.memory_since.empty())
    summary["memorySince"] = account.memory_since;
  if (!account.has_filter_failed())
    return;
  auto told = account.with_name_errors();
  summary["filterErrors"] = told.filter_errors;
  summary["filterError"] = told.filter_error;
}

boost::json::object replay_summary(const actors::stored_object& stored,
                                   const actors::object_statistics* statistics,
                                   const url_view& urls) {
  auto replay = shown(stored, /*base_url=*/"", statistics);
  auto through = actors::through_of(replay);
  boost::json::object summary{
    {"name", stored.name()},
    {"namespace", stored.namespace_name()},
    {"through", {{"kind", through.kind}, {"name", through.name}}},
    {"channel", string_at(replay, "spec.channel.name")},
    {"createdAt", string_at(replay, "spec.requestedAt")},
    {"ranges", actors::array_at(replay, "spec.ranges")},
    {"events", events_in_ranges(replay)},
    {"state", "unknown"}};
  if (auto filter = string_at(replay, "spec.filter"); !filter.empty())
    summary["filter"] = filter;
  const auto& own = actors::object_at(replay, "status.eventd");
  add_account(summary, {number_at(replay, "spec.removed"),
                        number_at(own, "filterErrors"),
                        std::string{string_at(own, "filterLastError")}});
  const auto& ready = actors::ready_in(actors::object_at(replay, "status"));
  auto message = string_at(ready, "status") == "False"
                   ? string_at(ready, "message")
                   : string_at(own, "oldestWaiting.message");
  if (own.contains("pending")) {
    auto remaining = number_at(own, "pending");
    summary["state"] = remaining == 0                      ? "done"
                       : actors::is_true_at(own, "paused") ? "paused"
                                                           : "running";
    summary["remaining"] = remaining;
    if (auto reason = string_at(own, "pausedReason"); !reason.empty())
      summary["pausedReason"] = reason;
    summary["delivered"] = number_at(own, "delivered");
    summary["failed"]
      = number_at(own, "failed") + number_at(own, "failedLacking");
    summary["lost"] = number_at(own, "skipped");
    summary["delivery"] = string_at(own, "delivery");
    auto is_moving = string_at(own, "delivery") == "OK"
                     && string_at(own, "oldestWaiting.reason") != "Postponed";
    if (remaining == 0 || is_moving)
      message = {};
  }
  if (!message.empty())
    summary["message"] = urls(std::string{message});
  return summary;
}

/// One request about the Replays of one Subscription or Trigger.
class replays_request {
public:
  using answer = result<boost::json::object>;

  explicit replays_request(http_session& session) : session_(session) {}

  bool has_created() const { return has_created_; }

  task<answer> run() {
    // A caller that may start a replay may also follow it.
    if (auto right = session_.action(); !caller().may(right)) {
      right.verb = "create";
      EVENTD_CO_TRY(caller().check(right));
    }
    auto starts = session_.method() == "POST";
    if (!starts && !request_.query.empty())
      co_return failure{ec::invalid_request, "this request takes no parameter",
                        std::string{request_.query}};
    EVENTD_CO_TRY(co_await find_through());
    if (starts)
      co_return co_await start();
    EVENTD_CO_ASSIGN(auto found, co_await list(std::string{request_.item}));
    if (request_.item.empty())
      co_return boost::json::object{
        {"items", boost::json::array(found.begin(), found.end())}};
    if (session_.method() == "DELETE") {
      EVENTD_CO_TRY(co_await remove(request_.item));
      spdlog::info("subscription {}: replay {} was removed on request",
                   request_.key, request_.item);
    }
    co_return found.front();
  }

private:
  access::caller& caller() { return *session_.caller(); }

  std::string title() const {
    return std::string{request_.kind->name} + " '" + std::string{request_.name}
           + "'";
  }

  task<result<void>> find_through() {
    if (request_.kind == &replay_kind)
      co_return failure{ec::invalid_request,
                        "a replay goes through a Subscription or a Trigger"};
    EVENTD_CO_ASSIGN(auto found,
                     co_await find_subscription(bus_, std::string{request_.key},
                                                /*with_statistics=*/false));
    through_ = found.objects[0];
    co_return result<void>{};
  }

  /// Returns the Replay with this name, or all if it is empty; oldest first.
  task<result<std::vector<boost::json::object>>> list(std::string name) {
    actors::object_query query{&replay_kind, space_, name};
    auto found = co_await bus_.find_objects(query);
    if (!found)
      co_return found.error();
    auto owner = actors::parse_document(through_->document()).value();
    // Users' text cannot hold this, because its quotes would be escaped.
    auto uid = R"("uid":")" + std::string{string_at(owner, "metadata.uid")};
    for (const auto& x : found->objects)
      if (x->document().find(uid) != std::string::npos)
        query.chosen.push_back(x);
    if (query.chosen.empty() && !name.empty())
      co_return failure{ec::not_found,
                        title() + " has no replay '" + name + "'"};
    query.statistics = true;
    if (!query.chosen.empty())
      found = co_await bus_.find_objects(query);
    if (!found)
      co_return found.error();
    url_view urls{
      caller().may({"get", through_->kind->group, through_->kind->plural, "",
                    space_, through_->name()})};
    std::vector<boost::json::object> all;
    all.reserve(query.chosen.size());
    for (const auto& x : query.chosen)
      all.push_back(replay_summary(*x, found->statistics.get(), urls));
    std::ranges::sort(all, {},
                      [](const auto& x) { return string_at(x, "createdAt"); });
    co_return all;
  }

  task<result<actors::object_response>> remove(std::string_view name) {
    auto removal = creation_of(replay_kind, space_, /*manifest=*/"");
    removal.verb = actors::object_verb::remove;
    removal.name = name;
    return bus_.change_object(std::move(removal));
  }

  task<answer> start() {
    auto body = co_await session_.read_body(limits::small_body_bytes_max);
    EVENTD_CO_ASSIGN(auto query,
                     body ? parse_replay_query(request_.query, *body, now_ms_)
                          : body.error());
    EVENTD_CO_TRY(check(query));
    hash_ = std::to_string(
      actors::lineage_hash(/*seed=*/0, {request_.key, request_.query, *body}));
    if (query.name.empty())
      query.name = new_name();
    if (auto known = co_await repeat(query.name);
        known || known.error() != ec::not_found)
      co_return known;
    search_ticker ticker{session_};
    event_search search{bus_, [this, &ticker] {
                          return session_.has_client_left()
                                 || bus_.now_ms()
                                      >= ticker.advanced_ms() + stall_ms_max;
                        }};
    search.on_searched = [&ticker](uint64_t more) { return ticker.add(more); };

    EVENTD_CO_ASSIGN(auto plan, co_await plan_replay(search, through_, query));
    answer summary = boost::json::object{
      {"dryRun", true},
      {"matching", plan.matching},
      {"events", events_in_ranges(plan.document)},
      {"ranges", actors::array_at(plan.document, "spec.ranges")}};
    if (!query.is_dry_run)
      summary = co_await create(query.name, std::move(plan.document));
    if (!summary)
      co_return summary;
    (*summary)["warnings"] = std::move(plan.warnings);
    // A replay that runs counts its errors itself.
    if (!query.is_dry_run) {
      plan.account.filter_errors = 0;
      plan.account.names = {};
    }
    add_account(*summary, plan.account);
    co_return summary;
  }

  result<void> check(const replay_query& query) {
    // The counts of many such filters would reveal the events' data.
    if (query.reads_data) {
      auto manifest = EVENTD_TRY(through_->kind->read_subscription(
        actors::parse_document(through_->document()).value()));
      auto log = space_ + '/' + manifest.spec.channel;
      auto reading = access::on_events("get", log);
      reading.path = request_.path;
      EVENTD_TRY(caller().check(reading));
    }
    return bus_.shared().wiring.members.all_speak(actors::feature::replays,
                                                  "replays");
  }

  std::string new_name() const {
    constexpr size_t prefix_max = 50;
    auto prefix
      = request_.name.substr(0, std::min(request_.name.find('.'), prefix_max));
    return std::string{prefix} + '-' + new_uuid().substr(0, 8);
  }

  /// Returns the Replay that an identical request has created.
  task<answer> repeat(const std::string& name) {
    actors::object_query query{&replay_kind, space_, name};
    auto stored = co_await bus_.find_objects(query);
    if (!stored || stored->objects.empty())
      co_return stored
        ? failure{ec::not_found, "replay '" + name + "' was removed"}
        : stored.error();
    auto replay = actors::parse_document(stored->objects[0]->document());
    if (!replay || string_at(*replay, "spec.request") != hash_)
      co_return failure{ec::already_exists,
                        "another replay has the name '" + name + "'"};
    auto found = co_await list(name);
    co_return found ? answer{found->front()} : found.error();
  }

  /// If no Replay can be removed, the CONTROLLER refuses the new one.
  task<> make_room() {
    auto all = co_await list(/*name=*/"");
    if (!all)
      co_return;
    auto count = all->size();
    for (const auto& replay : *all) {
      if (count < actors::replays_max || string_at(replay, "state") != "done"
          || number_at(replay, "failed") != 0)
        continue;
      if (co_await remove(string_at(replay, "name")))
        --count;
    }
  }

  task<answer> create(const std::string& name, boost::json::object replay) {
    co_await make_room();
    auto& spec = replay["spec"].get_object();
    spec["request"] = hash_;
    spec["requestedAt"] = to_rfc3339(now_ms_);
    auto creation
      = creation_of(replay_kind, space_, boost::json::serialize(replay));
    creation.subresource = actors::replay_start;
    auto stored = co_await bus_.change_object(creation);
    // The Replay may exist in spite of an error, and a retry would create a
    // duplicate.
    auto summary = co_await repeat(name);
    if (!stored && !summary)
      co_return stored.error();
    if (!summary)
      summary
        = replay_summary({replay_kind.key(space_, name), &replay_kind,
                          std::make_shared<const std::string>(stored->body)},
                         /*statistics=*/nullptr, /*urls=*/{});
    has_created_ = stored || stored.error() != ec::already_exists;
    if (has_created_)
      spdlog::info("subscription {}: replay {} begins, over {} events",
                   request_.key, name, events_in_ranges(replay));
    co_return summary;
  }

  http_session& session_;
  bus& bus_ = session_.bus();
  const api_request& request_ = session_.request();
  const std::string space_{request_.namespace_name};
  const int64_t now_ms_ = session_.shared().options.wall_ms();
  actors::object_ptr through_;
  std::string hash_;
  bool has_created_ = false;
};

} // namespace

task<> handle_replays(http_session& session) {
  replays_request request{session};
  auto answer = co_await request.run();
  if (!answer)
    co_return co_await session.fail(answer.error());
  auto text = boost::json::serialize(*answer);
  if (request.has_created())
    co_return co_await session.answer_json(text, 201);
  co_await session.answer_uncached("application/json", text);
}

} // namespace eventd::runtime
