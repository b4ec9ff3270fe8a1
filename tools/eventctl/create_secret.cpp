// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <filesystem>

#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"
#include "tools/eventctl/creation.hpp"
#include "tools/eventctl/shorthand.hpp"

namespace eventd::eventctl {

namespace {

result<void> add_secret_entry(boost::json::value& data, const std::string& key,
                              boost::json::value value) {
  auto& entries = data.is_object() ? data.get_object() : data.emplace_object();
  if (!entries.emplace(key, std::move(value)).second)
    return failure{ec::invalid_config, key + " is set twice"};
  return {};
}

result<void> add_literal(const std::string& text, boost::json::value& data) {
  if (auto key = removed_key(text))
    return add_secret_entry(data, *key, nullptr);
  auto pair = parse_pair(text);
  if (!pair) // The usual error would quote what may be the secret.
    return failure{ec::invalid_config, "write KEY=VALUE"};
  return add_secret_entry(data, pair->first,
                          boost::json::value(to_base64(pair->second)));
}

/// Reads KEY=FILE, or a FILE whose name is the key. Its bytes stay as they are.
result<void> add_secret_file(const std::string& text,
                             boost::json::value& data) {
  auto pair = parse_pair(text);
  auto [key, path]
    = pair ? *pair
           : std::pair{std::filesystem::path{text}.filename().string(), text};
  if (key == "-")
    return failure{ec::invalid_config, "for stdin, write KEY=-"};
  auto bytes = EVENTD_TRY(tools::read_file(path));
  return add_secret_entry(data, key, boost::json::value(to_base64(bytes)));
}

void add_secret_flags(creation& secret) {
  secret.flags.add_list("--from-literal", {"data"},
                        std::string{"KEY=VALUE: an entry; may be repeated"}
                          + (secret.is_update ? "; KEY- removes it" : ""),
                        add_literal);
  secret.flags.add_list("--from-file", {"data"},
                        "KEY=FILE, KEY=- for stdin, or a FILE whose name is "
                        "the key; other users cannot see this value",
                        add_secret_file);
  secret.flags.add("--type", {"type"}, "Type of the Secret; default: Opaque");
}

} // namespace

creatable secret_kind() {
  return {"v1",
          "Secret",
          "a Secret with tokens, keys or headers",
          "  eventctl create secret acme --from-literal X-Api-Key=THE-KEY\n"
          "  eventctl create secret billing --from-file token=billing.token",
          "  eventctl update secret billing --from-file token=new.token",
          add_secret_flags};
}

} // namespace eventd::eventctl
