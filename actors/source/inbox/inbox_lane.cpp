// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/inbox/inbox_lane.hpp"

#include <algorithm>
#include <optional>

#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Turns a trace in the headers into attributes, which every sink passes on.
void keep_header_trace(const event_view& event, source_event& made) {
  if (event.find("traceparent"))
    return;
  auto headers = event.headers();
  for (const auto* name : {"traceparent", "tracestate"}) {
    auto found = std::ranges::find_if(headers, [name](const attribute_view& x) {
      return ascii::iequals(x.name, name) && !x.value.empty();
    });
    if (found == headers.end() || event.find(name))
      return;
    made.attributes.emplace_back(name, found->value);
  }
}

/// Pulls a page, emits it, and pulls again. SOURCE asks for the next step only
/// when the sink has the events, so a pull never acknowledges too early.
class inbox_lane final : public source_lane {
public:
  explicit inbox_lane(std::shared_ptr<const inbox_order> order)
    : order_(std::move(order)),
      inbox_(std::make_shared<const inbox_plan>(order_->inbox)) {}

  source_step next(int64_t) override {
    if (problem_)
      return *problem_;
    if (emitted_ == page_.events.size()) {
      page_ = {};
      emitted_ = 0;
      return host_request{pull_inbox{inbox_}};
    }
    emit_events made;
    size_t bytes = 0;
    auto end = std::min(page_.events.size(), emitted_ + emitted_events_max);
    for (; emitted_ < end; ++emitted_) {
      auto event = page_.events[emitted_];
      bytes += event.record().size();
      if (bytes > emitted_bytes_max && !made.events.empty())
        break;
      if (event.data().size() <= limits::body_bytes_max)
        made.events.push_back(event_at(emitted_));
      else
        warn("the event '" + std::string{event.id()}
             + "' was skipped, because it has more than "
             + std::to_string(limits::body_bytes_max >> 20) + " MiB");
    }
    return made;
  }

  void take(host_answer answer) override {
    if (!std::exchange(is_at_work_, true))
      for (const auto& sentence : order_->warnings)
        warn(sentence);
    page_ = std::get<inbox_page>(std::move(answer));
    if (!page_.warning.empty())
      warn(page_.warning);
  }

  bool recover(const failure& why, int64_t) override {
    if (!why.field.empty())
      problem_ = give_up{why.field, why.detail};
    return problem_.has_value();
  }

  bool is_at_work() const override { return is_at_work_; }

private:
  source_event event_at(size_t i) const {
    auto event = page_.events[i];
    source_event made{std::string{event.id()}, std::string{event.source()}, {}};
    made.original = page_.events.slice(i, i + 1);
    keep_header_trace(event, made);
    if (order_->is_ordered)
      made.stream = i < page_.messages.size() ? page_.messages[i].stream : 0;
    else if (order_->parallelism > 0)
      made.stream = i % order_->parallelism;
    return made;
  }

  std::shared_ptr<const inbox_order> order_;
  std::shared_ptr<const inbox_plan> inbox_; ///< See `pull_inbox`.
  inbox_page page_;
  size_t emitted_ = 0; ///< How many events of the page SOURCE has got.
  std::optional<give_up> problem_;
  bool is_at_work_ = false;
};

class inbox_source_plan final : public source_plan {
public:
  explicit inbox_source_plan(inbox_order order)
    : order_(std::make_shared<const inbox_order>(std::move(order))) {}

  std::vector<std::unique_ptr<source_lane>> begin(const source_marks&,
                                                  int64_t) const override {
    std::vector<std::unique_ptr<source_lane>> lanes;
    if (!order_->is_paused)
      lanes.push_back(std::make_unique<inbox_lane>(order_));
    return lanes;
  }

  std::vector<std::pair<std::string, std::string>> attributes() const override {
    return order_->attributes;
  }
  json::object status() const override { return order_->status; }
  delivery_fields delivery() const override { return order_->delivery; }

private:
  std::shared_ptr<const inbox_order> order_;
};

} // namespace

std::shared_ptr<const source_plan> plan_inbox(inbox_order order) {
  order.inbox.access.is_guarded = true;
  return std::make_shared<const inbox_source_plan>(std::move(order));
}

std::string path_of_source(const json::object& document,
                           std::string_view plural) {
  return "/apis/v1/namespaces/"
         + std::string{string_at(document, "metadata.namespace")} + '/'
         + std::string{plural} + '/'
         + std::string{string_at(document, "metadata.name")};
}

} // namespace eventd::actors
