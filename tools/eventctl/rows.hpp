// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "tools/eventctl/kind.hpp"
#include "tools/eventctl/table.hpp"

/// Turns objects into the rows of a table. Pure; any thread.
namespace eventd::eventctl {

/// Returns the header and rows for plain objects. "Channel" has NAME URL AGE
/// READY REASON STORAGE RETENTION EVENTS SIZE, "Subscription" has NAME AGE LAG
/// READY REASON FAILED DELIVERY PENDING OLDEST, and other kinds have NAME AGE
/// READY REASON. `with_namespace` puts NAMESPACE first.
std::vector<table_row> rows_of(const std::string& kind,
                               const std::vector<boost::json::value>& items,
                               bool with_namespace, int64_t now_ms);

struct row_style {
  bool with_namespace = false; ///< In the first column.
  bool with_kind = false; ///< "channel.messaging.knative.dev/orders" as NAME.
  bool wide = false;      ///< All columns that the server has.
  /// NAME is the name in AMQP. Otherwise that comes last, because scripts count
  /// the columns, and pass NAME to kubectl.
  bool for_person = false;
};

/// Turns the server's answers into rows. They may be Tables, lists or single
/// objects. A Table brings its own columns, but only the first Table of a watch
/// has to name them.
class row_reader {
public:
  row_reader(kind of, row_style style) : kind_(std::move(of)), style_(style) {}

  /// Returns the rows of an answer, without the header.
  std::vector<table_row> read(const boost::json::value& answer, int64_t now_ms);

  /// Returns the names of the columns, once an answer has been read.
  const table_row& header() const { return header_; }

private:
  struct column {
    size_t cell;
    bool is_name;
  };

  void read_columns(const boost::json::array& definitions);
  std::vector<table_row> read_table(const boost::json::value& answer);
  void name_row(table_row& row, const std::string& amqp_name);

  kind kind_;
  row_style style_;
  table_row header_;
  std::vector<column> columns_; ///< Those that are shown.
  size_t amqp_cell_ = SIZE_MAX; ///< A hidden column with the name in AMQP.
};

} // namespace eventd::eventctl
