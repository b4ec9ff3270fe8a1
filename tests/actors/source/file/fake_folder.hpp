// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/event_text.hpp"
#include "actors/source/file/file_name.hpp"
#include "actors/source/file/file_spec.hpp"
#include "actors/source/file/log_position.hpp"
#include "actors/source/plan.hpp"

namespace eventd::tests {

/// A folder in memory. It stands in for SOURCE and HOST in tests of a reader.
class fake_folder {
public:
  struct file {
    std::string bytes;
    uint64_t inode = 0;
    int64_t changed_ms = 0;
    int64_t born_ms = 0;
    std::string problem;
    actors::file_writers writers = actors::file_writers::none;
    bool is_refused = false; ///< A listing cannot inspect it.
  };
  /// A file that HOST has open.
  struct held_file {
    file last;
    std::string name;
  };
  using make_reader = std::function<std::unique_ptr<actors::source_reader>(
    std::shared_ptr<const actors::file_spec>, const actors::source_marks&)>;

  explicit fake_folder(make_reader make, actors::file_spec given = {})
    : spec(std::move(given)), make_(std::move(make)) {
    spec.uid = "uid-1";
    spec.source = "/source";
    spec.directory = "/in";
  }

  void write(const std::string& name, const std::string& bytes) {
    auto [at, is_new] = files.try_emplace(name);
    if (is_new) {
      at->second.inode = next_inode++;
      at->second.born_ms = now_ms;
    }
    at->second.bytes = bytes;
    at->second.changed_ms = now_ms;
  }
  void append(const std::string& name, const std::string& bytes) {
    write(name, files[name].bytes + bytes);
  }
  void rename(const std::string& from, const std::string& to) {
    auto x = files.extract(from);
    x.key() = to;
    files.erase(to);
    files.insert(std::move(x));
  }

  /// Starts a new reader from the marks, as after a restart.
  void restart() {
    reader_.reset();
    held.clear();
  }

  /// Lets HOST check the folder while the reader waits for its sink.
  void follow() {
    for (const auto& [name, x] : files) {
      if (actors::matches(spec.pattern, name) || held.contains(x.inode))
        held[x.inode] = {x, name};
    }
  }

  std::string note() const { return reader_->note(); }
  std::string obstacle() const { return reader_->obstacle(); }

  /// Runs the reader until it waits for a change, and returns its events.
  std::vector<actors::source_event> look() {
    if (!reader_)
      reader_ = make_(std::make_shared<const actors::file_spec>(spec), marks);
    std::vector<actors::source_event> all;
    auto has_listed = false;
    for (auto steps = 0; steps < 100'000; ++steps) {
      auto step = reader_->next(now_ms);
      if (auto warned = reader_->take_warnings(); warned.count > 0)
        warnings += warned.newest + '\n';
      if (auto* wait = std::get_if<actors::await_change>(request_of(step))) {
        wait_ms = wait->wait_ms;
        if (std::exchange(has_listed, true) && wait_ms > 0)
          return all;
        reader_->take(list(*wait));
      } else if (auto* read
                 = std::get_if<actors::read_file>(request_of(step))) {
        reader_->take(piece_of(*read));
      } else {
        auto& made = std::get<actors::emit_events>(step);
        CHECK(made.events.size() <= actors::emitted_events_max);
        ++batches;
        if (loses_next_marks && !made.events.empty()) {
          loses_next_marks = false;
          restart();
          return std::move(made.events);
        }
        actors::update(marks, made.marks);
        std::ranges::move(made.events, std::back_inserter(all));
      }
    }
    FAIL("the reader never waits");
    return all;
  }

  /// Lets time pass, and then runs the reader.
  std::vector<actors::source_event> look_after(int64_t ms) {
    now_ms += ms;
    return look();
  }

  /// Returns the data of the events, with a bar after each.
  static std::string text_of(const std::vector<actors::source_event>& events) {
    std::string out;
    for (const auto& x : events)
      out += x.data + '|';
    return out;
  }
  std::string lines() { return text_of(look()); }
  std::string lines_after(int64_t ms) { return text_of(look_after(ms)); }

  actors::file_spec spec;
  std::map<std::string, file> files;
  std::map<uint64_t, held_file> held; ///< By inode.
  actors::source_marks marks;
  std::string warnings;
  int64_t now_ms = 1'767'323'045'678;
  int64_t wait_ms = 0; ///< How long the reader waits for a change.
  uint64_t next_inode = 100;
  int batches = 0;
  /// The next events reach their sink, and then the node dies.
  bool loses_next_marks = false;
  /// Called once between a listing and the next read.
  std::function<void()> before_read;

private:
  static actors::host_request* request_of(actors::source_step& step) {
    static actors::host_request none = actors::http_call{};
    auto* found = std::get_if<actors::host_request>(&step);
    return found ? found : &none;
  }

  actors::folder_listing list(const actors::await_change& wanted) {
    if (!wanted.followed.empty())
      follow();
    for (const auto& x : wanted.finished)
      if (x.is_released && held.contains(x.inode)
          && held[x.inode].last.bytes.size() == x.size)
        held.erase(x.inode);
    actors::folder_listing made;
    auto add = [&](const std::string& name, const file& x) -> auto& {
      made.files.push_back(
        {name, x.inode, x.bytes.size(), x.changed_ms, x.born_ms});
      made.files.back().is_match = held.contains(x.inode);
      made.files.back().writers = x.writers;
      return made.files.back();
    };
    auto departed = held;
    for (const auto& [name, x] : files) {
      if (x.is_refused)
        made.refused[name] = "Stale file handle";
      else
        add(name, x);
      departed.erase(x.inode);
    }
    for (const auto& [inode, x] : departed)
      add(x.name, x.last).place = actors::file_place::deleted;
    std::ranges::stable_sort(made.files, {}, &actors::folder_entry::name);
    made.version = 1;
    return made;
  }

  const file* find(const actors::read_file& wanted) {
    if (held.contains(wanted.inode)) {
      follow();
      return &held[wanted.inode].last;
    }
    auto found = files.find(wanted.path.substr(spec.directory.size() + 1));
    return found == files.end() ? nullptr : &found->second;
  }

  actors::file_piece piece_of(const actors::read_file& wanted) {
    if (auto happen = std::exchange(before_read, {}))
      happen();
    actors::file_piece made;
    const auto* found = find(wanted);
    if (!found) {
      made.problem = "No such file or directory";
      return made;
    }
    const auto& x = *found;
    made.problem = x.problem;
    if (!x.problem.empty())
      return made;
    made.size = x.bytes.size();
    made.bytes
      = x.bytes.substr(std::min(wanted.offset, made.size), wanted.bytes_max);
    made.inode = x.inode;
    made.changed_ms = x.changed_ms;
    made.hole_end = wanted.offset + made.bytes.size();
    if (made.bytes.ends_with('\0'))
      made.hole_end = std::min<uint64_t>(
        x.bytes.find_first_not_of('\0', made.hole_end), made.size);
    for (auto size : wanted.prefixes)
      made.sums.push_back(
        actors::content_sum(std::string_view{x.bytes}.substr(0, size)));
    made.writers = x.writers;
    if (wanted.digest)
      made.sha256 = "digest-of-" + x.bytes.substr(0, 8);
    return made;
  }

  make_reader make_;
  std::unique_ptr<actors::source_reader> reader_;
};

/// Returns an attribute of an event, or an empty text.
inline std::string attribute_of(const actors::source_event& event,
                                std::string_view name) {
  for (const auto& [key, value] : event.attributes)
    if (key == name)
      return value;
  return {};
}

} // namespace eventd::tests
