// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>

#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "tools/eventctl/follow.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

struct members_options {
  std::string group;
  bool watch = false;
};

/// Returns a text such as "3/4 (status 503)": the member has got the third kept
/// call, and the fourth has failed.
std::string kept_cell(std::string_view member, const std::string& newest) {
  auto has = raw_at(member, "keptNumber").empty()
               ? "0"
               : cell_at(member, "keptNumber");
  auto error = cell_at(member, "keptError");
  return has + '/' + newest + (error.empty() ? "" : " (" + error + ')');
}

bool member_drains(std::string_view member) {
  return raw_at(member, "draining") == "true";
}

std::string address_cell(std::string_view member) {
  if (!raw_at(member, "session").empty())
    return "session";
  return raw_at(member, "poll") == "true" ? "poll" : cell_at(member, "url");
}

std::string members_table(std::string_view snapshot) {
  std::vector<table_row> rows{
    {"MEMBER", "HOLDER", "AGE", "LEASE", "ADDRESS", "META"}};
  auto keeps = !raw_at(snapshot, "keptNumber").empty();
  if (keeps)
    rows[0].emplace_back("KEPT");
  auto members = elements_at(snapshot, "members");
  auto drains = std::ranges::any_of(members, member_drains);
  if (drains)
    rows[0].emplace_back("STATE");
  auto holder = cell_at(snapshot, "holder");
  for (auto x : members) {
    auto id = cell_at(x, "id");
    auto since = parse_rfc3339(cell_at(x, "since"));
    auto address = address_cell(x);
    rows.push_back(
      {id, id == holder ? "fence=" + cell_at(snapshot, "fence") : "-",
       since ? short_age(runtime::wall_ms() - *since) : "<unknown>",
       cell_at(x, "leaseMs") + "ms", address.empty() ? "-" : address,
       cell_at(x, "meta")});
    if (keeps)
      rows.back().push_back(kept_cell(x, cell_at(snapshot, "keptNumber")));
    if (drains)
      rows.back().emplace_back(member_drains(x) ? "draining" : "-");
  }
  return to_text(rows, false);
}

result<void> show_members(tools::http_client& server,
                          const tools::object_ref& group,
                          output_format format) {
  auto answer = EVENTD_TRY(server.call({.target = group.path() + "/members"}));
  if (raw_at(answer.body, "members").empty())
    return failure{ec::internal,
                   "the server's answer is not a list of members"};
  if (!is_table(format))
    std::cout << document_of(answer.body, format);
  else if (elements_at(answer.body, "members").empty())
    std::cerr << "The group has no members.\n";
  else
    std::cout << members_table(answer.body);
  if (elements_at(answer.body, "members").empty())
    warn_of_unknown_group(server, group);
  return {};
}

/// Returns the rows for one change. The first call also adds the header, and
/// sets `widths`.
std::string presence_table(const sent_event& x, std::vector<size_t>& widths) {
  std::vector<table_row> rows;
  if (widths.empty()) {
    rows.push_back(
      {"REVISION", "CHANGE", "MEMBER", "HOLDER", "REASON", "META"});
    widths = {0, 0, 0, 0, std::string_view{"lease-expired"}.size()};
  }
  auto members = elements_at(x.data, "members");
  if (members.empty())
    members.emplace_back(x.data); // An empty snapshot also gets a row.
  auto holder = cell_at(x.data, "holder");
  for (auto member : members) {
    auto reason = cell_at(member, "reason");
    if (reason.empty() && member_drains(member))
      reason = "draining";
    rows.push_back({x.id, x.name, cell_at(member, "id"), holder, reason,
                    cell_at(member, "meta")});
    for (auto& cell : rows.back())
      if (cell.empty())
        cell = "-";
  }
  return to_text(rows, false, widths);
}

std::string presence_json(const sent_event& x) {
  std::string text;
  runtime::cloudevents::json_object_writer out{text};
  out.string("change", x.name);
  out.close_with(x.data);
  return text;
}

result<void> watch_members(tools::http_client server, const std::string& path,
                           output_format format) {
  tools::event_stream stream{std::move(server)};
  std::string since;
  std::vector<size_t> widths;
  auto open = [&]() -> result<void> {
    auto begun = stream.open({.target = path + "?watch=1" + since});
    return begun ? result<void>{} : begun.error();
  };
  auto print = [&](const sent_event& x) {
    since = "&since=" + tools::percent_encoded(x.id);
    if (x.data.starts_with('{'))
      std::cout << (is_table(format) ? presence_table(x, widths)
                                     : document_of(presence_json(x), format));
  };
  return follow_stream(stream, {open, print});
}

tools::exit_code run_members(const globals& shared, const members_options& x) {
  auto format = format_of(shared);
  if (format == output_format::name)
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto group = group_named(shared, x.group);
  if (!group)
    return tools::report(group.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto path = group->path() + "/members";
  auto done = x.watch ? watch_members(std::move(*server), path, format)
                      : show_members(*server, *group, format);
  return done ? tools::exit_code::ok : tools::report(done.error());
}

} // namespace

void add_members(tools::command app, const globals& shared) {
  auto x = std::make_shared<members_options>();
  auto command = app.add_subcommand("members", "List the members of a group");
  command.footer("Examples:\n"
                 "  eventctl members default/agents\n"
                 "  eventctl members default/agents --watch -o json");
  command.add_option("GROUP", &x->group, "[NAMESPACE/]NAME").required();
  command.add_flag("-w,--watch", x->watch,
                   "Keep running, and print each change");
  command.runs([&shared, x] { return run_members(shared, *x); });
}

} // namespace eventd::eventctl
