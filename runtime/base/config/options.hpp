// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <string>
#include <type_traits>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "storage/model/ascii.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// The error for an option's value.
/// @param name the flag without its dashes
inline failure bad_option(const std::string& name, const std::string& why) {
  return {ec::invalid_config, "--" + name + ": " + why, name};
}

/// Adds an option that an environment variable can also set: `--data-dir` is
/// `EVENTD_DATA_DIR`. The help shows a number or text in `value` as the
/// default. If a flag with one value is repeated, the last value counts.
/// @pre `value` outlives `app`
template <class T>
CLI::Option* add_setting(CLI::App& app, const std::string& flag, T& value,
                         const std::string& help) {
  auto variable = "EVENTD_" + ascii::upper(flag.substr(2));
  std::ranges::replace(variable, '-', '_');
  auto* option = app.add_option(flag, value, help)->envname(variable);
  if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, std::string>)
    option->capture_default_str();
  if (option->get_items_expected_max() == 1)
    option->take_last();
  return option;
}

/// The same for an option that may be repeated, or be a list with commas.
template <class T>
void add_list_setting(CLI::App& app, const std::string& flag, T& values,
                      const std::string& help) {
  add_setting(app, flag, values, help)->delimiter(',')->allow_extra_args(false);
}

} // namespace eventd::runtime
