// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a node tells the others that they should not make it a leader: it stops,
// its disk is slow, or its connection has stalled.

#include <chrono>
#include <string>

#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/cluster.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::runtime {

/// Older nodes take it for the answer to call 0, which nobody has made.
std::shared_ptr<const std::string> cluster::notice(actors::peer_message kind,
                                                   uint64_t value) {
  std::string made{static_cast<char>(kind), 0};
  storage::put_varint(made, value);
  return std::make_shared<const std::string>(made);
}

/// Returns false if the message is no notice.
bool cluster::take_notice(uint64_t node, const hello& theirs,
                          actors::peer_message kind, std::string_view body) {
  using enum actors::peer_message;
  auto value = [body] { return storage::byte_reader{body.substr(1)}.varint(); };
  if (kind == leaving) {
    std::lock_guard guard{mutex_};
    leaving_[node] = theirs.boot_id;
  } else if (kind == disk && body.size() > 1) {
    note_disk(node, static_cast<uint32_t>(value()));
  } else if (kind == stall && body.size() > 1) {
    if (value() == settings_.node_id)
      note_stall(node);
    test_links();
  } else {
    return kind == padding;
  }
  return true;
}

void cluster::broadcast(const std::shared_ptr<const std::string>& message) {
  for (uint64_t node = 1; node <= node_id_max; ++node)
    if (connected(node))
      send_control(node, message);
}

void cluster::leave() {
  {
    std::lock_guard guard{mutex_};
    leaves_ = true;
  }
  broadcast(notice(actors::peer_message::leaving));
}

bool cluster::is_leaving(uint64_t node) const {
  std::lock_guard guard{mutex_};
  return has_left(node);
}

/// @pre `mutex_` is held
bool cluster::has_left(uint64_t node) const {
  if (node == settings_.node_id)
    return leaves_;
  auto said = leaving_.find(node);
  auto seen = seen_.find(node);
  // Since then it may have been started again.
  return said != leaving_.end() && seen != seen_.end()
         && said->second == seen->second.boot_id;
}

void cluster::announce_disk(int64_t delay_ms) {
  if (actors::disk_health::state_of(delay_ms, settings_.election_ms)
      == actors::disk_state::ok)
    return;
  note_disk(settings_.node_id, delay_ms);
  broadcast(
    notice(actors::peer_message::disk, static_cast<uint64_t>(delay_ms)));
}

void cluster::note_disk(uint64_t node, int64_t delay_ms) {
  std::lock_guard guard{mutex_};
  disks_[node].note(delay_ms, steady_us() / 1'000);
}

int64_t cluster::disk_delay_ms(uint64_t node) const {
  std::lock_guard guard{mutex_};
  auto found = disks_.find(node);
  return found == disks_.end() ? 0
                               : found->second.delay_ms(steady_us() / 1'000);
}

/// The stalled node is told too, because its own connection may still work.
void cluster::announce_stall(uint64_t node) {
  note_stall(node);
  std::unique_lock held{mutex_};
  std::vector<uint64_t> listeners;
  for (const auto& [other, theirs] : seen_)
    if (theirs.version_max >= actors::feature::link_tests)
      listeners.push_back(other);
  held.unlock();
  for (auto other : listeners)
    transport_->send_control(other, notice(actors::peer_message::stall, node));
  test_links();
}

void cluster::note_stall(uint64_t node) {
  // Longer than the transport needs for its next attempt.
  std::chrono::milliseconds memory{8'000 + stall_pause_ms()};
  std::lock_guard guard{mutex_};
  stalls_[node] = std::chrono::steady_clock::now() + memory;
}

/// An idle link hides a wrong MTU. Once all links are tested, the nodes can
/// tell which end of a stalled one is at fault.
void cluster::test_links() {
  std::string padding(limits::link_padding_bytes, '\0');
  padding[0] = static_cast<char>(actors::peer_message::padding);
  auto message = std::make_shared<const std::string>(std::move(padding));
  for (uint64_t node = 1; node <= node_id_max; ++node)
    if (version(node) >= actors::feature::link_tests)
      send(node, message);
}

} // namespace eventd::runtime
