// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/months_subscriber.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>

namespace eventd::tests {

using namespace actors;

void months_subscriber::begin() {
  json::object spec{{"channel", reference("Channel", channel->name)}};
  spec["subscriber"].emplace_object()["uri"] = "http://months.invalid/";
  apply(manifest("Subscription", channel->name, {}, std::move(spec)),
        [this] { ++steps_; });
  user_.await("creating the Subscription", [this] { return steps_ > 0; });
}

int32_t months_subscriber::status_for(const std::string& id) const {
  if (is_down)
    return 0;
  switch (is_repaired_ ? 0 : std::stoul(id.substr(1)) % 29) {
  case 1:
  case 2:
    return 422;
  case 3:
    return 403;
  case 4:
    return 500;
  default:
    return 200;
  }
}

void months_subscriber::serve(size_t, const caf::message& what,
                              const full_cluster::answer_with& answer) {
  if (!what.match_elements<atom::deliver, delivery_request>())
    return;
  const auto& event = what.get_as<delivery_request>(1).event;
  std::string id{event[0].id()};
  delivery_outcome outcome;
  outcome.status = status_for(id);
  outcome.hints.is_unreachable = is_down;
  if (outcome.status == 200)
    accepted_.emplace(event.first_offset.value, id);
  cluster_.after(cluster_.roll_ms(1, 5),
                 [answer, outcome] { answer(caf::make_message(outcome)); });
}

bool months_subscriber::has(uint64_t offset) const {
  return accepted_.contains({offset, channel->id_at(offset)});
}

inquiry_answer months_subscriber::ask(const inquiry_request& request) {
  return user_.insist<inquiry_answer>(
    "an inquiry", [&](size_t node, auto then) {
      cluster_.inquire(node, channel->name, request, then);
    });
}

void months_subscriber::inspect() {
  auto start = user_.inspect(*channel).earliest.value;
  auto failed = ask({inquiry_verb::list, 0, start, inquiry_events_max}).events;
  outlived += failed.size();
  for (uint64_t at = 0; at < start && cluster_.broken().empty(); ++at)
    if (!has(at) && !std::ranges::contains(failed, at, &failed_event::offset))
      cluster_.fail(fmt::format(
        "offset {} of {} is gone, but was neither delivered nor listed", at,
        channel->name));
}

void months_subscriber::repair() {
  is_down = false;
  is_repaired_ = true;
  // An attempt that is on its way may still be refused.
  user_.pass(1'000);
  ask({inquiry_verb::retry, 0, UINT64_MAX});
  user_.await(
    "delivering all events",
    [this] {
      return std::ranges::all_of(std::views::iota(uint64_t{0}, channel->end()),
                                 [this](uint64_t at) { return has(at); });
    },
    200, 120'000);
  user_.pass(1'000);
  user_.leap(channel->rules.age_ms + one_hour_ms);
  user_.await(
    "releasing all events",
    [this] {
      auto status = user_.status_of(*channel);
      return status.earliest == status.end && status.held == hold_report{};
    },
    1'000);
}

} // namespace eventd::tests
