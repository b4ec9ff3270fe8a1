// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/event_stream.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "actors/base/protocol/partition.hpp"
#include "storage/model/words.hpp"
#include "tools/client/problem.hpp"

namespace eventd::tools {

namespace {

/// One read asks for this much; large, because each wakes a thread.
constexpr size_t piece_bytes = size_t{512} << 10;
constexpr size_t line_bytes_max = size_t{64} << 20;
constexpr size_t refusal_bytes_max = size_t{64} << 10;

} // namespace

size_t whole_lines_bytes(std::string_view text) {
  // `rfind` looks at one byte at a time, and lines can be long.
  const auto* last = ::memrchr(text.data(), '\n', text.size());
  return last ? static_cast<const char*>(last) - text.data() + 1 : 0;
}

std::string event_range::query() const {
  return query_of({{"from", from},
                   {"to", to},
                   {"epoch", epoch},
                   {"limit", limit ? std::to_string(*limit) : ""},
                   {"last", last ? std::to_string(*last) : ""},
                   {"wait", wait_s ? std::to_string(*wait_s) : ""},
                   {"filter", filter},
                   {"partition", partition ? partition_word(*partition) : ""}});
}

uint32_t partitions_after_move(const http_answer& answer) {
  return static_cast<uint32_t>(std::min<uint64_t>(
    parse_number(answer.header("Eventd-Partitions")).value_or(0),
    actors::partitions_max));
}

runtime::read_account account_in(const http_answer& answer) {
  return {.removed = parse_number(answer.header("Eventd-Removed")).value_or(0),
          .memory_since = std::string{answer.header("Eventd-Memory-Since")}};
}

result<stream_position> event_stream::open(const channel_name& channel,
                                           const event_range& range,
                                           const std::string& accept) {
  http_request request{
    "GET", channel.events_path() + range.query(), {{"Accept", accept}}};
  request.headers.emplace_back("Prefer", is_exact_ ? "exact, progress, sealed"
                                                   : "sealed");
  auto answer = open(request);
  if (!answer)
    return answer.error();
  return stream_position{std::string{answer->header("Eventd-Epoch")},
                         parse_number(answer->header("Eventd-Earliest-Offset")),
                         parse_number(answer->header("Eventd-End-Offset")),
                         account_in(*answer),
                         answer->header("Preference-Applied") == "exact",
                         partitions_after_move(*answer),
                         answer->header("Eventd-Partition") == "sealed"};
}

result<http_answer> event_stream::open(const http_request& what) {
  begin_ = end_ = 0;
  done_ = true;
  auto answer = client_.open(what);
  if (!answer)
    return answer;
  if (!answer->ok()) {
    std::string body(refusal_bytes_max, '\0');
    size_t size = 0;
    while (size < body.size()) {
      auto n = client_.read(std::span{body}.subspan(size));
      if (!n || *n == 0)
        break;
      size += *n;
    }
    client_.close();
    return failure_of(answer->status, std::string_view{body}.substr(0, size));
  }
  done_ = false;
  return answer;
}

result<std::string_view> event_stream::next() {
  // Only the begin of a line is moved; the buffer keeps its size.
  std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  while (!done_) {
    if (end_ > line_bytes_max)
      return failure{ec::payload_too_large, "a line is longer than 64 MiB"};
    if (buffer_.size() < end_ + piece_bytes)
      buffer_.resize(end_ + piece_bytes);
    auto n = client_.read(std::span{buffer_}.subspan(end_, piece_bytes));
    if (!n)
      return n.error();
    done_ = *n == 0;
    auto whole = whole_lines_bytes(std::string_view{buffer_}.substr(end_, *n));
    auto before = std::exchange(end_, end_ + *n);
    if (whole > 0) {
      begin_ = before + whole;
      return std::string_view{buffer_}.substr(0, begin_);
    }
  }
  if (end_ > 0)
    return failure{ec::unreachable, "the answer ended in the middle of a line"};
  return std::string_view{};
}

} // namespace eventd::tools
