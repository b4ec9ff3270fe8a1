// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/watch.hpp"

#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "runtime/base/net/clock.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/event_stream.hpp"
#include "tools/client/problem.hpp"
#include "tools/client/retry.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

/// Returns the resourceVersion from which to continue after this change. A
/// Table has it in its rows.
std::string version_of(const json::value& x) {
  if (const auto& rows = array_at(x, {"rows"}); !rows.empty())
    if (auto found
        = text_at(rows.back(), {"object", "metadata", "resourceVersion"});
        !found.empty())
      return found;
  return text_at(x, {"metadata", "resourceVersion"});
}

/// Prints objects one after the other. A column keeps its width unless a cell
/// needs more.
class change_printer {
public:
  change_printer(const globals& shared, const listing& what, row_style style,
                 bool with_type)
    : format_(format_of(shared)), colors_(colors_of(shared)),
      with_type_(with_type), kind_(what.kind), rows_(what.kind, style) {}

  void print(const std::string& type, const json::value& x) {
    if (is_table(format_)) {
      print_rows(type, x);
    } else if (auto items = find_at(x, {"items"}); items && items->is_array()) {
      for (auto& each : items->get_array())
        print_object(type, each);
    } else {
      print_object(type, x);
    }
    std::cout.flush();
  }

private:
  void print_rows(const std::string& type, const json::value& x) {
    auto rows = rows_.read(x, runtime::wall_ms());
    if (rows.empty())
      // Print the header with the first row, so that their widths match.
      return;
    if (with_type_)
      for (auto& row : rows)
        row.insert(row.begin(), type);
    if (!std::exchange(has_header_, true)) {
      rows.insert(rows.begin(), rows_.header());
      if (with_type_)
        rows.front().insert(rows.front().begin(), "EVENT");
    }
    if (widths_.empty() && with_type_)
      widths_ = {std::string_view{"MODIFIED"}.size()};
    std::cout << to_text(rows, colors_, widths_);
  }

  void print_object(const std::string& type, const json::value& x) {
    auto shown = with_type_ ? json::value{{"type", type}, {"object", x}} : x;
    if (format_ == output_format::yaml)
      std::cout << "---\n" << to_yaml(shown);
    else if (format_ == output_format::name)
      std::cout << (with_type_ ? type + " " : "") << kind_.qualified() << '/'
                << text_at(x, {"metadata", "name"}) << '\n';
    else
      std::cout << json::serialize(shown) << '\n';
  }

  output_format format_;
  bool colors_;
  bool with_type_;
  bool has_header_ = false;
  kind kind_;
  row_reader rows_;
  std::vector<size_t> widths_;
};

/// Objects as the server last sent them, by namespace, name and uid. So an
/// object that was deleted and created again counts as another one.
using object_texts = std::map<std::string, std::string>;

/// Takes a list, a Table or one object apart. A row becomes a Table of its own.
object_texts texts_of(const json::value& x) {
  object_texts out;
  auto add = [&out](const json::value& object, const json::value& whole) {
    std::string key;
    for (auto part : {"namespace", "name", "uid"})
      key += text_at(object, {"metadata", part}) + ' ';
    out[key] = json::serialize(whole);
  };
  if (text_at(x, {"kind"}) == "Table") {
    for (const auto& row : array_at(x, {"rows"}))
      if (auto object = find_at(row, {"object"}))
        add(*object,
            json::object{{"kind", "Table"}, {"rows", json::array(1, row)}});
  } else if (find_at(x, {"items"}) != nullptr) {
    for (const auto& object : array_at(x, {"items"}))
      add(object, object);
  } else {
    add(x, x);
  }
  return out;
}

/// Lists the objects, and then follows their changes.
class watcher {
public:
  watcher(tools::http_client server, listing what, change_printer printer)
    : stream_(std::move(server)), what_(std::move(what)),
      printer_(std::move(printer)) {}

  /// @returns why it ended
  failure run() {
    for (;;) {
      auto done = version_.empty() ? list() : follow();
      if (done) {
        again_.reset();
        continue;
      }
      auto why = done.error();
      // If the first list has never arrived, the address may be wrong.
      if (!has_listed_ || !again_.wait_after(why))
        return why;
    }
  }

private:
  result<void> list() {
    auto found = EVENTD_TRY(fetch_all(stream_.client(), what_));
    auto before = std::exchange(known_, texts_of(found));
    for (const auto& [key, text] : before)
      if (!known_.contains(key))
        if (auto gone = parse_answer(text))
          printer_.print("DELETED", *gone);
    printer_.print("ADDED", found);
    version_ = text_at(found, {"metadata", "resourceVersion"});
    has_listed_ = true;
    if (version_.empty())
      return failure{ec::internal, "the list has no resourceVersion"};
    return {};
  }

  /// Prints changes until the server ends its answer.
  result<void> follow() {
    auto begun = stream_.open(what_.watch_request(version_));
    if (!begun)
      return after(begun.error());
    for (;;) {
      auto lines = stream_.next();
      // After a silence we ask again, which shows whether the server is alive.
      if (!lines && lines.error() == ec::timeout)
        return {};
      if (!lines)
        return lines.error();
      if (lines->empty())
        return {};
      again_.reset();
      for (auto rest = *lines; !rest.empty();) {
        auto line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(line.size() + 1);
        if (auto taken = take(line); !taken)
          return after(taken.error());
        if (version_.empty())
          return {};
      }
    }
  }

  result<void> take(std::string_view line) {
    auto change = EVENTD_TRY(parse_answer(line));
    auto type = text_at(change, {"type"});
    auto object = find_at(change, {"object"});
    if (object == nullptr)
      return failure{ec::internal,
                     "the server sent a change without an object"};
    if (type == "ERROR")
      return tools::failure_of(
        static_cast<unsigned>(
          parse_number(text_at(*object, {"code"})).value_or(0)),
        json::serialize(*object));
    if (type != "BOOKMARK") {
      printer_.print(type, *object);
      remember(type, *object);
    }
    if (auto version = version_of(*object); !version.empty())
      version_ = version;
    return {};
  }

  void remember(const std::string& type, const json::value& object) {
    for (auto& [key, text] : texts_of(object))
      if (type == "DELETED")
        known_.erase(key);
      else
        known_[key] = std::move(text);
  }

  /// Starts over with a new list if the server no longer has the changes.
  /// Returns any other failure.
  result<void> after(const failure& why) {
    if (why != ec::offset_trimmed)
      return why;
    std::cerr
      << "the server no longer has the missed changes; listing all again\n";
    version_.clear();
    return {};
  }

  tools::event_stream stream_;
  listing what_;
  change_printer printer_;
  std::string version_; ///< Where the watch continues. If empty, list first.
  object_texts known_;  ///< A new list shows which of these have been deleted.
  bool has_listed_ = false;
  tools::retry again_;
};

} // namespace

exit_code watch(const globals& shared, tools::http_client server,
                const listing& what, row_style style, bool with_type) {
  tools::catch_interrupts();
  watcher all{std::move(server), what,
              change_printer{shared, what, style, with_type}};
  auto why = all.run();
  // Ctrl-C is the normal way to end a watch.
  return tools::interrupted() ? exit_code::ok : tools::report(why);
}

} // namespace eventd::eventctl
