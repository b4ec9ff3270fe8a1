// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/io_actor.hpp"

#include <string>

#include <caf/scoped_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

/// Answers a text with the same text, and never answers an empty one.
class echo final : public io_actor {
public:
  echo(caf::actor_config& config, net::io_context& context)
    : io_actor(config, context) {}

  const char* name() const override { return "eventd.echo"; }
  void close() {
    close_inbox();
    cleanup(caf::exit_reason::normal, nullptr);
  }

private:
  void handle(caf::mailbox_element& what) override {
    io_promise<std::string> promise{strong(), std::move(what.sender), what.mid};
    if (auto text = what.content().get_as<std::string>(0); !text.empty())
      promise.answer(std::move(text));
  }
};

struct echo_fixture {
  ~echo_fixture() { close(); }

  void close() { static_cast<echo*>(actor->get())->close(); }

  /// Asks, runs the context, and returns the answer or the error's name.
  std::string ask(const std::string& text) {
    std::string out;
    caf::scoped_actor self{system};
    auto answer
      = self->request(caf::actor_cast<caf::actor>(actor), caf::infinite, text);
    context.restart();
    context.poll();
    answer.receive(
      [&](const std::string& x) { out = x; },
      [&](const caf::error& why) { out = name_of(from_caf(why).code); });
    return out;
  }

  tests::fake_config config;
  caf::actor_system system{config};
  net::io_context context{1};
  caf::strong_actor_ptr actor = make_io_actor<echo>(system, context);
};

} // namespace

TEST_CASE_METHOD(echo_fixture, "an I/O actor answers on its context",
                 "[runtime][net]") {
  CHECK(ask("a") == "a");
  CHECK(ask("b") == "b");
}

TEST_CASE_METHOD(echo_fixture, "whom an I/O actor forgets gets an answer too",
                 "[runtime][net]") {
  CHECK(ask("") == "shutting_down");
}

TEST_CASE_METHOD(echo_fixture,
                 "a closed I/O actor refuses, and posts nothing more",
                 "[runtime][net]") {
  close();
  CHECK(ask("a") == "shutting_down");
  context.restart();
  CHECK(context.poll() == 0);
}
