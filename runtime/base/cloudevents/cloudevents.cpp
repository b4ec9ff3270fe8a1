// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/cloudevents.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "actors/base/text/charset.hpp"
#include "actors/base/tracing/trace_context.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/modes.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// Bytes that a record may need beyond its message: lengths and heads.
constexpr size_t record_overhead_bytes = 64;

enum class mode { binary, structured, batch };

failure header_failure(ec code, std::string_view name,
                       std::string_view problem) {
  return named_failure(code, "header", name, problem);
}

/// Takes what matters for all modes from one header.
[[gnu::flatten]] result<void> note_header(const field& x, origin from,
                                          envelope& out) {
  if (x.name.empty())
    return {};
  auto is
    = [&](std::string_view lowered) { return ascii::iequals(x.name, lowered); };
  auto first = ascii::lower(x.name.front());
  if (first == 'e' || first == 'c') {
    auto is_server = starts_with_lowered(x.name, "eventd")
                     || (starts_with_lowered(x.name, "ce-eventd")
                         && !is("ce-eventdamqp") && !is("ce-eventdreplay")
                         && !travels_with_copy(ascii::lower(x.name.substr(3))))
                     || starts_with_lowered(x.name, "ce-x-eventd");
    // These three are about the publish, and no part of its events.
    if (is_server && from == origin::publisher && !is("eventd-delay")
        && !is("eventd-deliver-at") && !is("eventd-replace"))
      return header_failure(
        ec::invalid_event, x.name,
        starts_with_lowered(x.name, "eventd-del")
          ? "is neither Eventd-Deliver-At nor Eventd-Delay"
          : "begins with 'eventd': only the server sets it");
  }
  if (first != 'c')
    return {};
  if (is("content-type")) {
    if (!out.content_type.empty())
      return header_failure(ec::invalid_event, x.name, "appears twice");
    out.content_type = trimmed(x.value);
  } else if (is("content-encoding")) {
    if (auto coding = trimmed(x.value);
        !coding.empty() && !ascii::iequals(coding, "identity"))
      return header_failure(ec::unsupported_media, x.name,
                            "names an unsupported encoding");
  } else if (is("ce-specversion")) {
    out.version = trimmed(x.value);
    out.is_v0_1 = false;
  } else if (is("ce-cloudeventsversion") && out.version.empty()) {
    out.version = trimmed(x.value);
    out.is_v0_1 = true;
  }
  return {};
}

/// Tells the modes apart by Content-Type (HTTP binding 3).
result<mode> mode_of(std::string_view content_type) {
  if (!names_mode(content_type))
    return mode::binary;
  if (content_type == "application/cloudevents+json") // It needs no parsing.
    return mode::structured;
  auto refused = [](std::string_view why) {
    return failure{ec::unsupported_media, "Content-Type: " + std::string{why},
                   "Content-Type"};
  };
  auto type = parse_media_type(content_type);
  if (!type)
    return refused("is not a media type");
  auto is_batch = ascii::iequals(type->subtype, "cloudevents-batch+json");
  if (!is_batch && !ascii::iequals(type->subtype, "cloudevents+json"))
    return refused(
      "only the JSON format of CloudEvents is supported: "
      "application/cloudevents+json or application/cloudevents-batch+json");
  if (!is_utf8_charset(*type) && !is_utf16_charset(*type))
    return refused("the charset of a JSON event can only be utf-8 or utf-16");
  return is_batch ? mode::batch : mode::structured;
}

result<envelope> open_message(std::span<const field> headers,
                              std::string_view body, origin from) {
  envelope out;
  out.headers = headers;
  out.body = body;
  for (const auto& x : headers)
    if (auto noted = note_header(x, from, out); !noted)
      return noted.error();
  return out;
}

/// About as much as the records of the message will take.
size_t expected_bytes(const envelope& in, mode how) {
  auto bytes = in.body.size() + record_overhead_bytes;
  if (how == mode::binary)
    for (const auto& x : in.headers)
      bytes += x.name.size() + x.value.size();
  return bytes;
}

/// `tracestate` may stand in several lines, which mean one list (W3C Trace
/// Context 3.3.1). A list that is too long is cut.
std::string_view trace_state(const envelope& in, arena& memory) {
  std::string joined;
  for (const auto& x : in.headers) {
    if (!ascii::iequals(x.name, "tracestate"))
      continue;
    if (!joined.empty())
      joined += ',';
    joined += trimmed(x.value);
  }
  joined = actors::cut_trace_state(joined);
  if (joined.empty())
    return {};
  auto* kept = memory.take(joined.size());
  std::copy(joined.begin(), joined.end(), kept);
  return {kept, joined.size()};
}

/// The fields that go on with each event of the message. Of a batch only the
/// trace does: the others speak of the request, not of one event, and each
/// event would store them all.
[[gnu::flatten]] std::vector<attribute_view>
headers_going_on(const envelope& in, mode how, arena& memory) {
  std::vector<attribute_view> out;
  auto keep = [&](std::string_view name, std::string_view value) {
    out.push_back({name, value, attribute_type::header, {}});
  };
  bool has_parent = false;
  for (const auto& x : in.headers) {
    auto value = trimmed(x.value);
    if (ascii::iequals(x.name, "traceparent")) {
      if (!std::exchange(has_parent, true)
          && value.size() <= limits::trace_header_bytes_max)
        keep(x.name, value);
    } else if (how != mode::batch && is_forwarded_header(x.name)) {
      keep(x.name, value);
    }
  }
  if (has_parent)
    if (auto state = trace_state(in, memory); !state.empty())
      keep("tracestate", state);
  return out;
}

result<uint32_t> read_message(const envelope& in, mode how,
                              const parse_limits& limits, origin from,
                              std::string& out) {
  arena memory;
  draft event{from, limits.from};
  std::vector<attribute_view> headers;
  if (from == origin::publisher)
    headers = headers_going_on(in, how, memory);
  event.set_headers(headers);
  if (how == mode::batch)
    return read_batch(in.body, limits, event, memory, out);
  auto done
    = how == mode::binary
        ? read_binary(in, event, memory, out)
        : read_structured(in.body, limits.json_depth_max, event, memory, out);
  if (!done)
    return done.error();
  return uint32_t{1};
}

/// Whether another eventd has sent this with the `webhook` profile, which calls
/// its structured events `application/json`.
bool is_webhook_of_eventd(const envelope& in) {
  return in.version.empty() && in.content_type == "application/json"
         && std::ranges::any_of(in.headers, [](const field& x) {
              return ascii::iequals(x.name, "x-eventd-position");
            });
}

result<uint32_t> append(std::string& out, std::span<const field> headers,
                        std::string_view body, const parse_limits& limits,
                        origin from) {
  auto in = open_message(headers, body, from);
  if (!in)
    return in.error();
  auto how = mode_of(in->content_type);
  if (!how)
    return how.error();
  // A reply is one event: a batch must not be sent unsolicited.
  if (*how == mode::batch && from == origin::reply)
    return failure{ec::unsupported_media, "a reply cannot be a batch"};
  std::string memory;
  if (*how != mode::binary) {
    auto text = decoded(body, memory, actors::charset_in(in->content_type));
    if (!text)
      return failure{ec::invalid_event, text.error().detail};
    in->body = *text;
  }
  auto begin = out.size();
  // As `reserve`, but growing by at least as much as `append` would.
  if (auto wanted = begin + expected_bytes(*in, *how); wanted > out.capacity())
    out.reserve(std::max(wanted, 2 * out.capacity()));
  auto count = read_message(*in, *how, limits, from, out);
  if (count)
    return count;
  out.resize(begin);
  // This comes last, so that other publishes do not pay for it.
  if (from != origin::publisher || !is_webhook_of_eventd(*in))
    return count;
  std::vector<field> relabelled{json_mode_of("{").front()};
  std::ranges::copy_if(
    headers, std::back_inserter(relabelled),
    [](const field& x) { return !ascii::iequals(x.name, "content-type"); });
  return append(out, relabelled, body, limits, from);
}

result<event_batch> parse(std::span<const field> headers, std::string_view body,
                          const parse_limits& limits, origin from) {
  auto bytes = std::make_shared<std::string>();
  auto count = append(*bytes, headers, body, limits, from);
  if (!count)
    return count.error();
  return event_batch::reopen(std::move(bytes), 0, *count);
}

} // namespace

[[gnu::flatten]] bool is_forwarded_header(std::string_view name) {
  return ascii::iequals(name, "x-request-id")
         || ascii::iequals(name, "retry-after")
         || starts_with_lowered(name, "knative-")
         || starts_with_lowered(name, "x-b3-");
}

result<event_batch> parse_request(std::span<const field> headers,
                                  std::string_view body,
                                  const parse_limits& limits) {
  return parse(headers, body, limits, origin::publisher);
}

result<uint32_t> append_request(std::string& out,
                                std::span<const field> headers,
                                std::string_view body,
                                const parse_limits& limits) {
  return append(out, headers, body, limits, origin::publisher);
}

bool has_attributes(std::span<const field> headers) {
  return std::any_of(headers.begin(), headers.end(), [](const field& x) {
    return ascii::iequals(x.name, "ce-specversion")
           || ascii::iequals(x.name, "ce-cloudeventsversion");
  });
}

std::span<const field> json_mode_of(std::string_view body) {
  static constexpr field one{"content-type", "application/cloudevents+json"};
  static constexpr field list{"content-type",
                              "application/cloudevents-batch+json"};
  return {body.starts_with('[') ? &list : &one, 1};
}

bool says_event(std::span<const field> headers) {
  return has_attributes(headers)
         || std::any_of(headers.begin(), headers.end(), [](const field& x) {
              return ascii::iequals(x.name, "content-type")
                     && names_mode(trimmed(x.value));
            });
}

result<event_batch> parse_reply(std::span<const field> headers,
                                std::string_view body,
                                const parse_limits& limits) {
  if (!says_event(headers))
    return event_batch{};
  return parse(headers, body, limits, origin::reply);
}

} // namespace eventd::runtime::cloudevents
