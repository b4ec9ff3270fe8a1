// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/offline.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "storage/model/limits.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::replay {

namespace {

class stopped_source final : public event_source {
public:
  stopped_source(std::unique_ptr<stopped_channel> channel,
                 actors::event_filter filter)
    : channel_(std::move(channel)), filter_(std::move(filter)) {}

  result<source_span> open(const tools::event_range& range) override {
    const auto& from = range.from;
    const auto& to = range.to;
    const auto& epoch = range.epoch;
    if (ahead_.valid())
      std::exchange(ahead_, {}).wait();
    auto own = std::to_string(channel_->epoch().value);
    if (!epoch.empty() && epoch != own)
      return failure{ec::epoch_mismatch,
                     "the channel's epoch is " + own + ", not " + epoch};
    auto first = place_of(from.empty() ? "earliest" : from);
    if (!first)
      return first.error();
    auto end = to.empty() ? result<log_offset>{channel_->end()} : place_of(to);
    if (!end)
      return end.error();
    first_ = next_ = *first;
    end_ = std::min(*end, channel_->end());
    if (next_ < channel_->start())
      return failure{ec::offset_trimmed,
                     "offset " + std::to_string(next_.value)
                       + " is trimmed; the earliest is "
                       + std::to_string(channel_->start().value),
                     channel_->start().value};
    if (next_ > channel_->end())
      return runtime::beyond_the_end(next_, channel_->end());
    auto start = runtime::parse_position(from.empty() ? "earliest" : from);
    return source_span{
      own,
      next_.value,
      end_.value,
      {runtime::removed_from_range(*start, next_, channel_->start())}};
  }

  /// While a page is used the next one is made.
  result<std::string_view> next_page() override {
    auto page = ahead_.valid() ? ahead_.get() : make_page({});
    if (!page)
      return page.error();
    std::swap(page_, *page);
    if (!page_.empty())
      ahead_ = std::async(std::launch::async,
                          [this, spare = std::move(*page)]() mutable {
                            return make_page(std::move(spare));
                          });
    return page_;
  }

  std::string moved_to() const override { return channel_->moved_to(); }

  std::vector<std::string> losses() const override {
    if (ahead_.valid())
      ahead_.wait();
    return channel_->losses(first_, end_);
  }

private:
  /// @param page what an earlier page took, to be used again
  result<std::string> make_page(std::string page) {
    page.clear();
    while (page.empty() && next_ < end_) {
      std::vector<event_batch> batches;
      auto read = channel_->read(next_, end_, limits::read_events_max,
                                 limits::read_bytes_max, batches);
      if (!read)
        return read.error();
      if (batches.empty() && !channel_->losses(next_, end_).empty())
        break;
      if (batches.empty() || batches.back().end_offset() <= next_)
        return failure{ec::internal, "nothing is stored at offset "
                                       + std::to_string(next_.value)};
      next_ = batches.back().end_offset();
      channel_->erased().remove_from(batches);
      for (const auto& x : batches)
        append_matches(page, x);
      if (!filter_.takes_all())
        tell_progress(page, next_);
    }
    return page;
  }

  void tell_progress(std::string& page, log_offset next) {
    account_.names = names_;
    page += runtime::search_progress{next.value, std::exchange(account_, {})}
              .json()
            + '\n';
  }

  void append_matches(std::string& page, const event_batch& batch) {
    auto append = [&](const event_batch& events) {
      runtime::append_events(page, runtime::read_format::ndjson, events,
                             channel_->epoch(), {}, true);
    };
    if (filter_.takes_all())
      return append(batch);
    for (size_t i = 0; i < batch.size(); ++i) {
      auto at = batch.first_offset + i;
      auto verdict = filter_.evaluate(batch[i], &names_);
      if (verdict == actors::filter_verdict::error)
        account_.count_error(paced_, batch[i], at);
      if (verdict != actors::filter_verdict::match)
        continue;
      if (account_.filter_errors > 0)
        tell_progress(page, at);
      append(batch.slice(i, i + 1));
    }
  }

  result<log_offset> place_of(const std::string& text) {
    auto at = runtime::parse_position(text);
    if (!at)
      return at.error();
    switch (at->what) {
    case runtime::position::kind::earliest:
      return channel_->start();
    case runtime::position::kind::latest:
      return channel_->end();
    case runtime::position::kind::offset:
      return log_offset{at->value};
    case runtime::position::kind::time:
      break;
    }
    return channel_->locate(log_time{at->value});
  }

  std::unique_ptr<stopped_channel> channel_;
  actors::event_filter filter_;
  actors::paced_filter paced_{filter_};
  runtime::read_account account_; ///< Since the last progress line.
  actors::name_census names_;
  log_offset first_;
  log_offset next_;
  log_offset end_;
  std::string page_;
  /// Last, so that it is waited for before the rest goes.
  std::future<result<std::string>> ahead_;
};

} // namespace

std::unique_ptr<event_source>
make_stopped_source(std::unique_ptr<stopped_channel> channel,
                    actors::event_filter filter) {
  return std::make_unique<stopped_source>(std::move(channel),
                                          std::move(filter));
}

result<std::unique_ptr<event_source>> make_offline_source(const options& from) {
  auto channel = open_stopped_channel(from.typed.data_dir, from.channel);
  if (!channel)
    return channel.error();
  return make_stopped_source(std::move(*channel), from.filter);
}

} // namespace eventd::replay
