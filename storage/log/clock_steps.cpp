// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/clock_steps.hpp"

#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

constexpr uint8_t steps_version = 1;

} // namespace

clock_steps::range clock_steps::around(log_time when) const {
  range x{log_offset{0}, log_offset{~uint64_t{0}}};
  for (auto at = steps_.rbegin(); at != steps_.rend(); ++at) {
    if (at->since <= when) {
      x.first = at->first;
      return x;
    }
    x.end = at->first;
  }
  return x;
}

void clock_steps::add(step x) {
  if (steps_.size() == steps_max)
    steps_.erase(steps_.begin());
  steps_.push_back(x);
}

void clock_steps::went_back(log_offset first, log_time since, log_time before) {
  add({first, since, before});
}

bool clock_steps::went_ahead(log_offset first, log_time since, log_time last) {
  if (steps_.empty() || steps_.back().before.value == 0)
    return false;
  // The step back was right if the clock has passed its old time by running, or
  // has not reached it yet.
  if (last >= steps_.back().before || since < steps_.back().before)
    return false;
  steps_.back().since = since;
  steps_.back().before = {};
  add({first, since, {}});
  return true;
}

std::string clock_steps::encode() const {
  std::string out;
  out.push_back(static_cast<char>(steps_version));
  put_varint(out, steps_.size());
  for (const auto& x : steps_) {
    put_varint(out, x.first.value);
    put_varint(out, x.since.value);
    put_varint(out, x.before.value);
  }
  return out;
}

result<clock_steps> clock_steps::decode(std::string_view bytes) {
  byte_reader in{bytes};
  clock_steps x;
  auto version = in.fixed<uint8_t>();
  auto n = in.varint();
  for (uint64_t i = 0; in.ok() && i < n && i < steps_max; ++i) {
    step at;
    at.first = log_offset{in.varint()};
    at.since = log_time{in.varint()};
    at.before = log_time{in.varint()};
    x.steps_.push_back(at);
  }
  if (!in.ok() || version != steps_version || n > steps_max)
    return failure{ec::corrupt_record,
                   "the record of a channel's clock changes is damaged"};
  return x;
}

std::string clock_steps::row_of(channel_id channel) {
  return "clock/" + std::to_string(channel.value);
}

} // namespace eventd::storage
