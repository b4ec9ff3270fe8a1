// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/full_cluster.hpp"

#include <algorithm>

namespace eventd::tests {

using namespace actors;

namespace {

/// How often nodes notice a broken connection, and dial again.
constexpr int64_t dial_ms = 200;
constexpr int64_t request_patience_ms = 4'000;
/// Longer than a run, so only a change can end a watch.
constexpr int64_t watch_patience_ms = 600'000;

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
    return owner_.send(from_, node - 1, std::move(x));
  }
  bool connected(uint64_t node) const override {
    return owner_.between(from_, node - 1).is_up;
  }
  int64_t disk_delay_ms(uint64_t node) const override {
    const auto& x = owner_.nodes_[node - 1];
    return x && owner_.tells_of_disks ? x->disk_delay_ms() : 0;
  }

private:
  full_cluster& owner_;
  size_t from_;
};

full_cluster::full_cluster(uint64_t seed, bool moves_leads)
  : dice_(seed), moves_leads_(moves_leads) {
  for (size_t i = 0; i < full_nodes; ++i) {
    outlets_.push_back(std::make_unique<outlet>(*this, i));
    start(i);
  }
  look_at_connections();
}

full_cluster::~full_cluster() {
  trace = nullptr;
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
    for (const auto& x : nodes_)
      if (x)
        next_us = std::min(next_us, x->next_timer_us().value_or(next_us));
    now_us_ = std::max(now_us_, next_us);
    digest_ = digest_ * 1'000'003 + static_cast<uint64_t>(now_us_);
    settle();
    if (agenda_.begin()->first <= now_us_) {
      agenda_.extract(agenda_.begin()).mapped()();
      settle();
    }
  }
}

/// Lets the nodes do all that takes no time, and begins their writes.
void full_cluster::settle() {
  for (auto is_busy = true; is_busy;) {
    for (const auto& x : nodes_)
      if (x)
        x->run_at(now_us_);
    is_busy = !arrived_.empty();
    for (const auto& handle : std::exchange(arrived_, {}))
      handle();
  }
  for (size_t i = 0; i < full_nodes; ++i) {
    if (!nodes_[i] || !nodes_[i]->has_writes()
        || std::exchange(is_writing_[i], true))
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
  if (is_wanted && now_ms() < began_ms + disk_delays_ms_[i])
    return after(50, [this, i, began_ms] { end_write(i, began_ms); });
  is_writing_[i] = false;
  if (is_wanted)
    nodes_[i]->end_write();
}

void full_cluster::set_disk_delay(size_t i, int64_t ms) {
  tell("a write of node " + std::to_string(i + 1) + " takes "
       + std::to_string(ms) + " ms");
  disk_delays_ms_[i] = ms;
}

void full_cluster::tell(const std::string& line) {
  if (trace)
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
  auto name = "node " + std::to_string(i + 1);
  tell(name + " starts");
  full_node::surroundings around;
  around.peers = outlets_[i].get();
  around.moves_leads = moves_leads_;
  around.request = [this, i](uint64_t ticket, const caf::message& what) {
    arrived_.emplace_back([this, i, ticket, what] {
      serve(i, what, [this, i, ticket](caf::message answer) {
        if (nodes_[i])
          nodes_[i]->answer(ticket, std::move(answer));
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
  around.note = [this, i, name](const std::string& line) {
    if (!nodes_[i])
      return;
    snapshots += line.find("takes the snapshot") != line.npos;
    tell(name + ": " + line);
  };
  around.fatal = [this, name](const auto& why) { fail(name + ": " + why); };
  nodes_[i] = std::make_unique<full_node>(
    i + 1, disks_ / std::to_string(i + 1), now_us_,
    static_cast<uint32_t>(roll(1U << 26)), std::move(around));
}

void full_cluster::crash(size_t i) {
  if (!nodes_[i])
    return;
  tell("node " + std::to_string(i + 1) + " crashes");
  nodes_[i] = nullptr;
  for (size_t j = 0; j < full_nodes; ++j)
    break_connection(i, j);
  for (const auto& [ticket, x] : questions_)
    if (x.node == i)
      after(1, [this, ticket = ticket] {
        end_question(ticket, failure{ec::unreachable, "the node has crashed"});
      });
}

void full_cluster::transfer(uint32_t shard, size_t to) {
  tell("shard " + std::to_string(shard) + " is offered to node "
       + std::to_string(to + 1));
  for (size_t i = 0; i < full_nodes; ++i)
    if (nodes_[i] && i != to)
      nodes_[i]->transfer(shard, to + 1);
}

// -- the network --------------------------------------------------------------

full_cluster::connection& full_cluster::between(size_t i, size_t j) {
  return connections_.at(std::min(i, j) * full_nodes + std::max(i, j));
}

void full_cluster::break_connection(size_t i, size_t j) {
  auto& x = between(i, j);
  x.is_broken = x.is_up;
  ++x.number;
}

void full_cluster::set_cut(size_t i, size_t j, bool is_cut) {
  if (std::exchange(between(i, j).is_cut, is_cut) == is_cut)
    return;
  tell("the link " + std::to_string(i + 1) + '-' + std::to_string(j + 1)
       + (is_cut ? " is cut" : " is repaired"));
  if (is_cut)
    break_connection(i, j);
}

void full_cluster::look_at_connections() {
  after(dial_ms, [this] { look_at_connections(); });
  for (size_t i = 0; i < full_nodes; ++i)
    for (size_t j = 0; j < i; ++j) {
      auto& x = between(i, j);
      if (std::exchange(x.is_broken, false)) {
        x.is_up = false;
        if (nodes_[i])
          nodes_[i]->disconnected(j + 1);
        if (nodes_[j])
          nodes_[j]->disconnected(i + 1);
      } else if (!x.is_up && !x.is_cut && nodes_[i] && nodes_[j]) {
        x.is_up = true;
        nodes_[i]->connected();
        nodes_[j]->connected();
      }
    }
}

bool full_cluster::send(size_t from, size_t to,
                        std::shared_ptr<const std::string> message) {
  auto& x = between(from, to);
  if (!x.is_up || x.is_broken)
    return x.is_up;
  auto takes_us = 50 + roll(roll(500) == 0 ? 150'000 : 2'000);
  auto& arrival_us = x.last_arrival_us[from < to];
  arrival_us = std::max(arrival_us, now_us_ + static_cast<int64_t>(takes_us));
  at(arrival_us, [this, &x, from, to, number = x.number, message] {
    if (x.number == number)
      nodes_[to]->receive(from + 1, *message);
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
  after(nodes_[i] ? patience_ms : 1, [this, ticket] {
    end_question(ticket, failure{ec::timeout, "the node does not answer"});
  });
  if (nodes_[i])
    nodes_[i]->ask(whom(*nodes_[i]), ticket, std::move(what));
}

void full_cluster::end_question(uint64_t ticket, result<caf::message> answer) {
  if (auto x = questions_.extract(ticket))
    x.mapped().then(std::move(answer));
}

void full_cluster::ask_channel(size_t i, const std::string& name,
                               caf::message what,
                               then_with<caf::message> then) {
  ask(i, &full_node::directory,
      caf::make_message(atom::lookup_v, "default/" + name), request_patience_ms,
      [this, i, what, then](const result<caf::message>& found) {
        if (!found)
          return then(found.error());
        auto channel = [&](full_node&) {
          return caf::actor_cast<caf::actor>(found->get_as<channel_actor>(0));
        };
        ask(i, channel, what, request_patience_ms, then);
      });
}

void full_cluster::change(size_t i, object_request what,
                          then_with<object_response> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::change_v, std::move(what)), request_patience_ms,
      unpacked(std::move(then)));
}

void full_cluster::change_members(size_t i, member_change what,
                                  then_with<cluster_view> then) {
  ask(i, &full_node::membership,
      caf::make_message(atom::change_v, std::move(what)), request_patience_ms,
      unpacked(std::move(then)));
}

void full_cluster::find(size_t i, object_query what,
                        then_with<object_list> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::find_v, std::move(what)), request_patience_ms,
      unpacked(std::move(then)));
}

void full_cluster::watch(size_t i, object_query what, uint64_t after,
                         then_with<object_changes> then) {
  ask(i, &full_node::controller,
      caf::make_message(atom::watch_v, std::move(what), after,
                        uint64_t{watch_patience_ms}),
      watch_patience_ms, unpacked(std::move(then)));
}

void full_cluster::ask_group(size_t i, group_request what,
                             then_with<group_answer> then) {
  ask(i, &full_node::groups, caf::make_message(atom::call_v, std::move(what)),
      request_patience_ms, unpacked(std::move(then)));
}

void full_cluster::ask_queue(size_t i, queue_request what,
                             then_with<queue_answer> then) {
  ask(i, &full_node::queues, caf::make_message(atom::call_v, std::move(what)),
      watch_patience_ms, unpacked(std::move(then)));
}

void full_cluster::inquire(size_t i, const std::string& subscription,
                           const inquiry_request& what,
                           then_with<inquiry_answer> then) {
  auto take = unpacked(std::move(then));
  ask(i, &full_node::controller,
      caf::make_message(atom::lookup_v, "default/" + subscription),
      request_patience_ms,
      [this, i, what, take](const result<caf::message>& found) {
        if (!found)
          return take(found.error());
        auto whom = [&](full_node&) {
          return caf::actor_cast<caf::actor>(
            found->get_as<subscription_actor>(0));
        };
        ask(i, whom, caf::make_message(atom::inquire_v, what),
            request_patience_ms, take);
      });
}

void full_cluster::append(size_t i, const std::string& channel,
                          event_batch events, then_with<append_result> then) {
  ask_channel(i, channel, caf::make_message(atom::append_v, std::move(events)),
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
      caf::make_message(atom::read_v, std::move(what)), request_patience_ms,
      unpacked(std::move(then)));
}

void full_cluster::status(size_t i, const std::string& channel,
                          then_with<channel_status> then) {
  ask_channel(i, channel, caf::make_message(atom::status_v),
              unpacked(std::move(then)));
}

} // namespace eventd::tests
