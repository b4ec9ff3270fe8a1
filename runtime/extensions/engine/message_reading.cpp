// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <utility>

#include "actors/base/text/utf8.hpp"
#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/message_repair.hpp"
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

std::string id_by_position(const message_view& x) {
  return "partition:" + std::to_string(x.partition)
         + "/offset:" + std::to_string(x.offset);
}

/// Whether a body is worth parsing to see if it is an event in JSON.
bool mentions_version(std::string_view body) {
  using namespace std::string_view_literals;
  if (body.substr(0, 4).find('\0') != body.npos) // It may be UTF-16.
    return body.find("e\0r\0s\0i\0o\0n\0\""sv) != body.npos;
  return body.find("pecversion\"") != body.npos
         || body.find("pecVersion\"") != body.npos;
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

/// Gives the draft the id and the source that the event lacks.
void add_identity(const message_view& x, claimed_event& event,
                  cloudevents::draft& out) {
  auto add = [&](std::string_view name, std::string value) {
    return out
      .add({name, event.keep(std::move(value)), attribute_type::string, {}},
           name)
      .has_value();
  };
  if (event.value_of("id").empty())
    add("id", x.id.empty() ? id_by_position(x) : as_text(x.id));
  if (event.value_of("source").empty() && !add("source", as_text(x.source)))
    add("source", "/");
}

} // namespace

page_builder::page_builder(engine_kind kind, bool is_channel)
  : kind_(kind), is_channel_(is_channel),
    draft_(is_channel ? cloudevents::origin::publisher
                      : cloudevents::origin::reply) {}

void page_builder::add(const message_view& x) {
  if (!add_alike(x)) {
    flaw_.clear();
    keep_headers(x);
    auto content_type = content_type_of(x);
    auto is_event
      = cloudevents::names_mode(content_type)
          ? add_structured(x, content_type) || add_binary(x, {})
          : add_binary(x, content_type) || add_structured(x, content_type);
    if (!is_event)
      add_foreign(x, content_type);
    if (!flaw_.empty()) {
      flawed_.push_back(log_offset{x.offset});
      warning_ = "the message "
                 + (x.id.empty() ? id_by_position(x) : as_text(x.id))
                 + " is flawed: " + flaw_;
    }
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
      || !x.content_type.empty() || !x.content_encoding.empty()
      || !x.carried.empty())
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
  keep_message(x);
  draft_.set_headers(headers_);
}

void page_builder::keep_message(const message_view& x) {
  carried_ = is_channel_ ? message_in_headers(x) : std::string{x.carried};
  if (carried_.empty())
    return;
  auto message = actors::carried_message::parse(carried_);
  if (!message) {
    flaw_ = message.error().detail + ", so its AMQP properties were dropped";
    return;
  }
  message->demote_user_id();
  carried_ = message->encode();
  headers_.push_back(
    {actors::carried_header, carried_, attribute_type::header, {}});
}

bool page_builder::add_binary(const message_view& x,
                              std::string_view content_type) {
  claimed_event event;
  event.flaw = flaw_;
  auto begin = records_.size();
  if (!event.read_headers(x, kind_, content_type) || !add_claimed(x, event))
    return false;
  if (flaw_.empty())
    learn(x, begin);
  return true;
}

bool page_builder::add_structured(const message_view& x,
                                  std::string_view content_type) {
  // Knative writes to JetStream without a content type.
  auto is_declared = cloudevents::names_mode(content_type);
  if (!is_declared && !mentions_version(x.body))
    return false;
  field type{"content-type", structured_type};
  auto found
    = cloudevents::parse_reply({&type, 1}, x.body, {1, limits::json_depth_max});
  claimed_event event;
  if (found) {
    auto valid = (*found)[0];
    event.version = valid.version();
    event.kind = valid.kind();
    event.data = valid.data();
    for (const auto& each : valid.attributes())
      event.attributes.push_back(each);
  } else if (auto has_version = event.read_json(x.body); !has_version) {
    if (is_declared)
      flaw_ = encoding_of(x).empty()
                ? has_version.error().detail
                : "its JSON is encoded as " + as_text(encoding_of(x));
    return false;
  } else if (!*has_version && !is_declared) {
    return false;
  } else if (!*has_version && has_prefixed(x, "type")) {
    flaw_
      = "it has the content type of an event, but its body is only the data";
    return false;
  } else if (event.flaw.empty()) {
    event.flaw = found.error().detail;
  }
  if (is_declared || !cloudevents::parse_media_type(content_type))
    return add_unwrapped(x, event);
  flaw_ = "it looks like a CloudEvent, but its content type is not "
          + std::string{structured_type};
  return false;
}

/// A source passes on the event of a structured message, and not its body,
/// which would lack the attributes that are added later.
bool page_builder::add_unwrapped(const message_view& x, claimed_event& event) {
  if (is_channel_ || carried_.empty())
    return add_claimed(x, event);
  if (auto message = actors::carried_message::parse(carried_)) {
    std::string type{event.value_of("datacontenttype")};
    auto is_json = type.empty() && event.kind == data_kind::json;
    message->use_event_data(is_json ? "application/json" : type);
    headers_.back().value = carried_ = message->encode();
    draft_.set_headers(headers_);
  }
  if (add_claimed(x, event))
    return true;
  keep_headers(x);
  return false;
}

bool page_builder::add_claimed(const message_view& x, claimed_event& event) {
  auto add_all = [&] {
    draft_.begin(event.version);
    draft_.set_data(event.kind, event.data);
    return std::all_of(
      event.attributes.begin(), event.attributes.end(),
      [this](const attribute_view& y) {
        // A channel returns a valid type as it was published.
        return (is_channel_ || y.name != "type"
                || y.value == without_blanks(y.value))
               && actors::is_utf8(y.value)
               && (!cloudevents::is_server_only(y.name)
                   || (is_channel_ && cloudevents::is_dead_letter_mark(y.name)))
               && draft_.add(y, y.name);
      });
  };
  if (event.is_renamed || !add_all() || !draft_.write(records_)) {
    event.repair();
    if (event.value_of("type").empty()) {
      flaw_ = "attribute 'type' is missing or empty";
      return false;
    }
    for (const auto* name : {"id", "source"})
      if (event.value_of(name).empty()) {
        event.note(name, "is missing, so eventd has chosen one");
        event.is_renamed = true;
      }
    add_all();
    add_identity(x, event, draft_);
    if (event.is_renamed)
      set_digest(x);
    if (auto written = draft_.write(records_); !written) {
      flaw_ = written.error().detail;
      return false;
    }
  }
  flaw_ = std::move(event.flaw);
  return true;
}

void page_builder::set_digest(const message_view& x) {
  actors::add_digest(is_channel_ ? digest_in_channel(x) : x.digest, headers_,
                     lineage_);
  draft_.set_headers(headers_);
}

void page_builder::add_foreign(const message_view& x,
                               std::string_view content_type) {
  if (!flaw_.empty())
    flaw_.append("; so its event has the type ").append(foreign_type(kind_));
  cloudevents::extra_attributes all;
  all.emplace_back("type", foreign_type(kind_));
  if (x.time_ms > 0)
    all.emplace_back("time", to_rfc3339(x.time_ms));
  if (!cloudevents::names_mode(content_type))
    all.emplace_back("datacontenttype",
                     actors::readable(std::string{content_type}));
  all.emplace_back(encoding_extension, as_text(encoding_of(x)));
  if (kind_ == engine_kind::kafka)
    std::ranges::move(kafka_attributes(x), std::back_inserter(all));
  if (kind_ == engine_kind::rabbitmq) // As Knative does.
    all.emplace_back("subject", as_text(x.id));
  claimed_event event;
  draft_.begin(spec_version::v1_0);
  add_identity(x, event, draft_);
  set_digest(x);
  for (const auto& [name, value] : all) {
    const auto* old = draft_.find(name);
    if (value.empty() || (old && old->value == value))
      continue;
    auto added = draft_.add({name, value, attribute_type::string, {}}, name);
    if (!added && flaw_.empty())
      flaw_ = added.error().detail + ", so it was dropped";
  }
  if (!x.body.empty())
    draft_.set_data(data_kind::binary, x.body);
  draft_.write(records_).value();
}

void page_builder::move_to(actors::inbox_page& page) {
  page.warn(warning_, flawed_.size());
  page.events = take_events();
}

event_batch page_builder::take_events() {
  runs_.clear();
  flawed_.clear();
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
  actors::engine_page made{{}, next, flawed_, std::exchange(warning_, {})};
  auto all = take_events();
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
