// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The named fields that follow a message since `feature::tails`.

#pragma once

#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/node_interfaces.hpp"

namespace eventd::actors {

void each_field(auto& f, backlog& x) {
  f("pending", x.pending);
  f("retrying", x.retrying);
  f("status", x.retry_status);
  f("reason", x.reason);
  f("block", x.block);
  f("since", x.since_ms);
  f("late", x.is_late);
  f("message", x.message);
  f("lost", x.lost);
  f("loss", x.loss);
  f("unwanted", x.counts_unwanted);
  f("at", x.lost_ms);
  f("losing", x.is_losing);
  f("filter", x.filter_fails);
  f("postponed", x.postponed);
  f("aboveLow", x.above_low);
  f("private", x.may_quote_events);
  f("sinceSeek", x.open_since_seek);
}

void each_field(auto& f, report_query& x) {
  f("chosen", x.chosen);
}

void each_field(auto& f, dedup_report& x) {
  f("window", x.window_ms);
  f("set", x.is_set);
  f("lost", x.lost_until_ms);
  f("cause", x.cause);
  f("stream", x.stream_window_ms);
  f("retries", x.retry_window_ms);
}

void each_field(auto& f, erased_report& x) {
  f("count", x.count);
  f("version", x.version.value);
}

void each_field(auto& f, read_result& x) {
  f("erased", x.erased);
}

void each_field(auto& f, channel_status& x) {
  f("erased", x.erased);
  f("dedup", x.dedup);
  f("scheduled", x.scheduled);
  f("earliest", x.earliest_ms);
  f("removed", x.removed_until_ms);
  f("sealed", x.is_sealed);
  f("held", x.held);
}

void each_field(auto& f, subscription_status& x) {
  f("filterErrors", x.filter_errors);
  f("passed", x.filter_passed);
  f("rejected", x.filter_rejected);
  f("filterError", x.filter_error);
  f("failed", x.failed);
  f("lacking", x.failed_lacking);
  f("inRow", x.failures_in_row);
  f("status", x.last_status);
  f("oldest", x.oldest);
  f("passedSeal", x.has_passed_seal);
  f("erased", x.erased);
  f("filterFrom", x.filter_from);
}

void each_field(auto& f, delivery_request& x) {
  f("alone", x.flow.is_alone);
  f("window", x.flow.window);
  f("backlog", x.flow.backlog);
  f("token", x.secrets.token);
  f("signing", x.secrets.signing);
  f("signedId", x.signed_id);
  f("headersSecret", x.secrets.headers);
  f("partition", x.origin.partition);
}

void each_field(auto& f, delivery_outcome& x) {
  f("unreachable", x.hints.is_unreachable);
  f("broken", x.hints.is_broken);
  f("unconfirmed", x.hints.is_unconfirmed);
  f("oneMember", x.hints.is_of_one_member);
  f("busy", x.hints.busy_member);
  f("reason", x.hints.reason);
}

} // namespace eventd::actors
