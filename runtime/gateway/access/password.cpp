// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/password.hpp"

#include <algorithm>
#include <array>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include "actors/kind/rbac/user.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

namespace {

struct fast_hashing {
  std::string_view name;
  const char* digest;
  size_t bytes;
};

/// The first byte of a stored hash is an index into this.
constexpr auto fast_hashings = std::to_array<fast_hashing>({
  {"rabbit_password_hashing_sha256", "SHA256", 32},
  {"rabbit_password_hashing_sha512", "SHA512", 64},
  {"rabbit_password_hashing_md5", "MD5", 16},
});

constexpr size_t fast_salt_bytes = 4;
constexpr size_t slow_key_bytes = 32;
constexpr size_t hash_head_bytes = actors::password_hash_bytes - slow_key_bytes;

/// No stored hash can ask for more work than this.
constexpr uint64_t scrypt_cost = 16'384;
constexpr uint64_t scrypt_block_size = 8;

unsigned char* writable_bytes(std::string& x) {
  return reinterpret_cast<unsigned char*>(x.data());
}

/// Returns all that comes before the key, or zeros if the hash is not valid.
std::string head_of_hash(std::string_view stored) {
  auto bytes = from_base64(stored).value_or("");
  if (bytes.size() != actors::password_hash_bytes
      || static_cast<uint8_t>(bytes[0]) >= fast_hashings.size())
    bytes.clear();
  bytes.resize(hash_head_bytes);
  return bytes;
}

/// Returns an empty text if OpenSSL fails.
std::string fast_digest(const std::string& head, std::string_view password) {
  const auto& how = fast_hashings.at(static_cast<uint8_t>(head[0]));
  auto salted = head.substr(1, fast_salt_bytes).append(password);
  std::string digest(how.bytes, '\0');
  if (EVP_Q_digest(nullptr, how.digest, nullptr, salted.data(), salted.size(),
                   writable_bytes(digest), nullptr)
      != 1)
    digest.clear();
  return digest;
}

result<std::string> slow_hash(std::string head, std::string_view digest) {
  std::string key(slow_key_bytes, '\0');
  if (digest.empty()
      || EVP_PBE_scrypt(digest.data(), digest.size(), writable_bytes(head),
                        head.size(), scrypt_cost, scrypt_block_size, 1, 0,
                        writable_bytes(key), key.size())
           != 1)
    return failure{ec::internal, "OpenSSL cannot hash the password"};
  return to_base64(head + key);
}

/// @param head has a new salt
result<std::string> wrap_fast_hash(const given_password& given,
                                   std::string head, std::string_view current) {
  auto bytes = from_base64(given.hash).value_or("");
  // RabbitMQ 3.5 had only MD5, and did not name it.
  const auto& md5 = fast_hashings.back();
  const auto* usual
    = bytes.size() == fast_salt_bytes + md5.bytes ? &md5 : fast_hashings.data();
  const auto* how
    = given.algorithm.empty()
        ? usual
        : std::ranges::find(fast_hashings, std::string_view{given.algorithm},
                            &fast_hashing::name);
  if (how == fast_hashings.end())
    return failure{ec::invalid_request,
                   "hashing_algorithm must be rabbit_password_hashing_sha256, "
                   "_sha512 or _md5"};
  if (bytes.size() != fast_salt_bytes + how->bytes)
    return failure{ec::invalid_request,
                   "password_hash is not a hash of " + std::string{how->name}};
  auto start = static_cast<char>(how - fast_hashings.begin())
               + bytes.substr(0, fast_salt_bytes);
  // With the same salts, the same import changes nothing.
  if (auto old = head_of_hash(current);
      !current.empty() && old.starts_with(start))
    head = old;
  return slow_hash(head.replace(0, start.size(), start),
                   bytes.substr(fast_salt_bytes));
}

} // namespace

result<std::string> hash_password(const given_password& given,
                                  const std::string& current) {
  std::string head(hash_head_bytes, '\0');
  if (RAND_bytes(writable_bytes(head) + 1, hash_head_bytes - 1) != 1)
    return failure{ec::internal, "OpenSSL has no random bytes for a salt"};
  if (!given.password.empty()) {
    if (!current.empty() && is_password_of(current, given.password))
      return current;
    return slow_hash(head, fast_digest(head, given.password));
  }
  // Scripts copy a hash without its algorithm. Ours has a size of its own.
  if (given.hash.empty()
      || from_base64(given.hash).value_or("").size()
           == actors::password_hash_bytes)
    return given.hash;
  return wrap_fast_hash(given, head, current);
}

std::string fast_hash_of(std::string_view stored, const given_password& given) {
  if (!given.password.empty())
    return fast_digest(head_of_hash(stored), given.password);
  return from_base64(given.hash).value_or("").erase(0, fast_salt_bytes);
}

bool is_password_of(std::string_view stored, std::string_view password) {
  auto head = head_of_hash(stored);
  auto hash = slow_hash(head, fast_digest(head, password));
  return hash && !password.empty() && hash->size() == stored.size()
         && CRYPTO_memcmp(hash->data(), stored.data(), stored.size()) == 0;
}

} // namespace eventd::runtime::access
