// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/error_status.hpp"

#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/status.hpp"

namespace eventd::runtime {

namespace {

/// Whether `text` contains `word`, ignoring case.
/// @pre `word` has no upper-case letter
bool has_word(std::string_view text, std::string_view word) {
  for (; text.size() >= word.size(); text.remove_prefix(1))
    if (cloudevents::starts_with_lowered(text, word))
      return true;
  return false;
}

/// "channels.messaging.knative.dev"
std::string resource_name(const api_request& request) {
  std::string name{request.resource};
  if (!request.group.empty())
    name.append(".").append(request.group);
  return name;
}

/// Uses Kubernetes' wording where there is one, because scripts look for it.
std::string message_of(const failure& why, const api_request& request) {
  if (!request.name.empty() && request.kind != nullptr) {
    auto object = resource_name(request) + " \"" + std::string{request.name};
    if (why == ec::not_found)
      return object + "\" not found";
    if (why == ec::already_exists)
      return object + "\" already exists";
  }
  return why.detail.empty() ? std::string{name_of(why.code)} : why.detail;
}

/// kubectl writes the field before the message.
std::string_view without_field(std::string_view message,
                               std::string_view field) {
  if (!field.empty() && message.starts_with(field)
      && message.substr(field.size()).starts_with(": "))
    message.remove_prefix(field.size() + 2);
  return message;
}

void append_details(std::string& out, const failure& why, unsigned status,
                    const api_request& request) {
  cloudevents::json_object_writer details{out};
  details.string_if_set("name", request.name);
  details.string_if_set("group", request.group);
  if (request.kind != nullptr)
    // Like Kubernetes, name the kind of an invalid object, and otherwise the
    // resource.
    details.string("kind",
                   status == 422 ? request.kind->name : request.resource);
  if (const auto& field = why.reason_or_field(); !field.empty()) {
    details.name("causes");
    out += '[';
    cloudevents::json_object_writer cause{out};
    if (status == 422)
      cause.string("reason", "FieldValueInvalid");
    cause.string("message", without_field(why.detail, field));
    cause.string("field", field);
    cause.close();
    out += ']';
  }
  details.close();
}

} // namespace

bool is_kubernetes_client(std::string_view user_agent, std::string_view accept,
                          std::string_view path, std::string_view query) {
  if (has_word(accept, "application/problem+json"))
    return false;
  auto root = path.substr(0, path.find('/', 1));
  auto is_of_kubernetes = root == "/api" || root == "/apis"
                          || root == "/version" || root == "/openapi";
  return has_word(user_agent, "kubernetes")
         || (user_agent.starts_with("OpenAPI-Generator/") && is_of_kubernetes)
         || has_word(accept, "g=meta.k8s.io")
         || has_word(accept, "g=apidiscovery.k8s.io")
         || has_word(accept, "application/vnd.kubernetes.protobuf")
         || accept == "application/json, */*;q=0.8" || asks_to_watch(query);
}

std::string status_json(const failure& why, unsigned status,
                        const api_request& request) {
  std::string out;
  cloudevents::json_object_writer text{out};
  text.string("kind", "Status");
  text.string("apiVersion", "v1");
  text.raw("metadata", "{}");
  text.string("status", "Failure");
  text.string("message", message_of(why, request));
  text.string("reason", status_reason(why.code, status));
  text.name("details");
  append_details(out, why, status, request);
  text.raw("code", std::to_string(status));
  text.close();
  return out;
}

} // namespace eventd::runtime
