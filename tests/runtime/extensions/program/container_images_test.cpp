// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/runtime/extensions/program/program_world.hpp"

namespace eventd::runtime {

TEST_CASE("a container runs the build that is pinned, and reports it",
          "[source][container]") {
  // The file `store` has a line for each build: its id, digest and tag.
  tests::program_folder fake;
  source_config flags;
  flags.allowed_images = {"registry.invalid"};
  flags.container_runtime = fake.shell("docker", "cd " + fake.root + R"(
for last; do :; done
case $1 in
  --version) echo 'Docker version 28.2.2' ;;
  image) grep -F $last store | tail -1 | grep . ;;
  pull) grep -F $last registry >> store ;;
  create) echo $last > created ;;
esac)");
  tests::program_world world{{}, flags};
  auto pin = [](char c) {
    return actors::image_pin{std::string(64, c), "registry.invalid/x@sha256:"
                                                   + std::string(63, c) + '0'};
  };
  auto line = [&](char c) {
    return pin(c).id + ' ' + pin(c).digest + " registry.invalid/x:1\n";
  };
  actors::run_program what;
  what.image = "registry.invalid/x:1";
  auto runs = [&](char c, const std::string& note = "") {
    CHECK(world.start(what).value().pin == pin(c));
    CHECK(world.finish().output.substr(0, 19) == note);
    CHECK(fake.text_of("created") == pin(c).id + '\n');
  };
  fake.add("store", line('a'));
  runs('a');
  what.refreshes_image = true;
  runs('a', "eventd: cannot pull");
  fake.add("registry", line('b'));
  runs('b');
  what.pull_policy = "Always";
  what.pin = pin('a');
  runs('a');
  what.pin = pin('c');
  CHECK(world.start(what).error().reason == "ErrImagePull");
  what.pull_policy = "Never";
  runs('b', "eventd: this node l");
  what.pull_policy.clear();
  fake.add("registry", line('c') + line('d'));
  runs('c');
  what.image = "other.invalid/x";
  CHECK(world.start(what).error().detail.starts_with("no --allow-image"));
}

} // namespace eventd::runtime
