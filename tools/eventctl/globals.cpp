// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/globals.hpp"

#include <unistd.h>

#include "runtime/bus/member_text.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::eventctl {

result<tools::http_client> client_of(const globals& x,
                                     tools::client_options how) {
  if (!x.server)
    return x.server.error();
  how.stop = &tools::interrupted();
  return tools::http_client{x.server->address, how};
}

result<object_name> split_name(const globals& x, const std::string& text) {
  auto slash = text.find('/');
  if (slash == text.npos)
    return object_name{x.scope.ns(), text};
  if (!x.scope.flag.empty() && text.substr(0, slash) != x.scope.ns())
    return failure{ec::invalid_config,
                   "'" + text + "' and -n " + x.scope.ns()
                     + " name different namespaces; leave out one of them"};
  return object_name{text.substr(0, slash), text.substr(slash + 1)};
}

result<std::string> member_path(const std::string& group, const std::string& id,
                                const char* flag) {
  auto path = tools::group_path(group);
  if (!path)
    return path;
  if (auto ok = runtime::check_member_id(id); !ok)
    return failure{ec::invalid_config, ok.error().detail, flag};
  return *path + "/members/" + tools::percent_encoded(id);
}

output_format format_of(const globals& x) {
  if (x.output == "yaml")
    return output_format::yaml;
  if (x.output == "json" || (x.output.empty() && !isatty(STDOUT_FILENO)))
    return output_format::json;
  if (x.output == "wide")
    return output_format::wide;
  if (x.output == "name")
    return output_format::name;
  return output_format::table;
}

bool colors_of(const globals& x) {
  return !x.no_color && tools::environment("NO_COLOR").empty()
         && isatty(STDOUT_FILENO) != 0;
}

} // namespace eventd::eventctl
