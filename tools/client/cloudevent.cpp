// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/cloudevent.hpp"

#include <algorithm>
#include <cstdint>
#include <random>

#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::tools {

namespace {

namespace ce = runtime::cloudevents;

/// Inside an event inside a batch, so that what is sent can be taken.
constexpr size_t data_depth_max = limits::json_depth_max - 2;

/// Many servers and proxies take only 8 KiB of headers. eventd takes 16.
constexpr size_t usual_header_bytes = size_t{7} << 10;

/// A tool passes each user_id on, for the server to judge.
class any_sender final : public ce::sender {
  bool may_act_as(std::string_view /*user*/) const override { return true; }
};

size_t header_bytes_of(const ce::message& x) {
  size_t bytes = 0;
  for (const auto& [name, value] : x.headers)
    bytes += name.size() + value.size() + 4;
  return bytes;
}

} // namespace

bool may_be_eventd(std::string_view target) {
  if (target.ends_with(ce::keep_amqp_query))
    return true;
  target = target.substr(0, target.find('?'));
  if (target.ends_with('/'))
    target.remove_suffix(1);
  auto resource = target.substr(0, target.rfind('/'));
  for (const auto* x : {"/queues", "channels", "/brokers", "/rabbitmqsinks",
                        "/sequences", "/parallels"})
    if (resource.ends_with(x))
      return true;
  return std::ranges::count(target, '/') == 2;
}

std::string guess_type(std::string& data) {
  if (data.empty())
    return {};
  std::string memory;
  auto text = runtime::decoded(data, memory);
  if (!text || !ce::is_json_text(*text, data_depth_max))
    return runtime::is_utf8(data) ? "text/plain" : "application/octet-stream";
  data = std::string{*text};
  return "application/json";
}

std::string json_of(const event_fields& x) {
  auto data = x.data;
  auto type = x.content_type.empty() ? guess_type(data) : x.content_type;
  auto data_is_json = ce::is_json_text(data, data_depth_max);
  auto data_is_text = runtime::is_utf8(data);
  auto parsed = ce::parse_media_type(type);
  auto type_is_json = parsed && ce::is_json(*parsed);
  std::string out;
  ce::json_object_writer event{out};
  event.string("specversion", "1.0");
  event.string("id", x.id);
  event.string("source", x.source);
  event.string("type", x.type);
  event.string_if_set("subject", x.subject);
  event.string_if_set("datacontenttype", type);
  for (const auto& [name, value] : x.extensions)
    event.string(name, value);
  if (type_is_json && data_is_json)
    event.raw("data", data);
  else if (!type_is_json && data_is_text && !data.empty())
    event.string("data", data);
  else if (!data.empty())
    event.base64("data_base64", data);
  event.close();
  return out;
}

result<event_batch> parse_event(std::string_view event_json) {
  const ce::field type{"Content-Type", "application/cloudevents+json"};
  const any_sender anybody;
  return ce::parse_request({&type, 1}, event_json,
                           {1, limits::json_depth_max, &anybody});
}

http_request structured_request(std::string target, std::string event_json) {
  return {"POST",
          std::move(target),
          {{"Content-Type", "application/cloudevents+json; charset=UTF-8"}},
          std::move(event_json)};
}

result<http_request> binary_request(std::string target,
                                    std::string_view event_json,
                                    const std::function<bool()>& takes_amqp) {
  auto events = parse_event(event_json);
  if (!events)
    return events.error();
  auto event_type = (*events)[0].find("datacontenttype");
  if (event_type && ce::names_mode(event_type->value))
    return structured_request(std::move(target), std::string{event_json});
  ce::extra_attributes extra;
  if (!takes_amqp || may_be_eventd(target)) {
    ce::add_amqp_extension(extra, (*events)[0], false);
    if (extra.empty())
      ce::add_repeat_extension(extra, (*events)[0]);
  }
  if (!extra.empty() && takes_amqp && !takes_amqp())
    extra.clear();
  auto message = ce::to_binary((*events)[0], extra);
  auto room = event_json.size() > limits::body_bytes_default
                ? 2 * usual_header_bytes
                : usual_header_bytes;
  if (!extra.empty() && header_bytes_of(message) > room)
    return structured_request(std::move(target), std::string{event_json});
  return http_request{"POST", std::move(target), std::move(message.headers),
                      std::move(message.body)};
}

bool refuses_copy_mark(const failure& why) {
  auto at = why.field.find("eventd");
  return at != std::string::npos
         && ce::travels_with_copy(std::string_view{why.field}.substr(at));
}

void allow_large_event(http_request& request) {
  if (request.body.size() > limits::body_bytes_default)
    request.headers.emplace_back("Prefer", "large-event");
}

http_request batch_request(std::string target, std::string_view joined) {
  std::string body;
  body.reserve(joined.size() + 2);
  body.append("[").append(joined).append("]");
  return {
    "POST",
    std::move(target),
    {{"Content-Type", "application/cloudevents-batch+json; charset=UTF-8"}},
    std::move(body)};
}

std::string random_id() {
  static thread_local std::mt19937_64 generator{[] {
    std::random_device device;
    return uint64_t{device()} << 32 | device();
  }()};
  std::string id;
  id.reserve(32);
  for (auto bits : {generator(), generator()})
    for (unsigned shift = 0; shift < 64; shift += 8)
      ascii::append_hex(id, static_cast<unsigned char>(bits >> shift));
  return id;
}

} // namespace eventd::tools
