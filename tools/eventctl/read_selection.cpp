// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/read_selection.hpp"

#include <set>
#include <utility>

#include "actors/objects/registry/registry.hpp"
#include "tools/client/event_text.hpp"
#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"

namespace eventd::eventctl {

namespace {

/// Prints one partition after the other, up to where each ends now. Returns the
/// position in the last one.
result<tools::start_place> print_partitions(tools::event_stream& stream,
                                            const tools::channel_name& channel,
                                            tools::event_range range,
                                            uint32_t partitions,
                                            event_printer& printer) {
  if (range.wait_s.value_or(0) > 0 && partitions > 1)
    return failure{ec::invalid_request,
                   channel.text() + " has " + std::to_string(partitions)
                     + " partitions, and --wait works in one only: name it "
                       "with --partition, or use --follow"};
  auto spans = tools::find_spans(stream.client(), channel, range, partitions);
  if (!spans)
    return spans.error();
  tools::start_place position;
  for (size_t i = 0; i < spans->size() && range.limit != 0; ++i) {
    auto one = (*spans)[i].start_of(range);
    if (one.partition == tools::sealed_log || one.wait_s.value_or(0) == 0)
      one.to = std::to_string((*spans)[i].end);
    auto begun = stream.open(channel, one);
    auto events = begun ? printer.print(stream, *begun) : begun.error();
    if (!events)
      return events.error();
    printer.account.removed
      += std::max((*spans)[i].removed, begun->account.removed);
    if (range.limit)
      *range.limit -= *events;
    position
      = {begun->epoch, stream.client().final_field("Eventd-Next-Offset")};
  }
  return position;
}

/// Prints the answer that was opened. Returns the position after it.
result<tools::start_place> print_answer(tools::event_stream& stream,
                                        const tools::stream_position& begun,
                                        event_printer& printer) {
  printer.account = begun.account;
  EVENTD_TRY(printer.print(stream, begun));
  return tools::start_place{begun.epoch,
                            stream.client().final_field("Eventd-Next-Offset")};
}

/// Narrows the range to its last `count` matches, and returns its end.
result<uint64_t> keep_last(tools::event_stream& stream,
                           const tools::channel_name& channel,
                           tools::event_range& range, uint64_t count) {
  auto offset_at = [&](const std::string& place) -> result<uint64_t> {
    auto empty = range;
    empty.from = place;
    empty.to = "earliest";
    empty.wait_s = {};
    auto answer = EVENTD_TRY(
      stream.client().call({.target = channel.events_path() + empty.query()}));
    if (tools::partitions_after_move(answer) > 0)
      return failure{ec::invalid_request,
                     channel.text()
                       + " has moved, so --last needs --partition"};
    return parse_number(stream.client().final_field("Eventd-Next-Offset"))
      .value_or(0);
  };
  auto first = EVENTD_TRY(offset_at(range.from));
  auto end = EVENTD_TRY(offset_at("latest"));
  if (auto to = parse_number(range.to))
    end = std::min(end, *to);
  else if (!range.to.empty())
    end = EVENTD_TRY(offset_at(range.to));
  auto read = [&](std::optional<uint64_t> from,
                  uint64_t to) -> result<std::vector<uint64_t>> {
    auto part = range;
    part.from = from ? std::to_string(*from) : range.from;
    part.to = std::to_string(to);
    part.limit = part.wait_s = {};
    EVENTD_TRY(stream.open(channel, part));
    std::vector<uint64_t> offsets;
    for (std::string_view lines; !(lines = EVENTD_TRY(stream.next())).empty();)
      for (std::string event; !lines.empty(); event.clear())
        if (auto marks = tools::append_unmarked(event, take_word(lines, '\n'));
            marks && marks->offset)
          offsets.push_back(*marks->offset);
    return offsets;
  };
  if (auto from = EVENTD_TRY(tools::find_last(first, end, count, read)))
    range.from = std::to_string(*from);
  return end;
}

/// The sinks for Kafka and RabbitMQ have no events that eventd could read.
result<std::set<std::string>> logs_in_namespace(tools::http_client& server,
                                                const std::string& space) {
  std::set<std::string> names;
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::log
        || (kind->name.ends_with("Sink") && kind->name != "JobSink"))
      continue;
    auto list
      = EVENTD_TRY(fetch(server, "/apis/" + kind->api_version() + "/namespaces/"
                                   + tools::percent_encoded(space) + '/'
                                   + std::string{kind->plural}));
    for (const auto& item : array_at(list, {"items"}))
      names.insert(kind->run_name(text_at(item, {"metadata", "name"})));
  }
  if (names.empty())
    return failure{ec::not_found, "the namespace '" + space
                                    + "' has no channel, Broker or queue"};
  return names;
}

} // namespace

result<tools::start_place> print_selection(tools::event_stream& stream,
                                           const tools::channel_name& channel,
                                           tools::event_range range,
                                           const read_options& x,
                                           event_printer& printer) {
  auto waits = x.follow || range.wait_s.value_or(0) > 0;
  if (x.last && !waits) {
    auto newest = range;
    newest.last = x.last;
    auto begun = stream.open(channel, newest);
    if (begun)
      return print_answer(stream, *begun, printer);
    // The server is older, or the number or the search is too large for it.
    if (begun.error() != ec::invalid_request && begun.error() != ec::timeout)
      return begun.error();
  }
  if (x.last) {
    auto end = keep_last(stream, channel, range, *x.last);
    if (!end) {
      auto why = end.error();
      why.detail += why.partitions > 1 ? ", with --partition" : "";
      return why;
    }
    if (!waits)
      range.to = std::to_string(*end);
    else if (!x.follow)
      range.limit = x.last;
  }
  if (x.follow) {
    EVENTD_TRY(follow_events(stream, channel, range, printer.output()));
    return tools::start_place{};
  }
  auto begun = stream.open(channel, range);
  // The position in an only partition is that of the whole channel.
  auto is_whole = begun && begun->moved_to == 1 && !begun->is_sealed;
  if (begun && (begun->moved_to == 0 || is_whole))
    return print_answer(stream, *begun, printer);
  auto partitions = begun ? begun->moved_to : begun.error().partitions;
  if (!begun && (range.partition || partitions == 0))
    return begun.error();
  if (!x.position_file.empty() && partitions > 1)
    return failure{ec::invalid_config,
                   "each partition of " + channel.text()
                     + " has its own position, so --position-file needs "
                       "--partition"};
  return print_partitions(stream, channel, range, partitions, printer);
}

result<bool> print_namespace(tools::event_stream& stream,
                             const std::string& space,
                             const tools::event_range& range,
                             event_printer& printer) {
  auto has_all = true;
  auto names = EVENTD_TRY(logs_in_namespace(stream.client(), space));
  for (const auto& name : names) {
    auto before = printer.printed;
    auto earlier = std::exchange(printer.account, {});
    auto done = print_selection(stream, {space, name}, range, {}, printer);
    printer.account.add(earlier);
    if (auto count = printer.printed - before; count > 0)
      std::cerr << count << " event(s) from " << name << '\n';
    if (done)
      continue;
    if (tools::interrupted() || done.error() == ec::io_error)
      return done.error();
    has_all = false;
    std::cerr << "incomplete: " << name
              << " cannot be read: " << tools::one_line(done.error()) << '\n';
  }
  return has_all;
}

} // namespace eventd::eventctl
