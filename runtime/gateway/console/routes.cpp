// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/console/routes.hpp"

#include <algorithm>

#include "runtime/base/net/response.hpp"
#include "runtime/gateway/console/files.hpp"
#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

namespace {

/// The page shows events that strangers wrote. Even if one of them got into the
/// document, it could neither run nor send anything. Trusted Types make the
/// browser refuse to parse any string as HTML.
constexpr std::string_view console_policy
  = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types 'none'";

} // namespace

task<> handle_root(http_session& session) {
  // Somebody who wanted a Service must learn that there is none.
  const auto& services = session.protocol().services;
  auto hint = services.hint_about(session.host());
  if (!hint.empty()
      || session.header("accept").find("text/html") == std::string_view::npos)
    return session.fail(
      {ec::not_found, "there is nothing at this path" + hint});
  add_header(session.begin(302), "Location", "console");
  return session.finish({});
}

task<> handle_console(http_session& session) {
  auto name = session.request().name;
  // The page has only relative links, so that it works below a proxy's prefix.
  // They are right at one address only.
  if (name == "index.html"
      || (name.empty() && session.request().path.ends_with('/'))) {
    add_header(session.begin(302), "Location", "../console");
    return session.finish({});
  }
  auto files = console_files();
  auto file = std::ranges::find(files, name.empty() ? "index.html" : name,
                                &console_file::name);
  if (file == files.end())
    return session.fail({ec::not_found, "the console has no such file"});
  auto lists = [&](std::string_view header, std::string_view word) {
    return session.header(header).find(word) != std::string_view::npos;
  };
  auto takes_gzip = lists("accept-encoding", "gzip");
  auto& out = session.begin(lists("if-none-match", file->etag) ? 304 : 200);
  add_header(out, "Content-Type", file->type);
  if (takes_gzip)
    add_header(out, "Content-Encoding", "gzip");
  add_header(out, "Vary", "Accept-Encoding");
  add_header(out, "ETag", file->etag);
  add_header(out, "Cache-Control", "no-cache");
  add_header(out, "Content-Security-Policy", console_policy);
  add_header(out, "X-Content-Type-Options", "nosniff");
  add_header(out, "X-Frame-Options", "DENY");
  add_header(out, "Referrer-Policy", "same-origin");
  return session.finish(takes_gzip ? file->gzip : file->plain);
}

} // namespace eventd::runtime
