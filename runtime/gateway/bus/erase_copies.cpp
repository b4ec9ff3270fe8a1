// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/erase_copies.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <spdlog/fmt/fmt.h>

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

task<result<actors::inquiry_answer>>
ask_source(bus& on, actors::object_ptr source,
           actors::inquiry_request request) {
  auto attempt = [&] {
    return inquire_source(on, source->kind->plural, source->namespace_name(),
                          source->name(), request);
  };
  auto answer = co_await find_owner<actors::inquiry_answer>(attempt);
  if (!answer && answer.error() == ec::not_found)
    co_return actors::inquiry_answer{};
  co_return answer;
}

/// Whether it reads anything of an event but the type.
bool may_be_personal(const cesql::node& part) {
  return (part.reads_event() && part.text != "type")
         || std::ranges::any_of(part.operands, may_be_personal);
}

/// Collects the values that a filter compares with personal data.
/// @param is_compared `part` is an operand of such a comparison
void add_values(const cesql::node& part, bool is_compared,
                std::set<std::string>& values) {
  if (part.what != cesql::node::kind::literal) {
    for (const auto& operand : part.operands)
      add_values(operand,
                 part.is == cesql::type::boolean ? may_be_personal(part)
                                                 : is_compared,
                 values);
  } else if (is_compared && part.is != cesql::type::boolean) {
    values.insert(part.is == cesql::type::string ? part.text : part.spelling);
    values.insert(part.pieces.begin(), part.pieces.end());
    values.erase("");
  }
}

std::set<std::string> values_in(const cesql::node& filter) {
  std::set<std::string> values;
  add_values(filter, /*is_compared=*/false, values);
  return values;
}

/// Whether `filter` selects no event that `condition` does not. It knows only
/// the plain cases.
bool implies(const cesql::node& filter, const cesql::node& condition) {
  if (condition.applies("AND"))
    return std::ranges::all_of(condition.operands, [&](const auto& operand) {
      return implies(filter, operand);
    });
  if (filter.applies("AND"))
    return std::ranges::any_of(filter.operands, [&](const auto& operand) {
      return implies(operand, condition);
    });
  return filter == condition
         || (condition.applies("EXISTS") && filter.applies("=")
             && filter.operands[0] == condition.operands[0]);
}

bool has_sent_all(const boost::json::object& replay,
                  const actors::object_list& found) {
  if (!found.statistics)
    return false;
  const auto& all = found.statistics->subscriptions;
  auto own = all.find(std::string{actors::string_at(replay, "metadata.uid")});
  return own != all.end() && own->second.ready
         && own->second.low >= own->second.end && own->second.failed == 0;
}

erased_log* log_of_replay(std::span<erased_log> logs,
                          const boost::json::object& replay) {
  auto manifest = actors::replay_kind.read_subscription(replay);
  const auto* kind = manifest
                       ? actors::kind_of_manifest(manifest->channel.api_version,
                                                  manifest->channel.kind)
                       : nullptr;
  if (!kind)
    return nullptr;
  auto key = run_key(*kind, actors::string_at(replay, "metadata.namespace"),
                     manifest->channel.name);
  auto log = std::ranges::lower_bound(logs, key, {}, &erased_log::key);
  return log == logs.end() || log->key != key ? nullptr : &*log;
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
      all.push_back(std::move(own));
      co_await search.on_searched(0);
    }
  }
  co_return all;
}

task<result<void>> forget_filter_values(bus& on, std::span<erased_log> logs,
                                        discovered_types& types,
                                        actors::erase_selection selection) {
  auto erase = cesql::parse(selection.filter);
  if (!erase || logs.empty())
    co_return result<void>{}; // It selects by offset.
  auto values = values_in(*erase);
  // Retention may have removed the event that an EventType was made from.
  for (const auto& log : logs)
    if (!log.refusal)
      types.note_sources(log.key, values);
  EVENTD_CO_TRY(co_await types.blank_noted(on));
  std::string space{logs.front().object->namespace_name()};
  actors::object_query query{&actors::replay_kind, space, ""};
  query.statistics = true;
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  for (const auto& replay : found.objects) {
    auto document = actors::parse_document(replay->document()).value();
    auto own = cesql::parse(actors::string_at(document, "spec.filter"));
    auto* log = log_of_replay(logs, document);
    if (!own || !log || log->refusal
        || std::ranges::none_of(values_in(*own), [&](const auto& value) {
             return values.contains(value);
           }))
      continue;
    auto removal = creation_of(actors::replay_kind, space, /*manifest=*/"");
    removal.verb = actors::object_verb::remove;
    removal.name = replay->name();
    result<actors::object_response> done
      = failure{ec::conflict,
                "the filter of the Replay '" + removal.name
                  + "' repeats a value of this erase, but it may have other "
                    "events to send; delete it, or erase again later"};
    auto has_only_erased = selection.offsets.empty() && log->engine.empty()
                           && !log->problem && implies(*own, *erase);
    if (has_only_erased || has_sent_all(document, found))
      done = co_await on.change_object(removal);
    if (done)
      log->deleted_replays.push_back(removal.name);
    else if (done.error() != ec::not_found && !log->problem)
      log->problem = done.error();
  }
  co_return result<void>{};
}

} // namespace eventd::runtime
