// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/source_view.hpp"

#include "actors/source/plan.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

void source_view::add_output(const std::string& text) {
  output_ += text;
  keep_last_lines(output_, note_bytes_max);
}

void source_view::note_failure(const instance& x,
                               const std::optional<failure>& error,
                               int64_t wall_ms) {
  ++failures_;
  pod_ = x.pod.name;
  failed_ms_ = wall_ms;
  message_ = x.pod.message;
  if (!error)
    reason_ = "ProgramEnded";
  else
    reason_ = x.from->launch->image.empty() ? reason_for(*error) : x.pod.reason;
}

source_report source_view::report(source_report base, const instance* x) const {
  base.failures = failures_;
  base.statistics["events"] = 0;
  if (failures_ > 0) {
    base.statistics["lastError"] = message_;
    base.statistics["lastErrorTime"] = format_time(failed_ms_);
  }
  if (!output_.empty())
    base.statistics["output"] = output_;
  if (x && x->pod.is_ready) {
    base.standing = source_standing::running;
  } else if (x && x->is_active() && x->pod.name == pod_) {
    base.standing = source_standing::failing;
    base.reason = reason_;
    base.message = message_;
    if (x->is_dry_run)
      base.message += old_template_stays;
  }
  return base;
}

} // namespace eventd::actors
