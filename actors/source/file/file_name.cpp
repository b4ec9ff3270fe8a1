// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/file_name.hpp"

#include <array>

#include <fnmatch.h>

#include <boost/url/decode_view.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <openssl/sha.h>

#include "actors/text/utf8.hpp"
#include "storage/codec/bytes.hpp"

namespace eventd::actors {

namespace {

namespace urls = boost::urls;

} // namespace

bool matches(const std::string& pattern, const std::string& name) {
  return ::fnmatch(pattern.c_str(), name.c_str(), FNM_PERIOD) == 0;
}

std::string to_url_part(std::string_view name) {
  return urls::encode(name, urls::unreserved_chars);
}

std::string from_url_part(std::string_view part) {
  auto escaped = urls::make_pct_string_view(part);
  if (!escaped)
    return std::string{part};
  auto bytes = **escaped;
  return {bytes.begin(), bytes.end()};
}

std::string shown_name(const std::string& name) {
  return is_utf8(name) && is_clean_string(name) ? name : to_url_part(name);
}

std::string file_url(const std::string& path) {
  return "file://" + urls::encode(path, urls::unreserved_chars + '/');
}

std::string short_digest(std::initializer_list<std::string_view> texts) {
  std::string all;
  for (auto x : texts)
    storage::put_string(all, x);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  ::SHA256(reinterpret_cast<const unsigned char*>(all.data()), all.size(),
           digest.data());
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (size_t i = 0; i < 8; ++i) {
    out += digits[digest[i] >> 4U];
    out += digits[digest[i] & 15U];
  }
  return out;
}

} // namespace eventd::actors
