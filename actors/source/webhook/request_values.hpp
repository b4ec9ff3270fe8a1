// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/base/protocol/sources.hpp"
#include "actors/source/webhook/providers.hpp"

/// Finds values in the headers and the body of a webhook. Pure.
namespace eventd::actors::webhooks {

/// Returns the value of the first of these headers that is there, or "".
std::string_view first_header(const hook_request& request,
                              const names& headers);

/// An invalid escape stays as it is (WHATWG URL, "percent-decode").
std::string form_decoded(std::string_view text);

/// Returns the 32 bytes of the SHA-256.
std::string sha256_of(std::string_view bytes);

/// Reads the body only if a field is asked for, and only as far as necessary.
class request_values {
public:
  /// @param request must outlive this
  explicit request_values(const hook_request& request);
  request_values(const request_values&) = delete;
  ~request_values();

  /// Returns the value, which can be any bytes, or "" if no place has one.
  std::string find(const selector& places);

  /// Returns a string, or the raw text of a number or boolean, or else "". If
  /// the body is a form with JSON in its field `payload`, it reads that JSON.
  /// A string that does not fit the body's charset counts as missing.
  std::string field(std::string_view path);

  /// Returns the last field that has not fitted the charset, or "".
  const std::string& unreadable_field() const { return unreadable_field_; }

private:
  struct json_body;

  std::string text_of(std::string_view bytes);
  void open_body();
  std::string any_field(std::string_view path);

  const hook_request& request_;
  bool is_open_ = false;
  bool is_form_ = false;
  bool has_unfit_bytes_ = false;
  std::string unreadable_field_;
  std::unique_ptr<json_body> json_; ///< Null if the body has no JSON.
};

} // namespace eventd::actors::webhooks
