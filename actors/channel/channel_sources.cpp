// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The CHANNEL makes sure that only one SOURCE at a time appends for a source,
// and that this SOURCE knows what the earlier ones have stored.

#include <string>
#include <utility>

#include "actors/channel/channel.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

caf::error lost_claim() {
  return to_caf(failure{
    ec::fenced,
    "the channel has restarted, or the source also runs somewhere else"});
}

} // namespace

caf::result<uint64_t, std::string> channel_state::claim(const std::string& uid,
                                                        uint64_t generation) {
  auto token = claims_.grant(uid, generation, wiring_.wall_ms());
  if (token == 0)
    return to_caf(
      failure{ec::fenced, "a newer version of the source is running"});
  auto promise = self_->make_response_promise<uint64_t, std::string>();
  // An empty append is answered only after all earlier appends.
  self_
    ->request(source_sink_actor{self_}, caf::infinite, atom::append_v, uid,
              token, event_batch{})
    .then([this, uid, token, promise](
            const append_result&) { answer_claim(uid, token, promise); },
          [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

void channel_state::answer_claim(
  const std::string& uid, uint64_t token,
  caf::typed_response_promise<uint64_t, std::string> promise) {
  if (memory_) {
    if (const auto* x = claims_.find(uid, token))
      promise.deliver(token, x->position);
    else
      promise.deliver(lost_claim());
    return;
  }
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  auto answer = [token, promise](const std::string& position) mutable {
    promise.deliver(token, position);
  };
  // Confirm the leadership first: a deposed leader may have an old position.
  self_->request(wiring_.shard, caf::infinite, atom::confirm_v)
    .then(
      [this, uid, answer, fail](raft_index) {
        self_
          ->request(wiring_.shard, caf::infinite, atom::cursor_v,
                    storage::position_row(uid))
          .then(answer, fail);
      },
      fail);
}

caf::result<append_result> channel_state::append(const std::string& uid,
                                                 uint64_t token,
                                                 event_batch batch) {
  auto* claim = claims_.find(uid, token);
  if (!claim)
    return lost_claim();
  request x;
  x.batch = std::move(batch);
  x.has_position = true;
  if (auto ok = admit(x); !ok)
    return to_caf(ok.error());
  if (memory_ && !x.batch.empty()) {
    auto field
      = x.batch[x.batch.size() - 1].find_header(storage::position_header);
    if (field && field->value.size() > uid.size())
      claim->position = field->value.substr(uid.size() + 1);
  }
  return accept<append_result>(std::move(x));
}

} // namespace eventd::actors
