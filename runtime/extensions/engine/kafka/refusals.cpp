// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/refusals.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

constexpr milliseconds refused_write_life{30'000};
/// This is shorter, because the checks of a topic usually count its replicas.
constexpr milliseconds few_replicas_life{6'000};

} // namespace

void refusal_table::note(const std::string& topic, int32_t partition,
                         rd_kafka_resp_err_t code) {
  entry made{{ec::unreachable,
              "Kafka refuses writes to " + the_topic(topic) + ": "
                + rd_kafka_err2str(code),
              because{actors::write_refused}},
             clock::now() + refused_write_life};
  switch (code) {
  case RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS:
  case RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    made.why.reason = actors::too_few_replicas;
    made.end = clock::now() + few_replicas_life;
    break;
  case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
    made.why.detail += "; eventd needs the IdempotentWrite permission";
    break;
  case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
  case RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION:
  case RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP:
  case RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT:
  case RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE:
  case RD_KAFKA_RESP_ERR_POLICY_VIOLATION:
  case RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR:
  case RD_KAFKA_RESP_ERR_UNKNOWN:
    break;
  default:
    return;
  }
  std::lock_guard lock{mutex_};
  entries_[{topic, partition}] = std::move(made);
  is_empty_ = false;
}

void refusal_table::forget(const std::string& topic, int32_t partition) {
  if (is_empty_)
    return;
  std::lock_guard lock{mutex_};
  entries_.erase({topic, partition});
  entries_.erase({topic, RD_KAFKA_PARTITION_UA});
}

std::optional<failure> refusal_table::find(const std::string& topic,
                                           int32_t partition) {
  std::lock_guard lock{mutex_};
  if (auto now = clock::now(); now >= next_sweep_) {
    std::erase_if(entries_,
                  [now](const auto& x) { return x.second.end <= now; });
    is_empty_ = entries_.empty();
    next_sweep_ = now + milliseconds{500};
  }
  auto x = partition < 0 ? entries_.lower_bound({topic, partition})
                         : entries_.find({topic, partition});
  if (x == entries_.end() || x->first.first != topic)
    return {};
  return x->second.why;
}

} // namespace eventd::runtime::engine::kafka
