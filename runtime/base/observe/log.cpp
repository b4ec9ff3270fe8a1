// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/log.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <memory>
#include <mutex>
#include <thread>

#include <poll.h>
#include <spdlog/sinks/sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "actors/base/text/debug_log.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/threads/file_thread.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

namespace {

/// In the order of spdlog's levels. Its "critical" is not used apart.
constexpr auto level_names = std::to_array<std::string_view>(
  {"trace", "debug", "info", "warn", "error", "error", "off"});
static_assert(level_names.size() == spdlog::level::n_levels);

/// Standard error may be a file that hangs, or a pipe that nobody reads.
class line_sink final : public spdlog::sinks::sink {
public:
  explicit line_sink(log_format format) : format_(format) {}

  void log(const spdlog::details::log_msg& what) override {
    auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(
                what.time.time_since_epoch())
                .count();
    auto text = log_line(format_, ms, level_names.at(what.level),
                         {what.payload.data(), what.payload.size()});
    auto dropped = dropped_.exchange(0);
    if (dropped > 0)
      text.insert(
        0,
        log_line(
          format_, ms, "warn",
          std::to_string(dropped)
            + " lines are missing here, because standard error took no more"));
    if (!writer_.add([text] { write_to_stderr(text); }, text.size(),
                     what.level == spdlog::level::critical))
      dropped_ += dropped + 1;
    if (std::this_thread::get_id() == owner_)
      flush();
  }

  void flush() override { writer_.flush(); }
  void set_pattern(const std::string&) override {}
  void set_formatter(std::unique_ptr<spdlog::formatter>) override {}

private:
  const log_format format_;
  const std::thread::id owner_ = std::this_thread::get_id();
  std::atomic<uint64_t> dropped_{0};
  file_thread writer_;
};

} // namespace

std::string log_line(log_format format, int64_t ms, std::string_view level,
                     std::string_view message) {
  std::string out;
  if (format == log_format::json) {
    out = "{\"ts\":\"" + to_rfc3339(ms) + "\",\"level\":\"";
    out.append(level).append("\",\"msg\":");
    cloudevents::append_json_string(out, message);
    out += "}\n";
    return out;
  }
  out = "ts=" + to_rfc3339(ms) + " level=";
  out.append(level).append(" msg=");
  cloudevents::append_json_string(out, message);
  out += '\n';
  return out;
}

/// It takes no lock of the C library, for which the exit would wait.
void write_to_stderr(std::string_view text) {
  while (!text.empty()) {
    auto n = ::write(STDERR_FILENO, text.data(), text.size());
    if (n > 0)
      text.remove_prefix(static_cast<size_t>(n));
    else if (pollfd room{STDERR_FILENO, POLLOUT, 0}; errno == EAGAIN)
      ::poll(&room, 1, -1);
    else if (errno != EINTR)
      return;
  }
}

result<void> set_up_log(const log_options& options) {
  if (auto ok = set_log_level(options.level); !ok)
    return ok;
  auto sink = std::make_shared<line_sink>(options.format);
  auto logger = std::make_shared<spdlog::logger>("eventd", sink);
  logger->set_level(spdlog::get_level());
  spdlog::set_default_logger(std::move(logger));
  debug_output = [](verbosity level, std::string_view line) {
    spdlog::log(level == verbosity::trace ? spdlog::level::trace
                                          : spdlog::level::debug,
                "{}", line);
  };
  return {};
}

result<void> set_log_level(std::string_view name) {
  const auto* found = std::ranges::find(level_names, name);
  if (found == level_names.end())
    return failure{ec::invalid_config,
                   "log level must be trace, debug, info, warn, error or off, "
                   "not \""
                     + std::string{name} + "\"",
                   "log-level"};
  auto level
    = static_cast<spdlog::level::level_enum>(found - level_names.begin());
  static std::mutex mutex; // The two settings must agree in the end.
  std::lock_guard guard{mutex};
  spdlog::default_logger_raw()->set_level(level);
  log_verbosity = level == spdlog::level::trace   ? verbosity::trace
                  : level == spdlog::level::debug ? verbosity::debug
                                                  : verbosity::normal;
  return {};
}

std::string_view log_level() {
  return level_names.at(spdlog::default_logger_raw()->level());
}

} // namespace eventd::runtime
