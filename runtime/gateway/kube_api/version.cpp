// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/version.hpp"

#include <boost/json/parse.hpp>

#include "runtime/base/config/config.hpp"

namespace eventd::runtime {

namespace {

#if defined(__aarch64__)
constexpr std::string_view platform = "linux/arm64";
#else
constexpr std::string_view platform = "linux/amd64";
#endif

} // namespace

std::string git_version() {
  return 'v' + std::string{kubernetes_major} + '.'
         + std::string{kubernetes_minor} + ".0+eventd." EVENTD_VERSION;
}

boost::json::object version_body() {
  auto own = boost::json::parse(version_json()).as_object();
  // Kubernetes' clients for Python and Java refuse an answer that lacks any of
  // these, though most have no meaning here.
  boost::json::object made{
    {"major", kubernetes_major},
    {"minor", kubernetes_minor},
    {"gitVersion", git_version()},
    {"gitCommit", ""},
    {"gitTreeState", ""},
    {"buildDate", "1970-01-01T00:00:00Z"},
    {"goVersion", ""},
    {"compiler", __VERSION__},
    {"platform", platform},
  };
  for (auto& [key, value] : own)
    made[key] = std::move(value);
  return made;
}

} // namespace eventd::runtime
