// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/erase_copies.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/base/filter/expression.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/bus/traced_followers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace cesql = actors::cesql;
using replays_by_owner = std::multimap<std::string, actors::object_ptr>;

task<result<replays_by_owner>> replays_in(bus& on, std::string space) {
  actors::object_query query{&actors::replay_kind, std::move(space), ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  replays_by_owner all;
  for (const auto& replay : found.objects)
    if (auto document = actors::parse_document(replay->document()))
      all.emplace(actors::string_at(actors::controller_of(*document), "uid"),
                  replay);
  co_return all;
}

task<> tell_follower(const event_search& search, erased_follower& follower) {
  const auto& object = *follower.object;
  auto key = run_key(*object.kind, object.namespace_name(), object.name());
  actors::inquiry_request request{actors::inquiry_verb::forget_erased};
  auto attempt = [&] { return inquire(search.on, key, request); };
  auto answer = co_await find_owner<actors::inquiry_answer>(attempt);
  if (answer || answer.error() != ec::not_found)
    follower.answer = std::move(answer);
  co_await search.on_searched(0);
}

/// Whether the status shows that a source has no stored event.
bool keeps_no_events(const actors::stored_object& source) {
  auto document = actors::parse_document(source.document());
  return document
         && !actors::find_path(*document, "status.eventd.oldestWaiting")
         && actors::number_at(*document, "status.eventd.failed") == 0;
}

task<result<actors::inquiry_answer>>
ask_source(bus& on, actors::object_ptr source,
           actors::inquiry_request request) {
  auto attempt = [&] {
    return inquire_source(on, source->kind->plural, source->namespace_name(),
                          source->name(), request);
  };
  auto answer = co_await find_owner<actors::inquiry_answer>(attempt);
  // A source that never starts must not make every erase incomplete.
  if (!answer
      && (answer.error() == ec::not_found
          || (answer.error() == ec::unreachable && keeps_no_events(*source)
              && answer.error().detail.contains("cannot start"))))
    co_return actors::inquiry_answer{};
  co_return answer;
}

/// Collects the values with which a filter compares anything but the type.
void add_values(const cesql::node& part, std::set<std::string>& values) {
  auto may_be_personal = [](const cesql::node& operand) {
    return operand.reads_event() && operand.text != "type";
  };
  auto compares = std::ranges::any_of(part.operands, may_be_personal);
  for (const auto& operand : part.operands)
    if (operand.what != cesql::node::kind::literal)
      add_values(operand, values);
    else if (compares && operand.is != cesql::type::boolean)
      values.insert(operand.is == cesql::type::string ? operand.text
                                                      : operand.spelling);
}

bool repeats_value(const cesql::node& a, const cesql::node& b) {
  std::set<std::string> first;
  std::set<std::string> second;
  add_values(a, first);
  add_values(b, second);
  return std::ranges::any_of(
    first, [&](const auto& value) { return second.contains(value); });
}

/// Whether the erase selects every event that the Replay's filter does.
bool is_narrower(const cesql::node& replay, const cesql::node& erase) {
  return replay == erase
         || (replay.applies("AND")
             && std::ranges::any_of(replay.operands, [&](const auto& operand) {
                  return is_narrower(operand, erase);
                }));
}

bool has_sent_all(const boost::json::object& replay) {
  const auto& status = actors::object_at(replay, "status.eventd");
  return status.contains("lag") && actors::number_at(status, "lag") == 0
         && actors::number_at(status, "failed") == 0;
}

} // namespace

task<> tell_followers(const event_search& search, std::span<erased_log> logs) {
  if (std::ranges::none_of(logs, &erased_log::must_tell_followers))
    co_return;
  const auto& first = *logs.front().object;
  std::string space{first.namespace_name()};
  std::string only_name{logs.size() == 1 ? first.name() : ""};
  auto followers = co_await followers_in(search.on, space, only_name);
  auto replays = co_await replays_in(search.on, space);
  for (auto& log : logs) {
    if (!std::exchange(log.must_tell_followers, false))
      continue;
    if (!followers || !replays) {
      log.problem
        = log.problem.value_or(followers ? replays.error() : followers.error());
      continue;
    }
    log.followers.clear();
    for (const auto& subscription : (*followers)[log.key]) {
      log.followers.push_back({subscription.object});
      for (auto [own, end] = replays->equal_range(subscription.spec.uid);
           own != end; ++own)
        log.followers.push_back({own->second});
    }
    for (auto& follower : log.followers)
      co_await tell_follower(search, follower);
  }
}

task<result<std::vector<erased_log>>>
erase_in_sources(const event_search& search, std::string space,
                 actors::erase_selection selection) {
  actors::inquiry_request request{actors::inquiry_verb::erase};
  request.selection = std::make_shared<actors::erase_selection>(selection);
  std::vector<erased_log> all;
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::source)
      continue;
    actors::object_query query{kind, space, ""};
    EVENTD_CO_ASSIGN(auto found, co_await search.on.find_objects(query));
    for (const auto& source : found.objects) {
      auto answer = co_await ask_source(search.on, source, request);
      // Only somebody who may read all channels sees why a filter has failed.
      erased_log own{source, space + "/-"};
      if (!answer)
        own.problem = answer.error();
      else if (own.tally = answer->erased; answer->total > 0)
        own.problem = failure{
          ec::conflict,
          fmt::format("it is about to send {} such event(s) that its origin "
                      "still has; erase again when they are sent",
                      answer->total)};
      if (own.problem || own.tally.events > 0 || own.tally.filter_errors > 0)
        all.push_back(std::move(own));
      co_await search.on_searched(0);
    }
  }
  co_return all;
}

task<result<void>> remove_telling_replays(bus& on, std::span<erased_log> logs,
                                          std::string filter) {
  auto erase = cesql::parse(filter);
  if (!erase)
    co_return result<void>{}; // It selects by offset.
  std::string space{logs.front().object->namespace_name()};
  EVENTD_CO_ASSIGN(auto replays, co_await replays_in(on, space));
  for (const auto& [owner, replay] : replays) {
    auto document = actors::parse_document(replay->document()).value();
    auto own = cesql::parse(actors::string_at(document, "spec.filter"));
    auto manifest = actors::replay_kind.read_subscription(document);
    if (!own || !manifest || !repeats_value(*own, *erase))
      continue;
    const auto* kind = actors::kind_of_manifest(manifest->channel.api_version,
                                                manifest->channel.kind);
    auto key = kind ? run_key(*kind, space, manifest->channel.name) : "";
    auto log = std::ranges::lower_bound(logs, key, {}, &erased_log::key);
    if (log == logs.end() || log->key != key || log->refusal)
      continue;
    auto removal = creation_of(actors::replay_kind, space, /*manifest=*/"");
    removal.verb = actors::object_verb::remove;
    removal.name = replay->name();
    result<actors::object_response> done = failure{
      ec::conflict, "the filter of the Replay '" + removal.name
                      + "' repeats a value of this erase, but it has other "
                        "events to send; delete it, or erase again later"};
    if (is_narrower(*own, *erase) || has_sent_all(document))
      done = co_await on.change_object(removal);
    if (!done && done.error() != ec::not_found && !log->problem)
      log->problem = done.error();
  }
  co_return result<void>{};
}

} // namespace eventd::runtime
