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
/// version just stays silent, so the reader checks the version before it
/// resumes.
class watch_reader : public source_reader {
public:
  /// The most bytes of an answer that the reader holds at once. If a page is
  /// longer, it asks again for fewer objects. It cannot read a single object
  /// that is larger.
  static constexpr size_t answer_bytes_max = size_t{8} << 20;
  static constexpr size_t page_objects_max = 500;

  watch_reader(std::shared_ptr<const watch_order> order,
               const source_marks& marks, int64_t now_ms);
  watch_reader(const watch_reader&) = delete;
  watch_reader& operator=(const watch_reader&) = delete;

  /// Removes a mark that no reader owns. The next events carry the removal.
  void drop_mark(const std::string& name) { tracker_.drop_mark(name); }

  source_step next(int64_t now_ms) override;
  void take(host_answer answer) override;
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
  source_step ask(question asked, http_call call);
  void close();

  // These read the answers.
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

  bool knows_namespaces_ = false; ///< The reader has just listed them.
  bool knows_version_ = false;    ///< The reader has just checked the version.
  bool must_list_;
  std::string page_; ///< The token for the next page. Empty for the first.
  size_t page_objects_ = page_objects_max;
  int64_t watched_ms_ = 0; ///< When the last watch began.
  /// How many watches in a row were cut in the middle of the same change.
  uint32_t stalls_ = 0;

  bool is_at_work_ = false; ///< The server has accepted a watch.
  question asked_ = question::resource;
  bool is_open_ = false; ///< More of the answer may come.
  bool has_update_ = false;
  http_reply reply_; ///< Its body has the bytes that are not read yet.
  json_items items_; ///< The list, or the line of a watch, so far.
  /// The answer about an object in doubt. The watch stays open meanwhile.
  std::optional<http_reply> lookup_;
};

} // namespace eventd::actors
