// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_session.hpp"

#include "tools/client/problem.hpp"

namespace eventd::bench {

namespace {

// The first bytes of whole frames (RFC 6455).
constexpr char text_frame = '\x81';
constexpr char ping_frame = '\x89';
constexpr char pong_frame = '\x8a';

failure session_failure(std::string_view words) {
  return {ec::io_error, "eventd: " + std::string{words}};
}

void append_client_frame(std::string& out, char kind, std::string_view text) {
  constexpr std::string_view mask = "mask";
  auto size = text.size();
  size_t size_bytes = size < 126 ? 0 : size <= 0xffff ? 2 : 8;
  auto first = size < 126 ? size : size <= 0xffff ? 126 : 127;
  out.append({kind, static_cast<char>(0x80 | first)});
  append_big_endian(out, size, size_bytes);
  auto at = out.append(mask).size();
  auto* masked = out.append(text).data() + at;
  for (size_t i = 0; i < size; ++i)
    masked[i] = static_cast<char>(masked[i] ^ mask[i % 4]);
}

std::string client_frame(char kind, std::string_view text) {
  std::string out;
  append_client_frame(out, kind, text);
  return out;
}

/// Returns what stands between `name` and the next `end`, or nothing.
std::string_view text_behind(std::string_view message, std::string_view name,
                             char end) {
  auto at = message.find(name);
  if (at == std::string_view::npos)
    return {};
  message.remove_prefix(at + name.size());
  return message.substr(0, message.find(end));
}

} // namespace

session_dialect::session_dialect(std::string name, traffic kind)
  : name_(std::move(name)), kind_(kind) {}

std::string session_dialect::hello() {
  return "GET /v1/ws HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"
         "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
         "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
         "Sec-WebSocket-Protocol: eventd.v1\r\n\r\n";
}

std::string session_dialect::prepare() {
  return client_frame(ping_frame, "");
}

void session_dialect::append_publish(std::string& out, std::string_view event) {
  auto is_call = kind_ == traffic::calls;
  text_.assign(is_call ? R"({"op":"call","timeoutMs":5000,"group":")"
                       : R"({"op":"publish","channel":")");
  text_.append(name_).append(R"(","id":)").append(std::to_string(++last_id_));
  text_.append(is_call ? R"(,"data":)" : R"(,"event":)");
  append_client_frame(out, text_frame, text_.append(event).append("}"));
  if (is_call)
    data_ = event;
}

std::string session_dialect::follow() {
  auto head = kind_ == traffic::calls
                ? R"({"op":"join","sid":1,"group":")"
                : R"({"op":"subscribe","sid":1,"channel":")";
  return client_frame(text_frame, head + name_ + R"("})");
}

result<void> session_dialect::take_upgrade(std::string_view& input) {
  constexpr std::string_view head_end = "\r\n\r\n";
  auto end = input.find(head_end);
  if (end == std::string_view::npos)
    return {};
  if (!input.starts_with("HTTP/1.1 101"))
    return session_failure(input.substr(0, input.find(line_end)));
  input.remove_prefix(end + head_end.size());
  is_upgraded_ = true;
  return {};
}

result<void> session_dialect::take_one(std::string_view& input,
                                       peer_news& news) {
  if (!is_upgraded_)
    return take_upgrade(input);
  if (input.size() < 2)
    return {};
  auto size = read_big_endian(input.substr(1, 1));
  size_t head = size < 126 ? 2 : size == 126 ? 4 : 10;
  if (head > 2)
    size = read_big_endian(input.substr(2, head - 2));
  if (input.size() < head || input.size() - head < size)
    return {};
  auto kind = input.front();
  auto text = input.substr(head, size);
  input.remove_prefix(head + size);
  if (kind == text_frame)
    return note(text, news);
  if (kind == ping_frame)
    append_client_frame(news.reply, pong_frame, text);
  else if (kind == pong_frame)
    ++news.ready;
  else
    return session_failure(
      "the session ends with code "
      + std::to_string(read_big_endian(text.substr(0, 2))));
  return {};
}

result<void> session_dialect::note(std::string_view message, peer_news& news) {
  auto has = [message](std::string_view x) {
    return message.find(x) != std::string_view::npos;
  };
  auto op = text_behind(message, R"("op":")", '"');
  if ((op == "published" && has(R"("duplicates":0)"))
      || (op == "result" && has(R"("status":200)") && has(data_))) {
    ++news.stored;
  } else if (op == "event") {
    news.events.push_back(message);
  } else if (op == "call") {
    text_.assign(R"({"op":"answer","sid":1,"call":")");
    text_.append(text_behind(message, R"("call":")", '"'));
    text_.append(R"(","data":{)");
    text_.append(text_behind(message, R"("data":{)", '}'));
    append_client_frame(news.reply, text_frame, text_.append("}}"));
  } else if (op == "hello" || op == "granted" || op == "standby") {
    ++news.ready;
  } else if (op == "error") {
    return tools::failure_of(400, message); // Its type names the real cause.
  } else if (op != "ping" && op != "joined") {
    return session_failure(message);
  }
  return {};
}

} // namespace eventd::bench
