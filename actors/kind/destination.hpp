// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/object/document.hpp"

/// Where events go: Knative's Destination. Pure; never blocks.
namespace eventd::actors {

/// Knative's KReference.
struct reference {
  std::string api_version;
  std::string kind;
  std::string namespace_name;
  std::string name;

  /// Is it of a kind whose objects take events in a log?
  bool is_channel() const;
  /// As `resource_kind::run_name`; the name itself if the kind is not known.
  std::string run_name() const;
};

/// A Destination as the manifest has it, checked.
struct destination {
  std::optional<reference> ref;
  std::string uri; ///< Absolute without `ref`, relative with it; or empty.
  bool audience = false; ///< An OIDC token is asked for.
  std::string ca_certs;  ///< Of an https server, in PEM form; may be empty.
};

/// A URI to send to; or why there is none yet.
struct resolution {
  std::string uri;
  std::string reason = {};  ///< CamelCase; empty: resolved.
  std::string message = {}; ///< One sentence that names the reference or URI.

  bool ok() const { return reason.empty(); }
};

/// Where Services are that have no address of their own: "namespace/name" to
/// URL. The same on all nodes: `--service`.
using service_map = std::map<std::string, std::string, std::less<>>;

/// Answers the address of the object that a reference names, or why there is
/// none. `address_of` in kind.hpp does it for an object that was looked up.
using target_finder = std::function<resolution(const reference&)>;

/// Reads a KReference. The namespace defaults to `own_namespace` and can be no
/// other.
reference read_reference(strict_reader fields, std::string_view own_namespace);

/// Reads a KReference to an object that gets events, which may be in any
/// namespace. The rights for that are checked at each delivery.
reference read_receiver(strict_reader fields, std::string_view own_namespace);

/// Whether a destination in this object's spec refers to another namespace.
bool refers_to_other_namespace(const json::object& document);

/// Reads a Destination: `ref`, `uri` or both. Knative's rules: a URI alone is
/// absolute with a host; beside a reference it is relative.
destination read_destination(strict_reader fields,
                             std::string_view own_namespace);

/// Where the destination leads now. A relative URI is resolved against the
/// address of the object: {ref: Service shop, uri: "/orders"} is
/// "http://shop.example/orders". A log takes events at "/" only.
resolution resolve(const destination& to, const target_finder& find);

/// Says why events cannot be sent to a URL: it is not absolute, or has a user
/// name. Empty: they can.
std::string problem_of_url(const std::string& url);

/// Can a host of this name be called? No space and no control character may be
/// in `decoded`, which is without the percent escapes that can hide them.
bool is_host_name(std::string_view decoded);

/// How the name of a log becomes the first label of its host.
struct log_host {
  std::string_view prefix; ///< Of the log's name, and not of the host.
  std::string_view suffix; ///< Of the label.
};

/// The first row that fits counts. The last is Knative's older form.
inline constexpr log_host log_hosts[]{{"brokers/", "-kn-broker"},
                                      {"queues/", "-kn-queue"},
                                      {"kafkasinks/", "-kn-kafkasink"},
                                      {"rabbitmqsinks/", "-kn-rabbitmqsink"},
                                      {"", "-kn-channel"},
                                      {"", "-channel"}};

/// Address of a log, as Knative publishes that of a channel. The log
/// "brokers/a" has the host "a-kn-broker".
std::string channel_url(std::string_view namespace_name, std::string_view name);

} // namespace eventd::actors
