// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/workload_spec.hpp"

#include "tests/actors/kind/workloads/templates.hpp"
#include "tests/actors/source/container/container_world.hpp"

namespace eventd::actors {

TEST_CASE("the runtime gets only whole names of images in a registry",
          "[kind][workloads]") {
  struct {
    const char* given;
    const char* whole;
  } constexpr table[]{
    {"bash", "docker.io/library/bash"},
    {"docker.io/bash:5", "docker.io/library/bash:5"},
    {"team/app", "docker.io/team/app"},
    {"localhost/app:V1", "localhost/app:V1"},
    {"registry:5000/app", "registry:5000/app"},
    {"dir:tmp", "docker.io/library/dir:tmp"},
    {"dir:5000/app", ""},
    {"dir:/tmp/app", ""},
    {"oci-archive:a.tar/b", ""},
    {"docker://a.example/app", ""},
    {"--privileged", ""},
    {"a.example/team/../other", ""},
    {"a.example//app", ""},
    {"a.example/app:", ""},
    {"a.example/app@sha256:abc", ""},
    {"a.example/app b", ""},
    {"/app", ""},
    {"", ""},
  };
  for (const auto& [given, whole] : table) {
    INFO(given);
    CHECK(full_image_name(given) == whole);
    CHECK(is_allowed_image({"*"}, given) == (*whole != '\0'));
  }
}

TEST_CASE("an --allow-image fits only whole parts of a name",
          "[kind][workloads]") {
  auto digest = "@sha256:" + std::string(64, 'a');
  struct {
    const char* prefix;
    std::string image;
    bool fits;
  } const table[]{
    {"a.example/team", "a.example/team/app:1", true},
    {"a.example/team", "a.example/team" + digest, true},
    {"a.example/team", "a.example/team-evil/app", false},
    {"a.example/team/", "a.example/team/app", true},
    {"a.example/team/", "a.example/team:1", false},
    {"a.example/team/*", "a.example/team/app", true},
    {"a.example", "a.example/app", true},
    {"a.example", "a.example.evil/app", false},
    {"a.example", "a.example:5000/app", false},
    {"a.example", "a.example", false},
    {"a.example/app:1", "a.example/app:1", true},
    {"a.example/app:1", "a.example/app:10", false},
    {"a.example/app:1", "a.example/app:1" + digest, false},
    {"docker.io/library", "bash:5", true},
    {"docker.io/team", "team/app", true},
    {"team/", "docker.io/team/app", true},
    {"bash", "docker.io/library/bash:5", true},
    {"bash:5.1", "bash:5.1", true},
    {"bash", "localhost/bash", false},
    {"", "bash", false},
  };
  for (const auto& [prefix, image, fits] : table) {
    INFO(prefix << ' ' << image);
    CHECK(is_allowed_image({prefix}, image) == fits);
  }
  CHECK(!is_allowed_image({}, "bash"));
}

TEST_CASE("a container runs only as the operator allows", "[kind][workloads]") {
  const workload_policy programs{{"/opt/a"}, false, {}, ""};
  const workload_policy both{{"/opt/a"}, true, {"a.example"}, ""};
  struct {
    const char* container;
    const char* with_programs; ///< The reason of the refusal.
    const char* with_both;
    const char* source_with_programs;
  } constexpr table[]{
    {R"("command": ["/opt/a/b"])", "", "", ""},
    {R"("command": ["/opt/a/b"], "image": "other")", "", "", ""},
    {R"("command": ["/opt/ab"])", "ProgramNotAllowed", "ProgramNotAllowed", ""},
    {R"("command": ["/opt/a/../b"])", "ProgramNotAllowed", "ProgramNotAllowed",
     ""},
    {R"("command": ["sh"])", "CommandNotAbsolute", "CommandNotAbsolute",
     "CommandNotAbsolute"},
    {R"("command": ["sh"], "image": "a.example/b")", "ImageNotSupported", "",
     "CommandNotAbsolute"},
    {R"("image": "other")", "ImageNotSupported", "ImageNotAllowed",
     "ImageNotSupported"},
    {R"("image": "ko://a")", "ImageNotSupported", "InvalidImageName",
     "ImageNotSupported"},
    {R"("image": "a.example/b", "env": [{"name": "PATH"}])",
     "ImageNotSupported", "", "ImageNotSupported"},
    {R"("image": "a.example/b", "env": [{"name": "PATH"}],
        "command": ["/opt/a/b"])",
     "TemplateRefused", "TemplateRefused", "TemplateRefused"},
  };
  auto refusal = [](const workload_policy& allowed, const json::object& x) {
    auto read = tests::workload_in(x);
    REQUIRE(read);
    return tests::refusal_of(check_allowed(allowed, read->program));
  };
  for (const auto& x : table) {
    INFO(x.container);
    auto server = tests::deployment_with(tests::template_with(x.container));
    CHECK(refusal(programs, server) == x.with_programs);
    CHECK(refusal(both, server) == x.with_both);
    CHECK(refusal(programs, tests::source_with(x.container))
          == x.source_with_programs);
  }
  // The program of a source has always ignored this field.
  auto source
    = tests::source_with(R"("image": "a.example/b", "command": ["/b"])", "",
                         R"(, "hostNetwork": true)");
  CHECK(refusal(programs, source).empty());
  CHECK(refusal(both, source) == "PrivilegesRefused");
}

} // namespace eventd::actors
