// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/shorthand.hpp"

#include "actors/base/object/duration.hpp"
#include "storage/model/try.hpp"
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

result<void> move_filter_to_sql(boost::json::object& manifest) {
  auto& spec = manifest["spec"].as_object();
  if (!spec.contains("filter"))
    return {};
  std::string sql;
  for (const auto& x : spec["filter"].at("attributes").as_object()) {
    std::string name{x.key()};
    auto value = text_of(x.value());
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789")
          != name.npos
        || value.find('\\') != value.npos)
      return failure{ec::invalid_config,
                     "needs the name of an attribute, and a value without a "
                     "backslash; use --filter-sql for more",
                     "--filter"};
    sql += (sql.empty() ? "" : " AND ") + name + " = '";
    for (auto c : value)
      sql.append(c == '\'' ? 2 : 1, c);
    sql += '\'';
  }
  spec.stable_erase("filter");
  auto& filter = manifest["metadata"]
                   .as_object()
                   .emplace("annotations", boost::json::object{})
                   .first->value()
                   .as_object()["eventd.dev/filter"];
  filter = filter.is_null() ? sql : sql + " AND (" + text_of(filter) + ')';
  return {};
}

result<void> check_filter(const boost::json::value& manifest) {
  if (const auto* all = find_at(manifest, {"spec", "filter", "attributes"}))
    for (const auto& x : all->as_object())
      EVENTD_TRY(tools::check_exact(std::string{x.key()}, text_of(x.value()),
                                    "--filter-sql"));
  return {};
}

} // namespace eventd::eventctl
