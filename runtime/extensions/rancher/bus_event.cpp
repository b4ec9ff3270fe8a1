// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/bus_event.hpp"

#include <array>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/gateway/bus/call_text.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::rancher {

using cloudevents::json_kind, cloudevents::json_object_writer,
  cloudevents::json_reader, cloudevents::json_value;

namespace {

/// The end of the year 9999, which is the last that RFC 3339 can write.
constexpr uint64_t time_ms_max = 253'402'300'799'999;

struct text_field {
  std::string_view name;
  std::string bus_event::* member;
};

/// Each frame has these, if only as null: the Python agent fails otherwise.
constexpr auto main_fields = std::to_array<text_field>({
  {"id", &bus_event::id},
  {"name", &bus_event::name},
  {"resourceType", &bus_event::resource_type},
  {"resourceId", &bus_event::resource_id},
});

/// CloudEvents has no attributes for these.
constexpr auto extra_fields = std::to_array<text_field>({
  {"publisher", &bus_event::publisher},
  {"transitioning", &bus_event::transitioning},
  {"transitioningMessage", &bus_event::message},
  {"transitioningInternalMessage", &bus_event::internal_message},
});

bool read_text(const json_value& x, std::string& out) {
  cloudevents::arena memory;
  auto text = x.kind == json_kind::string ? text_of(x, memory) : std::nullopt;
  out = text.value_or("");
  return text.has_value();
}

bool read_first_text(const json_value& list, std::string& out) {
  json_reader in{list.raw, limits::json_depth_max};
  json_value first;
  return in.open_array()
         && (!in.next_element()
             || (in.read_value(first) && read_text(first, out)));
}

/// @returns what the value should have been, or null if it is valid
const char* read_field(std::string_view name, const json_value& x,
                       bus_event& out) {
  for (const auto& fields : {main_fields, extra_fields})
    for (const auto& field : fields)
      if (name == field.name)
        return read_text(x, out.*field.member) ? nullptr : "a string";
  if (name == "previousIds" && !read_first_text(x, out.previous_id))
    return "a list of strings";
  if (name == "data") {
    out.data = x.raw;
    return x.kind == json_kind::object ? nullptr : "an object";
  }
  auto number = parse_number(x.raw).value_or(UINT64_MAX);
  if (name == "transitioningProgress") {
    out.progress = x.raw;
    return number <= INT32_MAX ? nullptr : "a whole number of percent";
  }
  if (name == "time") {
    out.time_ms = static_cast<int64_t>(number);
    return number <= time_ms_max ? nullptr : "milliseconds since 1970";
  }
  return nullptr;
}

void write_or_null(json_object_writer& out, std::string_view name,
                   std::string_view value) {
  value.empty() ? out.raw(name, "null") : out.string(name, value);
}

void write_extras(json_object_writer& out, const bus_event& x) {
  for (const auto& field : extra_fields)
    out.string_if_set(field.name, x.*field.member);
  if (!x.progress.empty())
    out.raw("transitioningProgress", x.progress);
}

std::string object_text(auto write) {
  std::string text;
  json_object_writer out{text};
  write(out);
  out.close();
  return text;
}

bool is_object_text(std::string_view text) {
  return json_reader{text, limits::json_depth_max}.open_object()
         && cloudevents::is_json_text(text, limits::json_depth_max);
}

} // namespace

result<bus_event> read_event(std::string_view text) {
  if (!is_object_text(text))
    return failure{ec::invalid_request,
                   "the body must be one JSON object in UTF-8, at most "
                     + std::to_string(limits::json_depth_max) + " levels deep"};
  bus_event made;
  json_reader in{text, limits::json_depth_max};
  in.open_object();
  for (cloudevents::json_member x; in.next_member(x);) {
    if (x.value.kind == json_kind::null)
      continue;
    std::string name{x.name.inside()};
    if (const auto* wanted = read_field(name, x.value, made))
      return failure{ec::invalid_request, name + " must be " + wanted, name};
  }
  return made;
}

std::string frame_of(const bus_event& x) {
  return object_text([&](json_object_writer& out) {
    for (const auto& field : main_fields)
      write_or_null(out, field.name, x.*field.member);
    write_or_null(out, "replyTo", x.reply_to);
    out.number("time", x.time_ms);
    if (x.timeout_ms > 0)
      out.number("timeoutMillis", x.timeout_ms);
    // The Go client drops a frame that has the list `previousIds`.
    out.string_if_set("previousId", x.previous_id);
    out.string_if_set("lastEventId", x.place);
    write_extras(out, x);
    out.raw("data", x.data);
  });
}

std::string cloud_event_of(const bus_event& x, std::string_view type) {
  auto subject = x.resource_id;
  if (!x.resource_type.empty() || subject.find('/') != subject.npos)
    subject.insert(0, x.resource_type + '/');
  auto extras = object_text([&](auto& out) { write_extras(out, x); });
  return object_text([&](json_object_writer& out) {
    out.string("specversion", "1.0");
    out.string("id", x.id);
    out.string("source", "/rancher");
    out.string("type", type);
    out.string("time", to_rfc3339(x.time_ms));
    out.string_if_set("subject", subject);
    // A type alone names no resource, so such events need no order.
    if (!subject.empty() && x.resource_id.empty())
      out.string("partitionkey", x.id);
    out.string_if_set("causationid", x.previous_id);
    if (extras != "{}")
      out.string("rancher", extras);
    out.string("datacontenttype", "application/json");
    out.raw("data", x.data);
  });
}

bus_event event_of(const event_view& stored) {
  auto attribute = [&](std::string_view name) {
    auto found = stored.find(name);
    return std::string{found ? found->value : ""};
  };
  auto extras = read_event(attribute("rancher"));
  auto x = extras ? std::move(*extras) : bus_event{};
  x.id = stored.id();
  x.name = stored.type();
  x.previous_id = attribute("causationid");
  x.time_ms = parse_rfc3339(attribute("time")).value_or(0);
  x.resource_id = attribute("subject");
  if (auto slash = x.resource_id.find('/'); slash != std::string::npos) {
    x.resource_type = x.resource_id.substr(0, slash);
    x.resource_id.erase(0, slash + 1);
  }
  x.data = stored.data();
  // The Go client drops a frame whose data is not an object.
  if (!is_object_text(x.data)) {
    actors::call_body body{stored.kind() == data_kind::json
                             ? "application/json"
                             : attribute("datacontenttype"),
                           std::move(x.data)};
    x.data = object_text([&](auto& out) { write_body(out, "value", body); });
  }
  return x;
}

actors::group_verb::any answer_of(const bus_event& reply, std::string token) {
  actors::group_verb::answer made{
    std::move(token), {}, {"application/json", reply.data}, 200};
  if (reply.transitioning != "yes" && reply.transitioning != "error")
    return made;
  auto text = reply.message.empty() ? reply.internal_message : reply.message;
  made.body.bytes = object_text([&](json_object_writer& out) {
    out.string("message", text);
    if (!reply.progress.empty())
      out.raw("progress", reply.progress);
  });
  if (reply.transitioning == "yes")
    return actors::group_verb::progress{made.token, {}, std::move(made.body)};
  made.status = 422; // It is final, so a Subscription does not try again.
  return made;
}

} // namespace eventd::runtime::rancher
