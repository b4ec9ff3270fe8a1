// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <utility>
#include <variant>

#include <caf/scoped_actor.hpp>

#include "runtime/source/outside.hpp"
#include "tests/runtime/gateway/gateway_fixture.hpp"

namespace eventd::tests {

/// OUTSIDE with its thread, and somebody who asks it.
struct outside_fixture {
  explicit outside_fixture(runtime::outside_options options = {})
    : desk(runtime::outside::start(system, std::move(options))) {}

  /// Sends the question; `answer_to` waits for its answer.
  auto start(const std::string& lane, actors::outside_request what) {
    return self->request(desk->handle(), caf::infinite, actors::atom::call_v,
                         lane, std::move(what));
  }

  template <class Question>
  static result<actors::outside_answer> answer_to(Question& question) {
    result<actors::outside_answer> out = failure{ec::internal, "no answer"};
    question.receive([&](actors::outside_answer& x) { out = std::move(x); },
                     [&](const caf::error& why) { out = from_caf(why); });
    return out;
  }

  /// Asks and waits; the answer must be a `T`.
  template <class T>
  result<T> ask(const std::string& lane, actors::outside_request what) {
    auto question = start(lane, std::move(what));
    auto answer = answer_to(question);
    if (!answer)
      return answer.error();
    return std::get<T>(std::move(*answer));
  }

  void stop_lane(const std::string& lane) {
    self->send(desk->handle(), actors::atom::stop_v, lane);
  }

  fake_config config;
  caf::actor_system system{config};
  std::unique_ptr<runtime::outside> desk;
  caf::scoped_actor self{system};
};

} // namespace eventd::tests
