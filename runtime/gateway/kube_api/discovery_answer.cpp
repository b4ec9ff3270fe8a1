// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery_answer.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <utility>

#include <boost/json/serialize.hpp>
#include <spdlog/fmt/fmt.h>

#include "actors/base/object/metadata.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/gateway/kube_api/discovery.hpp"
#include "runtime/gateway/kube_api/openapi.hpp"
#include "runtime/gateway/kube_api/version.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr std::string_view json_type = "application/json";
/// kubectl asks for this type with an '@', which no Content-Type may have.
constexpr std::string_view openapi_v2_type
  = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

/// Builds its answer on first use.
class cached_page {
public:
  cached_page(std::string_view content_type, std::function<std::string()> make)
    : content_type_(content_type), make_(std::move(make)) {}

  const static_answer& answer() {
    std::call_once(once_, [this] {
      made_.body = make_();
      made_.content_type = content_type_;
      hash_ = fmt::format("{:016X}", actors::stable_hash(made_.body));
      made_.etag = '"' + hash_ + '"';
    });
    return made_;
  }

  /// Changes with the body.
  const std::string& hash() {
    answer();
    return hash_;
  }

private:
  std::string content_type_;
  std::function<std::string()> make_;
  std::once_flag once_;
  static_answer made_;
  std::string hash_;
};

/// All pages by their path. For a form that `Accept` asks for, the key also has
/// a space and that form. There is a page for each group and version, and a few
/// more.
class page_table {
public:
  page_table() {
    add_json("/version", version_body);
    add_json("/api", core_versions_body);
    add_json("/apis", groups_body);
    for (std::string version : {"v2", "v2beta1"}) {
      add_aggregated("/api " + version, version, true);
      add_aggregated("/apis " + version, version, false);
    }
    add_json("/openapi/v2", openapi_v2_document);
    add("/openapi/v2 protobuf", openapi_v2_type,
        [] { return openapi_v2_protobuf(openapi_v2_document()); });
    add_json("/openapi/v3", [this] {
      return openapi_v3_index([this](const api_version& version) {
        return find("/openapi/v3/" + version.path())->hash();
      });
    });
    for (const auto& group : api_groups())
      add_group(group);
  }

  /// Returns null if there is no such page.
  cached_page* find(std::string_view path) {
    auto at = pages_.find(path);
    return at == pages_.end() ? nullptr : &at->second;
  }

private:
  void add(std::string path, std::string_view type,
           std::function<std::string()> make) {
    pages_.try_emplace(std::move(path), type, std::move(make));
  }

  void add_json(std::string path, std::function<boost::json::object()> make) {
    add(std::move(path), json_type,
        [make = std::move(make)] { return boost::json::serialize(make()); });
  }

  void add_aggregated(std::string path, const std::string& version, bool core) {
    // Without the parameters, kubectl says that there are no resources.
    add(std::move(path),
        "application/json;g=apidiscovery.k8s.io;v=" + version
          + ";as=APIGroupDiscoveryList",
        [version, core] {
          return boost::json::serialize(aggregated_body(version, core));
        });
  }

  void add_group(const api_group& group) {
    if (!group.name.empty())
      add_json("/apis/" + std::string{group.name},
               [&group] { return group_body(group); });
    for (const auto& version : group.versions) {
      add_json('/' + version.path(),
               [&version] { return resources_body(version); });
      add_json("/openapi/v3/" + version.path(),
               [&version] { return openapi_v3_document(version); });
    }
  }

  std::map<std::string, cached_page, std::less<>> pages_;
};

/// Calls `use` with each trimmed part between the marks, until it returns true.
template <class Use>
bool any_part(std::string_view text, char mark, Use use) {
  while (!text.empty())
    if (use(cloudevents::trimmed(take_word(text, mark))))
      return true;
  return false;
}

/// Returns the form that one range of `Accept` asks for, such as "v2" for
/// `application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList`. It
/// is empty for the usual form.
std::string_view form_of(std::string_view range) {
  if (range.starts_with("application/com.github.proto-openapi.spec.v2"))
    return "protobuf";
  std::string_view version;
  bool is_aggregated = false;
  any_part(range, ';', [&](std::string_view part) {
    if (part.starts_with("v="))
      version = part.substr(2);
    is_aggregated = is_aggregated || part == "as=APIGroupDiscoveryList";
    return false;
  });
  return is_aggregated ? version : std::string_view{};
}

} // namespace

std::optional<static_answer> discovery_answer(std::string_view path,
                                              std::string_view accept) {
  static page_table pages;
  auto query = path;
  path = take_word(query, '?');
  if (path.ends_with('/')) // Kubernetes' client for Python asks for "/apis/".
    path.remove_suffix(1);
  auto* chosen = pages.find(path);
  if (!chosen)
    return {};
  any_part(accept, ',', [&](std::string_view range) {
    auto form = form_of(range);
    if (form.empty())
      return range.starts_with(json_type);
    auto* found = pages.find(std::string{path} + ' ' + std::string{form});
    chosen = found ? found : chosen;
    return found != nullptr;
  });
  auto made = chosen->answer();
  // During an upgrade, the client may have the hash from a node with another
  // document. It must not cache this document under that hash.
  if (any_part(query, '&', [&](std::string_view part) {
        return part == "hash=" + chosen->hash();
      }))
    made.cache_control = "public, immutable, max-age=31536000";
  return made;
}

} // namespace eventd::runtime
