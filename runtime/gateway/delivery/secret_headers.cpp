// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/secret_headers.hpp"

#include <algorithm>
#include <array>

#include "actors/base/object/document.hpp"
#include "actors/base/text/parsing.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/gateway/access/webhook_keys.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime {

namespace {

/// Many servers take no more than this in all headers together.
constexpr size_t secret_header_bytes_max = size_t{8} << 10;

/// Whether eventd sets this header, or it changes how a request is read.
/// @param name in lower case
bool is_reserved_header(std::string_view name) {
  constexpr auto names = std::to_array<std::string_view>(
    {"connection", "expect", "host", "keep-alive", "kn-namespace", "prefer",
     "te", "traceparent", "tracestate", "trailer", "transfer-encoding",
     "upgrade", "webhook-id", "webhook-signature", "webhook-timestamp"});
  constexpr auto prefixes
    = std::to_array<std::string_view>({"ce-", "content-", "eventd-", "proxy-"});
  return std::ranges::count(names, name) > 0
         || std::ranges::any_of(prefixes,
                                [&](auto x) { return name.starts_with(x); })
         || cloudevents::is_forwarded_header(name);
}

/// Returns why the header cannot be sent, or an empty text.
std::string problem_of_header(const actors::header_list& earlier,
                              const std::string& name, std::string_view value) {
  auto is_same = [&](const auto& x) { return ascii::iequals(x.first, name); };
  if (!actors::is_alnum_or(name, "-_."))
    return "is not the name of a header";
  if (is_reserved_header(ascii::lower(name)))
    return "is a header that only eventd may set";
  if (std::ranges::any_of(earlier, is_same))
    return "repeats another header";
  if (value.empty() || !std::ranges::all_of(value, [](char c) {
        return c >= ' ' && c <= '~';
      }))
    return "must have one line of ASCII as its value";
  return {};
}

} // namespace

result<actors::header_list>
read_secret_headers(const boost::json::object& secret) {
  auto data = actors::object_at(secret, "data");
  actors::header_list headers;
  if (actors::string_at(secret, "type") == "kubernetes.io/basic-auth") {
    auto login = access::line_in(data["username"]) + ':'
                 + access::line_in(data["password"]);
    headers.emplace_back("Authorization", "Basic " + to_base64(login));
    data.erase("username");
    data.erase("password");
  }
  for (const auto& entry : data) {
    std::string name{entry.key()};
    auto value = access::line_in(entry.value());
    if (auto why = problem_of_header(headers, name, value); !why.empty())
      return failure{ec::invalid_resource,
                     "has the key '" + name + "', which " + why};
    headers.emplace_back(std::move(name), std::move(value));
  }
  size_t bytes = 0;
  for (const auto& [name, value] : headers)
    bytes += name.size() + value.size();
  if (headers.empty() || bytes > secret_header_bytes_max)
    return failure{ec::invalid_resource,
                   "needs one key for each header, with at most 8 KiB in all"};
  return headers;
}

} // namespace eventd::runtime
