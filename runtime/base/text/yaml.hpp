// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// What a text of manifests is written in.
enum class manifest_format : uint8_t {
  guess, ///< JSON if it begins with '[', or '{' and no bare key; else YAML.
  json,
  yaml,
};

/// Turns JSON (one value) or YAML (any number of documents) into JSON values,
/// read by `decoded_lines`. Empty documents are left out. YAML is
/// typed by its core schema: `yes` and `"1"` are strings, `1` and `0x1f` are
/// numbers, `~` is null. A repeated key is refused, and so is a tag that is not
/// of the core schema. Aliases are expanded, so the result holds no reference.
/// A merge key (`<<: *a`, `<<: [*a, *b]`) adds the members that neither the
/// object nor an earlier element of the list has
/// (https://yaml.org/type/merge.html).
/// Threads: any. Blocking: never; time is bounded by the limits below.
/// @errors `ec::payload_too_large`: longer than `limits::manifest_bytes_max`.
///   `ec::invalid_request`: not UTF-8, not well formed, deeper than
///   `limits::json_depth_max`, more than `limits::yaml_aliases_max` aliases or
///   `limits::manifest_values_max` values, or more than
///   `limits::yaml_copied_bytes_max` bytes to copy for anchors and aliases. The
///   detail begins with "line L, column C", and `field` is "L:C"; both count
///   from 1, columns in bytes.
result<std::vector<boost::json::value>>
parse_manifests(std::string_view bytes,
                manifest_format format = manifest_format::guess);

/// Returns "; " and the likely cause of an error in `line`, which counts from
/// 0, or else "". It looks for traces of an editor or a web page, also in the
/// line before, because the parser may notice them late.
std::string yaml_hint(std::string_view text, int line);

} // namespace eventd::runtime
