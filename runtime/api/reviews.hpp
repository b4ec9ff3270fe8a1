// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string_view>

#include "actors/object/schema.hpp"

/// Questions of Kubernetes clients that are answered at once: who am I, what
/// may I do? Nothing is stored. Pure; any thread.
namespace eventd::runtime {

enum class review_topic : uint8_t { access, rules, user, token, definitions };

struct review {
  std::string_view method; ///< The only one: "POST", or "GET" of a list.
  std::string_view path;   ///< '*' stands for one segment.
  std::string_view api_version;
  std::string_view kind; ///< Of the answer.
  std::string_view about;
  /// Of the question, beside apiVersion, kind and metadata. Null: it has none.
  const actors::schema* fields;
  review_topic topic;
};

std::span<const review> reviews();

/// The question at this path, which has no query; null: there is none.
const review* find_review(std::string_view path);

} // namespace eventd::runtime
