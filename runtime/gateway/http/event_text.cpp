// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/event_text.hpp"

#include <algorithm>
#include <optional>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/gateway/bus/event_json.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using cloudevents::trimmed;

std::optional<read_format> format_of(std::string_view range) {
  if (ascii::iequals(range, "application/x-ndjson")
      || ascii::iequals(range, "application/ndjson"))
    return read_format::ndjson;
  if (ascii::iequals(range, "text/event-stream"))
    return read_format::sse;
  if (ascii::iequals(range, "application/cloudevents-batch+json")
      || ascii::iequals(range, "application/json")
      || ascii::iequals(range, "application/*") || ascii::iequals(range, "*/*"))
    return read_format::batch;
  return std::nullopt;
}

/// Returns the quality in thousandths: 500 for "0.5", 1000 if it is no number.
int quality(std::string_view parameters) {
  while (!parameters.empty()) {
    auto param = trimmed(take_word(parameters, ';'));
    if (param.size() < 3 || (param[0] != 'q' && param[0] != 'Q')
        || param[1] != '=')
      continue;
    int value = param[2] == '0' ? 0 : 1'000;
    if (value == 1'000 || param.size() < 5 || param[3] != '.')
      return value;
    int scale = 100;
    for (auto c : param.substr(4)) {
      if (c < '0' || c > '9')
        break;
      value += (c - '0') * scale;
      scale /= 10;
    }
    return value;
  }
  return 1'000;
}

/// Makes a user's text safe to send as the value of a header.
std::string in_header(std::string text) {
  constexpr size_t bytes_max = 1'024;
  text.resize(std::min(text.size(), bytes_max));
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return text;
}

} // namespace

std::string_view media_type(read_format format) {
  switch (format) {
  case read_format::ndjson:
    return "application/x-ndjson";
  case read_format::sse:
    return "text/event-stream";
  case read_format::batch:
    break;
  }
  return "application/cloudevents-batch+json";
}

result<read_format> negotiate_read(std::string_view accept) {
  if (trimmed(accept).empty())
    return read_format::batch;
  std::optional<read_format> best;
  int best_quality = 0;
  while (!accept.empty()) {
    auto item = take_word(accept, ',');
    auto format = format_of(trimmed(take_word(item, ';')));
    auto weight = quality(item);
    if (format && weight > best_quality) {
      best = format;
      best_quality = weight;
    }
  }
  if (!best)
    return failure{ec::invalid_request,
                   "reads are answered as application/cloudevents-batch+json, "
                   "application/x-ndjson or text/event-stream",
                   "accept"};
  return *best;
}

bool prefers(std::string_view field, std::string_view preference) {
  while (!field.empty())
    if (ascii::iequals(trimmed(take_word(field, ',')), preference))
      return true;
  return false;
}

void append_events(std::string& out, read_format format,
                   const event_batch& events, incarnation epoch,
                   std::optional<uint32_t> partition, bool is_exact) {
  event_json json{events, partition, is_exact};
  for (size_t i = 0; i < events.size(); ++i) {
    switch (format) {
    case read_format::batch:
      if (!out.ends_with('['))
        out += ',';
      json.append(out, i);
      break;
    case read_format::ndjson:
      json.append_line(out, i);
      out += '\n';
      break;
    case read_format::sse:
      out += "id: " + std::to_string(epoch.value) + ':'
             + std::to_string((events.first_offset + i).value) + "\ndata: ";
      json.append_line(out, i);
      out += "\n\n";
    }
  }
}

std::string id_before(incarnation epoch, log_offset next) {
  auto before = next.value == 0 ? "-1" : std::to_string(next.value - 1);
  return std::to_string(epoch.value) + ':' + before;
}

void append_start(std::string& out, std::string_view id, bool as_event) {
  out.append("id: ").append(id) += '\n';
  if (as_event)
    out += "event: start\ndata:\n";
  out += '\n';
}

void append_sse(std::string& out, std::string_view id, std::string_view name,
                std::string_view json) {
  out.append("id: ").append(id);
  if (!name.empty())
    out.append("\nevent: ").append(name);
  auto begin = out.append("\ndata: ").size();
  join_lines(out.append(json), begin);
  out += "\n\n";
}

void add_range_notes(std::string& out, const read_account& account,
                     const std::string& filter_warning) {
  if (account.removed > 0)
    add_header(out, "Eventd-Removed", account.removed);
  if (!account.memory_since.empty())
    add_header(out, "Eventd-Memory-Since", account.memory_since);
  if (!filter_warning.empty())
    add_header(out, "Eventd-Filter-Warning", in_header(filter_warning));
}

void add_omissions(std::string& out, const read_account& account) {
  if (account.erased > 0)
    add_header(out, "Eventd-Erased", account.erased);
  if (!account.has_filter_failed())
    return;
  auto told = account.with_name_errors();
  add_header(out, "Eventd-Filter-Errors", told.filter_errors);
  add_header(out, "Eventd-Filter-Error", in_header(told.filter_error));
  if (auto absent = told.names.absent(); !absent.empty())
    add_header(out, "Eventd-Filter-Absent", in_header(absent.front()));
}

void append_omissions(std::string& out, std::string_view id,
                      const search_progress& progress) {
  if (progress.account.filter_errors + progress.account.erased > 0)
    append_sse(out, id, "progress", progress.json());
}

void append_retry(std::string& out, unsigned wait_s) {
  out += "retry: " + std::to_string(wait_s * 1'000) + "\n\n";
}

void append_heartbeat(std::string& out) {
  out += ":\n\n";
}

void append_stream_error(std::string& out, const failure& why,
                         unsigned status) {
  out += "event: error\ndata: " + problem_json(why, status) + "\n\n";
}

} // namespace eventd::runtime
