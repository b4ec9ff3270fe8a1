// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/otlp/messages.hpp"

#include <charconv>

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "actors/base/text/utf8.hpp"

namespace eventd::runtime::otlp {

namespace {

using protozero::pbf_writer;

// The field numbers in trace.proto, common.proto and trace_service.proto.
enum span_field : uint8_t {
  span_trace_id = 1,
  span_span_id = 2,
  span_trace_state = 3,
  span_parent_span_id = 4,
  span_name = 5,
  span_kind = 6,
  span_start_time = 7,
  span_end_time = 8,
  span_attributes = 9,
  span_links = 13,
  span_status = 15,
};
enum status_field : uint8_t { status_message = 2, status_code = 3 };
enum value_field : uint8_t { value_string = 1, value_int = 3 };
constexpr int32_t status_error = 2;

std::string bytes_of_hex(std::string_view digits) {
  std::string bytes(digits.size() / 2, '\0');
  for (size_t i = 0; i < bytes.size(); ++i) {
    unsigned char byte = 0;
    std::from_chars(&digits[2 * i], &digits[2 * i] + 2, byte, 16);
    bytes[i] = static_cast<char>(byte);
  }
  return bytes;
}

std::string span_id_in(std::string_view context) {
  return bytes_of_hex(context.substr(36, 16));
}

/// A span and a link begin with the same two fields.
void add_ids(pbf_writer& out, std::string_view context) {
  out.add_bytes(span_trace_id, bytes_of_hex(context.substr(3, 32)));
  out.add_bytes(span_span_id, span_id_in(context));
}

void add_attribute(pbf_writer& parent, uint32_t field, std::string_view key,
                   const actors::span_data::value& value) {
  pbf_writer pair{parent, field};
  pair.add_string(1, key.data(), key.size());
  pbf_writer any{pair, 2};
  if (const auto* text = std::get_if<std::string>(&value))
    any.add_string(value_string, *text);
  else
    any.add_int64(value_int, std::get<int64_t>(value));
}

void add_span(pbf_writer& scope, const actors::span_data& span) {
  pbf_writer out{scope, 2};
  add_ids(out, span.context);
  if (!span.state.empty())
    out.add_string(span_trace_state, span.state);
  if (!span.parent.empty())
    out.add_bytes(span_parent_span_id, span_id_in(span.parent));
  out.add_string(span_name, span.name);
  out.add_enum(span_kind, static_cast<int32_t>(span.kind));
  out.add_fixed64(span_start_time, static_cast<uint64_t>(span.begin_ns));
  out.add_fixed64(span_end_time, static_cast<uint64_t>(span.end_ns));
  for (const auto& [key, value] : span.attributes)
    add_attribute(out, span_attributes, key, value);
  for (const auto& context : span.links) {
    pbf_writer link{out, span_links};
    add_ids(link, context);
  }
  if (span.has_failed) {
    pbf_writer status{out, span_status};
    status.add_string(status_message, span.message);
    status.add_enum(status_code, status_error);
  }
}

} // namespace

std::string encode_request(const std::map<std::string, std::string>& resource,
                           std::span<const actors::span_data> spans) {
  std::string bytes;
  {
    pbf_writer request{bytes};
    pbf_writer resource_spans{request, 1};
    {
      pbf_writer own{resource_spans, 1};
      for (const auto& [key, value] : resource)
        add_attribute(own, 1, actors::readable(key), actors::readable(value));
    }
    pbf_writer scope_spans{resource_spans, 2};
    {
      pbf_writer scope{scope_spans, 1};
      scope.add_string(1, "eventd");
      scope.add_string(2, EVENTD_VERSION);
    }
    for (const auto& span : spans)
      add_span(scope_spans, span);
  }
  return bytes;
}

partial_success decode_response(std::string_view body) {
  using protozero::pbf_wire_type;
  partial_success found;
  try {
    protozero::pbf_reader response{body.data(), body.size()};
    if (!response.next(1, pbf_wire_type::length_delimited))
      return found;
    for (auto in = response.get_message(); in.next();)
      if (in.tag() == 1 && in.has_wire_type(pbf_wire_type::varint))
        found.rejected = in.get_uint64();
      else if (in.tag() == 2
               && in.has_wire_type(pbf_wire_type::length_delimited))
        found.message = in.get_string();
      else
        in.skip();
  } catch (const protozero::exception&) {
    return {};
  }
  return found;
}

} // namespace eventd::runtime::otlp
