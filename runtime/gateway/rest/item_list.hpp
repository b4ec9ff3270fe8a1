// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

/// An answer of the form {"items":[…],…}. A long one is sent in pieces, so a
/// slow client holds only one of them. Threads: the I/O thread.
class item_list {
public:
  explicit item_list(http_session& session) : session_(session) {}

  /// Call it before you ask for at most `count` more items. It sends the
  /// buffered items if there are many, and reserves memory for the next ones.
  task<result<void>> make_room(uint64_t count);

  void add(const boost::json::object& item);

  /// Ends the answer with the fields in `rest`, which must not be empty. An
  /// error cuts the connection if a piece has already been sent.
  task<> end(result<boost::json::object> rest);

private:
  http_session& session_;
  std::string text_ = R"({"items":[)";
  bool has_items_ = false;
  bool lacks_memory_ = false;
};

} // namespace eventd::runtime
