// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/reader.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "runtime/base/threads/thread_setup.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

/// How long `follow` waits for an event.
constexpr milliseconds follow_wait{2'000};

/// A stream that nobody asks for ends after the first time. What it has read
/// ahead is dropped after the second.
constexpr milliseconds stream_life{10'000};
constexpr milliseconds read_ahead_life{2'000};

/// About how much all streams together may hold that nobody has asked for. Past
/// it they are stopped, and read the same again later.
constexpr size_t read_ahead_bytes_max = size_t{24} << 20U;
/// What librdkafka needs for a record, beside its bytes.
constexpr size_t record_overhead_bytes = 512;

/// librdkafka reads faster than we do, and its limits are for each partition.
/// So only a few streams start at once; the others wait for their turn. One
/// that brings nothing in `start_time` no longer counts.
constexpr size_t starting_streams_max = 16;
constexpr milliseconds start_time{50};
/// The most streams that read ahead after a large page. The others stop.
constexpr size_t busy_streams_max = 12;

/// A broker sends the first batch of records even if it is larger.
constexpr size_t one_event_fetch_bytes = 4'096;

settings reader_settings(read_kind kind, const cluster& brokers) {
  auto is_tail = kind == read_kind::follow;
  auto is_for_one = kind == read_kind::one_event;
  // A fetch counts compressed bytes, and librdkafka expands them all at once.
  auto fetch_bytes
    = limits::engine_page_bytes / (brokers.codec == "none" ? 1 : 4);
  return {
    {"isolation.level", "read_committed"},
    {"auto.offset.reset", "error"},
    {"enable.auto.commit", "false"},
    {"enable.auto.offset.store", "false"},
    // It tells us about holes at the end, such as the markers of transactions.
    {"enable.partition.eof", "true"},
    {"fetch.wait.max.ms", is_tail ? "100" : "5"},
    {"fetch.error.backoff.ms", "100"},
    {"fetch.max.bytes", "2097152"},
    // These three are for each partition.
    {"max.partition.fetch.bytes",
     std::to_string(is_for_one ? one_event_fetch_bytes : fetch_bytes)},
    {"queued.max.messages.kbytes", is_tail ? "256" : "1024"},
    {"queued.min.messages", is_for_one ? "1"
                            : is_tail  ? "1000"
                                       : "4000"},
  };
}

} // namespace

reader::reader(cluster& brokers, read_kind kind)
  : brokers_(brokers), kind_(kind),
    client_(brokers, RD_KAFKA_CONSUMER, reader_settings(kind, brokers)) {}

reader::~reader() {
  {
    std::lock_guard lock{mutex_};
    is_closed_ = true;
  }
  notify();
  if (thread_.joinable())
    thread_.join();
}

void reader::read(std::shared_ptr<log_target> log, log_offset from,
                  actors::engine_handler<actors::engine_page> then) {
  {
    std::lock_guard lock{mutex_};
    arrived_.push_back({std::move(log), from, std::move(then),
                        clock::now() + (is_tail_ ? follow_wait : max_wait)});
    if (!thread_.joinable())
      thread_ = std::thread{[this] {
        prepare_for_crash();
        serve();
      }};
  }
  notify();
}

void reader::notify() {
  std::lock_guard lock{mutex_};
  has_update_ = true;
  changed_.notify_one();
}

void reader::serve() {
  for (auto is_busy = false, is_last = false; !is_last;) {
    std::unique_lock lock{mutex_};
    if (!is_busy)
      changed_.wait_for(lock,
                        streams_.empty() ? milliseconds{60'000} : start_time,
                        [this] { return has_update_; });
    has_update_ = false;
    is_last = is_closed_;
    auto arrived = std::exchange(arrived_, {});
    lock.unlock();
    for (auto& x : arrived)
      streams_[{x.log->plan.name, x.log->partition}].requests.push_back(
        std::move(x));
    is_busy = !is_last && serve_streams();
  }
  for (auto& [key, x] : streams_) {
    stop(x);
    for (auto& y : x.requests)
      y.then(closed());
  }
  streams_.clear();
}

/// Stops the streams that nobody asks for, if they are old or hold too much.
void reader::sweep() {
  auto now = clock::now();
  size_t held_bytes = 0;
  for (auto& [key, x] : streams_) {
    if (!x.requests.empty()) {
      x.used = now;
    } else if (!x.queue || now > x.used + stream_life) {
      stop(x);
    } else if (auto held = rd_kafka_queue_length(x.queue.get())) {
      held_bytes += held * (x.event_bytes + record_overhead_bytes);
      if (now > x.used + read_ahead_life || held_bytes > read_ahead_bytes_max)
        stop(x);
    }
  }
  // By then, no answer for a stopped stream is on its way.
  std::erase_if(streams_, [now](const auto& x) {
    return !x.second.queue && now > x.second.used + stream_life + max_wait;
  });
}

/// Gives each stream one turn. Returns whether it has answered a request.
bool reader::serve_streams() {
  sweep();
  auto now = clock::now();
  auto has_answered = false;
  size_t starting = 0;
  size_t busy = 0;
  std::vector<stream*> waiting;
  for (auto& [key, x] : streams_) {
    if (!x.requests.empty() && x.queue && x.next == x.requests.front().from)
      has_answered |= serve_request(x);
    else if (!x.requests.empty())
      waiting.push_back(&x);
    if (x.queue && x.is_busy && ++busy > busy_streams_max && x.requests.empty())
      stop(x);
    if (x.queue && now < x.starting_until)
      ++starting;
  }
  std::sort(waiting.begin(), waiting.end(), [](stream* x, stream* y) {
    return x->requests.front().end < y->requests.front().end;
  });
  for (auto* x : waiting)
    if (++starting <= starting_streams_max || now >= x->requests.front().end)
      has_answered |= serve_request(*x);
  return has_answered;
}

/// Returns whether it has answered the first request.
bool reader::serve_request(stream& x) {
  const auto& y = x.requests.front();
  std::optional<result<actors::engine_page>> answer;
  if (y.log->is_closed)
    answer = closed();
  else if (auto started = start(x, y); !started)
    answer = started.error();
  else
    answer = drain(x, y);
  if (!answer && clock::now() < y.end)
    return false;
  if (!answer && is_tail_)
    answer = actors::engine_page{{}, y.from};
  if (!answer)
    answer = brokers_.explain(RD_KAFKA_RESP_ERR__TIMED_OUT,
                              the_topic(y.log->plan.name));
  auto then = std::move(x.requests.front().then);
  x.requests.pop_front();
  then(std::move(*answer));
  return true;
}

/// Returns nothing if the request has to wait.
std::optional<result<actors::engine_page>> reader::drain(stream& x,
                                                         const request& y) {
  auto has_taken = rd_kafka_queue_length(x.queue.get()) > 0;
  auto code = RD_KAFKA_RESP_ERR_NO_ERROR;
  while (!code && page_.bytes() < limits::engine_page_bytes) {
    // One call for many records saves a lock and a look at the clock for each.
    std::array<rd_kafka_message_t*, 256> records{};
    auto room
      = (limits::engine_page_bytes - page_.bytes()) / (x.event_bytes + 1);
    auto count = rd_kafka_consume_batch_queue(
      x.queue.get(), 0, records.data(),
      std::clamp<size_t>(room, 1, records.size()));
    if (count <= 0)
      break;
    for (auto* each : std::span{records}.first(static_cast<size_t>(count)))
      if (owned<rd_kafka_message_t> record{each}; !code)
        code = take(x, *record, y);
  }
  // After an error behind some events, the next request meets it again.
  if (code || (kind_ == read_kind::one_event && x.next > y.from))
    stop(x);
  else if (has_taken)
    client_.wake();
  if (page_.size() > 0) {
    x.event_bytes = page_.bytes() / page_.size();
    x.is_busy = page_.bytes() > limits::engine_page_bytes / 4;
    x.starting_until = {};
  }
  if (x.next > y.from || code == RD_KAFKA_RESP_ERR__PARTITION_EOF)
    return page_.take_page(x.next);
  if (!code)
    return {};
  auto subject = the_topic(y.log->plan.name);
  if (code != RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET)
    return brokers_.explain(code, subject);
  return failure{ec::offset_out_of_range,
                 subject + " has no offset " + std::to_string(y.from.value)};
}

/// Returns the error that ends the page, if the record is one.
rd_kafka_resp_err_t reader::take(stream& x, const rd_kafka_message_t& record,
                                 const request& y) {
  log_offset at{static_cast<uint64_t>(record.offset)};
  if (record.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
    x.next = std::max(x.next, at);
    if (is_tail_)
      return RD_KAFKA_RESP_ERR_NO_ERROR;
  } else if (!record.err && at >= x.next) {
    page_.add(view_of(record, y.log->plan.source, headers_));
    x.next = at + 1;
  }
  return record.err;
}

/// Lets the stream continue where the request begins.
result<void> reader::start(stream& x, const request& y) {
  if (x.queue && x.next == y.from)
    return {};
  stop(x);
  const auto& name = y.log->plan.name;
  // librdkafka would take it for one of its special offsets.
  if (y.from.value > INT64_MAX)
    return failure{ec::offset_out_of_range, "Kafka has no such offset"};
  if (!x.topic) {
    EVENTD_TRY(client_.start());
    auto topic = EVENTD_TRY(client_.topic(name));
    x.topic = std::move(topic);
    x.partition = y.log->partition;
    client_.refresh(x.topic.get(), 0);
  }
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(client_.get())};
  rd_kafka_queue_cb_event_enable(
    queue.get(),
    [](rd_kafka_t*, void* self) { static_cast<reader*>(self)->notify(); },
    this);
  if (rd_kafka_consume_start_queue(x.topic.get(), x.partition,
                                   static_cast<int64_t>(y.from.value),
                                   queue.get())
      != 0)
    return brokers_.explain(rd_kafka_last_error(), the_topic(name));
  x.queue = std::move(queue);
  x.leftovers.reset(
    rd_kafka_queue_get_partition(client_.get(), name.c_str(), x.partition));
  x.next = y.from;
  x.is_busy = false;
  x.starting_until = clock::now() + start_time;
  return {};
}

void reader::stop(stream& x) {
  if (x.queue) {
    // This waits for a thread of the library, but not for the broker.
    rd_kafka_consume_stop(x.topic.get(), x.partition);
    rd_kafka_queue_cb_event_enable(x.queue.get(), nullptr, nullptr);
    x.queue.reset();
  }
  discard(x.leftovers.get());
}

} // namespace eventd::runtime::engine::kafka
