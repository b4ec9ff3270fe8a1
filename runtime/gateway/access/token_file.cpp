// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/token_file.hpp"

#include <algorithm>
#include <array>
#include <sstream>

#include <openssl/sha.h>
#include <spdlog/fmt/fmt.h>

#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime::access {

namespace {

/// Shorter ones can be guessed.
constexpr size_t token_characters_min = 16;

/// Splits a line at the commas outside of quotes, and trims the fields.
std::vector<std::string> fields_in(std::string_view line) {
  std::vector<std::string> made{""};
  bool is_quoted = false;
  for (auto c : line) {
    if (c == '"')
      is_quoted = !is_quoted;
    else if (c == ',' && !is_quoted)
      made.emplace_back();
    else
      made.back() += c;
  }
  for (auto& x : made)
    x.erase(x.find_last_not_of(" \t\r") + 1)
      .erase(0, x.find_first_not_of(" \t"));
  return made;
}

/// @returns what is wrong with the line, or an empty string
std::string_view add_token(std::string_view line, token_table& to) {
  auto fields = fields_in(line);
  if (fields[0].starts_with('#') || (fields.size() == 1 && fields[0].empty()))
    return {};
  if (fields.size() < 2 || fields.size() > 4 || fields[1].empty()
      || std::ranges::count(line, '"') % 2 != 0)
    return R"(must be token,user or token,user,id,"group,group")";
  auto digest = digest_of(fields[0]);
  if (cloudevents::starts_with_lowered(fields[0], "sha256:")) {
    digest = ascii::lower(fields[0].substr(fields[0].find(':') + 1));
    if (digest.size() != 2 * SHA256_DIGEST_LENGTH
        || digest.find_first_not_of("0123456789abcdef") != digest.npos)
      return "sha256: must be followed by 64 hex digits";
  } else if (fields[0].size() < token_characters_min) {
    return "a token must have at least 16 characters";
  }
  auto groups = fields_in(fields.size() == 4 ? fields[3] : "");
  std::erase(groups, "");
  auto who = std::make_shared<identity>(identity_of(fields[1], groups));
  return to.emplace(digest, who).second ? "" : "an earlier line has this token";
}

} // namespace

std::string digest_of(std::string_view token) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> bytes{};
  SHA256(reinterpret_cast<const unsigned char*>(token.data()), token.size(),
         bytes.data());
  return ascii::hex(bytes);
}

result<token_table> read_token_file(std::string_view text) {
  token_table made;
  std::istringstream lines{std::string{text}};
  std::string line;
  for (size_t number = 1; std::getline(lines, line); ++number)
    if (auto problem = add_token(line, made); !problem.empty())
      return failure{ec::invalid_config,
                     fmt::format("line {}: {}", number, problem)};
  return made;
}

} // namespace eventd::runtime::access
