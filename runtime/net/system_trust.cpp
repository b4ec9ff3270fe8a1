// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/net/system_trust.hpp"

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fnmatch.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include "runtime/net/offload.hpp"

namespace eventd::runtime {

namespace {

/// How long a connection waits for the files: if its context has no
/// certificates yet, and if it only looks for new ones.
constexpr std::chrono::milliseconds first_trust_patience{15'000};
constexpr std::chrono::milliseconds later_trust_patience{250};

/// The certificates in OpenSSL's default file and folders. All contexts share
/// them. Threads: `reader`.
class system_certificates {
public:
  void add_to(const tls_context& context) {
    refresh();
    if (*context.system_version == version_)
      return;
    auto* to = SSL_CTX_get_cert_store(context.made.get());
    auto* all = X509_STORE_get0_objects(store_.get());
    for (int i = 0; i < sk_X509_OBJECT_num(all); ++i)
      if (auto* x = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i)))
        X509_STORE_add_cert(to, x);
    ERR_clear_error();
    *context.system_version = version_;
  }

  file_thread reader;

private:
  using stamps
    = std::vector<std::pair<std::string, std::filesystem::file_time_type>>;

  /// Returns the file, and then the folders.
  static stamps places() {
    stamps made;
    auto add = [&made](const std::string& path) {
      std::error_code missing;
      made.emplace_back(path, std::filesystem::last_write_time(path, missing));
    };
    const auto* file = std::getenv(X509_get_default_cert_file_env());
    add(file ? file : X509_get_default_cert_file());
    const auto* list = std::getenv(X509_get_default_cert_dir_env());
    std::istringstream folders{list ? list : X509_get_default_cert_dir()};
    for (std::string x; std::getline(folders, x, ':');)
      add(x);
    return made;
  }

  void refresh() {
    auto now = places();
    if (now == read_)
      return;
    read_ = std::move(now);
    ++version_;
    store_.reset(X509_STORE_new(), X509_STORE_free);
    X509_STORE_load_file(store_.get(), read_[0].first.c_str());
    for (size_t i = 1; i < read_.size(); ++i)
      load_folder(read_[i].first);
  }

  /// Like OpenSSL, it trusts only the files that are named after a hash.
  void load_folder(const std::string& folder) {
    constexpr const char* hashed = "[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-"
                                   "9a-f][0-9a-f][0-9a-f].[0-9]";
    std::error_code failed;
    for (std::filesystem::directory_iterator x{folder, failed};
         !failed && x != std::filesystem::end(x); x.increment(failed))
      if (::fnmatch(hashed, x->path().filename().c_str(), 0) == 0)
        X509_STORE_load_file(store_.get(), x->path().c_str());
  }

  stamps read_;
  uint64_t version_ = 0;
  std::shared_ptr<X509_STORE> store_;
};

system_certificates& shared_certificates() {
  // It is never destroyed, because its thread may hang in a file. But the exit
  // waits a moment for that thread, before OpenSSL cleans up.
  static auto* const all = [] {
    std::atexit([] { shared_certificates().reader.flush(); });
    return new system_certificates;
  }();
  return *all;
}

} // namespace

task<result<void>> trust_system(std::shared_ptr<const tls_context> context) {
  if (!context->system_version)
    co_return result<void>{};
  std::function<void()> add
    = [context] { shared_certificates().add_to(*context); };
  auto patience = *context->system_version == 0 ? first_trust_patience
                                                : later_trust_patience;
  co_await run_on(shared_certificates().reader, patience, add);
  if (*context->system_version == 0)
    co_return failure{
      ec::timeout, "the disk with the system's certificates does not answer"};
  co_return result<void>{};
}

} // namespace eventd::runtime
