// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/access/audit_log.hpp"

#include <filesystem>

#include <spdlog/logger.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/spdlog.h>

#include "actors/text/token.hpp"
#include "runtime/cloudevents/json_writer.hpp"
#include "runtime/config/directories.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime::access {

namespace {

constexpr size_t audit_file_bytes = size_t{16} << 20;
constexpr size_t older_audit_files = 4;
/// Clients choose these texts, so longer ones are cut off.
constexpr size_t audit_text_bytes_max = 512;
constexpr uint64_t refusal_lines_per_s = 100;
constexpr double refusal_burst_s = 50;

std::shared_ptr<spdlog::logger> open_audit_file(const std::string& path) {
  auto made = std::make_shared<spdlog::logger>(
    "audit", std::make_shared<spdlog::sinks::rotating_file_sink_mt>(
               path, audit_file_bytes, older_audit_files));
  made->set_pattern("%v");
  made->flush_on(spdlog::level::info);
  return made;
}

/// @returns the id of the line
std::string write_entry(file_thread& writer,
                        const std::shared_ptr<spdlog::logger>& to,
                        const audit_entry& x, int64_t now_ms,
                        uint64_t skipped) {
  auto id = actors::new_token().substr(0, 12);
  std::string line;
  cloudevents::json_object_writer out{line};
  auto add = [&](std::string_view name, std::string_view text) {
    if (!text.empty())
      out.string(name, text.substr(0, audit_text_bytes_max));
  };
  add("time", to_rfc3339(now_ms));
  add("id", id);
  add("user", x.user);
  add("impersonator", x.impersonator);
  add("from", x.from);
  add("verb", x.what.verb);
  add("group", x.what.group);
  add("resource", x.what.resource);
  add("subresource", x.what.subresource);
  add("namespace", x.what.namespace_name);
  add("name", x.what.name);
  add("path", x.what.path);
  add("target", x.target);
  if (x.status != 0)
    out.number("status", x.status);
  add("reason", x.reason);
  if (skipped != 0)
    out.number("skipped", skipped);
  out.close();
  if (!writer.add([to, line] { to->info("{}", line); }, line.size()))
    spdlog::error("the audit log takes no more, and lacks this: {}", line);
  return id;
}

} // namespace

result<void> audit_log::open(const std::string& folder) {
  if (auto why = make_directories(folder, std::filesystem::perms::owner_all))
    return failure{ec::invalid_config,
                   "the audit log (--audit-dir): cannot create " + folder + ": "
                     + why.message()};
  try {
    changes_ = open_audit_file(folder + "/changes.log");
    refusals_ = open_audit_file(folder + "/refusals.log");
  } catch (const std::exception& x) {
    return failure{ec::invalid_config,
                   std::string{"the audit log (--audit-dir): "} + x.what()};
  }
  return {};
}

void audit_log::changed(const audit_entry& x, int64_t now_ms) {
  if (changes_)
    write_entry(writer_, changes_, x, now_ms, 0);
}

std::string audit_log::refused(const audit_entry& x, int64_t now_ms,
                               double steady_s) {
  ++n_refused_;
  std::lock_guard guard{mutex_};
  // Refusals alone must not fill the backlog so far that changes are refused.
  if (!refusals_ || writer_.backlog_bytes() > file_backlog_bytes_max / 4
      || lines_.is_spent(steady_s, refusal_burst_s)) {
    ++skipped_;
    return {};
  }
  lines_.spend(steady_s, 1, refusal_lines_per_s);
  return "; see entry "
         + write_entry(writer_, refusals_, x, now_ms,
                       std::exchange(skipped_, 0))
         + " of the audit log";
}

} // namespace eventd::runtime::access
