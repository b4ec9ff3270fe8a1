// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/extensions/program/child_process.hpp"

namespace eventd::runtime {

class pod_network;

/// One run of a program or a container. Threads: the context's.
struct instance {
  bool is_container() const { return !what.image.empty(); }
  bool is_ending() const { return kill_at.has_value(); }
  bool has_exited() const { return child && child->status(); }

  bool has_port(uint16_t x) const {
    return x == host_port || std::ranges::any_of(probe_ports, [x](auto y) {
             return y.second == x;
           });
  }

  /// All processes of a program that runs are these, or descend from them.
  std::vector<pid_t> processes() const {
    auto made = marked;
    made.push_back(child->id());
    return made;
  }

  std::string reader;
  std::string name; ///< Unique on this machine.
  std::string mark; ///< The value of `actors::mark_variable`.
  actors::run_program what;
  /// Is notified of each change below, and of those of the `child`.
  std::shared_ptr<wakeup> changed;

  std::string directory;  ///< Its private one, if it has any.
  uint16_t host_port = 0; ///< Where it will listen on 127.0.0.1.
  /// The same for each other port of a container that a probe names.
  std::map<uint16_t, uint16_t> probe_ports;
  std::vector<pid_t> marked; ///< The processes that had its mark lately.
  /// The program, or the runtime's command that is attached to the container.
  std::shared_ptr<child_process> child;
  pid_t container_process = 0; ///< Process 1, by its id on this machine.
  bool may_have_container = false;
  bool may_have_sandbox = false;        ///< See `make_sandbox_command`.
  std::shared_ptr<pod_network> network; ///< May be null.
  std::string stop_signal;              ///< Of its image; may be empty.
  size_t secrets = 0;                   ///< How many podman may hold for it.

  bool is_counted = false; ///< It counts against `programs_max`.
  bool is_started = false;
  wakeup::clock::time_point started_at;
  bool has_listened = false;
  bool is_done = false; ///< Nothing is left of it.
  /// Set once it has to end: when it gets SIGKILL.
  std::optional<wakeup::clock::time_point> kill_at;
  std::string kill_reason;        ///< Why eventd has killed it.
  std::optional<failure> refusal; ///< Why it has not started.
  actors::program_update update;  ///< Not reported yet; `child` has more.
  uint64_t requests = 0; ///< Only the reader's latest one gets updates.
};

} // namespace eventd::runtime
