// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What CONTROLLER answers about sources, which run on any node.

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/controller/controller.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/hook_text.hpp"

namespace eventd::actors {

namespace {

/// A node that is away has no figures.
constexpr std::chrono::milliseconds remote_report_patience{1'000};

} // namespace

caf::result<std::vector<std::string>>
controller_state::sources(bool of_all_nodes) {
  if (!of_all_nodes)
    return sources_->reports();
  struct all {
    std::vector<std::string> found;
    size_t open = 0;
  };
  auto x = std::make_shared<all>();
  x->found = sources_->reports();
  const auto& w = core_.wiring;
  auto nodes = w.members.that_speak(sources_protocol, w.map->self());
  if (nodes.empty())
    return std::move(x->found);
  auto promise = core_.self->make_response_promise<std::vector<std::string>>();
  x->open = nodes.size();
  auto take = [x, promise](std::vector<std::string> part) mutable {
    std::ranges::move(part, std::back_inserter(x->found));
    if (--x->open == 0)
      promise.deliver(std::move(x->found));
  };
  for (auto node : nodes) {
    call_address to;
    to.node = node;
    to.kind = call_target::controller;
    to.repeatable = true;
    core_.self
      ->request(w.forwarding.link, remote_report_patience, atom::call_v, to,
                caf::make_message(atom::sources_v, false))
      .then(
        [take](std::vector<std::string>& part) mutable {
          take(std::move(part));
        },
        [take](const caf::error&) mutable { take({}); });
  }
  return promise;
}

/// Carries the request to the node where the source runs.
caf::result<std::string> controller_state::hook(const std::string& key,
                                                const std::string& request) {
  const auto* row = core_.table.find_live(key);
  auto document
    = row && row->object->kind && row->object->kind->role == kind_role::source
        ? parse_document(row->object->document())
        : result<json::object>{failure{ec::not_found}};
  if (!document)
    return to_caf(failure{ec::not_found, "there is no such source"});
  // An error cannot be returned once there is a promise.
  auto make_promise
    = [this] { return core_.self->make_response_promise<std::string>(); };
  if (auto here = sources_->find(key)) {
    auto read = decode_hook_request(request);
    if (!read)
      return to_caf(read.error());
    auto promise = make_promise();
    core_.self->request(here, caf::infinite, atom::hook_v, std::move(*read))
      .then(
        [promise](const hook_answer& answer) mutable {
          promise.deliver(encode(answer));
        },
        [promise](const caf::error& why) mutable { promise.deliver(why); });
    return promise;
  }
  auto node = node_of_source(core_, *document);
  if (node == 0 || node == core_.wiring.map->self()
      || !core_.wiring.forwarding.link)
    return to_caf(failure{ec::not_leader, "the source does not run now"});
  auto promise = make_promise();
  call_address to;
  to.node = node;
  to.kind = call_target::controller;
  core_.self
    ->request(core_.wiring.forwarding.link, caf::infinite, atom::call_v, to,
              caf::make_message(atom::hook_v, key, request))
    .then(
      [promise](const std::string& answer) mutable { promise.deliver(answer); },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

caf::result<bool> controller_state::end_source(const std::string& uid) {
  auto promise = core_.self->make_response_promise<bool>();
  auto done = [promise]() mutable { promise.deliver(true); };
  if (uid.empty())
    sources_->stop_all(done);
  else
    sources_->end(uid, done);
  return promise;
}

} // namespace eventd::actors
