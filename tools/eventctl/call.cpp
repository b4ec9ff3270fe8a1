// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <chrono>
#include <iostream>
#include <memory>

#include "runtime/gateway/bus/call_text.hpp"
#include "storage/model/try.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/data_flag.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct call_options {
  std::string group;
  std::string member;
  bool has_member = false; ///< An empty id must not call any member.
  bool holder = false;
  bool all = false;
  std::string method;
  std::string rule = "all";
  bool keep = false;
  int64_t timeout_s = runtime::call_ms_default / 1'000;
  std::string data;
  std::string content_type;
};

/// Progress can extend a call to this many times its timeout. The client
/// receives nothing in that time.
constexpr int64_t call_waits_max = 10;

constexpr auto call_footer = R"(Examples:
  eventctl call default/agents --data '{"ask":"load"}'
  eventctl call default/agents --member a1 --timeout 30
  eventctl call default/controllers --holder --method config
  eventctl call default/agents --all --require quorum --keep --data @rules.json

A call is never retried. Exit codes: 0 done, 3 nobody takes calls, 5 the server
is unreachable, 6 too few members succeeded, 7 the member failed, 8 no answer:
the call may have been carried out.)";

result<tools::http_request> call_request(const tools::object_ref& group,
                                         const call_options& x) {
  auto path = EVENTD_TRY(x.has_member ? member_path(group, x.member, "--member")
                                      : result<std::string>{group.path()});
  path += x.all ? "/call-all" : x.holder ? "/holder/call" : "/call";
  path += tools::query_of({{"require", x.all ? x.rule : ""},
                           {"keep", x.keep ? "1" : ""},
                           {"method", x.method}});
  auto data = EVENTD_TRY(data_of(x.data, x.content_type));
  tools::header_list headers{{"Prefer", "wait=" + std::to_string(x.timeout_s)}};
  auto type = x.content_type.empty() ? tools::guess_type(data) : x.content_type;
  if (!type.empty())
    headers.emplace_back("Content-Type", type);
  return tools::http_request{.method = "POST",
                             .target = path,
                             .headers = headers,
                             .body = std::move(data),
                             .is_once = true};
}

std::string reply_cell(std::string_view row) {
  if (auto error = raw_at(row, "error"); !error.empty())
    return cell_at(error, "code") + ": " + cell_at(error, "message");
  if (!raw_at(row, "replyBase64").empty())
    return "<binary; see -o json>";
  return cell_at(row, "reply");
}

std::string replies_table(const std::vector<std::string_view>& results) {
  std::vector<table_row> rows{{"MEMBER", "STATUS", "TIME", "ANSWER"}};
  for (auto x : results)
    rows.push_back({cell_at(x, "member"), cell_at(x, "status"),
                    cell_at(x, "ms") + "ms", reply_cell(x)});
  return to_text(rows, false);
}

/// Returns the answer of one member in the form of a row of a call to all.
std::string reply_row(const tools::http_answer& x, int64_t took_ms) {
  std::string text;
  runtime::cloudevents::json_object_writer out{text};
  auto is_gone = !x.ok() && raw_at(x.body, "memberStatus").empty();
  out.string("member", x.header("Eventd-Member"));
  out.string("status", x.ok() ? "ok" : is_gone ? "gone" : "error");
  out.number("ms", took_ms);
  if (x.ok()) {
    runtime::write_body(out, "reply",
                        {std::string{x.header("Content-Type")}, x.body});
  } else {
    auto error = out.object("error");
    for (auto name : {"code", "message"})
      if (auto value = raw_at(x.body, name); !value.empty())
        error.raw(name, value);
    error.close();
  }
  out.close();
  return text;
}

/// Reports an answer that has no row.
exit_code report_rowless(const tools::http_answer& x) {
  auto why = tools::failure_of(x.status, x.body);
  // A proxy that gives up may already have passed the call on.
  if (x.ok()
      || ((x.status == 502 || x.status == 504) && why != ec::reply_timeout))
    why.code = ec::outcome_unknown;
  return tools::report(why);
}

exit_code show_reply(const tools::http_answer& x, int64_t took_ms,
                     output_format format) {
  if (x.header("Eventd-Member").empty())
    return report_rowless(x);
  auto row = reply_row(x, took_ms);
  std::cout << (is_table(format) ? replies_table({row})
                                 : document_of(row, format));
  if (x.ok())
    return exit_code::ok;
  auto code = tools::report(tools::failure_of(x.status, x.body));
  return cell_at(row, "status") == "gone" ? exit_code::no_answer : code;
}

exit_code show_replies(const tools::http_answer& x, output_format format) {
  auto rows = elements_at(x.body, "results");
  if (rows.empty())
    return report_rowless(x);
  std::cout << (is_table(format) ? replies_table(rows)
                                 : document_of(x.body, format));
  if (x.ok())
    return exit_code::ok;
  auto counts = raw_at(x.body, "counts");
  auto asked = std::to_string(rows.size());
  std::cerr << "error: " << cell_at(counts, "ok") << " of " << asked
            << " members succeeded, too few for --require "
            << cell_at(x.body, "require") << '\n';
  if (raw_at(counts, "ok") != "0")
    return exit_code::partial;
  return raw_at(counts, "error") == asked ? exit_code::member_failed
                                          : exit_code::no_answer;
}

exit_code run_call(const globals& shared, const call_options& x) {
  using namespace std::chrono;
  auto format = format_of(shared);
  if (format == output_format::name)
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto group = group_named(shared, x.group);
  if (!group)
    return tools::report(group.error());
  auto request = call_request(*group, x);
  if (!request)
    return tools::report(request.error());
  tools::client_options how;
  how.answer_timeout
    = how.connect_timeout + seconds{x.timeout_s * call_waits_max};
  auto server = client_of(shared, how);
  if (!server)
    return tools::report(server.error());
  auto began = steady_clock::now();
  auto answer = server->send(*request);
  if (!answer)
    return tools::report(answer.error());
  auto took_ms = (steady_clock::now() - began) / milliseconds{1};
  return x.all ? show_replies(*answer, format)
               : show_reply(*answer, took_ms, format);
}

} // namespace

void add_call(tools::command app, const globals& shared) {
  auto x = std::make_shared<call_options>();
  auto command = app.add_subcommand(
    "call", "Call members of a group, and print a row for each answer");
  command.footer(call_footer);
  command.add_option("GROUP", &x->group, "[NAMESPACE/]NAME").required();
  command.add_option("--member", &x->member, "Call this member; default: any");
  command.add_flag("--all", x->all, "Call all members").excludes("--member");
  command.add_flag("--holder", x->holder, "Call the group's active consumer")
    .excludes("--member")
    .excludes("--all");
  command
    .add_option("--method", &x->method, "Method name to pass to the member")
    .not_empty("the name of a method cannot be empty");
  command.add_option("--require", &x->rule, "How many members must succeed")
    .one_of({"all", "quorum", "any"})
    .show_default()
    .needs("--all");
  command.add_flag("--keep", x->keep, "Also call the members that join later")
    .needs("--all");
  command
    .add_option("--timeout", &x->timeout_s, "Seconds to wait for an answer")
    .in_seconds()
    .between(1, runtime::call_ms_max / 1'000)
    .show_default();
  command.add_option("--data", &x->data, "TEXT, @FILE, or - for stdin");
  command.add_option("--content-type", &x->content_type,
                     "Media type of the data; default: guessed from the data");
  command.when_parsed(
    [command, x] { x->has_member = command.has("--member"); });
  command.runs([&shared, x] { return run_call(shared, *x); });
}

} // namespace eventd::eventctl
