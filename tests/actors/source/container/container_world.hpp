// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/kind/manifests.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::tests {

/// Returns the ContainerSource `prod/clock`.
/// @param container members of its container
/// @param spec more members of its `spec`, after a comma
/// @param pod more members of the pod, in the same form
inline boost::json::object source_with(const std::string& container,
                                       const std::string& spec = "",
                                       const std::string& pod = "") {
  return document(R"({"apiVersion": "sources.knative.dev/v1",
    "kind": "ContainerSource",
    "metadata": {"namespace": "prod", "name": "clock"},
    "spec": {"template": {"spec": {"containers": [{)"
                  + container + "}]" + pod + "}}" + spec + "}}");
}

} // namespace eventd::tests
