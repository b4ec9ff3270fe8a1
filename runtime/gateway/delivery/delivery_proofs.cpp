// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/delivery_proofs.hpp"

#include "actors/kind/core/core.hpp"
#include "actors/source/origin_reply.hpp"
#include "runtime/gateway/delivery/secret_headers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

template <class T>
task<result<T>>
delivery_proofs::read(const std::string& space, const std::string& name,
                      result<T> (*take)(const boost::json::object&)) {
  actors::object_query what{&actors::secret_kind, space, name, false};
  EVENTD_CO_ASSIGN(auto found, co_await find_object_(what));
  result<T> made = failure{ec::not_found, "does not exist"};
  if (!found.objects.empty())
    made = take(actors::parse_document(found.objects[0]->document()).value());
  if (!made)
    co_return failure{ec::invalid_resource,
                      "the Secret '" + name + "' " + made.error().detail};
  co_return made;
}

task<result<delivery_proof>>
delivery_proofs::find(const actors::delivery_request& request) {
  const auto& space = request.namespace_name;
  const auto& names = request.secrets;
  auto key
    = space + '/' + names.token + '/' + names.signing + '/' + names.headers;
  if (auto found = known_.find(key); found != known_.end())
    co_return found->second;
  delivery_proof made;
  made.now_s = wall_ms_() / 1'000;
  if (!names.headers.empty()) {
    EVENTD_CO_ASSIGN(auto headers,
                     co_await read(space, names.headers, read_secret_headers));
    made.headers = std::move(headers);
  }
  if (!names.token.empty()) {
    if (!actors::header_in(made.headers, "Authorization").empty())
      co_return failure{ec::invalid_resource,
                        "the Secret '" + names.headers
                          + "' sets Authorization, and so does "
                            "eventd.dev/token-secret; remove one of them"};
    EVENTD_CO_ASSIGN(auto token,
                     co_await read(space, names.token, access::delivery_token));
    made.token = token;
  }
  if (!names.signing.empty()) {
    EVENTD_CO_ASSIGN(auto keys, co_await read(space, names.signing,
                                              access::webhook_keys::read));
    made.keys = keys;
  }
  known_[key] = made;
  co_return made;
}

} // namespace eventd::runtime
