// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/lineage.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "actors/base/filter/filter.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The finalizer of SplitMix64: each input bit affects all bits of the result.
uint64_t spread_bits(uint64_t bits) {
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

} // namespace

std::string lineage::text() const {
  std::string out;
  out.reserve(17 * (4 + visits.size()));
  auto put = [&out](uint64_t number) {
    std::array<char, 16> digits{};
    auto* begin = digits.data();
    out.append(begin,
               std::to_chars(begin, begin + digits.size(), number, 16).ptr);
    out += ' ';
  };
  put(path);
  if (digest != 0) {
    out.back() = '.';
    put(digest);
  }
  for (auto x : {origin, repliers, replies})
    put(x);
  for (auto x : visits)
    put(x);
  out.pop_back();
  return out;
}

lineage lineage::parse(std::string_view text) {
  auto take = [&text] {
    auto word = take_word(text);
    uint64_t number = 0;
    std::from_chars(word.data(), word.data() + word.size(), number, 16);
    return number;
  };
  lineage parsed;
  auto first = take_word(text);
  const auto* end = first.data() + first.size();
  const auto* dot = std::from_chars(first.data(), end, parsed.path, 16).ptr;
  if (dot != end)
    std::from_chars(dot + 1, end, parsed.digest, 16);
  for (auto* x : {&parsed.origin, &parsed.repliers, &parsed.replies})
    *x = take();
  while (!text.empty())
    parsed.visits.push_back(take());
  return parsed;
}

void add_digest(uint64_t digest, std::vector<attribute_view>& headers,
                std::string& memory) {
  if (digest == 0)
    return;
  lineage mark;
  // Only an older node uses this origin; see `lineage_after`.
  mark.digest = mark.origin = digest;
  memory = mark.text();
  std::erase_if(headers,
                [](const auto& x) { return x.name == lineage_header; });
  if (std::ranges::count(headers, hops_header, &attribute_view::name) == 0)
    headers.push_back({hops_header, "0", attribute_type::header, {}});
  headers.push_back({lineage_header, memory, attribute_type::header, {}});
}

lineage lineage_of(const event_view& event) {
  auto stored = event.find_header(lineage_header);
  return stored ? lineage::parse(stored->value) : lineage{};
}

std::string event_cause::text() const {
  auto out = std::to_string(offset) + ' ' + std::to_string(stored_at_ms) + ' ';
  out += subscription;
  if (!through.empty())
    out.append(1, '#').append(through);
  return out;
}

event_cause event_cause::parse(std::string_view text) {
  event_cause cause;
  cause.offset = parse_number(take_word(text)).value_or(0);
  cause.stored_at_ms = parse_number(take_word(text)).value_or(0);
  cause.subscription = take_word(text, '#');
  cause.through = text;
  return cause;
}

uint64_t lineage_hash(uint64_t seed,
                      std::initializer_list<std::string_view> texts) {
  auto hash = spread_bits(seed + 0x9e3779b97f4a7c15);
  for (auto text : texts) {
    for (auto c : text) // FNV-1a
      hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
    hash = spread_bits(hash + text.size());
  }
  return hash;
}

uint64_t visit_mark(std::string_view namespace_name, std::string_view channel,
                    bool is_dead_letter) {
  return lineage_hash(is_dead_letter ? 1 : 0, {namespace_name, channel});
}

uint64_t mark_of(const event_filter* filter) {
  return filter ? lineage_hash(0, {filter->text()}) : 0;
}

} // namespace eventd::actors
