// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/queues/view.hpp"

#include <utility>

#include "runtime/extensions/queues/trace.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

class hub_view : public queue_view {
public:
  explicit hub_view(std::shared_ptr<actors::queue_hub> hub)
    : hub_(std::move(hub)) {}

  std::vector<queue_ref> local_queues() const override {
    std::vector<queue_ref> found;
    for (const auto& queue : hub_->routes.queues())
      if (hub_->node_of(*queue) == hub_->node())
        found.push_back(reference_to(queue));
    return found;
  }

  bool is_local(const queue_ref& queue) const override {
    return hub_->node_of(*queue.target) == hub_->node();
  }

  task<result<actors::queue_report>>
  report_of(bus& on, const queue_ref& queue,
            uint64_t timeout_s) const override {
    actors::queue_request request{queue.target};
    EVENTD_CO_ASSIGN(auto answer, co_await on.asks().ask_within(
                                    timeout_s, hub_->forwarder,
                                    actors::atom::call_v, request));
    co_return answer.report();
  }

  bool has_log(const actors::stored_object& queue) const override {
    auto target = find(queue);
    return !target || target->node() == 0;
  }

  task<result<actors::erase_tally>>
  erase_in(bus& on, actors::object_ptr queue,
           actors::erase_selection selection) const override {
    actors::queue_request request{find(*queue), actors::queue_verb::erase};
    if (!request.to)
      co_return failure{ec::not_ready, "the queue is not running"};
    request.selection
      = std::make_shared<const actors::erase_selection>(std::move(selection));
    EVENTD_CO_ASSIGN(
      auto answer,
      co_await on.asks().ask(hub_->forwarder, actors::atom::call_v, request));
    co_return answer.erased ? *answer.erased : actors::erase_tally{};
  }

  task<result<std::vector<traced_queue>>>
  queues_of(bus& on, const found_event& at) const override {
    return runtime::queues_of(on, at);
  }

  task<queue_fate> fate_in(const event_search& search,
                           const traced_queue& queue, const found_event& at,
                           const log_check& may_read) const override {
    return fate_in_queue(search, queue, at, may_read);
  }

private:
  actors::target_ptr find(const actors::stored_object& queue) const {
    auto document = actors::parse_document(queue.document());
    auto spec = document ? actors::read_queue(*document) : document.error();
    return spec ? hub_->routes.queue(queue.namespace_name(), spec->name)
                : nullptr;
  }

  std::shared_ptr<actors::queue_hub> hub_;
};

} // namespace

std::shared_ptr<const queue_view>
make_queue_view(std::shared_ptr<actors::queue_hub> hub) {
  return std::make_shared<hub_view>(std::move(hub));
}

} // namespace eventd::runtime
