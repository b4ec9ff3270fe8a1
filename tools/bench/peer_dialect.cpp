// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_dialect.hpp"

#include "storage/model/try.hpp"

namespace eventd::bench {

result<peer_news> peer_dialect::take(std::string_view bytes) {
  buffer_.erase(0, taken_);
  buffer_.append(bytes);
  peer_news news;
  std::string_view rest = buffer_;
  for (auto before = rest.size() + 1; rest.size() < before;) {
    before = rest.size();
    EVENTD_TRY(take_one(rest, news));
  }
  taken_ = buffer_.size() - rest.size();
  return news;
}

} // namespace eventd::bench
