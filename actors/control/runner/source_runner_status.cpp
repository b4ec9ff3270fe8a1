// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Finds sources on any node: for their webhooks, failed events and status.

#include <algorithm>
#include <memory>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/sources.hpp"
#include "actors/control/runner/source_runner.hpp"
#include "actors/control/runner/source_status.hpp"
#include "actors/kind/sink.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

bool has_same_conditions(const source_report& x, const source_report& y) {
  return x.standing == y.standing && x.reason == y.reason
         && x.message == y.message && x.status == y.status;
}

} // namespace

/// Returns the node that runs a source now, or 0 if that is not known.
uint64_t source_runner::node_of(const json::object& document) const {
  if (auto bound = string_at(document, "spec.nodeName"); !bound.empty())
    return parse_number(bound).value_or(0);
  return core.wiring.map->owner(
    core.home_of(string_at(document, "metadata.namespace"),
                 string_at(document, "metadata.name")));
}

// -- on every node ------------------------------------------------------------

/// Carries the request to the node where the source runs.
caf::result<hook_response> source_runner::hook(const std::string& key,
                                               hook_request request) {
  const auto* row = core.table.find_live(key);
  auto missing
    = [] { return to_caf(failure{ec::not_found, "there is no such source"}); };
  if (!row || !runs(row->object->kind))
    return missing();
  // An error cannot be returned once there is a promise.
  auto make_promise
    = [this] { return core.self->make_response_promise<hook_response>(); };
  auto uid = uids_.find(key);
  if (auto here
      = uid == uids_.end() ? source_actor{} : sources_.at(uid->second).actor) {
    auto promise = make_promise();
    core.self->request(here, caf::infinite, atom::hook_v, std::move(request))
      .then(
        [promise](const hook_answer& answer) mutable {
          promise.deliver(
            hook_response{answer.status, answer.message, answer.headers});
        },
        [promise](const caf::error& why) mutable { promise.deliver(why); });
    return promise;
  }
  // The gateway would hold the request for longer than such senders wait.
  if (uid != uids_.end() && !sources_.at(uid->second).order
      && row->object->kind->retry_window_ms > 0)
    return hook_response{503, "the source is not Ready; its status says why"};
  auto document = document_in(row);
  if (!document)
    return missing();
  auto node = node_of(*document);
  if (node == 0 || node == core.wiring.map->self()
      || !core.wiring.forwarding.link)
    return to_caf(failure{ec::not_ready, "the source is not running"});
  auto promise = make_promise();
  call_address to{.node = node, .kind = call_target::controller};
  core.self
    ->request(core.wiring.forwarding.link, caf::infinite, atom::call_v, to,
              caf::make_message(atom::hook_v, key, std::move(request)))
    .then([promise](
            const hook_response& answer) mutable { promise.deliver(answer); },
          [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

caf::result<inquiry_answer>
source_runner::inquire(const std::string& key, const inquiry_request& request) {
  const auto* row = core.table.find_live(key);
  auto document = document_in(row);
  if (!document || !runs(row->object->kind))
    return to_caf(failure{ec::not_found, "there is no such source"});
  if (row->object->kind->read_workload)
    return inquiry_answer{}; // A program sends its events.
  auto uid = uids_.find(key);
  const auto* here = uid == uids_.end() ? nullptr : &sources_.at(uid->second);
  if (here && !here->order && request.verb == inquiry_verb::erase
      && request.selection)
    return erase_in_position(*here, *request.selection);
  if (here && !here->order)
    return to_caf(failure{ec::unreachable,
                          "the source cannot start, and its status says why; "
                          "it keeps its failed events until it does"});
  auto node = node_of(*document);
  auto is_here = here && here->actor;
  if (!is_here
      && (node == 0 || node == core.wiring.map->self()
          || !core.wiring.forwarding.link))
    return to_caf(failure{ec::not_ready, "the source is not running"});
  auto promise = core.self->make_response_promise<inquiry_answer>();
  auto answered = [promise](const inquiry_answer& answer) mutable {
    promise.deliver(answer);
  };
  auto failed
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  call_address to{.node = node, .kind = call_target::controller};
  if (is_here)
    core.self->request(here->actor, caf::infinite, atom::inquire_v, request)
      .then(answered, failed);
  else
    core.self
      ->request(core.wiring.forwarding.link, caf::infinite, atom::call_v, to,
                caf::make_message(atom::inquire_v, key, request))
      .then(answered, failed);
  return promise;
}

caf::result<std::vector<source_report>>
source_runner::all_reports(bool of_all_nodes) {
  if (of_all_nodes)
    return reader.answer_all();
  return core.source_reports.with_prefix("");
}

void source_runner::reports(const object_query& what,
                            const statistics_handler& then) {
  reader.gather(what, [then](const std::vector<source_report>& found) {
    auto made = std::make_shared<object_statistics>();
    for (const auto& x : found)
      made->sources[x.uid] = json::serialize(x.statistics);
    then(made);
  });
}

// -- on the leader of shard 0 -------------------------------------------------

placement source_runner::where(const stored_object& x) const {
  auto document = parse_document(x.text ? x.document() : "{}");
  return document && !string_at(*document, "spec.nodeName").empty()
           ? placement{{}, true}
           : runner::where(x);
}

std::optional<json::object> source_runner::status(const status_frame& in,
                                                  const json::object& document,
                                                  const std::string&) {
  source_facts facts;
  facts.deleting = is_deleting(document);
  facts.awaits_subscriptions = awaits_subscriptions(document);
  facts.generation = generation_of(document);
  auto manifest = read_sink(document);
  if (!manifest) {
    facts.sink = {{}, "BadSink", manifest.error().detail};
    return status_of(in, compute_status(facts), {});
  }
  facts.sink = resolve(manifest->sink, core.finder(document));
  facts.node = manifest->node;
  if (auto found = heard_.find(string_at(document, "metadata.uid"));
      found != heard_.end() && may_run_on(document, found->second.node))
    facts.report = found->second.last;
  if (facts.sink.ok() && !facts.awaits_subscriptions
      && (!facts.report || facts.report->standing == source_standing::starting))
    core.leader->starting.try_emplace(
      in.kind.key(string_at(document, "metadata.namespace"),
                  string_at(document, "metadata.name")),
      start_grace_ticks);
  return status_of(in, compute_status(facts), {});
}

void source_runner::poll(bool wants_all) {
  auto take_update
    = [this](uint64_t node, const std::vector<source_report>& update,
             bool is_complete) { hear(node, update, is_complete); };
  auto has_objects = [this](const resource_kind* kind) {
    return runs(kind) && !core.table.rows(kind->key_prefix()).empty();
  };
  if (wants_all)
    reader.want_all();
  if (std::ranges::any_of(kinds(), has_objects))
    reader.poll(take_update);
  // The sources of a silent node count as not running.
  reader.drop_silent(take_update);
}

void source_runner::hear(uint64_t node,
                         const std::vector<source_report>& update,
                         bool is_complete) {
  std::set<std::string> listed;
  for (const auto& now : update) {
    listed.insert(now.uid);
    hear(node, now);
  }
  if (is_complete)
    std::erase_if(heard_, [&](const auto& x) {
      if (x.second.node != node || listed.contains(x.first))
        return false;
      core.leader->mark(x.second.key);
      return true;
    });
  core.leader->pump();
}

void source_runner::hear(uint64_t node, source_report now) {
  if (auto known = heard_.find(now.uid);
      known != heard_.end() && known->second.node == node
      && has_same_conditions(known->second.last, now))
    return;
  for (const auto* kind : kinds()) {
    if (!runs(kind) || kind->name != now.kind)
      continue;
    auto key = kind->key_prefix() + now.name;
    auto document = document_in(core.table.find(key));
    if (!document || string_at(*document, "metadata.uid") != now.uid
        || !may_run_on(*document, node))
      continue;
    if (now.standing != source_standing::starting)
      core.leader->starting.erase(key);
    core.leader->mark(key);
    auto& known = heard_[now.uid];
    known = {std::move(now), node, std::move(key)};
    return;
  }
}

/// While the shard of a source has no leader, any node may have run it last.
bool source_runner::may_run_on(const json::object& document,
                               uint64_t node) const {
  auto wanted = node_of(document);
  return wanted == node
         || (wanted == 0 && string_at(document, "spec.nodeName").empty());
}

void source_runner::forget_reports() {
  reader.clear();
  heard_.clear();
}

} // namespace eventd::actors
