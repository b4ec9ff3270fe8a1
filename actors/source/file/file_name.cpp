// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/file_name.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <fnmatch.h>

#include <boost/url/decode_view.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <openssl/sha.h>

#include "actors/base/text/utf8.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

namespace urls = boost::urls;

constexpr std::string_view rotation_separators = ".-_~";

/// True for ".1" and "-2026-01-02T03".
bool is_rotation_number(std::string_view suffix) {
  return suffix.find_first_of(rotation_separators) == 0
         && suffix.find_first_not_of("0123456789.-_~:T") == suffix.npos
         && suffix.find_first_of("0123456789") != suffix.npos;
}

} // namespace

bool matches(const std::string& pattern, const std::string& name) {
  return ::fnmatch(pattern.c_str(), name.c_str(), FNM_PERIOD) == 0;
}

std::vector<std::string> names_before_rotation(std::string_view name) {
  std::vector<std::string> names;
  auto dot = std::min(name.rfind('.'), name.size());
  for (auto i = name.find_first_of(rotation_separators, 1); i != name.npos;
       i = name.find_first_of(rotation_separators, i + 1)) {
    std::string stem{name.substr(0, i)};
    if (i < dot && dot < name.size()
        && is_rotation_number(name.substr(i, dot - i)))
      names.push_back(stem + std::string{name.substr(dot)});
    names.push_back(std::move(stem));
  }
  return names;
}

bool is_numbered(std::string_view name, std::string_view log) {
  if (name.starts_with(log) && is_rotation_number(name.substr(log.size())))
    return true;
  auto dot = log.rfind('.');
  return dot != log.npos && name.size() > log.size()
         && name.starts_with(log.substr(0, dot))
         && name.ends_with(log.substr(dot))
         && is_rotation_number(name.substr(dot, name.size() - log.size()));
}

std::string_view without_compression(std::string_view name) {
  for (std::string_view end : {".gz", ".bz2", ".xz", ".zst", ".lz4", ".zip"})
    if (name.ends_with(end))
      return name.substr(0, name.size() - end.size());
  return name;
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
  return ascii::hex(std::span{digest}.first(8));
}

} // namespace eventd::actors
