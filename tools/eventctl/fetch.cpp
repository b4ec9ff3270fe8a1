// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/fetch.hpp"

#include <boost/json/parse.hpp>

#include "storage/model/try.hpp"
#include "tools/client/address.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace json = boost::json;

result<json::value> parse_answer(std::string_view text) {
  boost::system::error_code wrong;
  json::parse_options options;
  options.max_depth = 128; // The headers of a message alone may have 32 levels.
  auto found = json::parse(json::string_view{text.data(), text.size()}, wrong,
                           {}, options);
  if (wrong)
    return failure{ec::internal, "the server's answer is not JSON"};
  return found;
}

result<json::value> fetch(tools::http_client& server, const std::string& path,
                          const std::string& accept) {
  auto answer
    = EVENTD_TRY(server.call({"GET", path, {{"Accept", accept}}, {}}));
  return parse_answer(answer.body);
}

result<json::value> fetch_pages(tools::http_client& server,
                                const std::string& path, const char* cursor,
                                int64_t limit) {
  constexpr int64_t page_max = 10'000; // Some routes refuse more.
  json::array items;
  for (std::string from;;) {
    auto left = std::to_string(std::min(limit - std::ssize(items), page_max));
    auto page = EVENTD_TRY(
      fetch(server, path + tools::query_of({{"limit", left}, {cursor, from}})));
    if (!page.is_object())
      return failure{ec::internal, "the server's answer is not an object"};
    const auto& more = array_at(page, {"items"});
    items.insert(items.end(), more.begin(), more.end());
    from = text_at(page, {"next", cursor});
    if (from.empty() || more.empty() || std::ssize(items) >= limit) {
      page.get_object()["items"] = std::move(items);
      return page;
    }
  }
}

} // namespace eventd::eventctl
