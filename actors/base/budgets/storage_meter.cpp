// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/budgets/storage_meter.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/text/quantity.hpp"

namespace eventd::actors {

void storage_meter::set(channel_id channel, const std::string& space,
                        uint64_t bytes) {
  std::lock_guard guard{mutex_};
  auto& sum = used_[space];
  auto before = std::exchange(channels_[channel], bytes);
  sum += bytes - before;
  total_ += bytes - before;
  if (bytes < before)
    if (auto own = limits_.find(space); own != limits_.end())
      own->second.least_bytes = std::min(own->second.least_bytes, sum);
  if (bytes == 0)
    channels_.erase(channel);
  if (sum == 0)
    used_.erase(space);
}

void storage_meter::set_fingerprints(channel_id log, const std::string& space,
                                     uint64_t bytes) {
  std::lock_guard guard{mutex_};
  auto before = std::exchange(channels_[log], bytes);
  total_ += bytes - before;
  if (bytes == 0)
    channels_.erase(log);
  if ((fingerprints_[space] += bytes - before) == 0)
    fingerprints_.erase(space);
}

uint64_t storage_meter::fingerprint_share(const std::string& space,
                                          uint64_t bytes) const {
  std::lock_guard guard{mutex_};
  auto own = limits_.find(space);
  auto all = fingerprints_.find(space);
  if (own == limits_.end() || all == fingerprints_.end())
    return bytes;
  auto most = own->second.most.bytes;
  auto left = most - std::min(most, sum_of(space));
  if (all->second <= left)
    return bytes;
  auto part = static_cast<double>(left) / static_cast<double>(all->second);
  return static_cast<uint64_t>(static_cast<double>(bytes) * part);
}

void storage_meter::limit(const std::string& space,
                          std::optional<storage_limit> most) {
  std::lock_guard guard{mutex_};
  auto old = limits_.extract(space);
  if (most) {
    auto is_same = old && old.mapped().most.bytes == most->bytes;
    limits_[space]
      = {std::move(*most), is_same ? old.mapped().least_bytes : sum_of(space)};
  }
  has_limits_ = !limits_.empty();
}

uint64_t storage_meter::used(std::string_view space) const {
  std::lock_guard guard{mutex_};
  auto found = fingerprints_.find(space);
  return sum_of(space) + (found == fingerprints_.end() ? 0 : found->second);
}

uint64_t storage_meter::sum_of(std::string_view space) const {
  auto found = used_.find(space);
  return found == used_.end() ? 0 : found->second;
}

fill_level storage_meter::level(const std::string& space,
                                uint64_t pending) const {
  std::lock_guard guard{mutex_};
  auto own = limits_.find(space);
  if (own == limits_.end())
    return {};
  const auto& [most, least_bytes] = own->second;
  auto bytes = pending + sum_of(space);
  return {bytes >= most.bytes,
          bytes - std::min(bytes, std::max(most.bytes, least_bytes))};
}

bool storage_meter::is_short(const std::string& space) const {
  std::lock_guard guard{mutex_};
  auto own = limits_.find(space);
  if (own == limits_.end())
    return false;
  auto bytes = sum_of(space);
  return is_room_short(std::max(own->second.most.bytes, bytes) - bytes, bytes);
}

failure storage_meter::refusal(const std::string& space,
                               uint64_t pending) const {
  std::lock_guard guard{mutex_};
  auto own = limits_.find(space); // It may have gone since `level`.
  auto most = own == limits_.end() ? storage_limit{} : own->second.most;
  auto bytes = pending + sum_of(space);
  return failure{ec::no_space,
                 "exceeded quota: " + most.quota + ", used: " + storage_key
                   + '=' + quantity_of(bytes) + ", limited: " + storage_key
                   + '=' + quantity_of(most.bytes)
                   + "; lower the retention of a channel in the namespace "
                   + space + ", delete one, or ask for a higher quota",
                 because{storage_key}};
}

} // namespace eventd::actors
