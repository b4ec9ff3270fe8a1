// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <condition_variable>
#include <iterator>
#include <list>
#include <mutex>
#include <thread>

#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/cloudevent.hpp"
#include "tools/client/problem.hpp"
#include "tools/replay/event_target.hpp"
#include "tools/replay/headers.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

/// Leaves room in the server's default body limit.
constexpr size_t batch_bytes_max = limits::body_bytes_default * 3 / 4;
constexpr size_t batch_events_max = limits::batch_events_max / 2;
/// If each sender fails on this many events in a row, the replay stops: going
/// on would only turn the rest into failures.
constexpr size_t failures_in_a_row_max = 5;
/// The replay also stops if a sink has taken nothing, and has refused this many
/// events for the caller or the URL.
constexpr uint64_t first_refusals_max = 100;
/// Further failures are only counted.
constexpr uint64_t printed_failures_max = 20;

/// Many servers take 100 header fields, and the client adds some of its own.
constexpr size_t own_headers_max = 80;

using header_list = decltype(tools::http_request::headers);

/// Returns the headers that a Subscription would add to this event.
header_list delivery_headers(const stored_event& event) {
  header_list headers;
  if (!event.epoch.empty())
    headers.emplace_back("X-Eventd-Position", std::string{event.epoch} + ':'
                                                + std::to_string(event.offset));
  if (event.partition)
    headers.emplace_back("X-Eventd-Partition",
                         std::to_string(*event.partition));
  auto trace = event.trace;
  if (!trace.empty())
    headers.emplace_back("traceparent", take_word(trace, ' '));
  if (!trace.empty())
    headers.emplace_back("tracestate", trace);
  return headers;
}

/// The events of one request: one for a sink, or a batch for a channel.
struct delivery {
  /// An event on which the sink fails is `set_aside`. It gets a last attempt
  /// when the sink has taken another, because the sink may have been starting.
  enum class stage : uint8_t { queued, sending, set_aside };

  struct entry {
    uint64_t offset;
    int64_t log;
    size_t begin; ///< In `joined`.
    size_t size;
    header_list headers; ///< For a sink.
  };

  stage now = stage::queued;
  std::string joined; ///< With commas between the events.
  std::vector<entry> entries;
  size_t settled = 0;  ///< The first entries, which are delivered or refused.
  std::string problem; ///< Why it was set aside, if it ever was.

  bool has_room_for(std::string_view event) const {
    return now == stage::queued && entries.size() < batch_events_max
           && joined.size() + event.size() <= batch_bytes_max;
  }

  void add(const stored_event& event, header_list headers) {
    if (!joined.empty())
      joined.push_back(',');
    entries.push_back({event.offset, event.log, joined.size(),
                       event.json.size(), std::move(headers)});
    joined.append(event.json);
  }
};

std::string sink_problem(const tools::http_answer& answer) {
  constexpr size_t quoted_bytes_max = 200;
  auto text = "the sink answered " + std::to_string(answer.status);
  if (auto location = answer.header("Location"); !location.empty())
    text += " with the Location " + std::string{location};
  if (!answer.body.empty())
    text += ": " + answer.body.substr(0, quoted_bytes_max);
  if (tools::refuses_caller(answer.status))
    text += "; use --through SUBSCRIPTION for its signature and token, or "
            "--header 'Authorization: ...'";
  return text;
}

/// Each of its threads sends one delivery at a time. One more delivery is
/// queued, and grows while they are busy.
class http_target final : public event_target {
public:
  http_target(const options& to, const counters& so_far, wait_hook on_wait)
    : options_(to), path_(to.into ? to.into->publish_path() : to.sink->target),
      on_wait_(std::move(on_wait)),
      waiter_(to.into ? to.into->text() : "the sink", to.retry), done_(so_far) {
    for (int64_t i = 0; i < to.typed.parallel.value_or(1); ++i)
      senders_.emplace_back([this] { work(); });
  }

  ~http_target() override {
    std::lock_guard lock{mutex_};
    stop(interruption());
  }

  void begin_pass(bool is_retry) override {
    std::lock_guard lock{mutex_};
    is_retry_ = is_retry;
    refused_.clear();
    refused_from_.reset();
  }

  result<void> take(const stored_event& event) override {
    std::unique_lock lock{mutex_};
    if (!options_.into || open_.empty()
        || !open_.back().has_room_for(event.json)) {
      wait_until(lock, [this] { return stop_ || count(stage::queued) == 0; });
      if (stop_)
        return *stop_;
      open_.emplace_back();
      has_work_.notify_one();
    }
    open_.back().add(event,
                     options_.into ? header_list{} : delivery_headers(event));
    return {};
  }

  result<void> finish() override {
    std::unique_lock lock{mutex_};
    wait_until(lock, [this] {
      return count(stage::sending) == 0 && (stop_ || count(stage::queued) == 0);
    });
    if (stop_)
      return *stop_;
    for (auto& x : open_)
      give_up(x, x.problem);
    open_.clear();
    return {};
  }

  counters done() const override {
    std::lock_guard lock{mutex_};
    return done_;
  }

  std::optional<uint64_t> first_open() const override {
    std::lock_guard lock{mutex_};
    for (const auto& x : open_)
      if (x.settled < x.entries.size())
        return std::min(x.entries[x.settled].offset,
                        refused_from_.value_or(UINT64_MAX));
    return refused_from_;
  }

  std::vector<event_place> missing() const override {
    std::lock_guard lock{mutex_};
    auto places = refused_;
    for (const auto& x : open_)
      for (auto i = x.settled; i < x.entries.size(); ++i)
        places.emplace_back(x.entries[i].log, x.entries[i].offset);
    return places;
  }

private:
  using stage = delivery::stage;

  // The callers of the next six functions hold the lock.

  size_t count(stage wanted) const {
    return std::ranges::count(open_, wanted, &delivery::now);
  }

  void wait_until(std::unique_lock<std::mutex>& lock, const auto& condition) {
    constexpr std::chrono::milliseconds slice{100};
    while (!has_changed_.wait_for(lock, slice, condition)) {
      lock.unlock();
      auto told = on_wait_();
      lock.lock();
      if (!told)
        stop(told.error());
    }
  }

  void stop(const failure& why) {
    stop_ = stop_.value_or(why);
    waiter_.cancel();
    has_work_.notify_all();
    has_changed_.notify_one();
  }

  void give_up(delivery& x, const std::string& why) {
    auto log = x.entries[x.settled].log;
    auto offset = x.entries[x.settled++].offset;
    ++given_up_in_a_row_;
    // A sink that has taken nothing may have refused sound events.
    if (done_.events == 0)
      refused_from_ = std::min(offset, refused_from_.value_or(offset));
    if (!options_.typed.resume.empty())
      refused_.emplace_back(log, offset);
    if (++done_.failures <= printed_failures_max)
      say("not delivered: offset " + std::to_string(offset)
          + (log != 0 ? " of partition " + tools::partition_word(log) : "")
          + ": " + why);
  }

  /// Notes the answer for the first event that is not settled.
  result<void> note(delivery& x, const tools::http_answer& answer) {
    if (answer.ok()) {
      done_.add_accepted(answer, 1, x.entries[x.settled++].size);
      given_up_in_a_row_ = 0;
      refused_from_.reset();
      if (!x.problem.empty())
        say("note: offset " + std::to_string(x.entries[0].offset)
            + " has arrived after newer events");
      for (auto& other : open_)
        if (other.now == stage::set_aside)
          other.now = stage::queued;
      return {};
    }
    auto why = problem_of(answer);
    auto refuses_all
      = (answer.status < 400 || answer.status == 403 || answer.status == 405)
        && !is_retry_ && done_.events == 0
        && done_.failures >= first_refusals_max;
    if (answer.status == 401 || refuses_all)
      return failure{ec::handler_error, why};
    if (!is_retriable(answer.status) || is_retry_ || !x.problem.empty()) {
      give_up(x, why);
      return {};
    }
    x.problem = why;
    auto in_a_row = count(stage::set_aside) + 1;
    if (in_a_row == 1)
      say("offset " + std::to_string(x.entries[0].offset) + ": " + why);
    if (in_a_row < failures_in_a_row_max * options_.typed.parallel.value_or(1))
      return {};
    return failure{tools::failure_of(answer.status, "").code,
                   events_text(in_a_row) + " failed in a row: " + why,
                   because{"SinkFailed"}};
  }

  /// An event that crashes its sink looks like an outage. If it outlasts the
  /// wait in a second run too, the events behind it get their turn.
  result<void> note(delivery& x, const failure& why) {
    if (!is_retry_ || why.reason != "OutageTooLong"
        || given_up_in_a_row_ >= failures_in_a_row_max)
      return why;
    give_up(x, "the sink did not take it within --max-wait");
    return {};
  }

  std::string problem_of(const tools::http_answer& answer) const {
    return options_.into
             ? tools::one_line(tools::failure_of(answer.status, answer.body))
                 + (answer.status == 413 ? "; see eventd's --body-bytes-max"
                                         : "")
             : sink_problem(answer);
  }

  void work() {
    // A signal does not end a request, so that its outcome is known.
    tools::http_client client{options_.sink.value_or(options_.server.address),
                              {.answer_timeout = std::chrono::seconds{30}}};
    std::unique_lock lock{mutex_};
    for (;;) {
      has_work_.wait(lock,
                     [this] { return stop_ || count(stage::queued) > 0; });
      if (tools::interrupted())
        stop(interruption());
      if (stop_)
        return;
      auto next = std::ranges::find(open_, stage::queued, &delivery::now);
      next->now = stage::sending;
      lock.unlock();
      has_changed_.notify_one();
      auto sent = deliver(client, *next);
      lock.lock();
      next->now = stage::set_aside;
      if (next->settled == next->entries.size())
        open_.erase(next);
      if (!sent)
        stop(sent.error());
      has_changed_.notify_one();
    }
  }

  result<void> deliver(tools::http_client& client, delivery& x) {
    // An event that is too large as JSON may still fit as bytes.
    if (options_.into && x.joined.size() <= batch_bytes_max) {
      auto answer
        = EVENTD_TRY(send(client, tools::batch_request(path_, x.joined), x));
      if (answer.ok()) {
        std::lock_guard lock{mutex_};
        x.settled = x.entries.size();
        refused_from_.reset();
        done_.add_accepted(answer, x.settled, x.joined.size() + 1 - x.settled);
        return {};
      }
    }
    // A channel refuses a whole batch for one bad event, so find that one.
    for (const auto& entry : x.entries) {
      auto request = tools::binary_request(
        path_, std::string_view{x.joined}.substr(entry.begin, entry.size),
        [&] { return options_.into || sink_takes_amqp(client); });
      if (request && (options_.into || tools::may_be_eventd(path_)))
        tools::allow_large_event(*request);
      if (request && request->headers.size() <= own_headers_max)
        std::ranges::copy(entry.headers, std::back_inserter(request->headers));
      auto answer
        = request ? send_one(client, std::move(*request), x) : request.error();
      std::lock_guard lock{mutex_};
      if (!request)
        give_up(x, tools::one_line(request.error()));
      else
        EVENTD_TRY(answer ? note(x, *answer) : note(x, answer.error()));
    }
    return {};
  }

  /// An eventd before 0.13 takes the event only without the marks of a copy.
  result<tools::http_answer> send_one(tools::http_client& client,
                                      tools::http_request request,
                                      const delivery& x) {
    auto is_mark = [](const auto& header) {
      return header.first.starts_with("ce-")
             && runtime::cloudevents::travels_with_copy(header.first.substr(3));
    };
    if (std::ranges::none_of(request.headers, is_mark))
      return send(client, std::move(request), x);
    auto answer = send(client, request, x);
    if (!answer || answer->status != 400
        || !tools::refuses_copy_mark(tools::failure_of(400, answer->body)))
      return answer;
    if (!has_dropped_marks_.exchange(true))
      say("warning: the target is too old for eventdrepeat and the dead letter "
          "attributes, so it gets the events without them");
    std::erase_if(request.headers, is_mark);
    return send(client, std::move(request), x);
  }

  /// Asks until the sink has answered. One that is down may be an eventd.
  bool sink_takes_amqp(tools::http_client& client) {
    std::lock_guard lock{handshake_mutex_};
    if (!takes_amqp_) {
      auto answer = client.send(
        {"OPTIONS", path_, with_headers({}, options_.headers), {}});
      if (answer && !is_outage(answer->status))
        takes_amqp_ = answer->header("Eventd-Amqp") == "keep";
    }
    return takes_amqp_.value_or(true);
  }

  /// If a request is repeated after an outage, its first attempt may have been
  /// stored. Such duplicates count as delivered, since the channel has them.
  static void note_repeated(tools::http_answer& answer, const delivery& x) {
    auto count = parse_number(answer.header("Eventd-Duplicates")).value_or(0);
    if (count == 0)
      return;
    say("note: from offset " + std::to_string(x.entries[x.settled].offset)
        + " on, the channel already had " + events_text(count)
        + ", either from the attempt that got no answer, or from before");
    answer.headers
      = with_headers(std::move(answer.headers), {{"Eventd-Duplicates", "0"}});
  }

  /// Returns the last answer. Attempts during an outage do not count.
  /// @errors those that stop the replay
  result<tools::http_answer> send(tools::http_client& client,
                                  tools::http_request request,
                                  const delivery& x) {
    request.is_repeatable = true;
    request.headers
      = with_headers(std::move(request.headers), options_.headers);
    auto has_failed_enough
      = !x.problem.empty()
        || (is_retry_ && given_up_in_a_row_ >= failures_in_a_row_max);
    auto attempts_max = has_failed_enough ? 1 : options_.retry.attempts_max;
    outage down;
    for (int failed = 0;;) {
      auto answer = client.send(request);
      auto asked = answer ? answer->header("Retry-After") : "";
      result<void> waited;
      if (!answer || is_outage(answer->status)) {
        auto why = answer ? failure{ec::unreachable, problem_of(*answer)}
                          : answer.error();
        why.detail = "offset " + std::to_string(x.entries[x.settled].offset)
                     + ": " + why.detail;
        waited = waiter_.wait(down, why, asked);
      } else if (is_retriable(answer->status) && ++failed < attempts_max) {
        waited = waiter_.pause(pause_after(options_.retry, failed - 1, asked));
      } else if (options_.into
                 && (is_retriable(answer->status)
                     || tools::refuses_caller(answer->status))) {
        return tools::failure_of(answer->status, answer->body);
      } else {
        if (down.attempts > 0 && done().events > 0 && done().duplicates == 0)
          note_repeated(*answer, x);
        return answer;
      }
      if (!waited)
        return waited.error();
    }
  }

  const options options_;
  const std::string path_;
  const wait_hook on_wait_;
  waiter waiter_;
  std::atomic<bool> is_retry_ = false;
  std::atomic<bool> has_dropped_marks_ = false;
  std::atomic<size_t> given_up_in_a_row_ = 0;
  std::mutex handshake_mutex_; ///< Guards `takes_amqp_`.
  std::optional<bool> takes_amqp_;
  mutable std::mutex mutex_; ///< Guards the members below.
  std::condition_variable has_work_;
  std::condition_variable has_changed_;
  std::list<delivery> open_; ///< In the order of the replay.
  std::vector<event_place> refused_;
  std::optional<uint64_t> refused_from_; ///< If nothing was taken since.
  counters done_;
  std::optional<failure> stop_;
  std::vector<std::jthread> senders_; ///< Last, so that they end first.
};

} // namespace

std::unique_ptr<event_target>
make_http_target(const options& to, const counters& so_far, wait_hook on_wait) {
  return std::make_unique<http_target>(to, so_far, std::move(on_wait));
}

} // namespace eventd::replay
