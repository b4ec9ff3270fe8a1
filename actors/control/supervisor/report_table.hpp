// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/protocol/node_requests.hpp"

namespace eventd::actors {

/// Returns the prefix of the keys of one object's reports. With an empty `name`
/// it covers the namespace, and with an empty `namespace_name` all reports.
inline std::string report_prefix(std::string_view namespace_name,
                                 std::string_view name) {
  if (namespace_name.empty())
    return {};
  auto made = std::string{namespace_name} + '/';
  return name.empty() ? made : made.append(name) + ' ';
}

/// The newest report of each actor of one kind. Reading costs time only for the
/// reports that are returned, however many others there are. Threads: one.
template <class T>
class report_table {
public:
  /// Reports are numbered from the time of the start on, so that a reader who
  /// has a number from before a restart gets all of them.
  void start_at(int64_t wall_ms) {
    last_ = static_cast<uint64_t>(wall_ms) << 20U;
  }

  void put(const std::string& key, T report) {
    auto& x = rows_[key];
    keys_.erase(x.number);
    x.report = std::move(report);
    x.number = ++last_;
    keys_.emplace(x.number, key);
  }

  void erase(const std::string& key) {
    if (auto x = rows_.extract(key))
      keys_.erase(x.mapped().number);
  }

  /// Requires that there is a report with this key.
  const T& at(const std::string& key) const { return rows_.at(key).report; }

  std::vector<T> with_prefix(const std::string& prefix) const {
    return find({prefix});
  }

  std::vector<T> find(const report_query& what) const {
    std::vector<T> found;
    for (const auto& prefix : what.chosen.empty() ? std::span{&what.prefix, 1}
                                                  : std::span{what.chosen})
      for (auto i = rows_.lower_bound(prefix);
           i != rows_.end() && i->first.starts_with(prefix); ++i)
        found.push_back(i->second.report);
    return found;
  }

  /// Returns the number of the newest report.
  uint64_t last() const { return last_; }

  /// Returns the reports with a higher number. It returns all of them for 0,
  /// and for a number that this table has not given out.
  std::vector<T> after(uint64_t number) const {
    std::vector<T> found;
    for (auto i = keys_.upper_bound(number > last_ ? 0 : number);
         i != keys_.end(); ++i)
      found.push_back(at(i->second));
    return found;
  }

private:
  struct row {
    T report{};
    uint64_t number = 0;
  };

  std::map<std::string, row> rows_;
  std::map<uint64_t, std::string> keys_; ///< By the number of their report.
  uint64_t last_ = 0;
};

} // namespace eventd::actors
