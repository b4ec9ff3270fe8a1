// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/host/inbox_receipts.hpp"

#include <set>
#include <utility>

namespace eventd::actors {

inbox_receipts::inbox_receipts(bool is_cumulative, std::function<void()> wake)
  : is_cumulative_(is_cumulative), wake_(std::move(wake)) {}

void inbox_receipts::expect(std::span<const inbox_message> messages) {
  std::lock_guard lock{mutex_};
  std::erase_if(written_off_, [](const auto& x) {
    return !x.second.has_arrived.has_value();
  });
  for (const auto& x : messages)
    open_.emplace_hint(open_.end(), x.ticket, entry{x});
}

std::vector<inbox_receipt> inbox_receipts::settled(bool is_blocked) const {
  std::vector<inbox_receipt> made;
  std::set<uint64_t> blocked;
  for (const auto& [ticket, x] : open_) {
    if (!x.has_arrived.has_value()) {
      if (is_cumulative_)
        blocked.insert(x.message.stream);
    } else if (blocked.contains(x.message.stream) == is_blocked) {
      made.push_back({x.message, *x.has_arrived});
    }
  }
  return made;
}

std::vector<inbox_receipt> inbox_receipts::due() {
  std::lock_guard lock{mutex_};
  has_update_ = false;
  return settled(false);
}

void inbox_receipts::confirm(std::span<const inbox_receipt> told) {
  std::lock_guard lock{mutex_};
  for (const auto& x : told)
    open_.erase(x.message.ticket);
}

bool inbox_receipts::recall() {
  std::lock_guard lock{mutex_};
  if (!open_.empty())
    recalled_end_ = open_.rbegin()->first + 1;
  return !open_.empty();
}

bool inbox_receipts::write_off() {
  recall();
  std::lock_guard lock{mutex_};
  auto has_settled = !settled(false).empty() || !settled(true).empty();
  written_off_.merge(open_);
  wake_ = {};
  return has_settled;
}

void inbox_receipts::settle(uint64_t ticket, bool has_arrived) {
  std::lock_guard lock{mutex_};
  for (auto* all : {&open_, &written_off_})
    if (auto found = all->find(ticket); found != all->end())
      found->second.has_arrived = has_arrived;
  if (wake_ && !std::exchange(has_update_, true))
    wake_();
}

bool inbox_receipts::is_recalled(uint64_t ticket) const {
  std::lock_guard lock{mutex_};
  return ticket < recalled_end_;
}

std::vector<inbox_receipt> inbox_receipts::take_unconfirmed(bool is_ending) {
  std::lock_guard lock{mutex_};
  auto made = is_ending ? settled(true) : std::vector<inbox_receipt>{};
  for (const auto& [ticket, x] : written_off_)
    if (x.has_arrived.has_value())
      made.push_back({x.message, *x.has_arrived});
  for (const auto& x : made) {
    open_.erase(x.message.ticket);
    written_off_.erase(x.message.ticket);
  }
  return made;
}

} // namespace eventd::actors
