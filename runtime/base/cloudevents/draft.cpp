// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/draft.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/base/cloudevents/version_map.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// A name as it may stand in an answer: short, printable ASCII.
std::string shown_name(std::string_view name) {
  constexpr size_t bytes_max = 64;
  std::string out{name.substr(0, bytes_max)};
  for (auto& c : out)
    if (c < 0x20 || c >= 0x7f)
      c = '?';
  if (name.size() > bytes_max)
    out += "...";
  return out;
}

} // namespace

[[gnu::cold, gnu::noinline]] failure named_failure(ec code,
                                                   std::string_view what,
                                                   std::string_view name,
                                                   std::string_view problem) {
  auto shown = shown_name(name);
  std::string detail{what};
  detail += " '" + shown + "' ";
  detail += problem;
  return {code, std::move(detail), std::move(shown)};
}

failure attribute_failure(std::string_view name, std::string_view problem) {
  return named_failure(ec::invalid_event, "attribute", name, problem);
}

void draft::begin(spec_version version) {
  version_ = version;
  amqp_ = spacing_ = repeat_ = {};
  id_ = {};
  source_ = {};
  type_ = {};
  others_.clear();
  kind_ = data_kind::none;
  data_ = {};
}

attribute_view* draft::required(std::string_view name) {
  if (name == "id")
    return &id_;
  if (name == "source")
    return &source_;
  return name == "type" ? &type_ : nullptr;
}

const attribute_view* draft::find(std::string_view name) const {
  auto at = std::find_if(others_.begin(), others_.end(),
                         [&](const auto& x) { return x.name == name; });
  return at == others_.end() ? nullptr : &*at;
}

[[gnu::cold, gnu::noinline]] result<void>
draft::add_reserved(const attribute_view& x, std::string_view shown) {
  if (from_ == origin::reply)
    return {};
  auto* place = x.name == amqp_extension      ? &amqp_
                : x.name == spacing_extension ? &spacing_
                : x.name == repeat_extension  ? &repeat_
                                              : nullptr;
  if (place == nullptr || x.value.empty())
    return attribute_failure(shown,
                             "begins with 'eventd' if '-' and '_' are ignored: "
                             "only the server sets such attributes");
  if (!place->empty())
    return attribute_failure(shown, "appears twice");
  *place = x.value;
  return {};
}

result<void> draft::add(const attribute_view& x, std::string_view shown) {
  if (is_server_only(x.name)
      && (from_ == origin::reply || !is_dead_letter_mark(x.name)))
    return add_reserved(x, shown);
  if (const auto* problem = name_problem(version_, x.name))
    return attribute_failure(shown, problem);
  if (const auto* problem = value_problem(version_, x))
    return attribute_failure(shown, problem);
  auto* place = required(x.name);
  // The value of a required attribute is not empty, so this tells its presence.
  if (place != nullptr ? !place->value.empty() : find(x.name) != nullptr)
    return attribute_failure(shown, "appears twice");
  if (place == nullptr) {
    if (others_.size() + 3 >= limits::event_attributes_max)
      return attribute_failure(shown, "is one too many: an event has at most "
                                      "100 attributes");
    place = &others_.emplace_back();
  }
  // The caller has just written `x`, so one wide copy would stall the
  // processor.
  place->name = x.name;
  place->value = x.value;
  place->type = x.type;
  place->raw_header = x.raw_header;
  return {};
}

void draft::set_data(data_kind kind, std::string_view bytes) {
  kind_ = kind;
  data_ = bytes;
}

result<void> draft::write(std::string& out) const {
  for (const auto* x : {&id_, &source_, &type_}) {
    if (!x->value.empty())
      continue;
    auto name = x == &id_ ? "id" : x == &source_ ? "source" : "type";
    return attribute_failure(to_json_name(version_, name), "is missing");
  }
  if (amqp_.size() + spacing_.size() + repeat_.size() > 0)
    return write_extended(out);
  write_record(out);
  return {};
}

[[gnu::cold, gnu::noinline]] result<void>
draft::write_extended(std::string& out) const {
  std::string plain;
  write_record(plain);
  auto event
    = event_view::trusted(std::string_view{plain}.substr(sizeof(uint32_t)));
  // A message brings its own spacing and place.
  return amqp_.empty() ? write_copy(out, event, spacing_, repeat_)
                       : write_with_message(out, event, amqp_, sender_);
}

void draft::write_record(std::string& out) const {
  event_writer writer{out, version_, kind_,
                      3 + others_.size() + headers_.size()};
  writer.attribute(id_);
  writer.attribute(source_);
  writer.attribute(type_);
  for (const auto& x : others_)
    writer.attribute(x);
  for (const auto& x : headers_)
    writer.attribute(x);
  writer.data(data_);
}

} // namespace eventd::runtime::cloudevents
