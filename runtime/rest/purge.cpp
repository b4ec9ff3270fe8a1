// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/queue/hub.hpp"
#include "runtime/http/http_session.hpp"
#include "runtime/rest/routes.hpp"

namespace eventd::runtime {

namespace {

/// Returns how many messages were ready.
task<result<uint64_t>> purge_queue(bus& on, actors::object_query query) {
  auto found = co_await on.find_objects(query);
  if (!found)
    co_return found.error();
  const auto& hub = on.shared().wiring.queues;
  auto title = "the queue " + query.namespace_name + '/' + query.name;
  auto target
    = found->objects.empty() ? nullptr : actors::read_target(found->objects[0]);
  if (!hub || !target || hub->has_ended(*target))
    co_return failure{ec::not_found, title + " does not exist"};
  if (!target->queue.value().connection.empty())
    co_return failure{
      ec::conflict, title + " is exclusive: only its connection can purge it"};
  actors::queue_request what{target, actors::queue_verb::purge};
  auto answer = co_await on.ask_owner<actors::queue_answer>(
    hub->forwarder, actors::atom::call_v, what);
  if (answer)
    co_return answer->count;
  auto why = answer.error();
  why.detail = title + ": " + why.detail;
  co_return why;
}

} // namespace

task<> handle_purge(http_session& session) {
  const auto& request = session.request();
  // A caller who sends a bound or dryRun does not mean all messages.
  if (!request.query.empty())
    co_return co_await session.fail({ec::invalid_request,
                                     "this request takes no parameter",
                                     std::string{request.query}});
  actors::object_query query{request.kind, std::string{request.namespace_name},
                             std::string{request.name}};
  auto count = co_await purge_queue(session.bus(), query);
  if (!count)
    co_return co_await session.fail(count.error());
  auto text = R"({"purged":)" + std::to_string(*count) + '}';
  co_await session.answer_json(text);
}

} // namespace eventd::runtime
