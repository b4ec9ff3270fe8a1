// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/producer.hpp"

#include <algorithm>

#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

/// This size suits Kafka's default limit.
constexpr size_t full_batch_bytes = size_t{512} << 10U;

/// Returns the size up to which records share a batch. A larger record travels
/// alone, and so it fails alone.
size_t batch_bytes_below(size_t refused_bytes) {
  for (size_t x : {full_batch_bytes, full_batch_bytes / 2, size_t{16} << 10U})
    if (x < refused_bytes)
      return x;
  return 1;
}

settings producer_settings(size_t batch_bytes, const cluster& brokers) {
  // `session_watch` runs each second. A repeat gets the full time again.
  auto life = brokers.sessions
                ? max_wait + session_silence + milliseconds{1'000}
                : max_wait;
  // Kafka checks sizes after compression. A topic with a low limit gets plain
  // records, so that the limit keeps large events from its consumers.
  auto compresses = batch_bytes == full_batch_bytes;
  return {
    {"compression.codec", compresses ? brokers.codec : "none"},
    {"compression.level", "1"},
    {"acks", "all"},
    {"enable.idempotence", "true"},
    {"linger.ms", "10"}, // Only under load: see `hurry`.
    {"batch.size", std::to_string(batch_bytes)},
    {"message.timeout.ms", std::to_string(life.count())},
    // A record that runs out of retries has Kafka's error. One that runs out of
    // time does not. The search for a new leader does not count as a retry.
    {"retries", "3"},
    // eventd's largest event fits, also in base64. The broker decides.
    {"message.max.bytes", "33554432"},
    // `engine_queue_bytes_max` is the limit that counts.
    {"queue.buffering.max.messages", "10000000"},
    // Otherwise records without a key would bypass our partitioner.
    {"sticky.partitioning.linger.ms", "0"},
  };
}

void watch_sockets(rd_kafka_conf_t* conf) {
  rd_kafka_conf_set_socket_cb(
    conf, [](int domain, int type, int protocol, void* x) {
      return static_cast<cluster*>(x)->sessions->open_socket(domain, type,
                                                             protocol);
    });
  rd_kafka_conf_set_closesocket_cb(conf, [](int socket, void* x) {
    return static_cast<cluster*>(x)->sessions->close_socket(socket);
  });
}

/// Kafka before 2.5 and from 4.5 on refuses a client's next sequence number if
/// the topic was recreated. That stops the client. A new one starts at 0, so
/// the events that were not stored can go again.
bool refuses_sequence(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER
         || code == RD_KAFKA_RESP_ERR_UNKNOWN_PRODUCER_ID;
}

/// Fails what the client still has, and waits for the reports.
void retire(std::unique_ptr<client>& x) {
  if (x && x->get()) {
    rd_kafka_purge(x->get(),
                   RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    // Each record times out, if the purge has missed it.
    rd_kafka_flush(x->get(), -1);
  }
  x.reset();
}

} // namespace

/// One event of a call. librdkafka hands it back with the delivery report.
struct producer::slot {
  call* owner = nullptr;
  size_t index = 0;
  int32_t partition = RD_KAFKA_PARTITION_UA;
};

/// One append. It deletes itself when its last part is settled.
struct producer::call {
  std::shared_ptr<log_target> to;
  event_batch events;
  std::function<void(actors::append_report)> then;
  actors::append_report report = {};
  std::vector<slot> slots = {};
  bool is_sent = false;
  std::optional<clock::time_point> watched = {}; ///< By `session_watch`.
  /// The events that librdkafka has, and one more for the sender.
  std::atomic<size_t> parts = 1;
  std::atomic<bool> has_problem = false;
};

log_target::log_target(actors::topic_plan topic, std::optional<uint32_t> number)
  : plan(std::move(topic)),
    partition(number ? static_cast<int32_t>(*number) : RD_KAFKA_PARTITION_UA) {}

producer::~producer() {
  sender_.reset();
  for (auto& x : clients_)
    retire(x.second);
}

void producer::prepare(std::shared_ptr<log_target> to) {
  // If this fails, so does the first append, and that one says why.
  sender_->run<bool>([](const result<bool>&) {},
                     [this, to = std::move(to)] {
                       if (auto via = client_for(*to))
                         if (auto topic = (*via)->topic(to->plan.name))
                           (*via)->refresh(topic->get(), 0);
                       return true;
                     });
}

void producer::append(std::shared_ptr<log_target> to, event_batch events,
                      std::function<void(actors::append_report)> then) {
  auto bytes = events.records().size();
  auto before = queued_bytes_.fetch_add(bytes);
  // One append of each log gets in, or a frozen broker would stop all logs.
  if (to->appends_admitted++ > 0
      && before + bytes > limits::engine_queue_bytes_max) {
    --to->appends_admitted;
    queued_bytes_ -= bytes;
    return then(actors::refuse_all(
      events.size(),
      {ec::unreachable, "too many events are waiting for Kafka"}));
  }
  auto* x = new call{std::move(to), std::move(events), std::move(then)};
  ++unsent_;
  sender_->run<bool>(
    [this, x](const result<bool>& sent) {
      if (!sent)
        x->report = actors::refuse_all(x->events.size(),
                                       {ec::unreachable, sent.error().detail});
      settle(x);
      if (--unsent_ == 0 && sent)
        hurry();
    },
    [this, x] { return send(*x); });
}

/// Sends what waits at once, unless it is much. librdkafka spins while records
/// wait beyond `linger.ms` for an earlier request, so under load they linger.
void producer::hurry() {
  constexpr size_t load_bytes = size_t{512} << 10U;
  if (queued_bytes_ < load_bytes)
    for (const auto& x : clients_)
      if (x.second && x.second->get())
        rd_kafka_flush(x.second->get(), 1);
}

result<client*> producer::client_for(log_target& to) {
  auto batch_bytes = batch_bytes_below(to.refused_bytes);
  // Events in two clients could overtake each other.
  if (batch_bytes != to.batch_bytes && to.appends_open > 0)
    return failure{ec::unreachable, "eventd is changing to smaller batches for "
                                      + the_topic(to.plan.name)};
  to.batch_bytes = batch_bytes;
  auto& x = clients_[batch_bytes];
  if (x && x->get() && rd_kafka_fatal_error(x->get(), nullptr, 0)) {
    // The open requests of other topics still get their answers.
    constexpr int answers_ms = 1'000;
    rd_kafka_flush(x->get(), answers_ms);
    retire(x);
  }
  if (x && x->get())
    return x.get();
  x = std::make_unique<client>(brokers_, RD_KAFKA_PRODUCER,
                               producer_settings(batch_bytes, brokers_));
  x->on_reports = [this, via = x.get()](rd_kafka_event_t* batch) {
    take_reports(*via, batch);
  };
  auto started = x->start([this](rd_kafka_conf_t* conf) {
    if (brokers_.sessions)
      watch_sockets(conf);
    rd_kafka_topic_conf_set_partitioner_cb(
      rd_kafka_conf_get_default_topic_conf(conf),
      [](const rd_kafka_topic_t*, const void*, size_t, int32_t count, void*,
         void* opaque) {
        const auto& y = *static_cast<slot*>(opaque);
        return static_cast<int32_t>(actors::partition_of(
          y.owner->events[y.index], static_cast<uint32_t>(count)));
      });
  });
  if (!started) {
    x.reset();
    return started.error();
  }
  return x.get();
}

result<bool> producer::send(call& x) {
  auto via = EVENTD_TRY(client_for(*x.to));
  auto topic = EVENTD_TRY(via->topic(x.to->plan.name));
  x.is_sent = true;
  if (brokers_.sessions)
    x.watched = brokers_.sessions->begin_write();
  ++x.to->appends_open;
  x.report.events.resize(x.events.size());
  x.slots.resize(x.events.size());
  x.parts += x.events.size();
  message_writer writer{x.to->plan};
  auto code = RD_KAFKA_RESP_ERR_NO_ERROR;
  for (size_t i = 0; i < x.slots.size(); ++i) {
    x.slots[i] = {&x, i, x.to->partition};
    // After any other error, a later event must not get ahead of this one.
    if (!code || code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
      code = produce(*via, topic.get(), x.slots[i], writer);
    if (!code)
      continue;
    fail(*via, x.slots[i],
         code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE ? ec::payload_too_large
                                                      : ec::unreachable,
         code);
    --x.parts;
  }
  return true;
}

rd_kafka_resp_err_t producer::produce(client& via, rd_kafka_topic_t* topic,
                                      slot& x, message_writer& writer) {
  writer.write(x.owner->events[x.index]);
  auto* headers = rd_kafka_headers_new(writer.headers.size());
  for (const auto& [name, value] : writer.headers)
    rd_kafka_header_add(headers, name.data(), std::ssize(name),
                        value.empty() ? "" : value.data(), std::ssize(value));
  auto bytes = [](std::string_view y) -> void* {
    return y.empty() ? nullptr : const_cast<char*>(y.data());
  };
  auto attempt = [&] {
    return rd_kafka_producev(
      via.get(), RD_KAFKA_VTYPE_RKT, topic, RD_KAFKA_VTYPE_PARTITION,
      x.owner->to->partition, RD_KAFKA_VTYPE_MSGFLAGS, RD_KAFKA_MSG_F_COPY,
      RD_KAFKA_VTYPE_KEY, bytes(writer.key), writer.key.size(),
      RD_KAFKA_VTYPE_VALUE, bytes(writer.body), writer.body.size(),
      RD_KAFKA_VTYPE_HEADERS, headers, RD_KAFKA_VTYPE_OPAQUE, &x,
      RD_KAFKA_VTYPE_END);
  };
  auto code = attempt();
  // The topic or the partition may be new. Other logs wait while we ask, so we
  // do it rarely.
  if ((code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION
       || code == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC)
      && clock::now() >= next_refresh_) {
    via.refresh(topic, 200);
    next_refresh_ = clock::now() + milliseconds{1'000};
    code = attempt();
  }
  if (code)
    rd_kafka_headers_destroy(headers);
  return code;
}

void producer::take_reports(client& via, rd_kafka_event_t* batch) {
  std::vector<const rd_kafka_message_t*> records;
  records.reserve(rd_kafka_event_message_count(batch));
  size_t bytes = 0;
  while (const auto* record = rd_kafka_event_message_next(batch)) {
    records.push_back(record);
    const auto& x = *static_cast<slot*>(record->_private);
    if (record->err)
      bytes += x.owner->events[x.index].record().size();
  }
  for (const auto* record : records) {
    auto& x = *static_cast<slot*>(record->_private);
    auto& to = *x.owner->to;
    auto& outcome = x.owner->report.events[x.index];
    outcome.partition = static_cast<uint32_t>(std::max(record->partition, 0));
    if (record->partition >= 0)
      x.partition = record->partition;
    if (!record->err && record == records.front()) {
      admin_.refusals.forget(to.plan.name, x.partition);
      to.doubt_end = clock::time_point{};
    }
    // Some servers refuse a codec. Smaller batches are not compressed.
    if (record->err == RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE
        || record->err == RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT)
      to.refused_bytes = std::min<size_t>(to.refused_bytes, full_batch_bytes);
    auto is_too_large
      = record->err == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE
        || record->err == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE;
    if (is_too_large && records.size() > 1) {
      // We cannot tell which one it was. The next attempt will show it.
      to.refused_bytes = std::min<size_t>(to.batch_bytes, bytes);
      fail(via, x, ec::unreachable, record->err);
    } else if (is_too_large) {
      fail(via, x, ec::payload_too_large, record->err);
    } else if (!record->key
               && (record->err == RD_KAFKA_RESP_ERR_INVALID_MSG
                   || record->err == RD_KAFKA_RESP_ERR_INVALID_RECORD)) {
      fail(via, x, ec::invalid_event, record->err);
    } else if (record->err) {
      auto is_lost
        = rd_kafka_message_status(record) == RD_KAFKA_MSG_STATUS_NOT_PERSISTED
          || refuses_sequence(record->err);
      if (!is_lost) {
        auto broker = rd_kafka_message_broker_id(record);
        to.doubted_broker = broker >= 0
                              ? broker
                              : admin_.last_leader(to.plan.name, x.partition);
        to.doubt_end = clock::now() + follower_patience;
      }
      fail(via, x, is_lost ? ec::unreachable : ec::timeout, record->err);
    } else if (record->offset >= 0) {
      outcome.offset = log_offset{static_cast<uint64_t>(record->offset)};
    } else if (!to.plan.is_sink) {
      // Kafka has recognized a retry, but has not said where the original is.
      fail(via, x, ec::timeout, RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER);
    }
    settle(x.owner);
  }
}

void producer::fail(client& via, slot& x, ec code, rd_kafka_resp_err_t why) {
  auto& report = x.owner->report;
  auto fatal = rd_kafka_fatal_error(via.get(), nullptr, 0);
  // With `ec::not_ready`, the PARTITIONER sends the event again.
  report.events[x.index].code
    = code == ec::unreachable && refuses_sequence(fatal) ? ec::not_ready : code;
  if (x.owner->has_problem.exchange(true))
    return;
  const auto& topic = x.owner->to->plan.name;
  auto subject = the_topic(topic);
  // After a fatal error, the records only say that they were purged.
  admin_.refusals.note(topic, x.partition, fatal ? fatal : why);
  auto cause = admin_.lacks_leader(topic, x.partition);
  if (!cause)
    cause = admin_.refusals.find(topic, x.partition);
  report.problem = code == ec::invalid_event
                     ? "Kafka refuses the event; if " + subject
                         + " is compacted, each event needs a partitionkey"
                   : code == ec::payload_too_large
                     ? "the event is too large for " + subject + " in Kafka"
                     : cause.value_or(brokers_.explain(why, subject)).detail;
}

void producer::settle(call* x) {
  if (--x->parts > 0)
    return;
  std::unique_ptr<call> done{x};
  queued_bytes_ -= done->events.records().size();
  --done->to->appends_admitted;
  if (done->is_sent)
    --done->to->appends_open;
  if (done->watched)
    brokers_.sessions->end_write(*done->watched);
  done->then(std::move(done->report));
}

} // namespace eventd::runtime::engine::kafka
