// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/destination.hpp"

#include <algorithm>

#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>
#include <boost/url/url_view.hpp>

#include "actors/kind/kind.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace urls = boost::urls;

/// The first line of a certificate in PEM form (RFC 7468 section 5.1).
constexpr std::string_view pem_begin = "-----BEGIN CERTIFICATE-----";

/// Returns why a request cannot be sent to this URI, or an empty text.
std::string problem_of_parts(const urls::url_view& uri) {
  if (uri.has_userinfo())
    return "cannot contain a user name or password; a Subscription or Trigger "
           "can take them from a Secret: see eventd.dev/headers-secret";
  if (uri.has_fragment())
    return "cannot have a fragment";
  if (uri.has_port() && !uri.port().empty() && uri.port_number() == 0)
    return "the port must be 1 to 65535";
  return {};
}

/// The same for a URI that is given together with a reference.
std::string problem_of_relative(const std::string& uri) {
  auto parsed = urls::parse_uri_reference(uri);
  if (!parsed)
    return "'" + uri + "' is not a URI reference";
  if (parsed->has_scheme() || parsed->has_authority())
    return "must be relative when ref is set";
  return problem_of_parts(*parsed);
}

/// The parser has bounded the depth of the document.
bool leaves(const json::value& x, std::string_view own_namespace) {
  if (const auto* list = x.if_array())
    return std::ranges::any_of(
      *list, [&](const json::value& y) { return leaves(y, own_namespace); });
  if (!x.is_object())
    return false;
  // The kinds of 2019 have the last two.
  for (const auto* path :
       {"ref.namespace", "sink.namespace", "reply.channel.namespace"})
    if (auto given = string_at(x.get_object(), path);
        !given.empty() && given != own_namespace)
      return true;
  return std::ranges::any_of(x.get_object(), [&](const auto& y) {
    return leaves(y.value(), own_namespace);
  });
}

} // namespace

bool reference::is_channel() const {
  const auto* found = kind_of_manifest(api_version, kind);
  return found && found->has_log();
}

std::string reference::run_name() const {
  const auto* found = kind_of_manifest(api_version, kind);
  return found ? found->run_name(name) : name;
}

reference read_receiver(strict_reader fields, std::string_view own_namespace) {
  reference made;
  made.api_version = fields.string("apiVersion").value_or("");
  made.kind = fields.string("kind").value_or("");
  made.name = fields.string("name").value_or("");
  // People know a Queue by its name in AMQP.
  if (!made.name.empty()
      && kind_of_manifest(made.api_version, made.kind) == &queue_kind)
    made.name = object_name_for(made.name);
  made.namespace_name = fields.string("namespace").value_or("");
  if (made.namespace_name.empty())
    made.namespace_name = own_namespace;
  else if (made.namespace_name != own_namespace
           && !is_label(made.namespace_name))
    fields.refuse("namespace", std::string{label_rule});
  return made;
}

reference read_reference(strict_reader fields, std::string_view own_namespace) {
  if (auto given = fields.string("namespace");
      given && !given->empty() && *given != own_namespace)
    fields.refuse("namespace",
                  "must be '" + std::string{own_namespace}
                    + "': this reference cannot point to another namespace");
  return read_receiver(fields, own_namespace);
}

bool refers_to_other_namespace(const json::object& document) {
  const auto* spec = document.if_contains("spec");
  return spec && leaves(*spec, string_at(document, "metadata.namespace"));
}

destination read_destination(strict_reader fields,
                             std::string_view own_namespace) {
  destination made;
  if (auto ref = fields.object("ref"); ref.present())
    made.ref = read_receiver(ref, own_namespace);
  made.uri = fields.string("uri").value_or("");
  made.audience = !fields.string("audience").value_or("").empty();
  made.ca_certs = fields.string("CACerts").value_or("");
  if (!fields.present())
    return made;
  if (!made.ref && made.uri.empty())
    fields.refuse("must have a ref or a uri");
  auto problem = !made.ref           ? problem_of_url(made.uri)
                 : !made.uri.empty() ? problem_of_relative(made.uri)
                                     : std::string{};
  if (!problem.empty())
    fields.refuse("uri", problem);
  return made;
}

resolution resolve(const destination& to, const target_finder& find) {
  if (to.audience)
    return {
      {}, "OIDCNotSupported", "tokens for an audience are not supported yet"};
  if (!to.ca_certs.empty() && to.ca_certs.find(pem_begin) == std::string::npos)
    return {{}, "BadCACerts", "CACerts has no certificate in PEM form"};
  if (!to.ref)
    return {to.uri};
  auto found = find(*to.ref);
  if (!found.ok() || to.uri.empty())
    return found;
  if (group_target_of(found.uri))
    return {{}, "BadURI", "'" + to.uri + "': a Group has no paths"};
  auto base = urls::parse_uri(found.uri);
  auto added = urls::parse_uri_reference(to.uri);
  urls::url target;
  if (!base || !added || !urls::resolve(*base, *added, target))
    return {{}, "BadURI", "'" + to.uri + "' cannot be joined to " + found.uri};
  auto path = target.encoded_path();
  if (to.ref->is_channel() && !path.empty() && path != "/")
    return {{},
            "BadURI",
            "'" + to.uri + "': a " + to.ref->kind
              + " accepts events only at the path /"};
  return {std::string{target.buffer()}};
}

std::string problem_of_url(const std::string& url) {
  auto parsed = urls::parse_uri(url);
  if (!parsed)
    return "'" + url
           + "' must be an absolute URL such as http://host:8080/path";
  if (parsed->scheme() != "http" && parsed->scheme() != "https")
    return "the scheme must be http or https";
  if (parsed->encoded_host().empty())
    return "'" + url + "' has no host";
  if (!is_host_name(parsed->host()))
    return "the host of '" + url + "' is not a host name";
  return problem_of_parts(*parsed);
}

bool is_host_name(std::string_view decoded) {
  return std::none_of(decoded.begin(), decoded.end(), [](char c) {
    return static_cast<unsigned char>(c) <= 0x20 || c == 0x7f;
  });
}

std::string channel_url(std::string_view namespace_name,
                        std::string_view name) {
  const auto* row = std::ranges::find_if(
    log_hosts, [&](const log_host& x) { return name.starts_with(x.prefix); });
  return "http://" + std::string{name.substr(row->prefix.size())}
         + std::string{row->suffix} + '.' + std::string{namespace_name}
         + ".svc.cluster.local";
}

} // namespace eventd::actors
