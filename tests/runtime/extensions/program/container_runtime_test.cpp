// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/container_runtime.hpp"

#include <cstdlib>
#include <filesystem>

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/extensions/program/program_world.hpp"

namespace eventd::runtime {

using actors::run_program;

namespace {

source_config with_runtime(const std::string& program) {
  source_config made;
  made.container_runtime = program;
  made.allowed_images = {"localhost/eventd-test/", "registry.invalid"};
  return made;
}

/// The real podman, and an image that holds only busybox.
struct container_world : tests::program_world {
  container_world() : program_world({}, with_runtime("/usr/bin/podman")) {
    auto failed = shell(
      "mkdir -p root/bin && echo $I > root/origin && "
      "cp /bin/busybox root/bin && for x in $(busybox "
      "--list); do [ -e root/bin/$x ] || ln -s busybox root/bin/$x; done && "
      "tar -C root -cf image.tar . && podman --log-level=error import -q "
      "image.tar $I && podman run "
      "--rm --runtime=runc --network=slirp4netns --ulimit=nofile=1024:1024 "
      "--ulimit=nproc=1024:1024 $I true");
    if (failed != 0)
      SKIP("NOT RUN: containers cannot run here: " << files.text_of("said"));
  }
  ~container_world() {
    runner.reset();
    shell("podman rmi --force $I");
  }

  /// Runs commands, and writes their output to the file "said".
  int shell(const std::string& lines) const {
    auto all
      = "cd " + files.root + "; I=" + image + "; (" + lines + ") > said 2>&1";
    return std::system(all.c_str()); // NOLINT(bugprone-command-processor)
  }

  bool can_limit(const std::string& controller) const {
    return shell("podman info --format {{.Host.CgroupControllers}} | grep -w "
                 + controller)
           == 0;
  }

  /// Returns the first lines of each output, if podman may not set limits.
  std::string warnings() const {
    std::string start
      = "eventd: warning: the container runtime cannot enforce the limit of ";
    std::string lines;
    if (!can_limit("memory"))
      lines += start
               + "memory: it needs root, or cgroups v2 with the controller "
                 "memory\n";
    if (!can_limit("pids"))
      lines += start + "processes\n";
    return lines;
  }

  std::string containers() const {
    shell("podman ps --all --format={{.Image}} 2>&1 | grep -x $I");
    return files.text_of("said");
  }

  run_program container(const std::string& lines) const {
    run_program made{{"sh", "-c"}, {}, {}, 0, image};
    made.arguments = {lines};
    return made;
  }

  const std::string image
    = "localhost/eventd-test/host:" + std::to_string(::getpid());
};

} // namespace

TEST_CASE("a container gets what its manifest says, and leaves nothing",
          "[source][container]") {
  container_world world;
  auto what = world.container(
    "echo \"$A|$KEY|$LD_PRELOAD\"; cat /etc/job/event; id -u; pwd; "
    "grep -e CapEff -e NoNewPrivs /proc/1/status; seq 1 50000; exit 3");
  what.environment = {"A= \"#x\" ", "KEY=one\ntwo\n", "LD_PRELOAD=/x"};
  what.files = {{"/etc/job/event", "event\n"}};
  what.user = "1000:1000";
  what.folder = "/bin";
  REQUIRE(world.start(what));
  auto all = world.finish();
  auto wanted = world.warnings()
                + " \"#x\" |one\ntwo\n|/x\nevent\n1000\n/bin\n"
                  "CapEff:\t0000000000000000\nNoNewPrivs:\t1\n";
  CHECK(all.output.substr(0, wanted.size()) == wanted);
  for (int i = 1; i <= 50'000; ++i)
    wanted += std::to_string(i) + '\n';
  CHECK((all.output == wanted));
  CHECK(all.end == "exit code 3");
  CHECK(world.containers().empty());
  CHECK(std::filesystem::is_empty(world.data / "instances"));
}

TEST_CASE(
  "a container has an address only once it listens, and ends when asked",
  "[source][container]") {
  container_world world;
  auto what = world.container("trap 'httpd -p $PORT' USR1; echo up; "
                              "while :; do sleep 0.05; done");
  what.port = 80;
  REQUIRE(world.start(what));
  world.await_output("up\n");
  CHECK(world.more(700)->address.empty());
  CHECK(world.told.address.empty());
  world.shell("podman kill -s USR1 $(podman ps --format='{{.ID}} {{.Image}}' "
              "| grep \" $I$\" | cut -d' ' -f1)");
  world.shell("busybox wget -O- http://" + world.await_address() + "/nothing");
  CHECK(world.files.text_of("said").find("404") != std::string::npos);
  // As process 1 it never gets SIGTERM, so there is no reason to wait.
  world.runner->terminate(world.reader, 600'000);
  CHECK(world.finish().exit_code == 137);

  REQUIRE(world.start(world.container(
    "trap 'echo bye; exit 7' TERM; echo up; while :; do sleep 0.05; done")));
  world.await_output("up\n");
  world.runner->terminate(world.reader, 600'000);
  CHECK(world.finish().output == world.warnings() + "up\nbye\n");
}

TEST_CASE("a container reaches the host's listeners, but not those on loopback",
          "[source][container]") {
  container_world world;
  tcp_acceptor open{world.context, {tcp::v4(), 0}};
  tcp_acceptor local{world.context, {net::ip::address_v4::loopback(), 0}};
  auto what = world.container(
    "try() { nc -w 2 $1 $2 -e true 2>&- && echo $3; }; "
    "try host.containers.internal $OPEN open; "
    "for x in host.containers.internal 10.0.2.2; do try $x $LOCAL $x; done");
  what.environment = {"OPEN=" + std::to_string(open.local_endpoint().port()),
                      "LOCAL=" + std::to_string(local.local_endpoint().port())};
  REQUIRE(world.start(what));
  CHECK(world.finish().output == world.warnings() + "open\n");
}

TEST_CASE("a pinned build runs after it has lost its tag",
          "[source][container]") {
  container_world world;
  auto what = world.container("cat /origin");
  what.pin = world.start(what).value().pin;
  world.finish();
  REQUIRE(world.shell("podman untag $I") == 0);
  CHECK(world.start(what).value().pin == what.pin);
  CHECK(world.finish().output == world.warnings() + world.image + '\n');
  world.shell("podman tag " + what.pin.id + " $I");
}

TEST_CASE("a container that exceeds its memory limit says so",
          "[source][container]") {
  container_world world;
  if (!world.can_limit("memory"))
    SKIP("NOT RUN: podman cannot limit memory for this user");
  auto what = world.container("x=a; while :; do x=$x$x; done");
  what.memory_bytes_max = uint64_t{32} << 20;
  REQUIRE(world.start(what));
  CHECK(world.finish().is_out_of_memory);
  CHECK(world.containers().empty());
}

TEST_CASE("a container that fails says why", "[source][container]") {
  container_world world;
  auto what = world.container("true");
  what.command = {"/nothing"};
  auto refused = world.start(what).error();
  CHECK(refused.reason == "RunContainerError");
  CHECK(refused.detail.find("/nothing") != std::string::npos);
  what.image = "localhost/eventd-test/missing";
  CHECK(world.start(what).error().reason == "ErrImagePull");
  what.image = "localhost/other";
  CHECK(world.start(what).error().detail.starts_with("no --allow-image"));
  CHECK(world.containers().empty());
}

TEST_CASE("a node removes its own containers when it stops and starts",
          "[source][container]") {
  container_world world;
  REQUIRE(world.start(world.container("trap '' TERM; sleep 1000")));
  tests::program_world other{{}, world.allowed};
  REQUIRE(other.start(world.container("true")));
  other.finish();
  CHECK(world.containers() == world.image + '\n');
  SECTION("it stops") {
    world.runner.reset();
    CHECK(world.containers().empty());
  }
  SECTION("it was killed") {
    program_runs again{other.context, world.allowed, world.data.path()};
    auto what = world.container("true");
    what.image = "localhost/eventd-test/missing";
    CHECK(other.wait_for(again.run("lane", what)).has_error());
    CHECK(world.containers().empty());
  }
}

TEST_CASE("an image is pulled as its policy says, until the reader gives up",
          "[source][container]") {
  tests::program_folder fake;
  auto docker = fake.shell("docker", "cd " + fake.root + R"(
case $1 in
  --version) echo 'Docker version 28.2.2' ;;
  image) test -e present ;;
  pull) test -e slow && echo > pulls && sleep 1000
    printf 'Trying\nError: manifest unknown\n' >&2; exit 1 ;;
  create) echo 'no space left'; exit 1 ;;
esac)");
  tests::program_world world{{}, with_runtime(docker)};
  run_program what;
  what.image = "registry.invalid/x";
  auto outcome = [&](const char* policy) {
    what.pull_policy = policy;
    auto why = world.start(what).error();
    return why.reason + ": " + why.detail;
  };
  CHECK(outcome("IfNotPresent") == "ErrImagePull: manifest unknown");
  CHECK(outcome("Never").find("is not on this node") != std::string::npos);
  fake.add("present", "");
  CHECK(outcome("IfNotPresent") == "CreateContainerError: no space left");
  CHECK(outcome("Always") == "ErrImagePull: manifest unknown");
  fake.add("slow", "");
  net::co_spawn(world.context, world.runner->run(world.reader, what),
                net::detached);
  world.context.restart();
  while (fake.text_of("pulls").empty())
    world.context.run_for(std::chrono::milliseconds{10});
  world.runner->terminate(world.reader, 600'000);
  CHECK(world.finish().end == "stopped before it had started");
}

} // namespace eventd::runtime
