// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "runtime/extensions/engine/rabbitmq/library.hpp"
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace amqp_client {

constexpr int max_wait_s = 30;
constexpr uint16_t prefetch = 100;
constexpr amqp_channel_t channel = 1;
constexpr size_t piece_bytes = 100'000; ///< Fits into one frame.

struct job {
  const char* host = "";
  int port = 0;
  size_t count = 0; ///< Of messages, calls, connections, queues or binds.
  size_t open = 0;  ///< The most publishes that wait for their confirms.
  size_t body_bytes = 0;
  pid_t server = 0;
  size_t priorities = 1; ///< The messages have them in turn.

  std::string body(size_t n) const {
    auto text = std::to_string(n);
    text.resize(body_bytes, 'x');
    return text;
  }
};

inline void require(bool holds, std::string_view otherwise) {
  if (holds)
    return;
  std::fprintf(stderr, "error: %s\n", std::string{otherwise}.c_str());
  std::_Exit(1);
}

inline size_t checked(int status) {
  require(status >= 0, amqp_error_string2(std::min(status, 0)));
  return status;
}

inline std::string_view view(amqp_bytes_t x) {
  return {static_cast<const char*>(x.bytes), x.len};
}

/// A connection with one channel. librabbitmq makes a system call for each
/// frame that it sends, which would limit the rate. So this class collects the
/// frames, and sends them when it has nothing left to read.
class connection {
public:
  explicit connection(const job& x) {
    checked(amqp_socket_open(amqp_tcp_socket_new(state_), x.host, x.port));
    auto login = amqp_login(state_, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0,
                            AMQP_SASL_METHOD_PLAIN, "guest", "guest");
    require(login.reply_type == AMQP_RESPONSE_NORMAL, "cannot log in");
    ask(AMQP_CHANNEL_OPEN_METHOD, amqp_channel_open_t{});
  }
  connection(const connection&) = delete;
  ~connection() { amqp_destroy_connection(state_); }

  int fd() const { return amqp_get_sockfd(state_); }

  void tell(amqp_method_number_t method, auto fields) {
    char bytes[512];
    auto size
      = checked(amqp_encode_method(method, &fields, {sizeof bytes, bytes}));
    add_frame(AMQP_FRAME_METHOD, number(method, 4), {bytes, size});
  }

  /// Sends a method and waits for its "ok", which has the next number.
  void ask(amqp_method_number_t method, auto fields) {
    tell(method, fields);
    expect(method + 1);
  }

  /// Returns the fields of the next method. They last until the next read.
  template <class Fields = void>
  const Fields* expect(amqp_method_number_t method) {
    auto [id, fields] = read(AMQP_FRAME_METHOD).payload.method;
    if (id == AMQP_CHANNEL_CLOSE_METHOD)
      require(false,
              view(static_cast<amqp_channel_close_t*>(fields)->reply_text));
    if (id == AMQP_CONNECTION_CLOSE_METHOD)
      require(false,
              view(static_cast<amqp_connection_close_t*>(fields)->reply_text));
    if (id != method)
      require(false, std::string{"unexpected "} + amqp_method_name(id));
    return static_cast<const Fields*>(fields);
  }

  void publish(amqp_bytes_t exchange, amqp_bytes_t key,
               amqp_basic_properties_t properties, std::string_view body) {
    tell(AMQP_BASIC_PUBLISH_METHOD,
         amqp_basic_publish_t{0, exchange, key, false, false});
    char bytes[512];
    auto size = checked(amqp_encode_properties(AMQP_BASIC_CLASS, &properties,
                                               {sizeof bytes, bytes}));
    add_frame(AMQP_FRAME_HEADER,
              number(AMQP_BASIC_CLASS << 16, 4) + number(body.size(), 8),
              {bytes, size});
    for (size_t at = 0; at < body.size(); at += piece_bytes)
      add_frame(AMQP_FRAME_BODY, {}, body.substr(at, piece_bytes));
  }

  /// Declares a quorum queue if it is durable, or else a classic one. Only a
  /// classic one can have several priorities.
  void declare(amqp_bytes_t queue, bool is_durable, size_t priorities = 1) {
    amqp_table_entry_t type{amqp_cstring_bytes("x-queue-type"), {}};
    type.value.kind = AMQP_FIELD_KIND_UTF8;
    type.value.value.bytes
      = amqp_cstring_bytes(is_durable ? "quorum" : "classic");
    if (priorities > 1) {
      type.key = amqp_cstring_bytes("x-max-priority");
      type.value.kind = AMQP_FIELD_KIND_I32;
      type.value.value.i32 = static_cast<int32_t>(priorities - 1);
    }
    amqp_queue_declare_t fields{};
    fields.queue = queue;
    fields.durable = is_durable;
    fields.arguments = {1, &type};
    ask(AMQP_QUEUE_DECLARE_METHOD, fields);
  }

  void consume(amqp_bytes_t queue) {
    ask(AMQP_BASIC_QOS_METHOD, amqp_basic_qos_t{0, prefetch, false});
    amqp_basic_consume_t fields{};
    fields.queue = queue;
    fields.consumer_tag = queue;
    ask(AMQP_BASIC_CONSUME_METHOD, fields);
  }

  /// Waits for a message, which must have this body, and acknowledges it.
  void receive(std::string_view body) {
    auto tag
      = expect<amqp_basic_deliver_t>(AMQP_BASIC_DELIVER_METHOD)->delivery_tag;
    read(AMQP_FRAME_HEADER);
    while (!body.empty()) {
      auto piece = view(read(AMQP_FRAME_BODY).payload.body_fragment);
      require(body.starts_with(piece),
              "a message is missing, repeated, changed or out of order");
      body.remove_prefix(piece.size());
    }
    tell(AMQP_BASIC_ACK_METHOD, amqp_basic_ack_t{tag, false});
  }

  /// Stops consuming a queue, and deletes it. It must be empty.
  void remove(amqp_bytes_t queue) {
    ask(AMQP_BASIC_CANCEL_METHOD, amqp_basic_cancel_t{queue, false});
    tell(AMQP_BASIC_GET_METHOD, amqp_basic_get_t{0, queue, false});
    expect(AMQP_BASIC_GET_EMPTY_METHOD);
    ask(AMQP_QUEUE_DELETE_METHOD,
        amqp_queue_delete_t{0, queue, false, false, false});
  }

  void flush() {
    while (!out_.empty()) {
      pollfd room{fd(), POLLOUT, 0};
      require(poll(&room, 1, max_wait_s * 1'000) == 1,
              "the server has stopped reading");
      auto sent = send(fd(), out_.data(), out_.size(), MSG_NOSIGNAL);
      require(sent > 0, "the server has closed the connection");
      out_.erase(0, sent);
    }
  }

private:
  static std::string number(uint64_t x, size_t bytes) {
    std::string big_endian;
    while (bytes-- > 0)
      big_endian += static_cast<char>(x >> 8 * bytes);
    return big_endian;
  }

  void add_frame(char type, std::string_view head, std::string_view rest) {
    out_ += type + number(channel, 2) + number(head.size() + rest.size(), 4);
    out_.append(head).append(rest) += static_cast<char>(AMQP_FRAME_END);
  }

  amqp_frame_t read(uint8_t type) {
    if (!amqp_data_in_buffer(state_))
      flush();
    amqp_maybe_release_buffers_on_channel(state_, channel);
    amqp_frame_t frame{};
    timeval max_wait{max_wait_s, 0};
    checked(amqp_simple_wait_frame_noblock(state_, &frame, &max_wait));
    require(frame.frame_type == type, "a frame has an unexpected type");
    return frame;
  }

  amqp_connection_state_t state_ = amqp_new_connection();
  std::string out_;
};

} // namespace amqp_client
