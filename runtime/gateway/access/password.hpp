// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// A stored hash is scrypt of RabbitMQ's fast hash, so that an imported
/// password is as safe as a new one. It is the base64 of: 1 byte that names the
/// algorithms, RabbitMQ's 4 bytes of salt, 16 of our own, and the key of 32.
/// Threads: any. Blocking: the slow hash takes about 50 ms, and 16 MiB.
namespace eventd::runtime::access {

/// The `hashing_algorithm` of a stored hash in exported definitions.
inline constexpr std::string_view own_hashing = "eventd_scrypt";

/// A password or its hash, as in RabbitMQ's definitions.
struct given_password {
  std::string password = {};
  std::string hash = {};      ///< Counts only without a password.
  std::string algorithm = {}; ///< The default is RabbitMQ's SHA-256.
};

/// Returns the hash to store, which is empty if nothing is given. It returns
/// `current` if that stands for the same password.
/// @errors `ec::invalid_request`, `ec::internal`
result<std::string> hash_password(const given_password& given,
                                  const std::string& current = {});

/// Returns the input of the slow hash for `stored`, or an empty text if nothing
/// is given. It is quick to compute and to guess, so keep it only in memory.
std::string fast_hash_of(std::string_view stored, const given_password& given);

/// Takes just as long if `stored` is empty.
bool is_password_of(std::string_view stored, std::string_view password);

} // namespace eventd::runtime::access
