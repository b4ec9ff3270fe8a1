// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/observe/metrics.hpp"

namespace eventd::runtime {

/// The name under which all that is beyond a limit is summed.
inline constexpr std::string_view other_label = "other";

/// Writes families one after the other.
class metrics_page {
public:
  /// Begins a counter if the name ends with "_total", and otherwise a gauge.
  void family(std::string_view name, std::string_view help) {
    begin(name, name.ends_with("_total") ? "counter" : "gauge", help);
  }

  /// Adds a sample to the family that was begun last.
  void sample(std::string_view labels, const std::string& value,
              std::string_view suffix = {}) {
    out_.append(name_).append(suffix);
    if (!labels.empty())
      out_.append("{").append(labels).append("}");
    out_.append(" ").append(value) += '\n';
  }

  void sample(std::string_view labels, uint64_t value) {
    sample(labels, std::to_string(value));
  }

  void one(std::string_view name, std::string_view help, uint64_t value) {
    family(name, help);
    sample({}, value);
  }

  void durations(std::string_view name, std::string_view help,
                 const actors::histogram& x) {
    begin(name, "histogram", help);
    uint64_t below = 0;
    for (size_t i = 0; i < actors::histogram::bounds_us.size(); ++i) {
      below += x.bucket(i);
      sample("le=\"" + seconds(actors::histogram::bounds_us[i]) + '"',
             std::to_string(below), "_bucket");
    }
    below += x.bucket(actors::histogram::bounds_us.size());
    sample("le=\"+Inf\"", std::to_string(below), "_bucket");
    sample({}, seconds(x.sum_us()), "_sum");
    sample({}, std::to_string(below), "_count");
  }

  std::string take() { return std::move(out_); }

private:
  void begin(std::string_view name, std::string_view type,
             std::string_view help) {
    name_ = name;
    out_.append("# HELP ").append(name).append(" ").append(help);
    out_.append("\n# TYPE ").append(name).append(" ").append(type) += '\n';
  }

  /// Microseconds as seconds without a binary fraction's tail: 2500 is
  /// "0.0025".
  static std::string seconds(uint64_t us) {
    auto text = std::to_string(us / 1'000'000);
    auto fraction = std::to_string(1'000'000 + us % 1'000'000).substr(1);
    fraction.erase(fraction.find_last_not_of('0') + 1);
    return fraction.empty() ? text : text + '.' + fraction;
  }

  std::string out_;
  std::string name_; ///< Of the last family.
};

/// Writes the metrics of channels, subscriptions, sources, kinds and quotas.
void write_object_metrics(metrics_page& out, const metrics_input& x);

} // namespace eventd::runtime
