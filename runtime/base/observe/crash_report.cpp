// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/crash_report.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstring>
#include <span>

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <spdlog/fmt/fmt.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "runtime/base/observe/log.hpp"
#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

constexpr int crash_frames_max = 64;

/// A crashed node must end, even if standard error or the loader's lock hangs.
constexpr unsigned crash_report_timeout_s = 2;

// The heap may be damaged, so the handler allocates nothing.
std::array<char, 128> crashed_build{};
std::atomic<int> crash_signal{0};

template <class... Ts>
void print_crash_line(fmt::format_string<Ts...> format, Ts&&... arguments) {
  std::array<char, 512> line{};
  auto* end = fmt::format_to_n(line.data(), line.size() - 1, format,
                               std::forward<Ts>(arguments)...)
                .out;
  *end++ = '\n';
  write_to_stderr({line.data(), end});
}

/// Prints the address as it is in its file, wherever that was loaded.
void print_frame(int number, const char* address) {
  Dl_info symbol{};
  void* found = nullptr;
  auto offset = reinterpret_cast<uintptr_t>(address);
  if (::dladdr1(address, &symbol, &found, RTLD_DL_LINKMAP) == 0)
    return print_crash_line("  #{} {:#x}", number, offset);
  const auto& file = *static_cast<const link_map*>(found);
  std::string_view path = *file.l_name == 0 ? "eventd" : file.l_name;
  print_crash_line("  #{} {}+{:#x} {}", number,
                   path.substr(path.rfind('/') + 1), offset - file.l_addr,
                   symbol.dli_sname ? symbol.dli_sname : "");
}

[[noreturn]] void die_of_crash(int /*signal*/) {
  std::signal(crash_signal, SIG_DFL);
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, crash_signal);
  ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  std::raise(crash_signal);
  ::_exit(128 + crash_signal); // Process 1 of a container survives the signal.
}

void on_crash(int signal) {
  if (auto none = 0; !crash_signal.compare_exchange_strong(none, signal))
    for (;;)
      ::pause(); // Another thread writes its report.
  std::signal(SIGALRM, die_of_crash);
  ::alarm(crash_report_timeout_s);
  std::array<char, 16> thread{};
  ::prctl(PR_GET_NAME, thread.data());
  print_crash_line("eventd: crashed with signal SIG{} in thread {}\n{}",
                   ::sigabbrev_np(signal), thread.data(), crashed_build.data());
  std::array<void*, crash_frames_max> frames{};
  auto count = ::backtrace(frames.data(), crash_frames_max);
  // This handler and the kernel's trampoline come first. After the frame that
  // has crashed, each address is one past its call.
  constexpr int first = 2;
  for (auto i = first; i < count; ++i)
    print_frame(i - first,
                static_cast<char*>(frames[i]) - (i == first ? 0 : 1));
  print_crash_line("Please report this bug: see docs/how-to/report-a-bug.md");
  die_of_crash(signal);
}

/// Reads the notes of one segment, as the ELF specification lays them out.
std::string build_id_in(std::string_view notes, size_t alignment) {
  auto padded
    = [=](size_t n) { return (n + alignment - 1) & ~(alignment - 1); };
  std::string id;
  for (ElfW(Nhdr) note{}; id.empty() && notes.size() >= sizeof note;) {
    std::memcpy(&note, notes.data(), sizeof note);
    auto begin = padded(sizeof note + note.n_namesz);
    if (note.n_type == NT_GNU_BUILD_ID
        && notes.substr(sizeof note).starts_with("GNU"))
      for (unsigned char byte : notes.substr(begin, note.n_descsz))
        id += fmt::format("{:02x}", byte);
    notes.remove_prefix(std::min(notes.size(), padded(begin + note.n_descsz)));
  }
  return id;
}

} // namespace

std::string build_id() {
  dl_phdr_info program{};
  auto take_first = [](dl_phdr_info* file, size_t, void* out) {
    *static_cast<dl_phdr_info*>(out) = *file;
    return 1;
  };
  ::dl_iterate_phdr(take_first, &program);
  for (const auto& part : std::span{program.dlpi_phdr, program.dlpi_phnum}) {
    auto address = program.dlpi_addr + part.p_vaddr;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives only numbers
    const auto* bytes = reinterpret_cast<const char*>(address);
    if (part.p_type == PT_NOTE)
      if (auto id = build_id_in({bytes, part.p_memsz},
                                std::max<size_t>(part.p_align, 4));
          !id.empty())
        return id;
  }
  return "unknown";
}

void report_crashes(std::string_view version) {
  fmt::format_to_n(crashed_build.data(), crashed_build.size() - 1,
                   "eventd: version {}, build id {}", version, build_id());
  // The first call loads the unwinder, which allocates.
  void* frame = nullptr;
  ::backtrace(&frame, 1);
  prepare_for_crash();
  for (auto signal : crash_signals) {
    struct sigaction action{};
    ::sigaction(signal, nullptr, &action);
    if ((action.sa_flags & SA_SIGINFO) != 0) // A sanitizer's report is better.
      continue;
    action.sa_handler = on_crash;
    action.sa_flags = SA_ONSTACK;
    ::sigaction(signal, &action, nullptr);
  }
}

} // namespace eventd::runtime
