// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/audit_log.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>
#include <vector>

#include <spdlog/logger.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/base/text/token.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/config/directories.hpp"
#include "storage/model/calendar.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::runtime::access {

namespace {

constexpr size_t audit_file_bytes = size_t{16} << 20;
constexpr size_t older_audit_files = 4;
/// Clients choose these texts, so longer ones are cut off.
constexpr size_t audit_text_bytes_max = 512;
constexpr uint64_t refusal_lines_per_s = 100;
constexpr double refusal_burst_s = 50;
constexpr std::chrono::seconds audit_stall{3};

using audit_sink = spdlog::sinks::rotating_file_sink_mt;

/// Returns the foreign files that the rotation of `path` would delete in the
/// end. A link, as to /dev/stdout, is the operator's choice.
std::vector<std::string> foreign_audit_files(const std::string& path) {
  constexpr std::string_view line_start = R"({"time":")";
  std::vector<std::string> found;
  for (size_t i = 0; i <= older_audit_files; ++i) {
    auto file = audit_sink::calc_filename(path, i);
    auto head = storage::beginning_of_file(file).substr(0, line_start.size());
    std::error_code ignored;
    if (!line_start.starts_with(head) && head[0] != '\0'
        && !std::filesystem::is_symlink(file, ignored))
      found.push_back(std::move(file));
  }
  return found;
}

/// Runs before each rotation.
void rescue_foreign_audit_files(const std::string& path) {
  auto warn = [](const std::string& text) { spdlog::warn("{}", text); };
  for (const auto& file : foreign_audit_files(path))
    if (auto moved = storage::move_out_of_the_way(file, warn); !moved)
      warn(moved.error().detail);
}

std::shared_ptr<spdlog::logger> open_audit_file(const std::string& path) {
  spdlog::file_event_handlers handlers;
  handlers.after_close = rescue_foreign_audit_files;
  auto made = std::make_shared<spdlog::logger>(
    "audit",
    std::make_shared<audit_sink>(path, audit_file_bytes, older_audit_files,
                                 /*rotate_on_open=*/false, handlers));
  made->set_pattern("%v");
  made->flush_on(spdlog::level::info);
  return made;
}

/// A crash can cut a line, and the next start then continues it. Returns the
/// whole entry at its end, or nothing.
std::string_view whole_entry_in(std::string_view line) {
  while (!line.empty() && !actors::parse_document(line))
    line.remove_prefix(std::min(line.find(R"({"time":")", 1), line.size()));
  return line;
}

std::string new_audit_id() {
  return actors::new_token().substr(0, 12);
}

std::string audit_line(const std::string& id, const audit_entry& x,
                       int64_t now_ms, uint64_t skipped) {
  std::string line;
  cloudevents::json_object_writer out{line};
  auto add = [&](std::string_view name, std::string_view text) {
    out.string_if_set(name, text.substr(0, std::min(audit_text_bytes_max,
                                                    find_token_in(text))));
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
  if (!x.changes.empty())
    out.raw("changes", x.changes);
  if (skipped != 0)
    out.number("skipped", skipped);
  out.close();
  return line;
}

} // namespace

size_t find_token_in(std::string_view text) {
  // Its header and its claims are JSON objects in base64.
  return text.contains(".eyJ") ? text.find("eyJ") : text.npos;
}

struct audit_log::waiting_lines {
  std::mutex mutex;
  std::set<std::string> all; ///< Each begins with its time and its id.
};

audit_log::audit_log() : waiting_(std::make_shared<waiting_lines>()) {}

audit_log::~audit_log() {
  if (!writer_.flush())
    report_unwritten();
}

void audit_log::write(const std::shared_ptr<spdlog::logger>& to,
                      const std::string& line) {
  std::unique_lock held{waiting_->mutex};
  waiting_->all.insert(line);
  held.unlock();
  auto job = [to, line, waiting = waiting_] {
    to->info("{}", line);
    std::lock_guard guard{waiting->mutex};
    waiting->all.erase(line);
  };
  if (!writer_.add(std::move(job), line.size()))
    report_unwritten();
}

void audit_log::report_unwritten() {
  std::unique_lock held{waiting_->mutex};
  auto lines = std::exchange(waiting_->all, {});
  held.unlock();
  for (const auto& line : lines)
    spdlog::error("the audit log is behind, and may lack this: {}", line);
}

bool audit_log::is_behind() {
  auto behind = writer_.backlog_bytes() > file_backlog_bytes_max / 2
                || writer_.busy_for() >= audit_stall;
  if (!was_behind_.exchange(behind) && behind)
    spdlog::warn(
      "the disk of the audit log is too slow, so the node refuses changes");
  return behind;
}

result<std::string> read_audit_page(const std::string& folder,
                                    const audit_query& query) {
  namespace fs = std::filesystem;
  auto path
    = folder + (query.is_for_refusals ? "/refusals.log" : "/changes.log");
  // Each line begins with its time, and such times sort as texts.
  auto since = R"({"time":")" + to_rfc3339(query.since_ms);
  auto mark = R"(","id":")" + query.after + '"';
  auto has_begun = query.after.empty();
  std::string page;
  for (auto i = older_audit_files + 1; i-- > 0;) {
    auto file = audit_sink::calc_filename(path, i);
    std::error_code problem;
    auto kind = fs::status(file, problem);
    if (!fs::exists(kind))
      continue;
    if (!fs::is_regular_file(kind))
      return failure{ec::io_error, file + " is not a regular file"};
    std::ifstream in{file};
    auto may_follow_gap
      = i == older_audit_files && has_begun && query.since_ms > 0;
    for (std::string line; std::getline(in, line);) {
      if (std::exchange(may_follow_gap, false) && line > since)
        page = R"({"problem":"rotation may have deleted the oldest ones"})"
               "\n";
      if (!has_begun)
        has_begun = line.contains(mark);
      else if (line >= since || line.find(R"({"time":")", 1) != line.npos)
        if (auto entry = whole_entry_in(line); entry >= since)
          page.append(entry).push_back('\n');
      if (page.size() >= audit_page_bytes)
        return page;
    }
    if (!in.eof())
      return failure{ec::io_error, file + " cannot be read"};
  }
  if (!has_begun)
    return failure{ec::offset_trimmed,
                   "the audit log no longer has the line " + query.after};
  return page;
}

result<void> audit_log::open(const std::string& folder) {
  if (auto why = make_directories(folder, std::filesystem::perms::owner_all))
    return failure{ec::invalid_config,
                   "the audit log (--audit-dir): cannot create " + folder + ": "
                     + why.message()};
  for (const auto* name : {"/changes.log", "/refusals.log"})
    if (auto foreign = foreign_audit_files(folder + name); !foreign.empty())
      return failure{ec::invalid_config,
                     "the audit log (--audit-dir): " + foreign[0]
                       + " is not eventd's, and eventd needs that name; move "
                         "it elsewhere, or choose another --audit-dir"};
  folder_ = folder;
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
    write(changes_, audit_line(new_audit_id(), x, now_ms, 0));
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
  auto id = new_audit_id();
  write(refusals_, audit_line(id, x, now_ms, std::exchange(skipped_, 0)));
  return "; see entry " + id + " of the audit log";
}

} // namespace eventd::runtime::access
