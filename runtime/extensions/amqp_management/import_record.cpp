// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/import_record.hpp"

#include <filesystem>
#include <set>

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
                             std::string{access::system_namespace}, ""};
  EVENTD_CO_ASSIGN(auto found, co_await to.bus().find_objects(query));
  import_record record;
  std::set<std::string> digests;
  for (const auto& object : found.objects) {
    if (!object->name().starts_with(record_prefix))
      continue;
    std::string stored{actors::string_at(
      actors::parse_document(object->document()).value(), "data.digest")};
    if (object->name() == own_record_name(to))
      record.own_digest = stored;
    digests.insert(std::move(stored));
  }
  // Up to 0.14, this file was the only trace of an import.
  std::error_code ignored;
  record.has_any
    = !digests.empty()
      || std::filesystem::exists(
        to.shared().options.data_dir + "/IMPORTED_LOGINS", ignored);
  if (digests.empty() || !record.own_digest.empty())
    digests = {record.own_digest};
  access::given_password text{canonical_text(given)};
  for (const auto& stored : digests) {
    EVENTD_CO_ASSIGN(
      auto digest,
      co_await to.shared().authority.passwords.hash_for(text, stored));
    record.digest = digest;
    record.is_unchanged = digest == stored;
    if (record.is_unchanged)
      break;
  }
  co_return record;
}

task<result<void>> import_record::store(backend& to) const {
  if (digest == own_digest)
    co_return result<void>{};
  json::object manifest{
    {"apiVersion", "v1"},
    {"kind", "ConfigMap"},
    {"metadata", json::object{{"name", own_record_name(to)}}},
    {"data", json::object{{"digest", digest}}}};
  auto request = creation_of(actors::config_map_kind, access::system_namespace,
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
