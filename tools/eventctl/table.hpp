// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

/// Tables for a person, and what stands in them. Pure; any thread.
namespace eventd::eventctl {

using table_row = std::vector<std::string>;

/// Lines with columns of equal width, three spaces between, as kubectl does.
/// With `colors`, cells "True" are green and "False" red. A control character
/// becomes a space.
std::string to_text(const std::vector<table_row>& rows, bool colors);

/// The same, with columns that are at least as wide as `widths`, which is then
/// what they are: tables that are printed in pieces keep their columns.
std::string to_text(std::vector<table_row> rows, bool colors,
                    std::vector<size_t>& widths);

/// A value without quotes; "" for null. Numbers and booleans as JSON writes
/// them.
std::string text_of(const boost::json::value& x);

/// `text_of` the value at a path of member names, "" if there is none.
std::string text_at(const boost::json::value& from,
                    std::initializer_list<const char*> path);

/// The value at a path, or null.
const boost::json::value* find_at(const boost::json::value& from,
                                  std::initializer_list<const char*> path);

/// The array at a path. It is empty if there is none.
const boost::json::array& array_at(const boost::json::value& from,
                                   std::initializer_list<const char*> path);

/// The name of a queue or exchange in AMQP, or "" if it is that of the object.
std::string amqp_name_of(const boost::json::value& resource);

/// 90 s as "90s", 3 h as "3h", as kubectl shows ages.
std::string short_age(int64_t ms);

/// 1536 as "1.5Ki", as flags take a size.
std::string short_size(uint64_t bytes);

/// What matters about the log of a Channel or Broker. Unknown parts are empty.
struct log_facts {
  std::string storage;   ///< "disk", "memory", or the name of an engine.
  std::string retention; ///< "30d", or with other limits "30d,10Gi,500events".
  std::string events;
  std::string size;
};

log_facts log_facts_of(const boost::json::value& resource);

/// Age since metadata.creationTimestamp, or "<unknown>".
std::string age_of(const boost::json::value& resource, int64_t now_ms);

} // namespace eventd::eventctl
