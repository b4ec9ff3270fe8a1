// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_watch.hpp"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <tuple>
#include <utility>

#include "runtime/extensions/program/process_facts.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;

namespace {

bool is_running_program(const std::shared_ptr<instance>& x) {
  return !x->is_container() && x->child && !x->has_exited();
}

std::chrono::nanoseconds time_of_this_thread() {
  timespec x{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &x);
  return std::chrono::seconds{x.tv_sec} + std::chrono::nanoseconds{x.tv_nsec};
}

} // namespace

task<> limit_processes(std::vector<std::shared_ptr<instance>> all,
                       std::string begin, size_t processes_max,
                       slow_work& work) {
  auto find = [begin] { return find_marked(begin); };
  auto found = co_await work.run("/proc", std::move(find));
  for (const auto& x : all) {
    x->marked.clear();
    if (!found || !is_running_program(x))
      continue;
    for (const auto& each : *found)
      if (each.mark == x->mark)
        x->marked.push_back(each.process);
    if (x->marked.size() > processes_max) {
      x->kill_reason = "killed, because it had more than "
                       + std::to_string(processes_max) + " processes";
      x->child->send(SIGKILL);
    }
  }
}

task<wakeup::clock::time_point>
limit_memory(std::vector<std::shared_ptr<instance>> all, slow_work& work) {
  std::erase_if(all, [](const auto& x) { return !is_running_program(x); });
  std::vector<std::tuple<std::vector<pid_t>, uint64_t, bool>> limits;
  limits.reserve(all.size());
  for (const auto& x : all)
    limits.emplace_back(x->processes(), x->what.memory_bytes_max,
                        x->what.limits_each_process);
  auto look = [limits = std::move(limits)] {
    auto begin = time_of_this_thread();
    std::vector<size_t> over;
    for (size_t i = 0; i < limits.size(); ++i)
      if (std::apply(uses_more_memory, limits[i]))
        over.push_back(i);
    return std::pair{over, time_of_this_thread() - begin};
  };
  auto seen = co_await work.run("/proc", std::move(look));
  if (!seen)
    co_return wakeup::clock::now() + 1s;
  for (auto i : seen->first)
    if (is_running_program(all[i])) {
      all[i]->update.is_out_of_memory = true;
      all[i]->child->send(SIGKILL);
    }
  constexpr int share = 200; // So the looks take 0.5 % of a processor.
  co_return wakeup::clock::now()
    + std::clamp<std::chrono::nanoseconds>(seen->second * share, 100ms, 1s);
}

} // namespace eventd::runtime
