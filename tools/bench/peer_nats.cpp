// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_nats.hpp"

#include <algorithm>

#include "storage/model/words.hpp"

namespace eventd::bench {

namespace {

// Subjects below the inbox, by what they answer.
constexpr std::string_view stored = ".stored";        // A publish.
constexpr std::string_view done = ".done";            // A call of the API.
constexpr std::string_view dropped = ".dropped";      // One that may fail.
constexpr std::string_view pushed = ".pushed.events"; // What is followed.

// Subscriptions: the server pushes only to one without a wildcard, and its
// messages keep the subject that they were published to.
constexpr std::string_view answers_sid = "1";
constexpr std::string_view events_sid = "2";

std::string_view next_word(std::string_view& line) {
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  auto word = line.substr(0, line.find(' '));
  line.remove_prefix(word.size());
  return word;
}

/// Sizes at the end of a line: MSG subject sid [reply] size, and
/// HMSG subject sid [reply] header-size size.
struct sizes {
  std::optional<size_t> headers = 0;
  std::optional<size_t> all;
};

sizes sizes_of(std::string_view line, bool with_headers) {
  auto last_word = [&line] {
    auto space = line.rfind(' ');
    auto word = space == std::string_view::npos ? line : line.substr(space + 1);
    line = line.substr(0, space == std::string_view::npos ? 0 : space);
    return word;
  };
  sizes out;
  out.all = parse_number(last_word());
  if (with_headers)
    out.headers = parse_number(last_word());
  return out;
}

failure refused(std::string_view words) {
  return {ec::io_error, "nats: " + std::string{words}};
}

constexpr std::string_view nats_connect
  = R"(CONNECT {"verbose":false,"pedantic":false,"headers":true,)"
    R"("no_responders":true,"protocol":1,"lang":"c++","version":"1",)"
    R"("name":"eventd-bench"})"
    "\r\n";

/// Ends a PUB that has been written up to its size.
void append_payload(std::string& out, std::string_view payload) {
  out.append(std::to_string(payload.size())).append(line_end);
  out.append(payload).append(line_end);
}

} // namespace

result<std::optional<nats_message>> parse_nats(std::string_view& input) {
  auto end = input.find(line_end);
  if (end == std::string_view::npos)
    return std::optional<nats_message>{};
  auto line = input.substr(0, end);
  auto rest = input.substr(end + line_end.size());
  nats_message x;
  x.verb = next_word(line);
  x.words = line.substr(std::min(line.find_first_not_of(' '), line.size()));
  if (x.verb == "MSG" || x.verb == "HMSG") {
    auto n = sizes_of(line, x.verb == "HMSG");
    if (!n.all || !n.headers || *n.headers > *n.all)
      return refused("a message without its size");
    if (rest.size() < *n.all + line_end.size())
      return std::optional<nats_message>{};
    x.subject = next_word(line);
    x.sid = next_word(line);
    if (line.find_last_of(' ') > 0 && x.verb == "MSG")
      x.reply = next_word(line);
    x.headers = rest.substr(0, *n.headers);
    x.payload = rest.substr(*n.headers, *n.all - *n.headers);
    rest.remove_prefix(*n.all + line_end.size());
  }
  input = rest;
  return std::optional{x};
}

result<std::optional<nats_message>> take_nats_payload(std::string_view& input,
                                                      peer_news& news) {
  auto message = parse_nats(input);
  if (!message || !*message)
    return message;
  auto verb = (*message)->verb;
  if (verb == "MSG" || verb == "HMSG")
    return message;
  if (verb == "PING")
    news.reply += "PONG\r\n";
  else if (verb == "PONG")
    ++news.ready;
  else if (verb == "-ERR")
    return refused((*message)->words);
  return std::optional<nats_message>{};
}

nats_dialect::nats_dialect(std::string stream, std::string inbox,
                           size_t replicas)
  : stream_(std::move(stream)), inbox_(std::move(inbox)), replicas_(replicas),
    publish_head_("PUB " + stream_ + " " + inbox_ + std::string{stored} + " ") {
}

std::string nats_dialect::hello() {
  return std::string{nats_connect} + "SUB " + inbox_ + ".* "
         + std::string{answers_sid} + "\r\nSUB " + inbox_ + std::string{pushed}
         + " " + std::string{events_sid} + "\r\nPING\r\n";
}

std::string nats_dialect::call(std::string_view what, std::string_view answer,
                               std::string_view body) const {
  auto out = "PUB $JS.API." + std::string{what} + "." + stream_ + " " + inbox_;
  append_payload(out.append(answer).append(" "), body);
  return out;
}

std::string nats_dialect::prepare() {
  // There may be none to delete; what counts is that the new one is made.
  // A cluster could do the two in the wrong order, so it keeps an old stream.
  return (replicas_ == 1 ? call("STREAM.DELETE", dropped, "") : "")
         + call("STREAM.CREATE", done,
                R"({"name":")" + stream_ + R"(","subjects":[")" + stream_
                  + R"("],"storage":"file","retention":"limits",)"
                    R"("num_replicas":)"
                  + std::to_string(replicas_)
                  + R"(,"max_consumers":-1,"max_msgs":-1,)"
                    R"("max_bytes":-1})");
}

void nats_dialect::append_publish(std::string& out, std::string_view event) {
  append_payload(out.append(publish_head_), event);
}

std::string nats_dialect::follow() {
  return call("CONSUMER.CREATE", done,
              R"({"stream_name":")" + stream_
                + R"(","config":{"deliver_subject":")" + inbox_
                + std::string{pushed}
                + R"(","deliver_policy":"all","ack_policy":"none",)"
                  R"("replay_policy":"instant"}})");
}

result<void> nats_dialect::take_one(std::string_view& input, peer_news& news) {
  auto message = take_nats_payload(input, news);
  if (!message)
    return message.error();
  return *message ? note_payload(**message, news) : result<void>{};
}

result<void> nats_dialect::note_payload(const nats_message& message,
                                        peer_news& news) const {
  if (message.sid == events_sid) {
    news.events.push_back(message.payload);
    return {};
  }
  auto kind
    = message.subject.substr(std::min(inbox_.size(), message.subject.size()));
  if (kind == dropped)
    return {};
  if (message.headers.starts_with("NATS/1.0 503"))
    return refused("no JetStream answers");
  if (message.payload.find(R"("error":)") != std::string_view::npos)
    return refused(message.payload);
  ++(kind == stored ? news.stored : news.ready);
  return {};
}

core_nats_dialect::core_nats_dialect(std::string subject, std::string inbox,
                                     traffic kind)
  : subject_(std::move(subject)), inbox_(std::move(inbox)), kind_(kind) {}

std::string core_nats_dialect::hello() {
  std::string out{nats_connect};
  if (kind_ == traffic::calls)
    out += "SUB " + inbox_ + ".* " + std::string{answers_sid} + "\r\n";
  return out + "PING\r\n";
}

void core_nats_dialect::append_publish(std::string& out,
                                       std::string_view event) {
  out.append("PUB ").append(subject_).append(" ");
  if (kind_ == traffic::calls) {
    // As in the clients of NATS, each answer has a subject of its own.
    out.append(inbox_).append(".").append(std::to_string(++calls_)).append(" ");
    data_ = event;
  }
  append_payload(out, event);
}

std::string core_nats_dialect::follow() {
  auto group = kind_ == traffic::calls ? " members " : " ";
  return "SUB " + subject_ + group + std::string{events_sid} + "\r\nPING\r\n";
}

result<void> core_nats_dialect::take_one(std::string_view& input,
                                         peer_news& news) {
  auto message = take_nats_payload(input, news);
  if (!message)
    return message.error();
  if (!*message)
    return {};
  auto& x = **message;
  if (kind_ == traffic::events)
    news.events.push_back(x.payload);
  else if (x.sid == events_sid)
    append_payload(news.reply.append("PUB ").append(x.reply).append(" "),
                   x.payload);
  else if (x.payload == data_)
    ++news.stored;
  else
    return refused("a call got a wrong answer, or found no member");
  return {};
}

} // namespace eventd::bench
