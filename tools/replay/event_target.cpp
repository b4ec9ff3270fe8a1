// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/event_target.hpp"

namespace eventd::replay {

namespace {

/// The target of a dry run.
class counting_target final : public event_target {
public:
  explicit counting_target(const counters& so_far) : done_(so_far) {}

  result<void> take(const stored_event& event) override {
    ++done_.events;
    done_.bytes += event.json.size();
    return {};
  }

  counters done() const override { return done_; }

private:
  counters done_;
};

} // namespace

result<std::unique_ptr<event_target>>
make_target(const options& to, const counters& so_far,
            std::optional<uint64_t> output_bytes, wait_hook on_wait) {
  if (to.typed.is_dry_run)
    return std::make_unique<counting_target>(so_far);
  if (to.sink || to.into)
    return make_http_target(to, so_far, std::move(on_wait));
  return make_file_target(to.typed.output, so_far, output_bytes);
}

} // namespace eventd::replay
