// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/watch_plan.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "actors/source/apiserver/watch_reader.hpp"
#include "actors/source/secret_value.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view token_secret = "kubernetes.io/service-account-token";

using watch_orders = std::vector<std::shared_ptr<const watch_order>>;

source_readers begin_watches(const watch_orders& orders,
                             const source_marks& marks, int64_t now_ms) {
  auto has_owner = [&](std::string_view mark) {
    return std::ranges::any_of(orders, [&](const auto& x) {
      return watch_position::owns(x->reader, mark);
    });
  };
  source_readers readers;
  for (const auto& order : orders) {
    auto reader = std::make_unique<watch_reader>(order, marks, now_ms);
    // Removes the marks of resources that the spec no longer names.
    if (readers.empty())
      for (const auto& [name, value] : marks)
        if (!has_owner(name))
          reader->drop_mark(name);
    readers.push_back(std::move(reader));
  }
  return readers;
}

/// Returns the name of the Secret with the account's token, if it has one.
std::optional<std::string> token_of(const source_context& in,
                                    const std::string& namespace_name,
                                    const std::string& account) {
  auto found = in.find({"v1", "ServiceAccount", namespace_name, account});
  if (!found)
    return {};
  for (const auto* ref : objects_at(*found, "secrets")) {
    std::string name{string_at(*ref, "name")};
    auto secret = in.find({"v1", "Secret", namespace_name, name});
    if (secret && string_at(*secret, "type") == token_secret)
      return name;
  }
  return {};
}

/// Returns the `source` of the events. Each node has a different address for
/// eventd's own API, but an event must be the same wherever the source runs.
std::string source_of(const source_context& in) {
  if (!in.cluster.url.empty())
    return in.cluster.url;
  return in.public_url.empty() ? "/apis" : in.public_url;
}

} // namespace

bool is_api_version(std::string_view text) {
  auto slash = text.find('/');
  return slash == text.npos ? is_label(text)
                            : is_subdomain(text.substr(0, slash))
                                && is_label(text.substr(slash + 1));
}

result<api_access> access_of(const source_context& in,
                             const std::string& namespace_name,
                             const std::string& account) {
  const auto name = account.empty() ? std::string{default_account} : account;
  api_access access{in.cluster, "the ServiceAccount " + name};
  if (access.api.url.empty()) {
    access.api.url = in.own_url;
    if (in.tokens)
      access.api.token = in.tokens->of_account(namespace_name, name);
    return access;
  }
  auto secret = token_of(in, namespace_name, name);
  // With authentication on, users must not borrow eventd's own credentials.
  if (!secret && (!account.empty() || in.tokens))
    return failure{ec::invalid_resource,
                   access.account
                     + " has no token here: put its token and ca.crt into a "
                       "Secret of the type "
                     + std::string{token_secret}
                     + ", and list that Secret in the secrets of the account",
                   because{"TokenNotFound"}};
  if (!secret) {
    access.account = "the account that eventd is configured with";
    return access;
  }
  auto token = secret_value(in, namespace_name, {*secret, "token"});
  if (!token)
    return failure{ec::invalid_resource,
                   "the Secret " + *secret + " of " + access.account
                     + " has no token",
                   because{"SecretNotComplete"}};
  auto renew = [cluster = in.cluster, token = std::move(*token),
                ca = secret_value(in, namespace_name, {*secret, "ca.crt"})] {
    auto api = cluster.now();
    api.token = token;
    api.token_file.clear();
    if (ca)
      api.trust.ca = *ca;
    // The server would prefer a client certificate to the token.
    api.trust.certificate.clear();
    api.trust.key.clear();
    return api;
  };
  access.api = renew();
  access.api.renew = renew;
  return access;
}

result<std::shared_ptr<const source_plan>>
make_watch_plan(std::vector<watch_order> orders, const json::object& document,
                const source_context& in, json::object status) {
  std::string account{string_at(document, "spec.serviceAccountName")};
  auto access = EVENTD_TRY(access_of(
    in, std::string{string_at(document, "metadata.namespace")}, account));
  auto source = source_of(in);
  std::map<std::string, int> readers;
  watch_orders all;
  for (auto& order : orders) {
    order.access = access;
    order.is_own_api = in.cluster.url.empty();
    order.pattern.source = source;
    order.pattern.is_selective = !order.labels.empty();
    order.reader
      = order.pattern.api_version + '/' + order.pattern.kind + ' '
        + (order.namespace_name.empty() ? "*" : order.namespace_name);
    if (auto n = ++readers[order.reader]; n > 1)
      order.reader += '#' + std::to_string(n);
    all.push_back(std::make_shared<const watch_order>(std::move(order)));
  }
  auto plan = std::make_shared<source_plan>();
  plan->begin = std::bind_front(begin_watches, all);
  plan->status = std::move(status);
  // The source of a Kubernetes Event is the object that it is about.
  if (auto form = all.front()->pattern.form;
      form != event_form::kubernetes_event)
    for (auto change :
         {change_type::add, change_type::update, change_type::remove})
      plan->attributes.emplace_back(type_of(form, change), source);
  return plan;
}

} // namespace eventd::actors
