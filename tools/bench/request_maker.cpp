// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/request_maker.hpp"

#include <cstdio>

#include "runtime/net/request_head.hpp"
#include "storage/model/assert.hpp"
#include "tools/client/credentials.hpp"

namespace eventd::bench {

namespace {

constexpr std::string_view source = "/eventd-bench";
constexpr std::string_view type = "dev.eventd.bench";
constexpr std::string_view data_type = "application/json";

std::string_view content_type(content_mode x) {
  switch (x) {
  case content_mode::binary:
    return data_type;
  case content_mode::structured:
    return "application/cloudevents+json";
  case content_mode::batch:
    break;
  }
  return "application/cloudevents-batch+json";
}

} // namespace

result<content_mode> parse_mode(std::string_view text) {
  if (text == "binary")
    return content_mode::binary;
  if (text == "structured")
    return content_mode::structured;
  if (text == "batch")
    return content_mode::batch;
  return failure{ec::invalid_config, "'" + std::string{text}
                                       + "' is not a mode: binary, structured "
                                       + "or batch"};
}

request_maker::request_maker(maker_options options)
  : options_(std::move(options)), data_(R"({"fill":""})") {
  std::string smallest;
  append_event(smallest, 0, std::nullopt);
  if (options_.event_bytes > smallest.size())
    data_.insert(data_.size() - 2,
                 std::string(options_.event_bytes - smallest.size(), 'x'));
}

std::string request_maker::id_of(uint64_t n) const {
  char digits[24];
  auto size = std::snprintf(digits, sizeof digits, "%012llu",
                            static_cast<unsigned long long>(n));
  return options_.id_prefix + std::string(digits, static_cast<size_t>(size));
}

std::string request_maker::type_suffix(uint64_t n) const {
  return options_.types > 1 ? '.' + std::to_string(n % options_.types) : "";
}

void request_maker::append_event(std::string& out, uint64_t n,
                                 std::optional<int64_t> sent_ns) const {
  out.append(R"({"specversion":"1.0","id":")").append(id_of(n));
  out.append(R"(","source":")").append(source);
  out.append(R"(","type":")").append(type).append(type_suffix(n));
  if (sent_ns)
    out.append(R"(","benchsent":")").append(std::to_string(*sent_ns));
  out.append(R"(","datacontenttype":")").append(data_type);
  out.append(R"(","data":)").append(data_).append("}");
}

void request_maker::make(std::string& out, uint64_t first, size_t count,
                         std::optional<int64_t> sent_ns) {
  auto binary = options_.mode == content_mode::binary;
  auto batch = options_.mode == content_mode::batch;
  EVENTD_ASSERT(count == 1 || batch);
  body_.clear();
  if (binary)
    body_ = data_;
  else {
    body_.append(batch ? "[" : "");
    for (size_t i = 0; i < count; ++i) {
      body_.append(i == 0 ? "" : ",");
      append_event(body_, first + i, sent_ns);
    }
    body_.append(batch ? "]" : "");
  }
  target_.assign(options_.server.prefix).append(options_.path);
  if (options_.channels > 1)
    target_.append("-").append(
      std::to_string(first / count % options_.channels));
  out.clear();
  runtime::begin_request(out, "POST", target_, options_.server.authority);
  if (options_.server.identity)
    options_.server.identity->append_header(out);
  using runtime::add_header;
  if (binary) {
    add_header(out, "ce-specversion", "1.0");
    add_header(out, "ce-id", id_of(first));
    add_header(out, "ce-source", source);
    add_header(out, "ce-type", std::string{type} + type_suffix(first));
    if (sent_ns)
      add_header(out, "ce-benchsent", static_cast<uint64_t>(*sent_ns));
  }
  add_header(out, "Content-Type", content_type(options_.mode));
  runtime::end_request(out, body_);
}

} // namespace eventd::bench
