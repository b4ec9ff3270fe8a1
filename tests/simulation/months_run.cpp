// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/months_run.hpp"

#include <filesystem>
#include <iostream>

#include "storage/raft/server_id.hpp"
#include "tests/fixtures/index_damage.hpp"
#include "tests/simulation/seeds.hpp"

namespace eventd::tests {

months_run::months_run(uint64_t seed)
  : cluster(seed, true, seed % 4 == 0 ? 1 : full_nodes) {
  if (wanted_seed())
    cluster.trace = [](const std::string& line) { std::cout << line << '\n'; };
  cluster.serve = [this](size_t node, const auto& what, const auto& answer) {
    subscriber.serve(node, what, answer);
  };
  for (size_t node = 0; node < cluster.size(); ++node)
    index_folders_.push_back(cluster.node(node).index_folder());
  auto days = [this](int64_t least, int64_t most) {
    return cluster.roll_ms(least, most) * one_day_ms;
  };
  auto brief_ms = any_of({10 * one_minute_ms, one_hour_ms, one_day_ms});
  user.channels = {
    {"usual", {}},
    {"brief", {.age_ms = brief_ms, .window_ms = days(2, 30)}},
    {"lasting", {.age_ms = days(10, 30), .window_ms = days(1, 9)}},
    {"counted", {days(5, 30), days(1, 14), 5 + cluster.roll(40)}},
    {"followed", {}},
  };
  user.channels.back().has_subscriber = true;
  subscriber.channel = &user.channels.back();
  // With few recent events, a window depends on its filter and on the index.
  if (one_in(2))
    cluster.recent_events = 24;
}

void months_run::live() {
  using episode = std::pair<const char*, void (months_run::*)()>;
  std::vector<episode> episodes{
    {"quiet weeks", &months_run::quiet_weeks},
    {"nightly restarts", &months_run::nightly_restarts},
    {"frequent restarts", &months_run::frequent_restarts},
    {"long downtime", &months_run::long_downtime},
    {"a crash in a publish", &months_run::crash_in_publish},
    {"an absent node", &months_run::absent_node},
    {"a lost index", &months_run::lost_index},
    {"a stale index", &months_run::stale_index},
    {"a wrong clock", &months_run::wrong_clock},
    {"a lagging log time", &months_run::lagging_log_time},
    {"small packets", &months_run::small_packets},
  };
  user.begin();
  subscriber.begin();
  // Each episode happens twice, in any order.
  auto left = episodes;
  left.insert(left.end(), episodes.begin(), episodes.end());
  for (; !left.empty() && cluster.broken().empty(); left.pop_back()) {
    std::swap(left[cluster.roll(left.size())], left.back());
    cluster.tell(std::string{"-- "} + left.back().first);
    subscriber.is_down = one_in(subscriber.is_down ? 2 : 4);
    publish_some();
    (this->*left.back().second)();
    repeat_some();
    publish_some();
    auto& channel = any_channel();
    for (auto visits = cluster.roll(5); visits > 0; --visits)
      visit_limit(channel);
    inspect_all();
    subscriber.inspect();
  }
  while (cluster.now_ms() < 90 * one_day_ms && cluster.broken().empty())
    quiet_weeks();
  inspect_all();
  subscriber.inspect();
  subscriber.repair();
}

// -- what users do ------------------------------------------------------------

channel_model& months_run::any_channel() {
  return user.channels[cluster.roll(user.channels.size())];
}

void months_run::publish_some() {
  for (auto& channel : user.channels)
    if (one_in(2))
      user.publish(channel, user.new_ids(1 + cluster.roll(one_in(3) ? 50 : 4)));
}

/// Prefers the newer events, because most old ones are long forgotten.
void months_run::repeat_some() {
  for (auto& channel : user.channels)
    if (auto end = channel.end(); end > 0)
      user.publish(channel, {channel.id_at(
                              end - 1 - cluster.roll(1 + cluster.roll(end)))});
}

/// Leaps to the next moment at which the model decides something about the
/// channel, where a small error shows.
void months_run::visit_limit(channel_model& channel) {
  constexpr int64_t margin_ms = 1'500;
  auto wait_ms = INT64_MAX;
  std::optional<uint64_t> repeated;
  auto consider = [&](int64_t ms, std::optional<uint64_t> offset) {
    if (ms > margin_ms && ms < wait_ms) {
      wait_ms = ms;
      repeated = offset;
    }
  };
  auto now_ms = cluster.now_ms();
  for (const auto& batch : channel.batches()) {
    auto offset = batch.first + cluster.roll(batch.end - batch.first);
    consider(channel.kept_until_ms(batch) - margin_ms - now_ms, {});
    consider(channel.gone_by_uptime_ms(batch) - user.uptime_ms()
               - months_user::removal_timeout_ms,
             {});
    consider(channel.remembered_until_ms(batch) - margin_ms - now_ms, offset);
    consider(channel.forgotten_by_uptime_ms(batch) - user.uptime_ms(), offset);
  }
  if (wait_ms == INT64_MAX)
    return;
  user.leap(wait_ms);
  user.inspect(channel);
  if (repeated)
    user.publish(channel, {channel.id_at(*repeated)});
}

void months_run::inspect_all() {
  for (const auto& channel : user.channels) {
    auto status = user.inspect(channel);
    if (auto count = status.end - status.earliest; count > 0)
      user.look_up(channel, cluster.any_node(),
                   status.earliest.value + cluster.roll(count));
  }
}

// -- what operators do --------------------------------------------------------

void months_run::stop_all() {
  for (size_t node = 0; node < cluster.size(); ++node)
    cluster.crash(node);
}

/// Whether each node knows the time, votes, and has applied all there is.
bool months_run::is_whole() {
  if (!user.is_served())
    return false;
  for (uint32_t shard = 0; shard < full_shards; ++shard) {
    auto log = cluster.node(*cluster.leader_of(shard)).log_of(shard);
    if (log.is_changing || log.servers.size() != cluster.size())
      return false;
    for (const auto& server : log.servers) {
      auto node = storage::node_of(server.id) - 1;
      if (server.role != storage::raft_server_role::voter
          || server.id != cluster.server_of(node)
          || !actors::knows_time(&cluster.map_of(node))
          || cluster.node(node).log_of(shard).applied < log.applied)
        return false;
    }
  }
  return true;
}

void months_run::recover() {
  for (size_t node = 0; node < cluster.size(); ++node)
    cluster.start(node);
  user.await("the recovery", [this] { return is_whole(); }, 100);
}

/// The cluster may refuse, or soon take the shards away again.
void months_run::hand_over(size_t node) {
  for (uint32_t shard = 0; shard < full_shards; ++shard)
    cluster.transfer(shard, node);
  user.pass(200);
}

// -- episodes -----------------------------------------------------------------

/// Only a new leader shows whether the quiet time was stored.
void months_run::quiet_weeks() {
  for (auto weeks = 1 + cluster.roll(3); weeks > 0; --weeks) {
    user.leap(cluster.roll_ms(4 * one_day_ms, 10 * one_day_ms));
    inspect_all();
  }
  one_in(2) ? stop_all() : cluster.crash(cluster.any_node());
  recover();
}

/// Some clusters are off all night, and some only restart.
void months_run::nightly_restarts() {
  auto night_ms = any_of<int64_t>({0, 8 * one_hour_ms, 21 * one_hour_ms});
  for (auto nights = 2 + cluster.roll(3); nights > 0; --nights) {
    user.leap(one_day_ms - night_ms);
    stop_all();
    user.leap(night_ms);
    recover();
    inspect_all();
  }
}

/// No leader lasts long enough to store the time twice.
void months_run::frequent_restarts() {
  auto& channel = any_channel();
  user.publish(channel, user.new_ids(1));
  for (auto rounds = 3 + cluster.roll(4); rounds > 0; --rounds) {
    user.leap(cluster.roll_ms(20'000, 44'000));
    if (auto node = cluster.any_node(); cluster.size() > 1 && !one_in(3))
      hand_over(node);
    else
      stop_all();
    recover();
  }
  for (int visits = 0; visits < 4; ++visits)
    visit_limit(channel);
}

void months_run::long_downtime() {
  stop_all();
  // A single node of three cannot lead.
  if (cluster.size() > 1 && one_in(3))
    cluster.start(cluster.any_node());
  user.leap(
    cluster.roll_ms(one_minute_ms, one_in(2) ? one_hour_ms : 40 * one_day_ms));
  recover();
}

void months_run::crash_in_publish() {
  auto node = cluster.any_node();
  auto crash_ms = cluster.roll_ms(1, 40);
  cluster.after(crash_ms, [this, node] { cluster.crash(node); });
  cluster.after(crash_ms + cluster.roll_ms(1, 1'000),
                [this, node] { cluster.start(node); });
  repeat_some();
  publish_some();
  user.pass(crash_ms);
  recover();
}

/// The node misses events and their removal, returns by a snapshot, and leads.
void months_run::absent_node() {
  if (cluster.size() == 1)
    return;
  auto node = cluster.any_node();
  one_in(4) ? cluster.wipe_disk(node) : cluster.crash(node);
  auto& channel = any_channel();
  for (int batches = 0; batches < 20; ++batches)
    user.publish(channel, user.new_ids(1 + cluster.roll(5)));
  user.leap(cluster.roll_ms(one_minute_ms, 2 * one_day_ms));
  inspect_all();
  recover();
  hand_over(node);
}

void months_run::lost_index() {
  user.leap(cluster.roll_ms(0, 2 * one_day_ms));
  inspect_all();
  auto is_running = one_in(3);
  if (!is_running)
    stop_all();
  for (const auto& folder : index_folders_)
    if (one_in(3))
      for (auto files = 1 + cluster.roll(8); files > 0; --files)
        damage_index(folder, cluster.roll(1 << 30));
    else
      std::filesystem::remove_all(folder);
  if (is_running) {
    repeat_some();
    publish_some();
    stop_all();
  }
  recover();
}

/// All disks are restored from a snapshot, and other events get the offsets of
/// the lost ones. Then the index files of the lost history turn up again.
void months_run::stale_index() {
  namespace fs = std::filesystem;
  auto& channel = any_channel();
  auto lost_ids = user.new_ids(20 + cluster.roll(40));
  auto stale = temp_dir::in_memory();
  user.as_downtime([&] {
    stop_all();
    for (size_t node = 0; node < cluster.size(); ++node)
      cluster.snapshot_disk(node);
    recover();
    user.send(channel, lost_ids);
    user.pass(600);
    stop_all();
    for (size_t node = 0; node < cluster.size(); ++node) {
      fs::create_directories(index_folders_[node]);
      fs::copy(index_folders_[node], stale / std::to_string(node));
      cluster.roll_back_disk(node);
    }
  });
  recover();
  auto first = channel.end();
  // The same size gives the new entry a chance to look like the lost one.
  user.publish(channel, user.new_ids(lost_ids.size() + cluster.roll(2)));
  stop_all();
  for (size_t node = 0; node < cluster.size(); ++node) {
    fs::remove_all(index_folders_[node]);
    fs::copy(stale / std::to_string(node), index_folders_[node]);
  }
  recover();
  auto chosen = cluster.roll(lost_ids.size());
  for (size_t node = 0; node < cluster.size(); ++node)
    user.look_up(channel, node, first + chosen);
  if (cluster.broken().empty())
    user.publish(channel, {channel.id_at(first + chosen)});
  user.publish(channel, {lost_ids[chosen]});
}

void months_run::wrong_clock() {
  if (cluster.size() == 1)
    return;
  auto node = cluster.any_node();
  auto error_ms = any_of<int64_t>(
    {20'000, 2 * one_hour_ms, 8 * one_day_ms, 400 * one_day_ms});
  cluster.set_clock_ahead(node, one_in(3) ? -error_ms : error_ms);
  if (one_in(2)) {
    // Two nodes that disagree cannot know the time, and keep events longer.
    stop_all();
    cluster.start(node);
    cluster.start((node + 1) % cluster.size());
    repeat_some();
    publish_some();
    user.pass(1'500);
    user.excuse(error_ms + one_minute_ms);
  } else if (one_in(2)) {
    cluster.crash(node);
  }
  recover();
  hand_over(node);
  repeat_some();
  publish_some();
  visit_limit(any_channel());
  inspect_all();
  cluster.set_clock_ahead(node, 0);
}

/// Versions up to 0.13 continued the log time of a quiet channel from its last
/// event. Their entries seem older than they are.
void months_run::lagging_log_time() {
  auto& channel = any_channel();
  user.publish(channel, user.new_ids(1));
  auto quiet_ms = cluster.roll_ms(one_hour_ms, 10 * one_day_ms);
  auto began_ms = user.uptime_ms();
  user.leap(quiet_ms);
  auto lag_ms = (user.uptime_ms() - began_ms) / 2;
  auto shard = user.inspect(channel).info.shard.value;
  auto leader = cluster.leader_of(shard);
  if (!leader)
    return;
  auto term = cluster.lead_term(*leader, shard);
  cluster.node(*leader).move_log_time(shard, -lag_ms);
  user.publish(channel, user.new_ids(20));
  if (cluster.lead_term(*leader, shard) == term)
    cluster.node(*leader).move_log_time(shard, lag_ms);
  else // The next leader may have continued from the lagging time.
    user.excuse(lag_ms);
  stop_all();
  recover();
  for (int visits = 0; visits < 2; ++visits)
    visit_limit(channel);
}

/// The links of a leader lose large packets, in one direction or in both.
void months_run::small_packets() {
  constexpr int64_t failover_ms_max = 10'000;
  auto& channel = any_channel();
  auto leader = cluster.leader_of(user.inspect(channel).info.shard.value);
  if (cluster.size() == 1 || !leader)
    return;
  auto directions = cluster.roll(3);
  auto set_fault = [&](bool is_on) {
    for (size_t other = 0; other < cluster.size(); ++other) {
      cluster.set_narrow(*leader, other, is_on && directions != 0);
      cluster.set_narrow(other, *leader, is_on && directions != 1);
    }
    user.shunned = is_on ? leader : std::nullopt;
  };
  set_fault(true);
  auto began_ms = cluster.now_ms();
  user.publish(channel, user.new_ids(3), 4'000);
  if (cluster.now_ms() > began_ms + failover_ms_max)
    cluster.fail("a leader that loses large packets gives way too late");
  user.await("the failover", [this] { return user.is_served(); });
  visit_limit(channel);
  publish_some();
  set_fault(false);
  recover();
}

} // namespace eventd::tests
