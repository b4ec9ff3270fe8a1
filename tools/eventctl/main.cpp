// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

int main(int argc, char** argv) {
  eventd::eventctl::globals shared;
  return eventd::tools::run_program(
    "eventctl", "Controls an eventd server", argc, argv,
    [&shared](auto app) { eventd::eventctl::add_commands(app, shared); });
}
