// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/program_spec.hpp"

#include <algorithm>
#include <array>

#include "actors/base/host/program_requests.hpp"
#include "actors/base/text/parsing.hpp"

namespace eventd::actors {

namespace {

/// These variables make a loader, a shell, an interpreter or its libraries run
/// code other than the allowed program. BASH_ENV can even hold that code
/// itself. '*' matches any ending, because new versions bring new names.
constexpr auto unsafe_variables = std::to_array<std::string_view>({
  "ASPNETCORE_HOSTINGSTARTUP*",
  "AWKLIBPATH",
  "AWKPATH",
  "BASH*",
  "BUNDLE*",
  "BUN_*",
  "CDPATH",
  "CLASSPATH",
  "COMPlus_*",
  "CORECLR_*",
  "DENO_*",
  "DOTNET_*",
  "ELIXIR_ERL_OPTIONS",
  "ENV",
  "ERL_*",
  "FPATH",
  "GCONV_PATH",
  "GEM_*",
  "GLIBC_TUNABLES",
  "GOENV",
  "GOFLAGS",
  "GOPATH",
  "GOROOT",
  "GUILE_*",
  "HOME",
  "IFS",
  "JAVA_*",
  "JDK_*",
  "JULIA_*",
  "LD_*",
  "LOCPATH",
  "LUA_*",
  "NODE_COMPILE_CACHE",
  "NODE_OPTIONS",
  "NODE_PATH",
  "NPM_CONFIG_*",
  "OPENSSL_*",
  "PATH",
  "PERL*",
  "PHPRC",
  "PHP_INI_SCAN_DIR",
  "PIP_*",
  "PS4",
  "PYTHON*",
  "RUBY*",
  "R_*",
  "SHELL",
  "SHELLOPTS",
  "TCL*",
  "UV_*",
  "XDG_*",
  "ZDOTDIR",
  "_JAVA_*",
  "npm_config_*",
});

/// Exceptions from that list, which are common and harmless.
constexpr auto safe_variables = std::to_array<std::string_view>({
  "DOTNET_ENVIRONMENT",
  "PYTHONDONTWRITEBYTECODE",
  "PYTHONHASHSEED",
  "PYTHONIOENCODING",
  "PYTHONUNBUFFERED",
  "PYTHONUTF8",
});

bool runs_other_code(std::string_view name) {
  return std::ranges::count(safe_variables, name) == 0
         && std::ranges::any_of(unsafe_variables, [name](auto x) {
              return x.ends_with('*')
                       ? name.starts_with(x.substr(0, x.size() - 1))
                       : name == x;
            });
}

/// Whether Kubernetes allows the name. A shell could take others for functions.
bool is_variable(std::string_view x) {
  return is_alnum_or(x, "_-.") && !(x[0] >= '0' && x[0] <= '9');
}

} // namespace

std::string problem_of_variable(std::string_view name, bool as_image) {
  if (!is_variable(name))
    return "must be letters, digits, '_', '-' and '.', and cannot begin with a "
           "digit";
  if (name == mark_variable)
    return "is set by eventd, which uses it to find the processes of a program";
  if (!as_image && runs_other_code(name))
    return "can make a program run other code; set it in a script that starts "
           "the program";
  return {};
}

} // namespace eventd::actors
