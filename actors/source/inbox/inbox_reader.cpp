// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/inbox/inbox_reader.hpp"

#include <algorithm>

#include "actors/source/event_text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Turns a trace in the headers into attributes, which every sink passes on.
void keep_header_trace(const event_view& event, source_event& outgoing) {
  if (event.find("traceparent"))
    return;
  auto headers = event.headers();
  for (const auto* name : {"traceparent", "tracestate"}) {
    auto found = std::ranges::find_if(headers, [name](const attribute_view& x) {
      return ascii::iequals(x.name, name) && !x.value.empty();
    });
    if (found == headers.end() || event.find(name))
      return;
    outgoing.attributes.emplace_back(name, found->value);
  }
}

/// Pulls a page, emits it, and pulls again. Its marks keep `inbox_plan::known`
/// for the driver's next start. Each value names the servers it applies to.
class inbox_reader final : public source_reader {
public:
  inbox_reader(std::shared_ptr<const inbox_order> order, source_marks marks)
    : order_(std::move(order)), marks_(std::move(marks)) {
    auto plan = order_->inbox;
    for (const auto& [name, servers] : marks_)
      if (servers == plan.access.servers)
        plan.known.insert(name);
    inbox_ = std::make_shared<const inbox_plan>(std::move(plan));
  }

  source_step next(int64_t) override {
    if (auto changes = changed_marks(); !changes.empty())
      return emit_events{{}, std::move(changes)};
    if (page_.problem)
      return give_up{page_.problem->reason, page_.problem->detail,
                     page_.is_final};
    if (emitted_ < page_.events.size())
      return emit();
    page_.events = {};
    emitted_ = 0;
    return host_request{pull_inbox{inbox_}};
  }

  void take(host_answer answer) override {
    page_ = std::get<inbox_page>(std::move(answer));
    if (!page_.problem && !std::exchange(is_at_work_, true))
      for (const auto& sentence : order_->warnings)
        warn(sentence);
    if (page_.warnings > 0)
      warn(page_.warning, page_.warnings);
  }

  bool recover(const failure& why, int64_t) override {
    if (!why.reason.empty())
      page_.problem = why;
    return page_.problem.has_value();
  }

  bool settle(uint64_t ticket, bool has_arrived) override {
    page_.receipts->settle(ticket, has_arrived);
    return false;
  }

  bool is_taken_back(uint64_t ticket) const override {
    return page_.receipts->is_recalled(ticket);
  }

  std::vector<inbox_receipt> take_unconfirmed(bool is_ending) override {
    if (!page_.receipts)
      return {};
    return page_.receipts->take_unconfirmed(is_ending);
  }

  bool is_at_work() const override { return is_at_work_; }
  std::string obstacle() const override { return page_.obstacle; }

private:
  source_marks changed_marks() {
    auto known = std::exchange(page_.known, {});
    if (!known)
      return {};
    source_marks changes;
    for (const auto& x : marks_)
      if (!known->contains(x.first))
        changes[x.first] = "";
    for (const auto& name : *known)
      if (mark_value(marks_, name) != inbox_->access.servers)
        changes[name] = inbox_->access.servers;
    update(marks_, changes);
    return changes;
  }

  emit_events emit() {
    emit_events portion;
    portion.parallelism = order_->are_independent ? inbox_->prefetch : 0;
    size_t bytes = 0;
    auto end = std::min(page_.events.size(), emitted_ + emitted_events_max);
    for (; emitted_ < end; ++emitted_) {
      auto event = page_.events[emitted_];
      bytes += event.record().size();
      if (bytes > emitted_bytes_max && !portion.events.empty())
        break;
      if (event.data().size() <= limits::body_bytes_max) {
        portion.events.push_back(event_at(emitted_));
        continue;
      }
      settle(page_.messages[emitted_].ticket, /*has_arrived=*/false);
      warn("the event '" + std::string{event.id()}
           + "' was skipped, because it has more than "
           + std::to_string(limits::body_bytes_max >> 20) + " MiB");
    }
    return portion;
  }

  source_event event_at(size_t i) const {
    auto event = page_.events[i];
    const auto& message = page_.messages[i];
    source_event outgoing{
      std::string{event.id()}, std::string{event.source()}, {}};
    outgoing.original = page_.events.slice(i, i + 1);
    keep_header_trace(event, outgoing);
    if (order_->is_ordered)
      outgoing.stream = message.stream;
    outgoing.digest = message.digest;
    outgoing.ticket = message.ticket;
    outgoing.is_new = message.is_new;
    return outgoing;
  }

  std::shared_ptr<const inbox_order> order_;
  source_marks marks_;
  std::shared_ptr<const inbox_plan> inbox_; ///< See `pull_inbox`.
  inbox_page page_;
  size_t emitted_ = 0; ///< How many events of the page SOURCE has got.
  bool is_at_work_ = false;
};

} // namespace

std::shared_ptr<const source_plan> plan_inbox(inbox_order order) {
  order.inbox.access.is_guarded = true;
  auto plan = std::make_shared<source_plan>();
  plan->attributes = order.attributes;
  plan->status = order.status;
  plan->delivery = order.delivery;
  auto shared = std::make_shared<const inbox_order>(std::move(order));
  if (!shared->is_paused)
    plan->begin = [shared](const source_marks& marks, int64_t) {
      return one_reader(std::make_unique<inbox_reader>(shared, marks));
    };
  return plan;
}

} // namespace eventd::actors
