// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/frames.hpp"

#include <map>

#include "actors/base/text/utf8.hpp"
#include "actors/extensions/queue/message.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::amqp {

namespace {

using enum method_id;

constexpr char frame_end = '\xce';
constexpr uint16_t basic_class = 60;

/// Reads the fields of a method, each as its type says.
class field_reader {
public:
  explicit field_reader(std::string_view bytes) : in_(bytes) {}

  /// Marks a long string or a table.
  struct wide {
    std::string_view& to;
  };

  /// @returns true, so that a case of a switch takes one line
  bool operator()(auto&&... fields) {
    (take(fields), ...);
    return true;
  }

  bool at_end() const { return in_.at_end(); }

private:
  void take(std::string_view& x) { x = actors::take_short(in_); }
  void take(wide x) { x.to = actors::take_long(in_); }

  /// No method has more than one byte of flags.
  void take(bool& x) {
    if (!std::exchange(has_bits_, true))
      bits_ = in_.fixed<uint8_t>();
    x = (bits_ & 1U) != 0;
    bits_ >>= 1U;
  }

  template <std::unsigned_integral T>
  void take(T& x) {
    x = in_.big_endian<T>();
  }

  storage::byte_reader in_;
  bool has_bits_ = false;
  uint8_t bits_ = 0;
};

using wide = field_reader::wide;

// These return false for a method that they do not know. A temporary stands for
// a field that means nothing.

bool read_control(field_reader& in, method& x) {
  switch (x.id) {
  case connection_start_ok:
    return in(wide{x.table}, x.type, wide{x.secret}, std::string_view{});
  case connection_tune_ok:
    return in(x.count, x.size, x.heartbeat_s);
  case connection_open:
    return in(x.virtual_host, std::string_view{}, bool{});
  case connection_update_secret:
    return in(wide{x.secret}, std::string_view{});
  case connection_close:
  case channel_close:
    return in(uint16_t{}, std::string_view{}, uint32_t{});
  case channel_open:
    return in(std::string_view{});
  case channel_flow:
    return in(x.active);
  case access_request:
    return in(std::string_view{}, bool{});
  case confirm_select:
    return in(x.no_wait);
  case connection_close_ok:
  case channel_close_ok:
  case tx_select:
  case tx_commit:
  case tx_rollback:
    return true;
  default:
    return false;
  }
}

bool read_declaration(field_reader& in, method& x) {
  uint16_t ticket = 0;
  switch (x.id) {
  case exchange_declare:
    return in(ticket, x.exchange, x.type, x.passive, x.durable, x.auto_delete,
              x.internal, x.no_wait, wide{x.table});
  case exchange_delete:
    return in(ticket, x.exchange, x.if_unused, x.no_wait);
  case exchange_bind:
  case exchange_unbind:
    return in(ticket, x.destination, x.exchange, x.key, x.no_wait,
              wide{x.table});
  case queue_declare:
    return in(ticket, x.queue, x.passive, x.durable, x.exclusive, x.auto_delete,
              x.no_wait, wide{x.table});
  case queue_bind:
    return in(ticket, x.queue, x.exchange, x.key, x.no_wait, wide{x.table});
  case queue_unbind:
    return in(ticket, x.queue, x.exchange, x.key, wide{x.table});
  case queue_purge:
    return in(ticket, x.queue, x.no_wait);
  case queue_delete:
    return in(ticket, x.queue, x.if_unused, x.if_empty, x.no_wait);
  default:
    return false;
  }
}

bool read_basic(field_reader& in, method& x) {
  uint16_t ticket = 0;
  switch (x.id) {
  case basic_qos:
    return in(x.size, x.count, x.global);
  case basic_consume: // RabbitMQ ignores no-local, too.
    return in(ticket, x.queue, x.consumer_tag, bool{}, x.no_ack, x.exclusive,
              x.no_wait, wide{x.table});
  case basic_cancel:
    return in(x.consumer_tag, x.no_wait);
  case basic_cancel_ok:
    return in(x.consumer_tag);
  case basic_publish:
    return in(ticket, x.exchange, x.key, x.mandatory, x.immediate);
  case basic_get:
    return in(ticket, x.queue, x.no_ack);
  case basic_ack:
    return in(x.delivery_tag, x.multiple);
  case basic_reject:
    return in(x.delivery_tag, x.requeue);
  case basic_nack:
    return in(x.delivery_tag, x.multiple, x.requeue);
  case basic_recover:
  case basic_recover_async:
    return in(x.requeue);
  default:
    return false;
  }
}

refusal bad_table() {
  return {reply_code::syntax_error,
          "a table is malformed, or nested deeper than "
            + std::to_string(limits::table_depth_max) + " levels"};
}

} // namespace

refusal refusal::of(const failure& x) {
  if (x == ec::forbidden || x == ec::unauthorized)
    return {reply_code::access_refused, x.detail};
  if (x == ec::not_found)
    return {reply_code::not_found, x.detail};
  if (x == ec::shutting_down)
    return {reply_code::connection_forced, x.detail};
  if (x == ec::no_space || x == ec::overloaded)
    return {reply_code::resource_error, x.detail};
  // Clients connect again after an error of the connection.
  if (is_retryable(x) || x == ec::internal)
    return {reply_code::internal_error, x.detail};
  return {reply_code::precondition_failed, x.detail};
}

std::string_view method_name(method_id id) {
  using enum method_id;
  static const std::map<method_id, std::string_view> names{
    {connection_start_ok, "connection.start-ok"},
    {connection_tune_ok, "connection.tune-ok"},
    {connection_open, "connection.open"},
    {connection_close, "connection.close"},
    {connection_close_ok, "connection.close-ok"},
    {connection_update_secret, "connection.update-secret"},
    {channel_open, "channel.open"},
    {channel_flow, "channel.flow"},
    {channel_close, "channel.close"},
    {channel_close_ok, "channel.close-ok"},
    {access_request, "access.request"},
    {exchange_declare, "exchange.declare"},
    {exchange_delete, "exchange.delete"},
    {exchange_bind, "exchange.bind"},
    {exchange_unbind, "exchange.unbind"},
    {queue_declare, "queue.declare"},
    {queue_bind, "queue.bind"},
    {queue_purge, "queue.purge"},
    {queue_delete, "queue.delete"},
    {queue_unbind, "queue.unbind"},
    {basic_qos, "basic.qos"},
    {basic_consume, "basic.consume"},
    {basic_cancel, "basic.cancel"},
    {basic_cancel_ok, "basic.cancel-ok"},
    {basic_publish, "basic.publish"},
    {basic_get, "basic.get"},
    {basic_ack, "basic.ack"},
    {basic_reject, "basic.reject"},
    {basic_recover_async, "basic.recover-async"},
    {basic_recover, "basic.recover"},
    {basic_nack, "basic.nack"},
    {confirm_select, "confirm.select"},
    {tx_select, "tx.select"},
    {tx_commit, "tx.commit"},
    {tx_rollback, "tx.rollback"}};
  auto found = names.find(id);
  return found == names.end() ? "-" : found->second;
}

std::string refusal::text() const {
  static const std::map<int, std::string> names{
    {312, "NO_ROUTE"},         {320, "CONNECTION_FORCED"},
    {403, "ACCESS_REFUSED"},   {404, "NOT_FOUND"},
    {405, "RESOURCE_LOCKED"},  {406, "PRECONDITION_FAILED"},
    {501, "FRAME_ERROR"},      {502, "SYNTAX_ERROR"},
    {503, "COMMAND_INVALID"},  {504, "CHANNEL_ERROR"},
    {505, "UNEXPECTED_FRAME"}, {506, "RESOURCE_ERROR"},
    {530, "NOT_ALLOWED"},      {540, "NOT_IMPLEMENTED"},
    {541, "INTERNAL_ERROR"}};
  return names.at(static_cast<int>(code)) + " - " + actors::readable(detail);
}

outcome<std::optional<frame>> take_frame(std::string_view& input,
                                         size_t frame_bytes_max) {
  storage::byte_reader in{input};
  auto type = in.fixed<uint8_t>();
  frame made{static_cast<frame_type>(type), in.big_endian<uint16_t>(), {}};
  size_t size = in.big_endian<uint32_t>();
  if (!in.ok())
    return std::nullopt;
  if ((type < 1 || type > 3) && made.type != frame_type::heartbeat)
    return refusal{reply_code::frame_error,
                   "unknown frame type " + std::to_string(type)};
  // Some clients do not count the overhead, and RabbitMQ lets them.
  if (size > frame_bytes_max)
    return refusal{reply_code::frame_error,
                   "a frame of " + std::to_string(size)
                     + " bytes is larger than frame_max, which is "
                     + std::to_string(frame_bytes_max)};
  made.payload = in.take(size);
  auto end = in.take(1);
  if (!in.ok())
    return std::nullopt;
  if (end.front() != frame_end)
    return refusal{reply_code::frame_error, "a frame lacks its end marker"};
  input = in.rest();
  return std::optional{made};
}

outcome<method> decode_method(std::string_view payload) {
  field_reader in{payload};
  uint32_t id = 0;
  in(id);
  method made;
  made.id = static_cast<method_id>(id);
  auto name = [id] {
    return "method " + std::to_string(id >> 16U) + '.'
           + std::to_string(id & 0xffffU);
  };
  if (!read_basic(in, made) && !read_declaration(in, made)
      && !read_control(in, made))
    return refusal{reply_code::not_implemented, "eventd takes no " + name()};
  if (!in.at_end())
    return refusal{reply_code::frame_error, "cannot decode " + name()};
  if (!actors::is_valid_table(made.table))
    return bad_table();
  return made;
}

outcome<content_header> decode_header(std::string_view payload) {
  storage::byte_reader in{payload};
  auto class_id = in.big_endian<uint16_t>();
  in.take(2);
  content_header made{in.big_endian<uint64_t>(), in.rest()};
  auto properties = actors::message_properties::parse(made.properties);
  if (in.ok() && class_id != basic_class)
    return refusal{reply_code::unexpected_frame,
                   "expected a content header of the class basic"};
  if (!in.ok() || !properties)
    return refusal{reply_code::frame_error, "cannot decode a content header"};
  if (!actors::is_valid_table(properties->get(actors::property::headers)))
    return bad_table();
  return made;
}

outcome<login> decode_login(std::string_view mechanism,
                            std::string_view secret) {
  if (mechanism == "EXTERNAL")
    return login{};
  if (mechanism == "PLAIN") {
    take_word(secret, '\0');
    return login{std::string{take_word(secret, '\0')}, std::string{secret}};
  }
  if (mechanism != "AMQPLAIN")
    return refusal{reply_code::command_invalid,
                   "unknown authentication mechanism '" + std::string{mechanism}
                     + "'"};
  auto text = [&](std::string_view name) {
    auto x = actors::find_field(secret, name);
    return std::string{x ? x->value : ""};
  };
  return login{text("LOGIN"), text("PASSWORD")};
}

size_t begin_frame(std::string& out, frame_type type, uint16_t channel) {
  std::array<char, 7> head{static_cast<char>(type),
                           static_cast<char>(channel >> 8U),
                           static_cast<char>(channel)};
  return out.append(head.data(), head.size()).size();
}

void end_frame(std::string& out, size_t begin) {
  for (size_t i = 0, size = out.size() - begin; i < 4; ++i)
    out[begin - 1 - i] = static_cast<char>(size >> 8 * i);
  out.push_back(frame_end);
}

void put_content(std::string& out, uint16_t channel,
                 std::string_view properties, std::string_view body,
                 size_t frame_bytes_max) {
  auto begin = begin_frame(out, frame_type::header, channel);
  storage::put_big_endian(out, uint32_t{basic_class} << 16U);
  storage::put_big_endian(out, uint64_t{body.size()});
  end_frame(out.append(properties), begin);
  auto piece = frame_bytes_max - frame_overhead;
  if (body.size() > piece)
    out.reserve(out.size() + body.size()
                + (body.size() / piece + 1) * frame_overhead);
  for (size_t at = 0; at < body.size(); at += piece) {
    begin = begin_frame(out, frame_type::body, channel);
    end_frame(out.append(body.substr(at, piece)), begin);
  }
}

} // namespace eventd::runtime::amqp
