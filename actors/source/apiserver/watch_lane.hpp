// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "actors/source/apiserver/api_call.hpp"
#include "actors/source/apiserver/change_tracker.hpp"
#include "actors/source/json_items.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Watches the objects of one kind in one namespace, or in all of them. First
/// it asks what the API calls them, then it lists them, then it watches them.
///
/// It lists them again if the API has forgotten its version (410), or has not
/// reached it because it was restored from a backup. A watch from such a future
/// version just stays silent, so the lane checks the version before it resumes.
class watch_lane : public source_lane {
public:
  /// Of an answer, what is held at once. A longer page is asked for again with
  /// fewer objects. A single object that is larger cannot be read.
  static constexpr size_t answer_bytes_max = size_t{8} << 20;
  static constexpr size_t page_objects_max = 500;

  watch_lane(std::shared_ptr<const watch_order> order,
             const source_marks& marks, int64_t now_ms);
  watch_lane(const watch_lane&) = delete;
  watch_lane& operator=(const watch_lane&) = delete;

  /// Removes a mark that belongs to no lane any more, with its next events.
  void drop_mark(const std::string& name) { tracker_.drop_mark(name); }

  source_step next(int64_t now_ms) override;
  void take(outside_answer answer) override;
  bool recover(const failure& why, int64_t now_ms) override;
  bool is_at_work() const override { return is_at_work_; }

private:
  enum class question : uint8_t {
    resource,
    namespaces,
    page,
    version,
    changes,
  };

  source_step ask_next(int64_t now_ms);
  source_step ask(question what, http_call call);
  void close();

  // All of them read what came.
  void read();
  void read_refusal(const http_reply& reply);
  void read_resource();
  void read_list();
  void read_page(const json::object& list);
  void read_changes();
  void read_change();
  void read_lookup(const http_reply& reply);

  void begin_list_again();
  void fail(std::string reason, const std::string& message);

  std::shared_ptr<const watch_order> order_;
  change_tracker tracker_;
  std::optional<give_up> failed_;

  bool knows_namespaces_ = false; ///< They are as of a moment ago.
  bool knows_version_ = false;    ///< The API had the version a moment ago.
  bool must_list_;
  std::string page_; ///< Where the next page begins; empty: with the first.
  size_t page_objects_ = page_objects_max;
  int64_t watched_ms_ = 0; ///< When the last watch began.
  /// How many watches in a row were cut in the middle of the same change.
  uint32_t stalls_ = 0;

  bool is_at_work_ = false; ///< The server tells it of changes.
  question asked_ = question::resource;
  bool is_open_ = false; ///< More of the answer may come.
  bool has_news_ = false;
  http_reply reply_; ///< Its body is what came and is not read yet.
  json_items items_; ///< The list, or the line of a watch, so far.
  /// The answer about an object in doubt. The watch stays open meanwhile.
  std::optional<http_reply> lookup_;
};

} // namespace eventd::actors
