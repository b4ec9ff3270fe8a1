// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/item_list.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

namespace eventd::runtime {

namespace {

/// The memory for one item: its actor's answer plus its text.
constexpr size_t listed_item_bytes = 4'096;

/// Actors return about this many items at a time, even if more are requested.
constexpr uint64_t listed_at_once = 1'000;

} // namespace

task<result<void>> item_list::make_room(uint64_t count) {
  if (text_.size() > small_answer_bytes_max) {
    if (session_.status() == 0) {
      auto& head = session_.begin(200);
      add_header(head, "Content-Type", "application/json");
      add_header(head, "Cache-Control", "no-store");
      co_await session_.begin_stream();
    }
    auto writing = session_.write(std::exchange(text_, {}));
    if (!co_await std::move(writing))
      co_return failure{ec::unreachable, "the client has stopped reading"};
  }
  auto bytes = std::min(count, listed_at_once) * listed_item_bytes;
  auto ok = co_await session_.reserve_answer(bytes);
  lacks_memory_ = !ok;
  co_return ok;
}

void item_list::add(const boost::json::object& item) {
  if (std::exchange(has_items_, true))
    text_ += ',';
  text_ += boost::json::serialize(item);
}

task<> item_list::end(result<boost::json::object> rest) {
  auto has_begun = session_.status() != 0;
  if (!rest && !has_begun) {
    auto status = lacks_memory_ ? 503U : 0U;
    co_return co_await session_.fail(rest.error(), status);
  }
  if (!rest) {
    session_.worker().warn_rarely("a list was cut off", rest.error().detail);
    co_return session_.cut_answer();
  }
  text_.append("],").append(boost::json::serialize(*rest), 1);
  if (!has_begun) {
    auto sending
      = session_.answer_uncached("application/json", std::exchange(text_, {}));
    co_return co_await std::move(sending);
  }
  auto writing = session_.write(std::exchange(text_, {}));
  if (co_await std::move(writing))
    co_await session_.end_stream();
}

} // namespace eventd::runtime
