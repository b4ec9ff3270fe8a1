// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "runtime/base/file/file_access.hpp"
#include "runtime/base/file/slow_work.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/extensions/podnet/setup.hpp"
#include "runtime/extensions/program/container_command.hpp"
#include "runtime/extensions/program/instance.hpp"

namespace eventd::runtime {

/// How many containers a node starts at a time, and how many images it pulls.
inline constexpr size_t container_starts_max = 4;

inline constexpr std::chrono::minutes pull_timeout{5};

/// A semaphore that is fair. The coroutines that use it are never cancelled.
class turns {
public:
  explicit turns(size_t at_a_time) : at_a_time_(at_a_time) {}

  /// Waits for the turn of `x`, or until it `gives_up`. In both cases, the
  /// caller must `leave` afterwards.
  template <class Condition>
  task<> enter(wakeup& x, Condition gives_up) {
    line_.push_back(&x);
    while (!gives_up() && !has_turn(x))
      co_await x.wait();
  }

  void leave(wakeup& x) {
    std::erase(line_, &x);
    if (line_.size() >= at_a_time_)
      line_[at_a_time_ - 1]->notify();
  }

private:
  bool has_turn(wakeup& x) const {
    auto place = std::ranges::find(line_, &x) - line_.begin();
    return static_cast<size_t>(place) < at_a_time_;
  }

  size_t at_a_time_;
  std::deque<wakeup*> line_;
};

/// Runs containers through the command line of podman or docker.
/// Threads: the context's. Blocking: never.
class container_runtime {
public:
  /// @param program the absolute path of podman or docker
  /// @param node stands for the data directory
  container_runtime(net::io_context& context, std::string program,
                    std::string node, neighbours around = {});

  /// Finds out what the runtime needs, and removes all containers of this node,
  /// and those whose eventd has ended. Once it has succeeded, it does nothing.
  task<result<void>> prepare();

  /// Starts the container, and sets the instance's `child`. It gives up if the
  /// instance has to end. Whatever it returns, `remove` must follow.
  /// @errors with Kubernetes' word as the `reason`
  task<result<void>> start(instance& x);

  /// Sends the stop signal of the image, which is SIGTERM by default. If
  /// SIGTERM would have no effect, it sends SIGKILL.
  task<> terminate(instance& x);
  task<> kill(instance& x);

  /// Whether the limit of memory has killed the container, which has exited.
  task<bool> was_out_of_memory(instance& x);

  task<> remove(instance& x);

private:
  using words = std::vector<std::string>;

  /// Runs the runtime, and returns its output.
  /// @param puller the instance for which it pulls an image; may be null
  /// @errors the detail is the runtime's last line
  task<result<std::string>> call(words arguments, instance* puller = nullptr) {
    return run_tool(program_, std::move(arguments), "/", puller);
  }
  task<result<std::string>> run_tool(std::string program, words arguments,
                                     std::string folder, instance* puller);
  task<result<std::string>> inspect(const instance& x, std::string fields);
  task<result<void>> detect();
  using name_filter = std::function<bool(std::string_view)>;
  task<result<void>> remove_listed(words list, words remove,
                                   name_filter chosen);
  task<result<void>> remove_labelled(std::string label, name_filter containers,
                                     name_filter secrets);
  task<> remove_orphans();

  // In container_images.cpp. `image` is a `full_image_name`, and `name` is that
  // or the id or digest of one of its builds.
  task<result<actors::image_pin>> provide_image(instance& x);
  task<result<actors::image_pin>> find_image(std::string name,
                                             std::string image);
  task<result<actors::image_pin>> pull_image(instance& x, std::string name);

  task<result<std::string>> pull_with(instance& x, std::string name,
                                      std::string login);

  // In container_network.cpp.
  task<result<void>> connect(instance& x, container_setting& setting);
  task<result<std::vector<open_file>>> await_sockets(instance& x,
                                                     setup_inbox& inbox);
  task<result<std::string>> enter_network(instance& x);
  task<result<std::string>> start_sandbox(instance& x,
                                          const container_setting& setting);

  /// Tells the user through the Pod's status and log, and the operator once.
  void warn(instance& x, const std::string& text);
  task<result<void>> create_connected(instance& x);
  task<result<void>> create(instance& x, const container_setting& setting);
  task<result<void>> attach(instance& x);

  net::io_context& context_;
  const std::string program_;
  const std::string node_;
  const neighbours around_;
  const words own_files_;
  slow_work work_;
  turns preparations_{1};
  turns starts_{container_starts_max};
  turns pulls_{container_starts_max};
  turns calls_{2 * container_starts_max};
  bool is_prepared_ = false;
  bool has_connected_ = false; ///< `connect` has once succeeded.
  runtime_facts facts_;
  std::deque<std::string> last_warnings_;
};

} // namespace eventd::runtime
