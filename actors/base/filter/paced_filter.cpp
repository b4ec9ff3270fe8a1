// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/paced_filter.hpp"

#include <algorithm>

#include "actors/base/filter/evaluation.hpp"

namespace eventd::actors {

namespace {

std::string filter_problem_at(log_offset at, const std::string& why) {
  return "offset " + std::to_string(at.value) + ": " + why;
}

} // namespace

size_t filter_job::bytes() const {
  size_t sum = 0;
  for (const auto& batch : batches)
    sum += batch.records().size();
  return sum;
}

size_t filter_job::steps() const {
  // A longer filter can go through an event more often.
  return bytes()
         * std::min(1 + filter.text().size() / 16, cesql::steps_per_byte);
}

filter_findings filter_job::run() const {
  filter_findings made;
  for (const auto& batch : batches) {
    for (size_t i = 0; i < batch.size(); ++i) {
      auto at = batch.first_offset + i;
      if (at < from)
        continue;
      auto [verdict, why] = filter.explain(batch[i], &made.names);
      made.verdicts.emplace_back(at, verdict);
      if (verdict == filter_verdict::error)
        made.problem = filter_problem_at(at, why);
    }
  }
  return made;
}

std::string paced_filter::problem(const event_view& event,
                                  log_offset at) const {
  return found_at(at) ? found_.problem
                      : filter_problem_at(at, filter_.problem_with(event));
}

std::optional<filter_verdict> paced_filter::found_at(log_offset at) const {
  const auto& all = found_.verdicts;
  auto x = std::partition_point(all.begin(), all.end(),
                                [at](const auto& y) { return y.first < at; });
  if (x == all.end() || x->first != at)
    return {};
  return x->second;
}

} // namespace eventd::actors
