// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include <openssl/evp.h>

#include "actors/channel/fingerprint.hpp"
#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/engine/nats/health.hpp"
#include "runtime/extensions/engine/nats/reader.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::nats {

namespace {

/// The default limit of NATS for a message, and that of eventd for an event.
constexpr size_t usual_payload = size_t{1} << 20U;

/// Names go into the lines of NATS' protocol, so they are checked first.
result<void> check_nats_names(const actors::topic_plan& plan) {
  if (!is_valid_name(plan.name))
    return failure{ec::unreachable,
                   "the name of a stream in NATS must have 1 to 255 "
                   "characters, without spaces or any of . * > / \\",
                   because{"ConfigInvalid"}};
  const auto& x = plan.subject;
  if (x.size() > 1'024 || x.find_first_of("*>") != x.npos
      || ('.' + x + '.').find("..") != x.npos
      || std::ranges::any_of(x, [](unsigned char c) { return c <= ' '; }))
    return failure{ec::unreachable,
                   "the subject for the stream " + plan.name + " is not valid",
                   because{"ConfigInvalid"}};
  return {};
}

/// Turns events into messages for one stream. Threads: the client's sender.
class stream_writer {
public:
  explicit stream_writer(const actors::topic_plan& plan)
    : writer_(plan), has_ids_(plan.dedup_window_ms > 0) {}

  result<message_ptr> write(const event_view& event, const std::string& subject,
                            const char* reply_to) {
    writer_.write(event);
    if (writer_.refusal)
      return *writer_.refusal;
    auto made = EVENTD_TRY(make_message(subject, reply_to, writer_.body));
    auto is_whole = true;
    auto add = [&](std::string_view name, std::string_view value) {
      is_whole = is_whole
                 && natsMsgHeader_Add(made.get(), name_.assign(name).c_str(),
                                      value_.assign(value).c_str())
                      == NATS_OK;
    };
    // libnats cannot read an empty value: it takes the next line for it.
    for (const auto& [name, value] : writer_.headers)
      if (!value.empty() || name.starts_with("ce-"))
        add(name, value.empty() ? "\"\"" : value);
    if (has_ids_) {
      auto id = id_of(event);
      is_whole = is_whole && !id.empty();
      add("Nats-Msg-Id", id);
    }
    if (!is_whole)
      return unreachable("cannot write the headers of an event for NATS");
    return made;
  }

  bool has_ids() const { return has_ids_; }

  // These two belong to the client's loop.
  size_t appends_open = 0;
  stream_health::entry_ptr stream;

private:
  /// Returns 144 bits of SHA-256, or nothing if OpenSSL fails.
  std::string id_of(const event_view& event) {
    // Looking the algorithm up each time would cost more than the hash.
    if (!sha256_)
      sha256_.reset(EVP_MD_fetch(nullptr, "SHA256", nullptr));
    actors::write_dedup_key(value_, event);
    std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
    if (!sha256_
        || EVP_Digest(value_.data(), value_.size(), hash.data(), nullptr,
                      sha256_.get(), nullptr)
             != 1)
      return {};
    return to_base64({reinterpret_cast<const char*>(hash.data()), 18});
  }

  message_writer writer_;
  bool has_ids_;
  std::string name_;
  std::string value_;
  std::unique_ptr<EVP_MD, void (*)(EVP_MD*)> sha256_{nullptr, EVP_MD_free};
};

void send_to_stream(client& to, stream_health& health,
                    const std::shared_ptr<stream_writer>& x, event_batch events,
                    std::function<void(actors::append_report)> then) {
  if (x->stream->barrier) {
    health.recheck(x->stream);
    return then(actors::refuse_all(events.size(), *x->stream->barrier));
  }
  request what;
  what.count = events.size();
  what.bytes = events.records().size();
  what.is_alone = x->appends_open++ == 0;
  what.may_repeat = x->has_ids();
  what.on_reply = [&health, x, then = std::move(then), left = events.size(),
                   report = actors::refuse_all(events.size(), ec::timeout)](
                    size_t index, const result<natsMsg*>& reply) mutable {
    auto outcome
      = reply ? read_stream_ack(*reply, x->stream->name) : reply.error();
    if (outcome) {
      report.events[index] = *outcome;
      if (!outcome->is_duplicate)
        x->stream->shortage.reset();
    } else {
      report.events[index].code = outcome.error().code;
      report.problem = outcome.error().detail;
      health.note(*x->stream, outcome.error());
    }
    if (--left > 0)
      return;
    --x->appends_open;
    then(std::move(report));
  };
  what.make = [x, subject = x->stream->subject,
               events = std::move(events)](size_t index, const char* reply_to) {
    return x->write(events[index], subject, reply_to);
  };
  to.send(std::move(what));
}

class stream_log final : public actors::engine_log {
public:
  stream_log(client& to, stream_health& health, const actors::topic_plan& plan)
    : client_(to), health_(health), names_(check_nats_names(plan)),
      writer_(std::make_shared<stream_writer>(plan)),
      reader_(std::make_shared<reader>(to, plan)) {
    to.post([&health, plan, writes = writer_, reads = reader_] {
      auto x = writes->stream = health.find(plan);
      reads->on_info = [&health, plan, x](const json::value& info) {
        return health.review(x, plan, info);
      };
    });
  }

  ~stream_log() override {
    client_.post([x = reader_] { x->close(); });
  }

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    if (!names_)
      return then(actors::refuse_all(events.size(), names_.error()));
    if (events.empty())
      return then({});
    client_.post([&to = client_, &health = health_, x = writer_,
                  events = std::move(events),
                  then = std::move(then)]() mutable {
      send_to_stream(to, health, x, std::move(events), std::move(then));
    });
  }

  void fetch(log_offset from,
             engine_handler<actors::engine_page> then) override {
    run(then, [=, x = reader_] { x->read(from, read_kind::page, then); });
  }

  void fetch_one(log_offset from,
                 engine_handler<actors::engine_page> then) override {
    run(then, [=, x = reader_] { x->read(from, read_kind::one_event, then); });
  }

  void follow(log_offset from,
              engine_handler<actors::engine_page> then) override {
    run(then, [=, x = reader_] { x->read(from, read_kind::follow, then); });
  }

  void bounds(engine_handler<actors::log_bounds> then) override {
    run(then, [=, x = reader_] { x->bounds(then); });
  }

  void locate(log_time when, engine_handler<log_offset> then) override {
    run(then, [=, x = reader_] { x->locate(when, then); });
  }

  void position_of(std::string group,
                   engine_handler<std::optional<log_offset>> then) override {
    run(then, [=, x = reader_] { x->position_of(group, then); });
  }

private:
  template <class T>
  void run(const engine_handler<T>& then, client::task work) {
    if (names_)
      client_.post(std::move(work));
    else
      then(names_.error());
  }

  client& client_;
  stream_health& health_;
  result<void> names_;
  std::shared_ptr<stream_writer> writer_;
  std::shared_ptr<reader> reader_;
};

class jetstream final : public actors::engine {
public:
  explicit jetstream(actors::engine_access access)
    : health_(client_, access.servers.find('@') != std::string::npos
                         || !access.key_file.empty()
                         || !access.certificate.empty()),
      client_(std::move(access)) {}

  void ensure(actors::topic_plan plan, actors::topic_check how,
              engine_handler<actors::topic_state> then) override {
    if (auto checked = check_nats_names(plan); !checked)
      return then(checked.error());
    auto finish = [this, plan, how, then](const result<checked_stream>& x) {
      if (!x)
        return then(x.error());
      auto tell = how.is_dry_run ? after_trial(plan, then) : then;
      // A move cannot be undone, so it must know whether the account is full.
      if (how.must_own)
        health_.refresh_account([=, this] { assess(plan, *x, tell); });
      else
        assess(plan, *x, tell);
    };
    client_.post([=, this] { ensure_stream(client_, plan, how, finish); });
  }

  void remove(actors::topic_plan plan, engine_handler<bool> then) override {
    if (!is_valid_name(plan.name))
      return then(false);
    client_.post([=, this] { remove_stream(client_, plan, then); });
  }

  std::unique_ptr<actors::engine_log> open(const actors::topic_plan& plan,
                                           std::optional<uint32_t>) override {
    return std::make_unique<stream_log>(client_, health_, plan);
  }

  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan&) override {
    return refused_inbox({ec::invalid_request, "eventd has no source for NATS",
                          because{"ConfigInvalid"}});
  }

private:
  using state_handler = engine_handler<actors::topic_state>;

  /// Adds what the stream would do with an event.
  void assess(const actors::topic_plan& plan, const checked_stream& stream,
              const state_handler& then) {
    auto state = stream.state;
    if (auto most = client_.max_payload(); most > 0 && most < usual_payload)
      state.warnings.push_back("NATS refuses events of more than "
                               + std::to_string(most) + " bytes (max_payload)");
    health_.check(plan, stream.info,
                  [state, then](std::optional<failure> why) mutable {
                    state.refusal = std::move(why);
                    then(std::move(state));
                  });
  }

  /// Returns a handler that first deletes the stream of a dry run.
  state_handler after_trial(const actors::topic_plan& plan,
                            const state_handler& then) {
    return [this, plan, then](const result<actors::topic_state>& state) {
      remove_trial(client_, plan, [state, then](const result<bool>& gone) {
        if (gone)
          return then(state);
        then(unreachable("the dry run cannot delete its empty stream: "
                         + gone.error().detail));
      });
    };
  }

  stream_health health_; ///< The client calls it until it is destroyed.
  client client_;
};

} // namespace

} // namespace eventd::runtime::engine::nats

namespace eventd::runtime::engine {

std::unique_ptr<actors::engine> make_nats_driver(actors::engine_access access,
                                                 const driver_wiring&) {
  return std::make_unique<nats::jetstream>(std::move(access));
}

std::string nats_library() {
  return std::string{"libnats "} + nats_GetVersion();
}

} // namespace eventd::runtime::engine
