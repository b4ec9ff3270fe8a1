// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/globals.hpp"

#include <iostream>

#include <sys/stat.h>
#include <unistd.h>

#include "runtime/gateway/bus/member_text.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::eventctl {

result<tools::http_client> client_of(const globals& x,
                                     tools::client_options how) {
  if (!x.server)
    return x.server.error();
  how.stop = &tools::interrupted();
  return tools::http_client{x.server->address, how};
}

result<tools::object_ref> group_named(const globals& x,
                                      const std::string& text) {
  auto server = client_of(x);
  return server ? tools::find_group(*server, text, x.scope.lenient())
                : server.error();
}

void warn_of_unknown_group(tools::http_client& server,
                           const tools::object_ref& group) {
  auto found = server.call({.target = "/apis/eventd.dev/v1/namespaces/"
                                      + group.ns + "/groups/" + group.name});
  if (!found && found.error() == ec::not_found)
    std::cerr << "warning: " << group.text()
              << " has no members and no Group object; check its name and "
                 "namespace\n";
}

result<std::string> member_path(const tools::object_ref& group,
                                const std::string& id, const char* flag) {
  if (auto ok = runtime::check_member_id(id); !ok)
    return failure{ec::invalid_config, ok.error().detail, flag};
  return group.path() + "/members/" + tools::percent_encoded(id);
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

void make_stdout_private() {
  struct stat file{};
  if (::fstat(STDOUT_FILENO, &file) == 0 && S_ISREG(file.st_mode)
      && ::fchmod(STDOUT_FILENO, file.st_mode & S_IRWXU) != 0)
    std::cerr << "warning: other users may be able to read the output\n";
}

} // namespace eventd::eventctl
