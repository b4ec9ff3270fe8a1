// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/client.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <future>

#include <sys/socket.h>

#include "runtime/base/threads/thread_setup.hpp"
#include "runtime/extensions/engine/tls_setup.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

/// librdkafka repeats an error only every 30 seconds.
constexpr milliseconds error_life{35'000};
/// It tries a refused address again each second, as long as it needs it.
constexpr milliseconds refusal_life{5'000};

/// A frozen broker must not use up all the time for a question that any broker
/// can answer.
constexpr milliseconds first_try{1'500};

/// Removes the broker's name and the elapsed times from a message of
/// librdkafka, so that a condition does not change with each attempt.
std::string stable_words(std::string_view text) {
  // The library would advise settings that eventd's users do not have.
  if (text.find("certificate verify failed") != text.npos)
    return "its certificate is not trusted: check the CA, the host name and "
           "the dates";
  if (auto at = text.find(": "); at < text.find(' '))
    text.remove_prefix(at + 2);
  text = text.substr(0, text.find(" (see ssl."));
  return std::string{text.substr(0, text.find(" (after "))};
}

int connect_guarded(int socket, const sockaddr* address, int size,
                    const char* broker, void* opaque) {
  if (!static_cast<cluster*>(opaque)->allows(broker, *address))
    return EACCES;
  auto failed = ::connect(socket, address, static_cast<socklen_t>(size)) != 0;
  return failed && errno != EINPROGRESS ? errno : 0;
}

settings settings_for(const actors::engine_access& x) {
  std::string protocol = x.has_tls ? "ssl" : "plaintext";
  settings made{
    {"bootstrap.servers", x.servers},
    {"client.id", "eventd"},
    {"security.protocol", x.mechanism.empty() ? protocol : "sasl_" + protocol},
    {"allow.auto.create.topics", "false"},
    {"socket.nagle.disable", "true"},
    {"socket.keepalive.enable", "true"},
    {"socket.timeout.ms", std::to_string(max_wait.count())},
    {"socket.connection.setup.timeout.ms", std::to_string(max_wait.count())},
    {"reconnect.backoff.max.ms", "1000"},
    {"topic.metadata.refresh.interval.ms", "5000"},
    {"metadata.max.age.ms", "900000"},
  };
  auto add = [&made](const char* name, const std::string& value) {
    if (!value.empty())
      made[name] = value;
  };
  if (x.has_tls) {
    add("ssl.endpoint.identification.algorithm", "https");
    // This only saves reading the system's authorities. See `tls_setup`.
    add("ssl.ca.pem", x.ca);
  }
  if (!x.mechanism.empty()) {
    add("sasl.mechanism", x.mechanism);
    add("sasl.username", x.user);
    add("sasl.password", x.password);
  }
  return made;
}

failure unusable(const std::string& why) {
  return {ec::unreachable, "the settings for Kafka cannot be used: " + why,
          because{"ConfigInvalid"}};
}

} // namespace

int ms_until(clock::time_point end) {
  auto left = std::chrono::ceil<milliseconds>(end - clock::now());
  return static_cast<int>(std::max<int64_t>(left.count(), 1));
}

rd_kafka_resp_err_t first_error(rd_kafka_resp_err_t code,
                                const rd_kafka_topic_partition_list_t* list) {
  for (int i = 0; list && !code && i < list->cnt; ++i)
    code = list->elems[i].err;
  return code;
}

void discard(rd_kafka_queue_t* queue) {
  for (auto n = queue ? rd_kafka_queue_length(queue) : 0; n > 0; --n)
    if (auto* event = rd_kafka_queue_poll(queue, 0))
      rd_kafka_event_destroy(event);
}

message_view view_of(const rd_kafka_message_t& record, std::string_view source,
                     std::vector<field>& headers) {
  auto view = [](const void* bytes, size_t size) {
    return bytes ? std::string_view{static_cast<const char*>(bytes), size} : "";
  };
  headers.clear();
  rd_kafka_headers_t* all = nullptr;
  const char* name = nullptr;
  const void* value = nullptr;
  size_t size = 0;
  if (!rd_kafka_message_headers(&record, &all))
    while (!rd_kafka_header_get_all(all, headers.size(), &name, &value, &size))
      headers.push_back({name, view(value, size)});
  return {.headers = headers,
          .body = view(record.payload, record.len),
          .key = view(record.key, record.key_len),
          .time_ms
          = std::max<int64_t>(rd_kafka_message_timestamp(&record, nullptr), 0),
          .source = source,
          .partition = static_cast<uint32_t>(record.partition),
          .offset = static_cast<uint64_t>(record.offset)};
}

failure closed() {
  return unreachable("eventd has closed its connection to Kafka");
}

std::string the_topic(const std::string& name) {
  return "the topic \"" + name + '"';
}

// -- cluster ------------------------------------------------------------------

bool cluster::allows(std::string_view broker, const sockaddr& address) {
  // The library holds a lock here that `client::start` may need, so to wait for
  // good could deadlock. After a refusal, it soon connects again.
  constexpr milliseconds setup_wait{250};
  if (std::unique_lock lock{setup_mutex, setup_wait};
      !lock || is_closing || !tls_outcome)
    return false;
  if (!access.is_guarded)
    return true;
  auto host = broker.substr(0, broker.rfind(':'));
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  auto verdict = check_target_(std::string{host}, address, access.has_tls);
  std::lock_guard lock{mutex_};
  if (!verdict) {
    refusal_ = {{ec::forbidden, verdict.error().detail, because{"Forbidden"}},
                clock::now() + refusal_life};
    refused_broker_ = broker;
  } else if (broker == refused_broker_) {
    refusal_ = {}; // Another address of the same host will do.
  }
  return verdict.has_value();
}

result<void> cluster::check_guard() {
  std::lock_guard lock{mutex_};
  if (clock::now() < refusal_.end)
    return refusal_.what;
  return {};
}

void cluster::note_error(rd_kafka_resp_err_t code, std::string_view text) {
  // For a frozen broker, the library guesses at causes that would mislead.
  if (text.find("Timed out") != text.npos)
    return;
  // TLS 1.3 refuses a client's certificate only after the handshake.
  auto is_login = code == RD_KAFKA_RESP_ERR__AUTHENTICATION
                  || code == RD_KAFKA_RESP_ERR__SSL
                  || text.find(" alert ") != text.npos;
  auto now = clock::now();
  std::lock_guard lock{mutex_};
  if (is_login)
    error_ = {{ec::unauthorized,
               "eventd cannot log in to Kafka: " + stable_words(text),
               because{"Unauthorized"}},
              now + error_life};
  else if ((code == RD_KAFKA_RESP_ERR__TRANSPORT
            || code == RD_KAFKA_RESP_ERR__RESOLVE)
           && (error_.what.code != ec::unauthorized || now >= error_.end))
    error_ = {unreachable("eventd cannot reach Kafka: " + stable_words(text)),
              now + error_life};
}

void cluster::note_success() {
  std::lock_guard lock{mutex_};
  error_ = {};
}

failure cluster::explain(rd_kafka_resp_err_t code, const std::string& subject,
                         const char* words) {
  std::string said = words && *words ? words : rd_kafka_err2str(code);
  switch (code) {
  case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
  case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    return {ec::not_found, subject + " does not exist in Kafka",
            because{"TopicNotFound"}};
  case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
    return {ec::unreachable, subject + " lacks a partition that eventd uses",
            because{"TopicNotFound"}};
  case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
  case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED:
  case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
    return {ec::unauthorized, "Kafka denies access to " + subject + ": " + said,
            because{"Unauthorized"}};
  case RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION:
  case RD_KAFKA_RESP_ERR_INVALID_PARTITIONS:
  case RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR:
  case RD_KAFKA_RESP_ERR_INVALID_CONFIG:
  case RD_KAFKA_RESP_ERR_INVALID_REQUEST:
  case RD_KAFKA_RESP_ERR_POLICY_VIOLATION:
  case RD_KAFKA_RESP_ERR_TOPIC_DELETION_DISABLED:
  case RD_KAFKA_RESP_ERR_UNKNOWN:
    return {ec::invalid_config, "Kafka refuses " + subject + ": " + said,
            because{"TopicRefused"}};
  case RD_KAFKA_RESP_ERR__TRANSPORT:
  case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
  case RD_KAFKA_RESP_ERR__TIMED_OUT:
  case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
  case RD_KAFKA_RESP_ERR__MSG_TIMED_OUT:
  case RD_KAFKA_RESP_ERR__WAIT_COORD:
    break;
  default:
    return unreachable("Kafka cannot serve " + subject + ": " + said);
  }
  std::lock_guard lock{mutex_};
  for (const auto* x : {&refusal_, &error_})
    if (clock::now() < x->end)
      return x->what;
  return unreachable("Kafka does not answer for " + subject);
}

// -- client -------------------------------------------------------------------

client::~client() {
  if (!handle_)
    return;
  is_closed_ = true;
  rd_kafka_queue_yield(events_.get());
  thread_.join();
  events_.reset();
  // The library waits for name lookups, and some versions can hang here. We
  // would rather leave a handle behind than keep eventd from ending.
  std::packaged_task<void()> destroy{
    [x = handle_, kept = brokers_.shared_from_this()] {
      rd_kafka_destroy_flags(x, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
    }};
  auto done = destroy.get_future();
  std::thread thread{std::move(destroy)};
  if (done.wait_for(max_wait) == std::future_status::ready)
    thread.join();
  else
    thread.detach();
}

result<void> client::configure(rd_kafka_conf_t* conf) {
  const auto& access = brokers_.access;
  // The library knows more mechanisms, and one of them runs a program.
  if (!access.mechanism.empty() && access.mechanism != "PLAIN"
      && !access.mechanism.starts_with("SCRAM-"))
    return unusable("the mechanism must be PLAIN or SCRAM");
  auto all = own_;
  all.merge(settings_for(access));
  for (const auto& [name, value] : all)
    if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), nullptr, 0))
      return unusable("librdkafka refuses the value of " + name);
  // Only newer versions know these. See `wake` for the first.
  rd_kafka_conf_set(conf, "fetch.queue.backoff.ms", "5", nullptr, 0);
  rd_kafka_conf_set(conf, "enable.metrics.push", "false", nullptr, 0);
  rd_kafka_conf_set_log_cb(
    conf, [](const rd_kafka_t*, int, const char*, const char*) {});
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_ERROR
                                   | (on_reports ? RD_KAFKA_EVENT_DR : 0));
  rd_kafka_conf_set_opaque(conf, &brokers_);
  if (access.is_guarded || access.has_tls)
    rd_kafka_conf_set_connect_cb(conf, connect_guarded);
  return {};
}

result<void>
client::start(const std::function<void(rd_kafka_conf_t*)>& adjust) {
  std::lock_guard lock{brokers_.setup_mutex};
  if (handle_ || !brokers_.tls_outcome)
    return brokers_.tls_outcome;
  tls_setup tls{brokers_.access};
  auto* conf = rd_kafka_conf_new();
  auto done = configure(conf);
  std::array<char, 512> why{};
  if (done && adjust)
    adjust(conf);
  if (done)
    handle_ = rd_kafka_new(type_, conf, why.data(), why.size());
  if (!handle_) {
    rd_kafka_conf_destroy(conf);
    return done ? unusable(why.data()) : done.error();
  }
  events_.reset(rd_kafka_queue_get_main(handle_));
  thread_ = std::thread{[this] {
    prepare_for_crash();
    serve();
  }};
  if (brokers_.access.has_tls)
    brokers_.tls_outcome = tls.apply();
  return brokers_.tls_outcome;
}

void client::serve() {
  while (!is_closed_) {
    owned<rd_kafka_event_t> x{rd_kafka_queue_poll(events_.get(), 1'000)};
    if (rd_kafka_event_type(x.get()) == RD_KAFKA_EVENT_DR)
      on_reports(x.get());
    else if (rd_kafka_event_type(x.get()) == RD_KAFKA_EVENT_ERROR)
      brokers_.note_error(rd_kafka_event_error(x.get()),
                          rd_kafka_event_error_string(x.get()));
    if (brokers_.sessions)
      brokers_.sessions->cut_silent();
  }
}

result<owned<rd_kafka_topic_t>> client::topic(const std::string& name) {
  owned<rd_kafka_topic_t> made{
    rd_kafka_topic_new(handle_, name.c_str(), nullptr)};
  if (!made)
    return brokers_.explain(RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION, the_topic(name));
  return made;
}

result<std::vector<int32_t>>
client::leaders(const std::string& name, milliseconds wait,
                std::vector<replica_count>* replicas) {
  auto handle = EVENTD_TRY(topic(name));
  auto end = clock::now() + wait;
  const rd_kafka_metadata_t* answer = nullptr;
  while (auto code = rd_kafka_metadata(
           handle_, 0, handle.get(), &answer,
           ms_until(std::min(end, clock::now() + first_try)))) {
    auto why = brokers_.explain(code, the_topic(name));
    if (why.code != ec::unreachable || clock::now() >= end
        || brokers_.is_closing)
      return why;
    std::this_thread::sleep_for(milliseconds{50});
  }
  brokers_.note_success();
  auto code = answer->topic_cnt == 1 ? answer->topics->err
                                     : RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
  // A broker that is starting knows neither brokers nor topics.
  if (answer->broker_cnt == 0)
    code = RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE;
  std::vector<int32_t> made(code ? 0 : answer->topics->partition_cnt, -1);
  if (replicas)
    replicas->assign(made.size(), {});
  for (size_t i = 0; i < made.size(); ++i)
    if (const auto& x = answer->topics->partitions[i];
        static_cast<size_t>(x.id) < made.size()) {
      made[x.id] = x.leader;
      if (replicas)
        (*replicas)[x.id] = {x.replica_cnt, x.isr_cnt};
    }
  rd_kafka_metadata_destroy(answer);
  if (made.empty())
    return brokers_.explain(
      code ? code : RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE, the_topic(name));
  return made;
}

void client::refresh(rd_kafka_topic_t* topic, int wait_ms) {
  // The library also takes note of an answer that comes too late for us.
  const rd_kafka_metadata_t* answer = nullptr;
  if (!rd_kafka_metadata(handle_, 0, topic, &answer, wait_ms))
    rd_kafka_metadata_destroy(answer);
}

/// Before version 2.2, the thread of a broker sleeps for a second when it finds
/// the queue full. Setting the same credentials again is the only call that
/// wakes it and does not discard what it has read. It works without SASL, too.
void client::wake() {
  const auto& x = brokers_.access;
  if (auto* error = rd_kafka_sasl_set_credentials(handle_, x.user.c_str(),
                                                  x.password.c_str()))
    rd_kafka_error_destroy(error);
}

} // namespace eventd::runtime::engine::kafka
