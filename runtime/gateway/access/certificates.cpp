// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/certificates.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include <ifaddrs.h>
#include <netdb.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include "actors/base/text/token.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/base/net/pem.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime::access {

namespace {

using extensions = std::vector<std::pair<int, std::string>>;

constexpr std::string_view authority_prefix = "eventd authority ";
constexpr int authority_days = 3'653;

int64_t seconds_in(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return ::timegm(&parts);
}

void draw_serial_number(X509* certificate) {
  ASN1_INTEGER_set_uint64(
    X509_get_serialNumber(certificate),
    std::stoull(actors::new_token().substr(0, 16), nullptr, 16));
}

std::string pem_by(const auto& write) {
  ssl_ptr<BIO, BIO_free_all> out{BIO_new(BIO_s_mem())};
  write(out.get());
  char* bytes = nullptr;
  auto size = BIO_get_mem_data(out.get(), &bytes);
  return {bytes, static_cast<size_t>(size)};
}

std::string pem_of(X509* x) {
  return pem_by([x](BIO* to) { PEM_write_bio_X509(to, x); });
}

/// Makes a key and its certificate, which is self-signed if there is no signer.
result<certified_key> issue(const std::string& name, int days,
                            const extensions& wanted, X509* signer,
                            EVP_PKEY* signer_key) {
  key_ptr key{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")};
  certificate_ptr made{X509_new()};
  EVENTD_ASSERT(key && made);
  auto* x = made.get();
  X509_set_version(x, X509_VERSION_3);
  draw_serial_number(x);
  // The clock of a client may be behind.
  X509_time_adj_ex(X509_getm_notBefore(x), -1, 0, nullptr);
  X509_time_adj_ex(X509_getm_notAfter(x), days, 0, nullptr);
  X509_NAME_add_entry_by_NID(
    X509_get_subject_name(x), NID_commonName, MBSTRING_UTF8,
    reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  X509_set_issuer_name(x, X509_get_subject_name(signer ? signer : x));
  X509_set_pubkey(x, key.get());
  X509V3_CTX context;
  X509V3_set_ctx(&context, signer ? signer : x, x, nullptr, nullptr, 0);
  for (const auto& [id, value] : wanted) {
    ssl_ptr<X509_EXTENSION, X509_EXTENSION_free> extension{
      X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str())};
    if (!extension || X509_add_ext(x, extension.get(), -1) != 1)
      return failure{ec::invalid_config, "a certificate cannot have " + value};
  }
  if (X509_sign(x, signer ? signer_key : key.get(), EVP_sha256()) == 0)
    return failure{ec::invalid_config, "the key cannot sign a certificate"};
  auto secret = pem_by([&](BIO* to) {
    PEM_write_bio_PrivateKey(to, key.get(), nullptr, nullptr, 0, nullptr,
                             nullptr);
  });
  return certified_key{pem_of(x), secret};
}

/// Returns an empty string if it is not text, or has a zero byte that could
/// hide a part of it.
std::string text_in(const ASN1_STRING* x) {
  unsigned char* bytes = nullptr;
  auto size = ASN1_STRING_to_UTF8(&bytes, x);
  std::string made(bytes, bytes + std::max(size, 0));
  OPENSSL_free(bytes);
  return made.find('\0') == made.npos ? made : "";
}

std::vector<std::string> subject_parts(X509* x, int id) {
  std::vector<std::string> made;
  const auto* name = X509_get_subject_name(x);
  for (int i = -1; (i = X509_NAME_get_index_by_NID(name, id, i)) >= 0;)
    made.push_back(
      text_in(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, i))));
  return made;
}

/// Returns null if the store trusts the certificate.
const char* problem_of_chain(X509_STORE* store, X509* x,
                             STACK_OF(X509) * others, int purpose) {
  ssl_ptr<X509_STORE_CTX, X509_STORE_CTX_free> check{X509_STORE_CTX_new()};
  if (!check || X509_STORE_CTX_init(check.get(), store, x, others) != 1)
    return "it cannot be checked";
  X509_STORE_CTX_set_purpose(check.get(), purpose);
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  // No SHA-1, and no RSA below 2 048 bits.
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check.get()), 2);
  if (X509_verify_cert(check.get()) == 1)
    return nullptr;
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
}

} // namespace

certified_key make_authority() {
  extensions wanted{{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                    {NID_key_usage, "critical,keyCertSign,cRLSign"},
                    {NID_subject_key_identifier, "hash"}};
  return issue(std::string{authority_prefix} + actors::new_token().substr(0, 8),
               authority_days, wanted, nullptr, nullptr)
    .value();
}

std::optional<validity> validity_of_own_authority(const std::string& chain) {
  auto all = read_certificates(chain);
  if (!all || all->size() != 1)
    return {};
  auto* own = all->front().get();
  auto names = subject_parts(own, NID_commonName);
  if (names.size() != 1 || !names[0].starts_with(authority_prefix))
    return {};
  return validity{seconds_in(X509_get0_notBefore(own)),
                  seconds_in(X509_get0_notAfter(own))};
}

result<std::string> renew_authority(const certified_key& authority) {
  auto all = read_certificates(authority.chain);
  auto key = read_private_key(authority.key);
  if (!all || all->empty() || !key
      || X509_check_private_key(all->front().get(), key.get()) != 1)
    return failure{ec::invalid_config, "the key does not fit the certificate"};
  auto* own = all->front().get();
  draw_serial_number(own);
  // Its time only grows, because the clock may be wrong now.
  if (X509_cmp_current_time(X509_get0_notBefore(own)) > 0)
    X509_time_adj_ex(X509_getm_notBefore(own), -1, 0, nullptr);
  if (auto end = std::time(nullptr) + std::time_t{authority_days} * 86'400;
      seconds_in(X509_get0_notAfter(own)) < end)
    ASN1_TIME_set(X509_getm_notAfter(own), end);
  if (X509_sign(own, key.get(), EVP_sha256()) == 0)
    return failure{ec::invalid_config, "the key cannot sign a certificate"};
  return pem_of(own);
}

result<certified_key> make_certificate(const certified_key& authority,
                                       const std::vector<std::string>& hosts) {
  auto signers = read_certificates(authority.chain);
  auto key = read_private_key(authority.key);
  if (!signers || signers->empty() || !key
      || X509_check_private_key(signers->front().get(), key.get()) != 1)
    return failure{ec::invalid_config,
                   "they are not a certificate and its key in PEM form"};
  std::string names;
  for (const auto& host : hosts) {
    boost::system::error_code is_name;
    net::ip::make_address(host, is_name);
    names += (is_name ? ",DNS:" : ",IP:") + host;
  }
  extensions wanted{{NID_basic_constraints, "critical,CA:FALSE"},
                    {NID_key_usage, "critical,digitalSignature"},
                    {NID_ext_key_usage, "serverAuth"},
                    {NID_authority_key_identifier, "keyid"},
                    {NID_subject_alt_name, names.substr(1)}};
  auto made = issue("eventd", 365, wanted, signers->front().get(), key.get());
  if (made)
    made->chain += authority.chain;
  return made;
}

std::vector<std::string> hosts_of_machine() {
  std::vector<std::string> made{"localhost", "127.0.0.1", "::1"};
  std::array<char, NI_MAXHOST> text{};
  auto add = [&] {
    std::string_view host{text.data()};
    if (!host.empty() && host.find_first_of("%,( ") == host.npos
        && std::ranges::find(made, host) == made.end())
      made.emplace_back(host);
  };
  if (::gethostname(text.data(), text.size() - 1) == 0)
    add();
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0)
    return made;
  for (auto* x = all; x; x = x->ifa_next)
    if (x->ifa_addr
        && ::getnameinfo(x->ifa_addr, sizeof(sockaddr_in6), text.data(),
                         text.size(), nullptr, 0, NI_NUMERICHOST)
             == 0)
      add();
  ::freeifaddrs(all);
  return made;
}

namespace {

void free_certificate_list(STACK_OF(X509) * list) {
  sk_X509_free(list);
}

std::vector<std::string> dns_names_of(X509* certificate) {
  ssl_ptr<GENERAL_NAMES, GENERAL_NAMES_free> names{static_cast<GENERAL_NAMES*>(
    X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr))};
  std::vector<std::string> all;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i)
    if (auto* name = sk_GENERAL_NAME_value(names.get(), i);
        name->type == GEN_DNS)
      all.push_back(text_in(name->d.dNSName));
  return all;
}

bool is_valid_for(X509* certificate, const std::string& host) {
  return X509_check_ip_asc(certificate, host.c_str(), 0) == 1
         || X509_check_host(certificate, host.data(), host.size(), 0, nullptr)
              == 1;
}

} // namespace

std::string problem_for_clients(const std::string& chain) {
  auto all = read_certificates(chain).value();
  ssl_ptr<X509_STORE, X509_STORE_free> trusted{X509_STORE_new()};
  ssl_ptr<STACK_OF(X509), free_certificate_list> others{sk_X509_new_null()};
  X509_STORE_add_cert(trusted.get(), all.back().get());
  // Like clients, it then ignores an old root at the end of a public chain.
  X509_STORE_set_default_paths(trusted.get());
  for (const auto& certificate : all)
    sk_X509_push(others.get(), certificate.get());
  const auto* problem = problem_of_chain(trusted.get(), all.front().get(),
                                         others.get(), X509_PURPOSE_SSL_SERVER);
  return problem ? std::string{"its chain is invalid: "} + problem : "";
}

std::string problem_of_renewal(const std::string& old_chain,
                               const std::string& new_chain,
                               const std::vector<std::string>& hosts) {
  auto before = read_certificates(old_chain).value();
  auto now = read_certificates(new_chain).value();
  auto names = dns_names_of(before[0].get());
  names.append_range(hosts);
  for (auto name : names) {
    if (name.starts_with('*'))
      name.replace(0, 1, "any");
    if (is_valid_for(before[0].get(), name)
        && !is_valid_for(now[0].get(), name))
      return "the certificate is not valid for " + name
             + ", unlike the one in use; to drop that name, restart eventd";
  }
  // Clients have the root, but no intermediate.
  auto is_root = [](const certificate_ptr& x) {
    return X509_self_signed(x.get(), /*verify_signature=*/0) == 1;
  };
  if (anchor_of(old_chain).empty() && !anchor_of(new_chain).empty())
    return "its issuer is not publicly trusted, unlike that of the one in use; "
           "to use it anyway, restart eventd";
  if (is_root(now[0]) && !is_root(before[0]))
    return "the certificate is self-signed, unlike the one in use; to use it "
           "anyway, restart eventd";
  if (now.size() == 1 && !is_root(now[0]) && before.size() > 1
      && !is_root(before[1]))
    return "the file lacks the certificate of its issuer; if that is a root, "
           "append it";
  return "";
}

std::string certified_host(const std::string& chain,
                           const std::vector<std::string>& hosts) {
  auto all = read_certificates(chain).value();
  auto* x = all.at(0).get();
  for (const auto& host : hosts)
    if (is_valid_for(x, host))
      return host;
  for (auto& name : dns_names_of(x))
    if (!name.starts_with('*'))
      return name;
  return hosts.front();
}

std::string anchor_of(const std::string& chain) {
  auto all = read_certificates(chain).value();
  auto* last = all.back().get();
  if (X509_self_signed(last, 0) == 1)
    return pem_of(last);
  ssl_ptr<X509_STORE, X509_STORE_free> system{X509_STORE_new()};
  X509_STORE_set_default_paths(system.get());
  return problem_of_chain(system.get(), last, nullptr, X509_PURPOSE_ANY)
           ? pem_of(last)
           : "";
}

result<identity_ptr> identify_client(SSL* connection, SSL_CTX* authorities) {
  auto* x = SSL_get0_peer_certificate(connection);
  if (const auto* problem = problem_of_chain(
        SSL_CTX_get_cert_store(authorities), x,
        SSL_get_peer_cert_chain(connection), X509_PURPOSE_SSL_CLIENT))
    return std::string_view{problem}
               == X509_verify_cert_error_string(X509_V_ERR_CERT_HAS_EXPIRED)
             ? expired_caller()
             : unknown_caller(std::string{"the client certificate is refused: "}
                              + problem);
  auto names = subject_parts(x, NID_commonName);
  if (names.size() != 1 || names[0].empty())
    return unknown_caller("a client certificate must have one common name");
  auto made = identity_of(names[0], subject_parts(x, NID_organizationName));
  made.expires_ms = seconds_in(X509_get0_notAfter(x)) * 1'000;
  return std::make_shared<const identity>(std::move(made));
}

} // namespace eventd::runtime::access
