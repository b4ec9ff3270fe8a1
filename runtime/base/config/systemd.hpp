// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// What eventd does as a service of systemd. Threads: any.
namespace eventd::runtime {

/// Sends lines such as "READY=1" to `$NOTIFY_SOCKET`, as sd_notify(3) does.
/// Without that variable it does nothing.
/// @errors `ec::io_error`
result<void> notify_systemd(std::string_view state);

/// The restrictions that a systemd unit sets. The errors that they cause look
/// like a mistake in a path or a program, so eventd names the setting.
struct sandbox {
  bool is_service = false;
  bool hides_home = false;      ///< ProtectHome=
  bool has_private_tmp = false; ///< PrivateTmp=
  bool forbids_jit = false;     ///< MemoryDenyWriteExecute=

  /// Detects them on the first call. Outside of a service there are none.
  static const sandbox& of_this_process();

  /// Returns "; " and the setting that explains an error, or else nothing.
  std::string advice_for_error(std::string_view error) const;
  /// The same for a text with a path that the sandbox hides or replaces.
  std::string advice_for_path(std::string_view text) const;
  /// The same for a program that has failed.
  std::string advice_for_program() const;
};

} // namespace eventd::runtime
