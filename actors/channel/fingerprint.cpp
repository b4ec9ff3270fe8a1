// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/fingerprint.hpp"

#include <bit>
#include <cstring>

#include "actors/channel/lineage.hpp"
#include "actors/channel/timer_mark.hpp"
#include "storage/index/index_files.hpp"

namespace eventd::actors {

namespace {

struct sip_state {
  uint64_t v0, v1, v2, v3;

  void round() {
    v0 += v1;
    v2 += v3;
    v1 = std::rotl(v1, 13) ^ v0;
    v3 = std::rotl(v3, 16) ^ v2;
    v0 = std::rotl(v0, 32) + v3;
    v2 += v1;
    v1 = std::rotl(v1, 17) ^ v2;
    v3 = std::rotl(v3, 21) ^ v0;
    v2 = std::rotl(v2, 32);
  }

  void absorb(uint64_t word) {
    v3 ^= word;
    round();
    v0 ^= word;
  }

  uint64_t finish() {
    round();
    round();
    round();
    return v0 ^ v1 ^ v2 ^ v3;
  }
};

/// Adds the path and the digest of an event that did not come from a publisher.
/// An older node writes only the round, and only in a Broker.
void add_lineage(std::string& key, const event_view& event) {
  auto round = event.find_header(rounds_header);
  auto way = event.find_header(lineage_header);
  if (!round && !way)
    return;
  key.append(1, '\1').append(event.type()).append(1, '\1');
  if (round)
    key.append(round->value);
  if (way)
    key.append(1, '\1').append(way->value.substr(0, way->value.find(' ')));
}

[[gnu::always_inline]] inline void write_plain_key(std::string& key,
                                                   const event_view& event) {
  key.assign(event.source()).push_back('\0');
  key.append(event.id());
  if (auto failed_at = event.find("knativeerrordest"))
    key.append(1, '\0').append(failed_at->value);
}

[[gnu::always_inline]] inline fingerprint
fingerprint_of_key(std::string_view key, const sip_words& secret) {
  auto [first, second] = sip_hash(secret, key);
  return {static_cast<uint32_t>(second), static_cast<uint32_t>(first >> 32U),
          static_cast<uint32_t>(first)};
}

} // namespace

/// No part may hold a control character, so the join is unambiguous. Dead
/// letters and many replies keep the id of their event, so the key also says
/// where an event failed, and which subscriptions it came through.
void write_dedup_key(std::string& key, const event_view& event) {
  write_plain_key(key, event);
  if (event.find_header(hops_header))
    add_lineage(key, event);
}

[[gnu::flatten]] sip_words sip_hash(const sip_words& secret,
                                    std::string_view bytes) {
  static_assert(std::endian::native == std::endian::little);
  sip_state state{
    secret[0] ^ 0x736f6d6570736575, secret[1] ^ 0x646f72616e646f83,
    secret[0] ^ 0x6c7967656e657261, secret[1] ^ 0x7465646279746573};
  auto length = uint64_t{bytes.size()};
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    uint64_t word = 0;
    std::memcpy(&word, bytes.data(), 8);
    state.absorb(word);
  }
  uint64_t last = 0;
  for (; !bytes.empty(); bytes.remove_suffix(1))
    last = last << 8U | static_cast<unsigned char>(bytes.back());
  state.absorb(length << 56U | last);
  state.v2 ^= 0xee;
  auto first = state.finish();
  state.v1 ^= 0xdd;
  return {first, state.finish()};
}

const sip_words& process_secret() {
  static const auto secret = storage::draw_index_secret();
  return secret;
}

fingerprint fingerprint_of(const event_view& event, const sip_words& secret) {
  thread_local std::string key;
  write_dedup_key(key, event);
  return fingerprint_of_key(key, secret);
}

fingerprint plain_fingerprint_of(const event_view& event,
                                 const sip_words& secret) {
  std::string key;
  write_plain_key(key, event);
  return fingerprint_of_key(key, secret);
}

std::vector<std::string> dedup_keys_of(const event_view& event) {
  std::vector<std::string> keys(1);
  write_dedup_key(keys.back(), event);
  if (has_timer_mark(event))
    write_plain_key(keys.emplace_back(), event);
  return keys;
}

fingerprint fingerprint_of(std::string_view key, const sip_words& secret) {
  return fingerprint_of_key(key, secret);
}

} // namespace eventd::actors
