// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/import_record.hpp"

#include <filesystem>
#include <map>

#include <boost/json/serialize.hpp>

#include "runtime/gateway/bus/system_records.hpp"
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
  EVENTD_CO_ASSIGN(auto all,
                   co_await find_records(to.bus(), std::string{record_prefix}));
  import_record record;
  // Records that are older than this node's own are outdated, and are skipped.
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
  json::object data{{"digest", now.digest},
                    {"partial", now.is_partial ? "true" : "false"}};
  co_return co_await put_record(to.bus(), own_record_name(to), data);
}

} // namespace eventd::runtime::management
