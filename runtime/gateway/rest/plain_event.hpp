// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/cloudevents/cloudevents.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// A request whose body is the data of an event, and whose URL names the type.
/// It adds the missing `ce-` headers, so that the request can be read in binary
/// mode like any other. Threads: any. Blocking: never.
class plain_event {
public:
  /// Returns null if the request is a CloudEvent already, or names no type.
  /// @param channel its key, from which the default source is made
  /// @pre `headers` outlives the result
  /// @errors `ec::invalid_request`: a parameter is unknown, empty or repeated
  static result<std::unique_ptr<plain_event>>
  read(std::string_view channel, std::string_view query,
       std::span<const cloudevents::field> headers);

  std::span<const cloudevents::field> fields() const { return fields_; }

  /// Sets `time`, unless the sender has.
  void set_time(int64_t wall_ms);

  /// Finds the slips that would keep the data from being read as JSON.
  void look_at(std::string_view body);
  std::string_view warning() const { return warning_; }

  const std::string& id() const { return attributes_.at("id").value; }
  /// Whether the sender has chosen the id, so that a retry has the same one.
  bool has_given_id() const { return has_given_id_; }
  const std::string& source() const { return attributes_.at("source").value; }
  /// Returns the id, percent-encoded as in the header `ce-id`.
  const std::string& encoded_id() const { return attributes_.at("id").encoded; }

private:
  struct attribute {
    std::string value;
    std::string encoded;
    std::string header;
  };

  result<void> set(const std::string& name, std::string_view value,
                   const std::string& origin);
  result<void> take_query(std::string_view query);
  result<void> take_headers(std::span<const cloudevents::field> headers);

  std::map<std::string, attribute> attributes_; ///< `fields_` points into it.
  std::vector<cloudevents::field> fields_;
  std::string time_;
  std::string_view warning_;
  bool has_given_id_ = false;
};

} // namespace eventd::runtime
