// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/message_repair.hpp"

#include <algorithm>
#include <vector>

#include "runtime/base/cloudevents/header_codec.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/modes.hpp"
#include "runtime/base/cloudevents/number.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/base/cloudevents/version_map.hpp"
#include "runtime/base/cloudevents/wire.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::engine {

namespace {

namespace ce = cloudevents;

/// JSON with more members, or that is nested deeper, is not taken for an event.
constexpr size_t claimed_members_max = 10'000;
constexpr size_t claimed_depth_max = 512;

/// This leaves room for all that CloudEvents itself names.
constexpr size_t claimed_extensions_max = limits::event_attributes_max - 7;

std::string repaired_uri(std::string_view text) {
  std::string out;
  for (const auto* marks : {"-._~[]@!$&'()*+,;=/?:#%", "-._~/"}) {
    ce::char_set allowed{marks};
    out.clear();
    for (auto c : text)
      if (allowed.has(c))
        out += c;
      else
        ascii::append_hex(out += '%', static_cast<unsigned char>(c),
                          ascii::hex_case::upper);
    if (ce::is_uri_reference(out))
      break;
  }
  return out;
}

std::string repaired_time(std::string_view text) {
  if (parse_rfc3339(text))
    return std::string{text};
  // Seconds or milliseconds since 1970.
  if (auto n = parse_number(text);
      n && (text.size() == 10 || text.size() == 13))
    return to_rfc3339(static_cast<int64_t>(*n)
                      * (text.size() == 10 ? 1'000 : 1));
  // Java ends with the name of the zone in square brackets.
  auto ms = parse_time(text.substr(0, text.find('[')));
  return ms ? to_rfc3339(*ms) : "";
}

std::string repaired_value(std::string_view name, std::string_view value) {
  if (ce::is_named(name))
    value = without_blanks(value);
  if (name == "time")
    return repaired_time(value);
  if (name == "source" || name == "dataschema")
    return repaired_uri(value);
  if (name == "datacontenttype" && !ce::parse_media_type(value))
    value = without_blanks(value.substr(0, value.find_first_of(";,")));
  if (is_utf8(value) && actors::is_clean_string(value))
    return std::string{value};
  std::string out;
  ce::append_encoded(out, value);
  return out;
}

/// Returns false if the attribute has to be dropped.
bool repair_attribute(claimed_event& event, attribute_view& x) {
  auto shown = x.name;
  auto settle = [&](const char* problem, bool is_repaired) {
    event.note(
      shown, std::string{problem}
               + (is_repaired ? ", so it was changed" : ", so it was dropped"));
    return is_repaired;
  };
  if (const auto* problem = ce::name_problem(event.version, x.name)) {
    auto name = ascii::lower(x.name);
    std::erase_if(name,
                  [](char c) { return !ce::is_alpha(c) && !ce::is_digit(c); });
    x.name = event.keep(std::move(name));
    if (!settle(problem, !ce::name_problem(event.version, x.name)))
      return false;
  }
  if (ce::is_server_only(x.name))
    return settle("begins with 'eventd'", false);
  const auto* problem
    = is_utf8(x.value) ? ce::value_problem(event.version, x) : "is not UTF-8";
  if (!problem && x.name == "type" && x.value != without_blanks(x.value))
    problem = "has blanks around it";
  if (!problem)
    return true;
  auto value = event.keep(repaired_value(x.name, x.value));
  if (x.name == "id" && value != x.value)
    event.is_renamed = true;
  x = {x.name, value, attribute_type::string, {}};
  return settle(problem, !ce::value_problem(event.version, x));
}

std::string_view claimed_text(claimed_event& event, const ce::json_value& x) {
  if (x.kind != ce::json_kind::string)
    return x.raw;
  return ce::text_of(x, event.memory).value_or(x.inside());
}

result<std::vector<ce::json_member>> claimed_members(std::string_view text) {
  std::vector<ce::json_member> all;
  ce::json_reader in{text, claimed_depth_max};
  if (!in.open_object())
    return ce::json_failure(in);
  for (ce::json_member x; in.next_member(x); x = {}) {
    if (all.size() == claimed_members_max)
      return failure{ec::invalid_event, "it has too many attributes"};
    if (x.value.kind != ce::json_kind::null)
      all.push_back(x);
  }
  if (in.failed() || !in.at_end())
    return ce::json_failure(in);
  return all;
}

void claim_member(claimed_event& event, const ce::json_member& x) {
  auto type = attribute_type::string;
  if (x.value.kind == ce::json_kind::boolean)
    type = attribute_type::boolean;
  else if (x.value.kind == ce::json_kind::integer && ce::is_int32(x.value.raw))
    type = attribute_type::integer;
  event.attributes.push_back(
    {ce::from_json_name(event.version, claimed_text(event, x.name)),
     claimed_text(event, x.value),
     type,
     {}});
}

/// Also takes line ends, the alphabet for URLs, and missing padding.
std::optional<std::string> from_loose_base64(std::string text) {
  std::erase_if(text,
                [](char c) { return c == '\r' || c == '\n' || c == ' '; });
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  return from_base64(text.append((4 - text.size() % 4) % 4, '='));
}

/// @pre the attributes are repaired
result<void> claim_data(claimed_event& event, const ce::json_member& x) {
  event.kind = data_kind::binary;
  event.data = claimed_text(event, x.value);
  auto type = ce::parse_media_type(event.value_of("datacontenttype"));
  if (!ascii::iequals(claimed_text(event, x.name), "data")
      || (event.version == spec_version::v0_3
          && ce::is_base64_name(event.value_of(ce::data_encoding_name)))) {
    auto bytes = from_loose_base64(std::string{event.data});
    if (!bytes)
      return ce::attribute_failure(x.name.inside(), "is not base64");
    event.data = event.keep(std::move(*bytes));
  } else if (x.value.kind != ce::json_kind::string || !type
             || ce::is_json(*type)) {
    event.data = x.value.raw;
    if (ce::is_json_text(event.data, limits::json_depth_max - 1))
      event.kind = data_kind::json;
    else if (!type)
      event.attributes.push_back(
        {"datacontenttype", "application/json", attribute_type::string, {}});
  } else if (is_utf8(event.data)) {
    event.kind = data_kind::text;
  }
  return {};
}

} // namespace

std::string_view without_blanks(std::string_view x) {
  auto is_blank
    = [](char c) { return c == ' ' || c == '\0' || (c >= '\t' && c <= '\r'); };
  while (!x.empty() && is_blank(x.front()))
    x.remove_prefix(1);
  while (!x.empty() && is_blank(x.back()))
    x.remove_suffix(1);
  return x;
}

void claimed_event::note(std::string_view name, std::string_view problem) {
  if (flaw.empty())
    flaw = ce::attribute_failure(name, problem).detail;
}

std::string_view claimed_event::value_of(std::string_view name) const {
  for (auto i = attributes.size(); i > 0; --i)
    if (attributes[i - 1].name == name)
      return attributes[i - 1].value;
  return {};
}

void claimed_event::set_version(std::string_view text) {
  auto named = ce::version_named(without_blanks(text));
  version = named.value_or(spec_version::v1_0);
  if (!named)
    note("specversion", "is missing or unknown, so 1.0 was assumed");
}

result<bool> claimed_event::read_json(std::string_view text) {
  if (auto unicode = decoded(text, texts.emplace_front()))
    text = *unicode;
  auto members = EVENTD_TRY(claimed_members(without_blanks(text)));
  auto is = [this](const ce::json_member& x, std::string_view name) {
    return ascii::iequals(claimed_text(*this, x.name), name);
  };
  auto is_version = [&](const ce::json_member& x) {
    return is(x, "specversion") || is(x, "cloudeventsversion");
  };
  auto said = std::ranges::find_if(members, is_version);
  set_version(said == members.end() ? "" : claimed_text(*this, said->value));
  const ce::json_member* body = nullptr;
  for (const auto& x : members) {
    if (is(x, "data") || is(x, "data_base64")) {
      if (body && body->value.raw != x.value.raw)
        return ce::attribute_failure("data", "appears twice");
      body = &x;
    } else if (version == spec_version::v0_1 && is(x, "extensions")) {
      if (auto inner = claimed_members(x.value.raw))
        for (const auto& y : *inner)
          claim_member(*this, y);
    } else if (!is_version(x)) {
      claim_member(*this, x);
    }
  }
  repair();
  EVENTD_TRY(body ? claim_data(*this, *body) : result<void>{});
  // Other formats have a "specVersion", too.
  return said != members.end()
         && (said->name.inside() == "specversion"
             || !(value_of("id").empty() || value_of("source").empty()));
}

void claimed_event::repair() {
  std::vector<attribute_view> given{attributes.begin(), attributes.end()};
  attributes.clear();
  // The order of deliveries depends on the key, so it must find room.
  std::stable_partition(given.begin(), given.end(),
                        [](const auto& x) { return x.name == "partitionkey"; });
  size_t extensions = 0;
  for (auto x : given) {
    auto shown = x.name;
    if (!repair_attribute(*this, x))
      continue;
    auto old = std::find_if(attributes.begin(), attributes.end(),
                            [&](const auto& y) { return y.name == x.name; });
    if (old == attributes.end()) {
      if (ce::is_named(x.name) || ++extensions <= claimed_extensions_max)
        attributes.push_back(x);
      else
        note(shown, "is one too many, so it was dropped");
    } else if (old->value != x.value) {
      note(shown, "has two values, so one was dropped");
      is_renamed = is_renamed || x.name == "id" || x.name == "source";
      // Producers add to the headers that they copy, so the last one counts.
      if (x.name == shown)
        *old = x;
    }
  }
}

} // namespace eventd::runtime::engine
