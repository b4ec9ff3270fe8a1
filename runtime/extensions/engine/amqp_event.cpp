// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/amqp_event.hpp"

#include <forward_list>

#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "runtime/base/cloudevents/draft.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/extensions/engine/message_repair.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::engine {

namespace {

using actors::property;

/// So many headers of this size become extensions. They must fit into the head
/// of an HTTP request.
constexpr size_t header_extensions_max = 20;
constexpr size_t header_extension_bytes_max = 256;

/// A message as the readers of engines take it.
class message_text {
public:
  message_text(const actors::message_properties& x, std::string_view body) {
    for (const auto& each : actors::fields_of(x.get(property::headers))) {
      if (each.type == 'S')
        headers_.push_back({each.name, each.value});
      else if (each.type == 't')
        headers_.push_back({each.name, each.value[0] != 0 ? "true" : "false"});
      else if (auto number = each.number())
        headers_.push_back(
          {each.name, numbers_.emplace_front(std::to_string(*number))});
    }
    view.headers = headers_;
    view.body = body;
    view.content_type = x.get(property::content_type);
    view.content_encoding = x.get(property::content_encoding);
  }

  message_view view;

private:
  std::vector<cloudevents::field> headers_;
  std::forward_list<std::string> numbers_;
};

std::string time_in(const actors::message_properties& x) {
  constexpr uint64_t year_10000_s = 253'402'300'800;
  auto s
    = storage::byte_reader{x.get(property::timestamp)}.big_endian<uint64_t>();
  return s > 0 && s < year_10000_s
           ? format_time(static_cast<int64_t>(s) * 1'000)
           : "";
}

bool can_be_extension(const cloudevents::field& x) {
  return x.name.size() + x.value.size() <= header_extension_bytes_max
         && !cloudevents::name_problem(spec_version::v1_0, x.name)
         && !cloudevents::is_named(x.name) && x.name != "data"
         && x.name != "specversion";
}

/// These become extensions however many other headers there are.
bool is_trace_header(const cloudevents::field& x) {
  return (x.name == "traceparent" || x.name == "tracestate")
         && x.value.size() <= limits::trace_header_bytes_max;
}

event_batch plain_event(const actors::envelope& message,
                        const actors::message_properties& properties,
                        const message_view& x) {
  cloudevents::draft out{cloudevents::origin::reply};
  auto add = [&out](std::string_view name, std::string_view value) {
    return !value.empty() && actors::is_utf8(value)
           && out.add({name, value, attribute_type::string, {}}, name);
  };
  add("id", x.id);
  add("source", x.source);
  if (!add("type", message.key))
    add("type", "dev.eventd.amqp.message");
  if (!cloudevents::names_mode(x.content_type))
    add("datacontenttype", x.content_type);
  auto time = time_in(properties);
  add("time", time);
  add(encoding_extension, encoding_of(x));
  add("messageid", properties.get(property::message_id));
  add("correlationid", properties.get(property::correlation_id));
  add("replyto", properties.get(property::reply_to));
  size_t extensions = 0;
  for (const auto& each : x.headers)
    if (is_trace_header(each))
      add(each.name, each.value);
    else if (extensions < header_extensions_max && can_be_extension(each))
      extensions += add(each.name, each.value) ? 1 : 0;
  auto encoded = message.encode();
  attribute_view header{
    actors::envelope_header, encoded, attribute_type::header, {}};
  out.set_headers({&header, 1});
  if (!x.body.empty())
    out.set_data(data_kind::binary, x.body);
  std::string record;
  record.reserve(x.body.size() + 2 * encoded.size() + 160);
  out.write(record).value();
  return actors::lone_event(std::move(record));
}

} // namespace

message_events events_of(const actors::envelope& message, std::string_view body,
                         std::string_view id, std::string_view source) {
  auto properties = message.parsed();
  message_text text{properties, body};
  text.view.id = id;
  text.view.source = source;
  if (!cloudevents::names_mode(text.view.content_type)
      && !has_prefixed(text.view, "type")) {
    auto event = plain_event(message, properties, text.view);
    return {event, event};
  }
  page_builder reader{actors::engine_kind::rabbitmq, false};
  reader.add(text.view);
  auto claimed = reader.take_events();
  return {actors::with_envelope(claimed[0], message, body, 0),
          actors::with_envelope(claimed[0], message, body,
                                actors::lineage_hash(0, {id}))};
}

} // namespace eventd::runtime::engine
