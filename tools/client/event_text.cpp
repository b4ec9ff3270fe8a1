// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/event_text.hpp"

#include <algorithm>
#include <cstring>

#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "storage/model/words.hpp"

namespace eventd::tools {

namespace {

/// An extension that a publisher may send back is not a mark.
bool is_mark(std::string_view name, bool for_old_server = false) {
  return name.starts_with("eventd")
         && name != runtime::cloudevents::amqp_extension
         && (for_old_server || !runtime::cloudevents::travels_with_copy(name));
}

bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

/// Walks over JSON text; does not validate what it steps over beyond quotes
/// and brackets.
class scanner {
public:
  explicit scanner(std::string_view text) : text_(text) {}

  size_t at() const { return at_; }
  bool at_end() const { return at_ == text_.size(); }

  void space() {
    while (!at_end() && is_space(text_[at_]))
      ++at_;
  }

  bool take(char c) {
    space();
    if (at_end() || text_[at_] != c)
      return false;
    ++at_;
    return true;
  }

  /// Steps over a string; answers what is between its quotes.
  std::optional<std::string_view> string() {
    if (!take('"'))
      return std::nullopt;
    auto begin = at_;
    for (; at_ < text_.size(); ++at_) {
      if (text_[at_] == '\\')
        ++at_;
      else if (text_[at_] == '"')
        return text_.substr(begin, at_++ - begin);
    }
    at_ = text_.size();
    return std::nullopt;
  }

  /// Steps over any value; answers its text.
  std::optional<std::string_view> value() {
    space();
    auto begin = at_;
    size_t depth = 0;
    while (!at_end()) {
      auto c = text_[at_];
      if (c == '"') {
        if (!string())
          return std::nullopt;
      } else if (c == '{' || c == '[') {
        ++depth;
        ++at_;
      } else if (c == '}' || c == ']' || c == ',') {
        if (depth == 0)
          break;
        if (c != ',')
          --depth;
        ++at_;
      } else {
        ++at_;
        continue;
      }
      if (depth == 0)
        break;
    }
    auto end = at_;
    while (end > begin && is_space(text_[end - 1]))
      --end;
    if (depth != 0 || end == begin)
      return std::nullopt;
    return text_.substr(begin, end - begin);
  }

private:
  std::string_view text_;
  size_t at_ = 0;
};

void note(server_marks& out, std::string_view key, std::string_view value) {
  if (key == "eventdoffset")
    out.offset = parse_number(value);
  else if (key == "eventdtime")
    out.time = value;
  else if (key == "eventdtrace")
    out.trace = value;
}

/// Where the marks of a line begin and end.
struct marks_span {
  size_t begin = 0;
  size_t end = 0;
};

/// Finds the marks where the server writes them: side by side after the other
/// attributes, which are scalars, and before the data. Of valid JSON, text
/// that begins with `,"eventd` is a member's name, because inside a string the
/// quote would be escaped; and where no bracket precedes it, it is a member of
/// the outermost object. None where the line looks otherwise.
std::optional<marks_span> find_marks(std::string_view line, server_marks& out) {
  constexpr std::string_view begin_of_mark = ",\"eventd";
  auto at = line.find(begin_of_mark);
  if (at == std::string_view::npos || line.front() != '{')
    return std::nullopt;
  if (std::memchr(line.data() + 1, '{', at - 1) != nullptr
      || std::memchr(line.data() + 1, '[', at - 1) != nullptr)
    return std::nullopt;
  marks_span span{at, at};
  while (line.substr(span.end, begin_of_mark.size()) == begin_of_mark) {
    auto key = span.end + 2;
    auto key_end = line.find('"', key);
    if (key_end == std::string_view::npos || line.substr(key_end, 3) != "\":\"")
      return std::nullopt;
    if (!is_mark(line.substr(key, key_end - key)))
      break;
    auto value = key_end + 3;
    auto value_end = line.find('"', value);
    // A backslash might escape the quote: let the slow way decide.
    if (value_end == std::string_view::npos
        || std::memchr(line.data() + value, '\\', value_end - value))
      return std::nullopt;
    note(out, line.substr(key, key_end - key),
         line.substr(value, value_end - value));
    span.end = value_end + 1;
  }
  // A stored mark, such as `eventdreplay`, may stand apart from the others.
  return out.offset ? std::optional{span} : std::nullopt;
}

bool keeps_time_as_it_is(std::string_view key) {
  return key == "time" || key == "cloudEventsVersion"
         || key == runtime::cloudevents::amqp_extension;
}

/// Looks at the members after the marks. Usually there is only the data, which
/// the server writes last, and which is too large to walk over.
bool has_time_or_amqp(std::string_view tail) {
  for (scanner in{tail}; in.take(',');) {
    auto key = in.string().value_or("");
    if (keeps_time_as_it_is(key))
      return true;
    if (key == "data" || key == "data_base64" || !in.take(':') || !in.value())
      break;
  }
  return false;
}

std::string_view unquoted(std::string_view value) {
  if (value.size() >= 2 && value.front() == '"' && value.back() == '"')
    return value.substr(1, value.size() - 2);
  return value;
}

} // namespace

result<std::vector<json_member>> members_of(std::string_view object) {
  auto wrong = [&](size_t at) {
    return failure{ec::invalid_event, "the line is not a JSON object (column "
                                        + std::to_string(at + 1) + ")"};
  };
  std::vector<json_member> members;
  scanner in{object};
  if (!in.take('{'))
    return wrong(in.at());
  if (!in.take('}'))
    for (;;) {
      auto key = in.string();
      if (!key || !in.take(':'))
        return wrong(in.at());
      auto value = in.value();
      if (!value)
        return wrong(in.at());
      members.push_back({*key, *value});
      if (in.take('}'))
        break;
      if (!in.take(','))
        return wrong(in.at());
    }
  in.space();
  if (!in.at_end())
    return wrong(in.at());
  return members;
}

result<server_marks> append_unmarked(std::string& out, std::string_view line,
                                     copy_options how) {
  server_marks marks;
  auto add_time = [&] {
    if (!marks.time.empty())
      out.append(R"(,"time":")").append(marks.time).append("\"");
  };
  if (auto span = how.for_old_server || how.may_be_edited
                    ? std::nullopt
                    : find_marks(line, marks)) {
    auto head = line.substr(0, span->begin);
    auto tail = line.substr(span->end);
    out.append(head);
    if (how.keeps_time && !head.contains(R"("time":)")
        && !has_time_or_amqp(tail))
      add_time();
    out.append(tail);
    return marks;
  }
  marks = {};
  auto members = members_of(line);
  if (!members)
    return members.error();
  auto separator = '{';
  for (auto& x : *members) {
    if (is_mark(x.key, how.for_old_server)) {
      note(marks, x.key, unquoted(x.value));
      continue;
    }
    out.push_back(separator);
    separator = ',';
    out.push_back('"');
    out.append(x.key);
    out.append("\":");
    out.append(x.value);
  }
  if (how.keeps_time && separator != '{'
      && std::ranges::none_of(*members, keeps_time_as_it_is, &json_member::key))
    add_time();
  out.append(separator == '{' ? "{}" : "}");
  return marks;
}

} // namespace eventd::tools
