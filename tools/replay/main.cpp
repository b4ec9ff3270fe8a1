// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/command.hpp"

int main(int argc, char** argv) {
  return eventd::tools::run_program(
    "replay",
    "Replays events of a channel to a subscriber, a channel or a file", argc,
    argv, eventd::replay::add_replay);
}
