// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

#include "actors/kind/shapes.hpp"

/// Channel, the kinds that name a backend, and the rules for all logs.
namespace eventd::actors {

extern const resource_kind channel_kind;

/// The name is Knative's. eventd stores its events just like those of a
/// Channel, and just as durably.
extern const resource_kind in_memory_channel_kind;

/// These have no log until their engine is configured.
extern const resource_kind kafka_channel_kind;
extern const resource_kind nats_jet_stream_channel_kind;

/// These pass events on to an engine. Each is a log that cannot be read.
extern const resource_kind kafka_sink_kind;
extern const resource_kind rabbitmq_sink_kind;

/// Reads an object of any kind that is a log. With the annotation
/// `eventd.dev/retention-age: PT1H`, the log keeps events for an hour; without
/// it, for seven days, and longer while they are needed.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<channel_manifest> read_channel(const json::object& document);

/// Reads an object that has no log without its engine.
result<channel_manifest> read_engine_log(const json::object& document,
                                         engine_kind engine);

/// Returns the URL of a log. One that asks for an engine has none until it has
/// been created, and its `Ready` condition says why.
resolution log_address(const json::object& document, const service_map&);

/// Returns the template that a Channel gets by default: an InMemoryChannel
/// without options. It means the same as no template.
json::object plain_template();

/// Returns what has no effect in the `channelTemplate` of a Channel or a flow,
/// or in the class and `config` of a Broker. Engines add their own warnings.
std::vector<std::string> warn_of_backend(const json::object& document);

/// Knative lists a channel's Subscriptions in its spec. This removes that list
/// if the object was exported from a cluster, which is the case if it has a
/// uid.
void drop_exported(json::object& given);

/// Checks the rules for all logs. The durability cannot be changed, and the
/// spec cannot list Subscriptions.
/// @errors as `read_channel`; `ec::immutable_field` with the field's path
result<void> admit_log(const json::object& given, const json::object* current);

/// Makes it a kind whose objects have a log. Their names are parts of hosts.
constexpr resource_kind as_log(resource_kind x) {
  x.role = kind_role::log;
  x.names = name_form::label;
  x.columns = shapes::channel_columns;
  return x;
}

} // namespace eventd::actors
