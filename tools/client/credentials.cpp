// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/credentials.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "runtime/base/config/kube_access.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/try.hpp"

namespace eventd::tools {

namespace {

/// Five times the size of all public CA certificates together.
constexpr size_t credential_bytes_max = size_t{1} << 20;
/// The server refuses a longer one.
constexpr size_t sent_token_bytes_max = size_t{64} << 10;
/// How long a token is cached. This is less than the pause before a retry, so a
/// retry gets the new token.
constexpr std::chrono::milliseconds token_kept{50};

result<std::string> token_in(const std::string& what, std::string text) {
  constexpr auto spaces = " \t\r\n";
  text.erase(text.find_last_not_of(spaces) + 1);
  text.erase(0, text.find_first_not_of(spaces));
  if (text.empty() || text.size() > sent_token_bytes_max
      || !std::all_of(text.begin(), text.end(),
                      [](char c) { return c > ' ' && c <= '~'; }))
    return failure{ec::invalid_config,
                   what
                     + " must contain exactly one token, without spaces and of "
                       "at most 64 KiB"};
  return text;
}

result<std::string> read_bearer_token(const std::string& path) {
  constexpr auto what = "the token file";
  auto text = read_credential(what, path);
  return text ? token_in(what, *text) : text;
}

} // namespace

result<std::string> read_credential(const std::string& what,
                                    const std::string& path) {
  auto refuse = [&what](const std::string& why) {
    return failure{ec::invalid_config, what + " cannot be used: " + why};
  };
  std::ifstream file{path, std::ios::binary};
  std::string bytes;
  for (std::array<char, 4'096> piece{}; file;) {
    file.read(piece.data(), piece.size());
    bytes.append(piece.data(), static_cast<size_t>(file.gcount()));
    if (bytes.size() > credential_bytes_max)
      return refuse("it is larger than 1 MiB");
  }
  if (!file.eof())
    return refuse(std::strerror(errno));
  auto text = runtime::decoded_lines(bytes);
  if (!text || text->empty())
    return refuse("it has no text");
  return text;
}

result<std::shared_ptr<credentials>>
credentials::make(const actors::kube_access& from, bool is_tls) {
  auto made = std::make_shared<credentials>();
  if (!from.token_file.empty() || !from.token.empty()) {
    auto token
      = EVENTD_TRY(from.token_file.empty()
                     ? token_in("the user of the kubeconfig", from.token)
                     : read_bearer_token(from.token_file));
    made->token_ = token;
  }
  // A pipe can be read only once.
  if (std::error_code unknown;
      std::filesystem::is_regular_file(from.token_file, unknown))
    made->token_file_ = from.token_file;
  if (is_tls) {
    auto context = runtime::make_tls_context(from.trust);
    if (!context)
      return failure{ec::invalid_config, context.error().detail};
    made->tls_ = std::make_shared<runtime::tls_context>(*context);
  }
  return made;
}

std::string credentials::token() {
  if (token_file_.empty())
    return token_;
  std::lock_guard hold{lock_};
  if (auto now = std::chrono::steady_clock::now();
      now - read_at_ >= token_kept) {
    read_at_ = now;
    if (auto fresh = read_bearer_token(token_file_))
      token_ = *fresh;
  }
  return token_;
}

void credentials::append_header(std::string& request) {
  if (auto text = token(); !text.empty())
    runtime::add_header(request, "Authorization", "Bearer " + text);
}

} // namespace eventd::tools
