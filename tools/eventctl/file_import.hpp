// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tools/client/names.hpp"
#include "tools/eventctl/batches.hpp"
#include "tools/eventctl/plain_records.hpp"
#include <optional>

namespace eventd::eventctl {

/// The events of one file for `publish`, all read and checked before the first
/// is sent. Threads: main.
class file_import {
public:
  struct options {
    std::string path;
    bool is_csv = false;
    std::optional<char> delimiter = {};
    event_recipe recipe = {};
  };

  file_import() = default;
  file_import(const file_import&) = delete; // Its events point into it.
  file_import& operator=(const file_import&) = delete;

  /// Blocking: while it reads.
  /// @errors those of `tools::read_text`; `ec::invalid_event`, with the line
  result<void> load(const options& from);

  /// Leaves out the events whose id came from a field, if the channel has them
  /// already, however short its dedup window is. It warns if it cannot find
  /// out. Blocking: it looks the ids up, or for many reads the channel.
  void skip_stored(tools::http_client& server,
                   const std::vector<tools::object_ref>& candidates);

  /// Returns the events to send, once. They point into this object.
  std::vector<file_record> take_new_events();

  size_t count() const { return events_.size(); }

  /// Returns how many records were no events, and have become the data of one.
  size_t plain_count() const { return wrapped_.size(); }

private:
  /// An event whose id came from a field.
  struct named_event {
    std::string source;
    std::string id;
    size_t index = 0; ///< In `events_`.

    auto operator<=>(const named_event&) const = default;
  };

  result<void> add(file_record record, const options& from);
  result<void> check_ids();
  std::vector<std::string> filters_for(uint64_t indexed) const;
  void mark_stored(std::string_view stored);
  result<void> find_stored(tools::http_client& server,
                           const tools::object_ref& log);

  std::string text_;
  std::deque<std::string> wrapped_;
  std::vector<file_record> events_;
  std::vector<size_t> changed_lines_;
  std::vector<named_event> named_; ///< Sorted after `load`.
};

} // namespace eventd::eventctl
