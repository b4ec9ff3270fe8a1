// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/webhook/authentication.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <optional>

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/params.h>

#include "actors/base/text/parsing.hpp"
#include "actors/source/webhook/request_values.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::webhooks {

namespace {

// Anybody can send a request, so these limit the work for a forged one.
constexpr size_t secrets_max = 4;
constexpr size_t signature_items_max = 16;
constexpr size_t public_key_signatures_max = 4;

constexpr size_t ed25519_key_bytes = 32;

using texts = std::vector<std::string_view>;

const unsigned char* raw(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view spaces = " \t\r";
  text.remove_prefix(std::min(text.find_first_not_of(spaces), text.size()));
  return text.substr(0, text.find_last_not_of(spaces) + 1);
}

failure refusal(const char* reason, std::string why) {
  return {ec::forbidden, std::move(why), because{reason}};
}

failure lacks_header(const char* reason, const names& headers) {
  return refusal(reason, "the header " + headers.front()
                           + " is missing: give the sender the secret of this "
                             "source, and check spec.provider");
}

/// The sizes are no secret: they are those of digests.
bool are_equal(std::string_view x, std::string_view y) {
  return !x.empty() && x.size() == y.size()
         && CRYPTO_memcmp(x.data(), y.data(), x.size()) == 0;
}

// -- tokens -------------------------------------------------------------------

/// With Basic (RFC 7617), the secret is "USER:PASSWORD", or the password.
std::vector<std::string> tokens_in(std::string_view header) {
  std::vector<std::string> found{std::string{header}};
  auto kind = take_word(header, ' ');
  header = trimmed(header);
  if (ascii::iequals(kind, "Bearer"))
    found.emplace_back(header);
  if (auto login = from_base64(header);
      login && ascii::iequals(kind, "Basic")) {
    found.push_back(login->substr(login->find(':') + 1));
    found.push_back(std::move(*login));
  }
  return found;
}

result<void> check_token(const scheme& rules,
                         const std::vector<secret>& secrets,
                         const hook_request& request) {
  auto header = first_header(request, rules.headers);
  const auto& in_url = request.url_token;
  if (header.empty() && in_url.empty())
    return lacks_header("MissingToken", rules.headers);
  auto tokens = tokens_in(header);
  // People paste a token into a URL as it is, and programs escape it.
  tokens.insert(tokens.end(), {in_url, form_decoded(in_url)});
  // Compares digests, so that timing does not reveal a secret's length.
  for (const auto& token : tokens)
    for (const auto& known : secrets)
      if (are_equal(sha256_of(token), sha256_of(known.bytes)))
        return {};
  return refusal("BadToken",
                 "the token in "
                   + (header.empty() ? "the URL" : rules.headers.front())
                   + " is wrong: give the sender the secret of this source");
}

// -- signatures ---------------------------------------------------------------

texts items_of(std::string_view header, std::string_view separators) {
  texts items;
  while (!header.empty() && items.size() < signature_items_max) {
    auto item = header.substr(0, header.find_first_of(separators));
    header.remove_prefix(std::min(item.size() + 1, header.size()));
    if (!item.empty())
      items.push_back(item);
  }
  return items;
}

texts values_after(std::string_view prefix, const texts& items) {
  texts values;
  for (auto item : items)
    if (item.starts_with(prefix))
      values.push_back(item.substr(prefix.size()));
  return values;
}

std::string from_hex(std::string_view digits) {
  std::string bytes;
  for (; digits.size() >= 2; digits.remove_prefix(2)) {
    const auto* end = digits.data() + 2;
    uint8_t byte = 0;
    if (std::from_chars(digits.data(), end, byte, 16).ptr != end)
      return {};
    bytes += static_cast<char>(byte);
  }
  return digits.empty() ? bytes : "";
}

/// Whether the signature, in hex or base64, decodes to these bytes.
bool spells(std::string_view signature, std::string_view bytes) {
  return are_equal(signature.size() == 2 * bytes.size()
                     ? from_hex(signature)
                     : from_base64(signature).value_or(""),
                   bytes);
}

bool has_mac(const scheme& rules, const texts& items, std::string_view key,
             const texts& parts) {
  auto mac = mac_of(rules, key, parts);
  return std::ranges::any_of(values_after(rules.prefix, items), [&](auto item) {
    return spells(item, mac)
           || (rules.prefix.empty()
               && spells(item.substr(item.find('=') + 1), mac));
  });
}

/// Standard Webhooks 1.0 marks these signatures with "v1a".
bool has_ed25519(const texts& items, std::string_view public_key,
                 const texts& parts) {
  std::string text;
  for (auto part : parts)
    text += part;
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key{
    EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, raw(public_key),
                                public_key.size()),
    EVP_PKEY_free};
  auto signatures = values_after("v1a,", items);
  signatures.resize(std::min(signatures.size(), public_key_signatures_max));
  return key && std::ranges::any_of(signatures, [&](auto item) {
           auto signature = from_base64(item).value_or("");
           std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> verifier{
             EVP_MD_CTX_new(), EVP_MD_CTX_free};
           return EVP_DigestVerifyInit(verifier.get(), nullptr, nullptr,
                                       nullptr, key.get())
                    == 1
                  && EVP_DigestVerify(verifier.get(), raw(signature),
                                      signature.size(), raw(text), text.size())
                       == 1;
         });
}

std::string_view timestamp_of(const scheme& rules, const texts& items,
                              const hook_request& request) {
  if (!rules.timestamp_headers.empty())
    return first_header(request, rules.timestamp_headers);
  for (auto prefix : {"t=", "ts=", "timestamp="})
    if (auto times = values_after(prefix, items); !times.empty())
      return times.front();
  return {};
}

/// Splits the pattern, and puts the values in place of its placeholders.
texts signed_parts(std::string_view pattern, std::string_view id,
                   std::string_view timestamp, std::string_view body) {
  const std::pair<std::string_view, std::string_view> values[]{
    {"{id}", id}, {"{timestamp}", timestamp}, {"{body}", body}};
  texts parts;
  while (!pattern.empty()) {
    const auto* value = std::ranges::find_if(
      values, [&](const auto& x) { return pattern.starts_with(x.first); });
    auto is_plain = value == std::end(values);
    auto piece
      = is_plain ? pattern.substr(0, pattern.find('{', 1)) : value->first;
    parts.push_back(is_plain ? piece : value->second);
    pattern.remove_prefix(piece.size());
  }
  return parts;
}

result<void> check_age(std::string_view timestamp, int64_t now_ms) {
  // In seconds, this would be after the year 5000. So it is in milliseconds.
  constexpr uint64_t seconds_max = 100'000'000'000;
  auto time = parse_number(timestamp.substr(0, timestamp.find('.')));
  if (!time)
    if (auto ms = parse_time(timestamp); ms && *ms >= 0)
      time = *ms / 1'000;
  if (!time)
    return refusal("StaleTimestamp", "the signed timestamp is neither a number "
                                     "of seconds nor a time of RFC 3339");
  auto age_s
    = now_ms / 1'000
      - static_cast<int64_t>(*time > seconds_max ? *time / 1'000 : *time);
  if (std::abs(age_s) <= tolerance_s)
    return {};
  return refusal("StaleTimestamp",
                 "the signed timestamp is " + std::to_string(std::abs(age_s))
                   + (age_s > 0 ? " s old" : " s in the future") + ", and "
                   + std::to_string(tolerance_s)
                   + " s are allowed: the request is a replay, or a clock is "
                     "wrong");
}

result<void> check_signature(const scheme& rules,
                             const std::vector<secret>& secrets,
                             const hook_request& request, int64_t now_ms) {
  constexpr auto missing = "MissingSignature";
  auto header = first_header(request, rules.headers);
  if (header.empty())
    return lacks_header(missing, rules.headers);
  auto items = items_of(header, rules.separators);
  auto id = first_header(request, rules.id_headers);
  if (id.empty() && !rules.id_headers.empty())
    return lacks_header(missing, rules.id_headers);
  auto has_time = rules.signed_text.find("{timestamp}") != std::string::npos;
  auto timestamp = timestamp_of(rules, items, request);
  if (has_time && timestamp.empty())
    return rules.timestamp_headers.empty()
             ? refusal(missing, "the header " + rules.headers.front()
                                  + " has no timestamp t=")
             : lacks_header(missing, rules.timestamp_headers);
  auto signs = [&](std::string_view body) {
    auto parts = signed_parts(rules.signed_text, id, timestamp, body);
    return std::ranges::any_of(secrets, [&](const secret& key) {
      return key.is_public_key ? has_ed25519(items, key.bytes, parts)
                               : has_mac(rules, items, key.bytes, parts);
    });
  };
  if (!signs(request.body)
      && (request.compressed_body.empty() || !signs(request.compressed_body)))
    return refusal("BadSignature",
                   "the signature in " + rules.headers.front()
                     + " is wrong: the sender has another secret, or a proxy "
                       "has changed the body");
  // This comes last, so StaleTimestamp always means that the secret is right.
  return has_time ? check_age(timestamp, now_ms) : result<void>{};
}

std::optional<secret> decoded_key(std::string_view line) {
  auto is_public = line.starts_with("whpk_");
  if (is_public || line.starts_with("whsec_"))
    line.remove_prefix(line.find('_') + 1);
  auto bytes = from_base64(line).value_or("");
  if (is_public ? bytes.size() != ed25519_key_bytes : bytes.empty())
    return {};
  return secret{std::move(bytes), is_public};
}

} // namespace

std::string mac_of(const scheme& rules, std::string_view key,
                   std::span<const std::string_view> parts) {
  // Fetched only once, because that costs as much as hashing a kilobyte.
  static auto* const hmac = EVP_MAC_fetch(nullptr, "HMAC", nullptr);
  std::unique_ptr<EVP_MAC_CTX, decltype(&EVP_MAC_CTX_free)> context{
    EVP_MAC_CTX_new(hmac), EVP_MAC_CTX_free};
  auto digest = rules.digest;
  const std::array settings{
    OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest.data(), 0),
    OSSL_PARAM_construct_end()};
  auto ok
    = context
      && EVP_MAC_init(context.get(), raw(key), key.size(), settings.data())
           == 1;
  for (auto part : parts)
    ok = ok && EVP_MAC_update(context.get(), raw(part), part.size()) == 1;
  std::string mac(EVP_MAX_MD_SIZE, '\0');
  size_t size = 0;
  ok = ok
       && EVP_MAC_final(context.get(),
                        reinterpret_cast<unsigned char*>(mac.data()), &size,
                        mac.size())
            == 1;
  mac.resize(ok ? size : 0);
  return mac;
}

result<std::vector<secret>> read_secrets(const scheme& rules,
                                         std::string_view text) {
  auto refuse = [](std::string why) {
    return failure{ec::invalid_resource, std::move(why), because{"BadSecret"}};
  };
  if (text.find('\0') != text.npos)
    return refuse(
      "has a zero byte; if its file is in UTF-16, save it as UTF-8");
  std::vector<secret> found;
  for (auto whole_line : split_at(text, "\n")) {
    // Each line may come from a file of its own, with a byte-order mark.
    auto line = trimmed(
      whole_line.substr(whole_line.starts_with("\xef\xbb\xbf") ? 3 : 0));
    if (line.empty())
      continue;
    auto key
      = rules.has_encoded_keys ? decoded_key(line) : secret{std::string{line}};
    if (!key)
      return refuse("must be whsec_ and a key in base64, or whpk_ and a public "
                    "key of Ed25519");
    found.push_back(std::move(*key));
  }
  if (found.empty() || found.size() > secrets_max)
    return refuse("must have one secret on each line, and one to four lines");
  return found;
}

result<void> authenticate(const scheme& rules,
                          const std::vector<secret>& secrets,
                          const hook_request& request, int64_t now_ms) {
  if (rules.kind == proof::none)
    return {};
  if (rules.kind == proof::signature)
    return check_signature(rules, secrets, request, now_ms);
  auto by_token = check_token(rules, secrets, request);
  const auto& standard = provider_named("standard")->authentication;
  if (by_token || !rules.may_sign
      || first_header(request, standard.headers).empty())
    return by_token;
  std::vector<secret> keys;
  for (const auto& line : secrets)
    if (auto key = decoded_key(line.bytes);
        key && line.bytes.starts_with("whsec_"))
      keys.push_back(std::move(*key));
  return check_signature(standard, keys, request, now_ms);
}

} // namespace eventd::actors::webhooks
