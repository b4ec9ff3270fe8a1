// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Stores the changes of a group's members, and publishes their wills.

#include <algorithm>

#include "actors/base/text/named_fields.hpp"
#include "actors/group/presence.hpp"
#include "actors/kind/destination.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// The pause after a failed write, or after a will was not published.
constexpr int64_t presence_pause_ms = 500;

constexpr size_t wills_per_write = 64;

/// The text is never empty, because an empty text would remove the row.
std::string kept_text(const call_body& x) {
  return 'k' + to_fields(x);
}

} // namespace

void presence::write() {
  if (!is_dirty_ || is_writing_
      || !world_.is_due(write_after_ms_, world_.now_ms()))
    return;
  is_dirty_ = false;
  is_writing_ = true;
  wait_for_this_ = std::exchange(wait_for_next_, {});
  keeps_waiting_ = 0;
  auto rows = rows_.changes_of(wanted_, world_.may_use_slots());
  if (wanted_.kept != stored_.kept || has_ended_)
    rows[kept_row] = wanted_kept_ ? kept_text(*wanted_kept_) : std::string{};
  auto what = std::make_shared<written>(take_touched());
  auto then = [this, what, body = wanted_kept_](result<void> done) {
    EVENTD_ASSERT(is_writing_);
    auto waiting = std::exchange(wait_for_this_, {});
    if (done) {
      kept_ = body;
      rows_.on_stored();
      take_over(std::move(*what));
    } else {
      wanted_.touched.merge(what->ids);
      is_dirty_ = true;
      write_after_ms_ = world_.now_ms() + presence_pause_ms;
    }
    is_writing_ = false;
    for (const auto& tell : waiting)
      tell(done);
    write();
  };
  world_.store(std::move(rows), std::move(then));
}

presence::written presence::take_touched() {
  written x{wanted_.mark,
            wanted_.wills,
            wanted_.kept,
            wanted_.changes,
            std::exchange(wanted_.touched, {}),
            {}};
  for (const auto& id : x.ids)
    if (const auto* member = wanted_.find(id))
      x.members.push_back(*member);
  std::ranges::sort(x.members, {}, &group_member::place);
  return x;
}

void presence::take_over(written what) {
  roster_update update;
  for (const auto& id : what.ids) {
    if (const auto* before = stored_.find(id))
      update.gone.push_back(*before);
    stored_.erase(id);
  }
  for (const auto& x : what.members) {
    stored_.put(x);
    update.present.push_back(stored_.find(x.id));
  }
  std::erase_if(update.gone, [&](const group_member& x) {
    const auto* after = stored_.find(x.id);
    return after && after->lease == x.lease;
  });
  for (const auto& x : update.gone) {
    kept_errors_.erase(x.id);
    cut_off_.erase(x.lease);
  }
  stored_.touched.clear();
  stored_.mark = std::move(what.mark);
  stored_.wills = std::move(what.wills);
  stored_.kept = what.kept;
  std::erase_if(wanted_.changes, [&](const roster_change& x) {
    return x.mark.revision <= stored_.mark.revision;
  });
  for (auto& x : what.changes)
    history_.push_back(std::move(x));
  while (history_.size() > limits::member_changes_max)
    history_.pop_front();
  on_stored(update);
  std::erase_if(watchers_, [&](const watcher& x) {
    if (x.after != stored_.mark.revision)
      x.reply(updates_after(x.after));
    return x.after != stored_.mark.revision;
  });
  publish_will();
}

/// Publishes one will at a time. The channel drops a duplicate by its id.
void presence::publish_will() {
  if (wanted_.wills.empty() || is_publishing_
      || !world_.is_due(will_after_ms_, world_.now_ms()))
    return;
  const auto& will = wanted_.wills.front();
  auto is_it = [&](const last_will& x) {
    return x.event.records() == will.event.records();
  };
  if (std::ranges::none_of(stored_.wills, is_it))
    return; // The member's end is not stored yet.
  is_publishing_ = true;
  delivery_request request;
  request.namespace_name = namespace_name_;
  request.target = channel_url(namespace_name_, will.channel);
  request.event = will.event;
  world_.post_event(std::move(request), [this](result<delivery_outcome> x) {
    is_publishing_ = false;
    if (!x || x->status == 429 || x->status >= 500) {
      world_.wake_at(will_after_ms_ = world_.now_ms() + presence_pause_ms);
      return;
    }
    if (x->status / 100 != 2)
      world_.warn("a last will was not published: " + x->error);
    if (has_ended_)
      return;
    EVENTD_ASSERT(!wanted_.wills.empty());
    wanted_.wills.erase(wanted_.wills.begin());
    // Each write stores all remaining wills, so we do not write after each one.
    if (wanted_.wills.size() % wills_per_write == 0)
      is_dirty_ = true;
    write();
    publish_will();
  });
}

} // namespace eventd::actors
