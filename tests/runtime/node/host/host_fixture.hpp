// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <utility>
#include <variant>

#include <caf/scoped_actor.hpp>

#include "runtime/node/host/host_thread.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

namespace eventd::tests {

/// HOST with its thread, and an actor that sends it requests.
struct host_fixture {
  explicit host_fixture(runtime::host_options options = {})
    : host(runtime::host_thread::start(system, std::move(options))) {}

  /// Sends the question; `answer_to` waits for its answer.
  auto start(const std::string& reader, actors::host_request what) {
    return self->request(host->handle(), caf::infinite, actors::atom::call_v,
                         reader, std::move(what));
  }

  template <class Question>
  static result<actors::host_answer> answer_to(Question& question) {
    result<actors::host_answer> out = failure{ec::internal, "no answer"};
    question.receive([&](actors::host_answer& x) { out = std::move(x); },
                     [&](const caf::error& why) { out = from_caf(why); });
    return out;
  }

  /// Asks and waits; the answer must be a `T`.
  template <class T>
  result<T> ask(const std::string& reader, actors::host_request what) {
    auto question = start(reader, std::move(what));
    auto answer = answer_to(question);
    if (!answer)
      return answer.error();
    return std::get<T>(std::move(*answer));
  }

  void stop_reader(const std::string& reader) {
    self->send(host->handle(), actors::atom::stop_v, reader);
  }

  fake_config config;
  caf::actor_system system{config};
  std::unique_ptr<runtime::host_thread> host;
  caf::scoped_actor self{system};
};

} // namespace eventd::tests
