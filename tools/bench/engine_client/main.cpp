// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The reference of tools/bench/engines: the client libraries of Kafka and NATS,
// without eventd. It writes the messages that eventd makes of the events of
// eventd-bench, and reads them back as lines of JSON. Any error ends it.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include <librdkafka/rdkafka.h>
#include <nats/nats.h>

namespace {

constexpr auto usage
  = "engine-client kafka|nats create|publish|read|delete SERVERS TOPIC EVENTS "
    "IN_FLIGHT BODY_BYTES KAFKA_CODEC";
constexpr int max_wait_ms = 30'000;

struct job {
  const char* servers = "";
  const char* topic = ""; ///< For NATS: the subject.
  size_t events = 0;
  size_t in_flight = 0;
  size_t body_bytes = 0;
  const char* codec = "none";
};

/// Makes the data of eventd-bench's events. A codec finds no repeats in them.
class body_maker {
public:
  explicit body_maker(size_t bytes) : filler_(size_t{4} << 20, ' ') {
    static constexpr auto letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                    "abcdefghijklmnopqrstuvwxyz0123456789-_";
    std::mt19937_64 random{std::random_device{}()};
    std::ranges::generate(filler_, [&] { return letters[random() % 64]; });
    fill_bytes_
      = std::min(bytes - std::min(bytes, body_.size()), size_t{1} << 20);
    body_.insert(fill_begin, fill_bytes_, ' ');
  }

  /// The result changes with the next call.
  std::string& next() {
    at_ = at_ + 2 * fill_bytes_ > filler_.size() ? 0 : at_ + fill_bytes_;
    return body_.replace(fill_begin, fill_bytes_, filler_, at_, fill_bytes_);
  }

private:
  static constexpr size_t fill_begin = 9;
  std::string body_ = R"({"fill":""})";
  std::string filler_;
  size_t fill_bytes_ = 0;
  size_t at_ = 0;
};

void require(bool holds, const char* otherwise) {
  if (holds)
    return;
  std::fprintf(stderr, "error: %s\n", otherwise);
  std::_Exit(1);
}

void check(rd_kafka_resp_err_t x) {
  require(x == RD_KAFKA_RESP_ERR_NO_ERROR, rd_kafka_err2str(x));
}

void check(natsStatus x) {
  require(x == NATS_OK, natsStatus_GetText(x));
}

/// Returns an id that is as long as those of eventd-bench.
std::string id_of(size_t n) {
  auto digits = std::to_string(n);
  return std::string(21 - digits.size(), '0') + digits;
}

/// Prints events to /dev/null. Their attributes need no escaping.
class printer {
public:
  printer() : file_(std::fopen("/dev/null", "w")) {
    require(file_ != nullptr, "cannot open /dev/null");
  }
  ~printer() { std::fclose(file_); }

  void attribute(std::string_view header, std::string_view value) {
    if (header.starts_with("ce"))
      header.remove_prefix(3);
    line_.append("\"").append(header).append("\":\"").append(value).append(
      "\",");
  }

  void finish(uint64_t offset, std::string_view data) {
    attribute("offset", std::to_string(offset));
    line_.append("\"data\":").append(data).append("}\n");
    std::fwrite(line_.data(), 1, line_.size(), file_);
    line_.resize(1);
  }

private:
  std::FILE* file_;
  std::string line_ = "{";
};

/// Measures from its construction, and prints one line of JSON.
class stopwatch {
public:
  void report(size_t events) const {
    std::chrono::duration<double> took = clock::now() - begin_;
    std::printf("{\"events\":%zu,\"seconds\":%f,\"events_per_s\":%f}\n", events,
                took.count(), static_cast<double>(events) / took.count());
  }

private:
  using clock = std::chrono::steady_clock;
  clock::time_point begin_ = clock::now();
};

// -- Kafka --------------------------------------------------------------------

/// `open` counts the messages that have no delivery report yet.
rd_kafka_t* connect_kafka(const job& x, rd_kafka_type_t type, size_t* open) {
  char why[512] = "";
  auto* conf = rd_kafka_conf_new();
  auto set = [&](const char* name, const char* value) {
    require(rd_kafka_conf_set(conf, name, value, why, sizeof why)
              == RD_KAFKA_CONF_OK,
            why);
  };
  set("bootstrap.servers", x.servers);
  set("socket.nagle.disable", "true");
  if (type == RD_KAFKA_PRODUCER) {
    set("acks", "all");
    set("enable.idempotence", "true");
    set("linger.ms", "1");
    set("compression.codec", x.codec);
    set("compression.level", "1"); // As eventd does.
    set("message.timeout.ms", "30000");
    rd_kafka_conf_set_opaque(conf, open);
    rd_kafka_conf_set_dr_msg_cb(
      conf, [](rd_kafka_t*, const rd_kafka_message_t* sent, void* count) {
        check(sent->err);
        --*static_cast<size_t*>(count);
      });
  } else {
    // With a full queue, the library would pause for a second.
    set("queued.min.messages", "10000000");
    set("queued.max.messages.kbytes", "2000000");
  }
  auto* made = rd_kafka_new(type, conf, why, sizeof why);
  require(made != nullptr, why);
  return made;
}

void change_topic(rd_kafka_t* client, const job& x, bool creates) {
  auto* queue = rd_kafka_queue_new(client);
  if (creates) {
    char why[512] = "";
    auto* topic = rd_kafka_NewTopic_new(x.topic, 1, 1, why, sizeof why);
    require(topic != nullptr, why);
    check(rd_kafka_NewTopic_set_config(topic, "message.timestamp.type",
                                       "LogAppendTime"));
    rd_kafka_CreateTopics(client, &topic, 1, nullptr, queue);
    rd_kafka_NewTopic_destroy(topic);
  } else {
    auto* topic = rd_kafka_DeleteTopic_new(x.topic);
    rd_kafka_DeleteTopics(client, &topic, 1, nullptr, queue);
    rd_kafka_DeleteTopic_destroy(topic);
  }
  auto* answer = rd_kafka_queue_poll(queue, max_wait_ms);
  require(answer != nullptr, "Kafka does not answer");
  check(rd_kafka_event_error(answer));
  size_t count = 0;
  const auto** results
    = creates ? rd_kafka_CreateTopics_result_topics(answer, &count)
              : rd_kafka_DeleteTopics_result_topics(answer, &count);
  for (size_t i = 0; i < count; ++i)
    check(rd_kafka_topic_result_error(results[i]));
  rd_kafka_event_destroy(answer);
  rd_kafka_queue_destroy(queue);
}

void publish_kafka(rd_kafka_t* client, const job& x, size_t& open) {
  auto* topic = rd_kafka_topic_new(client, x.topic, nullptr);
  require(topic != nullptr, "the name of the topic is not valid");
  body_maker bodies{x.body_bytes};
  auto send = [&](size_t events) {
    for (size_t n = 0; n < events; ++n, ++open) {
      while (open >= x.in_flight)
        rd_kafka_poll(client, max_wait_ms);
      auto* headers = rd_kafka_headers_new(5);
      rd_kafka_header_add(headers, "ce_specversion", -1, "1.0", -1);
      rd_kafka_header_add(headers, "ce_id", -1, id_of(n).c_str(), -1);
      rd_kafka_header_add(headers, "ce_source", -1, "/eventd-bench", -1);
      rd_kafka_header_add(headers, "ce_type", -1, "dev.eventd.bench", -1);
      rd_kafka_header_add(headers, "content-type", -1, "application/json", -1);
      auto& body = bodies.next();
      check(rd_kafka_producev(
        client, RD_KAFKA_VTYPE_RKT, topic, RD_KAFKA_VTYPE_MSGFLAGS,
        RD_KAFKA_MSG_F_COPY, RD_KAFKA_VTYPE_VALUE, body.data(), body.size(),
        RD_KAFKA_VTYPE_HEADERS, headers, RD_KAFKA_VTYPE_END));
    }
    check(rd_kafka_flush(client, max_wait_ms));
  };
  send(1); // It waits for the connection and for the producer's id.
  stopwatch watch;
  send(x.events);
  watch.report(x.events);
  rd_kafka_topic_destroy(topic);
}

void print_record(printer& out, const rd_kafka_message_t& x) {
  check(x.err);
  rd_kafka_headers_t* headers = nullptr;
  check(rd_kafka_message_headers(&x, &headers));
  for (size_t i = 0; i < rd_kafka_header_cnt(headers); ++i) {
    const char* name = nullptr;
    const void* value = nullptr;
    size_t size = 0;
    check(rd_kafka_header_get_all(headers, i, &name, &value, &size));
    out.attribute(name, {static_cast<const char*>(value), size});
  }
  out.finish(static_cast<uint64_t>(x.offset),
             {static_cast<const char*>(x.payload), x.len});
}

void read_kafka(rd_kafka_t* client, const job& x) {
  auto* topic = rd_kafka_topic_new(client, x.topic, nullptr);
  require(topic != nullptr, "the name of the topic is not valid");
  printer out;
  std::vector<rd_kafka_message_t*> batch(1'000);
  // eventd is connected, too, when its replay begins.
  int64_t first = 0;
  int64_t end = 0;
  check(rd_kafka_query_watermark_offsets(client, x.topic, 0, &first, &end,
                                         max_wait_ms));
  stopwatch watch;
  require(rd_kafka_consume_start(topic, 0, first) == 0, "cannot start to read");
  for (auto left = x.events; left > 0;) {
    auto count = rd_kafka_consume_batch(topic, 0, max_wait_ms, batch.data(),
                                        std::min(left, batch.size()));
    require(count > 0, "the topic has too few events");
    for (size_t i = 0; i < static_cast<size_t>(count); ++i, --left) {
      print_record(out, *batch[i]);
      rd_kafka_message_destroy(batch[i]);
    }
  }
  watch.report(x.events);
  rd_kafka_consume_stop(topic, 0);
  rd_kafka_topic_destroy(topic);
}

void run_kafka(std::string_view verb, const job& x) {
  size_t open = 0;
  auto* client = connect_kafka(
    x, verb == "read" ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER, &open);
  if (verb == "publish")
    publish_kafka(client, x, open);
  else if (verb == "read")
    read_kafka(client, x);
  else
    change_topic(client, x, verb == "create");
  rd_kafka_destroy(client);
}

// -- NATS ---------------------------------------------------------------------

void publish_nats(jsCtx* stream, const job& x) {
  body_maker bodies{x.body_bytes};
  stopwatch watch;
  for (size_t n = 0; n < x.events; ++n) {
    natsMsg* message = nullptr;
    const auto& body = bodies.next();
    check(natsMsg_Create(&message, x.topic, nullptr, body.data(),
                         static_cast<int>(body.size())));
    auto id = id_of(n);
    check(natsMsgHeader_Set(message, "ce-specversion", "1.0"));
    check(natsMsgHeader_Set(message, "ce-id", id.c_str()));
    check(natsMsgHeader_Set(message, "ce-source", "/eventd-bench"));
    check(natsMsgHeader_Set(message, "ce-type", "dev.eventd.bench"));
    check(natsMsgHeader_Set(message, "ce-datacontenttype", "application/json"));
    check(natsMsgHeader_Set(message, "Nats-Msg-Id", id.c_str()));
    check(js_PublishMsgAsync(stream, &message, nullptr));
  }
  jsPubOptions how;
  check(jsPubOptions_Init(&how));
  how.MaxWait = max_wait_ms;
  check(js_PublishAsyncComplete(stream, &how));
  watch.report(x.events);
}

void read_nats(jsCtx* stream, const job& x) {
  jsSubOptions how;
  check(jsSubOptions_Init(&how));
  how.Ordered = true;
  printer out;
  stopwatch watch;
  natsSubscription* reader = nullptr;
  check(js_SubscribeSync(&reader, stream, x.topic, nullptr, &how, nullptr));
  check(natsSubscription_SetPendingLimits(reader, -1, -1));
  for (size_t n = 0; n < x.events; ++n) {
    natsMsg* message = nullptr;
    check(natsSubscription_NextMsg(&message, reader, max_wait_ms));
    for (const auto* name : {"ce-specversion", "ce-id", "ce-source", "ce-type",
                             "ce-datacontenttype"}) {
      const char* value = nullptr;
      check(natsMsgHeader_Get(message, name, &value));
      out.attribute(name, value);
    }
    out.finish(n, {natsMsg_GetData(message),
                   static_cast<size_t>(natsMsg_GetDataLength(message))});
    natsMsg_Destroy(message);
  }
  watch.report(x.events);
  natsSubscription_Destroy(reader);
}

void run_nats(std::string_view verb, const job& x) {
  natsConnection* link = nullptr;
  check(natsConnection_ConnectTo(&link, x.servers));
  jsOptions how;
  check(jsOptions_Init(&how));
  how.PublishAsync.MaxPending = static_cast<int64_t>(x.in_flight);
  how.PublishAsync.StallWait = max_wait_ms;
  how.PublishAsync.ErrHandler
    = [](jsCtx*, jsPubAckErr* why, void*) { check(why->Err); };
  jsCtx* stream = nullptr;
  check(natsConnection_JetStream(&stream, link, &how));
  if (verb == "publish") {
    publish_nats(stream, x);
  } else if (verb == "read") {
    read_nats(stream, x);
  } else if (verb == "create") {
    jsStreamConfig config;
    check(jsStreamConfig_Init(&config));
    config.Name = x.topic; // It is the subject, too.
    check(js_AddStream(nullptr, stream, &config, nullptr, nullptr));
  } else {
    check(js_DeleteStream(stream, x.topic, nullptr, nullptr));
  }
  jsCtx_Destroy(stream);
  natsConnection_Destroy(link);
}

} // namespace

int main(int argc, char** argv) {
  require(argc == 9, usage);
  std::string_view engine = argv[1];
  std::string_view verb = argv[2];
  auto number = [argv](int i) { return std::strtoul(argv[i], nullptr, 10); };
  job x{argv[3], argv[4], number(5), number(6), number(7), argv[8]};
  require((engine == "kafka" || engine == "nats") && x.in_flight > 0
            && (verb == "create" || verb == "publish" || verb == "read"
                || verb == "delete"),
          usage);
  if (engine == "kafka")
    run_kafka(verb, x);
  else
    run_nats(verb, x);
}
