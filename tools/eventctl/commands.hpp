// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Adds the flags that every command understands, and all commands.
void add_commands(tools::command app, globals& shared);

/// Adds `apply`: creates or changes what manifests describe.
void add_apply(tools::command app, const globals& shared);

/// Adds `create`, which makes the usual objects and tokens from flags.
void add_create(tools::command app, const globals& shared);
void add_create_user(tools::command create, const globals& shared);

/// Adds `update`, which changes only what the flags of `create` name.
void add_update(tools::command app, const globals& shared);

/// Adds `logs`, which prints the output of a Pod.
void add_logs(tools::command app, const globals& shared);

/// Adds `help`, `version` and `completion`.
void add_about(tools::command app, const globals& shared);

/// Adds `get`: lists resources, or shows one.
void add_get(tools::command app, const globals& shared);

/// Adds `describe`: tells all about one resource, for a person.
void add_describe(tools::command app, const globals& shared);

/// Adds `delete`: deletes a resource by name, or those of manifests.
void add_remove(tools::command app, const globals& shared);

/// Adds `publish`: sends one event, or the lines of a file.
void add_publish(tools::command app, const globals& shared);

/// Adds `read`: prints events of a channel as NDJSON.
void add_read(tools::command app, const globals& shared);

/// Adds `watch`, which is `read --follow` from the latest event on.
void add_watch(tools::command app, const globals& shared);

/// Adds `erase`, which erases single events, and prints a receipt.
void add_erase(tools::command app, const globals& shared);
void add_move(tools::command app, const globals& shared);

/// Adds `members`, which lists the members of a group, or watches them change.
void add_members(tools::command app, const globals& shared);

/// Adds `call`, which calls members of a group once, and prints their answers.
void add_call(tools::command app, const globals& shared);

/// Adds `work`, a member that runs a command for each event or call.
void add_work(tools::command app, const globals& shared);

/// Adds `drain`, which lets a member finish its work and leave.
void add_drain(tools::command app, const globals& shared);

/// Adds `subscription pause|resume|seek`.
void add_subscription(tools::command app, const globals& shared);

/// Adds `failed list|retry|give-up|forget|drop`.
void add_failed(tools::command app, const globals& shared);

/// Adds `scheduled list|cancel`.
void add_scheduled(tools::command app, const globals& shared);

/// Adds `trace`, which prints where one event went.
void add_trace(tools::command app, const globals& shared);

/// Adds `cluster` and its subcommands.
void add_cluster(tools::command app, const globals& shared);

/// Adds `backup`, which saves the data of a running node in a file.
void add_backup(tools::command app, const globals& shared);

/// Adds `connections`, `consumers`, `messages` and `purge`.
void add_queue_commands(tools::command app, const globals& shared);

/// Runs `connections`, which `get connections` means too.
tools::exit_code list_connections(const globals& shared, bool all_namespaces);

/// Returns the first consumers of a queue for `describe`, or an empty text.
std::string describe_consumers(tools::http_client& server,
                               const tools::object_ref& queue);

/// Adds `reclaim`, which erases removed data from the files of all nodes.
void add_reclaim(tools::command app, const globals& shared);

/// `log-level [LEVEL]`
void add_log_level(tools::command app, const globals& shared);

/// `audit`: the audit logs of all nodes.
void add_audit(tools::command app, const globals& shared);

/// Adds `kubeconfig`, which prints a kubeconfig for kubectl.
void add_kubeconfig(tools::command app, const globals& shared);

} // namespace eventd::eventctl
