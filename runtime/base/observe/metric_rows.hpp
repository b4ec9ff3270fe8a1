// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/observe/metrics_page.hpp"

namespace eventd::runtime {

inline std::string text_label(const std::string& label, std::string_view text) {
  return label + "=\"" + escape_label(text) + '"';
}

/// Names the items that need attention most, and sums up the others.
template <class T>
class metric_rows {
public:
  /// @param rank the items with the highest are named. It should seldom change,
  ///   because an item that moves makes the sum jump
  /// @param rest the labels of the sum
  template <class Rank, class Labels>
  metric_rows(metrics_page& out, const std::vector<T>& all, size_t most,
              Rank rank, Labels labels, std::string rest)
    : out_(out), rest_(std::move(rest)) {
    for (const auto& x : all)
      items_.push_back(&x);
    if (all.size() > most)
      std::ranges::stable_sort(items_, std::greater{},
                               [&](const T* x) { return rank(*x); });
    for (size_t i = 0; i < std::min(all.size(), most); ++i)
      labels_.push_back(labels(*items_[i]));
  }

  /// Writes one family. `get` returns a number, or nothing to skip an item.
  /// Of seconds, the other items get their maximum instead of their sum.
  template <class Get>
  void write(std::string_view name, std::string_view help, Get get) {
    out_.family(name, help);
    uint64_t sum = 0;
    for (size_t i = 0; i < items_.size(); ++i) {
      std::optional<uint64_t> number = std::invoke(get, *items_[i]);
      if (i >= labels_.size() && name.ends_with("_seconds"))
        sum = std::max(sum, number.value_or(0));
      else if (i >= labels_.size())
        sum += std::min(number.value_or(0), UINT64_MAX - sum);
      else if (number)
        out_.sample(labels_[i], *number);
    }
    if (left_out() > 0)
      out_.sample(rest_, sum);
  }

  /// Writes a 1 with one more label for each named item that has a text for it.
  template <class Get>
  void write_label(std::string_view name, std::string_view help,
                   const std::string& label, Get get) {
    out_.family(name, help);
    for (size_t i = 0; i < labels_.size(); ++i)
      if (auto text = get(*items_[i]); !text.empty())
        out_.sample(labels_[i] + ',' + text_label(label, text), "1");
  }

  size_t left_out() const { return items_.size() - labels_.size(); }

private:
  metrics_page& out_;
  std::string rest_;
  std::vector<const T*> items_;
  std::vector<std::string> labels_; ///< Of the first items.
};

} // namespace eventd::runtime
