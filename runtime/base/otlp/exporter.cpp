// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/otlp/exporter.hpp"

#include <cstdlib>
#include <deque>
#include <mutex>
#include <random>
#include <thread>

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/text/utf8.hpp"
#include "runtime/base/net/client.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/request_head.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/net/retry_after.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/base/otlp/messages.hpp"
#include "runtime/base/otlp/settings.hpp"
#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime::otlp {

namespace {

using std::chrono::milliseconds;

/// The pauses between them double from one second. Then the batch is dropped.
constexpr int export_tries_max = 5;
constexpr int64_t export_pause_ms_max = 300'000;
constexpr milliseconds last_export_timeout{2'000};
constexpr size_t collector_answer_bytes_max = size_t{64} << 10;

class exporter final : public actors::span_sink {
public:
  exporter(settings given, const proxy_config& proxy)
    : span_sink(given.sampler), settings_(std::move(given)),
      client_(context_, answers_, 1, {}, proxy) {
    client_.limit_answers(collector_answer_bytes_max);
    spawn(context_, run());
    thread_ = std::thread{[this] {
      set_up_thread("eventd.spans");
      context_.run();
    }};
    actors::span_output = this;
  }

  ~exporter() override {
    actors::span_output = nullptr;
    net::post(context_, [this] {
      is_stopping_ = true;
      woken_.notify();
      last_chance_.expires_after(last_export_timeout);
      last_chance_.async_wait([this](auto) { client_.close(); });
    });
    thread_.join();
  }

  int64_t now_ns() override {
    return std::chrono::system_clock::now().time_since_epoch()
           / std::chrono::nanoseconds{1};
  }

  uint64_t random() override {
    thread_local auto numbers = [] {
      std::random_device device;
      std::seed_seq seed{device(), device(), device(), device()};
      return std::mt19937_64{seed};
    }();
    return numbers();
  }

  void take(actors::span_data finished) override {
    std::lock_guard guard{mutex_};
    if (std::ssize(queue_) >= settings_.queue_max) {
      ++dropped;
      has_overflown_ = true;
      return;
    }
    queue_.push_back(std::move(finished));
    if (std::ssize(queue_) == settings_.batch_max)
      net::post(context_, [this] { woken_.notify(); });
  }

private:
  /// How one request has ended.
  struct outcome {
    std::string problem;
    uint64_t rejected = 0; ///< Spans that the collector will never have.
    std::optional<int64_t> retry_after_ms = {}; ///< Set if a retry may help.
  };

  task<> run() {
    for (;;) {
      co_await woken_.wait_for([this] { return is_stopping_ || has_batch(); },
                               wakeup::clock::now()
                                 + milliseconds{settings_.delay_ms});
      client_.sweep();
      auto batch = take_batch();
      if (batch.empty() && is_stopping_)
        break;
      if (!batch.empty())
        co_await export_batch(std::move(batch));
    }
    client_.close();
    context_.stop();
  }

  bool has_batch() {
    std::lock_guard guard{mutex_};
    return std::ssize(queue_) >= settings_.batch_max;
  }

  std::vector<actors::span_data> take_batch() {
    if (has_overflown_.exchange(false))
      warn_rarely("their queue is full; sample fewer with OTEL_TRACES_SAMPLER, "
                  "or raise OTEL_BSP_MAX_QUEUE_SIZE");
    std::lock_guard guard{mutex_};
    auto end
      = queue_.begin() + std::min(std::ssize(queue_), settings_.batch_max);
    std::vector<actors::span_data> batch{std::move_iterator{queue_.begin()},
                                         std::move_iterator{end}};
    queue_.erase(queue_.begin(), end);
    return batch;
  }

  task<> export_batch(std::vector<actors::span_data> batch) {
    auto count = batch.size();
    auto request = request_for(std::exchange(batch, {}));
    auto last = co_await post(request, count);
    for (int tries = 1;
         last.retry_after_ms && tries < export_tries_max && !is_stopping_;
         ++tries) {
      auto backoff_ms = (500 + static_cast<int64_t>(random() % 250)) << tries;
      milliseconds pause{
        std::clamp(*last.retry_after_ms, backoff_ms, export_pause_ms_max)};
      co_await woken_.wait_for([this] { return is_stopping_; },
                               wakeup::clock::now() + pause);
      last = co_await post(request, count);
    }
    exported += count - last.rejected;
    dropped += last.rejected;
    if (last.rejected > 0)
      warn_rarely(last.problem);
  }

  std::string request_for(const std::vector<actors::span_data>& batch) const {
    std::string out;
    begin_request(out, "POST", settings_.url.target, settings_.url.authority);
    add_header(out, "User-Agent", "eventd/" EVENTD_VERSION);
    add_header(out, "Content-Type", "application/x-protobuf");
    for (const auto& [name, value] : settings_.headers)
      add_header(out, name, value);
    end_request(out, encode_request(settings_.resource, batch));
    return out;
  }

  task<outcome> post(std::string request, uint64_t count) {
    auto answer
      = co_await client_.exchange(settings_.url, std::move(request),
                                  settings_.timeout_ms, own_answers_, trust_);
    if (!answer)
      co_return outcome{answer.error().detail, count, 0};
    auto status = (*answer)->status;
    auto& content = (*answer)->content;
    auto server = settings_.url.authority;
    if (status / 100 == 2) {
      auto partial = decode_response(content.body());
      partial.message.resize(
        std::min(partial.message.size(), limits::span_text_bytes_max));
      co_return outcome{
        server + " rejects some: " + actors::readable(partial.message),
        std::min(partial.rejected, count)};
    }
    outcome failed{server + " answers " + std::to_string(status), count};
    if (status == 429 || status == 502 || status == 503 || status == 504)
      failed.retry_after_ms
        = parse_retry_after(find_field(content.fields(), "retry-after"),
                            wall_ms())
            .value_or(0);
    co_return failed;
  }

  void warn_rarely(const std::string& why) {
    auto now = wakeup::clock::now();
    if (now < silent_until_)
      return;
    silent_until_ = now + std::chrono::minutes{1};
    spdlog::warn("spans are dropped: {}", why);
  }

  const settings settings_;
  const std::shared_ptr<const actors::http_trust> trust_
    = std::make_shared<actors::http_trust>(settings_.trust);
  std::mutex mutex_;
  std::deque<actors::span_data> queue_; ///< Guarded by `mutex_`.
  std::atomic<bool> has_overflown_{false};

  // The rest belongs to the thread.
  byte_budget answers_{2 * collector_answer_bytes_max};
  byte_budget own_answers_{2 * collector_answer_bytes_max};
  net::io_context context_{1};
  client client_;
  wakeup woken_{context_};
  steady_timer last_chance_{context_.get_executor()};
  wakeup::clock::time_point silent_until_;
  bool is_stopping_ = false;
  std::thread thread_;
};

} // namespace

std::unique_ptr<actors::span_sink> start_export(uint64_t node_id,
                                                const proxy_config& proxy) {
  std::vector<std::string> warnings;
  auto given = read_settings(
    [](const std::string& name) {
      const auto* value = std::getenv(name.c_str());
      return value ? value : "";
    },
    warnings);
  for (const auto& warning : warnings)
    spdlog::warn("{}", warning);
  if (!given)
    return nullptr;
  given->resource.insert({{"service.name", "eventd"},
                          {"service.version", EVENTD_VERSION},
                          {"service.instance.id", std::to_string(node_id)}});
  spdlog::info("spans go to {}", given->url.authority);
  return std::make_unique<exporter>(std::move(*given), proxy);
}

} // namespace eventd::runtime::otlp
