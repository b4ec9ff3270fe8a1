// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstddef>
#include <cstdint>
#include <iostream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

// Does for kafka_server.mjs what kcat cannot do. Its argument names real
// brokers. Without one, it runs librdkafka's mock cluster with one broker. It
// prints the servers, and then answers each line of its input with "ok …" or
// "error …".

namespace {

constexpr int patience_ms = 30'000;

using words = std::vector<std::string>;

template <class T>
using owned = std::unique_ptr<T, void (*)(T*)>;

void check(rd_kafka_resp_err_t code) {
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
    throw std::runtime_error{rd_kafka_err2str(code)};
}

void check(rd_kafka_error_t* error) {
  owned<rd_kafka_error_t> kept{error, rd_kafka_error_destroy};
  if (kept)
    throw std::runtime_error{rd_kafka_error_string(error)};
}

/// `settings` has names and values in turn.
owned<rd_kafka_t> new_client(rd_kafka_type_t type, const words& settings) {
  auto* conf = rd_kafka_conf_new();
  rd_kafka_conf_set_log_cb(conf, nullptr);
  for (size_t i = 0; i + 1 < settings.size(); i += 2)
    rd_kafka_conf_set(conf, settings[i].c_str(), settings[i + 1].c_str(),
                      nullptr, 0);
  auto* made = rd_kafka_new(type, conf, nullptr, 0);
  if (made == nullptr) {
    rd_kafka_conf_destroy(conf);
    throw std::runtime_error{"librdkafka refuses the settings"};
  }
  return {made, rd_kafka_destroy};
}

owned<rd_kafka_topic_partition_list_t> place_in(const words& x) {
  owned<rd_kafka_topic_partition_list_t> made{
    rd_kafka_topic_partition_list_new(1),
    rd_kafka_topic_partition_list_destroy};
  rd_kafka_topic_partition_list_add(made.get(), x.at(1).c_str(),
                                    std::stoi(x.at(2)));
  return made;
}

/// create TOPIC PARTITIONS REPLICAS [NAME VALUE]..., delete TOPIC,
/// grow TOPIC PARTITIONS, trim TOPIC PARTITION OFFSET
void administer(rd_kafka_t* client, const words& x) {
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(client),
                                rd_kafka_queue_destroy};
  const auto* topic = x.at(1).c_str();
  if (x[0] == "create") {
    auto* order = rd_kafka_NewTopic_new(topic, std::stoi(x.at(2)),
                                        std::stoi(x.at(3)), nullptr, 0);
    for (size_t i = 4; i + 1 < x.size(); i += 2)
      rd_kafka_NewTopic_set_config(order, x[i].c_str(), x[i + 1].c_str());
    rd_kafka_CreateTopics(client, &order, 1, nullptr, queue.get());
    rd_kafka_NewTopic_destroy(order);
  } else if (x[0] == "delete") {
    auto* order = rd_kafka_DeleteTopic_new(topic);
    rd_kafka_DeleteTopics(client, &order, 1, nullptr, queue.get());
    rd_kafka_DeleteTopic_destroy(order);
  } else if (x[0] == "grow") {
    auto* order
      = rd_kafka_NewPartitions_new(topic, std::stoul(x.at(2)), nullptr, 0);
    rd_kafka_CreatePartitions(client, &order, 1, nullptr, queue.get());
    rd_kafka_NewPartitions_destroy(order);
  } else if (x[0] == "trim") {
    auto place = place_in(x);
    place->elems->offset = std::stoll(x.at(3));
    auto* order = rd_kafka_DeleteRecords_new(place.get());
    rd_kafka_DeleteRecords(client, &order, 1, nullptr, queue.get());
    rd_kafka_DeleteRecords_destroy(order);
  } else {
    throw std::runtime_error{"real brokers have no command " + x[0]};
  }
  owned<rd_kafka_event_t> event{rd_kafka_queue_poll(queue.get(), patience_ms),
                                rd_kafka_event_destroy};
  check(event ? rd_kafka_event_error(event.get())
              : RD_KAFKA_RESP_ERR__TIMED_OUT);
  size_t n = 0;
  const rd_kafka_topic_result_t** results = nullptr;
  if (x[0] == "create")
    results = rd_kafka_CreateTopics_result_topics(event.get(), &n);
  else if (x[0] == "delete")
    results = rd_kafka_DeleteTopics_result_topics(event.get(), &n);
  else if (x[0] == "grow")
    results = rd_kafka_CreatePartitions_result_topics(event.get(), &n);
  else
    check(rd_kafka_DeleteRecords_result_offsets(event.get())->elems->err);
  if (results != nullptr && n > 0)
    check(rd_kafka_topic_result_error(*results));
}

/// settings TOPIC [NAME VALUE]...
/// Replaces all settings of the topic, or returns them if none is given.
std::string settings(rd_kafka_t* client, const words& x) {
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(client),
                                rd_kafka_queue_destroy};
  auto* topic
    = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, x.at(1).c_str());
  for (size_t i = 2; i + 1 < x.size(); i += 2)
    rd_kafka_ConfigResource_set_config(topic, x[i].c_str(), x[i + 1].c_str());
  auto* call = x.size() > 2 ? rd_kafka_AlterConfigs : rd_kafka_DescribeConfigs;
  call(client, &topic, 1, nullptr, queue.get());
  rd_kafka_ConfigResource_destroy(topic);
  owned<rd_kafka_event_t> event{rd_kafka_queue_poll(queue.get(), patience_ms),
                                rd_kafka_event_destroy};
  check(event ? rd_kafka_event_error(event.get())
              : RD_KAFKA_RESP_ERR__TIMED_OUT);
  size_t n = 0;
  const auto* found
    = x.size() > 2
        ? *rd_kafka_AlterConfigs_result_resources(event.get(), &n)
        : *rd_kafka_DescribeConfigs_result_resources(event.get(), &n);
  check(rd_kafka_ConfigResource_error(found));
  const auto** all = rd_kafka_ConfigResource_configs(found, &n);
  std::ostringstream out;
  for (size_t i = 0; i < n; ++i)
    if (rd_kafka_ConfigEntry_source(all[i])
        == RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG)
      out << rd_kafka_ConfigEntry_name(all[i]) << '='
          << rd_kafka_ConfigEntry_value(all[i]) << '&';
  return out.str();
}

/// create TOPIC PARTITIONS, down, up, delay MS, refuse CODE TIMES,
/// fail TOPIC CODE
void control(rd_kafka_mock_cluster_t* mock, const words& x) {
  constexpr int32_t broker = 1;
  constexpr int16_t produce_request = 0;
  if (x[0] == "create") {
    check(
      rd_kafka_mock_topic_create(mock, x.at(1).c_str(), std::stoi(x.at(2)), 1));
  } else if (x[0] == "down") {
    check(rd_kafka_mock_broker_set_down(mock, broker));
  } else if (x[0] == "up") {
    check(rd_kafka_mock_broker_set_up(mock, broker));
  } else if (x[0] == "delay") {
    check(rd_kafka_mock_broker_set_rtt(mock, broker, std::stoi(x.at(1))));
  } else if (x[0] == "fail") {
    rd_kafka_mock_topic_set_error(
      mock, x.at(1).c_str(),
      static_cast<rd_kafka_resp_err_t>(std::stoi(x.at(2))));
  } else if (x[0] == "refuse") {
    std::vector codes(std::stoul(x.at(2)),
                      static_cast<rd_kafka_resp_err_t>(std::stoi(x.at(1))));
    rd_kafka_mock_clear_request_errors(mock, produce_request);
    rd_kafka_mock_push_request_errors_array(mock, produce_request, codes.size(),
                                            codes.data());
  } else {
    throw std::runtime_error{"the mock has no command " + x[0]};
  }
}

/// position TOPIC PARTITION GROUP [OFFSET]
/// Commits the offset if there is one, and returns what the group has.
std::string position(const std::string& servers, const words& x) {
  auto client = new_client(RD_KAFKA_CONSUMER,
                           {"bootstrap.servers", servers, "group.id", x.at(3)});
  auto place = place_in(x);
  if (x.size() > 4) {
    place->elems->offset = std::stoll(x[4]);
    check(rd_kafka_commit(client.get(), place.get(), 0));
  }
  check(rd_kafka_committed(client.get(), place.get(), patience_ms));
  return std::to_string(place->elems->offset);
}

/// transact TOPIC commit|abort VALUE...
void transact(const std::string& servers, words x) {
  auto client = new_client(RD_KAFKA_PRODUCER, {"bootstrap.servers", servers,
                                               "transactional.id", x.at(1)});
  owned<rd_kafka_topic_t> topic{
    rd_kafka_topic_new(client.get(), x[1].c_str(), nullptr),
    rd_kafka_topic_destroy};
  check(rd_kafka_init_transactions(client.get(), patience_ms));
  check(rd_kafka_begin_transaction(client.get()));
  for (size_t i = 3; i < x.size(); ++i)
    if (rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, x[i].data(),
                         x[i].size(), nullptr, 0, nullptr)
        != 0)
      check(rd_kafka_last_error());
  // An abort would drop the records that are not sent yet, and leave no hole.
  check(rd_kafka_flush(client.get(), patience_ms));
  check(x.at(2) == "abort"
          ? rd_kafka_abort_transaction(client.get(), patience_ms)
          : rd_kafka_commit_transaction(client.get(), patience_ms));
}

void serve(std::string servers) {
  auto client = new_client(RD_KAFKA_PRODUCER, {"bootstrap.servers", servers});
  owned<rd_kafka_mock_cluster_t> mock{nullptr, rd_kafka_mock_cluster_destroy};
  if (servers.empty()) {
    mock.reset(rd_kafka_mock_cluster_new(client.get(), 1));
    servers = rd_kafka_mock_cluster_bootstraps(mock.get());
  }
  std::cout << std::unitbuf << "ok " << servers << '\n';
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream in{line};
    words x;
    for (std::string word; in >> word;)
      x.push_back(word);
    try {
      std::string answer;
      if (x.at(0) == "position")
        answer = position(servers, x);
      else if (x[0] == "settings")
        answer = settings(client.get(), x);
      else if (x[0] == "transact")
        transact(servers, x);
      else if (mock)
        control(mock.get(), x);
      else
        administer(client.get(), x);
      std::cout << "ok " << answer << '\n';
    } catch (const std::exception& why) {
      std::cout << "error " << line << ": " << why.what() << '\n';
    }
  }
}

} // namespace

int main(int argc, char** argv) {
  try {
    serve(argc > 1 ? argv[1] : "");
  } catch (const std::exception& why) {
    std::cout << "error " << why.what() << '\n';
    return 1;
  }
}
