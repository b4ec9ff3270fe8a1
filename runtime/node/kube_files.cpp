// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/kube_files.hpp"

#include <filesystem>
#include <mutex>
#include <tuple>

#include <spdlog/spdlog.h>

#include "runtime/base/net/file_watch.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

class kube_files {
public:
  kube_files(std::string kubeconfig, actors::kube_access first)
    : kubeconfig_(std::move(kubeconfig)), access_(std::move(first)) {}

  actors::kube_access now() const {
    std::lock_guard lock{mutex_};
    return access_;
  }

private:
  static auto fields_of(const actors::kube_access& x) {
    return std::tie(x.url, x.token, x.token_file, x.trust.ca,
                    x.trust.certificate, x.trust.key, x.trust.is_unchecked);
  }

  result<void> refresh() {
    auto next = EVENTD_TRY(find_kube_access(kubeconfig_, pod_));
    if (fields_of(next) == fields_of(access_))
      return {};
    auto name = kubeconfig_.empty() ? pod_.folder : kubeconfig_;
    auto refuse = [&](const std::string& why) {
      return failure{ec::invalid_config, name + ": " + why};
    };
    if (next.url != access_.url)
      return refuse("another server needs a restart");
    if (next.trust.ca.empty() && !access_.trust.ca.empty())
      return refuse("the CA certificate is missing");
    if (auto usable = make_tls_context(next.trust, false); !usable)
      return refuse(usable.error().detail);
    spdlog::info("read {} again", name);
    std::lock_guard lock{mutex_};
    access_ = std::move(next);
    return {};
  }

  const std::string kubeconfig_;
  const pod_environment pod_ = pod_environment::of_this_process();
  mutable std::mutex mutex_;
  actors::kube_access access_; ///< Only `refresh` changes it.
  file_watch watch_{"the credentials for Kubernetes",
                    [this] { return refresh(); }};
};

} // namespace

result<actors::kube_access> follow_kube_access(const std::string& kubeconfig) {
  auto found = find_kube_access(kubeconfig);
  // A pipe can be read only once.
  std::error_code unknown;
  if (found && !found->url.empty()
      && !std::filesystem::is_fifo(kubeconfig, unknown))
    found->renew = [files = std::make_shared<kube_files>(kubeconfig, *found)] {
      return files->now();
    };
  return found;
}

} // namespace eventd::runtime
