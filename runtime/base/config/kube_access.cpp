// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/kube_access.hpp"

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/kind/destination.hpp"
#include "runtime/base/config/directories.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/base/text/yaml.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;
namespace fs = std::filesystem;

std::string value_of(const char* variable) {
  const auto* text = std::getenv(variable);
  return text ? text : "";
}

std::optional<std::string> read_text_file(const fs::path& path) {
  std::string bytes;
  if (read_whole_file(path, bytes))
    return {};
  // If the bytes are not text, their parser will report that.
  auto text = decoded_lines(bytes);
  return text ? *text : bytes;
}

const json::object* entry_in(const json::object& part, std::string_view list,
                             const std::string& name) {
  for (const auto* x : actors::objects_at(part, list))
    if (actors::string_at(*x, "name") == name)
      return x;
  return nullptr;
}

/// Reads one file, and remembers its first error.
class kubeconfig_reader {
public:
  /// @param origin the flag or variable that names the file
  kubeconfig_reader(std::string origin, fs::path path)
    : origin_(std::move(origin)), path_(std::move(path)), config_(load()) {}

  std::string current() { return text_in(config_, "current-context"); }

  bool has_context(const std::string& name) const {
    return entry_in(config_, "contexts", name) != nullptr;
  }

  /// Whether `read` has found a cluster with `kubeconfig_mark`.
  bool is_eventd() const { return is_eventd_; }

  result<kube_context> read(const std::string& current) {
    kube_context made;
    if (current.empty())
      refuse("current-context", "is not set; kubectl config use-context NAME "
                                "sets it");
    auto context = find("contexts", "context", current);
    made.ns = actors::string_at(context, "namespace");
    read_cluster(find("clusters", "cluster", text_in(context, "cluster")),
                 made.access);
    if (auto user = text_in(context, "user"); !user.empty())
      read_user(find("users", "user", user), made.access);
    if (problem_)
      return *problem_;
    return made;
  }

private:
  void refuse(const std::string& field, const std::string& why) {
    if (!problem_)
      problem_
        = failure{ec::invalid_config,
                  origin_ + ": " + path_.string() + ": " + field + ' ' + why,
                  "kubeconfig"};
  }

  json::object load() {
    auto bytes = read_text_file(path_);
    if (!bytes) {
      refuse("the file", "cannot be read");
      return {};
    }
    auto documents = parse_manifests(*bytes);
    // The parser's own message may quote a token.
    if (!documents && !documents.error().field.empty())
      refuse("the file", "is not YAML: see line " + documents.error().field);
    else if (!documents)
      refuse("the file", "is not YAML: " + documents.error().detail);
    else if (documents->size() != 1 || !documents->front().is_object())
      refuse("the file", "must have one document with clusters and users");
    else
      return std::move(documents->front().get_object());
    return {};
  }

  std::string text_in(const json::object& part, std::string_view key) {
    const auto* value = part.if_contains(key);
    if (!value || value->is_null())
      return {};
    if (value->is_string())
      return std::string{std::string_view{value->get_string()}};
    refuse(where_ + std::string{key}, "must be a string; quote it");
    return {};
  }

  /// Returns the entry `name` of a list. Later errors then name their place in
  /// it: "users[admin].token".
  json::object find(std::string_view list, std::string_view item,
                    const std::string& name) {
    where_.clear();
    if (const auto* entry = entry_in(config_, list, name)) {
      where_ = std::string{list} + '[' + name + "].";
      return actors::object_at(*entry, item);
    }
    refuse(std::string{list}, "has no '" + name + "'");
    return {};
  }

  void refuse_unsupported(
    const json::object& part,
    std::initializer_list<std::pair<const char*, const char*>> fields) {
    for (const auto& [key, instead] : fields)
      if (const auto* value = part.if_contains(key); value && !value->is_null())
        refuse(where_ + key, std::string{"is not supported; "} + instead);
  }

  /// A path is relative to the file's own folder.
  std::string path_in(const json::object& part, std::string_view key) {
    auto text = text_in(part, key);
    if (text.empty())
      return {};
    return fs::absolute(path_).parent_path() / text;
  }

  /// Returns the decoded `KEY-data`, or else the file that KEY names.
  std::string pem_in(const json::object& part, const std::string& key) {
    auto text = text_in(part, key + "-data");
    std::erase_if(text, [](char c) { return c == '\n' || c == ' '; });
    if (!text.empty()) {
      if (auto bytes = from_base64(text))
        return with_line_feeds(*bytes);
      refuse(where_ + key + "-data", "is not base64");
    }
    auto path = path_in(part, key);
    if (path.empty())
      return {};
    auto bytes = read_text_file(path);
    if (!bytes)
      refuse(where_ + key, "names " + path + ", which cannot be read");
    return bytes.value_or("");
  }

  void read_cluster(const json::object& cluster, actors::kube_access& made) {
    refuse_unsupported(
      cluster, {{"proxy-url", "start eventd with --proxy"},
                {"tls-server-name", "use a server whose certificate has the "
                                    "host name of its URL"}});
    is_eventd_ = entry_in(cluster, "extensions", kubeconfig_mark) != nullptr;
    made.url = text_in(cluster, "server");
    made.url.erase(made.url.find_last_not_of('/') + 1);
    if (auto why = actors::problem_of_url(made.url); !why.empty())
      refuse(where_ + "server", "is wrong: " + why);
    made.trust.is_unchecked
      = actors::is_true_at(cluster, "insecure-skip-tls-verify");
    made.trust.ca = pem_in(cluster, "certificate-authority");
  }

  void read_user(const json::object& user, actors::kube_access& made) {
    constexpr auto token = "use a token, a tokenFile or a client certificate";
    refuse_unsupported(user, {{"exec", token},
                              {"auth-provider", token},
                              {"username", token},
                              {"password", token},
                              {"as", "name the user itself"},
                              {"as-groups", "name the user itself"}});
    made.token_file = path_in(user, "tokenFile");
    if (made.token_file.empty())
      made.token = text_in(user, "token");
    made.trust.certificate = pem_in(user, "client-certificate");
    made.trust.key = pem_in(user, "client-key");
    if (made.trust.certificate.empty() != made.trust.key.empty())
      refuse(where_
               + (made.trust.key.empty() ? "client-key" : "client-certificate"),
             "is missing: a certificate needs its key");
  }

  std::string origin_;
  fs::path path_;
  std::string where_; ///< What is being read: "users[admin]."
  std::optional<failure> problem_;
  json::object config_; ///< `load` needs the members above.
  bool is_eventd_ = false;
};

actors::kube_access access_of_pod(const pod_environment& pod) {
  actors::kube_access made;
  fs::path folder{pod.folder};
  std::error_code problem;
  if (pod.host.empty() || pod.port.empty())
    return made;
  made.lacks_pod_token = !fs::exists(folder / "token", problem);
  if (made.lacks_pod_token)
    return made;
  auto is_ipv6 = pod.host.find(':') != pod.host.npos;
  made.url
    = "https://" + (is_ipv6 ? '[' + pod.host + ']' : pod.host) + ':' + pod.port;
  made.token_file = folder / "token";
  made.trust.ca = read_text_file(folder / "ca.crt").value_or("");
  return made;
}

} // namespace

pod_environment pod_environment::of_this_process() {
  return {value_of("KUBERNETES_SERVICE_HOST"),
          value_of("KUBERNETES_SERVICE_PORT"),
          "/var/run/secrets/kubernetes.io/serviceaccount"};
}

result<actors::kube_access> find_kube_access(const std::string& kubeconfig,
                                             const pod_environment& pod) {
  if (kubeconfig.empty())
    return access_of_pod(pod);
  auto context = EVENTD_TRY(read_kube_context(kubeconfig));
  return context.access;
}

result<kube_context> read_kube_context(const std::string& kubeconfig) {
  kubeconfig_reader file{"--kubeconfig", kubeconfig};
  return file.read(file.current());
}

std::optional<result<kube_context>>
find_eventd_context(const std::string& paths) {
  std::vector<kubeconfig_reader> files;
  std::istringstream list{paths};
  for (std::string path; std::getline(list, path, ':');)
    if (std::error_code unknown; fs::is_regular_file(path, unknown))
      files.emplace_back("KUBECONFIG", path);
  // As in kubectl, the first file that sets something decides.
  std::string current;
  for (auto& file : files)
    if (current.empty())
      current = file.current();
  for (auto& file : files)
    if (file.has_context(current)) {
      auto context = file.read(current);
      return file.is_eventd() ? std::optional{context} : std::nullopt;
    }
  return std::nullopt;
}

} // namespace eventd::runtime
