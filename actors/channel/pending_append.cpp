// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/pending_append.hpp"

#include <numeric>

#include "actors/base/text/utf8.hpp"

namespace eventd::actors {

/// A conditional request is stored whole, or is a duplicate as a whole. The
/// gate knows its retries, so a later original belongs to another request.
bool pending_append::may_place(append_result& part, size_t begin, size_t end,
                               placement& at) {
  if (part.duplicates > 0 || (part.refusal && *part.refusal != ec::conflict))
    return false;
  size_t duplicates = 0;
  log_offset newest;
  for (auto i = begin; i < end; ++i)
    if (auto original = original_of(i, at)) {
      if (is_other_event(i, *original, at)) {
        refuse_reused_id(part, {begin, i, end}, *original, at);
        return false;
      }
      ++duplicates;
      newest = std::max(newest, *original);
    }
  if (part.refusal)
    return false;
  auto request = static_cast<size_t>(&part - reply.parts.data());
  if (duplicates == 0
      || (duplicates == end - begin
          && newest < conditions->requests[request].from))
    return true;
  settle_as_refused(request, partial_duplicate(newest));
  return false;
}

bool pending_append::is_other_event(size_t i, log_offset original,
                                    placement& at) const {
  if (!is_publish || original == storage::no_offset)
    return false;
  auto differs_from = [&](const event_view& stored) {
    auto& check = at.check ? *at.check : at.check.emplace();
    return check.reuses_id(batch[i], stored, original);
  };
  if (original >= at.first) {
    auto nth = original - at.first;
    return differs_from(batch[has_holes_ ? at.kept[nth] : nth]);
  }
  auto is_found = [&] {
    return at.found && at.found->first_offset <= original
           && original < at.found->end_offset();
  };
  if (at.finder && !is_found())
    at.found = (*at.finder)(original);
  if (is_found())
    return differs_from((*at.found)[original - at.found->first_offset]);
  return findings
         && std::ranges::binary_search(findings->others,
                                       std::pair{i, original});
}

/// Takes back the offsets that the request has got so far.
void pending_append::refuse_reused_id(append_result& part,
                                      event_in_request event,
                                      log_offset original, placement& at) {
  constexpr size_t quoted_bytes_max = 100;
  begin_holes(at);
  stored_ -= part.stored;
  duplicates_ -= part.duplicates;
  part = {};
  at.kept.resize(stored_);
  auto next = at.first + stored_;
  at.window.forget_from(next);
  if (at.check)
    at.check->forget_from(next);
  reply.durable_at = std::min(reply.durable_at, next); // May be its own event.

  auto is_stored = original < next;
  auto own = batch[event.index];
  failure why{
    ec::id_reused,
    (is_stored ? "the event at offset " + std::to_string(original.value)
               : "an earlier event of the batch")
      + " has the id '" + start_and_end(own.id(), quoted_bytes_max)
      + "' and the source '" + start_and_end(own.source(), quoted_bytes_max)
      + "' too, but another type, subject or data; give each new "
        "event its own id",
    "id"};
  if (is_stored)
    why.offset = original.value;
  if (event.end - event.begin > 1) {
    auto place = '[' + std::to_string(event.index - event.begin) + ']';
    why.field = place + ".id";
    why.detail = "event " + place + " of the batch: " + why.detail;
  }
  settle_as_refused(static_cast<size_t>(&part - reply.parts.data()),
                    std::move(why));
}

void pending_append::drop(log_offset original, append_result& part,
                          placement& at) {
  auto has_offset = original != storage::no_offset;
  if (part.duplicates++ == 0 && part.stored == 0) {
    part.first = has_offset ? original : log_offset{};
    part.has_offset = has_offset;
  }
  if (has_offset)
    reply.durable_at = std::max(reply.durable_at, original + 1);
  ++duplicates_;
  begin_holes(at);
}

/// Until the first hole, the stored events are the first ones of the batch.
void pending_append::begin_holes(placement& at) {
  if (std::exchange(has_holes_, true))
    return;
  at.kept.resize(stored_);
  std::iota(at.kept.begin(), at.kept.end(), size_t{0});
}

} // namespace eventd::actors
