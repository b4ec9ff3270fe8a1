// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/text/parsing.hpp"
#include "actors/base/text/quantity.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

/// More limits than this are refused. It is enough for every kind.
constexpr size_t quota_keys_max = 200;

/// Lists the limits as Kubernetes does: "secrets: 1/10, services: 0/2".
std::string requests_of_quota(const json::object& document) {
  std::string made;
  const auto& used = object_at(document, "status.used");
  for (const auto& [key, hard] : object_at(document, "status.hard")) {
    const auto* now = used.if_contains(key);
    made += (made.empty() ? "" : ", ") + std::string{key} + ": "
            + (now ? quantity_text(*now) : "0") + '/' + quantity_text(hard);
  }
  return made;
}

namespace quota_parts {

constexpr schema quantity{value_type::text, {}, nullptr, "quantity"};
constexpr schema quantities{value_type::map, {}, &quantity};

constexpr object_schema term({
  {"scopeName", &schemas::text, "Stored, but has no effect.", 1},
  {"operator", &schemas::text, "Stored, but has no effect.", 2},
  {"values", &schemas::texts, "Stored, but has no effect.", 3},
});
constexpr schema terms{value_type::list, {}, &term};
constexpr object_schema selector({
  {"matchExpressions", &terms, "Stored, but has no effect.", 1},
});

constexpr object_schema spec({
  {"hard", &quantities,
   "The limits: requests.storage for the stored bytes of all channels and "
   "Brokers, count/RESOURCE.GROUP for the objects of one kind, and "
   "eventd.dev/objects for those of all kinds.",
   1},
  {"scopes", &schemas::texts,
   "Stored, but has no effect: the limits hold for the whole namespace.", 2},
  {"scopeSelector", &selector,
   "Stored, but has no effect: the limits hold for the whole namespace.", 3},
});

constexpr object_schema status({
  {"hard", &quantities, "The limits.", 1},
  {"used", &quantities, "How much of each limit the namespace uses.", 2},
});

constexpr object_schema whole({
  {"spec", &spec, "What the namespace may use.", 2},
  shapes::status(status, 3),
});

constexpr auto short_names = std::to_array<std::string_view>({"quota"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Request", "status.used", "What is used, and the limit.", false, false,
   requests_of_quota},
  age_column,
});

} // namespace quota_parts

result<void> admit_quota(const json::object& given, const json::object*) {
  const auto& hard = object_at(given, "spec.hard");
  if (hard.size() > quota_keys_max)
    return invalid_field("spec.hard", "must have at most "
                                        + std::to_string(quota_keys_max)
                                        + " limits");
  for (const auto& [key, value] : hard) {
    if (!is_alnum_or(key, "-_./", 253))
      return invalid_field(path_to("spec.hard", key),
                           "must be the name of a resource, such as "
                           "requests.storage or count/secrets");
    if (!parse_quantity(quantity_text(value)))
      return invalid_field(path_to("spec.hard", key),
                           "must be a quantity of at least 0, such as 10, 500M "
                           "or 2Gi");
  }
  return {};
}

} // namespace

std::string quantity_text(const json::value& x) {
  return x.is_string() ? std::string{x.get_string()} : json::serialize(x);
}

const resource_kind resource_quota_kind{
  .group = "",
  .version = "v1",
  .name = "ResourceQuota",
  .plural = "resourcequotas",
  .about = "Limits the objects and the stored bytes of its namespace.",
  .short_names = quota_parts::short_names,
  .since = feature::quotas,
  .fields = &quota_parts::whole,
  .columns = quota_parts::columns,
  .admit = admit_quota,
  // Otherwise, deleting an object that it limits could lift the limit.
  .owners = owner_rule::cluster_scoped,
};

} // namespace eventd::actors
