// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/rabbitmq/connection.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <span>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

constexpr amqp_channel_t only_channel = 1;

/// Lists and tables in a header that are nested deeper become null.
constexpr int header_depth_max = 8;

/// Returns 0 beyond the year 9999. Some clients write milliseconds.
int64_t timestamp_ms(uint64_t seconds) {
  return seconds < 253'402'300'800 ? static_cast<int64_t>(seconds) * 1'000 : 0;
}

boost::json::value header_json(const amqp_field_value_t& field, int depth) {
  const auto& x = field.value;
  switch (depth < header_depth_max ? field.kind : uint8_t{0}) {
  case AMQP_FIELD_KIND_BOOLEAN:
    return x.boolean != 0;
  case AMQP_FIELD_KIND_I8:
    return x.i8;
  case AMQP_FIELD_KIND_U8:
    return x.u8;
  case AMQP_FIELD_KIND_I16:
    return x.i16;
  case AMQP_FIELD_KIND_U16:
    return x.u16;
  case AMQP_FIELD_KIND_I32:
    return x.i32;
  case AMQP_FIELD_KIND_U32:
    return x.u32;
  case AMQP_FIELD_KIND_I64:
    return x.i64;
  case AMQP_FIELD_KIND_U64:
    return x.u64;
  case AMQP_FIELD_KIND_F32:
    return x.f32;
  case AMQP_FIELD_KIND_F64:
    return x.f64;
  case AMQP_FIELD_KIND_DECIMAL:
    return boost::json::string{std::to_string(x.decimal.value) + "E-"
                               + std::to_string(x.decimal.decimals)};
  case AMQP_FIELD_KIND_TIMESTAMP:
    return boost::json::string{to_rfc3339(timestamp_ms(x.u64))};
  case AMQP_FIELD_KIND_UTF8:
  case AMQP_FIELD_KIND_BYTES:
    return boost::json::string{text_of(x.bytes)};
  case AMQP_FIELD_KIND_ARRAY: {
    boost::json::array made;
    for (int i = 0; i < x.array.num_entries; ++i)
      made.push_back(header_json(x.array.entries[i], depth + 1));
    return made;
  }
  case AMQP_FIELD_KIND_TABLE: {
    boost::json::object made;
    for (const auto& y :
         std::span(x.table.entries, static_cast<size_t>(x.table.num_entries)))
      made[text_of(y.key)] = header_json(y.value, depth + 1);
    return made;
  }
  default:
    return nullptr;
  }
}

void take_properties(const amqp_basic_properties_t& x, incoming& out) {
  auto text = [&x](amqp_flags_t flag, const amqp_bytes_t& value) {
    return (x._flags & flag) != 0 ? text_of(value) : std::string_view{};
  };
  out.id = text(AMQP_BASIC_MESSAGE_ID_FLAG, x.message_id);
  out.content_type = text(AMQP_BASIC_CONTENT_TYPE_FLAG, x.content_type);
  out.content_encoding
    = text(AMQP_BASIC_CONTENT_ENCODING_FLAG, x.content_encoding);
  out.rest_hash = actors::lineage_hash(
    out.rest_hash
      + ((x._flags & AMQP_BASIC_TIMESTAMP_FLAG) != 0 ? x.timestamp : 0),
    {text(AMQP_BASIC_CORRELATION_ID_FLAG, x.correlation_id),
     text(AMQP_BASIC_REPLY_TO_FLAG, x.reply_to),
     text(AMQP_BASIC_TYPE_FLAG, x.type),
     text(AMQP_BASIC_USER_ID_FLAG, x.user_id),
     text(AMQP_BASIC_APP_ID_FLAG, x.app_id)});
  if ((x._flags & AMQP_BASIC_TIMESTAMP_FLAG) != 0)
    out.time_ms = timestamp_ms(x.timestamp);
  if ((x._flags & AMQP_BASIC_HEADERS_FLAG) == 0)
    return;
  for (int i = 0; i < x.headers.num_entries; ++i) {
    auto value = header_json(x.headers.entries[i].value, 0);
    if (!value.is_null())
      out.headers.emplace_back(text_of(x.headers.entries[i].key),
                               value.is_string()
                                 ? std::string{value.get_string()}
                                 : boost::json::serialize(value));
  }
}

failure server_refusal(uint16_t code, amqp_bytes_t text, bool is_fatal) {
  // The server cuts a long text, maybe within a character.
  auto said = actors::is_utf8(text_of(text)) ? std::string{text_of(text)}
                                             : std::to_string(code);
  auto made = unreachable("RabbitMQ answered: " + said);
  if (code == AMQP_ACCESS_REFUSED && is_fatal)
    made = {ec::unauthorized, "RabbitMQ does not accept the user and password",
            because{"Unauthorized"}};
  else if (code == AMQP_ACCESS_REFUSED || code == AMQP_NOT_ALLOWED)
    made = {ec::forbidden, made.detail, because{"Forbidden"}};
  else if (code == AMQP_NOT_FOUND)
    made = {ec::not_found, made.detail, because{"TopicNotFound"}};
  made.server_code = code;
  return made;
}

} // namespace

amqp_table_entry_t text_entry(std::string_view name, std::string_view value) {
  amqp_table_entry_t made{bytes_of(name), {AMQP_FIELD_KIND_UTF8, {}}};
  made.value.value.bytes = bytes_of(value);
  return made;
}

result<void> check_names(std::initializer_list<std::string_view> names) {
  for (auto x : names)
    if (x.size() > name_bytes_max)
      return failure{ec::invalid_config,
                     "a name or routing key in RabbitMQ has at most 255 bytes",
                     because{"ConfigInvalid"}};
  return {};
}

result<void> connection::open() {
  auto done = check_names({access_.space});
  if (done && !is_connected())
    done = dial();
  if (!done || has_channel_)
    return done;
  amqp_channel_open_t arguments{};
  done = call(AMQP_CHANNEL_OPEN_METHOD, &arguments);
  has_channel_ = done.has_value();
  return done;
}

void connection::close() {
  // Without this, the server logs a warning. It would not answer if blocked.
  if (is_connected() && blockage_.empty()) {
    amqp_connection_close_t arguments{AMQP_REPLY_SUCCESS, {}, 0, 0};
    begin_write();
    if (end_write(amqp_send_method(state_, 0, AMQP_CONNECTION_CLOSE_METHOD,
                                   &arguments)))
      wait(-1, 500);
  }
  lose({});
}

failure connection::lose(failure why) {
  if (state_ != nullptr)
    amqp_destroy_connection(std::exchange(state_, nullptr));
  has_channel_ = false;
  blockage_.clear();
  partial_ = {};
  missing_ = 0;
  std::lock_guard lock{mutex_};
  if (socket_ >= 0)
    ::close(std::exchange(socket_, -1));
  return why;
}

// -- writing ------------------------------------------------------------------

void connection::begin_write() {
  std::lock_guard lock{mutex_};
  write_end_ = clock::now() + max_wait;
}

result<void> connection::end_write(int status) {
  std::unique_lock lock{mutex_};
  auto is_late = std::exchange(write_end_, {}) < clock::now();
  lock.unlock();
  if (status == AMQP_STATUS_OK)
    return {};
  return lose(unreachable(
    is_late ? "RabbitMQ does not take more data; it may lack memory or disk"
            : "the connection to RabbitMQ was lost: "
                + std::string{amqp_error_string2(status)}));
}

void connection::cut_if_stuck() {
  std::lock_guard lock{mutex_};
  if (socket_ >= 0 && write_end_ && *write_end_ < clock::now())
    shutdown(socket_, SHUT_RDWR);
}

result<void> connection::send(amqp_method_number_t method, void* arguments) {
  begin_write();
  return end_write(amqp_send_method(state_, only_channel, method, arguments));
}

result<void> connection::call(amqp_method_number_t method, void* arguments) {
  EVENTD_TRY(send(method, arguments));
  for (auto end = clock::now() + max_wait; clock::now() < end;) {
    auto x = EVENTD_TRY(read());
    // The answers to all methods that we call have the next number.
    if (x.method == method + 1)
      return {};
    if (x.method == 0)
      wait(-1, 100);
  }
  return lose(
    {ec::timeout, "RabbitMQ does not answer", because{"Unreachable"}});
}

result<void> connection::publish(const actors::topic_plan& plan,
                                 const amqp_basic_properties_t& properties,
                                 std::string_view body) {
  begin_write();
  return end_write(amqp_basic_publish(state_, only_channel, bytes_of(plan.name),
                                      bytes_of(plan.subject), /*mandatory=*/1,
                                      0, &properties, bytes_of(body)));
}

result<void> connection::close_channel() {
  amqp_channel_close_t arguments{AMQP_REPLY_SUCCESS, {}, 0, 0};
  has_channel_ = false;
  return call(AMQP_CHANNEL_CLOSE_METHOD, &arguments);
}

size_t connection::frame_bytes() const {
  return static_cast<size_t>(amqp_get_frame_max(state_));
}

bool connection::is_at_least(unsigned major, unsigned minor) const {
  amqp_field_value_t table{AMQP_FIELD_KIND_TABLE, {}};
  table.value.table = *amqp_get_server_properties(state_);
  auto all = header_json(table, 0).as_object();
  const auto* text = all["version"].if_string();
  std::pair<unsigned, unsigned> version;
  if (text) {
    const auto* dot
      = std::from_chars(text->begin(), text->end(), version.first).ptr;
    if (dot != text->end())
      std::from_chars(dot + 1, text->end(), version.second);
  }
  return all["product"] == "RabbitMQ" && version >= std::pair{major, minor};
}

result<void> connection::send_heartbeat() {
  amqp_frame_t frame{};
  frame.frame_type = AMQP_FRAME_HEARTBEAT;
  begin_write();
  return end_write(amqp_send_frame(state_, &frame));
}

// -- reading ------------------------------------------------------------------

void connection::wait(int other, int timeout_ms) const {
  std::array<pollfd, 2> all{{{socket_, POLLIN, 0}, {other, POLLIN, 0}}};
  poll(all.data(), all.size(), timeout_ms);
}

result<incoming> connection::read() {
  while (is_connected()) {
    amqp_maybe_release_buffers(state_);
    amqp_frame_t frame{};
    timeval no_wait{};
    begin_write(); // It may send a heartbeat.
    auto status = amqp_simple_wait_frame_noblock(state_, &frame, &no_wait);
    auto is_idle = status == AMQP_STATUS_TIMEOUT;
    EVENTD_TRY(end_write(is_idle ? AMQP_STATUS_OK : status));
    if (is_idle)
      break;
    if (frame.frame_type == AMQP_FRAME_METHOD) {
      EVENTD_TRY(take_method(frame.payload.method));
    } else if (frame.frame_type == AMQP_FRAME_HEADER && missing_ == 1
               && frame.payload.properties.class_id == AMQP_BASIC_CLASS) {
      missing_ = partial_.body_bytes = frame.payload.properties.body_size;
      partial_.original.properties = text_of(frame.payload.properties.raw);
      take_properties(*static_cast<amqp_basic_properties_t*>(
                        frame.payload.properties.decoded),
                      partial_);
    } else if (frame.frame_type == AMQP_FRAME_BODY
               && frame.payload.body_fragment.len <= missing_) {
      missing_ -= frame.payload.body_fragment.len;
      if (partial_.body_bytes <= body_bytes_max)
        partial_.body += text_of(frame.payload.body_fragment);
    } else {
      return lose(unreachable("the server does not speak AMQP 0-9-1"));
    }
    if (missing_ == 0 && partial_.method != 0)
      return std::exchange(partial_, {});
  }
  return incoming{};
}

result<void> connection::take_method(const amqp_method_t& x) {
  switch (x.id) {
  case AMQP_CONNECTION_CLOSE_METHOD: {
    const auto* said = static_cast<amqp_connection_close_t*>(x.decoded);
    return lose(server_refusal(said->reply_code, said->reply_text, true));
  }
  case AMQP_CHANNEL_CLOSE_METHOD: {
    const auto* said = static_cast<amqp_channel_close_t*>(x.decoded);
    auto why = server_refusal(said->reply_code, said->reply_text, false);
    has_channel_ = false;
    amqp_channel_close_ok_t arguments{};
    (void)send(AMQP_CHANNEL_CLOSE_OK_METHOD, &arguments); // `why` says more.
    return why;
  }
  case AMQP_CONNECTION_BLOCKED_METHOD:
    blockage_ = "RabbitMQ blocks publishers: ";
    blockage_
      += text_of(static_cast<amqp_connection_blocked_t*>(x.decoded)->reason);
    return {};
  case AMQP_CONNECTION_UNBLOCKED_METHOD:
    blockage_.clear();
    return {};
  default:
    break;
  }
  partial_ = {};
  partial_.method = x.id;
  missing_ = amqp_method_has_content(x.id) != 0 ? 1 : 0;
  if (x.id == AMQP_BASIC_DELIVER_METHOD) {
    const auto* said = static_cast<amqp_basic_deliver_t*>(x.decoded);
    partial_.tag = said->delivery_tag;
    partial_.exchange = text_of(said->exchange);
    partial_.original.key = text_of(said->routing_key);
    partial_.is_redelivered = said->redelivered != 0;
    partial_.rest_hash = actors::lineage_hash(
      0, {text_of(said->exchange), text_of(said->routing_key)});
  } else if (x.id == AMQP_BASIC_ACK_METHOD) {
    const auto* said = static_cast<amqp_basic_ack_t*>(x.decoded);
    partial_.tag = said->delivery_tag;
    partial_.is_multiple = said->multiple != 0;
  } else if (x.id == AMQP_BASIC_NACK_METHOD) {
    const auto* said = static_cast<amqp_basic_nack_t*>(x.decoded);
    partial_.tag = said->delivery_tag;
    partial_.is_multiple = said->multiple != 0;
  }
  return {};
}

} // namespace eventd::runtime::engine::rabbitmq
