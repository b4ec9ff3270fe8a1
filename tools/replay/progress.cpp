// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/progress.hpp"

#include <algorithm>

namespace eventd::replay {

std::string progress_line(const progress_state& x, bool with_bar) {
  auto seconds = std::max<double>(static_cast<double>(x.elapsed_ms), 1) / 1'000;
  auto rate = static_cast<double>(x.events) / seconds;
  std::string line;
  auto handled = x.events + x.failures;
  if (x.total && *x.total > 0) {
    auto part = std::min(1.0, static_cast<double>(handled)
                                / static_cast<double>(*x.total));
    line = tools::progress_bar(part, with_bar);
  }
  line += std::to_string(handled);
  if (x.total)
    line += "/" + std::to_string(*x.total);
  line += " events  " + short_number(rate) + "/s  "
          + short_number(static_cast<double>(x.bytes) / seconds) + "B/s";
  if (auto failed = x.failures + x.unanswered; failed > 0)
    line += "  " + std::to_string(failed) + " failed";
  if (x.total && *x.total > handled && rate > 0)
    line += "  ETA "
            + short_duration(static_cast<int64_t>(
              1'000 * static_cast<double>(*x.total - handled) / rate));
  return line;
}

} // namespace eventd::replay
