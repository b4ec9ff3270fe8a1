// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/openapi.hpp"

#include <regex>
#include <set>

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

#include "runtime/node/route_list.hpp"
#include "storage/model/ascii.hpp"

using namespace eventd::runtime;

/// This has a name, because the files of a folder may be compiled as one.
namespace described {

namespace json = boost::json;

const json::value& document() {
  static const auto parsed = json::parse(openapi_json());
  return parsed;
}

const json::value& resolved(const json::value& x) {
  const auto* to = x.as_object().if_contains("$ref");
  return to ? document().at_pointer(to->as_string().subview(1)) : x;
}

/// Returns a target for each value that the path's `{resource}` may have.
std::vector<std::string> targets(const std::string& path,
                                 const json::object& item) {
  static const std::regex parameter{"\\{[a-z]+\\}"};
  auto at = path.find("{resource}");
  if (at == path.npos)
    return {std::regex_replace(path, parameter, "x")};
  std::vector<std::string> all;
  for (const auto& each : item.at("parameters").as_array())
    if (const auto& own = resolved(each); own.at("name") == "resource")
      for (const auto& kind : resolved(own.at("schema")).at("enum").as_array())
        all.push_back(std::regex_replace(
          std::string{path}.replace(at, 10, kind.as_string()), parameter, "x"));
  return all;
}

std::string key_of(std::string_view method, const http_route& row) {
  return std::string{method} + ' ' + std::string{row.pattern} + " for kinds "
         + std::to_string(static_cast<int>(row.kinds))
         + (row.needs_websocket ? " as a WebSocket" : "");
}

constexpr std::array methods{"GET",   "PUT",    "POST",
                             "PATCH", "DELETE", "OPTIONS"};

/// Returns the rows that the document's operations reach.
std::set<std::string> rows() {
  std::set<std::string> found;
  for (const auto& [path, item] : document().at("paths").as_object())
    for (const auto* method : methods) {
      const auto* operation
        = item.as_object().if_contains(eventd::ascii::lower(method));
      if (!operation)
        continue;
      auto upgrades = operation->at("responses").as_object().contains("101");
      for (const auto& target : targets(path, item.as_object()))
        for (bool websocket : {false, upgrades}) {
          auto to = all_routes().route(method, target, "x", websocket);
          CAPTURE(method, target);
          CHECK((to.is_allowed && !to.row->pattern.empty()));
          found.insert(key_of(method, *to.row));
        }
    }
  return found;
}

} // namespace described

TEST_CASE("the OpenAPI document has all of eventd's own routes, and no others",
          "[openapi]") {
  auto found = described::rows();
  using table = std::span<const http_route>;
  for (table rows : {table{rest_routes},
                     {queues_routes},
                     {session_routes},
                     {serving_routes}})
    for (const auto& row : rows)
      for (const auto* method : described::methods)
        if (row.allows(method)) {
          auto key = described::key_of(method, row);
          INFO("docs/reference/openapi.yaml lacks " << key);
          CHECK(found.contains(key));
        }
}
