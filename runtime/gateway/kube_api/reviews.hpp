// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string_view>

#include "actors/base/object/schema.hpp"

/// Reviews are questions of Kubernetes clients, such as "who am I?" and "what
/// may I do?". eventd answers them at once, and stores nothing. Pure; any
/// thread.
namespace eventd::runtime {

enum class review_topic : uint8_t { access, rules, user, token };

struct review {
  std::string_view path; ///< '*' stands for one segment.
  std::string_view api_version;
  std::string_view kind; ///< The kind of the answer.
  std::string_view about;
  /// The fields of the question besides apiVersion, kind and metadata; may be
  /// null.
  const actors::schema* fields;
  review_topic topic;
};

std::span<const review> reviews();

/// Returns the review at a path without a query, or null if there is none.
const review* find_review(std::string_view path);

} // namespace eventd::runtime
