// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Erases the parked and failed events of a source that cannot start.

#include <memory>

#include <caf/actor_cast.hpp>

#include "actors/control/runner/source_runner.hpp"
#include "actors/source/failed_events.hpp"

namespace eventd::actors {

/// Edits the stored position, as the SOURCE would. It gives up if that starts
/// meanwhile, and the caller then asks the SOURCE.
struct source_runner::stored_erase
  : std::enable_shared_from_this<stored_erase> {
  stored_erase(source_runner& owner, const child& x, erase_selection what)
    : runner(owner), uid(x.uid), mark(x.mark), selection(std::move(what)),
      home(caf::actor_cast<caf::actor>(owner.core.replicas.at(x.home.value))),
      promise(owner.core.self->make_response_promise<inquiry_answer>()) {}

  void read() {
    auto has_whole = [this](const std::string& whole) {
      position = source_position{whole};
      ask<std::string>([this](const std::string& changes) { erase(changes); },
                       atom::cursor_v, changes_row(uid));
    };
    ask<raft_index>(
      [this, has_whole](raft_index) {
        ask<std::string>(has_whole, atom::cursor_v, uid);
      },
      atom::confirm_v);
  }

  void erase(const std::string& changes) {
    position.catch_up(changes);
    auto selector = event_selector::of(selection);
    if (!selector)
      return fail(selector.error());
    auto marks = erase_stored(position, *selector, selection.is_dry_run);
    answer.erased = selector->take_tally();
    if (marks.empty() || selection.is_dry_run) {
      promise.deliver(answer);
      return;
    }
    // Only the SOURCE can get the newest changes from its channel.
    if (!position.sink().channel.empty())
      return fail({ec::conflict, "it has " + std::to_string(marks.size())
                                   + " such event(s), but cannot start; repair "
                                     "or delete it, and erase again"});
    store(uid, position.next_write(/*allows_changes=*/false).text, [this] {
      store(changes_row(uid), "", [this] { promise.deliver(answer); });
    });
  }

  void store(const std::string& row, std::string text,
             const std::function<void()>& then) {
    ask(then, atom::commit_v,
        cursor_commit{row, storage::no_channel, std::move(text), true});
  }

  template <class... Answer>
  void ask(auto then, auto... message) {
    constexpr std::chrono::seconds timeout{5};
    auto self = shared_from_this();
    runner.core.self->request(home, timeout, std::move(message)...)
      .then(
        [self, then](const Answer&... given) {
          if (self->is_stopped())
            then(given...);
          else
            self->fail({ec::not_ready, "the source is starting or stopping"});
        },
        [self](const caf::error& why) { self->fail(from_caf(why)); });
  }

  bool is_stopped() const {
    auto found = runner.sources_.find(uid);
    return found != runner.sources_.end() && found->second.mark == mark
           && !found->second.actor;
  }

  void fail(const failure& why) { promise.deliver(to_caf(why)); }

  source_runner& runner;
  const std::string uid;
  const uint64_t mark;
  const erase_selection selection;
  const caf::actor home;
  caf::typed_response_promise<inquiry_answer> promise;
  source_position position;
  inquiry_answer answer;
};

caf::result<inquiry_answer>
source_runner::erase_in_position(const child& x, const erase_selection& what) {
  if (x.actor)
    return to_caf(failure{ec::not_ready, "the source is stopping"});
  auto job = std::make_shared<stored_erase>(*this, x, what);
  job->read();
  return job->promise;
}

} // namespace eventd::actors
