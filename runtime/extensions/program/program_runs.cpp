// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_runs.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <spdlog/spdlog.h>

#include "actors/kind/workloads/workload_spec.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "runtime/extensions/program/instance_ports.hpp"
#include "runtime/extensions/program/instance_probes.hpp"
#include "runtime/extensions/program/process_facts.hpp"
#include "runtime/extensions/program/program_launch.hpp"
#include "runtime/extensions/program/program_watch.hpp"
#include "runtime/gateway/access/token_file.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using actors::program_update;

namespace {

/// How long the destructor waits for the container runtime.
constexpr std::chrono::seconds last_removal_timeout{20};

/// How long the output of a killed container may take.
constexpr int64_t last_output_ms = 5'000;

failure no_program() {
  return {ec::not_found, "the source has no program any more"};
}

std::string instances_directory(const std::string& data_dir) {
  std::error_code ignored;
  auto path = std::filesystem::absolute(data_dir, ignored);
  auto real = std::filesystem::weakly_canonical(path, ignored);
  return data_dir.empty() ? "" : (real / "instances").string();
}

constexpr size_t node_name_digits = 12;

/// Such a name is "eventd-NODE-PID.START-N". NODE depends on the path of the
/// data directory, which may have been moved.
bool is_instance_name(std::string_view name) {
  auto has_only = [](std::string_view text, std::string_view letters) {
    return !text.empty() && text.find_first_not_of(letters) == text.npos;
  };
  if (take_word(name, '-') != "eventd")
    return false;
  auto node = take_word(name, '-');
  return node.size() == node_name_digits && has_only(node, "0123456789abcdef")
         && has_only(name, "0123456789.-");
}

/// A user's data directory may have had a folder of this name before.
void remove_instances(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code problem;
  for (fs::directory_iterator entry{directory, problem};
       !problem && entry != fs::end(entry); entry.increment(problem))
    if (is_instance_name(entry->path().filename().string()))
      remove_private_files(entry->path());
  if (fs::is_directory(fs::symlink_status(directory, problem)))
    fs::remove(directory, problem); // Only if it is empty.
}

std::string node_name_of(const std::string& directory) {
  return "eventd-" + access::digest_of(directory).substr(0, node_name_digits);
}

wakeup::clock::time_point moment_after(int64_t ms) {
  constexpr int64_t day_ms = 86'400'000;
  return wakeup::clock::now()
         + std::chrono::milliseconds{std::clamp<int64_t>(ms, 0, day_ms)};
}

} // namespace

program_runs::program_runs(net::io_context& context, source_config allowed,
                           const std::string& data_dir, program_limits limits,
                           neighbours around)
  : context_(context), allowed_(std::move(allowed)), limits_(limits),
    directory_(instances_directory(data_dir)), node_(node_name_of(directory_)),
    run_(node_ + '-' + process_word() + '-'),
    mark_end_('@' + process_namespace()), work_(context),
    containers_(context, allowed_.container_runtime, node_, std::move(around)) {
  // We may have inherited SIG_IGN from our parent. With that, `waitpid` cannot
  // tell how a process has ended.
  std::signal(SIGCHLD, SIG_DFL);
  net::co_spawn(context_, remove_leftovers(), net::detached);
}

program_runs::~program_runs() {
  if (alive_.empty())
    return;
  auto has_containers = false;
  for (const auto& x : alive_) {
    has_containers = has_containers || x->is_container();
    // The runtime's command may still be starting its container.
    if (x->child && !x->is_container())
      x->child->kill_now();
  }
  kill_marked(run_, [this](const auto& x) { return x.ends_with(mark_end_); });
  if (has_containers && !allowed_.container_runtime.empty()) {
    net::io_context last{1};
    container_runtime fresh{last, allowed_.container_runtime, node_};
    result<void> done = failure{ec::timeout, "the runtime takes too long"};
    net::co_spawn(last, fresh.prepare(),
                  [&](const std::exception_ptr&, result<void> x) {
                    done = std::move(x);
                    last.stop();
                  });
    last.run_for(last_removal_timeout);
    if (!done)
      spdlog::warn("cannot remove the containers before the next start: {}",
                   done.error().detail);
  }
  if (!directory_.empty())
    remove_instances(directory_);
}

task<> program_runs::remove_leftovers() {
  // When eventd is killed, its programs die with it, but their children do not.
  auto remove = [begin = node_ + '-', end = mark_end_, files = directory_] {
    kill_marked("eventd-", [&](const std::string& x) {
      return x.ends_with(end) && (x.starts_with(begin) || is_orphan(x));
    });
    if (!files.empty())
      remove_instances(files);
    return true;
  };
  if (!directory_.empty())
    co_await work_.run("leftovers", std::move(remove));
  has_leftovers_ = false;
  changed_.notify();
  if (allowed_.container_runtime.empty())
    co_return;
  auto prepared = co_await containers_.prepare();
  if (!prepared)
    spdlog::warn("--container-runtime: {}", prepared.error().detail);
}

task<result<program_update>> program_runs::run(std::string reader,
                                               actors::run_program what) {
  if (is_closed_)
    co_return failure{ec::shutting_down, "eventd is shutting down"};
  end(reader);
  auto x = std::make_shared<instance>();
  x->changed = std::make_shared<wakeup>(context_);
  x->reader = reader;
  x->name = run_ + std::to_string(++started_);
  x->mark = x->name + mark_end_;
  x->what = std::move(what);
  by_reader_[reader] = x;
  alive_.push_back(x);
  net::co_spawn(context_, live(x), net::detached);
  auto is_over = [&] { return x->is_started || x->is_done || x->requests > 0; };
  co_await x->changed->wait_for(is_over);
  if (x->requests > 0 && is_current(x))
    co_return program_update{};
  co_return tell(x);
}

task<result<program_update>> program_runs::more(std::string reader,
                                                int64_t timeout_ms) {
  auto at = by_reader_.find(reader);
  if (at == by_reader_.end())
    co_return no_program();
  auto x = at->second;
  auto request = ++x->requests;
  x->changed->notify();
  auto is_over = [&] {
    return x->requests != request || x->is_done || !x->update.address.empty()
           || x->update.probe_problem
           || (x->is_started && x->child->has_output());
  };
  co_await x->changed->wait_for(is_over, moment_after(timeout_ms));
  if (x->requests != request && (is_current(x) || x->is_done))
    co_return program_update{};
  co_return tell(x);
}

bool program_runs::is_current(const instance_ptr& x) const {
  auto at = by_reader_.find(x->reader);
  return at != by_reader_.end() && at->second == x;
}

result<program_update> program_runs::tell(const instance_ptr& x) {
  if (!is_current(x))
    return no_program();
  program_update made;
  if (x->is_done) {
    by_reader_.erase(x->reader);
    if (x->refusal)
      return *x->refusal;
    made = x->update;
    made.address.clear();
    made.probe_problem.reset();
  } else if (x->is_started) {
    made.address = std::exchange(x->update.address, {});
    made.probe_problem = std::exchange(x->update.probe_problem, {});
    made.pin = std::exchange(x->update.pin, {});
    made.warning = std::exchange(x->update.warning, {});
    made.output = std::exchange(x->update.output, {});
  }
  if (x->is_started)
    made.output += x->child->take_output();
  return made;
}

void program_runs::terminate(const std::string& reader, int64_t grace_ms) {
  auto at = by_reader_.find(reader);
  if (at == by_reader_.end())
    return;
  auto& x = *at->second;
  auto moment = moment_after(grace_ms);
  x.kill_at = std::min(moment, x.kill_at.value_or(moment));
  x.changed->notify();
  changed_.notify();
}

void program_runs::end(const std::string& reader) {
  auto at = by_reader_.find(reader);
  if (at == by_reader_.end())
    return;
  auto x = at->second;
  terminate(reader, x->what.grace_ms);
  by_reader_.erase(at);
  ++x->requests;
  if (x->child)
    x->child->keep_only_last_output();
}

void program_runs::close() {
  is_closed_ = true;
  while (!by_reader_.empty())
    end(std::string{by_reader_.begin()->first});
  changed_.notify();
}

task<> program_runs::live(instance_ptr x) {
  // Waits for the reader's previous one: two would send each event twice.
  auto may_start = [&] {
    auto is_of_reader = [&](const auto& y) { return y->reader == x->reader; };
    return x->is_ending()
           || (!has_leftovers_
               && *std::ranges::find_if(alive_, is_of_reader) == x);
  };
  co_await changed_.wait_for(may_start);
  result<void> started = no_program();
  if (!x->is_ending())
    started = co_await start(*x);
  if (started && x->what.is_dry_run) {
    x->update = {"", "it can be started"};
  } else if (started) {
    x->is_started = true;
    x->started_at = wakeup::clock::now();
    x->changed->notify();
    if (!is_current(x))
      x->child->keep_only_last_output();
    if (x->what.port != 0)
      net::co_spawn(context_, await_listening(x, work_), net::detached);
    net::co_spawn(context_, run_probes(x, work_, allowed_), net::detached);
    co_await supervise(*x);
  } else if (x->is_ending()) {
    x->update = {"", "stopped before it had started", 128 + SIGTERM};
  } else {
    x->refusal = started.error();
    if (x->refusal->reason.empty())
      x->refusal->reason = "CreateContainerError";
  }
  co_await clean_up(*x);
  x->is_done = true;
  std::erase(alive_, x);
  x->changed->notify();
  changed_.notify();
}

task<result<void>> program_runs::start(instance& x) {
  EVENTD_CO_TRY(admit(x));
  if (x.is_container())
    co_return co_await containers_.start(x);
  if (x.what.is_dry_run)
    co_return check_program(x.what, allowed_.program_dirs);
  co_return co_await start_process(x);
}

result<void> program_runs::admit(instance& x) {
  auto& what = x.what;
  if (x.is_container() && allowed_.container_runtime.empty())
    return failure{ec::invalid_request, "eventd may not run any images: start "
                                        "it with --container-runtime"};
  if (x.is_container()
      && !actors::is_allowed_image(allowed_.allowed_images, what.image))
    return failure{ec::invalid_request,
                   "no --allow-image of this node matches " + what.image};
  if (x.is_container() || !what.files.empty() || !what.path_variables.empty()) {
    if (directory_.empty())
      return failure{ec::io_error, "there is no directory for its files"};
    x.directory = directory_ + '/' + x.name;
  }
  if (what.is_dry_run)
    return {};
  auto others = std::ranges::count(alive_, true, &instance::is_counted);
  if (static_cast<size_t>(others) >= limits_.instances_max)
    return failure{ec::overloaded,
                   "this node runs " + std::to_string(limits_.instances_max)
                     + " programs already",
                   because{"Unschedulable"}};
  x.is_counted = true;
  if (what.memory_bytes_max == 0)
    what.memory_bytes_max = limits_.memory_bytes;
  return assign_ports(x, alive_, context_.get_executor());
}

task<result<void>> program_runs::start_process(instance& x) {
  if (x.what.is_transform)
    add_transform_program(x.what, allowed_);
  for (auto& file : x.what.files) {
    EVENTD_CO_TRY(check_file_path(file.path));
    file.path.insert(0, manifest_files);
  }
  if (!x.directory.empty())
    EVENTD_CO_TRY(co_await write_private_files(work_, x.directory,
                                               std::move(x.what.files)));
  auto child
    = child_process::watch(context_.get_executor(),
                           launch_program(x, allowed_.program_dirs), x.changed);
  if (!child)
    co_return failure{child.error().code, child.error().detail,
                      because{"RunContainerError"}};
  x.child = *child;
  if (!std::exchange(is_counting_, true))
    net::co_spawn(context_, watch_limits(), net::detached);
  co_return result<void>{};
}

task<> program_runs::supervise(instance& x) {
  auto has_exited = [&] { return x.has_exited(); };
  auto must_act = [&] { return x.has_exited() || x.is_ending(); };
  co_await x.changed->wait_for(must_act);
  if (!has_exited() && x.is_container())
    co_await containers_.terminate(x);
  else
    x.child->send(SIGTERM);
  while (!has_exited() && x.kill_at && wakeup::clock::now() < *x.kill_at) {
    auto at = *x.kill_at; // A later request may bring it forward.
    auto has_changed = [&] { return x.has_exited() || x.kill_at != at; };
    co_await x.changed->wait_for(has_changed, at);
  }
  if (!has_exited() && x.is_container()) {
    co_await containers_.kill(x);
    co_await x.changed->wait_for(has_exited, moment_after(last_output_ms));
  }
  x.child->send(SIGKILL);
  co_await x.changed->wait_for(has_exited);
  if (x.is_container() && x.child->status() != 0 && !x.is_ending())
    x.update.is_out_of_memory = co_await containers_.was_out_of_memory(x);
  describe_exit(x);
}

task<> program_runs::clean_up(instance& x) {
  if (x.child)
    x.child->send(SIGKILL);
  co_await containers_.remove(x);
  auto has_run = x.child && !x.is_container();
  auto remove = [has_run, mark = x.mark, directory = x.directory] {
    if (has_run)
      kill_marked(mark, [](const auto&) { return true; });
    if (!directory.empty())
      remove_private_files(directory);
    return true;
  };
  if (!has_run && x.directory.empty())
    co_return;
  if (auto done = co_await work_.run(x.name, std::move(remove)); !done)
    spdlog::warn("cannot clean up after {}: {}", x.reader, done.error().detail);
}

task<> program_runs::watch_limits() {
  auto is_over
    = [&] { return std::ranges::all_of(alive_, &instance::is_container); };
  auto count_at = wakeup::clock::now() + limits_.count_interval;
  while (!is_over()) {
    if (wakeup::clock::now() >= count_at) {
      co_await limit_processes(alive_, run_, limits_.processes_max, work_);
      count_at = wakeup::clock::now() + limits_.count_interval;
    }
    auto next = co_await limit_memory(alive_, work_);
    co_await changed_.wait_for(is_over, std::min(next, count_at));
  }
  is_counting_ = false;
}

} // namespace eventd::runtime
