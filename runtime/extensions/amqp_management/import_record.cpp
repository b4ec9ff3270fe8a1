// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/import_record.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

namespace {

constexpr std::string_view record_prefix = "amqp-definitions-";

std::string own_record_name(const backend& to) {
  return std::string{record_prefix}
         + std::to_string(to.shared().options.node_id);
}

/// The layout and the encoding of the file make no difference.
std::string canonical_text(const definitions& given) {
  std::string text = given.is_seed ? "seed" : "file";
  for (const auto& [key, entries] : given.lists) {
    text += key;
    for (const auto& entry : entries)
      text += json::serialize(entry);
  }
  return text;
}

} // namespace

task<result<import_record>> import_record::find(backend& to,
                                                const definitions& given) {
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace}, ""};
  EVENTD_CO_ASSIGN(auto found, co_await to.bus().find_objects(query));
  auto& all = found.objects;
  std::erase_if(
    all, [](const auto& x) { return !x->name().starts_with(record_prefix); });
  std::ranges::sort(all, std::greater{},
                    [](const auto& x) { return x->version; });
  import_record record;
  // What others have imported before this node's last import may be outdated.
  std::map<std::string, bool> digests; // And whether its import was partial.
  for (const auto& object : all) {
    auto document = actors::parse_document(object->document()).value();
    std::string stored{actors::string_at(document, "data.digest")};
    auto is_partial = actors::string_at(document, "data.partial") == "true";
    digests.emplace(stored, is_partial);
    if (object->name() == own_record_name(to)) {
      record.own = {stored, is_partial};
      break;
    }
  }
  // Up to 0.14, this file was the only trace of an import.
  std::error_code ignored;
  record.has_any
    = !digests.empty()
      || std::filesystem::exists(
        to.shared().options.data_dir + "/IMPORTED_LOGINS", ignored);
  if (digests.empty())
    digests.emplace("", false);
  access::given_password text{canonical_text(given)};
  for (const auto& [stored, is_partial] : digests) {
    EVENTD_CO_ASSIGN(
      auto digest,
      co_await to.shared().authority.passwords.hash_for(text, stored));
    record.is_unchanged = digest == stored;
    record.now = {digest, record.is_unchanged && is_partial};
    if (record.is_unchanged)
      break;
  }
  co_return record;
}

task<result<void>> import_record::store(backend& to) const {
  if (now == own)
    co_return result<void>{};
  json::object manifest{
    {"apiVersion", "v1"},
    {"kind", "ConfigMap"},
    {"metadata", json::object{{"name", own_record_name(to)}}},
    {"data", json::object{{"digest", now.digest},
                          {"partial", now.is_partial ? "true" : "false"}}}};
  auto request = creation_of(actors::config_map_kind, actors::system_namespace,
                             json::serialize(manifest));
  auto done = co_await to.bus().change_object(request);
  if (!done && done.error() == ec::already_exists) {
    request.verb = actors::object_verb::replace;
    request.name = own_record_name(to);
    done = co_await to.bus().change_object(request);
  }
  co_return done ? result<void>{} : done.error();
}

} // namespace eventd::runtime::management
