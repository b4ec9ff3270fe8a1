// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_traffic.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <deque>

#include <boost/asio/co_spawn.hpp>

#include "storage/model/try.hpp"
#include "tools/bench/net.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::bench {

namespace {

using step = net::awaitable<result<void>>;

/// More could overflow the server's queue of new connections.
constexpr size_t handshakes_max = 100;

/// The connections, the clock and the statistics of one measurement.
class traffic_run {
public:
  traffic_run(const publish_plan& plan, const peer& to, size_t connections)
    : plan_(plan), events_(plan.maker) {
    for (size_t i = 0; i < connections; ++i)
      links_.emplace_back(context_, to);
  }

  /// Runs until the first of the coroutines ends, with an error or not.
  result<measurement> run(step first) {
    start(std::move(first));
    context_.run();
    if (!outcome_)
      return outcome_.error();
    return figures_;
  }

  step pipeline(traffic kind) {
    auto& link = links_.front();
    EVENTD_CO_TRY(co_await link.open());
    if (kind == traffic::calls) {
      EVENTD_CO_TRY(co_await subscribe(links_.back()));
      start(answer_calls(links_.back()));
    } else if (auto made = co_await link.ask(link.dialect().prepare()); !made) {
      co_return made;
    }
    std::deque<int64_t> sent_ns; // Of what is in flight, the oldest first.
    while (!is_over_ || !sent_ns.empty()) {
      if (!is_over_ && sent_ns.size() < plan_.batch) {
        auto missing = plan_.batch - sent_ns.size();
        sent_ns.resize(plan_.batch, steady_ns());
        EVENTD_CO_TRY(co_await send(link, kind, missing));
      }
      EVENTD_CO_ASSIGN(auto news, co_await link.read());
      if (news.stored > sent_ns.size())
        co_return failure{ec::io_error, "more answers than requests"};
      for (size_t i = 0; i < news.stored; ++i, sent_ns.pop_front())
        count(1, sent_ns.front());
    }
    co_return result<void>{};
  }

  /// One subscriber of the crowd. The last that gets an event publishes the
  /// next, and the last that subscribes publishes the first.
  step listen(size_t number) {
    auto& link = links_[number];
    EVENTD_CO_TRY(co_await subscribe(link));
    for (auto n = started_ == 1 ? handshakes_max : 1;
         n > 0 && started_ < links_.size(); --n)
      start(listen(started_++));
    for (uint64_t received = 0;; ++received) {
      if (++arrived_ == links_.size()) {
        if (received > 0)
          count(links_.size(), published_ns_);
        if (is_over_)
          co_return result<void>{};
        arrived_ = 0;
        published_ns_ = steady_ns();
        EVENTD_CO_TRY(co_await send(link, traffic::events, 1));
      }
      EVENTD_CO_TRY(co_await receive(link, received));
    }
  }

private:
  void start(step coroutine) {
    net::co_spawn(context_, std::move(coroutine),
                  [this](const std::exception_ptr& thrown, result<void> x) {
                    if (thrown)
                      std::rethrow_exception(thrown);
                    outcome_ = std::move(x);
                    context_.stop();
                  });
  }

  static step subscribe(peer_link& link) {
    EVENTD_CO_TRY(co_await link.open());
    co_return co_await link.ask(link.dialect().follow());
  }

  /// The dialect makes the answers, and the link sends them.
  static step answer_calls(peer_link& link) {
    for (;;)
      EVENTD_CO_TRY(co_await link.read());
  }

  step send(peer_link& link, traffic kind, size_t messages) {
    text_.clear();
    for (size_t i = 0; i < messages; ++i) {
      event_.clear();
      if (kind == traffic::events)
        events_.append_event(event_, next_number_++, std::nullopt);
      link.dialect().append_publish(
        text_, kind == traffic::events ? event_ : call_data_);
    }
    return link.write(text_);
  }

  /// Waits for the event with this number, which must be the next that comes.
  step receive(peer_link& link, uint64_t number) {
    for (;;) {
      EVENTD_CO_ASSIGN(auto news, co_await link.read());
      if (news.events.empty())
        continue;
      auto id = events_.id_of(number);
      if (news.events.size() > 1
          || news.events[0].find(id) == std::string_view::npos)
        co_return failure{ec::io_error, "another event came than " + id};
      co_return result<void>{};
    }
  }

  /// Counts what is done. The warm-up begins with the first that is.
  void count(uint64_t events, int64_t sent_ns) {
    if (is_over_)
      return;
    auto now = steady_ns();
    is_over_ = tools::interrupted();
    if (first_ns_ == 0)
      first_ns_ = now;
    if (begin_ns_ == 0) {
      if (now - first_ns_ >= plan_.warmup_ms * 1'000'000) {
        begin_ns_ = now;
        figures_.server_begin = sample_process(plan_.server_pid);
        figures_.client_begin = sample_process(getpid());
      }
      return;
    }
    figures_.events += events;
    figures_.latency.record(now - sent_ns);
    if (is_over_ || now - begin_ns_ >= plan_.duration_ms * 1'000'000) {
      is_over_ = true;
      figures_.seconds = static_cast<double>(now - begin_ns_) / 1e9;
      figures_.server_end = sample_process(plan_.server_pid);
      figures_.client_end = sample_process(getpid());
    }
  }

  /// JSON of the plan's size.
  std::string make_call_data() const {
    std::string data = R"({"text":")";
    data.resize(std::max(plan_.maker.event_bytes, data.size() + 2) - 2, 'x');
    return data + R"("})";
  }

  const publish_plan& plan_;
  request_maker events_;
  std::string call_data_ = make_call_data();
  std::string event_;
  std::string text_;
  uint64_t next_number_ = 0;

  size_t started_ = 1; ///< Subscribers of the crowd.
  size_t arrived_ = 0; ///< Those of them that have the last event.
  int64_t published_ns_ = 0;

  int64_t first_ns_ = 0;
  int64_t begin_ns_ = 0; ///< 0: still the warm-up.
  bool is_over_ = false;
  measurement figures_;
  result<void> outcome_;

  net::io_context context_{1};
  std::deque<peer_link> links_;
};

} // namespace

result<measurement> measure_pipeline(const publish_plan& plan, const peer& to) {
  traffic_run x{plan, to, 1};
  return x.run(x.pipeline(traffic::events));
}

result<measurement> measure_calls(const publish_plan& plan, const peer& to) {
  traffic_run x{plan, to, 2};
  return x.run(x.pipeline(traffic::calls));
}

result<measurement> measure_crowd(const publish_plan& plan, const peer& to) {
  // If this fails, the connection that finds no file says so.
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
  }
  traffic_run x{plan, to, static_cast<size_t>(plan.connections)};
  return x.run(x.listen(0));
}

} // namespace eventd::bench
