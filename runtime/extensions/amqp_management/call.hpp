// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>

#include "runtime/extensions/amqp_management/rows.hpp"
#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime::management {

/// If it fails before it has begun to answer, its caller sends the error.
using answering = task<result<void>>;

/// One request of a caller who has logged in, and its answer.
/// Threads: the I/O thread.
class call : public backend {
public:
  using report_handler
    = std::function<void(size_t, const result<actors::queue_report>&)>;

  call(http_session& over, std::string user)
    : backend(over.worker(), over.caller(), *over.protocol().amqp,
              std::move(user)),
      session(over) {}

  /// Returns a name from the path, or an empty text.
  std::string part(std::string_view key) const { return bytes_at(path, key); }

  /// Returns a parameter of the query, or an empty text.
  std::string_view option(std::string_view key) const;

  /// Reads the body, and adds the names from the path.
  task<result<json::object>> read(shape wanted);

  /// Returns the virtual hosts in which the caller may list these objects.
  /// @errors `ec::forbidden`, only if the path names one
  result<std::vector<const vhost*>> hosts_for(const actors::resource_kind& kind,
                                              bool sees_all = false) const;

  /// Returns the rows of those hosts.
  task<result<rows>> collect(listed what, bool sees_all = false);

  /// @param receivers how many of them the report lists
  /// @errors `ec::not_found`, `ec::not_ready`
  task<result<actors::queue_report>> report_of(actors::target_ptr queue,
                                               uint64_t receivers);

  /// Asks these queues, and calls `take` with the index and report of each.
  answering inspect(std::span<const row> items, uint64_t receivers,
                    report_handler take);

  /// Returns the row as JSON, with the statistics of its queue.
  json::object show_live(const row& queue,
                         const result<actors::queue_report>& report) const;

  // -- the answer -------------------------------------------------------------

  /// Counts memory that the request holds until it ends.
  answering keep(size_t bytes);

  /// These answer with 204, or with 201 for something new.
  answering confirm(result<bool> is_new, std::string location = {});
  answering confirm(const result<void>& done) {
    return confirm(done ? result<bool>{false} : done.error());
  }

  /// Answers with the fields that `columns` asks for.
  answering send(json::object fields);

  /// Answers with the first row, or with 404.
  answering send_first(const rows& items);

  /// Sorts, filters and pages as the query says.
  answering send_list(rows items);

  /// Appends to an answer with 200. A large one leaves in pieces.
  answering write(std::string_view text);
  answering finish(std::string_view text);

  http_session& session;
  json::object path; ///< The names in it, by the keys of its pattern.
  std::vector<query_parameter> query;
  std::set<std::string_view> columns; ///< From `query`.
  const vhost* host = nullptr;        ///< Set if the path names one.

private:
  using row_handler = std::function<answering(json::object)>;

  json::object with_columns(json::object fields) const;
  answering show_each(std::span<const row> items, row_handler take);
  answering sort(rows& items);
  std::string& begin(unsigned status);

  std::string unsent_;
  size_t kept_bytes_ = 0;
  std::set<uint64_t> silent_nodes_;
  std::optional<int64_t> retries_end_ms_;
};

inline failure no_such_object() {
  return {ec::not_found, "Not Found"};
}

} // namespace eventd::runtime::management
