// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/commands.hpp"

#include <memory>
#include <random>

#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/bench/net.hpp"
#include "tools/bench/peer_link.hpp"
#include "tools/bench/peer_nats.hpp"
#include "tools/bench/plan_flags.hpp"
#include <unistd.h>

namespace eventd::bench {

namespace {

using std::to_string;

struct store_flags {
  std::string system;
  std::string work;
  uint64_t subjects = 1'000'000;
  uint64_t history = 0;
  plan_flags load = {.is_peer = true};

  bool reads() const { return work == "history" || work == "last"; }
};

/// Chooses the subjects of one client. No two clients share a subject, so a
/// conflict is an error.
class subject_picker {
public:
  subject_picker(const store_flags& flags, uint64_t client)
    : client_(client), clients_(flags.load.plan.connections),
      choices_(flags.reads() ? flags.subjects / clients_ : 1) {}

  std::string next() {
    return "order-" + to_string(random_() % choices_ * clients_ + client_);
  }

private:
  uint64_t client_;
  uint64_t clients_;
  uint64_t choices_;
  std::minstd_rand random_{std::random_device{}()};
};

/// Returns what is wrong with a read that has found `count` events, or nothing.
std::string check_history(const store_flags& flags, uint64_t count) {
  auto least = flags.work == "last" ? std::min<uint64_t>(flags.history, 1)
                                    : flags.history;
  return count >= least ? ""
                        : "a read found " + to_string(count) + " of "
                            + to_string(least) + " events";
}

class eventd_store_wire final : public wire {
public:
  eventd_store_wire(net::io_context& context, request_maker& events,
                    const store_flags& flags, uint64_t client)
    : flags_(flags), events_(events), subjects_(flags, client),
      link_(make_http_link(context, events)) {}

  net::awaitable<std::string> send(const event_range& event) override {
    auto subject = subjects_.next();
    auto is_conditional = flags_.work != "plain";
    if (flags_.reads() || (is_conditional && epoch_.empty()))
      if (auto why = co_await read(subject); !why.empty())
        co_return why;
    auto headers = "\r\nce-subject: " + subject;
    if (is_conditional)
      headers
        += "\r\nEventd-If-Unchanged-From: " + epoch_ + ":" + to_string(unseen_);
    events_.make(request_, event.first, 1, std::nullopt);
    request_.insert(request_.find(line_end), headers);
    auto why = co_await link_->exchange(request_);
    if (why.empty())
      unseen_ = number_in("Eventd-Offset") + 1;
    co_return why;
  }

private:
  net::awaitable<std::string> read(const std::string& subject) {
    request_
      = "GET /v1/namespaces/default/channels/bench/events?filter=subject%3D"
        + subject + (flags_.work == "history" ? "" : "&last=1")
        + " HTTP/1.1\r\nHost: " + events_.server().authority + "\r\n\r\n";
    if (auto why = co_await link_->exchange(request_); !why.empty())
      co_return why;
    epoch_ = link_->header("Eventd-Epoch");
    unseen_ = number_in("Eventd-Next-Offset");
    uint64_t count = 0;
    auto body = link_->body();
    for (size_t at = 0; (at = body.find("eventdoffset", at + 1)) != body.npos;)
      ++count;
    co_return check_history(flags_, count);
  }

  uint64_t number_in(std::string_view header) const {
    return parse_number(link_->header(header)).value_or(0);
  }

  const store_flags& flags_;
  request_maker& events_;
  subject_picker subjects_;
  std::unique_ptr<http_link> link_;
  std::string request_;
  std::string epoch_;
  uint64_t unseen_ = 0; ///< The first offset that this client has not seen.
};

/// Reads a subject of the stream "bench" with direct gets, and publishes with
/// the last sequence that it has read. NATS 2.11 and newer return the history
/// in one batch. Older versions need a request for each event, and one more.
class nats_store_dialect final : public peer_dialect {
public:
  nats_store_dialect(const store_flags& flags, uint64_t client)
    : flags_(flags), subjects_(flags, client),
      inbox_("_INBOX." + to_string(client)) {}

  std::string hello() override {
    return R"(CONNECT {"verbose":false,"headers":true,"no_responders":true})"
           "\r\nSUB "
           + inbox_ + " 1\r\nPING\r\n";
  }

  std::string prepare() override { return {}; }
  std::string follow() override { return {}; }

  void append_publish(std::string& out, std::string_view event) override {
    event_ = event;
    subject_ = "bench." + subjects_.next();
    sequence_ = count_ = 0;
    is_reading_ = true;
    out += get_request();
  }

private:
  std::string get_request() const {
    if (flags_.work == "last")
      return "PUB $JS.API.DIRECT.GET.bench." + subject_ + " " + inbox_
             + " 0\r\n\r\n";
    auto body = R"({"batch":1000,"seq":)" + to_string(sequence_ + 1)
                + R"(,"next_by_subj":")" + subject_ + R"("})";
    return "PUB $JS.API.DIRECT.GET.bench " + inbox_ + " "
           + to_string(body.size()) + "\r\n" + body + "\r\n";
  }

  std::string publish_request() const {
    auto headers = "NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: "
                   + to_string(sequence_) + "\r\n\r\n";
    return "HPUB " + subject_ + " " + inbox_ + " " + to_string(headers.size())
           + " " + to_string(headers.size() + event_.size()) + "\r\n" + headers
           + event_ + "\r\n";
  }

  result<void> take_one(std::string_view& input, peer_news& news) override {
    auto message = EVENTD_TRY(take_nats_payload(input, news));
    if (!message)
      return {};
    if (is_reading_)
      return take_read(message->headers, news.reply);
    if (!message->payload.starts_with(R"({"stream")"))
      return failure{ec::io_error, "nats: " + std::string{message->headers}
                                     + std::string{message->payload}};
    ++news.stored;
    return {};
  }

  result<void> take_read(std::string_view headers, std::string& reply) {
    constexpr std::string_view field = "\nNats-Sequence: ";
    if (auto at = headers.find(field); at != headers.npos) {
      auto rest = headers.substr(at + field.size());
      sequence_ = parse_number(take_word(rest, '\r')).value_or(0);
      ++count_;
      if (flags_.work == "history") {
        if (headers.find("\nNats-Num-Pending: ") == headers.npos)
          reply += get_request();
        return {};
      }
    } else if (!headers.starts_with("NATS/1.0 204")
               && !headers.starts_with("NATS/1.0 404")) {
      return failure{ec::io_error, "nats: " + std::string{headers}};
    }
    if (auto why = check_history(flags_, count_); !why.empty())
      return failure{ec::io_error, why};
    is_reading_ = false;
    reply += publish_request();
    return {};
  }

  const store_flags& flags_;
  subject_picker subjects_;
  std::string inbox_;
  std::string subject_;
  std::string event_;
  uint64_t sequence_ = 0; ///< Of the last event that was read.
  uint64_t count_ = 0;    ///< Events that were read.
  bool is_reading_ = false;
};

tools::exit_code run_store(const store_flags& flags) {
  auto plan = check(flags.load);
  if (!plan)
    return tools::report(plan.error());
  uint64_t clients = 0;
  auto connect = [&](net::io_context& context,
                     request_maker& events) -> std::unique_ptr<wire> {
    auto client = clients++;
    if (flags.system == "eventd")
      return std::make_unique<eventd_store_wire>(context, events, flags,
                                                 client);
    auto dialect = [&flags, client] {
      return std::make_unique<nats_store_dialect>(flags, client);
    };
    return peer_wires({"nats", plan->maker.server, dialect})(context, events);
  };
  tools::catch_interrupts();
  std::optional<process_sample> begin;
  auto outcome = publish(
    *plan, [&](int64_t) { begin = sample_process(getpid()); }, connect);
  outcome.figures.client_begin = begin;
  outcome.figures.client_end = sample_process(getpid());
  outcome.figures.name = "store";
  outcome.figures.parameters.emplace_back("work", flags.work);
  describe(*plan, outcome.figures);
  return conclude(outcome);
}

} // namespace

void add_store(tools::command app) {
  auto flags = std::make_shared<store_flags>();
  auto command = app.add_subcommand(
    "store", "Measure reads of a subject and conditional publishes");
  command.footer(
    "history and last read all events or the newest of a random subject, and\n"
    "then publish to it on a condition. conditional and plain only publish,\n"
    "each connection to its own subject. No token is sent.\n"
    + needs_channel
    + "NATS needs a stream bench with the subjects bench.* and allow_direct.\n"
      "Example:\n  eventd-bench store eventd history 127.0.0.1:8080");
  command.add_option("system", &flags->system, "The server that runs")
    .one_of({"eventd", "nats"})
    .required();
  command.add_option("work", &flags->work, "What each connection repeats")
    .one_of({"history", "last", "conditional", "plain"})
    .required();
  command.add_option("address", &flags->load.server.url, "HOST:PORT")
    .required();
  command
    .add_option("--subjects", &flags->subjects,
                "How many there are: order-0, order-1…")
    .show_default();
  command.add_option("--history", &flags->history,
                     "Fail if a subject has fewer events than this");
  command
    .add_option("--connections", &flags->load.plan.connections,
                "Requests in flight")
    .between(1, 10'000)
    .show_default();
  add_generator_flags(command, flags->load);
  add_duration_flags(command, flags->load);
  add_pid_flag(command, flags->load.plan.server_pid);
  command.when_parsed([flags] {
    if (flags->system == "nats" && !flags->reads())
      tools::refuse_usage("nats has only the works history and last");
    if (std::cmp_less(flags->subjects, flags->load.plan.connections))
      tools::refuse_usage("--subjects must be at least --connections");
  });
  command.runs([flags] { return run_store(*flags); });
}

} // namespace eventd::bench
