// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/secret_value.hpp"

#include "storage/model/base64.hpp"

namespace eventd::actors {

secret_key read_secret_key(strict_reader fields) {
  secret_key selector{fields.string("name").value_or(""),
                      fields.string("key").value_or("")};
  if (selector.name.empty())
    fields.refuse("name", "is required: give the name of the Secret");
  if (selector.key.empty())
    fields.refuse("key",
                  "is required: give the key of the value in the Secret");
  return selector;
}

result<std::string> secret_value(const source_context& in,
                                 std::string_view namespace_name,
                                 const secret_key& from) {
  auto refuse = [](const std::string& why) {
    return failure{ec::invalid_resource, why, because{"SecretNotFound"}};
  };
  auto name = "Secret '" + from.name + "'";
  auto secret
    = in.find({"v1", "Secret", std::string{namespace_name}, from.name});
  if (!secret)
    return refuse("there is no " + name + " in this namespace");
  const auto& data = object_at(*secret, "data");
  const auto* entry = data.if_contains(from.key);
  if (entry == nullptr || !entry->is_string())
    return refuse(name + " has no key '" + from.key + "'");
  auto value = from_base64(entry->get_string()).value_or("");
  while (value.ends_with('\n') || value.ends_with('\r'))
    value.pop_back();
  if (value.empty())
    return refuse("the value '" + from.key + "' of " + name + " is empty");
  return value;
}

} // namespace eventd::actors
