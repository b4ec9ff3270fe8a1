// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <random>

#include "tests/fixtures/test_events.hpp"

namespace eventd::tests {

/// Returns an event of the type "order.paid", with these additional attributes.
inline event_batch order_event(const std::vector<attribute_view>& more,
                               std::string_view data = "") {
  std::string records;
  event_writer out{records, spec_version::v1_0, data_kind::binary,
                   3 + more.size()};
  out.attribute({"id", "7", {}, {}});
  out.attribute({"source", "/shop", {}, {}});
  out.attribute({"type", "order.paid", {}, {}});
  for (const auto& x : more)
    out.attribute(x);
  out.data(data);
  return open_events(std::move(records), 1);
}

/// Picks random texts, the same ones in every run.
struct text_generator {
  std::mt19937 next{18};

  std::string one_of(std::initializer_list<const char*> xs) {
    return xs.begin()[next() % xs.size()];
  }
};

inline std::string repeat_text(std::string_view x, size_t n) {
  std::string out;
  for (; n > 0; --n)
    out += x;
  return out;
}

} // namespace eventd::tests
