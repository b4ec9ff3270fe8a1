// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/credentials.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/access/identity.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::access {

namespace {

constexpr std::string_view token_parameter = "access_token=";

/// Removes the next item from a list, with its separator and the spaces behind
/// that. Returns the item.
std::string_view take_item(std::string_view& list, char separator) {
  auto item = take_word(list, separator);
  list.remove_prefix(std::min(list.find_first_not_of(' '), list.size()));
  return item;
}

void read_authorization(std::string_view value, credentials& made) {
  auto scheme = take_item(value, ' ');
  if (ascii::iequals(scheme, "bearer")) {
    made.bearer = value;
  } else if (ascii::iequals(scheme, "basic")) {
    auto both = from_base64(value).value_or("");
    if (auto colon = both.find(':'); colon != both.npos) {
      made.user = both.substr(0, colon);
      made.decoded = both.substr(colon + 1);
    }
  }
}

} // namespace

result<credentials> read_credentials(std::span<const cloudevents::field> fields,
                                     std::string_view query) {
  credentials made;
  size_t tokens = 0;
  for (const auto& x : fields) {
    if (ascii::iequals(x.name, "authorization")) {
      ++tokens;
      read_authorization(x.value, made);
    } else if (ascii::iequals(x.name, "impersonate-user")) {
      made.as_user = x.value;
    } else if (ascii::iequals(x.name, "impersonate-group")) {
      made.as_groups.emplace_back(x.value);
    } else if (ascii::iequals(x.name, "sec-websocket-protocol")) {
      for (auto list = x.value; !list.empty();)
        if (auto item = take_item(list, ',');
            item.starts_with(token_protocol)) {
          ++tokens;
          made.decoded
            = from_url_base64(item.substr(token_protocol.size())).value_or("");
        }
    }
  }
  while (!query.empty())
    if (auto item = take_item(query, '&'); item.starts_with(token_parameter)) {
      ++tokens;
      made.is_in_url = true;
      made.decoded
        = percent_decoded(item.substr(token_parameter.size())).value_or("");
    }
  if (tokens > 1)
    return unknown_caller("the request has more than one token");
  if (tokens == 1 && made.token().empty())
    return unknown_caller("the token is empty, or sent in an unknown form");
  return made;
}

std::optional<std::string> without_token(std::string_view query) {
  if (query.find(token_parameter) == query.npos)
    return std::nullopt;
  std::string made;
  while (!query.empty())
    if (auto item = take_item(query, '&'); !item.starts_with(token_parameter))
      made.append(made.empty() ? "" : "&").append(item);
  return made;
}

} // namespace eventd::runtime::access
