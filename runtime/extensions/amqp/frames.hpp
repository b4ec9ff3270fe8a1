// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/extensions/queue/field_table.hpp"
#include "storage/model/error.hpp"

/// The frames and methods of AMQP 0-9-1. Pure.
namespace eventd::runtime::amqp {

inline constexpr std::string_view protocol_header{"AMQP\0\0\x09\x01", 8};

enum class reply_code : uint16_t {
  no_route = 312,
  connection_forced = 320,
  access_refused = 403,
  not_found = 404,
  resource_locked = 405,
  precondition_failed = 406,
  frame_error = 501,
  syntax_error = 502,
  command_invalid = 503,
  channel_error = 504,
  unexpected_frame = 505,
  resource_error = 506,
  not_allowed = 530,
  not_implemented = 540,
  internal_error = 541,
};

/// Why a channel or a connection is closed.
struct refusal {
  reply_code code = reply_code::internal_error;
  std::string detail;
  std::string missing = {}; ///< The queue or exchange that was not found.

  /// @param title as `session::title` returns it
  static refusal not_found(const std::string& title) {
    return {reply_code::not_found, "no " + title, title};
  }

  /// Returns the nearest refusal for an error of eventd.
  static refusal of(const failure& x);

  bool ends_connection() const { return static_cast<int>(code) / 100 != 4; }

  /// "NOT_FOUND - no queue 'q' in vhost '/'"
  std::string text() const;
};

template <class T = void>
using outcome = boost::system::result<T, refusal>;

enum class frame_type : uint8_t { method = 1, header, body, heartbeat = 8 };

/// The bytes of a frame around its payload.
inline constexpr size_t frame_overhead = 8;

struct frame {
  frame_type type = frame_type::heartbeat;
  uint16_t channel = 0;
  std::string_view payload;
};

/// Removes the first frame from `input`. Returns none if it is not complete.
outcome<std::optional<frame>> take_frame(std::string_view& input,
                                         size_t frame_bytes_max);

/// The class is in the upper half.
enum class method_id : uint32_t {
  none = 0,
  connection_start = 10 << 16 | 10,
  connection_start_ok,
  connection_tune = 10 << 16 | 30,
  connection_tune_ok,
  connection_open = 10 << 16 | 40,
  connection_open_ok,
  connection_close = 10 << 16 | 50,
  connection_close_ok,
  connection_blocked = 10 << 16 | 60,
  connection_unblocked,
  connection_update_secret = 10 << 16 | 70,
  connection_update_secret_ok,
  channel_open = 20 << 16 | 10,
  channel_open_ok,
  channel_flow = 20 << 16 | 20,
  channel_flow_ok,
  channel_close = 20 << 16 | 40,
  channel_close_ok,
  access_request = 30 << 16 | 10,
  access_request_ok,
  exchange_declare = 40 << 16 | 10,
  exchange_declare_ok,
  exchange_delete = 40 << 16 | 20,
  exchange_delete_ok,
  exchange_bind = 40 << 16 | 30,
  exchange_bind_ok,
  exchange_unbind = 40 << 16 | 40,
  exchange_unbind_ok = 40 << 16 | 51,
  queue_declare = 50 << 16 | 10,
  queue_declare_ok,
  queue_bind = 50 << 16 | 20,
  queue_bind_ok,
  queue_purge = 50 << 16 | 30,
  queue_purge_ok,
  queue_delete = 50 << 16 | 40,
  queue_delete_ok,
  queue_unbind = 50 << 16 | 50,
  queue_unbind_ok,
  basic_qos = 60 << 16 | 10,
  basic_qos_ok,
  basic_consume = 60 << 16 | 20,
  basic_consume_ok,
  basic_cancel = 60 << 16 | 30,
  basic_cancel_ok,
  basic_publish = 60 << 16 | 40,
  basic_return = 60 << 16 | 50,
  basic_deliver = 60 << 16 | 60,
  basic_get = 60 << 16 | 70,
  basic_get_ok,
  basic_get_empty,
  basic_ack = 60 << 16 | 80,
  basic_reject = 60 << 16 | 90,
  basic_recover_async = 60 << 16 | 100,
  basic_recover = 60 << 16 | 110,
  basic_recover_ok,
  basic_nack = 60 << 16 | 120,
  confirm_select = 85 << 16 | 10,
  confirm_select_ok,
  tx_select = 90 << 16 | 10,
  tx_select_ok,
  tx_commit = 90 << 16 | 20,
  tx_commit_ok,
  tx_rollback = 90 << 16 | 30,
  tx_rollback_ok,
};

/// Returns the name of a method that clients send, such as "basic.publish", or
/// else "-".
std::string_view method_name(method_id id);

/// A method that a client sends. Each has only a few of these fields, which
/// point into its frame.
struct method {
  method_id id = method_id::none;
  std::string_view queue = {};
  std::string_view exchange = {};
  std::string_view destination = {}; ///< An exchange to bind to `exchange`.
  std::string_view key = {};
  std::string_view consumer_tag = {};
  std::string_view type = {}; ///< Of an exchange, or a login's mechanism.
  std::string_view secret = {};
  std::string_view virtual_host = {};
  std::string_view table = {}; ///< Valid arguments or client properties.
  uint64_t delivery_tag = 0;
  uint32_t size = 0;  ///< frame-max or prefetch-size.
  uint16_t count = 0; ///< channel-max or prefetch-count.
  uint16_t heartbeat_s = 0;
  bool passive = false;
  bool durable = false;
  bool exclusive = false;
  bool auto_delete = false;
  bool internal = false;
  bool no_wait = false;
  bool no_ack = false;
  bool if_unused = false;
  bool if_empty = false;
  bool mandatory = false;
  bool immediate = false;
  bool multiple = false;
  bool requeue = false;
  bool global = false;
  bool active = false;
};

outcome<method> decode_method(std::string_view payload);

struct content_header {
  uint64_t body_bytes = 0;
  std::string_view properties; ///< Valid, and so are their headers.
};

outcome<content_header> decode_header(std::string_view payload);

struct login {
  std::string user;
  std::string password;
};

/// Reads the response of the SASL mechanisms PLAIN, AMQPLAIN and EXTERNAL.
outcome<login> decode_login(std::string_view mechanism,
                            std::string_view secret);

/// A long string or a table.
struct long_bytes {
  std::string_view bytes;
};

/// Returns what `end_frame` needs.
size_t begin_frame(std::string& out, frame_type type, uint16_t channel);
void end_frame(std::string& out, size_t begin);

/// Appends a method. The type of each field says how it is written: a `bool`
/// takes a byte of its own, and a text is a short string.
template <class... Ts>
void put_method(std::string& out, uint16_t channel, method_id id,
                const Ts&... fields) {
  auto put = [&out]<class T>(const T& x) {
    if constexpr (std::is_enum_v<T>)
      storage::put_big_endian(out, static_cast<std::underlying_type_t<T>>(x));
    else if constexpr (std::is_same_v<T, bool>)
      storage::put_fixed(out, x);
    else if constexpr (std::is_unsigned_v<T>)
      storage::put_big_endian(out, x);
    else if constexpr (std::is_same_v<T, long_bytes>)
      actors::put_long(out, x.bytes);
    else
      actors::put_short(out, x);
  };
  auto begin = begin_frame(out, frame_type::method, channel);
  put(id);
  (put(fields), ...);
  end_frame(out, begin);
}

void put_content(std::string& out, uint16_t channel,
                 std::string_view properties, std::string_view body,
                 size_t frame_bytes_max);

} // namespace eventd::runtime::amqp
