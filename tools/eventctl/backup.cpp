// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <random>

#include <unistd.h>

#include "runtime/base/config/directories.hpp"
#include "runtime/base/text/json_check.hpp"
#include "runtime/cluster/backup/backup_file.hpp"
#include "runtime/cluster/backup/open_file.hpp"
#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/progress.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

/// The file is synced after so many bytes. One sync of gigabytes at the end
/// would make publishers wait, if the node uses the same disk.
constexpr uint64_t unsynced_bytes_max = uint64_t{8} << 20;

struct backup_options {
  std::string file;
  bool without_majority = false;
  bool only_confirms = false;
  bool never_confirms = false;
  bool only_verifies = false;
};

/// Writes the answer of the server into a file, and checks it on the way.
class backup_download {
public:
  explicit backup_download(runtime::synced_file& out) : out_(out) {}

  result<void> run(tools::http_client& server) {
    runtime::backup_reader reader{
      [this](runtime::backup_frame kind, std::string_view payload) {
        return take(kind, payload);
      }};
    std::string buffer(runtime::backup_frame_bytes_max, '\0');
    for (uint64_t synced = 0;;) {
      auto n = server.read(buffer);
      if (tools::interrupted())
        return failure{ec::io_error, "interrupted; no backup was written"};
      if (!n)
        return failure{n.error().code,
                       "the backup was cut off; the node's log may say why: "
                         + n.error().detail};
      std::string_view bytes{buffer.data(), *n};
      auto ok = *n == 0 ? reader.finish() : reader.feed(bytes);
      if (!ok && ok.error() != ec::no_space)
        return failure{ok.error().code,
                       "what the server has sent " + ok.error().detail};
      if (!ok)
        return ok;
      if (*n == 0)
        return out_.sync();
      auto done = out_.write(bytes);
      bytes_ += *n;
      if (done && bytes_ - synced >= unsynced_bytes_max) {
        synced = bytes_;
        done = out_.sync();
      }
      if (!done)
        return done;
      show_progress();
    }
  }

  /// Empty unless a file of the node is damaged.
  const std::string& damage() const { return damage_; }

  void clear_progress() const {
    if (is_terminal_)
      std::cerr << "\r\033[K";
  }

  void summarize(std::ostream& to, const std::string& file) const {
    to << "wrote " << file << ": "
       << tools::short_bytes(static_cast<double>(bytes_)) << " from node "
       << about_.at("node") << " in " << tools::short_duration(elapsed_ms())
       << '\n';
    if (about_.at("withoutMajority") == true)
      to << "It may lack the last events that the lost nodes have "
            "acknowledged.\n";
    const auto& lacks = about_.at("lacks").as_array();
    if (!lacks.empty())
      to << "It does not have the events of these channels:\n";
    for (const auto& x : lacks)
      to << "  " << tools::printable(x.at("channel").as_string()) << " (in "
         << tools::printable(x.at("in").as_string()) << ")\n";
    if (auto all = about_.at("lacksTotal").to_number<uint64_t>();
        all > lacks.size())
      to << "  and " << all - lacks.size() << " more\n";
  }

private:
  result<void> take(runtime::backup_frame kind, std::string_view payload) {
    if (kind == runtime::backup_frame::end)
      damage_ = tools::printable(payload);
    if (kind != runtime::backup_frame::about)
      return {};
    auto about = runtime::parse_json(payload);
    if (!about || !about->is_object() || !about->get_object().contains("bytes"))
      return failure{ec::corrupt_record, "has no description"};
    about_ = about->get_object();
    total_ = about_.at("bytes").to_number<uint64_t>();
    // A node that has the same disk would end if we filled it.
    std::error_code unknown;
    auto disk = std::filesystem::space(out_.path(), unknown);
    if (unknown || disk.capacity == 0 || disk.available >= total_)
      return {};
    return failure{
      ec::no_space,
      "the backup needs " + tools::short_bytes(static_cast<double>(total_))
        + ", and its disk has only "
        + tools::short_bytes(static_cast<double>(disk.available)) + " free"};
  }

  int64_t elapsed_ms() const {
    return (std::chrono::steady_clock::now() - start_)
           / std::chrono::milliseconds{1};
  }

  void show_progress() {
    auto now_ms = elapsed_ms();
    if (!is_terminal_ || total_ == 0 || now_ms < next_line_ms_)
      return;
    next_line_ms_ = now_ms + 100;
    auto done = static_cast<double>(std::min(bytes_, total_));
    auto total = static_cast<double>(total_);
    auto per_ms = done / static_cast<double>(now_ms + 1);
    std::cerr << '\r' + tools::progress_bar(done / total, true)
                   + tools::short_bytes(done) + " of "
                   + tools::short_bytes(total) + "  "
                   + tools::short_bytes(per_ms * 1'000) + "/s  ETA "
                   + tools::short_duration(
                     static_cast<int64_t>((total - done) / per_ms))
                   + "\033[K";
  }

  runtime::synced_file& out_;
  boost::json::object about_;
  std::string damage_;
  uint64_t bytes_ = 0;
  uint64_t total_ = 0;
  bool is_terminal_ = isatty(STDERR_FILENO) != 0;
  int64_t next_line_ms_ = 0;
  std::chrono::steady_clock::time_point start_
    = std::chrono::steady_clock::now();
};

result<void> ask_for_backup(tools::http_client& server,
                            const backup_options& x) {
  tools::http_request request{"POST", "/v1/backup", {}, {}};
  if (x.without_majority)
    request.target += "?withoutMajority=true";
  request.is_repeatable = true;
  auto answer = EVENTD_TRY(server.open(request));
  if (answer.ok())
    return {};
  std::string body(size_t{16} << 10, '\0');
  size_t size = 0;
  while (size < body.size()) {
    auto n = server.read(std::span{body}.subspan(size));
    if (!n || *n == 0)
      break;
    size += *n;
  }
  return tools::failure_of(answer.status, body.substr(0, size));
}

/// An older file of the same name stays unless the new one is whole.
result<void> back_up_to_file(tools::http_client& server,
                             const backup_options& x) {
  namespace fs = std::filesystem;
  std::error_code why;
  if (auto kind = fs::symlink_status(x.file, why);
      fs::exists(kind) && !fs::is_regular_file(kind))
    return failure{ec::invalid_config,
                   x.file + " is not a regular file; for a pipe, use -"};
  tools::catch_interrupts();
  runtime::synced_file out;
  auto draft = x.file + ".partial-" + std::to_string(std::random_device{}());
  EVENTD_TRY(out.open(draft, O_WRONLY | O_CREAT | O_EXCL));
  backup_download download{out};
  auto done = ask_for_backup(server, x);
  if (done)
    done = download.run(server);
  download.clear_progress();
  auto file = download.damage().empty() ? x.file : x.file + ".damaged";
  if (done) {
    fs::rename(draft, file, why);
    if (!why)
      why = runtime::sync_directory(fs::absolute(x.file).parent_path());
    if (why)
      done = failure{ec::io_error, file + ": " + why.message()};
  }
  if (!done) {
    fs::remove(draft, why);
    return done;
  }
  if (!download.damage().empty())
    return failure{ec::corrupt_store,
                   "the node has a damaged file: " + download.damage()
                     + "; its backup has the same damage, and is in " + file};
  download.summarize(std::cout, file);
  return {};
}

result<void> back_up_to_output(tools::http_client& server,
                               const backup_options& x) {
  if (isatty(STDOUT_FILENO) != 0)
    return failure{ec::invalid_config,
                   "standard output is a terminal; send the backup into a "
                   "pipe, and in a container leave out -t"};
  make_stdout_private();
  runtime::synced_file out;
  backup_download download{out};
  auto done = out.share(STDOUT_FILENO, "standard output");
  if (done)
    done = ask_for_backup(server, x);
  if (done)
    done = download.run(server);
  download.clear_progress();
  if (!done)
    return done;
  if (!download.damage().empty())
    return failure{ec::corrupt_store,
                   "the node has a damaged file: " + download.damage()
                     + "; its backup has the same damage"};
  download.summarize(std::cerr, "to standard output");
  return {};
}

/// Only the client can know that a backup has arrived where it belongs.
result<void> confirm_backup(tools::http_client& server) {
  tools::http_request request{"POST", "/v1/backup/confirm", {}, {}};
  request.is_repeatable = true;
  auto answer = server.call(request);
  if (!answer && answer.error() == ec::not_found)
    return failure{ec::not_found, "--confirm needs eventd 0.12.0 or newer"};
  return answer ? result<void>{} : answer.error();
}

/// Reads a whole backup, and returns its description.
result<boost::json::object> read_to_end(const runtime::synced_file& in) {
  boost::json::object about;
  auto take = [&about](runtime::backup_frame kind,
                       std::string_view payload) -> result<void> {
    if (kind == runtime::backup_frame::about)
      if (auto text = runtime::parse_json(payload); text && text->is_object())
        about = text->get_object();
    if (kind != runtime::backup_frame::end || payload.empty())
      return {};
    return failure{ec::corrupt_store,
                   "is complete, but its node had a damaged file: "
                     + tools::printable(payload)};
  };
  runtime::backup_reader reader{take};
  std::string buffer(runtime::backup_frame_bytes_max, '\0');
  for (;;) {
    if (!in.await(POLLIN))
      continue;
    auto n = EVENTD_TRY(in.read(buffer));
    auto ok = n == 0 ? reader.finish() : reader.feed({buffer.data(), n});
    if (!ok)
      return failure{ok.error().code, in.path() + ' ' + ok.error().detail};
    if (n == 0)
      return about;
  }
}

result<void> verify_backup(const backup_options& x) {
  if (x.only_confirms || x.never_confirms || x.without_majority)
    return failure{ec::invalid_config, "--verify takes only a FILE"};
  runtime::synced_file in;
  auto ok = x.file == "-" ? in.share(STDIN_FILENO, "standard input")
                          : in.open(x.file, O_RDONLY);
  if (ok && isatty(in.descriptor()) != 0)
    ok = failure{ec::invalid_config,
                 in.path() + " is a terminal; in a container, leave out -t"};
  auto about = EVENTD_TRY(ok ? read_to_end(in) : ok.error());
  std::cout << in.path() << " is a complete backup of node " << about["node"]
            << ", taken at " << tools::printable(text_at(about, {"takenAt"}))
            << '\n';
  return {};
}

result<void> take_backup(const globals& shared, const backup_options& x) {
  if (x.only_confirms && (!x.file.empty() || x.never_confirms))
    return failure{ec::invalid_config,
                   "--confirm takes no backup, so use it alone"};
  if (!x.only_confirms && x.file.empty())
    return failure{ec::invalid_config, "FILE is required"};
  if (x.only_verifies)
    return verify_backup(x);
  auto server = EVENTD_TRY(client_of(shared));
  if (x.only_confirms)
    return confirm_backup(server);
  auto done
    = x.file == "-" ? back_up_to_output(server, x) : back_up_to_file(server, x);
  if (!done || x.never_confirms)
    return done;
  // Servers before 0.9.0 lack the route.
  if (auto told = confirm_backup(server);
      !told && told.error() != ec::not_found)
    std::cerr << "The backup is good, but the node's metrics may not show it: "
              << tools::printable(told.error().detail) << '\n';
  return {};
}

} // namespace

void add_backup(tools::command app, const globals& shared) {
  auto x = std::make_shared<backup_options>();
  auto command = app.add_subcommand(
    "backup",
    "Back up the events, objects, cursors and keys of a running node");
  command.footer("Examples:\n  eventctl backup monday.backup\n"
                 "  eventctl backup --verify monday.backup");
  command.add_option("FILE", &x->file,
                     "Backup file, for eventd --restore; - is standard output");
  command.add_flag("--no-confirm", x->never_confirms,
                   "Do not record the backup as successful yet, because it "
                   "still has to be uploaded");
  command.add_flag(
    "--confirm", x->only_confirms,
    "Only tell the node that a backup is safely stored, for its metrics");
  command.add_flag("--verify", x->only_verifies,
                   "Only check that FILE is a complete backup; - is standard "
                   "input. This needs no node");
  command.add_flag(
    "--without-majority", x->without_majority,
    "Back up this node's data without a quorum, if the other nodes are lost");
  command.runs([&shared, x] {
    auto done = take_backup(shared, *x);
    return done ? tools::exit_code::ok : tools::report(done.error());
  });
}

} // namespace eventd::eventctl
