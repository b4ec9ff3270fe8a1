// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/shorthand.hpp"

#include "actors/base/filter/shorthand.hpp"
#include "actors/base/object/document.hpp"
#include "actors/base/object/duration.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

result<std::string> iso_duration(const std::string& text) {
  if (text.starts_with('P'))
    return text;
  auto ms = actors::parse_typed_duration(text);
  if (!ms)
    return failure{ec::invalid_config, ms.error().detail};
  return actors::to_iso_duration(*ms);
}

result<std::pair<std::string, std::string>>
parse_pair(const std::string& text) {
  auto equals = text.find('=');
  if (equals == 0 || equals == text.npos)
    return failure{ec::invalid_config, "'" + text + "' is not KEY=VALUE"};
  return std::pair{text.substr(0, equals), text.substr(equals + 1)};
}

std::optional<std::string> removed_key(const std::string& text) {
  if (text.size() < 2 || !text.ends_with('-') || text.find('=') != text.npos)
    return {};
  return text.substr(0, text.size() - 1);
}

std::string sql_string(std::string_view text) {
  std::string quoted = "'";
  for (auto c : text)
    quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + '\'';
}

/// A single word counts too, because it is more likely half a pair than SQL.
static bool is_attribute_pair(std::string_view text) {
  if (text.find_first_of(" =<>(") == text.npos)
    return true;
  auto name = take_word(text, '=');
  return !name.empty()
         && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789")
              == name.npos
         && !text.starts_with('\'') && text.find(" AND ") == text.npos
         && text.find(" OR ") == text.npos;
}

result<void> place_filters(boost::json::object& manifest, bool is_trigger) {
  const auto typed = array_at(manifest, {"spec", "filter"});
  if (typed.empty())
    return {};
  auto& spec = manifest["spec"].as_object();
  spec.stable_erase("filter");
  auto refuse = [](const std::string& why) {
    return failure{ec::invalid_config, why, "--filter"};
  };
  boost::json::object attributes;
  std::vector<std::string> conditions;
  for (const auto& each : typed) {
    auto text = text_of(each);
    if (!is_attribute_pair(text)) {
      auto sql = EVENTD_TRY(tools::filter_sql(text));
      conditions.push_back('(' + sql + ')');
      continue;
    }
    auto pair = parse_pair(text);
    if (!pair)
      return refuse(pair.error().detail);
    const auto& [name, value] = *pair;
    if (value.contains('*'))
      return refuse(actors::key_value{name, value}.sql().error().detail.substr(
                      std::size("filter:"))
                    + ", with --filter-sql");
    if (!attributes.emplace(name, value).second)
      return refuse(name + " is set twice");
    if (!is_trigger && value.find('\\') != value.npos)
      return refuse("a value with a backslash needs --filter-sql");
    if (!is_trigger)
      conditions.push_back(name + " = " + sql_string(value));
  }
  if (is_trigger && !attributes.empty())
    spec["filter"].emplace_object()["attributes"] = std::move(attributes);
  if (conditions.empty())
    return {};
  auto& filter = actors::ensure_object(
    manifest["metadata"].as_object()["annotations"])["eventd.dev/filter"];
  if (!filter.is_null())
    conditions.push_back('(' + text_of(filter) + ')');
  std::string sql;
  for (const auto& condition : conditions)
    sql += (sql.empty() ? "" : " AND ") + condition;
  filter = sql;
  return {};
}

} // namespace eventd::eventctl
