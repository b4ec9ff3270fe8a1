// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "storage/model/words.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/selection.hpp"
#include "tools/eventctl/change.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

/// A kind whose objects follow a log.
struct follower_kind {
  std::string word;
  std::string name;
  std::string group;
};

/// Returns what a seek has skipped, and the way back; or an empty text.
std::string note_on_skip(const boost::json::value& moved) {
  auto skipped = text_at(moved, {"skipped"});
  if (skipped.empty())
    return {};
  std::string back;
  if (auto sealed = text_at(moved, {"sealed", "previousOffset"});
      !sealed.empty())
    back = "--to " + sealed + " --partition sealed";
  for (const auto& each : array_at(moved, {"partitions"}))
    back.append(back.empty() ? "--to " : ", --to ")
      .append(text_at(each, {"previousOffset"}))
      .append(" --partition ")
      .append(text_at(each, {"partition"}));
  return "skipped " + skipped + " pending event(s); to go back, seek "
         + (back.empty() ? "--to " + text_at(moved, {"previousOffset"}) : back);
}

exit_code act(const globals& shared, const follower_kind& kind,
              const std::string& text, const std::string& verb,
              const std::string& query, const std::string& done) {
  tools::name_kinds kinds{{kind.word + 's'}};
  if (verb != "seek")
    kinds.others = {"replays"};
  auto candidates = tools::parse_name(text, shared.scope, kinds);
  if (!candidates)
    return tools::report(candidates.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  runtime::read_account account;
  std::vector<std::string> warnings;
  auto x = tools::first_found(*candidates, [&](const tools::object_ref& each) {
    // A second seek would deliver events again, or skip new ones.
    auto answer = server->call({.method = "POST",
                                .target = each.path() + '/' + verb + query,
                                .is_repeatable = verb != "seek"});
    if (!answer)
      return result<void>{answer.error()};
    warnings = warnings_in(answer->headers);
    if (auto moved = parse_answer(answer->body)) {
      account.removed = parse_number(text_at(*moved, {"removed"})).value_or(0);
      warnings.push_back(note_on_skip(*moved));
    }
    return result<void>{};
  });
  if (!x) {
    auto why = x.error();
    if (why.partitions > 1)
      why.detail += ", with --partition";
    return tools::report(why);
  }
  std::cout << x->singular() << '.'
            << (x->plural == "replays" ? "eventd.dev" : kind.group) << '/'
            << x->name << ' ' << done << std::endl;
  for (const auto& warning : warnings)
    if (!warning.empty())
      std::cerr << "warning: " << tools::printable(warning) << '\n';
  for (const auto& omission : account.omissions())
    std::cerr << "note: " << omission << '\n';
  return exit_code::ok;
}

void add_verb(tools::command parent, const globals& shared,
              const follower_kind& kind, const std::string& verb,
              const std::string& done, const char* description) {
  auto name = std::make_shared<std::string>();
  auto command = parent.add_subcommand(verb, description);
  command
    .add_option("NAME", name.get(),
                "[NAMESPACE/]NAME, or [NAMESPACE/]replay/NAME for a replay")
    .required();
  command.runs([&shared, kind, name, verb, done] {
    return act(shared, kind, *name, verb, "", done);
  });
}

tools::command add_follower(tools::command app, const globals& shared,
                            const follower_kind& kind) {
  auto parent
    = app.add_subcommand(kind.word, "Pause, resume or seek a " + kind.name);
  parent.require_subcommand();
  parent.footer("Examples:\n  eventctl " + kind.word
                + " pause billing -n shop\n  eventctl " + kind.word
                + " resume billing -n shop\n  eventctl " + kind.word
                + " seek billing --to 1200\n  eventctl " + kind.word
                + " seek billing --since 1h");
  add_verb(parent, shared, kind, "pause", "paused", "Stop delivering events");
  add_verb(parent, shared, kind, "resume", "resumed",
           "Continue delivering events");
  auto name = std::make_shared<std::string>();
  auto to = std::make_shared<std::string>();
  auto seek
    = parent.add_subcommand("seek", "Continue the delivery from another event");
  seek.add_option("NAME", name.get(), "[NAMESPACE/]NAME").required();
  seek.add_option("--to", to.get(),
                  "OFFSET, earliest, latest or a time such as "
                  "2026-01-31T12:00:00Z");
  auto since = std::make_shared<std::string>();
  seek
    .add_option("--since", since.get(),
                "Go back this long, such as 1h, or to this time")
    .not_empty()
    .excludes("--to");
  seek.when_parsed([seek] {
    if (!seek.has("--to") && !seek.has("--since"))
      tools::refuse_usage("--to is required, or --since");
  });
  auto partition = std::make_shared<std::optional<int64_t>>();
  tools::add_partition_flag(
    seek, *partition,
    "Move only in this partition; an OFFSET needs it if there are several");
  seek.runs([&shared, kind, name, to, since, partition] {
    auto place = since->empty()
                   ? tools::parse_place("--to", *to)
                   : tools::parse_ago("--since", *since, runtime::wall_ms());
    if (!place)
      return tools::report(place.error());
    auto number = *partition ? tools::partition_word(**partition) : "";
    return act(shared, kind, *name, "seek",
               tools::query_of({{"to", *place}, {"partition", number}}),
               "goes on from " + *place
                 + (number.empty() ? "" : " in partition " + number));
  });
  return parent;
}

} // namespace

void add_subscription(tools::command app, const globals& shared) {
  add_follower(app, shared,
               {"subscription", "Subscription", "messaging.knative.dev"})
    .alias("sub");
  add_follower(app, shared, {"trigger", "Trigger", "eventing.knative.dev"});
}

} // namespace eventd::eventctl
