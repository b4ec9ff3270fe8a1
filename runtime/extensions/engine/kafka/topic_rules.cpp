// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/topic_rules.hpp"

#include <algorithm>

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

} // namespace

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
