// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/progress.hpp"

#include <array>
#include <cstdio>

namespace eventd::tools {

std::string short_number(double x) {
  static constexpr std::array units{"", " k", " M", " G", " T"};
  size_t unit = 0;
  for (; x >= 1'000 && unit + 1 < units.size(); ++unit)
    x /= 1'000;
  char text[32];
  std::snprintf(text, sizeof text, unit == 0 ? "%.0f" : "%.1f", x);
  return std::string{text} + units[unit];
}

std::string short_duration(int64_t ms) {
  auto s = (ms + 500) / 1'000;
  if (s < 60)
    return std::to_string(s) + " s";
  if (s < 3'600)
    return std::to_string(s / 60) + " min " + std::to_string(s % 60) + " s";
  return std::to_string(s / 3'600) + " h " + std::to_string(s % 3'600 / 60)
         + " min";
}

std::string short_bytes(double x) {
  return short_number(x) + (x < 1'000 ? " B" : "B");
}

std::string progress_bar(double part, bool with_bar) {
  constexpr size_t bar_width = 24;
  std::string line;
  if (with_bar) {
    line.assign(static_cast<size_t>(part * bar_width), '=');
    line += '>';
    line.resize(bar_width, ' ');
    line = '[' + line + "] ";
  }
  return line + std::to_string(static_cast<int>(part * 100)) + "%  ";
}

} // namespace eventd::tools
