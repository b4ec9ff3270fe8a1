// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/protobuf.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <protozero/pbf_reader.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/object/object_meta.hpp"
#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/gateway/kube_api/openapi_schema.hpp"
#include "runtime/gateway/kube_api/protobuf_probe.hpp"
#include "runtime/gateway/kube_api/reviews.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

using actors::field;
using actors::schema;
using actors::value_type;

// -- bytes --------------------------------------------------------------------

/// One field as it is encoded in a message.
struct wire_field {
  uint64_t number = 0;
  bool has_bytes = false; ///< Otherwise it is a number.
  uint64_t value = 0;
  std::string_view bytes;
};

/// Reads the fields of one message. protozero throws on bad input, and no
/// exception may leave this class.
class wire_reader {
public:
  explicit wire_reader(std::string_view bytes)
    : in_(bytes.data(), bytes.size()) {}

  /// @returns false at the end, and if the message is damaged
  bool next(wire_field& x) {
    if (!in_ || is_damaged_)
      return false;
    try {
      read(x);
    } catch (const protozero::exception&) {
      is_damaged_ = true;
    }
    return !is_damaged_;
  }

  bool is_damaged() const { return is_damaged_; }

private:
  void read(wire_field& x) {
    expect_32_bits();
    in_.next();
    x = {.number = in_.tag(), .has_bytes = false, .value = 0, .bytes = {}};
    if (in_.wire_type() == protozero::pbf_wire_type::varint) {
      x.value = in_.get_uint64();
    } else if (in_.wire_type() == protozero::pbf_wire_type::length_delimited) {
      expect_32_bits();
      auto view = in_.get_view();
      x.has_bytes = true;
      x.bytes = {view.data(), view.size()};
    } else {
      in_.skip(); // No field that we know is a number of a fixed size.
    }
  }

  /// protozero would silently drop the upper bits of a tag or a length.
  void expect_32_bits() const {
    const auto* at = in_.data().data();
    if (protozero::decode_varint(&at, at + in_.length()) > UINT32_MAX)
      throw protozero::varint_too_long_exception{};
  }

  protozero::pbf_reader in_;
  bool is_damaged_ = false;
};

/// Makes an error. Callers add the path of the field with `inside`.
failure damaged(std::string what = "it ends in the middle of a field") {
  return {ec::invalid_request, std::move(what)};
}

failure inside(std::string_view name, failure why) {
  why.field = why.field.empty() ? std::string{name}
                                : std::string{name} + '.' + why.field;
  return why;
}

// -- values -------------------------------------------------------------------

result<json::object> read_object(std::string_view bytes, const schema& type,
                                 size_t depth);

/// Kubernetes also sends the fields that are not set, as empty or zero.
bool is_unset(const json::value& x) {
  return x.is_null() || (x.is_string() && x.get_string().empty())
         || (x.is_int64() && x.get_int64() == 0)
         || (x.is_bool() && !x.get_bool())
         || (x.is_object() && x.get_object().empty());
}

result<json::value> read_text(const wire_field& x) {
  if (!is_utf8(x.bytes))
    return damaged("the text is not UTF-8");
  return json::value(x.bytes);
}

/// `{1 seconds, 2 nanoseconds}`
result<json::value> read_time(std::string_view bytes) {
  constexpr int64_t year_10000 = 253'402'300'800;
  int64_t seconds = 0;
  wire_reader in{bytes};
  for (wire_field x; in.next(x);)
    if (x.number == 1)
      seconds = static_cast<int64_t>(x.value);
  if (in.is_damaged())
    return damaged();
  if (seconds == 0)
    return json::value{};
  if (seconds < 0 || seconds >= year_10000)
    return damaged("the time is before 1970 or after 9999");
  return json::value(format_time(seconds * 1'000));
}

/// `{1 text}`
result<json::value> read_quantity(std::string_view bytes) {
  wire_field text;
  wire_reader in{bytes};
  for (wire_field x; in.next(x);)
    if (x.number == 1)
      text = x;
  return in.is_damaged() ? damaged() : read_text(text);
}

/// `{1 is it a text?, 2 number, 3 text}`
result<json::value> read_number_or_text(std::string_view bytes) {
  bool is_text = false;
  json::value number;
  json::value text;
  wire_reader in{bytes};
  for (wire_field x; in.next(x);) {
    if (x.number == 1)
      is_text = x.value != 0;
    if (x.number == 2)
      number = static_cast<int64_t>(x.value);
    if (x.number == 3) {
      auto read = EVENTD_TRY(read_text(x));
      text = std::move(read);
    }
  }
  if (in.is_damaged())
    return damaged();
  return is_text ? text : number;
}

/// JSON has the members of a probe's handler in the probe itself.
result<json::object> read_probe(std::string_view bytes, size_t depth) {
  auto made = EVENTD_TRY(read_object(bytes, probe_messages::probe, depth));
  auto handler = actors::object_at(made, "handler");
  made.erase("handler");
  made.insert(handler.begin(), handler.end());
  return made;
}

/// @pre the type is not a list or map
result<json::value> read_value(const wire_field& x, const schema& type,
                               size_t depth) {
  auto is_number
    = type.type == value_type::integer || type.type == value_type::boolean;
  if (x.has_bytes == is_number)
    return damaged("it has the encoding of another type");
  switch (type.type) {
  case value_type::integer:
    return json::value(static_cast<int64_t>(x.value));
  case value_type::boolean:
    return json::value(x.value != 0);
  case value_type::text:
    return type.format == "byte"        ? json::value(to_base64(x.bytes))
           : type.format == "date-time" ? read_time(x.bytes)
           : type.format == "quantity"  ? read_quantity(x.bytes)
                                        : read_text(x);
  case value_type::number_or_text:
    return read_number_or_text(x.bytes);
  case value_type::object: {
    if (!x.bytes.empty() && actors::pod_shapes::needs_json(type))
      return failure{ec::unsupported_media};
    auto made = EVENTD_TRY(&type == &actors::pod_shapes::probe
                             ? read_probe(x.bytes, depth + 1)
                             : read_object(x.bytes, type, depth + 1));
    return json::value(std::move(made));
  }
  case value_type::any:
  case value_type::list:
  case value_type::map:
    break;
  }
  return json::value{};
}

/// Adds an entry `{1 key, 2 value}` to a map, even if the value is empty.
result<void> read_entry(std::string_view bytes, const schema& type,
                        size_t depth, json::object& out) {
  std::string key;
  wire_field value{.number = 2, .has_bytes = true, .value = 0, .bytes = {}};
  wire_reader in{bytes};
  for (wire_field x; in.next(x);) {
    if (x.number == 1)
      key = x.bytes;
    if (x.number == 2)
      value = x;
  }
  if (in.is_damaged())
    return damaged();
  if (!is_utf8(key))
    return damaged("a key is not UTF-8");
  auto read = read_value(value, type, depth);
  if (!read)
    return inside(key, read.error());
  out[key] = std::move(*read);
  return {};
}

result<void> read_field(const wire_field& x, const field& to, size_t depth,
                        json::object& out) {
  const auto& type = *to.type;
  if (type.type == value_type::map) {
    if (type.items->type == value_type::any)
      return {}; // Its fields have no effect, and their types are not known.
    return read_entry(x.bytes, *type.items, depth,
                      actors::ensure_object(out[to.name]));
  }
  auto is_list = type.type == value_type::list;
  auto read = EVENTD_TRY(read_value(x, is_list ? *type.items : type, depth));
  // An empty string in a list has a meaning, such as the core group.
  if (is_list) {
    auto& list = out.emplace(to.name, json::array{}).first->value();
    list.get_array().push_back(std::move(read));
  } else if (!is_unset(read) || &type == &actors::pod_shapes::count) {
    out[to.name] = std::move(read);
  }
  return {};
}

result<json::object> read_object(std::string_view bytes, const schema& type,
                                 size_t depth) {
  if (depth > limits::json_depth_max)
    return damaged("it is nested too deep");
  json::object made;
  wire_reader in{bytes};
  for (wire_field x; in.next(x);) {
    auto to = std::ranges::find(type.fields, x.number, &field::number);
    if (to == type.fields.end())
      continue;
    if (auto ok = read_field(x, *to, depth, made); !ok)
      return inside(to->name, ok.error());
  }
  if (in.is_damaged())
    return damaged();
  return made;
}

// -- the body -----------------------------------------------------------------

/// The wrapper around every message.
struct envelope {
  std::string api_version;
  std::string kind;
  std::string_view message;
};

result<envelope> read_envelope(std::string_view body) {
  constexpr std::string_view magic{"k8s\0", 4};
  if (!body.starts_with(magic))
    return damaged("it does not begin with 'k8s'");
  envelope made;
  wire_reader outer{body.substr(magic.size())};
  for (wire_field x; outer.next(x);) {
    if (x.number == 2)
      made.message = x.bytes;
    if (x.number != 1)
      continue;
    wire_reader type{x.bytes};
    for (wire_field y; type.next(y);)
      (y.number == 1 ? made.api_version : made.kind) = y.bytes;
    if (type.is_damaged())
      return damaged();
  }
  if (outer.is_damaged() || !is_utf8(made.api_version) || !is_utf8(made.kind))
    return damaged();
  return made;
}

/// Returns the fields of a message, or nothing if their numbers are not known.
std::vector<field> fields_of(const envelope& x) {
  if (x.kind == "DeleteOptions")
    for (const auto& row : common_schemas())
      if (row.name == schema_names::delete_options)
        return {row.fields->fields.begin(), row.fields->fields.end()};
  std::span<const field> own;
  if (const auto* kind = actors::kind_of_manifest(x.api_version, x.kind))
    own = kind->fields->fields;
  for (const auto& row : reviews())
    if (row.fields && row.api_version == x.api_version && row.kind == x.kind)
      own = row.fields->fields;
  auto has_number = [](const field& y) { return y.number != 0; };
  if (std::ranges::none_of(own, has_number))
    return {};
  std::vector<field> made;
  for (auto all : {own, actors::schemas::every_object.fields})
    std::ranges::copy_if(all, std::back_inserter(made), has_number);
  return made;
}

failure refused(const failure& why) {
  if (why.code == ec::unsupported_media)
    return {why.code,
            why.field + " cannot be read from protobuf; send it as JSON",
            why.field};
  auto where = why.field.empty() ? "" : " at " + why.field;
  return {ec::invalid_request,
          "the protobuf body is damaged" + where + ": " + why.detail,
          why.field};
}

} // namespace

result<json::object> decode_protobuf(std::string_view body) {
  auto outer = read_envelope(body);
  if (!outer)
    return refused(outer.error());
  auto fields = fields_of(*outer);
  if (fields.empty())
    return failure{ec::unsupported_media,
                   "'" + outer->api_version + ' ' + outer->kind
                     + "' cannot be read from protobuf; send it as JSON"};
  auto read
    = EVENTD_TRY(decode_message(outer->message, {value_type::object, fields}));
  json::object made{{"apiVersion", outer->api_version}, {"kind", outer->kind}};
  for (auto& x : read)
    made[x.key()] = std::move(x.value());
  return made;
}

result<json::object> decode_message(std::string_view bytes,
                                    const schema& type) {
  auto made = read_object(bytes, type, 1);
  return made ? std::move(made) : refused(made.error());
}

} // namespace eventd::runtime
