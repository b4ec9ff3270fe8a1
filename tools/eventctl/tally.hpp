// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/exit_code.hpp"

namespace eventd::eventctl {

/// Computes the exit code of a command that does several things in turn.
class tally {
public:
  void succeeded() { some_succeeded_ = true; }

  /// @returns whether to continue; false if the server is unreachable
  bool failed(tools::exit_code code) {
    code_ = code;
    return code != tools::exit_code::unreachable;
  }

  tools::exit_code code() const {
    auto is_partial = some_succeeded_ && code_ != tools::exit_code::ok
                      && code_ != tools::exit_code::unreachable;
    return is_partial ? tools::exit_code::partial : code_;
  }

private:
  tools::exit_code code_ = tools::exit_code::ok; ///< From the last failure.
  bool some_succeeded_ = false;
};

} // namespace eventd::eventctl
