// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_start.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <linux/close_range.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/base/config/private_files.hpp"
#include "storage/model/words.hpp"

/// glibc's other name for `clone`. ThreadSanitizer takes the usual one for a
/// fork, and then forgets all other threads in the memory that we share.
extern "C" int plain_clone(int (*)(void*), void*, int, void*,
                           ...) asm("__clone");

namespace eventd::runtime {

namespace fs = std::filesystem;

namespace {

/// The soft limit of open files for a program. Some programs try each
/// descriptor up to the limit when they start, and `select` cannot use higher
/// ones.
constexpr rlim_t usual_files_max = 1'024;

/// What the new process needs until it calls `execve`. It shares our memory, so
/// it may only make system calls: it must not allocate or lock.
struct launch {
  const char* program = nullptr;
  const char* folder = nullptr;
  char* const* arguments = nullptr;
  char* const* environment = nullptr;
  int input = -1;
  int output = -1;
  rlimit files{};
  pid_t parent = 0;
  bool is_tool = false;

  const char* failed = nullptr; ///< The step that failed.
  int why = 0;                  ///< Its `errno`.

  int fail(const char* what) {
    failed = what;
    why = errno;
    return 127;
  }
};

/// Marks all descriptors but the first three to close on `execve`.
void close_others(const launch& x) {
  constexpr int first = 3;
  if (::syscall(SYS_close_range, first, ~0U, CLOSE_RANGE_CLOEXEC) == 0)
    return;
  // The fallback for Linux before 5.11. Higher descriptors are nearly all
  // sockets.
  constexpr rlim_t old_system_files_max = 65'536;
  auto end = std::min(x.files.rlim_cur, old_system_files_max);
  for (int i = first; i < static_cast<int>(end); ++i)
    ::fcntl(i, F_SETFD, FD_CLOEXEC);
}

/// Runs in the new process.
int become_program(void* argument) {
  auto& x = *static_cast<launch*>(argument);
  // eventd's threads block SIGTERM and ignore SIGPIPE. The program must inherit
  // neither.
  struct sigaction usual{};
  usual.sa_handler = SIG_DFL;
  for (int i = 1; i < NSIG; ++i)
    ::sigaction(i, &usual, nullptr);
  ::setsid();
  // This comes first, because gaining privileges would clear PR_SET_PDEATHSIG.
  if (!x.is_tool && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
    return x.fail("give up new privileges");
  // If podman dies in the middle of a start, it leaves processes that it cannot
  // find again.
  if (!x.is_tool)
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != x.parent) // eventd died before we asked for the signal.
    return 127;
  constexpr rlimit none{0, 0};
  ::setrlimit(RLIMIT_CORE, &none);
  ::umask(inherited_umask);
  if (::dup2(x.input, STDIN_FILENO) < 0 || ::dup2(x.output, STDOUT_FILENO) < 0
      || ::dup2(x.output, STDERR_FILENO) < 0)
    return x.fail("open its output");
  close_others(x);
  rlimit files{std::min(usual_files_max, x.files.rlim_max), x.files.rlim_max};
  ::setrlimit(RLIMIT_NOFILE, &files);
  if (::chdir(x.folder) != 0)
    return x.fail("enter its directory");
  sigset_t no_signals{};
  ::sigemptyset(&no_signals);
  ::sigprocmask(SIG_SETMASK, &no_signals, nullptr);
  ::execve(x.program, x.arguments, x.environment);
  return x.fail("run it");
}

/// Makes the new process. The calling thread waits until that has called
/// `execve` or has failed. `fork` would copy the page tables of all of eventd's
/// memory, and `posix_spawn` cannot tie the process to ours.
pid_t make_process(launch& x, int& handle) {
  // This is on the heap, because a sanitizer's marks on our stack would stay.
  constexpr size_t stack_bytes = size_t{64} << 10;
  std::vector<char> stack(stack_bytes);
  sigset_t all{};
  sigset_t before{};
  ::sigfillset(&all);
  // eventd's signal handlers must not run in the new process, which shares its
  // memory.
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  auto made
    = plain_clone(become_program, stack.data() + stack.size(),
                  CLONE_VM | CLONE_VFORK | CLONE_PIDFD | SIGCHLD, &x, &handle);
  auto why = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = why;
  return made;
}

std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> made;
  made.reserve(texts.size() + 1);
  for (const auto& x : texts)
    made.push_back(const_cast<char*>(x.c_str()));
  made.push_back(nullptr);
  return made;
}

rlimit limit_of(decltype(RLIMIT_NOFILE) what) {
  rlimit made{};
  ::getrlimit(what, &made);
  return made;
}

/// Explains to the program's author why it did not start.
std::string reason_of_launch(const launch& x) {
  if (x.why == ENOENT || x.why == ENOEXEC)
    if (auto flaw = flaw_of_script(x.program); !flaw.empty())
      return flaw;
  if (std::string_view{x.failed} == "run it" && x.why == ENOENT)
    return "the interpreter in its first line does not exist";
  if (x.why == ENOEXEC)
    return "it is neither a program nor a script that begins with '#!'";
  if (std::string_view{x.failed} == "run it" && x.why == EACCES)
    return "it is not executable: try chmod +x";
  return std::string{"cannot "} + x.failed + ": "
         + std::generic_category().message(x.why);
}

failure not_started(const std::string& path, const std::string& why) {
  return {ec::io_error, path + " does not start: " + why};
}

/// Reads the variables that a process was started with.
/// @returns false if it is gone, or belongs to another user
bool read_variables(const fs::path& process, std::string& made) {
  made.clear();
  open_file file{::open((process / "environ").c_str(), O_RDONLY | O_CLOEXEC)};
  constexpr size_t piece_bytes = size_t{64} << 10;
  // Linux allows 6 MiB for them and the arguments.
  constexpr size_t variables_bytes_max = size_t{8} << 20;
  while (file.fd() >= 0 && made.size() < variables_bytes_max) {
    auto before = made.size();
    made.resize(before + piece_bytes);
    auto n = ::read(file.fd(), made.data() + before, piece_bytes);
    made.resize(before + (n > 0 ? static_cast<size_t>(n) : 0));
    if (n <= 0)
      break;
  }
  return file.fd() >= 0;
}

enum class process_image : uint8_t { none, loading, loaded };

/// Reads the fields `vsize` and `startcode` of proc_pid_stat(5).
process_image image_of(const fs::path& process) {
  std::ifstream in{process / "stat"};
  std::string line;
  std::getline(in, line);
  std::istringstream rest{line.substr(line.rfind(')') + 1)};
  std::vector<std::string> fields{std::istream_iterator<std::string>{rest}, {}};
  constexpr size_t memory = 20;
  constexpr size_t code = 23;
  if (fields.size() <= code || fields[memory] == "0")
    return process_image::none;
  return fields[code] == "0" ? process_image::loading : process_image::loaded;
}

/// Retries, because a process seems to have no variables during `execve`.
void await_variables(const fs::path& process, std::string& made) {
  constexpr int looks_max = 3;
  constexpr int wait_ms_max = 250;
  for (int looks = 0, ms = 0; looks < looks_max && ms < wait_ms_max;) {
    if (!read_variables(process, made) || !made.empty())
      return;
    auto image = image_of(process);
    if (image == process_image::none)
      return;
    ++(image == process_image::loaded ? looks : ms);
    if (image == process_image::loading)
      ::usleep(1'000);
  }
}

/// Returns the mark among zero-terminated variables, or "" if there is none.
std::string_view mark_in(std::string_view variables) {
  static const auto wanted = std::string{actors::mark_variable} + '=';
  // The same text can also appear in the value of another variable.
  auto at = variables.find(wanted);
  while (at != variables.npos && at > 0 && variables[at - 1] != '\0')
    at = variables.find(wanted, at + 1);
  if (at == variables.npos)
    return {};
  variables.remove_prefix(at + wanted.size());
  return variables.substr(0, variables.find('\0'));
}

result<started_program> start_child(const std::string& program,
                                    const std::string& folder,
                                    const actors::run_program& what,
                                    bool is_tool) {
  std::array<int, 2> ends{-1, -1};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return not_started(program,
                       "no pipe: " + std::string{std::strerror(errno)});
  started_program made;
  made.output = open_file{ends[0]};
  open_file written{ends[1]};
  // Only our end is non-blocking: a program may expect its writes to block.
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  open_file nothing{::open("/dev/null", O_RDONLY | O_CLOEXEC)};

  auto arguments = pointers_to(what.command);
  auto environment = pointers_to(what.environment);
  launch x{program.c_str(),         folder.c_str(), arguments.data(),
           environment.data(),      nothing.fd(),   written.fd(),
           limit_of(RLIMIT_NOFILE), ::getpid(),     is_tool};
  int handle = -1;
  made.process = make_process(x, handle);
  if (made.process < 0)
    return not_started(program, std::strerror(errno));
  made.handle = open_file{handle};
  if (x.failed) {
    ::waitpid(made.process, nullptr, 0);
    return not_started(program, reason_of_launch(x));
  }
  // If the machine runs out of memory, the kernel kills the program before
  // eventd.
  if (!is_tool)
    std::ofstream{"/proc/" + std::to_string(made.process) + "/oom_score_adj"}
      << 500;
  return made;
}

} // namespace

result<std::string> find_below(const std::string& path,
                               std::span<const std::string> folders) {
  if (folders.empty())
    return failure{ec::invalid_request,
                   "eventd may not run any programs: start it with "
                   "--program-dir DIRECTORY to allow those in a directory"};
  std::string allowed;
  for (const auto& x : folders)
    allowed += (allowed.empty() ? "" : ", ") + x;
  std::error_code problem;
  auto real = path.starts_with('/') ? fs::canonical(path, problem).string()
                                    : std::string{};
  if (problem)
    return failure{ec::not_found,
                   "'" + path + "' cannot be used: " + problem.message()};
  for (const auto& x : folders)
    if (real == x || real.starts_with(x == "/" ? x : x + '/'))
      return real;
  auto also = real.empty() || real == path ? "" : ", which is " + real + ',';
  return failure{ec::invalid_request, "'" + path + "'" + also
                                        + " is not in a --program-dir ("
                                        + allowed + ")"};
}

std::string flaw_of_script(const std::string& path) {
  std::array<char, 256> bytes{}; // Linux reads no more of the first line.
  open_file file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  if (file.fd() < 0 || ::read(file.fd(), bytes.data(), bytes.size()) <= 0)
    return {};
  std::string_view text{bytes.data(), bytes.size()};
  if (text.starts_with("\xef\xbb\xbf"))
    return "the script begins with a byte-order mark: save it as UTF-8 without "
           "BOM, and with LF line ends";
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")
      || text.find({"#\0!", 3}) <= 1)
    return "the script is in UTF-16: save it as UTF-8 without BOM, and with LF "
           "line ends";
  if (text.starts_with("#!") && text.find('\r') < text.find('\n'))
    return "the script has the line ends of Windows (CR LF): save it with LF";
  return {};
}

result<started_program> start_program(const std::string& program,
                                      const std::string& folder,
                                      const actors::run_program& what) {
  return start_child(program, folder, what, false);
}

result<started_program> start_tool(const std::string& program,
                                   const std::vector<std::string>& arguments,
                                   const std::string& folder) {
  actors::run_program what;
  what.command = arguments;
  what.command.insert(what.command.begin(), program);
  // podman would hand systemd's sockets on to its containers, and eventd's own
  // settings may hold passwords.
  for (auto each = environ; each != nullptr && *each != nullptr; ++each)
    if (std::string_view x{*each};
        !x.starts_with("NOTIFY_SOCKET=") && !x.starts_with("LISTEN_")
        && !x.starts_with("EVENTD_") && !x.starts_with("OTEL_"))
      what.environment.emplace_back(x);
  return start_child(program, folder, what, true);
}

std::vector<marked_process> find_marked(const std::string& begin) {
  std::vector<marked_process> found;
  std::string variables;
  std::error_code problem;
  for (fs::directory_iterator x{"/proc", problem}, end; !problem && x != end;
       x.increment(problem)) {
    auto process = parse_number(x->path().filename().string());
    if (!process)
      continue;
    await_variables(x->path(), variables);
    auto mark = mark_in(variables);
    if (!mark.empty() && mark.starts_with(begin))
      found.push_back({std::string{mark}, static_cast<pid_t>(*process)});
  }
  return found;
}

void kill_marked(const std::string& begin,
                 const std::function<bool(const std::string&)>& chosen) {
  // They may start others before we have found them.
  constexpr int rounds_max = 5;
  for (int i = 0; i < rounds_max; ++i) {
    auto left = find_marked(begin);
    std::erase_if(left, [&](const auto& x) { return !chosen(x.mark); });
    if (left.empty())
      return;
    for (const auto& x : left)
      ::kill(x.process, SIGKILL);
  }
}

} // namespace eventd::runtime
