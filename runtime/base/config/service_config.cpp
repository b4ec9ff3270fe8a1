// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/service_config.hpp"

#include "runtime/base/config/options.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

void add_service_options(CLI::App& app, std::vector<std::string>& x) {
  add_list_setting(app, "--service", x,
                   "NAMESPACE/NAME=URL: where to send the events for a "
                   "Service; may be repeated or comma-separated");
}

result<actors::service_map>
check_services(const std::vector<std::string>& given) {
  actors::service_map made;
  for (std::string_view text : given) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    auto bad = [&](const std::string& why) {
      return bad_option("service", "'" + std::string{text} + "' " + why);
    };
    auto equals = text.find('=');
    auto name = text.substr(0, equals);
    auto slash = name.find('/');
    if (equals == text.npos || slash == name.npos
        || !is_label(name.substr(0, slash))
        || !is_label(name.substr(slash + 1)))
      return bad("is not NAMESPACE/NAME=URL, such as "
                 "default/shop=http://10.0.0.7:8080");
    std::string url{text.substr(equals + 1)};
    if (auto why = actors::problem_of_url(url); !why.empty())
      return bad("has an invalid URL: " + why);
    auto [known, is_new] = made.emplace(name, url);
    if (!is_new && known->second != url)
      return bad("contradicts an earlier one, " + known->second);
  }
  return made;
}

} // namespace eventd::runtime
