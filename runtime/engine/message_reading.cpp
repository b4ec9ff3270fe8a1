// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <utility>

#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/text/utf8.hpp"
#include "runtime/cloudevents/header_codec.hpp"
#include "runtime/cloudevents/validate.hpp"
#include "runtime/cloudevents/version_map.hpp"
#include "runtime/engine/message.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::engine {

using actors::engine_kind;

namespace {

/// A value with only these means the same in all bindings.
constexpr cloudevents::char_set bare_chars{"-._~:/+@="};

/// The most headers of a message that go on with its event, and their size.
constexpr size_t kept_headers_max = 32;
constexpr size_t kept_header_bytes_max = 8'192;

/// Returns what follows the prefix of a binding in the name of a header.
std::optional<std::string_view> after_prefix(std::string_view name) {
  for (std::string_view prefix : {"ce_", "ce-", "cloudevents_", "cloudevents:"})
    if (cloudevents::starts_with_lowered(name, prefix))
      return name.substr(prefix.size());
  return {};
}

std::string_view content_type_of(const message_view& x) {
  for (const auto& [name, value] : x.headers)
    if (ascii::iequals(name, "content-type")
        || ascii::iequals(after_prefix(name).value_or(name), "datacontenttype"))
      return cloudevents::trimmed(value);
  return x.content_type;
}

/// Returns a key as an attribute can hold it: as it is, or else in base64.
std::string as_text(std::string_view bytes) {
  return actors::is_utf8(bytes) && actors::is_clean_string(bytes)
           ? std::string{bytes}
           : to_base64(bytes);
}

std::string_view foreign_type(engine_kind kind) {
  switch (kind) {
  case engine_kind::kafka:
    return "dev.knative.kafka.event";
  case engine_kind::rabbitmq:
    return "dev.knative.rabbitmq.event";
  case engine_kind::pubsub:
    return "google.pubsub.topic.publish";
  default:
    return "dev.eventd.nats.message";
  }
}

/// Returns the attributes that Knative's KafkaSource adds.
cloudevents::extra_attributes kafka_attributes(const message_view& x) {
  cloudevents::extra_attributes made;
  made.emplace_back("subject", "partition:" + std::to_string(x.partition) + '#'
                                 + std::to_string(x.offset));
  for (const auto* name : {"key", "partitionkey"})
    made.emplace_back(name, as_text(x.key));
  for (const auto& [name, value] : x.headers) {
    if (made.size() >= limits::event_attributes_max)
      break;
    if (ascii::iequals(name, "content-type"))
      continue;
    auto word = "kafkaheader" + ascii::lower(name);
    std::erase_if(word, [](char c) {
      return !cloudevents::is_alpha(c) && !cloudevents::is_digit(c);
    });
    made.emplace_back(std::move(word), as_text(value));
  }
  return made;
}

/// A topic that is created again repeats its offsets, and so our ids. Every
/// reader must get the same result, in whichever order it sees the headers.
uint64_t digest_in_channel(const message_view& x) {
  auto rest = actors::lineage_hash(x.offset, {x.key});
  for (const auto& [name, value] : x.headers)
    rest += actors::lineage_hash(0, {name, value});
  return actors::sip_hash({static_cast<uint64_t>(x.time_ms), rest}, x.body)[0]
         | 1U;
}

} // namespace

page_builder::page_builder(engine_kind kind, bool is_channel)
  : kind_(kind), is_channel_(is_channel) {}

void page_builder::add(const message_view& x) {
  if (!add_alike(x)) {
    keep_headers(x);
    auto content_type = content_type_of(x);
    auto begin = records_.size();
    if (add_binary(x, content_type))
      learn(x, begin);
    else if (!add_structured(x, content_type))
      add_foreign(x, content_type);
  }
  if (runs_.empty() || runs_.back().time_ms != x.time_ms
      || runs_.back().offset + (count_ - runs_.back().index) != x.offset)
    runs_.push_back({count_, x.offset, x.time_ms});
  ++count_;
}

/// Most messages have the same headers as the one before, and few new values.
/// Only those have to be checked, which makes a replay much faster.
bool page_builder::add_alike(const message_view& x) {
  if (known_.empty() || x.headers.size() != known_.size()
      || !x.content_type.empty())
    return false;
  for (size_t i = 0; i < known_.size(); ++i) {
    const auto& [name, value] = x.headers[i];
    const auto& known = known_[i];
    auto is_same = value == known.value;
    if (name != known.name || (known.is_fixed && !is_same))
      return false;
    if (known.index >= attributes_.size())
      continue;
    auto& made = attributes_[known.index];
    made = {known.attribute, value, attribute_type::string, {}};
    if (!is_same
        && (value.empty() || !bare_chars.has_all(value)
            || cloudevents::value_problem(spec_version::v1_0, made)))
      return false;
  }
  event_writer out{records_, spec_version::v1_0,
                   x.body.empty() ? data_kind::none : data_kind::binary,
                   attributes_.size()};
  for (const auto& each : attributes_)
    out.attribute(each);
  out.data(x.body);
  return true;
}

/// Notes which header has become which attribute of the record at `begin`.
void page_builder::learn(const message_view& x, size_t begin) {
  known_.clear();
  auto event = event_view::trusted(
    std::string_view{records_}.substr(begin + sizeof(uint32_t)));
  if (event.version() != spec_version::v1_0 || !headers_.empty()
      || !x.content_type.empty())
    return;
  attributes_ = event.attributes();
  for (const auto& [header, value] : x.headers) {
    auto rest = after_prefix(header);
    auto name
      = header == "content-type" ? "datacontenttype" : rest.value_or("");
    auto at = std::ranges::find(attributes_, name, &attribute_view::name);
    auto is_plain = at != attributes_.end() && at->value == value;
    known_.push_back({std::string{header}, std::string{value},
                      std::string{name},
                      static_cast<size_t>(at - attributes_.begin()),
                      name == "datacontenttype" || name == "specversion"
                        || (!is_plain && header != "Nats-Msg-Id")});
    if (at != attributes_.end() && !is_plain)
      return known_.clear();
  }
  // The attributes point into the records, so each must get a new value.
  for (size_t i = 0; i < attributes_.size(); ++i)
    if (std::ranges::count(known_, i, &known_header::index) != 1)
      return known_.clear();
}

/// Anybody who can write to the engine can set these, so they are checked.
void page_builder::keep_headers(const message_view& x) {
  headers_.clear();
  for (const auto& [name, value] : x.headers)
    if ((goes_on(name) || (is_channel_ && ends_loops(name)))
        && headers_.size() < kept_headers_max
        && name.size() + value.size() <= kept_header_bytes_max
        && cloudevents::token_chars.has_all(name)
        && cloudevents::is_field_value(value))
      headers_.push_back({name, value, attribute_type::header, {}});
  draft_.set_headers(headers_);
}

bool page_builder::add_binary(const message_view& x,
                              std::string_view content_type) {
  if (cloudevents::starts_with_lowered(content_type, "application/cloudevents"))
    return false;
  auto said = std::ranges::find_if(x.headers, [](const field& y) {
    return ascii::iequals(after_prefix(y.name).value_or(y.name), "specversion");
  });
  auto version = said == x.headers.end()
                   ? std::nullopt
                   : cloudevents::version_named(said->value);
  if (!version)
    return false;
  // Knative's Broker for RabbitMQ writes attributes without a prefix.
  auto has_prefix = after_prefix(said->name).has_value();
  cloudevents::arena memory;
  auto add = [&](std::string_view name, std::string_view value) {
    attribute_view made{name, value, attribute_type::string, {}};
    auto is_text = kind_ == engine_kind::jetstream
                     ? cloudevents::decode_header(value, *version, memory, made)
                     : actors::is_utf8(value);
    return is_text && draft_.add(made, name).has_value();
  };
  draft_.begin(*version);
  for (const auto& [header, value] : x.headers) {
    auto rest = has_prefix ? after_prefix(header) : header;
    if (!rest)
      continue;
    auto name = cloudevents::from_header_name(
      *version, cloudevents::lowered(*rest, memory));
    if (name != "specversion" && name != "datacontenttype" && !add(name, value)
        && has_prefix)
      return false;
  }
  if (!content_type.empty() && !add("datacontenttype", content_type))
    return false;
  if (!x.body.empty())
    draft_.set_data(data_kind::binary, x.body);
  return draft_.write(records_).has_value();
}

bool page_builder::add_structured(const message_view& x,
                                  std::string_view content_type) {
  // Knative writes to JetStream without a content type.
  if (content_type.empty() && x.body.find("\"specversion\"") != x.body.npos)
    content_type = structured_type;
  field type{"content-type", content_type};
  auto found
    = cloudevents::parse_reply({&type, 1}, x.body, {1, limits::json_depth_max});
  if (!found || found->size() != 1)
    return false;
  auto event = (*found)[0];
  auto attributes = event.attributes();
  attributes.insert(attributes.end(), headers_.begin(), headers_.end());
  event_writer out{records_, event.version(), event.kind(), attributes.size()};
  for (const auto& each : attributes)
    out.attribute(each);
  out.data(event.data());
  return true;
}

void page_builder::add_foreign(const message_view& x,
                               std::string_view content_type) {
  cloudevents::extra_attributes all;
  all.emplace_back("id", as_text(x.id));
  // These count only if the draft refuses the attribute before them.
  all.emplace_back("id", "partition:" + std::to_string(x.partition)
                           + "/offset:" + std::to_string(x.offset));
  all.emplace_back("source", as_text(x.source));
  all.emplace_back("source", "/");
  all.emplace_back("type", foreign_type(kind_));
  if (x.time_ms > 0)
    all.emplace_back("time", to_rfc3339(x.time_ms));
  if (actors::is_utf8(content_type)
      && !cloudevents::starts_with_lowered(content_type,
                                           "application/cloudevents"))
    all.emplace_back("datacontenttype", content_type);
  if (kind_ == engine_kind::kafka)
    std::ranges::move(kafka_attributes(x), std::back_inserter(all));
  std::string memory;
  actors::add_digest(is_channel_ ? digest_in_channel(x) : x.digest, headers_,
                     memory);
  draft_.set_headers(headers_);
  draft_.begin(spec_version::v1_0);
  for (const auto& [name, value] : all)
    if (!value.empty())
      (void)draft_.add({name, value, attribute_type::string, {}}, name);
  if (!x.body.empty())
    draft_.set_data(data_kind::binary, x.body);
  draft_.write(records_).value();
}

event_batch page_builder::take_events() {
  runs_.clear();
  // The next page is likely to be as large.
  auto bytes = std::make_shared<const std::string>(records_);
  if (records_.size() < records_.capacity() / 4)
    records_ = std::string{};
  records_.clear();
  return event_batch::reopen(std::move(bytes), 0, std::exchange(count_, 0))
    .value();
}

actors::engine_page page_builder::take_page(log_offset next) {
  auto runs = std::exchange(runs_, {});
  auto all = take_events();
  actors::engine_page made{{}, next};
  made.batches.reserve(runs.size());
  for (size_t i = 0; i < runs.size(); ++i) {
    auto& x = made.batches.emplace_back(all.slice(
      runs[i].index, i + 1 < runs.size() ? runs[i + 1].index : all.size()));
    x.first_offset = log_offset{runs[i].offset};
    x.stored_at
      = log_time{static_cast<uint64_t>(std::max<int64_t>(runs[i].time_ms, 0))};
  }
  return made;
}

} // namespace eventd::runtime::engine
