// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/client/event_text.hpp"
#include "tools/client/names.hpp"
#include "tools/eventctl/csv.hpp"
#include "tools/eventctl/id_table.hpp"
#include "tools/eventctl/plain_records.hpp"

namespace eventd::eventctl {

/// The events of one file for `publish`. It reads the file once to check it,
/// and again to send it, and holds only one event at a time. Threads: main.
/// Blocking: while it reads.
class file_import {
public:
  struct options {
    std::string path;
    std::string encoding = {};
    std::optional<csv_options> csv = {}; ///< None: it has JSON.
    event_recipe recipe = {};
  };

  explicit file_import(options from) : from_(std::move(from)) {}

  /// Checks each event, and that no two different ones have the same id.
  /// @errors those of `text_input::open`; `ec::invalid_event`, with the line
  result<void> check();

  /// Leaves out the events that the channel has already, however short its
  /// dedup window is. It warns if it cannot find out. Blocking: it looks the
  /// ids up, or for many reads the channel.
  void skip_stored(tools::http_client& server,
                   const std::vector<tools::object_ref>& candidates);

  /// Visits the events to send, once.
  result<void> each_new_event(const record_visitor& visit);

  uint64_t count() const { return count_; }

  /// Returns how many records were no events, and have become the data of one.
  uint64_t plain_count() const { return plain_count_; }

  /// Returns how many events it has left out as duplicates so far.
  uint64_t skipped() const { return skipped_; }

private:
  struct file_event {
    std::string json;
    tools::server_marks marks;
    uint64_t index = 0; ///< From 1.
    size_t line = 0;
    bool is_plain = false;
    bool is_named = false; ///< Its id is not random.
  };
  using event_visitor = std::function<result<void>(file_event&)>;

  result<void> read_event(const file_record& record, file_event& event) const;
  result<void> each_event(const event_visitor& visit);
  result<void> check_event(const file_event& event);
  result<void> mark_stored(std::string_view line);
  result<void> find_stored(tools::http_client& server,
                           const tools::object_ref& log);
  result<bool> is_new(const file_event& event, bool& is_repeated);

  options from_;
  std::optional<text_input> input_;
  csv_format format_;
  id_table ids_;
  uint64_t count_ = 0;
  uint64_t plain_count_ = 0;
  uint64_t named_count_ = 0;
  uint64_t skipped_ = 0;
  uint64_t changed_count_ = 0;
  uint64_t first_changed_line_ = UINT64_MAX;
  std::string only_source_;  ///< Of all named events; empty if they differ.
  bool fits_lookups_ = true; ///< No id or source is too odd for a filter.
};

} // namespace eventd::eventctl
