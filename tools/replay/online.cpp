// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <chrono>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/partition.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/event_text.hpp"
#include "tools/replay/event_source.hpp"

namespace eventd::replay {

namespace {

class online_source final : public event_source {
public:
  online_source(const options& from, bool resumes)
    : options_(from), stream_(connect(from)), waiter_("the server", from.retry),
      resumes_(resumes) {}

  result<source_span> open(const tools::event_range& range) override {
    // At first, a server that does not answer is likely a wrong address.
    for (outage down;;) {
      auto span = open_once(range);
      was_open_ = was_open_ || span;
      if (span || !was_open_)
        return span;
      if (auto waited = waiter_.wait(down, span.error()); !waited)
        return waited.error();
    }
  }

  result<std::string_view> next_page() override {
    for (outage down; next_ < end_;) {
      auto page = stream_.next();
      if (page && !page->empty()) {
        auto lines = up_to_end(*page);
        note_last(lines);
        return lines;
      }
      if (page)
        note_skipped();
      if (next_ < end_)
        if (auto ok = reconnect(down, page ? early_end() : page.error()); !ok)
          return ok.error();
    }
    return std::string_view{};
  }

  bool is_exact() const override { return is_exact_; }

  uint64_t count_scheduled() override {
    if (range_.epoch.empty() || options_.channel.name.starts_with("queues/"))
      return 0;
    auto path = options_.channel.events_path();
    path.replace(path.rfind('/'), path.npos, "/scheduled?limit=1");
    stream_.client().close();
    // A mere note is not worth a long wait.
    constexpr std::chrono::seconds timeout{2};
    tools::http_client server{options_.server.address, {timeout, timeout}};
    auto answer = server.call({.target = path});
    auto list = actors::parse_document(answer ? answer->body : "");
    return list ? actors::number_at(*list, "total") : 0;
  }

private:
  static tools::event_stream connect(const options& from) {
    tools::client_options how;
    how.stop = &tools::interrupted();
    // A server before 0.13 is silent while the filter skips events.
    if (!from.filter.takes_all())
      how.answer_timeout = std::chrono::hours{1};
    return tools::event_stream{tools::http_client{from.server.address, how},
                               true};
  }

  bool has_started() const { return was_open_ || resumes_; }

  result<source_span> open_once(const tools::event_range& range) {
    range_ = range;
    // The server must not count filter errors beyond the end.
    auto is_open = range.to.empty() || range.to == "latest";
    auto to = is_open && !options_.filter.takes_all() ? offset_at("latest")
                                                      : locate(range.to);
    if (!to)
      return to.error();
    located_ = {};
    auto from = locate(range.from);
    if (!from)
      return from.error();
    range_.to = *to;
    if (!options_.filter.takes_all())
      range_.filter = options_.filter.text();
    auto begun = begin();
    if (!begun)
      return begun.error();
    auto [epoch, earliest, end, account, is_exact, moved_to, is_sealed]
      = *begun;
    if (moved_to > 0 && !has_started())
      return actors::needs_partition(moved_to);
    if (!earliest || !end)
      return failure{ec::internal, "the server's answer has no offsets"};
    range_.epoch = epoch;
    next_ = parse_number(*from).value_or(*from == "latest" ? *end : *earliest);
    // Events that arrive from now on are not part of the replay.
    end_ = std::min(
      *end, parse_number(*to).value_or(*to == "earliest" ? *earliest : *end));
    return source_span{epoch, next_, end_,
                       *from == range.from ? account : located_};
  }

  /// Turns a time into an offset, and returns any other place as it is.
  result<std::string> locate(const std::string& place) {
    return parse_rfc3339(place) ? offset_at(place) : place;
  }

  result<std::string> offset_at(const std::string& place) {
    tools::event_range nothing{
      .from = place, .to = "earliest", .partition = range_.partition};
    auto& server = stream_.client();
    auto answer = server.call(
      {.target = options_.channel.events_path() + nothing.query()});
    if (!answer)
      return answer.error();
    if (auto count = tools::partitions_after_move(*answer);
        count > 0 && !has_started())
      return actors::needs_partition(count);
    located_ = tools::account_in(*answer);
    auto offset = server.final_field("Eventd-Next-Offset");
    if (!parse_number(offset))
      return failure{ec::internal, "the server found no offset for " + place};
    return offset;
  }

  result<tools::stream_position> begin() {
    auto begun = stream_.open(options_.channel, range_);
    is_exact_ = is_exact_ && (!begun || begun->is_exact);
    // Partitions that were added since the start have nothing in our range.
    if (begun || range_.partition || begun.error().partitions == 0
        || !has_started())
      return begun;
    range_.partition = 0;
    return begin();
  }

  result<void> reconnect(outage& down, failure why) {
    range_.from = std::to_string(next_);
    range_.to = std::to_string(end_);
    for (;;) {
      if (auto waited = waiter_.wait(down, why); !waited)
        return waited;
      auto begun = begin();
      if (begun)
        return {};
      why = begun.error();
    }
  }

  failure early_end() const {
    return {ec::unreachable, "the server ended at offset "
                               + std::to_string(next_) + ", before "
                               + std::to_string(end_)};
  }

  static std::optional<uint64_t> offset_of(std::string_view line) {
    std::string unused;
    auto marks = tools::append_unmarked(unused, line);
    return marks ? marks->offset : std::nullopt;
  }

  /// Drops lines at or beyond the end, from the back.
  std::string_view up_to_end(std::string_view lines) const {
    while (!lines.empty()) {
      auto last = last_line(lines);
      auto offset = offset_of(last);
      if (!offset || *offset < end_)
        break;
      lines.remove_suffix(last.size() + 1);
    }
    return lines;
  }

  static std::string_view last_line(std::string_view lines) {
    lines.remove_suffix(1);
    return lines.substr(tools::whole_lines_bytes(lines));
  }

  void note_last(std::string_view lines) {
    if (lines.empty())
      return;
    if (auto progress = runtime::search_progress::parse(last_line(lines)))
      next_ = progress->next;
    else if (auto offset = offset_of(last_line(lines)))
      next_ = *offset + 1;
  }

  /// The end of an answer tells how far it has skipped holes, and events that
  /// do not match.
  void note_skipped() {
    auto next
      = parse_number(stream_.client().final_field("Eventd-Next-Offset"));
    if (next)
      next_ = *next;
  }

  options options_;
  tools::event_stream stream_;
  waiter waiter_;
  bool resumes_;
  bool was_open_ = false;
  bool is_exact_ = true; ///< Of all nodes that have answered.
  tools::event_range range_;
  runtime::read_account located_; ///< Of a read from the last located time.
  uint64_t next_ = 0;             ///< First offset that was not read yet.
  uint64_t end_ = 0;
};

} // namespace

std::unique_ptr<event_source> make_online_source(const options& from,
                                                 bool resumes) {
  return std::make_unique<online_source>(from, resumes);
}

} // namespace eventd::replay
