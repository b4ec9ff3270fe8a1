// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/full_cluster.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <stdexcept>

#include "storage/raft/server_id.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// How often nodes notice a broken connection, and dial again.
constexpr int64_t dial_ms = 200;
/// The transport drops a connection that is silent for this long.
constexpr int64_t silence_ms = 1'000;
constexpr size_t small_packet_bytes = 1'400;
constexpr int64_t stall_memory_ms = 10'000;
constexpr int64_t request_timeout_ms = 4'000;
/// Longer than a run, so only a change can end a watch.
constexpr int64_t watch_timeout_ms = 600'000;

std::string node_name(size_t i) {
  return "node " + std::to_string(i + 1);
}

/// Returns the size of each file in and below the folder.
std::map<std::string, uintmax_t> file_sizes_in(const std::string& folder) {
  std::map<std::string, uintmax_t> sizes;
  std::error_code is_gone;
  for (const auto& file : std::filesystem::recursive_directory_iterator{folder})
    sizes[file.path()] = file.file_size(is_gone);
  return sizes;
}

template <class T>
then_with<caf::message> unpacked(then_with<T> then) {
  return [then = std::move(then)](const result<caf::message>& x) {
    if (x)
      then(x->get_as<T>(0));
    else
      then(x.error());
  };
}

} // namespace

class full_cluster::outlet final : public peer_outlet {
public:
  outlet(full_cluster& owner, size_t from) : owner_(owner), from_(from) {}

  bool send(uint64_t node, std::shared_ptr<const std::string> x) override {
    return connected(node)
           && owner_.send(from_, node - 1, stream::data, std::move(x));
  }
  bool send_control(uint64_t node,
                    std::shared_ptr<const std::string> x) override {
    return connected(node)
           && owner_.send(from_, node - 1, stream::control, std::move(x));
  }
  /// A call to a shard without a leader goes to node 0, which does not exist.
  uint32_t version(uint64_t node) const override {
    return node != 0 && owner_.between(from_, node - 1).is_up ? UINT32_MAX : 0;
  }
  int64_t disk_delay_ms(uint64_t node) const override {
    const auto& x = owner_.nodes_[node - 1];
    return x && owner_.tells_of_disks ? x->disk_delay_ms() : 0;
  }

private:
  full_cluster& owner_;
  size_t from_;
};

full_cluster::full_cluster(uint64_t seed, bool moves_leads, size_t founders,
                           size_t spares)
  : dice_(seed), moves_leads_(moves_leads), founders_(founders),
    machines_(founders + spares), nodes_(founders + spares) {
  connections_.resize(size() * size());
  for (size_t i = 0; i < size(); ++i) {
    outlets_.push_back(std::make_unique<outlet>(*this, i));
    machines_[i].server = i + 1;
    i < founders ? start(i) : wipe_disk(i);
  }
  look_at_connections();
}

full_cluster::~full_cluster() {
  trace = nullptr;
  for (auto& x : nodes_)
    x = nullptr;
}

// -- time ---------------------------------------------------------------------

int64_t full_cluster::roll_ms(int64_t least, int64_t most) {
  return least + static_cast<int64_t>(roll(most - least + 1));
}

void full_cluster::at(int64_t at_us, std::function<void()> what) {
  agenda_.emplace(at_us, std::move(what));
}

void full_cluster::after(int64_t delay_ms, std::function<void()> what) {
  at(now_us_ + delay_ms * 1'000, std::move(what));
}

void full_cluster::run_for(int64_t ms) {
  auto end_us = now_us_ + ms * 1'000;
  while (broken_.empty() && now_us_ < end_us) {
    auto next_us = std::min(end_us, agenda_.begin()->first);
    for (size_t i = 0; i < size(); ++i)
      if (is_running(i) && fires_timers_)
        next_us
          = std::min(next_us, nodes_[i]->next_timer_us().value_or(next_us));
    now_us_ = std::max(now_us_, next_us);
    digest_ = digest_ * 1'000'003 + static_cast<uint64_t>(now_us_);
    settle();
    if (agenda_.begin()->first <= now_us_) {
      agenda_.extract(agenda_.begin()).mapped()();
      settle();
    }
  }
}

/// Runs until no message and no write is under way.
void full_cluster::run_until_idle() {
  auto end_ms = now_ms() + 10'000;
  do {
    run_for(1);
    if (now_ms() > end_ms)
      fail("the cluster never comes to rest");
  } while (broken_.empty()
           && (messages_under_way_ > 0
               || std::ranges::any_of(machines_, &machine::is_writing)));
}

void full_cluster::leap(int64_t ms,
                        const std::function<void()>& before_timers) {
  auto end_us = now_us_ + ms * 1'000;
  // A write would seem to hang, and a report would show a wrong clock.
  run_until_idle();
  tell("time leaps by " + std::to_string(ms) + " ms");
  now_us_ = std::max(now_us_, end_us);
  fires_timers_ = false;
  for (auto step : {&full_node::send_heartbeats, &full_node::tick_replicas}) {
    for (size_t i = 0; i < size(); ++i)
      if (is_running(i))
        std::invoke(step, nodes_[i]);
    settle();
    run_until_idle();
  }
  before_timers();
  fires_timers_ = true;
  run_until_idle();
}

/// Lets the nodes do all that takes no time, and begins their writes.
void full_cluster::settle() {
  for (auto is_busy = true; is_busy;) {
    for (size_t i = 0; i < size(); ++i)
      if (is_running(i))
        nodes_[i]->run_at(now_us_, fires_timers_);
    is_busy = !arrived_.empty();
    for (const auto& handle : std::exchange(arrived_, {}))
      handle();
  }
  for (size_t i = 0; i < size(); ++i) {
    if (!is_running(i) || !nodes_[i]->has_writes()
        || std::exchange(machines_[i].is_writing, true))
      continue;
    auto takes_us = 100 + roll(roll(200) == 0 ? 300'000 : 4'000);
    nodes_[i]->begin_write();
    at(now_us_ + static_cast<int64_t>(takes_us),
       [this, i, began_ms = now_ms()] { end_write(i, began_ms); });
  }
}

void full_cluster::end_write(size_t i, int64_t began_ms) {
  // The node may have crashed since the write began.
  auto is_wanted = nodes_[i] && nodes_[i]->is_writing();
  if (is_wanted
      && (!is_running(i) || now_ms() < began_ms + machines_[i].disk_delay_ms))
    return after(50, [this, i, began_ms] { end_write(i, began_ms); });
  machines_[i].is_writing = false;
  if (is_wanted)
    nodes_[i]->end_write();
}

void full_cluster::set_disk_delay(size_t i, int64_t ms) {
  tell("a write of node " + std::to_string(i + 1) + " takes "
       + std::to_string(ms) + " ms");
  machines_[i].disk_delay_ms = ms;
}

void full_cluster::tell(const std::string& line) {
  if (trace && broken_.empty())
    trace(std::to_string(now_ms()) + " ms: " + line);
}

void full_cluster::fail(const std::string& why) {
  if (broken_.empty())
    broken_ = "at " + std::to_string(now_ms()) + " ms, " + why;
}

// -- nodes --------------------------------------------------------------------

void full_cluster::start(size_t i) {
  if (nodes_[i])
    return;
  auto name = node_name(i);
  tell(name + " starts");
  full_node::surroundings around;
  around.peers = outlets_[i].get();
  around.moves_leads = moves_leads_;
  around.nodes = size();
  around.server = server_of(i);
  around.founders = server_of(i) == i + 1 ? founders_ : 0;
  around.election_ms = machines_[i].election_ms;
  around.clock_ahead_ms = machines_[i].clock_ahead_ms;
  around.recent_events = recent_events;
  around.has_mender = starts_menders;
  around.request = [this, i](uint64_t ticket, const caf::message& what) {
    arrived_.emplace_back([this, i, ticket, what] {
      serve(i, what, [this, i, ticket](caf::message answer) {
        when_running(i, [=, this] { nodes_[i]->answer(ticket, answer); });
      });
    });
  };
  around.response = [this](uint64_t ticket, const caf::message& what) {
    arrived_.emplace_back([this, ticket, what] {
      if (what.match_elements<caf::error>())
        end_question(ticket, from_caf(what.get_as<caf::error>(0)));
      else
        end_question(ticket, what);
    });
  };
  around.note = std::bind_front(&full_cluster::take_note, this, i);
  around.fatal = [this, name](const auto& why) { fail(name + ": " + why); };
  around.has_stalled = [this, i](uint64_t node) {
    return now_ms() < between(i, node - 1).stalled_until_ms;
  };
  around.diverged = may_diverge ? around.note : around.fatal;
  nodes_[i] = std::make_unique<full_node>(i + 1, directory_of(i), now_us_,
                                          static_cast<uint32_t>(roll(1U << 26)),
                                          std::move(around));
}

void full_cluster::crash(size_t i) {
  if (!nodes_[i])
    return;
  tell(node_name(i) + " crashes");
  nodes_[i] = nullptr;
  machines_[i].paused_at_ms.reset();
  machines_[i].input.clear();
  disconnect(i);
  for (size_t j = 0; j < size(); ++j)
    between(j, i).heard_ms = 0;
  for (const auto& [ticket, x] : questions_)
    if (x.node == i)
      after(1, [this, ticket = ticket] {
        end_question(ticket, failure{ec::unreachable, "the node has crashed"});
      });
}

void full_cluster::transfer(uint32_t shard, size_t to) {
  tell("shard " + std::to_string(shard) + " is offered to node "
       + std::to_string(to + 1));
  for (size_t i = 0; i < size(); ++i)
    if (nodes_[i] && i != to)
      nodes_[i]->transfer(shard, server_of(to));
}

std::optional<size_t> full_cluster::leader_of(uint32_t shard) const {
  size_t best = 0;
  for (size_t i = 1; i < size(); ++i)
    if (lead_term(i, shard) > lead_term(best, shard))
      best = i;
  if (nodes_[best] && map_of(best).is_own(shard_id{shard}))
    return best;
  return std::nullopt;
}

void full_cluster::on_note(std::string words,
                           std::function<void(size_t, uint32_t)> then) {
  listeners_.push_back({std::move(words), std::move(then)});
}

void full_cluster::take_note(size_t i, const std::string& line) {
  constexpr std::string_view prefix = "shard ";
  if (!nodes_[i])
    return;
  snapshots += line.find("installing the snapshot") != line.npos;
  tell(node_name(i) + ": " + line);
  for (const auto& x : listeners_)
    if (line.starts_with(prefix) && line.find(x.words) != line.npos)
      after(0, [this, i, then = x.then, shard = line[prefix.size()] - '0'] {
        if (nodes_[i])
          then(i, static_cast<uint32_t>(shard));
      });
}

void full_cluster::when_running(size_t i, std::function<void()> what) {
  if (is_running(i))
    what();
  else if (nodes_[i])
    machines_[i].input.push_back(std::move(what));
}

void full_cluster::set_paused(size_t i, bool is_paused) {
  if (!nodes_[i] || is_running(i) != is_paused)
    return;
  tell(node_name(i) + (is_paused ? " pauses" : " continues"));
  if (is_paused) {
    machines_[i].paused_at_ms = now_ms();
    return;
  }
  machines_[i].paused_at_ms.reset();
  nodes_[i]->run_at(now_us_);
  for (const auto& handle : std::exchange(machines_[i].input, {}))
    handle();
  settle();
}

void full_cluster::set_clock_ahead(size_t i, int64_t ms) {
  tell("the clock of " + node_name(i) + " is " + std::to_string(ms)
       + " ms ahead");
  machines_[i].clock_ahead_ms = ms;
  if (nodes_[i])
    nodes_[i]->set_clock_ahead(ms);
}

void full_cluster::set_election_timeout(size_t i, unsigned ms) {
  tell(node_name(i) + " gets an election timeout of " + std::to_string(ms));
  machines_[i].election_ms = ms;
}

// -- directories --------------------------------------------------------------

std::string full_cluster::directory_of(size_t i) const {
  return disks_ / std::to_string(i + 1);
}

void full_cluster::snapshot_disk(size_t i) {
  tell("the disk of " + node_name(i) + " is copied");
  auto copy = directory_of(i) + ".old";
  // RocksDB flushes and compacts on real threads, but a snapshot is atomic.
  for (int tries = 0; tries < 100; ++tries) {
    auto before = file_sizes_in(directory_of(i));
    std::error_code problem;
    std::filesystem::remove_all(copy);
    std::filesystem::copy(directory_of(i), copy,
                          std::filesystem::copy_options::recursive, problem);
    if (!problem && file_sizes_in(directory_of(i)) == before)
      return;
  }
  throw std::runtime_error{"cannot copy the disk of " + node_name(i)};
}

void full_cluster::roll_back_disk(size_t i) {
  crash(i);
  tell("the disk of " + node_name(i) + " is rolled back");
  std::filesystem::remove_all(directory_of(i));
  std::filesystem::rename(directory_of(i) + ".old", directory_of(i));
}

void full_cluster::wipe_disk(size_t i) {
  crash(i);
  tell("the disk of " + node_name(i) + " is wiped");
  std::filesystem::remove_all(directory_of(i));
  machines_[i].server = storage::server_id(i + 1, ++wipes_);
}

// -- the network --------------------------------------------------------------

full_cluster::connection& full_cluster::between(size_t from, size_t to) {
  return connections_.at(from * size() + to);
}

void full_cluster::break_connection(size_t from, size_t to) {
  auto& x = between(from, to);
  x.is_broken = x.is_up;
  x.is_hanging = false;
  x.last_arrival_us = {};
  x.busy_until_us = 0;
  ++x.number;
}

void full_cluster::hang(size_t from, size_t to) {
  auto& x = between(from, to);
  if (!x.is_up || std::exchange(x.is_hanging, true))
    return;
  after(silence_ms, [=, this, &x, number = x.number] {
    if (x.number != number)
      return;
    break_connection(from, to);
    announce_stall(from, to);
  });
}

/// Follows `runtime::cluster::announce_stall`: all nodes test their links.
void full_cluster::announce_stall(size_t from, size_t to) {
  between(from, to).stalled_until_ms = between(to, from).stalled_until_ms
    = now_ms() + stall_memory_ms;
  for (size_t i = 0; i < connections_.size(); ++i)
    if (connections_[i].is_narrow)
      hang(i / size(), i % size());
}

void full_cluster::disconnect(size_t i) {
  for (size_t j = 0; j < size(); ++j) {
    break_connection(i, j);
    break_connection(j, i);
  }
}

void full_cluster::set_cut(size_t i, size_t j, bool is_cut) {
  set_one_way_cut(i, j, is_cut);
  set_one_way_cut(j, i, is_cut);
}

void full_cluster::set_one_way_cut(size_t from, size_t to, bool is_cut) {
  if (from == to || std::exchange(between(from, to).is_cut, is_cut) == is_cut)
    return;
  tell("the link " + std::to_string(from + 1) + '>' + std::to_string(to + 1)
       + (is_cut ? " is cut" : " is repaired"));
  if (is_cut)
    break_connection(from, to);
}

bool full_cluster::is_prompt(size_t from, size_t to) {
  const auto& x = between(from, to);
  return x.is_up && !x.is_broken && x.busy_until_us < now_us_ + 10'000
         && is_running(to) && machines_[to].disk_delay_ms == 0;
}

void full_cluster::look_at_connections() {
  after(dial_ms, [this] { look_at_connections(); });
  for (size_t i = 0; i < size(); ++i)
    if (machines_[i].paused_at_ms.value_or(now_ms()) + silence_ms <= now_ms())
      disconnect(i);
  for (size_t from = 0; from < size(); ++from)
    for (size_t to = 0; to < size(); ++to)
      if (from != to)
        look_at_connection(from, to);
}

void full_cluster::look_at_connection(size_t from, size_t to) {
  auto& x = between(from, to);
  if (std::exchange(x.is_broken, false)) {
    x.is_up = false;
    when_running(from, [=, this] { nodes_[from]->disconnected(to + 1); });
    when_running(to, [=, this] { nodes_[to]->disconnected(from + 1); });
  } else if (!x.is_up && !x.is_cut && is_running(from) && is_running(to)) {
    // The hello and its answer are both padded.
    if (x.is_narrow || between(to, from).is_narrow)
      return announce_stall(from, to);
    x.is_up = true;
    // As in `runtime::cluster::hear`: answers may have been lost until now.
    nodes_[to]->disconnected(from + 1);
    nodes_[from]->connected(to + 1, server_of(to));
    nodes_[to]->connected(from + 1, server_of(from));
  }
}

bool full_cluster::send(size_t from, size_t to, stream on,
                        std::shared_ptr<const std::string> message) {
  auto& x = between(from, to);
  if (!x.is_up || x.is_broken)
    return x.is_up;
  if (on == stream::data && x.is_narrow && message->size() > small_packet_bytes)
    hang(from, to);
  if (on == stream::data && x.is_hanging)
    return true;
  auto sent_us = now_us_;
  if (bytes_per_ms_ > 0)
    sent_us += std::ssize(*message) * 1'000 / bytes_per_ms_;
  if (on == stream::data)
    x.busy_until_us = sent_us
      += std::max<int64_t>(x.busy_until_us - now_us_, 0);
  auto takes_us = 50 + roll(roll(500) == 0 ? 150'000 : 2'000);
  auto& arrival_us = x.last_arrival_us.at(static_cast<size_t>(on));
  arrival_us = std::max(arrival_us, sent_us + static_cast<int64_t>(takes_us));
  ++messages_under_way_;
  at(arrival_us, [=, this, &x, number = x.number, began_ms = now_ms()] {
    --messages_under_way_;
    if (x.number == number)
      when_running(to, [=, this, &x] {
        if (message->starts_with(static_cast<char>(peer_message::raft)))
          x.heard_ms = std::max(x.heard_ms, began_ms);
        nodes_[to]->receive(from + 1, *message);
      });
  });
  return true;
}

// -- requests -----------------------------------------------------------------

void full_cluster::ask(size_t i,
                       const std::function<caf::actor(full_node&)>& whom,
                       caf::message what, int64_t patience_ms,
                       then_with<caf::message> then) {
  auto ticket = ++tickets_;
  questions_[ticket] = {i, std::move(then)};
  // The gateway of a node outside the cluster refuses requests.
  auto is_open = nodes_[i] && map_of(i).place() == belonging::member;
  after(is_open ? patience_ms : 1, [this, ticket] {
    end_question(ticket, failure{ec::timeout, "the node does not answer"});
  });
  if (is_open)
    when_running(i, [this, i, whom, ticket, what = std::move(what)]() mutable {
      nodes_[i]->ask(whom(*nodes_[i]), ticket, std::move(what));
    });
}

void full_cluster::end_question(uint64_t ticket, result<caf::message> answer) {
  if (auto x = questions_.extract(ticket))
    x.mapped().then(std::move(answer));
}

void full_cluster::ask_channel(size_t i, const std::string& name,
                               caf::message what,
                               then_with<caf::message> then) {
  ask(i, &full_node::directory,
      caf::make_message(atom::lookup_v, "default/" + name), request_timeout_ms,
      [this, i, what, then](const result<caf::message>& found) {
        if (!found)
          return then(found.error());
        auto channel = [&](full_node&) {
          return caf::actor_cast<caf::actor>(found->get_as<channel_actor>(0));
        };
        ask(i, channel, what, request_timeout_ms, then);
      });
}

void full_cluster::change(size_t i, object_request what,
                          then_with<object_response> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::change_v, std::move(what)), request_timeout_ms,
      unpacked(std::move(then)));
}

void full_cluster::change_members(size_t i, member_change what,
                                  then_with<cluster_view> then) {
  ask(i, &full_node::membership,
      caf::make_message(atom::change_v, std::move(what)), watch_timeout_ms,
      unpacked(std::move(then)));
}

void full_cluster::find(size_t i, object_query what,
                        then_with<object_list> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::find_v, std::move(what)), request_timeout_ms,
      unpacked(std::move(then)));
}

void full_cluster::watch(size_t i, object_query what, uint64_t after,
                         then_with<object_changes> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::watch_v, std::move(what), after,
                        uint64_t{watch_timeout_ms}),
      watch_timeout_ms, unpacked(std::move(then)));
}

void full_cluster::ask_group(size_t i, group_request what,
                             then_with<group_answer> then) {
  ask(i, &full_node::groups, caf::make_message(atom::call_v, std::move(what)),
      request_timeout_ms, unpacked(std::move(then)));
}

void full_cluster::ask_queue(size_t i, queue_request what,
                             then_with<queue_answer> then) {
  ask(i, &full_node::queues, caf::make_message(atom::call_v, std::move(what)),
      watch_timeout_ms, unpacked(std::move(then)));
}

void full_cluster::inquire(size_t i, const std::string& subscription,
                           const inquiry_request& what,
                           then_with<inquiry_answer> then) {
  auto take = unpacked(std::move(then));
  ask(i, &full_node::controller,
      caf::make_message(atom::lookup_v, "default/" + subscription),
      request_timeout_ms,
      [this, i, what, take](const result<caf::message>& found) {
        if (!found)
          return take(found.error());
        auto whom = [&](full_node&) {
          return caf::actor_cast<caf::actor>(
            found->get_as<subscription_actor>(0));
        };
        ask(i, whom, caf::make_message(atom::inquire_v, what),
            request_timeout_ms, take);
      });
}

void full_cluster::append(size_t i, const std::string& channel,
                          event_batch events, then_with<append_result> then) {
  ask_channel(i, channel, caf::make_message(atom::append_v, std::move(events)),
              unpacked(std::move(then)));
}

void full_cluster::append_if(size_t i, const std::string& channel,
                             event_batch events, append_conditions conditions,
                             then_with<std::vector<append_result>> then) {
  ask_channel(i, channel,
              caf::make_message(atom::append_if_v, std::move(events),
                                std::move(conditions)),
              unpacked(std::move(then)));
}

void full_cluster::erase(size_t i, const std::string& channel,
                         erase_request what, then_with<erase_answer> then) {
  ask_channel(i, channel, caf::make_message(atom::erase_v, std::move(what)),
              unpacked(std::move(then)));
}

void full_cluster::schedule(size_t i, const std::string& channel,
                            event_batch events, schedule_request what,
                            then_with<schedule_answer> then) {
  ask_channel(
    i, channel,
    caf::make_message(atom::schedule_v, std::move(events), std::move(what)),
    unpacked(std::move(then)));
}

void full_cluster::read(size_t i, const std::string& channel, log_offset from,
                        then_with<read_result> then) {
  ask_channel(
    i, channel,
    caf::make_message(atom::read_v, read_request{from, 1'000, 1 << 20}),
    unpacked(std::move(then)));
}

void full_cluster::read_copy(size_t i, stored_read_request what,
                             then_with<read_result> then) {
  ask(i, &full_node::disk_reader,
      caf::make_message(atom::read_v, std::move(what)), request_timeout_ms,
      unpacked(std::move(then)));
}

void full_cluster::status(size_t i, const std::string& channel,
                          then_with<channel_status> then) {
  ask_channel(i, channel, caf::make_message(atom::status_v),
              unpacked(std::move(then)));
}

} // namespace eventd::tests
