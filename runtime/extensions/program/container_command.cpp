// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/container_command.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/workloads/workload_spec.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/extensions/podnet/setup.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "runtime/extensions/program/program_text.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

failure unfit_for_container(const std::string& what, std::string_view text,
                            const std::string& why) {
  return {ec::invalid_request, what + " '" + plain_text(text) + "' " + why};
}

/// Whether it has only letters, digits, '_' and, but not first, the `marks`.
bool is_option_safe(std::string_view text, std::string_view marks) {
  return actors::is_alnum_or(text, '_' + std::string{marks})
         && marks.find(text.front()) == marks.npos;
}

/// Puts the variables into a file. On the command line, all users of the
/// machine would see them, and in the runtime's own they would change it.
result<void> add_container_variables(container_command& made,
                                     const actors::run_program& x,
                                     const container_setting& in) {
  constexpr size_t line_bytes_max = 60'000; // The runtimes read up to 64 KiB.
  std::string lines;
  for (const auto& line : x.environment) {
    std::string_view value = line;
    std::string name{take_word(value, '=')};
    auto bad = [&](const std::string& why) {
      return unfit_for_container("the variable", name, why);
    };
    // Without a value, the runtime would pass on its own variable.
    if (name == line || name.empty() || !is_option_safe('_' + name, ".-"))
      return bad("has no valid name");
    if (value.find('\0') != value.npos || !is_utf8(value))
      return bad("is not text: mount it as a file");
    if (value.find_first_of("\r\n") == value.npos
        && line.size() <= line_bytes_max) {
      lines += line + '\n';
      continue;
    }
    if (!in.runtime.is_podman || made.secrets == container_secrets_max)
      return bad(
        "has a line end or more than 60000 bytes. podman can pass on 16 such "
        "variables, and docker none: mount it as a file");
    made.create.push_back("--secret=" + secret_name(in.name, made.secrets)
                          + ",type=env,target=" + name);
    made.files.push_back(
      {"/secret-" + std::to_string(made.secrets++), std::string{value}});
  }
  made.files.push_back({"/environment", std::move(lines)});
  made.create.push_back("--env-file=" + in.directory + "/environment");
  return {};
}

result<void> check_mount_path(const std::string& path) {
  EVENTD_TRY(check_file_path(path));
  auto top = path.substr(0, path.find('/', 1));
  if (path.find_first_of(":,") != path.npos || top == "/proc" || top == "/sys"
      || top == "/dev")
    return unfit_for_container(
      "the file", path,
      "must not be in /proc, /sys or /dev, or have ':' or ',' in its path");
  return {};
}

result<void> add_container_files(container_command& made,
                                 const actors::run_program& x,
                                 const container_setting& in) {
  for (const auto& file : x.files) {
    EVENTD_TRY(check_mount_path(file.path));
    // The container's user must have the owner's rights. With U, podman gives
    // it the file. docker cannot, so there all users get these rights.
    auto mode = file.mode | 0400;
    auto for_all = mode | (mode >> 6 & 05) * 011;
    auto is_given = in.runtime.is_podman && mode != for_all;
    made.files.push_back({manifest_files + file.path, file.content,
                          static_cast<uint16_t>(is_given ? mode : for_all)});
    // With Z, SELinux lets this container read it.
    made.create.push_back("--volume=" + in.directory + made.files.back().path
                          + ':' + file.path + (is_given ? ":ro,Z,U" : ":ro,Z"));
  }
  return {};
}

std::string empty_dir_option(const actors::empty_dir& dir,
                             const container_setting& in) {
  auto options
    = "exec,nosuid,nodev,mode=1777,size="
      + std::to_string(dir.bytes_max > 0 ? dir.bytes_max : in.memory_bytes);
  // runc gives a tmpfs the mode of the image's directory. So podman makes the
  // container's user its owner, and docker mounts it as a volume.
  if (in.runtime.is_podman)
    return "--tmpfs=" + dir.path + (dir.is_read_only ? ":ro," : ":rw,")
           + options + ",notmpcopyup,U";
  if (dir.is_read_only)
    return "--tmpfs=" + dir.path + ":ro," + options;
  return "--mount=type=volume,dst=" + dir.path
         + ",volume-nocopy,volume-driver=local,volume-opt=type=tmpfs,"
           "volume-opt=device=tmpfs,\"volume-opt=o="
         + options + '"';
}

result<void> add_container_dirs(container_command& made,
                                const actors::run_program& x,
                                const container_setting& in) {
  // The runtime cannot make a mount point in a directory that is read-only.
  std::vector<std::string> points{"/etc/hosts",         "/etc/hostname",
                                  "/etc/mtab",          "/etc/resolv.conf",
                                  "/run/.containerenv", x.folder + '/'};
  if (!check_file_path(x.folder))
    points.pop_back();
  for (const auto& dir : x.empty_dirs) {
    if (auto fits = check_mount_path(dir.path); !fits && dir.path != "/dev/shm")
      return fits;
    made.create.push_back(empty_dir_option(dir, in));
    points.push_back(dir.path + '/');
  }
  for (const auto& dir :
       std::set(x.mounted_dirs.begin(), x.mounted_dirs.end())) {
    EVENTD_TRY(check_mount_path(dir));
    if (std::ranges::count(x.empty_dirs, dir, &actors::empty_dir::path) > 0)
      continue;
    made.files.push_back({manifest_files + dir + '/', {}});
    made.create.push_back("--volume=" + in.directory + made.files.back().path
                          + ':' + dir + ":ro,Z");
    for (const auto& point : points)
      if (point.starts_with(dir + '/'))
        made.files.push_back({manifest_files + point, {}});
  }
  return {};
}

std::vector<std::string> common_options(const char* verb,
                                        const std::string& name,
                                        const container_setting& in) {
  std::vector<std::string> words{verb,
                                 "--name=" + name,
                                 std::string{"--label="} + node_label + '='
                                   + in.node,
                                 "--pull=never",
                                 "--restart=no",
                                 "--stop-timeout=0",
                                 "--no-healthcheck",
                                 "--log-driver=none",
                                 "--ulimit=core=0:0",
                                 "--security-opt=no-new-privileges"};
  words.insert(words.end(), in.runtime.options.begin(),
               in.runtime.options.end());
  return words;
}

std::vector<std::string> confining_options(const container_setting& in) {
  auto words = common_options("create", in.name, in);
  // The others let a server own its files, bind port 80 and change its user.
  // Adding those to none would give them to a user other than root, too.
  for (std::string right : {"AUDIT_WRITE", "FSETID", "MKNOD", "NET_RAW",
                            "SETFCAP", "SETPCAP", "SYS_CHROOT"})
    words.push_back("--cap-drop=" + right);
  if (auto bytes = std::to_string(in.memory_bytes); in.runtime.limits_memory)
    words.insert(words.end(), {"--memory=" + bytes, "--memory-swap=" + bytes});
  if (in.runtime.limits_tasks)
    words.push_back("--pids-limit=" + std::to_string(container_tasks_max));
  if (in.runtime.is_podman)
    words.insert(words.end(), {"--http-proxy=false", "--env-host=false",
                               "--systemd=false", "--sdnotify=ignore"});
  return words;
}

void add_container_network(std::vector<std::string>& words,
                           const actors::run_program& x,
                           const container_setting& in) {
  if (in.has_sandbox)
    return words.push_back("--network=container:" + sandbox_name(in.name));
  words.push_back("--network=" + in.runtime.network);
  // Each has the other's option by default.
  words.emplace_back(in.runtime.is_podman
                       ? "--sysctl=net.ipv4.ip_unprivileged_port_start=0"
                       : "--add-host=host.containers.internal:host-gateway");
  constexpr size_t host_name_bytes_max = 63;
  if (is_option_safe(x.host_name, ".-"))
    words.push_back("--hostname=" + x.host_name.substr(0, host_name_bytes_max));
  auto ports = in.probe_ports;
  if (x.port != 0)
    ports[x.port] = in.host_port;
  for (auto [inner, outer] : ports)
    words.push_back("--publish=127.0.0.1:" + std::to_string(outer) + ':'
                    + std::to_string(inner));
}

/// Under the name docker, podman says "docker version".
bool is_docker(std::string_view version) {
  return version.find("Docker version") != version.npos;
}

/// podman 6 has dropped it.
bool knows_slirp(std::string_view version) {
  return version.find("version 4.") != version.npos
         || version.find("version 5.") != version.npos;
}

result<void> add_container_process(std::vector<std::string>& words,
                                   const actors::run_program& x,
                                   const container_setting& in) {
  if (!x.user.empty() && !is_option_safe(x.user, ":.-"))
    return unfit_for_container("the user", x.user, "is not USER or USER:GROUP");
  if (!x.folder.empty() && !x.folder.starts_with('/'))
    return unfit_for_container("the working directory", x.folder,
                               "must be an absolute path");
  if (!x.user.empty())
    words.push_back("--user=" + x.user);
  if (!x.folder.empty())
    words.push_back("--workdir=" + x.folder);
  if (x.command.empty())
    return {};
  // podman reads it as a JSON list if it can, so it always gets one.
  boost::json::array list;
  list.emplace_back(x.command.front());
  words.push_back("--entrypoint="
                  + (in.runtime.is_podman ? boost::json::serialize(list)
                                          : x.command.front()));
  return {};
}

} // namespace

std::string facts_format(std::string_view version) {
  if (is_docker(version))
    return "limits [{{if .MemoryLimit}}memory{{end}} {{if "
           ".PidsLimit}}pids{{end}}]";
  std::string format
    = "limits {{.Host.CgroupControllers}} rootless={{.Host.Security.Rootless}} "
      "runtime={{.Host.OCIRuntime.Name}}";
  return knows_slirp(version)
           ? format + " slirp={{.Host.Slirp4NetNS.Executable}}"
           : format;
}

runtime_facts facts_of(std::string_view version, std::string_view info) {
  runtime_facts facts{!is_docker(version)};
  auto has = [&](const char* text) { return info.find(text) != info.npos; };
  // Unlike a bridge, these two keep containers apart. Root cannot use pasta.
  if (has("slirp=/"))
    facts.network = "slirp4netns:allow_host_loopback=false";
  else if (has("rootless=true"))
    facts.network = "pasta:--no-map-gw";
  if (auto at = info.find("limits ["); at != info.npos) {
    info = info.substr(at, info.find(']', at) - at);
    facts.limits_memory = has("memory");
    facts.limits_tasks = has("pids");
  }
  return facts;
}

std::string sandbox_name(const std::string& container) {
  return container + "-sandbox";
}

std::vector<std::string>
make_sandbox_command(const actors::run_program& x, const container_setting& in,
                     const std::vector<std::string>& own_files) {
  auto words = common_options("run", sandbox_name(in.name), in);
  add_container_network(words, x, in);
  auto inside = [](const std::string& file) {
    return "/lib/" + file.substr(file.rfind('/') + 1);
  };
  for (const auto& file : own_files)
    words.push_back("--mount=type=bind,readonly,src=" + file
                    + ",dst=" + inside(file));
  words.insert(words.end(),
               {"--detach", "--cap-drop=ALL", "--cap-add=NET_ADMIN",
                "--cap-add=DAC_OVERRIDE", "--log-driver=json-file",
                "--cap-add=NET_BIND_SERVICE", "--security-opt=label=disable",
                "--workdir=/node",
                "--volume=" + in.directory + setup_directory + ":/node:ro",
                "--", sandbox_image, inside(own_files.at(0)), "--library-path",
                "/lib", inside(own_files.at(1)), std::string{pod_setup_flag},
                x.account.namespace_name, "/etc/resolv.conf"});
  return words;
}

std::string secret_name(const std::string& container, size_t index) {
  return container + '-' + std::to_string(index);
}

result<container_command> make_container_command(const actors::run_program& x,
                                                 const container_setting& in) {
  // podman would search for a short name, and read "dir:/x" from the disk.
  auto image = actors::full_image_name(x.image);
  if (image.empty())
    return unfit_for_container("the image", x.image, "has no valid name");
  container_command made{confining_options(in), {}};
  auto done = add_container_variables(made, x, in);
  if (done)
    done = add_container_dirs(made, x, in);
  if (done)
    done = add_container_files(made, x, in);
  if (done)
    done = add_container_process(made.create, x, in);
  if (!done)
    return done.error();
  auto& words = made.create;
  add_container_network(words, x, in);
  words.insert(words.end(), {"--", in.image_id.empty() ? image : in.image_id});
  if (!x.command.empty())
    words.insert(words.end(), x.command.begin() + 1, x.command.end());
  words.insert(words.end(), x.arguments.begin(), x.arguments.end());
  return made;
}

} // namespace eventd::runtime
