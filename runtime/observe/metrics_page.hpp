// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/observe/metrics.hpp"

namespace eventd::runtime {

/// The name under which all that is beyond a limit is summed.
inline constexpr std::string_view other_label = "other";

/// Writes families one after the other.
class metrics_page {
public:
  void family(std::string_view name, std::string_view type,
              std::string_view help) {
    out_.append("# HELP ").append(name).append(" ").append(help);
    out_.append("\n# TYPE ").append(name).append(" ").append(type);
    out_ += '\n';
  }

  void sample(std::string_view name, std::string_view labels,
              const std::string& value) {
    out_ += name;
    if (!labels.empty())
      out_.append("{").append(labels).append("}");
    out_.append(" ").append(value) += '\n';
  }

  void one(std::string_view name, std::string_view type, std::string_view help,
           uint64_t value) {
    family(name, type, help);
    sample(name, {}, std::to_string(value));
  }

  void durations(const std::string& name, std::string_view help,
                 const actors::histogram& x) {
    family(name, "histogram", help);
    uint64_t below = 0;
    for (size_t i = 0; i < actors::histogram::bounds_us.size(); ++i) {
      below += x.bucket(i);
      sample(name + "_bucket",
             "le=\"" + seconds(actors::histogram::bounds_us[i]) + '"',
             std::to_string(below));
    }
    below += x.bucket(actors::histogram::bounds_us.size());
    sample(name + "_bucket", "le=\"+Inf\"", std::to_string(below));
    sample(name + "_sum", {}, seconds(x.sum_us()));
    sample(name + "_count", {}, std::to_string(below));
  }

  std::string take() { return std::move(out_); }

private:
  /// Microseconds as seconds without a binary fraction's tail: 2500 is
  /// "0.0025".
  static std::string seconds(uint64_t us) {
    auto text = std::to_string(us / 1'000'000);
    auto fraction = std::to_string(1'000'000 + us % 1'000'000).substr(1);
    while (!fraction.empty() && fraction.back() == '0')
      fraction.pop_back();
    return fraction.empty() ? text : text + '.' + fraction;
  }

  std::string out_;
};

/// Writes the metrics of channels, subscriptions, sources, kinds and quotas.
void write_object_metrics(metrics_page& out, const metrics_input& x);

} // namespace eventd::runtime
