// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/client/command_line.hpp"
#include "tools/client/http_client.hpp"

/// Finds the object that a user means by [NAMESPACE/][KIND/]NAME. Any thread.
/// The functions that take a server block while they ask it.
namespace eventd::tools {

/// The namespace of the names that have none.
struct name_scope {
  std::string flag = {};    ///< From -n.
  std::string context = {}; ///< From the kubeconfig.
  bool is_strict = true;    ///< False: NAMESPACE/NAME overrides -n.

  /// For the commands that scripts use with one -n for several namespaces.
  name_scope lenient() const { return {flag, context, false}; }

  /// The flag may also name a virtual host of AMQP, such as "/" or "my_app".
  std::string ns() const;

  /// For a command that may create the namespace: refuses a virtual host,
  /// because it may be a typo.
  result<void> check_exact() const;

  /// Refuses a namespace in `text` that is malformed, or differs from -n.
  result<void> check(std::string_view given, std::string_view text) const;
};

/// Adds -n and --namespace.
void add_namespace_flag(command to, name_scope& out);

/// The kinds that a command takes, each by its plural.
struct name_kinds {
  std::vector<std::string> implied;     ///< Tried in turn for a bare name.
  std::vector<std::string> others = {}; ///< Only with KIND in the name.
};

inline const name_kinds log_kinds{{"channels", "queues"}, {"brokers"}};

/// The help for a name of these kinds.
inline constexpr auto log_name_help
  = "[NAMESPACE/]NAME of a channel or queue, or [NAMESPACE/]KIND/NAME, such as "
    "broker/default";

/// Returns the plural for "sub", "Trigger" or "queue.eventd.dev", or nothing if
/// the word is none of these kinds.
std::string plural_of(std::string_view word, const name_kinds& kinds);

struct object_ref {
  std::string ns = {};
  std::string plural = {};
  std::string name = {};
  std::string amqp_name = {}; ///< As typed, if `name` was derived from it.
  bool has_kind = false;      ///< Whether the user wrote the kind.

  std::string text() const { return ns + '/' + name; }
  std::string singular() const { return plural.substr(0, plural.size() - 1); }
  std::string path() const {
    return "/v1/namespaces/" + ns + '/' + plural + '/' + name;
  }
  channel_name channel() const {
    return {ns, plural == "channels" ? name : plural + '/' + name};
  }
};

/// Returns all that a name can mean, in the order in which to try it; at least
/// one. In "broker/shop", "broker" is first a namespace, and then a kind.
/// @errors `ec::invalid_config`: it is malformed, or -n names another namespace
result<std::vector<object_ref>> parse_name(std::string_view text,
                                           const name_scope& scope,
                                           const name_kinds& kinds);

/// Calls `attempt` for each candidate, until one is neither missing nor
/// forbidden, and returns that one. A queue never stands in for a forbidden
/// channel, or the other way round.
/// @errors that of this attempt, or else that of the likeliest candidate
result<object_ref>
first_found(const std::vector<object_ref>& candidates,
            const std::function<result<void>(const object_ref&)>& attempt);

/// Returns the candidate to use if the caller may not look at any.
const object_ref& likeliest(const std::vector<object_ref>& candidates);

/// Prints a note if a bare name has found a channel, and a queue has it too.
void mention_queue(http_client& server, std::string_view text,
                   const object_ref& found);

/// Finds a Channel, Queue or Broker. It asks only if there is a choice, and
/// says on stderr if a bare name fits both a channel and a queue.
result<channel_name> find_channel(http_client& server, std::string_view text,
                                  const name_scope& scope);

/// Finds a group in the same way. The group need not exist.
result<object_ref> find_group(http_client& server, std::string_view text,
                              const name_scope& scope);

} // namespace eventd::tools
