// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/names.hpp"

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "actors/group/job_names.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::rancher {

namespace {

/// A request beyond these limits is refused. The last two are per connection.
constexpr size_t name_bytes_max = 256;
constexpr size_t names_max = 256;
constexpr size_t groups_max = 16;

/// With the channel's prefix and a hash, this much still fits a label.
constexpr size_t stem_bytes_max = 32;

constexpr cloudevents::char_set letters_and_digits{""};
constexpr cloudevents::char_set event_name_chars{"*._-:/;="};

/// Different handlers and agents get different groups, whatever their names.
std::string group_for(std::string_view key, std::string_view value) {
  auto made = (key == "agent" ? "agent-" : "") + std::string{value};
  if (is_label(made) && is_label(channel_for(made))
      && !value.starts_with("agent-"))
    return made;
  made = std::string{key}.append("-").append(value).substr(0, stem_bytes_max);
  for (auto& c : made)
    c = letters_and_digits.has(c) ? ascii::lower(c) : '-';
  return made + '-' + std::to_string(actors::stable_hash(value));
}

/// Rancher's API calls the agent 5 "1a5".
std::string agent_number(const std::string& id) {
  auto last = id.find_last_not_of("0123456789");
  return id.starts_with("1a") && last == 1 ? id.substr(2) : id;
}

} // namespace

result<event_name> read_name(std::string_view text) {
  auto value = text;
  std::string type{take_word(value, ';')};
  auto key = take_word(value, '=');
  auto is_addressed = key == "handler" || key == "agent";
  if (type.empty() || text.size() > name_bytes_max
      || !event_name_chars.has_all(text) || (is_addressed && value.empty()))
    return failure{ec::invalid_request,
                   "'" + std::string{text.substr(0, name_bytes_max)}
                     + "' must be NAME, NAME;handler=NAME or NAME;agent=ID, in "
                       "at most "
                     + std::to_string(name_bytes_max)
                     + " letters, digits and *._-:/",
                   "name"};
  if (!is_addressed)
    return event_name{std::string{text}};
  return event_name{type, std::string{text.substr(type.size())},
                    group_for(key, value)};
}

std::string channel_for(std::string_view group) {
  return group.empty() ? "rancher" : "rancher-" + std::string{group};
}

std::optional<std::string> name_among(const std::vector<event_name>& names,
                                      const std::string& type) {
  for (const auto& x : names)
    if (actors::fits_pattern(type, x.type))
      return type + x.suffix;
  return {};
}

result<parameters> read_parameters(std::string_view query) {
  parameters all;
  while (!query.empty()) {
    auto pair = take_word(query, '&');
    auto name = percent_decoded(take_word(pair, '='));
    auto value = percent_decoded(pair);
    if (!name || !value)
      return failure{ec::invalid_request,
                     "a % in the query must be followed by two hex digits"};
    all.emplace(std::move(*name), std::move(*value));
  }
  return all;
}

std::string value_of(const parameters& all, const std::string& name) {
  auto found = all.find(name);
  return found == all.end() ? std::string{} : found->second;
}

result<names_by_group> read_wanted(const parameters& all) {
  names_by_group wanted;
  auto agent = agent_number(value_of(all, "agentId"));
  for (auto [at, end] = all.equal_range("eventNames"); at != end; ++at) {
    const auto& text = at->second;
    auto name = EVENTD_TRY(read_name(
      agent.empty() ? text
                    : text.substr(0, text.find(';')) + ";agent=" + agent));
    if (!agent.empty())
      name.suffix.clear();
    wanted[name.group].push_back(name);
  }
  if (wanted.empty() || all.count("eventNames") > names_max
      || wanted.size() - wanted.count("") > groups_max)
    return failure{ec::invalid_request,
                   "eventNames must be given 1 to " + std::to_string(names_max)
                     + " times, for at most " + std::to_string(groups_max)
                     + " handlers and agents",
                   "eventNames"};
  return wanted;
}

std::string reply_name(const reply_address& x) {
  auto made
    = "reply." + x.token + '.' + std::to_string(x.id_hash) + '.' + x.group;
  std::ranges::replace(made, '/', '.');
  return made;
}

std::optional<reply_address> read_reply_name(std::string_view text) {
  auto first = take_word(text, '.');
  std::string token{take_word(text, '.')};
  auto id_hash = parse_number(take_word(text, '.'));
  std::string space{take_word(text, '.')};
  if (first != "reply" || !id_hash || !is_label(space) || !is_label(text))
    return {};
  return reply_address{space.append("/").append(text), token, *id_hash};
}

} // namespace eventd::runtime::rancher
