// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/net/system_trust.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <mutex>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fnmatch.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <spdlog/spdlog.h>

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
    auto& to = *context.system;
    if (to.version == version_)
      return;
    std::shared_ptr<X509_STORE> made{X509_STORE_new(), X509_STORE_free};
    for (auto* from :
         {SSL_CTX_get_cert_store(context.made.get()), store_.get()}) {
      X509_STORE_lock(from);
      auto* all = X509_STORE_get0_objects(from);
      for (int i = 0; i < sk_X509_OBJECT_num(all); ++i)
        if (auto* x = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i)))
          X509_STORE_add_cert(made.get(), x);
      X509_STORE_unlock(from);
    }
    ERR_clear_error();
    std::lock_guard guard{to.mutex};
    to.current.swap(made);
    to.version = version_;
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
    auto time = std::chrono::steady_clock::now();
    if (now == read_ && (problem_.empty() || time < retry_at_))
      return;
    read_ = std::move(now);
    retry_at_ = time + std::chrono::seconds{1};
    auto before = std::exchange(problem_, {});
    ++version_;
    store_.reset(X509_STORE_new(), X509_STORE_free);
    load_file(read_[0].first);
    for (size_t i = 1; i < read_.size(); ++i)
      load_folder(read_[i].first);
    if (before.empty() && !problem_.empty())
      spdlog::warn("cannot read the system's certificates in {}; later "
                   "connections try again",
                   problem_);
  }

  /// Only these errors may pass without a change of the files.
  void note_error(const std::string& path, int code) {
    if (code == EMFILE || code == ENFILE || code == EIO || code == ENOMEM
        || code == ESTALE || code == ETIMEDOUT)
      problem_ = path + ": " + std::generic_category().message(code);
  }

  void load_file(const std::string& path) {
    errno = 0; // OpenSSL takes a failed read for the end of the file.
    X509_STORE_load_file(store_.get(), path.c_str());
    note_error(path, errno);
  }

  /// Like OpenSSL, it trusts only the files that are named after a hash.
  void load_folder(const std::string& folder) {
    constexpr const char* hashed = "[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-"
                                   "9a-f][0-9a-f][0-9a-f].[0-9]";
    std::error_code failed;
    for (std::filesystem::directory_iterator x{folder, failed};
         !failed && x != std::filesystem::end(x); x.increment(failed))
      if (::fnmatch(hashed, x->path().filename().c_str(), 0) == 0)
        load_file(x->path());
    note_error(folder, failed.value());
  }

  stamps read_;
  std::string problem_;
  std::chrono::steady_clock::time_point retry_at_;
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

task<result<void>> trust_system(std::shared_ptr<const tls_context> context,
                                std::chrono::steady_clock::time_point end) {
  if (!context->system)
    co_return result<void>{};
  std::function<void()> add
    = [context] { shared_certificates().add_to(*context); };
  auto patience = context->system->version == 0 ? first_trust_patience
                                                : later_trust_patience;
  auto wait = std::min<file_thread::duration>(
    patience, end - std::chrono::steady_clock::now());
  co_await run_on(shared_certificates().reader, wait, add);
  if (context->system->version == 0)
    co_return failure{
      ec::timeout, "the disk with the system's certificates does not answer"};
  co_return result<void>{};
}

} // namespace eventd::runtime
