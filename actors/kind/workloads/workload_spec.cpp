// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/workload_spec.hpp"

#include <algorithm>
#include <array>

#include "actors/base/text/parsing.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace image_names {

/// podman would take "dir:5000/x" for a path on the node, not for a registry.
constexpr auto transports = std::to_array<std::string_view>(
  {"atomic", "containers-storage", "dir", "docker", "docker-archive",
   "docker-daemon", "oci", "oci-archive", "ostree", "sif", "tarball"});

bool is_part(std::string_view x) {
  return is_alnum_or(x, "._-") && ascii::lower(x) == x
         && is_alnum_or(x.substr(0, 1), "")
         && is_alnum_or(x.substr(x.size() - 1), "") && x.find("..") == x.npos;
}

bool is_registry(std::string_view x) {
  auto has_port = x.find(':') != x.npos;
  auto host = take_word(x, ':');
  return is_subdomain(host) && std::ranges::count(transports, host) == 0
         && (!has_port || (x.size() <= 5 && parse_number(x)));
}

/// Whether the first part of a name is a registry, by Docker's rule.
bool names_registry(std::string_view first) {
  return first == "localhost" || first.find_first_of(".:") != first.npos;
}

/// Checks what follows the registry: "team/name:tag@sha256:…".
bool is_repository(std::string_view x) {
  if (auto at = x.find('@'); at != x.npos) {
    auto digest = x.substr(at + 1);
    if (!is_part(take_word(digest, ':')) || digest.size() < 32
        || digest.find_first_not_of("0123456789abcdef") != digest.npos)
      return false;
    x = x.substr(0, at);
  }
  if (auto colon = x.find(':'); colon != x.npos) {
    auto tag = x.substr(colon + 1);
    if (!is_alnum_or(tag, "._-") || !is_alnum_or(tag.substr(0, 1), "_"))
      return false;
    x = x.substr(0, colon);
  }
  return std::ranges::all_of(split_at(x, "/"), is_part);
}

/// @param image a result of `full_image_name`
bool fits(std::string_view prefix, const std::string& image) {
  if (prefix == "*")
    return true;
  prefix.remove_suffix(prefix.ends_with("/*") ? 1 : 0);
  // "example.com" is a registry, but "bash:5.1" is an image.
  auto host = prefix.substr(0, prefix.find(':'));
  if (prefix.find('/') == prefix.npos && names_registry(host))
    return image.starts_with(std::string{prefix} + '/');
  if (prefix.ends_with('/')) {
    auto is_whole = names_registry(prefix.substr(0, prefix.find('/')));
    return image.starts_with((is_whole ? "" : "docker.io/")
                             + std::string{prefix});
  }
  // "docker.io/team" is an image of Docker's library, and also a team.
  if (prefix.starts_with("docker.io/")
      && image.starts_with(std::string{prefix} + '/'))
    return true;
  auto whole = full_image_name(prefix);
  if (whole.empty() || !image.starts_with(whole))
    return false;
  // A digest would take the place of the tag that the operator has named.
  auto has_tag = whole.find_first_of(":@", whole.find('/')) != whole.npos;
  return image == whole
         || (!has_tag
             && image.find_first_of("/:@", whole.size()) == whole.size());
}

} // namespace image_names

bool is_in_program_dir(const workload_policy& allowed,
                       const std::vector<std::string>& command) {
  if (command.empty() || command[0].find("/../") != std::string::npos)
    return false;
  return std::ranges::any_of(allowed.program_dirs, [&](const std::string& dir) {
    return command[0].starts_with(without_end_slashes(dir) + '/');
  });
}

result<void> check_image(const workload_policy& allowed,
                         const program_spec& x) {
  auto image = full_image_name(x.image);
  if (!allowed.runs_images)
    return failure{ec::invalid_resource,
                   "this eventd runs programs, not images: start it with "
                   "--container-runtime and --allow-image, or set command to a "
                   "program below --program-dir",
                   because{"ImageNotSupported"}};
  if (image.empty())
    return failure{ec::invalid_resource,
                   "'" + x.image.substr(0, 200)
                     + "' is not the name of an image in a registry, such as "
                       "example.com/team/name:tag",
                   because{"InvalidImageName"}};
  if (!is_allowed_image(allowed.images, image))
    return failure{ec::invalid_resource,
                   "eventd may not run this image: start it with --allow-image "
                     + image,
                   because{"ImageNotAllowed"}};
  if (x.not_as_image)
    return with_reason(*x.not_as_image);
  return {};
}

} // namespace

std::string full_image_name(std::string_view image) {
  using namespace image_names;
  auto slash = image.find('/');
  std::string registry = "docker.io";
  if (slash != image.npos && names_registry(image.substr(0, slash)))
    registry = take_word(image, '/');
  if (image.size() > 512 || !is_registry(registry) || !is_repository(image))
    return {};
  auto is_official = registry == "docker.io" && image.find('/') == image.npos;
  return registry + (is_official ? "/library/" : "/") + std::string{image};
}

bool is_allowed_image(const std::vector<std::string>& prefixes,
                      std::string_view image) {
  auto whole = full_image_name(image);
  return !whole.empty()
         && std::ranges::any_of(prefixes, [&](const std::string& prefix) {
              return image_names::fits(prefix, whole);
            });
}

bool runs_as_image(const workload_policy& allowed, const program_spec& x) {
  if (x.image.empty() || is_in_program_dir(allowed, x.command))
    return false;
  // A source's command may be a symbolic link into a --program-dir.
  return allowed.runs_images || x.command.empty()
         || x.use != program_use::source;
}

result<void> check_allowed(const workload_policy& allowed,
                           const program_spec& x) {
  if (runs_as_image(allowed, x))
    return check_image(allowed, x);
  auto program = x.command.empty() ? "" : x.command[0];
  if (!program.starts_with('/'))
    return failure{
      ec::invalid_resource,
      "the command '" + program
        + "' must be an absolute path below --program-dir. To run a script, "
          "name the script itself, and let its first line name the "
          "interpreter, such as #!/usr/bin/env python3"
        + (x.image.empty() ? ""
                           : ". To run the image, start eventd with "
                             "--container-runtime and --allow-image"),
      because{"CommandNotAbsolute"}};
  if (x.not_as_program)
    return with_reason(*x.not_as_program);
  if (x.use != program_use::source && !is_in_program_dir(allowed, x.command))
    return failure{ec::invalid_resource,
                   "eventd may not run '" + program
                     + "': start it with a --program-dir that holds this "
                       "program",
                   because{"ProgramNotAllowed"}};
  for (const auto* probe : x.probes.all())
    if (!probe->command.empty() && !is_in_program_dir(allowed, probe->command))
      return failure{
        ec::invalid_resource,
        "eventd may not run '" + probe->command[0]
          + "' as a probe: it must be an absolute path below --program-dir",
        because{"ProgramNotAllowed"}};
  return {};
}

result<workload_spec> allowed_workload(const resource_kind& kind,
                                       const json::object& document,
                                       const workload_policy& allowed) {
  auto made = kind.read_workload(document);
  if (made && made->transform && !allowed.runs_transforms)
    return failure{ec::invalid_resource,
                   "this eventd runs no transforms: install Node, and start it "
                   "with --transform-runtime /usr/bin/node",
                   because{"TransformsNotAllowed"}};
  if (made && !made->transform)
    EVENTD_TRY(check_allowed(allowed, made->program));
  return made;
}

} // namespace eventd::actors
