// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/key_files.hpp"

#include <algorithm>
#include <filesystem>

#include <boost/json/serialize.hpp>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "runtime/base/config/directories.hpp"
#include "runtime/base/net/pem.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "runtime/gateway/access/certificates.hpp"
#include "runtime/gateway/access/jwt.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::runtime::access {

namespace fs = std::filesystem;

namespace {

constexpr int64_t day_ms = 86'400'000;
/// How often eventd renews its own certificate and the administrator's token.
constexpr int64_t renewal_ms = 30 * day_ms;

/// It renews its CA this long before the end, so that clients have time to get
/// the new certificate.
constexpr int64_t authority_overlap_ms = 365 * day_ms;

constexpr std::string_view admin_kubeconfig = R"(apiVersion: v1
kind: Config
clusters:
  - name: eventd
    cluster:
      server: {}{}
      extensions: [{{name: eventd.dev, extension: {{}}}}]
contexts:
  - name: eventd
    context:
      cluster: eventd
      user: eventd
current-context: eventd
users:
  - name: eventd
    user:
      token: {}
)";

failure bad_file(const std::string& path, const std::string& why) {
  return {ec::invalid_config, path + ": " + why};
}

/// Replaces a file atomically: readers, and the next start after a crash, see
/// the old text or all of the new one.
result<void> write_private(const std::string& path, std::string_view text) {
  auto draft = path + ".eventd-partial";
  auto file
    = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  auto ok = file >= 0
            && ::write(file, text.data(), text.size()) == std::ssize(text)
            && ::fsync(file) == 0 && ::rename(draft.c_str(), path.c_str()) == 0;
  auto why = ok ? sync_directory(fs::path{path}.parent_path())
                : std::error_code{errno, std::generic_category()};
  if (file >= 0)
    ::close(file);
  if (!ok || why)
    return bad_file(path, "cannot be written: " + why.message());
  return {};
}

bool is_missing(const std::string& path) {
  std::error_code problem;
  return !fs::exists(path, problem) && !problem;
}

/// The same as `write_private`, but a file that eventd has not written is
/// renamed.
/// @param is_own judges the old text
result<void> replace_own(const std::string& path, std::string_view text,
                         bool (*is_own)(const std::string&)) {
  if (auto old = read_setting_file(path); !old || !is_own(*old))
    EVENTD_TRY(storage::move_out_of_the_way(
      path, [](const std::string& warning) { spdlog::warn("{}", warning); }));
  return write_private(path, text);
}

bool is_own_authority(const std::string& text) {
  return validity_of_own_authority(text).has_value();
}

bool is_own_kubeconfig(const std::string& text) {
  return text.contains("current-context: eventd");
}

bool is_own_token(const std::string& text) {
  auto token = read_token(std::string_view{text}.substr(0, text.find('\n')));
  return token && token->payload.contains(R"("system:admin")");
}

} // namespace

key_files::key_files(authority& node, std::string folder,
                     const std::string& host, std::string public_url)
  : node_(node), config_(node.options.config), folder_(std::move(folder)),
    public_url_(std::move(public_url)), hosts_(hosts_of_machine()) {
  if (host != "0.0.0.0" && host != "::") {
    std::erase(hosts_, host);
    hosts_.insert(hosts_.begin(), host);
  }
  if (auto url = parse_http_url(public_url_))
    hosts_.push_back(url->host);
}

result<void> key_files::refresh() {
  if (auto now_ms = node_.options.wall_ms();
      now_ms > renewed_ms_ + renewal_ms
      || now_ms < renewed_ms_ - day_ms / 24) { // The clock has been set back.
    renewed_ms_ = now_ms;
    changes_ = {};
  }
  auto first = make_own_files();
  auto note = [&](const result<void>& x) { first = first ? x : first; };
  texts tls{config_.tls_cert, config_.tls_key};
  if (config_.tls_cert.empty())
    tls = {folder_ + "/ca.crt", folder_ + "/ca.key"};
  if (!config_.client_ca.empty())
    tls.push_back(config_.client_ca);
  if (config_.tls && config_.tls_cert.empty()) {
    // The old certificate may still work, so this must not stop the start.
    auto renewed = renew_own_authority();
    note(chain_.empty() ? result<void>{} : renewed);
    note_previous_authority();
  }
  if (config_.tls)
    note(follow(tls, &key_files::take_certificate));
  if (!config_.oidc.ca.empty())
    note(follow({config_.oidc.ca}, &key_files::take_issuer_ca));
  if (!config_.token_file.empty())
    note(follow({config_.token_file}, &key_files::take_tokens));
  if (config_.checks_callers)
    note(follow({folder_ + "/token.key"}, &key_files::take_key));
  if (config_.checks_callers && admin_files_stale_ && port_ != 0)
    note(write_admin_files());
  return first;
}

result<void> key_files::make_own_files() {
  if (auto problem = make_directories(folder_, fs::perms::owner_all))
    return bad_file(folder_, "cannot be created: " + problem.message());
  // Makes an authority only at the start: a new one would lock all clients out.
  if (config_.tls && config_.tls_cert.empty() && chain_.empty()
      && is_missing(folder_ + "/ca.crt")) {
    auto made = make_authority();
    // Without its certificate, nothing says who has written an old key.
    auto ok = replace_own(folder_ + "/ca.key", made.key,
                          [](const std::string&) { return false; });
    if (ok)
      ok = write_private(folder_ + "/ca.crt", made.chain);
    if (!ok)
      return ok;
    spdlog::info("generated a certificate; clients must trust {}/ca.crt",
                 folder_);
  }
  if (config_.checks_callers && is_missing(folder_ + "/token.key"))
    return write_private(folder_ + "/token.key", token_key::generate());
  return {};
}

result<void> key_files::renew_own_authority() {
  auto path = folder_ + "/ca.crt";
  auto old = read_setting_file(path);
  auto valid = old ? validity_of_own_authority(*old) : std::nullopt;
  auto now_ms = node_.options.wall_ms();
  if (!valid
      || (valid->begin_s * 1'000 <= now_ms
          && now_ms + authority_overlap_ms < valid->end_s * 1'000))
    return {};
  auto key = read_setting_file(folder_ + "/ca.key");
  auto renewed = key ? renew_authority({*old, *key}) : key;
  if (!renewed)
    return bad_file(path, "cannot be renewed: " + renewed.error().detail);
  auto is_early = valid->begin_s * 1'000 > now_ms;
  auto ok = is_early ? result<void>{}
                     : replace_own(folder_ + "/ca.previous.crt", *old,
                                   is_own_authority);
  if (ok)
    ok = write_private(path, *renewed);
  if (ok)
    spdlog::warn(
      "renewed {}; give it and the new admin.kubeconfig to all "
      "clients, because their copy {} {}",
      path,
      is_early                        ? "is not valid until"
      : valid->end_s * 1'000 < now_ms ? "expired on"
                                      : "expires on",
      to_rfc3339((is_early ? valid->begin_s : valid->end_s) * 1'000));
  return ok;
}

void key_files::note_previous_authority() {
  auto path = folder_ + "/ca.previous.crt";
  auto text = is_missing(path) ? std::string{} : read_setting_file(path);
  auto valid = text ? validity_of_own_authority(*text) : std::nullopt;
  auto end_s = valid && valid->end_s * 1'000 > node_.options.wall_ms()
                 ? valid->end_s
                 : 0;
  if (node_.now().trusted->previous_ca_end_s != end_s)
    node_.change_trust([end_s](trust& x) { x.previous_ca_end_s = end_s; });
}

result<void> key_files::follow(const texts& paths,
                               result<void> (key_files::*take)(const texts&)) {
  return changes_.follow(paths, std::bind_front(take, this));
}

result<void> key_files::take_issuer_ca(const texts& files) {
  // A bad file does not stop the start. Each request to an issuer reports it.
  if (!node_.now().trusted->issuer_ca.empty()) {
    auto trial = new_tls_context(TLS_client_method());
    if (!trial)
      return failure{ec::internal, "TLS cannot be set up"};
    EVENTD_TRY(add_authorities(trial.get(), files[0]));
  }
  node_.change_trust([&](trust& x) { x.issuer_ca = files[0]; });
  return {};
}

result<void> key_files::take_certificate(const texts& files) {
  result<certified_key> own = certified_key{files[0], files[1]};
  if (config_.tls_cert.empty())
    own = make_certificate(*own, hosts_);
  if (!own)
    return own.error();
  auto made = EVENTD_TRY(make_server_context(
    own->chain, own->key, files.size() > 2 ? &files[2] : nullptr));
  // A refused file is tried again, so an early one is used once it is valid.
  auto problem = problem_for_clients(own->chain);
  if (!chain_.empty() && problem_for_clients(chain_).empty()) {
    if (problem.empty() && !config_.tls_cert.empty())
      problem = problem_of_renewal(chain_, own->chain, hosts_);
    if (!problem.empty())
      return failure{ec::invalid_config, problem};
  }
  // The node starts anyway, because deliveries and the cluster need it.
  if (!problem.empty())
    spdlog::warn("clients will refuse {}, because {}",
                 config_.tls_cert.empty() ? "the node's certificate"
                                          : config_.tls_cert,
                 problem);
  node_.change_trust([&](trust& x) {
    x.tls = made;
    x.anchor = anchor_of(own->chain);
  });
  chain_ = own->chain;
  admin_files_stale_ = true;
  return {};
}

result<void> key_files::take_tokens(const texts& files) {
  std::error_code ignored; // After an error, all permissions count as set.
  if ((fs::status(config_.token_file, ignored).permissions()
       & fs::perms::others_all)
      != fs::perms::none)
    return failure{ec::invalid_config,
                   "other users can read or write it; run chmod 600 on it"};
  auto table = EVENTD_TRY(read_token_file(files[0]));
  node_.change_trust([&](trust& x) { x.tokens = std::move(table); });
  return {};
}

result<void> key_files::take_key(const texts& files) {
  auto key = token_key::read(files[0]);
  if (!key || key->id().empty() || key->sign({}).empty())
    return failure{ec::invalid_config,
                   "is damaged; delete it to get a new key"};
  node_.change_trust([&](trust& x) { x.own_key = *key; });
  admin_files_stale_ = true;
  return {};
}

result<void> key_files::write_admin_files() {
  auto who = identity_of("system:admin", {std::string{masters_group}});
  who.expires_ms = node_.options.wall_ms() + 365 * day_ms;
  auto token = node_.now().trusted->own_key->sign(claims_of(who));
  auto host = config_.tls ? certified_host(chain_, hosts_) : hosts_.front();
  auto url = config_.tls || public_url_.empty()
               ? origin_of(config_.tls, host, port_)
               : public_url_;
  auto anchor = to_base64(node_.now().trusted->anchor);
  if (!anchor.empty())
    anchor.insert(0, "\n      certificate-authority-data: ");
  auto ok = replace_own(folder_ + "/admin.kubeconfig",
                        fmt::format(admin_kubeconfig,
                                    json::serialize(json::string{url}), anchor,
                                    token),
                        is_own_kubeconfig);
  if (ok)
    ok = replace_own(folder_ + "/admin.token", token + '\n', is_own_token);
  admin_files_stale_ = !ok;
  return ok;
}

} // namespace eventd::runtime::access
