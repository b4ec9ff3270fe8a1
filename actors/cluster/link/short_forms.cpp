// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/short_forms.hpp"

#include <utility>
#include <vector>

#include <caf/make_message.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "actors/base/protocol/features.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/cluster/link/link_bytes.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

using storage::byte_reader, storage::put_varint;

constexpr uint8_t append_mark = 0xf0;
constexpr uint8_t results_mark = 0xf1;

/// In place of `has_offset`: a failure follows.
constexpr uint64_t refusal_follows = 2;

void put_append(std::string& out, const joined_append& x) {
  constexpr size_t head_bytes = 16;
  out.reserve(out.size() + head_bytes + x.events.records().size()
              + x.sizes.size());
  storage::put_fixed(out, append_mark);
  put_varint(out, x.events.size());
  storage::put_string(out, x.events.records());
  put_varint(out, x.sizes.size());
  for (auto size : x.sizes)
    put_varint(out, size);
}

std::optional<caf::message> read_append(byte_reader in) {
  auto count = static_cast<uint32_t>(in.varint());
  auto events = event_batch::open(
    std::make_shared<const std::string>(in.string()), 0, count);
  std::vector<uint32_t> sizes;
  for (auto left = in.varint(); left > 0 && in.ok(); --left)
    sizes.push_back(static_cast<uint32_t>(in.varint()));
  if (!events || !in.at_end())
    return std::nullopt;
  return caf::make_message(atom::append_v,
                           joined_append{std::move(*events), std::move(sizes)});
}

void put_results(std::string& out, const std::vector<append_result>& results,
                 uint32_t version) {
  storage::put_fixed(out, results_mark);
  put_varint(out, results.size());
  for (const auto& x : results) {
    put_varint(out, x.first.value);
    put_varint(out, x.stored);
    put_varint(out, x.duplicates);
    if (x.refusal && version >= feature::v0_15) {
      put_varint(out, refusal_follows);
      put_failure(out, *x.refusal);
    } else {
      put_varint(out, x.has_offset ? 1 : 0);
    }
  }
}

std::optional<caf::message> read_results(byte_reader in) {
  std::vector<append_result> results;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    auto& x = results.emplace_back();
    x.first = log_offset{in.varint()};
    x.stored = static_cast<uint32_t>(in.varint());
    x.duplicates = static_cast<uint32_t>(in.varint());
    auto flag = in.varint();
    x.has_offset = flag != 0;
    if (flag == refusal_follows)
      x.refusal = std::make_shared<const failure>(read_failure(in));
  }
  if (!in.at_end())
    return std::nullopt;
  return caf::make_message(std::move(results));
}

} // namespace

bool put_short_form(std::string& out, const caf::message& x, uint32_t version) {
  if (x.match_elements<atom::append, joined_append>())
    put_append(out, x.get_as<joined_append>(1));
  else if (x.match_elements<std::vector<append_result>>())
    put_results(out, x.get_as<std::vector<append_result>>(0), version);
  else
    return false;
  return true;
}

std::optional<caf::message> read_short_form(std::string_view bytes) {
  byte_reader in{bytes};
  switch (in.fixed<uint8_t>()) {
  case append_mark:
    return read_append(in);
  case results_mark:
    return read_results(in);
  default:
    return std::nullopt;
  }
}

} // namespace eventd::actors
