// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/event.hpp"

#include <array>
#include <cstring>

#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"

namespace eventd {

using storage::byte_reader;

namespace {

/// Set in an attribute's first byte when a raw header value follows.
constexpr uint8_t has_raw_bit = 0x80;

constexpr size_t length_bytes = sizeof(uint32_t);

/// Inlined, so that a caller reads only the fields that it needs.
[[gnu::always_inline, gnu::flatten]] inline attribute_view
read_attribute(byte_reader& in) {
  // Most have no raw value, and both of their lengths fit into one byte.
  auto rest = in.rest();
  auto byte = [rest](size_t at) -> size_t {
    return at < rest.size() ? static_cast<uint8_t>(rest[at]) : 0x80;
  };
  auto name_bytes = byte(1);
  auto value_bytes = byte(2 + name_bytes);
  if (auto bytes = 3 + name_bytes + value_bytes;
      (byte(0) | name_bytes | value_bytes) < 0x80 && bytes <= rest.size())
    [[likely]] {
    in.take(bytes);
    return {{&rest[2], name_bytes},
            {rest.data() + 3 + name_bytes, value_bytes},
            static_cast<attribute_type>(rest[0]),
            {}};
  }
  attribute_view x;
  auto tag = in.fixed<uint8_t>();
  x.type = static_cast<attribute_type>(tag & ~has_raw_bit);
  x.name = in.string();
  x.value = in.string();
  if (tag & has_raw_bit)
    x.raw_header = in.string();
  return x;
}

bool is_header(const attribute_view& x) {
  return x.type == attribute_type::header;
}

template <class Wanted>
std::vector<attribute_view> collect_attributes(std::string_view encoded,
                                               Wanted wanted) {
  constexpr size_t usual_count = 12;
  std::vector<attribute_view> xs;
  for (byte_reader in{encoded}; !in.at_end();) {
    if (auto x = read_attribute(in); wanted(x)) {
      xs.reserve(usual_count);
      xs.push_back(x);
    }
  }
  return xs;
}

template <class Wanted>
std::optional<attribute_view> find_attribute(std::string_view encoded,
                                             Wanted wanted) {
  for (byte_reader in{encoded}; !in.at_end();)
    if (auto x = read_attribute(in); wanted(x))
      return x;
  return {};
}

uint32_t length_at(std::string_view bytes, size_t position) {
  uint32_t x = 0;
  std::memcpy(&x, bytes.data() + position, length_bytes);
  return x;
}

} // namespace

std::string_view to_string(spec_version x) {
  static constexpr std::array<std::string_view, 4> names{"0.1", "0.2", "0.3",
                                                         "1.0"};
  return names[static_cast<size_t>(x)];
}

/// Finds the parts that every record has.
/// @returns what is damaged, or null
[[gnu::flatten]] const char* event_view::read(std::string_view record) {
  record_ = record;
  byte_reader in{record};
  auto version = in.fixed<uint8_t>();
  auto kind = in.fixed<uint8_t>();
  auto n_attributes = in.varint();
  if (!in.ok() || version > static_cast<uint8_t>(spec_version::v1_0)
      || kind > static_cast<uint8_t>(data_kind::binary))
    return "bad head";
  if (n_attributes < 3 || n_attributes > record.size())
    return record.find_first_not_of('\0') == record.npos
             ? nullptr
             : "bad number of attributes";
  auto is_valid = [&in](const attribute_view& x) {
    return in.ok() && x.type <= attribute_type::header;
  };
  attributes_ = in.rest();
  auto id = read_attribute(in);
  auto source = read_attribute(in);
  auto type = read_attribute(in);
  if (!is_valid(id) || !is_valid(source) || !is_valid(type))
    return "bad attribute";
  if (id.name != "id" || source.name != "source" || type.name != "type")
    return "required attributes are not in order";
  id_ = id.value;
  source_ = source.value;
  type_ = type.value;
  others_ = in.rest();
  for (uint64_t i = 3; i < n_attributes; ++i) {
    auto other = read_attribute(in);
    if (!is_valid(other))
      return "bad attribute";
    has_headers_ = has_headers_ || is_header(other);
  }
  attributes_.remove_suffix(in.rest().size());
  others_.remove_suffix(in.rest().size());
  data_ = in.string();
  return in.at_end() ? nullptr : "bad length of data";
}

result<event_view> event_view::parse(std::string_view record) {
  event_view x;
  if (const auto* problem = x.read(record))
    return failure{ec::corrupt_record, std::string{"event record: "} + problem};
  return x;
}

event_view event_view::trusted(std::string_view record) {
  event_view x;
  const auto* problem = x.read(record);
  EVENTD_ASSERT(problem == nullptr);
  return x;
}

spec_version event_view::version() const {
  return static_cast<spec_version>(record_[0]);
}

data_kind event_view::kind() const {
  return static_cast<data_kind>(record_[1]);
}

std::vector<attribute_view> event_view::attributes() const {
  return collect_attributes(attributes_,
                            [](const auto& x) { return !is_header(x); });
}

std::vector<attribute_view> event_view::headers() const {
  return collect_attributes(has_headers_ ? others_ : "", is_header);
}

std::optional<attribute_view> event_view::find(std::string_view name) const {
  auto is_required = name == "id" || name == "source" || name == "type";
  return find_attribute(
    is_required ? attributes_ : others_,
    [=](const auto& x) { return x.name == name && !is_header(x); });
}

std::optional<attribute_view>
event_view::find_header(std::string_view name) const {
  if (!has_headers_)
    return {};
  return find_attribute(
    others_, [=](const auto& x) { return x.name == name && is_header(x); });
}

event_writer::event_writer(std::string& out, spec_version version,
                           data_kind kind, size_t n_attributes)
  : out_(out), begin_(out.size()), attributes_left_(n_attributes) {
  storage::put_fixed(out_, uint32_t{0});
  out_.push_back(static_cast<char>(version));
  out_.push_back(static_cast<char>(kind));
  storage::put_varint(out_, n_attributes);
}

[[gnu::flatten]] void event_writer::attribute(const attribute_view& x) {
  EVENTD_ASSERT(attributes_left_ > 0);
  --attributes_left_;
  auto tag = static_cast<uint8_t>(x.type);
  if (!x.raw_header.empty())
    tag |= has_raw_bit;
  out_.push_back(static_cast<char>(tag));
  storage::put_string(out_, x.name);
  storage::put_string(out_, x.value);
  if (!x.raw_header.empty())
    storage::put_string(out_, x.raw_header);
}

void event_writer::data(std::string_view bytes) {
  EVENTD_ASSERT(attributes_left_ == 0);
  storage::put_string(out_, bytes);
  auto length = static_cast<uint32_t>(out_.size() - begin_ - length_bytes);
  std::memcpy(out_.data() + begin_, &length, length_bytes);
}

result<event_batch>
event_batch::reopen(std::shared_ptr<const std::string> bytes, size_t position,
                    uint32_t count) {
  event_batch x;
  std::string_view all{*bytes};
  // A record is at least 12 bytes: never reserve on a damaged count.
  if (position > all.size() || count > (all.size() - position) / 12)
    return failure{ec::corrupt_record, "batch: count does not fit its bytes"};
  x.begins_.reserve(count);
  for (uint32_t i = 0; i < count; ++i) {
    if (all.size() - position < length_bytes)
      return failure{ec::corrupt_record, "batch: ends inside a length"};
    auto length = length_at(all, position);
    if (all.size() - position - length_bytes < length)
      return failure{ec::corrupt_record, "batch: ends inside a record"};
    x.begins_.push_back(static_cast<char32_t>(position));
    position += length_bytes + length;
  }
  if (position != all.size())
    return failure{ec::corrupt_record, "batch: bytes after the last record"};
  x.bytes_ = std::move(bytes);
  return x;
}

result<event_batch> event_batch::open(std::shared_ptr<const std::string> bytes,
                                      size_t position, uint32_t count) {
  auto batch = reopen(std::move(bytes), position, count);
  if (auto checked = batch ? batch->check() : result<void>{}; !checked)
    return checked.error();
  return batch;
}

result<void> event_batch::check() const {
  for (size_t begin : begins_) {
    std::string_view all{*bytes_};
    auto record = all.substr(begin + length_bytes, length_at(all, begin));
    if (auto event = event_view::parse(record); !event)
      return event.error();
  }
  return {};
}

event_view event_batch::operator[](size_t i) const {
  std::string_view all{*bytes_};
  size_t begin = begins_[i];
  return event_view::trusted(
    all.substr(begin + length_bytes, length_at(all, begin)));
}

bool event_batch::has_blank() const {
  for (size_t i = 0; i < size(); ++i)
    if (is_blank(i))
      return true;
  return false;
}

std::string_view event_batch::records() const {
  if (begins_.empty())
    return {};
  std::string_view all{*bytes_};
  size_t last = begins_.back();
  auto end = last + length_bytes + length_at(all, last);
  return all.substr(begins_.front(), end - begins_.front());
}

event_batch event_batch::slice(size_t first, size_t end) const {
  EVENTD_ASSERT(first <= end && end <= begins_.size());
  event_batch x;
  x.bytes_ = bytes_;
  x.begins_ = begins_.substr(first, end - first);
  x.first_offset = first_offset + first;
  x.stored_at = stored_at;
  x.logged_at = logged_at;
  return x;
}

event_batch event_batch::copy() const {
  auto own = *this;
  own.bytes_ = std::make_shared<const std::string>(records());
  for (auto& begin : own.begins_)
    begin -= begins_.front();
  return own;
}

} // namespace eventd
