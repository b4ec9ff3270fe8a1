// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <atomic>
#include <thread>

#include <boost/json/serialize.hpp>

#include "actors/source/pubsub/pulled_message.hpp"
#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/pubsub/api.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime::engine::pubsub {

namespace {

/// Their ids must fit into the 512 KB of one acknowledgement.
constexpr size_t pull_messages_max = 500;

/// The least time that an empty pull takes. It grows while nothing comes.
constexpr milliseconds empty_pull_min{20};
constexpr milliseconds empty_pull_max{500};

class puller {
public:
  puller(const actors::inbox_plan& plan, api& server)
    : path_("subscriptions/" + (plan.names.empty() ? "" : plan.names[0])),
      source_(plan.source), server_(server) {}

  result<actors::inbox_page> next() {
    actors::inbox_page page;
    // The subscription keeps all messages, so the first call only checks it.
    if (!std::exchange(has_begun_, true)) {
      auto found = server_.call("GET", path_);
      return found ? result<actors::inbox_page>{page} : found.error();
    }
    if (!ack_ids_.empty()) {
      auto done
        = server_.call("POST", path_ + ":acknowledge",
                       json::serialize(json::object{{"ackIds", ack_ids_}}));
      // 400 means too late. After any other failure, the next call tries again.
      if (!done && done.error().server_code != 400) {
        page.obstacle = done.error().detail;
        return page;
      }
      ack_ids_.clear();
      if (!done)
        page.warn("events may be duplicated, because " + done.error().detail);
    }
    if (is_closed)
      return page;
    auto began = clock::now();
    // The emulator does not notice that we have given up a pull, and would hand
    // the next messages to it.
    auto answer
      = server_.call("POST", path_ + ":pull",
                     json::serialize(json::object{
                       {"maxMessages", messages_max_},
                       {"returnImmediately", server_.is_emulator()}}));
    if (answer)
      take(*answer, page);
    else if (answer.error() == ec::payload_too_large && messages_max_ > 1)
      messages_max_ = 1;
    else if (answer.error() != ec::timeout)
      return answer.error();
    if (page.events.empty())
      std::this_thread::sleep_until(began + pause_);
    pause_ = page.events.empty() ? backoff(pause_, empty_pull_max, 1)
                                 : empty_pull_min;
    return page;
  }

  std::atomic<bool> is_closed = false;

private:
  void take(const json::object& answer, actors::inbox_page& page) {
    page_builder events{actors::engine_kind::pubsub, /*is_channel=*/true};
    std::vector<field> headers;
    for (const auto* x : actors::objects_at(answer, "receivedMessages")) {
      if (ack_ids_.size() == pull_messages_max)
        break;
      ack_ids_.emplace_back(actors::string_at(*x, "ackId"));
      const auto& message = actors::object_at(*x, "message");
      auto data = actors::string_at(message, "data");
      auto body = from_base64(data);
      if (!body)
        page.warn("the data of a message is not base64, and is kept as it is");
      auto id = actors::string_at(message, "messageId");
      headers.clear();
      for (const auto& each : actors::object_at(message, "attributes"))
        if (const auto* value = each.value().if_string())
          headers.push_back({each.key(), *value});
      auto time = parse_rfc3339(actors::string_at(message, "publishTime"));
      events.add({.headers = headers,
                  .body = body ? std::string_view{*body} : data,
                  .time_ms = time.value_or(0),
                  .source = source_,
                  .id = id,
                  .digest = actors::pubsub_digest(id, time.value_or(0))});
    }
    // A pull cannot ask for bytes, so we expect more messages like these.
    if (events.size() > 0)
      messages_max_ = std::clamp<size_t>(
        events.size() * limits::engine_page_bytes / events.bytes(), 1,
        std::min(2 * messages_max_, pull_messages_max));
    events.move_to(page);
  }

  const std::string path_;
  const std::string source_;
  api& server_;
  bool has_begun_ = false;
  json::array ack_ids_;
  size_t messages_max_ = 8;
  milliseconds pause_ = empty_pull_min;
};

} // namespace

std::unique_ptr<actors::engine_inbox> make_inbox(const actors::inbox_plan& plan,
                                                 api& server, job_pool& jobs) {
  auto x = std::make_shared<puller>(plan, server);
  return std::make_unique<inbox_handle>(
    [x, &jobs](inbox_handler then) {
      jobs.run(std::move(then), [x] { return x->next(); });
    },
    [x] { x->is_closed = true; });
}

} // namespace eventd::runtime::engine::pubsub
