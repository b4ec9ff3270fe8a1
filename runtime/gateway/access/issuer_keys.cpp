// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/issuer_keys.hpp"

#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "runtime/base/net/request_head.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::access {

namespace {

constexpr int64_t keys_age_us_max = 300'000'000;
/// The pause after a failure, and between the lookups that tokens cause.
constexpr int64_t issuer_backoff_us = 30'000'000;
constexpr int64_t issuer_timeout_ms = 5'000;
constexpr size_t issuer_keys_max = 100; ///< Further ones are ignored.

/// Allows plain HTTP only on loopback, because others could replace the keys on
/// their way.
result<http_url> parse_safe_url(const std::string& text) {
  auto url = parse_http_url(text);
  if (!url || url->is_tls || url->host == "localhost")
    return url;
  boost::system::error_code is_name;
  if (net::ip::make_address(url->host, is_name).is_loopback())
    return url;
  return failure{ec::invalid_config, "the URL must begin with https://"};
}

} // namespace

result<void> check_issuers(const oidc_config& x) {
  for (const auto& text : x.issuers)
    if (auto url = parse_safe_url(text); !url)
      return failure{ec::invalid_config,
                     "--oidc-issuer: " + url.error().detail};
  return {};
}

issuer_keys::issuer_keys(net::io_context& context, authority& node,
                         byte_budget& answers, proxy_config proxy)
  : context_(context), node_(node),
    client_(context, answers, 0, {}, std::move(proxy), node.targets()) {
  for (const auto& url : node.options.config.oidc.issuers)
    issuers_.push_back({url});
}

void issuer_keys::pass_second() {
  client_.sweep();
  for (auto& x : issuers_)
    if (node_.options.mono_us() >= x.due_us)
      ask(x);
}

void issuer_keys::ask(issuer& x) {
  if (std::exchange(x.is_asked, true))
    return;
  ++n_asked_;
  spawn(context_, refresh(x));
}

task<bool> issuer_keys::await_update() {
  auto before = node_.now().trusted;
  auto now_us = node_.options.mono_us();
  auto until_us = urged_until_us_.load();
  if (n_asked_ < std::ssize(issuers_) && now_us >= until_us
      && urged_until_us_.compare_exchange_strong(until_us,
                                                 now_us + issuer_backoff_us)) {
    ++n_asked_;
    net::post(context_, [this] {
      for (auto& x : issuers_)
        ask(x);
      --n_asked_;
    });
  }
  while (n_asked_ > 0 && node_.now().trusted == before
         && node_.options.mono_us() < now_us + issuer_timeout_ms * 1'000)
    co_await sleep_ms(20);
  co_return node_.now().trusted != before;
}

task<> issuer_keys::refresh(issuer& x) {
  auto address = x.url.substr(0, x.url.find_last_not_of('/') + 1)
                 + "/.well-known/openid-configuration";
  auto found = co_await fetch(x, address);
  if (found && actors::string_at(*found, "issuer") != x.url)
    found = failure{
      ec::invalid_config,
      "its discovery document names the issuer "
        + std::string{actors::string_at(*found, "issuer").substr(0, 200)}};
  if (found) {
    address = actors::string_at(*found, "jwks_uri");
    found = co_await fetch(x, address);
  }
  auto ok = found ? take(x, *found) : found.error();
  if (!ok)
    spdlog::warn("no keys from the issuer {}: {}", x.url, ok.error().detail);
  x.due_us
    = node_.options.mono_us() + (ok ? keys_age_us_max : issuer_backoff_us);
  x.is_asked = false;
  --n_asked_;
}

task<result<json::object>> issuer_keys::fetch(const issuer& x,
                                              std::string address) {
  EVENTD_CO_ASSIGN(auto url, parse_safe_url(address));
  auto how = std::make_shared<actors::http_trust>();
  how->ca = node_.now().trusted->issuer_ca;
  how->also_system = true;
  how->is_configured = url.key() == parse_http_url(x.url)->key();
  std::string request;
  begin_request(request, "GET", url.target, url.authority);
  add_header(request, "User-Agent", "eventd");
  add_header(request, "Accept", "*/*");
  end_request(request);
  byte_budget own{limits::answer_bytes_max};
  EVENTD_CO_ASSIGN(auto answer, co_await client_.exchange(
                                  url, request, issuer_timeout_ms, own, how));
  if (answer->status != 200)
    co_return failure{ec::unreachable,
                      address + " answers " + std::to_string(answer->status)};
  co_return actors::parse_document(answer->content.body());
}

result<void> issuer_keys::take(issuer& x, const json::object& key_set) {
  if (!key_set.contains("keys"))
    return failure{ec::unreachable, "its jwks_uri has no list of keys"};
  auto text = json::serialize(key_set);
  if (std::exchange(x.keys, text) == text)
    return {};
  std::vector<token_key> keys;
  for (const auto* jwk : actors::objects_at(key_set, "keys"))
    if (keys.size() < issuer_keys_max)
      if (auto key = token_key::read(json::serialize(*jwk)))
        keys.push_back(std::move(*key));
  spdlog::info("the issuer {} has {} usable keys", x.url, keys.size());
  node_.change_trust([&](trust& to) { to.issuer_keys[x.url] = keys; });
  return {};
}

} // namespace eventd::runtime::access
