// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// Describes each sender of webhooks as data: how it proves who it is, and
/// where the attributes of its events are.
namespace eventd::actors::webhooks {

using names = std::vector<std::string>;

/// Where to find a value in a request. The first place that has one wins.
struct selector {
  names fields = {}; ///< Paths in JSON, such as "data.object.id", or in a form.
  names headers = {};
  bool hashes_body = false; ///< The value is the SHA-256 of the body.
  std::string fixed = {};
};

enum class proof : uint8_t { none, token, signature };

/// How a sender authenticates its requests.
struct scheme {
  proof kind = proof::none;
  names headers = {}; ///< The proof is in the first one that is present.

  // The rest is about signatures.
  /// The signed text, with `{id}`, `{timestamp}` and `{body}` for its parts.
  std::string signed_text = "{body}";
  std::string digest = "sha256";
  /// The header is a list. Its items with this prefix are signatures. If there
  /// is no prefix, all items are, with or without a `NAME=` before them.
  std::string prefix = {};
  std::string separators = " ,;";
  /// If there are none, the time is the item `t=`, `ts=` or `timestamp=` of the
  /// list.
  names timestamp_headers = {};
  names id_headers = {};
  /// The secrets are written as in Standard Webhooks, with `whsec_` or `whpk_`.
  bool has_encoded_keys = false;
  /// A token of the form `whsec_` may also sign as in Standard Webhooks.
  bool may_sign = false;
};

struct provider {
  std::string_view name;
  scheme authentication = {};
  selector id = {};
  selector type = {};
  selector subject = {};
  std::string extension_name = {}; ///< One more attribute, or empty.
  selector extension = {};
  selector partition_key = {};
  bool has_challenge = false; ///< It checks a new URL as Slack does.
};

/// Returns the provider with this name, or null.
const provider* provider_named(std::string_view name);

} // namespace eventd::actors::webhooks
