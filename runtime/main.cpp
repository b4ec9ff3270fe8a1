// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <string>
#include <utility>

#include <gperftools/malloc_extension.h>
#include <spdlog/spdlog.h>

#include "actors/base/text/debug_log.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/base/config/private_files.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/config/systemd.hpp"
#include "runtime/base/net/system_trust.hpp"
#include "runtime/base/observe/crash_report.hpp"
#include "runtime/base/observe/log.hpp"
#include "runtime/cluster/backup/downgrade.hpp"
#include "runtime/cluster/backup/restore.hpp"
#include "runtime/cluster/backup/salvage.hpp"
#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/podnet/setup.hpp"
#include "runtime/node/file_limit.hpp"
#include "runtime/node/node.hpp"

namespace {

/// What could be mended before anything was touched, and what could not.
constexpr int exit_refused = 2;

using namespace eventd::runtime;

void notify(const std::string& state) {
  if (auto done = notify_systemd(state); !done)
    spdlog::warn("{}", done.error().detail);
}

int refuse(const eventd::failure& why) {
  auto advice = sandbox::of_this_process().advice_for_error(why.detail);
  // The error may quote a flag whose URL has a password.
  auto text = why.detail.contains('@') || why.detail.contains("://")
                ? eventd::without_url_secrets(why.detail)
                : why.detail;
  std::fprintf(stderr, "eventd: %s%s\n", text.c_str(), advice.c_str());
  return exit_refused;
}

/// A volume often belongs to root, or to the user of another image.
eventd::failure advise_owner(eventd::failure why, const std::string& data_dir) {
  if (why.detail.find("Permission denied") == std::string::npos
      || why.detail.find(data_dir) == std::string::npos)
    return why;
  std::error_code ignored;
  why.detail += fmt::format(
    fmt::runtime(std::filesystem::exists(data_dir, ignored)
                   ? "; eventd runs as user {0}, so as root, run: chown -R "
                     "{0}:{1} {2}"
                   : "; eventd runs as user {0}, so as root, run: install -d "
                     "-m 700 -o {0} -g {1} {2}"),
    ::geteuid(), ::getegid(), data_dir);
  why.detail += " (if a container mounts it, use its path on the host)";
  return why;
}

int print_help_or_version(const command_line& asked) {
  std::fputs(asked.print.value_or("").c_str(), stdout);
  if (asked.version)
    for (const auto& x : {engine::kafka_library(), engine::nats_library(),
                          engine::rabbitmq_library(), "build id " + build_id()})
      std::puts(x.c_str());
  return 0;
}

/// A directory such as /tmp works, but it is not the one that the user means.
void warn_of_sandbox(const config& settings) {
  auto paths = settings.sources.file_dirs;
  paths.push_back(settings.data_dir);
  for (const auto& path : paths)
    if (auto advice = sandbox::of_this_process().advice_for_path(path);
        !advice.empty())
      spdlog::warn("{} is not the directory that others see{}", path, advice);
}

/// The data has the keys of a node, but not the flags that secured it.
eventd::result<void> check_stays_secured(const command_line& asked) {
  const auto& settings = asked.settings;
  if (settings.access.checks_callers || settings.insecure
      || !was_secured(settings.data_dir))
    return {};
  return eventd::failure{
    eventd::ec::invalid_config,
    fmt::format(
      "the data in {} is that of a node with authentication, but these flags "
      "would serve it to anybody. Start eventd {}with its earlier flags, such "
      "as --tls, or add --insecure",
      settings.data_dir,
      !asked.restore.empty() ? "without --restore, which has succeeded, and "
      : asked.salvage        ? "without --salvage, which has succeeded, and "
                             : "")};
}

#ifdef EVENTD_TCMALLOC

/// tcmalloc's default for all threads together is 32 MiB. Few cores need less,
/// because they rarely want the lock of the heap at the same time.
void limit_heap_caches(uint64_t memory_bytes) {
  constexpr size_t bytes_per_core = size_t{2} << 20;
  if (std::getenv("TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES") == nullptr)
    MallocExtension::instance()->SetNumericProperty(
      "tcmalloc.max_total_thread_cache_bytes",
      std::min(bytes_per_core * usable_cores(), memory_bytes / 32));
}

/// On its own, tcmalloc gives memory back only while more is being freed, so an
/// idle node would keep that of its busiest moment. A busy node soon needs its
/// pages again, so this returns only as many as were free at the last call too.
void return_free_memory() {
  static size_t kept_bytes = 0;
  auto& heap = *MallocExtension::instance();
  size_t free_bytes = 0;
  heap.GetNumericProperty("tcmalloc.pageheap_free_bytes", &free_bytes);
  auto unused_bytes = std::min(free_bytes, kept_bytes);
  heap.ReleaseToSystem(unused_bytes);
  kept_bytes = free_bytes - unused_bytes;
}

/// Returns the bytes that the heap has taken from the system. Above half of
/// the node's memory, it keeps no free pages, which costs page faults.
uint64_t trim_heap(uint64_t memory_bytes) {
  auto& heap = *MallocExtension::instance();
  auto measure = [&heap] {
    size_t unmapped = 0;
    size_t all = 0;
    heap.GetNumericProperty("tcmalloc.pageheap_unmapped_bytes", &unmapped);
    heap.GetNumericProperty("generic.heap_size", &all);
    return all - unmapped;
  };
  auto bytes = measure();
  auto is_tight = bytes > memory_bytes / 2;
  heap.SetNumericProperty("tcmalloc.aggressive_memory_decommit", is_tight);
  if (!is_tight)
    return bytes;
  heap.ReleaseFreeMemory();
  return measure();
}

#else

void limit_heap_caches(uint64_t /*memory_bytes*/) {}
void return_free_memory() {}
uint64_t trim_heap(uint64_t /*memory_bytes*/) {
  return 0;
}

#endif

void report_memory(uint64_t bytes) {
  if (auto usable = usable_memory(); bytes > usable)
    spdlog::info(
      "memory budget: {} MiB, although only {} MiB seem to be available",
      bytes >> 20, usable >> 20);
  else
    spdlog::info("memory budget: {} MiB", bytes >> 20);
  if (bytes < eventd::actors::small_node_bytes)
    spdlog::warn("the node has only {} MiB of memory, and may be killed under "
                 "load; give it at least 512 MiB",
                 bytes >> 20);
}

/// Returns whether one of the signals has come within this time. Nothing else
/// ends the wait early, not even a SIGCONT.
bool took_within(const sigset_t& signals, std::chrono::nanoseconds timeout) {
  using std::chrono::steady_clock;
  for (auto end = steady_clock::now() + timeout; timeout.count() > 0;
       timeout = end - steady_clock::now()) {
    auto [seconds, rest] = std::div(timeout.count(), std::nano::den);
    timespec left{seconds, rest};
    if (sigtimedwait(&signals, nullptr, &left) > 0)
      return true;
  }
  return false;
}

/// Watches the heap until a signal comes.
void serve_until(const sigset_t& signals, eventd::actors::node_memory& memory) {
  using namespace std::chrono_literals;
  // A node can allocate about this much in a second.
  constexpr uint64_t safe_headroom_bytes = uint64_t{1} << 30;
  constexpr auto second = 1'000ms;
  constexpr auto moment = 50ms;
  auto next_return = std::chrono::steady_clock::now();
  auto next_warning = next_return;
  auto has_warned = false;
  for (auto pause = moment; !took_within(signals, pause);) {
    auto now = std::chrono::steady_clock::now();
    if (now >= next_return) {
      next_return = now + 1s;
      return_free_memory();
    }
    auto bytes = trim_heap(memory.bytes_max());
    memory.observe(bytes);
    if (memory.is_under_pressure() && now >= next_warning) {
      next_warning = now + 1min;
      has_warned = true;
      spdlog::warn("memory pressure: {} of {} MiB are in use, so the node "
                   "accepts less work; see --memory-bytes-max",
                   bytes >> 20, memory.bytes_max() >> 20);
    } else if (!memory.is_under_pressure()
               && std::exchange(has_warned, false)) {
      spdlog::info("memory pressure has ended");
    }
    pause = bytes + safe_headroom_bytes < memory.bytes_max() ? second : moment;
  }
}

/// Waits for one of the signals, for a moment.
bool took(const sigset_t& signals) {
  return took_within(signals, std::chrono::milliseconds{5});
}

/// Waits for a signal while the node cannot serve. That may last for ever, and
/// neither the boot nor an upgrade of the package should: so after a while,
/// systemd is told that the start is over.
bool took_while_waiting(const sigset_t& signals) {
  constexpr auto patience = std::chrono::seconds{30};
  static const auto end = std::chrono::steady_clock::now() + patience;
  static auto has_told = false;
  if (std::chrono::steady_clock::now() >= end && !std::exchange(has_told, true))
    notify("READY=1");
  return took(signals);
}

/// Restores, salvages or downgrades the data directory, if asked to.
eventd::result<void> prepare_data(const command_line& asked,
                                  const sigset_t& signals) {
  const auto& path = asked.settings.data_dir;
  auto interrupted = [&signals] {
    timespec no_wait{};
    return sigtimedwait(&signals, nullptr, &no_wait) > 0;
  };
  if (auto done = make_files_private(path); !done)
    return done;
  if (asked.salvage || !asked.restore.empty())
    raise_file_limit();
  if (!asked.restore.empty()) {
    notify("STATUS=restoring a backup");
    return restore(asked.restore, path, interrupted);
  }
  if (auto done = refuse_partial_restore(path); !done)
    return done;
  if (asked.salvage) {
    notify("STATUS=salvaging the data");
    return salvage(path, interrupted);
  }
  if (auto done = refuse_partial_salvage(path);
      !done || asked.downgrade.empty())
    return done;
  // It may take long, and a kill at any point does no harm.
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  return prepare_downgrade(path, asked.downgrade);
}

/// In a cluster the others may not be there yet; requests wait for them.
/// @returns false if a signal came first, or if it must not serve
bool await_ready(const node& which, const sigset_t& signals) {
  std::string told;
  for (auto ready = which.is_ready(); !ready; ready = which.is_ready()) {
    if (std::exchange(told, ready.error().detail) != ready.error().detail)
      notify("STATUS=not ready: " + told);
    if (!which.may_serve_cluster() || took_while_waiting(signals))
      return false;
  }
  return true;
}

void announce_ready(const config& settings, const std::string& url) {
  notify("READY=1\nSTATUS=listening at " + url);
  // Browsers refuse an address such as 0.0.0.0.
  auto console = url;
  if (settings.host == "0.0.0.0" || settings.host == "::")
    console.replace(url.find("//") + 2, url.rfind(':') - url.find("//") - 2,
                    "127.0.0.1");
  spdlog::info("ready at {} with the console at {}/console", url, console);
  if (!settings.amqp_listen.empty())
    spdlog::info("clients of RabbitMQ connect to {}://{}",
                 settings.access.tls ? "amqps" : "amqp", settings.amqp_listen);
  if (!settings.amqp_plain_listen.empty())
    spdlog::info("clients of RabbitMQ connect to amqp://{}, which does not "
                 "encrypt their passwords; eventctl create user adds a login",
                 settings.amqp_plain_listen);
  std::printf("ready %s\n", url.c_str());
  std::fflush(stdout);
}

void report_settings(const config& settings) {
  report_memory(settings.memory_bytes_max);
  if (settings.insecure)
    spdlog::warn("--insecure: anyone who reaches {} may publish, read and "
                 "change everything",
                 settings.listen);
  if (settings.access.checks_callers)
    spdlog::info("callers need a token; for the administrator's, run: eventctl "
                 "kubeconfig --admin --data-dir {}",
                 settings.data_dir);
}

/// Serves until a signal comes, and returns the exit code.
int run(node& started, const config& settings, const sigset_t& signals) {
  if (await_ready(started, signals)) {
    announce_ready(settings, started.url());
    serve_until(signals, started.memory());
  }
  notify("STOPPING=1\nSTATUS=stopping");
  started.leave_balancers([&] { return took(signals); });
  auto allowed = started.may_serve_cluster();
  spdlog::info("draining");
  started.stop();
  spdlog::info("stopped");
  return allowed ? 0 : refuse(allowed.error());
}

} // namespace

int main(int argc, char** argv) {
  if (argc > 1 && argv[1] == pod_setup_flag)
    ::_exit(set_up_pod_network({argv + 2, argv + argc}));
  report_crashes(version_number());
  auto asked = parse_command_line(argc, argv);
  if (!asked)
    return refuse(asked.error());
  if (asked->print)
    return print_help_or_version(*asked);
  limit_heap_caches(asked->settings.memory_bytes_max);
  find_system_authorities();
  const auto& settings = asked->settings;
  auto format
    = settings.log_format == "json" ? log_format::json : log_format::logfmt;
  if (auto done = set_up_log({settings.log_level, format}); !done)
    return refuse(done.error());
  // Before the first thread: all inherit it, and only we wait for signals.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  warn_of_sandbox(settings);
  if (auto done = prepare_data(*asked, signals); !done)
    return refuse(advise_owner(done.error(), settings.data_dir));
  if (asked->restore_only || !asked->downgrade.empty())
    return 0;
  if (auto ok = check_stays_secured(*asked); !ok) {
    auto code = refuse(ok.error());
    return asked->salvage ? 0 : code;
  }
  notify(settings.cluster ? "STATUS=opening the data, and joining the cluster"
                          : "STATUS=opening the data");
  auto node
    = node::start(settings, [&] { return took_while_waiting(signals); });
  if (!node && node.error() == eventd::ec::shutting_down)
    return 0;
  if (!node)
    return refuse(advise_owner(settings.cluster ? node.error()
                                                : advise_salvage(node.error()),
                               settings.data_dir));
  report_settings(settings);
  return run(**node, settings, signals);
}
