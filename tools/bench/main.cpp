// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/commands.hpp"

int main(int argc, char** argv) {
  namespace bench = eventd::bench;
  auto add_commands = [](eventd::tools::command app) {
    app.require_subcommand();
    bench::add_publish(app);
    bench::add_deliver(app);
    bench::add_replay(app);
    bench::add_load(app);
    bench::add_sink(app);
    bench::add_nothing(app);
    bench::add_verify(app);
    bench::add_session(app);
    bench::add_peer(app);
    bench::add_spread(app);
    bench::add_store(app);
    bench::add_delay(app);
  };
  return eventd::tools::run_program(
    "eventd-bench",
    "Loads and measures an eventd server; one JSON line a figure", argc, argv,
    add_commands);
}
