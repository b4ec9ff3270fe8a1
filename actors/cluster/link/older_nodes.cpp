// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/older_nodes.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/errors/released_texts.hpp"
#include "actors/base/protocol/features.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr auto counts_of_version_4 = std::to_array(
  {&subscription_status::filter_passed, &subscription_status::filter_rejected,
   &subscription_status::failed, &subscription_status::failed_lacking,
   &subscription_status::failures_in_row});

/// Each hint is a header of this name, with a value such as "window=32".
constexpr std::string_view hint_header = "eventd-group-hint";

void each_hint(auto f, delivery_request& x) {
  f("alone", x.flow.is_alone);
  f("window=", x.flow.window);
  f("backlog=", x.flow.backlog);
}

void each_hint(auto f, delivery_outcome& x) {
  f("broken", x.hints.is_broken);
  f("unconfirmed", x.hints.is_unconfirmed);
  f("one-member", x.hints.is_of_one_member);
  f("busy=", x.hints.busy_member);
}

/// No client can send headers of these names, because they have a space.
void each_secret(auto f, delivery_request& x) {
  f("eventd token", x.secrets.token);
  f("eventd signing", x.secrets.signing);
  f("eventd id", x.signed_id);
}

struct hint_writer {
  header_list& headers;

  void operator()(const std::string& name, bool x) const {
    if (x)
      headers.emplace_back(hint_header, name);
  }

  void operator()(const std::string& name, std::optional<uint64_t> x) const {
    if (x)
      headers.emplace_back(hint_header, name + std::to_string(*x));
  }
};

struct hint_reader {
  std::string_view value;

  void operator()(std::string_view name, bool& x) const {
    x = x || value == name;
  }

  void operator()(std::string_view name, std::optional<uint64_t>& x) const {
    if (value.starts_with(name))
      x = parse_number(value.substr(name.size()));
  }
};

void take_hints(auto& x) {
  for (const auto& [name, value] : x.headers)
    if (name == hint_header)
      each_hint(hint_reader{value}, x);
  std::erase_if(x.headers,
                [](const auto& y) { return y.first == hint_header; });
}

} // namespace

/// The statistics follow the name of the channel, one on each line, without the
/// zeros at the end. Version 3 knows only the first. Versions 1 and 2 never see
/// it, because filters are refused while they are members.
void for_older_node(subscription_status& x, uint32_t version) {
  auto& text = x.channel;
  text += '\n' + std::to_string(x.filter_errors);
  if (version >= feature::inquiries) {
    for (auto count : counts_of_version_4)
      text += '\n' + std::to_string(x.*count);
    text += '\n' + std::to_string(x.last_status);
    if (!x.filter_error.empty()) {
      text += '\n' + x.filter_error;
      return;
    }
  }
  while (text.ends_with("\n0"))
    text.resize(text.size() - 2);
}

void from_older_node(subscription_status& x) {
  auto lines = std::move(x.channel);
  std::string_view text = lines;
  auto number
    = [&text] { return parse_number(take_word(text, '\n')).value_or(0); };
  x.channel = take_word(text, '\n');
  x.filter_errors = number();
  for (auto count : counts_of_version_4)
    x.*count = number();
  x.last_status = static_cast<int32_t>(number());
  x.filter_error = text;
}

/// Only a WORKLOAD takes the secrets out of the headers again.
void for_older_node(delivery_request& x, uint32_t) {
  each_hint(hint_writer{x.headers}, x);
  auto put = [&x](const char* name, const std::string& value) {
    x.headers.emplace_back(name, value);
  };
  if (!x.secrets.empty() && !group_target_of(x.target))
    each_secret(put, x);
}

void from_older_node(delivery_request& x) {
  take_hints(x);
  auto take = [&x](const char* name, std::string& value) {
    auto is_it = [name](const auto& y) { return y.first == name; };
    if (auto y = std::ranges::find_if(x.headers, is_it); y != x.headers.end())
      value = y->second;
    std::erase_if(x.headers, is_it);
  };
  each_secret(take, x);
}

void for_older_node(delivery_outcome& x, uint32_t) {
  each_hint(hint_writer{x.headers}, x);
}

void from_older_node(delivery_outcome& x) {
  take_hints(x);
}

void derive_reason(delivery_outcome& outcome) {
  for (auto [text, reason] : {std::pair{loop_error, attempt_reason::loop},
                              {transform_error, attempt_reason::transform},
                              {redirect_error, attempt_reason::redirect}})
    if (outcome.error.starts_with(text))
      outcome.hints.reason = reason;
}

void derive_reason(inquiry_answer& answer) {
  answer.is_duplicate |= answer.detail.ends_with(duplicate_text);
}

bool is_reason(std::string_view word) {
  constexpr auto old = std::to_array<std::string_view>(
    {"member", "members", "engine", "workload", "port", "connection",
     "requests.storage"});
  return std::ranges::find(old, word) != old.end()
         || (!word.empty() && word[0] >= 'A' && word[0] <= 'Z'
             && word.find('-') == std::string_view::npos);
}

std::string payload_text(const append_report& x) {
  std::string out;
  storage::put_string(out, x.problem);
  for (const auto& event : x.events) {
    storage::put_fixed(out, static_cast<uint8_t>(public_code(event.code)));
    storage::put_varint(out,
                        event.offset.value * 2 + (event.is_duplicate ? 1 : 0));
  }
  return out;
}

/// An outcome that cannot be read is unknown, which `ec::timeout` says.
result<void> read_payload(const std::string& text, append_report& x) {
  storage::byte_reader in{text};
  x.problem = in.string();
  while (in.ok() && !in.at_end()) {
    auto code = in.fixed<uint8_t>();
    auto number = in.varint();
    auto is_known = in.ok() && code < error_table.size();
    x.events.push_back({is_known ? static_cast<ec>(code) : ec::timeout,
                        number % 2 == 1, log_offset{number / 2}});
  }
  return {};
}

std::string payload_text(const cluster_view& x) {
  return json::serialize(x.document);
}

result<void> read_payload(const std::string& text, cluster_view& x) {
  auto document = EVENTD_TRY(parse_document(text));
  x.document = std::move(document);
  return {};
}

/// Each report is a JSON object, so a newer version can add members.
std::vector<std::string> payload_text(const std::vector<source_report>& all) {
  std::vector<std::string> texts;
  texts.reserve(all.size());
  for (const auto& x : all)
    texts.push_back(json::serialize(
      json::object{{"uid", x.uid},
                   {"name", x.name},
                   {"kind", x.kind},
                   {"standing", static_cast<uint64_t>(x.standing)},
                   {"reason", x.reason},
                   {"message", x.message},
                   {"events", x.events},
                   {"failures", x.failures},
                   {"figures", x.statistics},
                   {"status", x.status}}));
  return texts;
}

/// One report that cannot be read must not hide the others.
result<void> read_payload(const std::vector<std::string>& texts,
                          std::vector<source_report>& all) {
  for (const auto& text : texts) {
    auto document = parse_document(text);
    if (!document)
      continue;
    auto& made = all.emplace_back();
    made.uid = string_at(*document, "uid");
    made.name = string_at(*document, "name");
    made.kind = string_at(*document, "kind");
    made.standing = static_cast<source_standing>(
      std::min<uint64_t>(number_at(*document, "standing"),
                         static_cast<uint64_t>(source_standing::broken)));
    made.reason = string_at(*document, "reason");
    made.message = string_at(*document, "message");
    made.events = number_at(*document, "events");
    made.failures = number_at(*document, "failures");
    made.statistics = object_at(*document, "figures");
    made.status = object_at(*document, "status");
  }
  return {};
}

} // namespace eventd::actors
