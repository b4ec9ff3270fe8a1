// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/source/apiserver/api_call.hpp"
#include "actors/source/apiserver/event_portions.hpp"
#include "actors/source/apiserver/position.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Watches the objects of one kind in one namespace, or in all of them. First
/// it asks what the API calls them, then it lists them, then it watches them.
/// If a watch was away for too long, the API has forgotten the changes, and
/// answers 410. Then the objects are listed again, and compared with what the
/// position knows.
class watch_lane : public source_lane {
public:
  /// Of an answer, what is held at once. A longer page is asked for again with
  /// fewer objects. A single object that is larger is an error.
  static constexpr size_t answer_bytes_max = size_t{8} << 20;
  static constexpr size_t page_objects_max = 500;

  watch_lane(std::shared_ptr<const watch_order> order,
             const source_marks& marks, int64_t now_ms);

  /// Removes a mark that belongs to no lane any more, with its next events.
  void drop_mark(const std::string& name) { position_.drop_mark(name); }

  source_step next(int64_t now_ms) override;
  void take(outside_answer answer) override;
  bool is_at_work() const override { return is_at_work_; }

private:
  enum class question : uint8_t { resource, namespaces, page, changes };

  source_step ask_next();
  source_step ask(question what, http_call call);
  void forget_question();

  // All of them read what came.
  void read();
  void read_refusal(int32_t status, const json::object& body);
  void read_resource();
  void read_namespaces();
  void read_page();
  void read_item(const json::object& item);
  void end_list();
  void read_changes();
  void read_change(std::string_view line);

  void begin_list_again();
  /// @param advance makes the position count the change
  void tell(change_type change, const json::object& object,
            const std::function<void()>& advance);
  void tell_gone(const seen_object& x, const std::function<void()>& advance);
  void fail(std::string reason, std::string message);

  bool is_selective() const;
  bool is_wanted(const json::object& object) const;
  seen_object seen(const json::object& object) const;

  std::shared_ptr<const watch_order> order_;
  watch_position position_;
  event_portions portions_;
  std::optional<give_up> failed_;
  int64_t now_ms_ = 0;
  int64_t stored_ms_ = 0; ///< When the position was stored last.

  api_resource resource_;
  /// Is a namespace selected? Of those that were met.
  std::map<std::string, bool, std::less<>> namespaces_;
  bool knows_namespaces_ = false; ///< They are as of a moment ago.

  bool must_list_;
  std::string page_; ///< Where the next page begins; empty: with the first.
  size_t page_objects_ = page_objects_max;
  std::string list_version_;
  int64_t watched_ms_ = 0; ///< When the last watch began.

  bool is_at_work_ = false; ///< The server tells it of changes.
  question asked_ = question::resource;
  bool is_open_ = false; ///< More of the answer may come.
  bool has_news_ = false;
  int32_t status_ = 0;
  std::string text_; ///< What came and is not read yet.
};

} // namespace eventd::actors
