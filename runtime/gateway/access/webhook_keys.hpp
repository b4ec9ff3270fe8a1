// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/types.h>

#include "actors/base/object/document.hpp"

namespace eventd::runtime::access {

/// Decodes a value of a Secret. It often comes from a file, so it may have a
/// byte-order mark and a line end.
std::string line_in(const boost::json::value& entry);

/// Returns the value `token` of a Secret, for use in a header.
/// @errors `ec::invalid_resource`, which never quotes the value
result<std::string> delivery_token(const boost::json::object& secret);

/// Signs deliveries as Standard Webhooks 1.0 describes it. Pure.
class webhook_keys {
public:
  /// Reads the values of a Secret that begin with `whsec_` or `whsk_`.
  /// @errors `ec::invalid_resource`, which never quotes a value
  static result<webhook_keys> read(const boost::json::object& secret);

  /// Returns the value of `webhook-signature`.
  std::string sign(std::string_view id, int64_t now_s,
                   std::string_view body) const;

  /// Returns the keys that the subscriber has too, in base64.
  const std::vector<std::string>& shared_keys() const { return shared_keys_; }

private:
  std::vector<std::string> shared_keys_;
  std::vector<std::shared_ptr<EVP_PKEY>> keys_;
};

} // namespace eventd::runtime::access
