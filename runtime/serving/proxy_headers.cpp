// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/serving/proxy_headers.hpp"

#include <set>

#include "runtime/cloudevents/text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using header_names = std::set<std::string, std::less<>>;

/// Returns the names of the headers that concern only one connection, in lower
/// case (RFC 9110 7.6.1).
template <class Fields>
header_names names_for_one_hop(const Fields& fields) {
  header_names made{"connection",
                    "keep-alive",
                    "proxy-authenticate",
                    "proxy-authorization",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade"};
  for (const auto& x : fields)
    if (ascii::iequals(x.name, "connection"))
      for (std::string_view list = x.value; !list.empty();)
        made.insert(ascii::lower(cloudevents::trimmed(take_word(list, ','))));
  return made;
}

/// A page that was opened with a token in its URL names that URL as `Referer`.
bool is_credential(std::string_view name, std::string_view value) {
  return name == "authorization" || name == "sec-websocket-protocol"
         || name.starts_with("impersonate-")
         || (name == "referer" && value.find("access_token=") != value.npos);
}

} // namespace

std::vector<actors::http_header>
headers_for_service(std::span<const cloudevents::field> fields,
                    const proxy_client& client) {
  auto dropped = names_for_one_hop(fields);
  // A Service must be able to trust those that eventd writes.
  dropped.insert({"content-length", "expect", "host", "forwarded",
                  "x-forwarded-host", "x-forwarded-proto", "kn-namespace"});
  std::string host{client.host};
  std::vector<actors::http_header> made{{"Host", host}};
  std::string senders;
  for (const auto& x : fields) {
    auto name = ascii::lower(x.name);
    if (name == "x-forwarded-for")
      senders.append(x.value).append(", ");
    else if (!dropped.contains(name) && !name.starts_with("eventd-")
             && !(client.is_checked && is_credential(name, x.value)))
      made.push_back({std::string{x.name}, std::string{x.value}});
  }
  made.push_back({"X-Forwarded-For", senders.append(client.address)});
  made.push_back({"X-Forwarded-Host", host});
  made.push_back({"X-Forwarded-Proto", client.is_tls ? "https" : "http"});
  return made;
}

std::vector<actors::http_header>
headers_for_client(std::vector<actors::http_header> headers,
                   bool keeps_length) {
  auto dropped = names_for_one_hop(headers);
  dropped.insert("date"); // The gateway writes its own.
  if (!keeps_length)
    dropped.insert("content-length");
  std::erase_if(headers, [&](const actors::http_header& x) {
    return dropped.contains(ascii::lower(x.name));
  });
  return headers;
}

} // namespace eventd::runtime
