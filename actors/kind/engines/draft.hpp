// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/kind/engines/entries.hpp"
#include "actors/kind/engines/topic.hpp"

/// What the parts of `read_topic` share.
namespace eventd::actors::engines {

/// The most warnings of one object, because they go into its status. A last
/// one says that there are more.
inline constexpr size_t warnings_max = 12;

/// An object, and the order that is being read from it.
struct topic_draft {
  const json::object& document;
  const topic_context& in;
  std::string namespace_name;
  std::string name;
  bool is_broker = false;
  bool is_of_2019 = false;
  /// The engine's options: the spec, that of the template, or the arguments.
  std::string spec_path = "spec";
  topic_order made = {};

  /// Keeps the first problem.
  void refuse(const std::string& why);
  void warn(std::string what);

  /// Returns the text, or else keeps the problem and returns an empty one.
  std::string take(const result<std::string>& text);

  /// Returns the option at a path below `spec_path`, or null.
  const json::value* option(std::string_view path) const;
  /// Returns a number from 1 to `most`, or 0 if the option is not set.
  uint32_t count(std::string_view path, uint32_t most);

  bool has_annotation(std::string_view key) const {
    return !annotation_of(document, key).empty();
  }
  /// Warns if the object has this annotation.
  void ignore_annotation(std::string_view key, std::string_view why);

  /// Sets a name that the user has chosen, and warns if it comes too late.
  void choose_name(std::string topic, const std::string& setting);

  /// Whether the log must stay on the servers that a ConfigMap names.
  bool is_bound_to_map() const { return in.origin && *in.origin != "flag"; }
};

/// Each returns a sentence if nothing names the servers, or else an empty text.
std::string read_kafka_topic(topic_draft& draft);
std::string read_nats_stream(topic_draft& draft);

/// Reads the login from a Secret, unless its name is empty.
void log_in_to_kafka(topic_draft& draft, std::string_view space,
                     std::string_view name);

/// Returns why Kafka refuses this name for a topic, or an empty text.
std::string problem_of_kafka_topic(std::string_view name);

} // namespace eventd::actors::engines
