// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/topic_rules.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "storage/model/words.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

bool keeps_less(std::string_view name, std::string_view wanted,
                std::string_view present) {
  auto adds = [&](std::string_view policy) {
    return wanted.find(policy) != wanted.npos
           && present.find(policy) == present.npos;
  };
  auto limit = [](std::string_view x) {
    return x.starts_with('-') ? UINT64_MAX : parse_number(x).value_or(0);
  };
  if (name == "cleanup.policy")
    return adds("delete") || adds("compact");
  return (name.starts_with("retention.")
          || name.ends_with(".compaction.lag.ms"))
         && limit(wanted) < limit(present);
}

struct segment_rule {
  const char* retention;
  const char* segment;
  uint64_t least; ///< Smaller segments would use up a broker's open files.
  uint64_t most;  ///< Kafka's default.

  uint64_t segment_for(std::optional<uint64_t> limit) const {
    constexpr uint64_t segments = 7;
    return std::clamp(limit.value_or(UINT64_MAX) / segments, least, most);
  }
};

/// A segment must also hold the largest batch of records.
constexpr std::array segment_rules{
  segment_rule{"retention.ms", "segment.ms", 10'000, 604'800'000},
  segment_rule{"retention.bytes", "segment.bytes", 8U << 20U, 1U << 30U}};

/// Returns none for -1, which means no limit.
std::optional<uint64_t> number_in(const settings& all, const char* name) {
  auto found = all.find(name);
  return found == all.end() ? std::nullopt : parse_number(found->second);
}

/// A topic that is only compacted has no retention.
bool has_retention(const settings& all) {
  auto policy = all.find("cleanup.policy");
  return policy == all.end()
         || policy->second.find("delete") != std::string::npos;
}

} // namespace

void add_segment_limits(settings& wanted, const settings& present,
                        const settings& own) {
  auto next = wanted;
  next.insert(present.begin(), present.end());
  if (!has_retention(next))
    return;
  for (const auto& rule : segment_rules) {
    auto now = number_in(present, rule.segment).value_or(rule.most);
    auto size = rule.segment_for(number_in(next, rule.retention));
    auto is_ours = now == rule.segment_for(number_in(present, rule.retention));
    auto is_too_small
      = rule.segment == std::string_view{"segment.bytes"}
        && size < number_in(next, "max.message.bytes").value_or(0);
    if (!is_too_small && (own.contains(rule.segment) ? is_ours : size < now))
      wanted.emplace(rule.segment, std::to_string(size));
  }
}

std::vector<std::string> segment_warnings(const settings& present) {
  constexpr uint64_t short_segment_ms = 3'600'000;
  constexpr uint64_t segments_max = 10'000;
  std::vector<std::string> warnings;
  if (!has_retention(present))
    return warnings;
  if (auto ms = number_in(present, "segment.ms").value_or(short_segment_ms);
      ms < short_segment_ms
      && number_in(present, "retention.ms").value_or(UINT64_MAX)
           > ms * segments_max)
    warnings.push_back(
      "with this retention, segment.ms=" + std::to_string(ms)
      + " can use up a broker's open files; raise it in Kafka");
  for (const auto& rule : segment_rules) {
    auto limit = number_in(present, rule.retention);
    auto size = number_in(present, rule.segment);
    if (limit && size > std::max(*limit, rule.least))
      warnings.push_back("Kafka removes only whole segments, so "
                         + std::string{rule.segment} + '='
                         + present.at(rule.segment) + " keeps events beyond "
                         + rule.retention + '=' + std::to_string(*limit));
  }
  return warnings;
}

settings keep_retention(settings& wanted, const settings& present,
                        const std::set<std::string>& may_shorten) {
  settings kept;
  for (const auto& [name, value] : present)
    if (auto x = wanted.find(name); x != wanted.end()
                                    && !may_shorten.contains(name)
                                    && keeps_less(name, x->second, value)) {
      kept[name] = value;
      wanted.erase(x);
    }
  return kept;
}

int replicas_needed(const settings& present, replica_count x) {
  auto found = present.find("min.insync.replicas");
  if (found == present.end())
    return 0;
  auto needed = static_cast<int>(parse_number(found->second).value_or(0));
  // Newer brokers ask for no more replicas than there are. We know them by a
  // setting that came with Kafka 3.8.
  return present.contains("compression.gzip.level") ? std::min(needed, x.all)
                                                    : needed;
}

bool is_compacted(const settings& present) {
  auto x = present.find("cleanup.policy");
  return x != present.end() && x->second.find("compact") != std::string::npos;
}

} // namespace eventd::runtime::engine::kafka
