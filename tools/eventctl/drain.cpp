// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>

#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

struct drain_options {
  std::string group;
  std::string member;
  int64_t timeout_s = 60;
};

/// The longest that eventd waits in one request.
constexpr int64_t drain_wait_s_max = 300;

constexpr auto drain_footer = R"(Examples:
  eventctl drain default/workers w1
  eventctl drain default/workers w1 --timeout 5m

The member gets no new events or calls, and leaves when it has finished those
in flight. Exit codes: 0 it has left, 6 it is still draining at the timeout.)";

/// eventd answers the same for a mistyped id as for a member that has left, so
/// this looks at the list. It returns false if the caller may not see that.
bool is_no_member(tools::http_client& server, const tools::object_ref& group,
                  const drain_options& x) {
  auto list = server.call({.target = group.path() + "/members"});
  if (list && elements_at(list->body, "members").empty())
    warn_of_unknown_group(server, group);
  return list
         && std::ranges::none_of(
           elements_at(list->body, "members"),
           [&](auto member) { return string_at(member, "id") == x.member; });
}

tools::exit_code run_drain(const globals& shared, const drain_options& x) {
  auto group = group_named(shared, x.group);
  if (!group)
    return tools::report(group.error());
  auto path = member_path(*group, x.member, "MEMBER");
  if (!path)
    return tools::report(path.error());
  tools::client_options how;
  how.answer_timeout += std::chrono::seconds{x.timeout_s};
  auto server = client_of(shared, how);
  if (!server)
    return tools::report(server.error());
  auto was_gone = is_no_member(*server, *group, x);
  auto answer = server->call(
    {.method = "POST",
     .target = *path + "/drain?wait=" + std::to_string(x.timeout_s),
     .is_repeatable = true});
  if (!answer)
    return tools::report(answer.error());
  auto left = raw_at(answer->body, "left");
  if (left.empty())
    return tools::report(
      {ec::internal, "the server's answer does not say whether it has left"});
  if (left != "true") {
    std::cerr << "error: " << x.member << " still has work after "
              << x.timeout_s << " s; it is still draining\n";
    return tools::exit_code::partial;
  }
  std::cout << x.member << (was_gone ? " is not a member of " : " has left ")
            << group->text() << '\n';
  return tools::exit_code::ok;
}

} // namespace

void add_drain(tools::command app, const globals& shared) {
  auto x = std::make_shared<drain_options>();
  auto command = app.add_subcommand(
    "drain", "Let a member finish its work, and wait until it has left");
  command.footer(drain_footer);
  command.add_option("GROUP", &x->group, "[NAMESPACE/]NAME").required();
  command.add_option("MEMBER", &x->member, "The id of the member").required();
  command.add_option("--timeout", &x->timeout_s, "Seconds to wait")
    .in_seconds()
    .between(0, drain_wait_s_max)
    .show_default();
  command.runs([&shared, x] { return run_drain(shared, *x); });
}

} // namespace eventd::eventctl
