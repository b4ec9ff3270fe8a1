// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/host/engine_driver.hpp"

#include <string_view>

namespace eventd::actors {

namespace {

failure only_appends() {
  return {ec::invalid_request, "a sink takes events, but cannot be read"};
}

/// MurmurHash2 with the seed that Kafka's clients use.
uint32_t murmur2(std::string_view bytes) {
  constexpr uint32_t m = 0x5bd1e995;
  auto word = [&bytes](size_t size) {
    uint32_t x = 0;
    for (size_t i = 0; i < size; ++i)
      x |= uint32_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    return x;
  };
  auto hash = 0x9747b28cU ^ static_cast<uint32_t>(bytes.size());
  for (; bytes.size() >= 4; bytes.remove_prefix(4)) {
    auto k = word(4) * m;
    hash = (hash * m) ^ ((k ^ k >> 24U) * m);
  }
  if (!bytes.empty())
    hash = (hash ^ word(bytes.size())) * m;
  hash = (hash ^ hash >> 13U) * m;
  return hash ^ hash >> 15U;
}

} // namespace

void engine_log::fetch(log_offset, engine_handler<engine_page> then) {
  then(only_appends());
}

void engine_log::follow(log_offset, engine_handler<engine_page> then) {
  then(only_appends());
}

void engine_log::bounds(engine_handler<log_bounds> then) {
  then(only_appends());
}

void engine_log::locate(log_time, engine_handler<log_offset> then) {
  then(only_appends());
}

void engine_log::position_of(std::string,
                             engine_handler<std::optional<log_offset>> then) {
  then(only_appends());
}

append_report refuse_all(size_t events, const failure& why) {
  return {std::vector<event_outcome>(events, {why.code}), why.detail};
}

uint32_t partition_of(const event_view& event, uint32_t partitions,
                      bool by_subject) {
  if (partitions == 1)
    return 0;
  auto key = event.find("partitionkey");
  if (by_subject && (!key || key->value.empty()))
    key = event.find("subject");
  auto hash = key && !key->value.empty()
                ? murmur2(key->value)
                : murmur2(event.source()) ^ murmur2(event.id());
  return (hash & 0x7fffffffU) % partitions;
}

} // namespace eventd::actors
