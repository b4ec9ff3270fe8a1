// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group.hpp"

#include <map>
#include <set>

#include <caf/event_based_actor.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/group/group_core.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

namespace {

/// The least time between two ticks, because each tick visits every job.
constexpr int64_t group_tick_ms = 20;

/// The longest timer. A pending timer keeps an ended actor in memory.
constexpr int64_t group_timer_ms_max = 60'000;

/// Translates between messages and `group_core`.
class running_group final : public caf::event_based_actor, group_world {
public:
  running_group(caf::actor_config& config, group_wiring wiring)
    : caf::event_based_actor(config), wiring_(std::move(wiring)),
      term_(wiring_.map->lead_term(wiring_.home)),
      core_(*this, wiring_.namespace_name) {}

  const char* name() const override { return "eventd.group"; }

  caf::behavior make_behavior() override {
    set_exit_handler(
      [this](caf::exit_msg& x) { turn([&] { end(x.reason); }); });
    load();
    return {
      [this](atom::call, const group_batch& x) { turn([&] { ask_all(x); }); },
      [this](atom::call, group_request& x) {
        turn([&] {
          ask(std::make_shared<group_request>(std::move(x)),
              make_reply<group_answer>(), {});
        });
      },
      [this](atom::deliver, delivery_request& x) { turn([&] { deliver(x); }); },
      [this](atom::tick) {
        turn([this] {
          ticks_.erase(ticks_.begin(), ticks_.upper_bound(now_ms_));
          core_.tick();
        });
      },
    };
  }

private:
  /// Handles one message, and then sends all that it has brought about.
  template <class Work>
  void turn(Work work) {
    now_ms_ = clock_ms(this);
    work();
    core_.flush();
    for (auto& [asker, x] : unsent_)
      if (!x.entries.empty() || !x.done.empty())
        send(caf::actor_cast<caf::actor>(asker), std::exchange(x, {}));
  }

  std::string key() const {
    return "group/" + wiring_.namespace_name + '/' + wiring_.name;
  }

  /// Reads the stored rows. Requests wait in `unsure_` until that is done.
  void load() {
    auto rows = std::make_shared<group_rows>();
    load_row(rows, "");
    load_row(rows, kept_row);
    load_row(rows, first_mark_row);
  }

  void load_row(const std::shared_ptr<group_rows>& rows,
                const std::string& name) {
    ++unloaded_;
    request(wiring_.replica, caf::infinite, atom::cursor_v,
            name == first_mark_row ? name : key() + name)
      .then(
        [this, rows, name](const std::string& text) {
          (*rows)[name] = text;
          if (name.empty())
            for (const auto& slot : roster_rows::slots_of(text))
              load_row(rows, slot);
          if (--unloaded_ == 0)
            turn([&] { begin(*rows); });
        },
        [this](const caf::error& why) { turn([&] { end(why); }); });
  }

  void begin(const group_rows& rows) {
    if (!core_.load(rows))
      end(to_caf(
        failure{ec::corrupt_record, "its stored members cannot be read"}));
    else if (!unsure_.empty())
      confirm();
  }

  static caf::error lead_is_lost() {
    return to_caf(failure{ec::not_leader,
                          "this node has lost the leadership of its shard"});
  }

  void end(const caf::error& why) {
    core_.close();
    for (const auto& x : std::exchange(unsure_, {}))
      x(false);
    quit(why);
  }

  template <class T>
  answer_to_group<T> make_reply() {
    return [promise = make_response_promise()](result<T> x) mutable {
      if (x)
        promise.deliver(std::move(*x));
      else
        promise.deliver(to_caf(x.error()));
    };
  }

  /// Asks another actor, and passes the answer to the core.
  template <class T, class Handle, class... Ts>
  void relay(answer_to_group<T> then, const Handle& to, Ts&&... xs) {
    request(to, caf::infinite, std::forward<Ts>(xs)...)
      .then([this, then](T& x) { turn([&] { then(std::move(x)); }); },
            [this, then](const caf::error& why) {
              turn([&] { then(from_caf(why)); });
            });
  }

  void ask_all(const group_batch& batch) {
    // Without a promise, CAF would send an empty response.
    auto* to = &unsent_[make_response_promise().source()];
    to->entries.reserve(batch.entries.size());
    for (const auto& x : batch.entries) {
      auto id = x.id;
      auto answer = [to, id](result<group_answer>&& y) {
        to->entries.emplace_back(id, std::move(y), false);
      };
      auto push = [to, id](result<group_answer>&& y) {
        to->entries.emplace_back(id, std::move(y), true);
      };
      auto tick_off = [to, id](result<group_answer>&& y) {
        if (y)
          to->done.push_back(id);
        else
          to->entries.emplace_back(id, std::move(y), false);
      };
      if (x.request->is<group_verb::answer>()
          || x.request->is<group_verb::progress>())
        ask(x.request, tick_off, {});
      else
        ask(x.request, answer, push);
    }
  }

  void ask(const shared_group_request& x, group_reply reply, group_reply push) {
    if (is_sure())
      return core_.ask(x, std::move(reply), std::move(push));
    when_sure(reply, [this, x, reply, push] { core_.ask(x, reply, push); });
  }

  void deliver(delivery_request& x) {
    auto reply = make_reply<delivery_outcome>();
    if (is_sure())
      return core_.deliver(std::move(x), std::move(reply));
    when_sure(reply, [this, x = std::move(x), reply]() mutable {
      core_.deliver(std::move(x), reply);
    });
  }

  bool is_of_this_term() const {
    return term_.value != 0 && wiring_.map->lead_term(wiring_.home) == term_;
  }

  /// A leader that was cut off must not renew a lease that the next one lets
  /// expire. So requests wait in order until this node is sure that it leads.
  bool is_sure() const {
    return unloaded_ == 0 && unsure_.empty()
           && now_ms_ < wiring_.map->lease_end_us(wiring_.home, term_) / 1'000;
  }

  template <class T>
  void when_sure(const answer_to_group<T>& reply, std::function<void()> work) {
    if (unsure_.size() >= limits::group_waiters_max)
      return reply(
        failure{ec::overloaded, "too many requests are waiting for the group"});
    unsure_.emplace_back([reply, work = std::move(work)](bool leads) {
      if (leads)
        work();
      else
        reply(failure{ec::not_leader, "the group is moving to another node"});
    });
    if (unloaded_ == 0 && unsure_.size() == 1)
      confirm();
  }

  void confirm() {
    auto then = [this, count = unsure_.size()](result<raft_index> sure) {
      if (!is_of_this_term())
        return end(lead_is_lost());
      for (size_t i = 0; i < count; ++i, unsure_.pop_front())
        unsure_.front()(sure.has_value());
      if (!unsure_.empty())
        confirm();
    };
    relay<raft_index>(then, wiring_.replica, atom::confirm_v);
  }

  // -- as `group_world` -------------------------------------------------------

  int64_t now_ms() override { return now_ms_; }

  int64_t wall_ms() override { return wiring_.wall_ms(); }

  void wake_at(int64_t at_ms) override {
    at_ms += group_tick_ms - at_ms % group_tick_ms;
    // CAF cannot cancel timers, so we use an earlier one if there is one.
    if (!ticks_.empty() && *ticks_.begin() <= at_ms)
      return;
    auto now = now_ms();
    at_ms = std::clamp(at_ms, now, now + group_timer_ms_max);
    ticks_.insert(at_ms);
    delayed_send(this, std::chrono::milliseconds(at_ms - now), atom::tick_v);
  }

  uint64_t node() override { return wiring_.map->self(); }

  byte_budget& pool(memory_pool which) override {
    return (*wiring_.memory)[which];
  }

  bool may_use_slots() override {
    return wiring_.members.all_speak(feature::member_rows).has_value();
  }

  void store(group_rows changes, answer_to_group<void> then) override {
    // Another leader may have stored newer members in between.
    if (!is_of_this_term())
      return send_exit(this, lead_is_lost());
    storage::put_cursors rows;
    for (auto& [name, text] : changes)
      rows.rows.push_back({key() + name, storage::no_channel, std::move(text)});
    relay<proposed>(
      [then](result<proposed> x) { then(x ? result<void>{} : x.error()); },
      wiring_.replica, atom::propose_v,
      shared_bytes{std::make_shared<std::string>(storage::encode(rows))});
  }

  void post_event(delivery_request what,
                  answer_to_group<delivery_outcome> then) override {
    const auto& receiver = wiring_.router.route(what);
    relay(std::move(then), receiver, atom::deliver_v, std::move(what));
  }

  void post_call(const std::string& token, http_call what,
                 answer_to_group<http_reply> then) override {
    relay<host_answer>(
      [then](result<host_answer> x) {
        if (x)
          then(std::get<http_reply>(std::move(*x)));
        else
          then(x.error());
      },
      wiring_.host, atom::call_v, token, host_request{std::move(what)});
  }

  void stop_call(const std::string& token) override {
    send(wiring_.host, atom::stop_v, token);
  }

  void warn(const std::string& line) override {
    if (wiring_.warn)
      wiring_.warn("group " + wiring_.namespace_name + '/' + wiring_.name + ": "
                   + line);
  }

  const group_wiring wiring_;
  const raft_term term_;
  group_core core_;
  std::deque<std::function<void(bool leads)>> unsure_;
  std::map<caf::strong_actor_ptr, group_answers> unsent_; ///< By I/O thread.
  int64_t now_ms_ = 0;      ///< When it began to handle this message.
  size_t unloaded_ = 0;     ///< Rows that it has asked for.
  std::set<int64_t> ticks_; ///< When timers fire.
};

} // namespace

group_actor spawn_group(caf::actor_system& system, group_wiring wiring) {
  return caf::actor_cast<group_actor>(
    system.spawn<running_group>(std::move(wiring)));
}

} // namespace eventd::actors
