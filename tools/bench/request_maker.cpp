// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/request_maker.hpp"

#include <cstdio>
#include <random>

#include "runtime/base/net/request_head.hpp"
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

/// Returns more text than a compressor looks back on, so that it finds no
/// repeats.
std::string_view random_filler() {
  static const auto text = [] {
    constexpr auto letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                             "abcdefghijklmnopqrstuvwxyz0123456789-_";
    std::mt19937_64 random{std::random_device{}()};
    std::string out(size_t{4} << 20, ' ');
    for (auto *at = out.data(), *end = at + out.size(); at != end;)
      for (uint64_t bits = random(), i = 0; i < 8; ++i, bits >>= 8)
        *at++ = letters[bits % 64];
    return out;
  }();
  return text;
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
  : options_(std::move(options)), filler_(random_filler()) {
  std::string smallest;
  append_event(smallest, 0, std::nullopt);
  if (options_.event_bytes > smallest.size())
    fill_bytes_ = options_.event_bytes - smallest.size();
}

size_t request_maker::event_bytes() const {
  std::string first;
  append_event(first, 0, std::nullopt);
  const auto& payloads = options_.payloads;
  if (!payloads)
    return first.size();
  size_t total = 0;
  for (const auto& payload : *payloads)
    total += payload.size();
  return first.size() - payloads->front().size() + total / payloads->size();
}

void request_maker::append_data(std::string& out, uint64_t n) const {
  if (const auto& payloads = options_.payloads) {
    out.append((*payloads)[n % payloads->size()]);
    return;
  }
  out.append(R"({"fill":")");
  auto end = out.size() + fill_bytes_;
  for (auto at = n * fill_bytes_ % filler_.size(); out.size() < end; at = 0)
    out.append(filler_.substr(at, end - out.size()));
  out.append(R"("})");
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
  out.append(R"(","data":)");
  append_data(out, n);
  out.append("}");
}

void request_maker::make(std::string& out, uint64_t first, size_t count,
                         std::optional<int64_t> sent_ns) {
  auto binary = options_.mode == content_mode::binary;
  auto batch = options_.mode == content_mode::batch;
  EVENTD_ASSERT(count == 1 || batch);
  body_.clear();
  if (binary)
    append_data(body_, first);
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
  if (const auto& signatures = options_.signatures) {
    add_header(out, "X-Shopify-Webhook-Id", id_of(first));
    add_header(out, "X-Shopify-Topic", std::string{type} + type_suffix(first));
    add_header(out, "X-Shopify-Shop-Domain", "bench.myshopify.com");
    add_header(out, "X-Shopify-Hmac-Sha256",
               (*signatures)[first % signatures->size()]);
  } else if (binary) {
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
