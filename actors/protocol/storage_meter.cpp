// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/storage_meter.hpp"

#include <utility>

#include "actors/text/quantity.hpp"

namespace eventd::actors {

void storage_meter::set(channel_id channel, const std::string& space,
                        uint64_t bytes) {
  std::lock_guard guard{mutex_};
  auto& sum = used_[space];
  sum += bytes - std::exchange(channels_[channel], bytes);
  if (bytes == 0)
    channels_.erase(channel);
  if (sum == 0)
    used_.erase(space);
}

void storage_meter::limit(const std::string& space,
                          std::optional<storage_limit> most) {
  std::lock_guard guard{mutex_};
  if (most)
    limits_[space] = std::move(*most);
  else
    limits_.erase(space);
  has_limits_ = !limits_.empty();
}

uint64_t storage_meter::used(std::string_view space) const {
  std::lock_guard guard{mutex_};
  auto found = used_.find(space);
  return found == used_.end() ? 0 : found->second;
}

result<void> storage_meter::admit(const std::string& space,
                                  uint64_t pending) const {
  if (!has_limits_)
    return {};
  std::lock_guard guard{mutex_};
  auto most = limits_.find(space);
  if (most == limits_.end())
    return {};
  auto stored = used_.find(space);
  auto bytes = pending + (stored == used_.end() ? 0 : stored->second);
  if (bytes < most->second.bytes)
    return {};
  return failure{ec::no_space,
                 "exceeded quota: " + most->second.quota + ", used: "
                   + storage_key + '=' + quantity_of(bytes) + ", limited: "
                   + storage_key + '=' + quantity_of(most->second.bytes)
                   + "; lower the retention of a channel in the namespace "
                   + space + ", delete one, or ask for a higher quota",
                 because{storage_key}};
}

} // namespace eventd::actors
