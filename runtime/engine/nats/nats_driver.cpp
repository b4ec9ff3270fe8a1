// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <atomic>

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <openssl/evp.h>

#include "actors/channel/fingerprint.hpp"
#include "runtime/engine/driver.hpp"
#include "runtime/engine/nats/reader.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::engine::nats {

namespace {

/// Names go into the lines of NATS' protocol, so they are checked first.
result<void> check_nats_names(const actors::topic_plan& plan) {
  if (!is_valid_name(plan.name))
    return failure{ec::unreachable,
                   "the name of a stream in NATS must have 1 to 255 "
                   "characters, without spaces or any of . * > / \\",
                   "ConfigInvalid"};
  const auto& x = plan.subject;
  if (x.size() > 1'024 || x.find_first_of("*>") != x.npos
      || ('.' + x + '.').find("..") != x.npos
      || std::ranges::any_of(x, [](unsigned char c) { return c <= ' '; }))
    return failure{ec::unreachable,
                   "the subject for the stream " + plan.name + " is not valid",
                   "ConfigInvalid"};
  return {};
}

/// Turns events into messages for one stream. Threads: the client's sender.
class stream_writer {
public:
  explicit stream_writer(const actors::topic_plan& plan)
    : writer_(plan), stream_(plan.name), subject_(plan.subject),
      has_ids_(plan.dedup_window_ms > 0) {}

  result<message_ptr> write(const event_view& event, const char* reply_to) {
    writer_.write(event);
    auto made = make_message(subject_, reply_to, writer_.body);
    if (!made)
      return made;
    auto is_whole = true;
    auto add = [&](std::string_view name, std::string_view value) {
      is_whole = is_whole
                 && natsMsgHeader_Add(made->get(), name_.assign(name).c_str(),
                                      value_.assign(value).c_str())
                      == NATS_OK;
    };
    // libnats cannot read an empty value: it takes the next line for it.
    for (const auto& [name, value] : writer_.headers)
      if (!value.empty() || name.starts_with("ce-"))
        add(name, value.empty() ? "\"\"" : value);
    add("Nats-Expected-Stream", stream_);
    if (has_ids_) {
      auto id = id_of(event);
      is_whole = is_whole && !id.empty();
      add("Nats-Msg-Id", id);
    }
    if (!is_whole)
      return unreachable("cannot write the headers of an event for NATS");
    return made;
  }

  std::atomic<size_t> appends_open = 0; ///< Threads: any.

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
  std::string stream_;
  std::string subject_;
  bool has_ids_;
  std::string name_;
  std::string value_;
  std::unique_ptr<EVP_MD, void (*)(EVP_MD*)> sha256_{nullptr, EVP_MD_free};
};

result<actors::event_outcome> read_stream_ack(natsMsg* reply) {
  if (natsMsg_IsNoResponders(reply))
    return unreachable("the stream in NATS is missing, or has no leader");
  std::array<unsigned char, 512> buffer{};
  json::monotonic_resource memory{buffer.data(), buffer.size()};
  boost::system::error_code error;
  auto ack = json::parse(body_of(reply), error, &memory);
  if (ack.is_object() && ack.get_object().contains("error")) {
    auto code = static_cast<api_error>(number_at(ack, "/error/err_code"));
    auto is_large = code == api_error::message_too_large
                    || code == api_error::headers_too_large;
    return failure{is_large ? ec::payload_too_large : ec::unreachable,
                   "NATS refuses the event: "
                     + std::string{text_at(ack, "/error/description")}};
  }
  auto sequence = number_at(ack, "/seq");
  if (sequence == 0)
    return failure{ec::timeout,
                   "a client of NATS has answered, not the stream"};
  const auto* again = ack.get_object().if_contains("duplicate");
  return actors::event_outcome{ec::none, again != nullptr && *again == true,
                               log_offset{sequence - 1}};
}

class stream_log final : public actors::engine_log {
public:
  stream_log(client& to, const actors::topic_plan& plan)
    : client_(to), names_(check_nats_names(plan)),
      writer_(std::make_shared<stream_writer>(plan)),
      reader_(std::make_shared<reader>(to, plan)) {}

  ~stream_log() override {
    client_.post([x = reader_] { x->close(); });
  }

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    if (!names_)
      return then(actors::refuse_all(events.size(), names_.error()));
    if (events.empty())
      return then({});
    request what;
    what.count = events.size();
    what.bytes = events.records().size();
    what.is_alone = writer_->appends_open++ == 0;
    what.on_reply = [x = writer_, then = std::move(then), left = events.size(),
                     report = actors::refuse_all(events.size(), ec::timeout)](
                      size_t index, const result<natsMsg*>& reply) mutable {
      auto outcome = reply ? read_stream_ack(*reply) : reply.error();
      if (outcome) {
        report.events[index] = *outcome;
      } else {
        report.events[index].code = outcome.error().code;
        report.problem = outcome.error().detail;
      }
      if (--left > 0)
        return;
      --x->appends_open;
      then(std::move(report));
    };
    what.make
      = [x = writer_, events = std::move(events)](
          size_t index, const char* to) { return x->write(events[index], to); };
    client_.post([&to = client_, what = std::move(what)]() mutable {
      to.send(std::move(what));
    });
  }

  void fetch(log_offset from,
             engine_handler<actors::engine_page> then) override {
    run(then, [=, x = reader_] { x->read(from, false, then); });
  }

  void follow(log_offset from,
              engine_handler<actors::engine_page> then) override {
    run(then, [=, x = reader_] { x->read(from, true, then); });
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
  result<void> names_;
  std::shared_ptr<stream_writer> writer_;
  std::shared_ptr<reader> reader_;
};

class missing_inbox final : public actors::engine_inbox {
public:
  void next(engine_handler<actors::inbox_page> then) override {
    then(failure{ec::invalid_request, "eventd has no source for NATS",
                 "ConfigInvalid"});
  }
};

class jetstream final : public actors::engine {
public:
  explicit jetstream(actors::engine_access access)
    : client_(std::move(access)) {}

  void ensure(actors::topic_plan plan, actors::topic_check how,
              engine_handler<actors::topic_state> then) override {
    if (auto checked = check_nats_names(plan); !checked)
      return then(checked.error());
    client_.post([=, this] { ensure_stream(client_, plan, how, then); });
  }

  void remove(actors::topic_plan plan, engine_handler<bool> then) override {
    if (!is_valid_name(plan.name))
      return then(false);
    client_.post([=, this] { remove_stream(client_, plan, then); });
  }

  std::unique_ptr<actors::engine_log> open(const actors::topic_plan& plan,
                                           std::optional<uint32_t>) override {
    return std::make_unique<stream_log>(client_, plan);
  }

  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan&) override {
    return std::make_unique<missing_inbox>();
  }

private:
  client client_;
};

} // namespace

} // namespace eventd::runtime::engine::nats

namespace eventd::runtime::engine {

std::unique_ptr<actors::engine> make_nats_driver(actors::engine_access access,
                                                 const driver_wiring&) {
  return std::make_unique<nats::jetstream>(std::move(access));
}

} // namespace eventd::runtime::engine
