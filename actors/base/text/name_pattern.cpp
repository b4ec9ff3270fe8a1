// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/name_pattern.hpp"

#include <array>
#include <string>

#define PCRE2_CODE_UNIT_WIDTH 8 // NOLINT(readability-identifier-naming)
#include <pcre2.h>

namespace eventd::actors {

namespace {

constexpr uint32_t match_heap_kib_max = 1'024;

PCRE2_SPTR pcre_text(std::string_view x) {
  return reinterpret_cast<PCRE2_SPTR>(x.empty() ? "" : x.data());
}

/// PCRE's own limit begins anew at each position of the name.
int count_pattern_step(pcre2_callout_block*, void* steps) {
  return ++*static_cast<uint32_t*>(steps) > limits::pattern_steps_max
           ? PCRE2_ERROR_CALLOUT
           : 0;
}

} // namespace

result<name_pattern> name_pattern::compile(std::string_view text) {
  if (text.size() > limits::pattern_bytes_max)
    return failure{ec::invalid_request,
                   "must have at most "
                     + std::to_string(limits::pattern_bytes_max) + " bytes"};
  int error = 0;
  PCRE2_SIZE position = 0;
  name_pattern pattern;
  pattern.code_.reset(pcre2_compile(pcre_text(text), text.size(),
                                    PCRE2_AUTO_CALLOUT, &error, &position,
                                    nullptr),
                      pcre2_code_free);
  if (pattern.code_)
    return pattern;
  std::array<PCRE2_UCHAR, 256> why{};
  auto size
    = std::max(pcre2_get_error_message(error, why.data(), why.size()), 0);
  return failure{ec::invalid_request,
                 "is not a regular expression: "
                   + std::string{why.begin(), why.begin() + size} + " at byte "
                   + std::to_string(position)};
}

std::optional<bool> name_pattern::matches(std::string_view name) const {
  std::unique_ptr<pcre2_match_data, decltype(&pcre2_match_data_free)> data{
    pcre2_match_data_create(1, nullptr), pcre2_match_data_free};
  std::unique_ptr<pcre2_match_context, decltype(&pcre2_match_context_free)>
    bounds{pcre2_match_context_create(nullptr), pcre2_match_context_free};
  uint32_t steps = 0;
  pcre2_set_callout(bounds.get(), count_pattern_step, &steps);
  pcre2_set_heap_limit(bounds.get(), match_heap_kib_max);
  auto found = pcre2_match(code_.get(), pcre_text(name), name.size(), 0, 0,
                           data.get(), bounds.get());
  if (found < 0 && found != PCRE2_ERROR_NOMATCH)
    return {};
  return found >= 0;
}

} // namespace eventd::actors
