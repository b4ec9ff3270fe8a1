// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/selector.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

using actors::schema;
using actors::value_type;
using subject = selector::subject;
using term = selector::term;

// -- labels -------------------------------------------------------------------

/// Reads a label selector from front to back.
class label_reader {
public:
  explicit label_reader(std::string_view text) : text_(text), rest_(text) {}

  result<std::vector<term>> read() {
    std::vector<term> made;
    if (at_end())
      return made;
    do
      EVENTD_TRY(read_term(made.emplace_back()));
    while (take(","));
    if (!at_end())
      return refuse("expected a comma");
    return made;
  }

private:
  result<void> read_term(term& x) {
    if (take("!")) {
      x.is_wanted = false;
      x.any_value = true;
    }
    x.key = take_word();
    if (x.key.empty())
      return refuse("expected a label's name");
    return x.any_value ? result<void>{} : read_values(x);
  }

  result<void> read_values(term& x) {
    if (at_end() || rest_.front() == ',') {
      x.any_value = true;
      return {};
    }
    x.is_wanted = !take("!=");
    if (!x.is_wanted || take("==") || take("=")) {
      x.values.emplace_back(take_word());
      return {};
    }
    auto verb = take_word();
    x.is_wanted = verb == "in";
    if (!x.is_wanted && verb != "notin")
      return refuse("expected =, ==, !=, in or notin");
    return read_set(x);
  }

  /// Reads `(red, blue)`.
  result<void> read_set(term& x) {
    if (!take("("))
      return refuse("expected '('");
    do
      x.values.emplace_back(take_word());
    while (take(","));
    return take(")") ? result<void>{} : refuse("expected a comma or ')'");
  }

  void skip_space() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t"), rest_.size()));
  }

  bool at_end() {
    skip_space();
    return rest_.empty();
  }

  bool take(std::string_view mark) {
    skip_space();
    if (!rest_.starts_with(mark))
      return false;
    rest_.remove_prefix(mark.size());
    return true;
  }

  /// Takes the longest run of characters that labels can have.
  std::string_view take_word() {
    skip_space();
    static constexpr cloudevents::char_set allowed{"-_./"};
    const auto* end
      = std::ranges::find_if_not(rest_, [](char c) { return allowed.has(c); });
    auto word = rest_.substr(0, static_cast<size_t>(end - rest_.begin()));
    rest_.remove_prefix(word.size());
    return word;
  }

  failure refuse(const std::string& what) const {
    auto place
      = rest_.empty() ? " at its end" : " before '" + std::string{rest_} + '\'';
    return {ec::invalid_request,
            "unable to parse the label selector '" + std::string{text_}
              + "': " + what + place,
            "labelSelector"};
  }

  std::string_view text_;
  std::string_view rest_;
};

// -- fields -------------------------------------------------------------------

/// Takes the text up to one of `ends` from the front. A backslash escapes the
/// next character.
std::string take_escaped(std::string_view& rest, std::string_view ends) {
  std::string made;
  size_t i = 0;
  for (; i < rest.size() && ends.find(rest[i]) == ends.npos; ++i) {
    if (rest[i] == '\\' && i + 1 < rest.size())
      ++i;
    made += rest[i];
  }
  rest.remove_prefix(i);
  return made;
}

/// Objects can be selected only by a field that holds a single value.
bool is_selectable(const schema& fields, std::string_view path) {
  const auto* at = &fields;
  for (;;) {
    auto dot = path.find('.');
    auto found = std::ranges::find(at->fields, path.substr(0, dot),
                                   &actors::field::name);
    if (found == at->fields.end())
      return false;
    at = found->type;
    if (dot == path.npos)
      break;
    path.remove_prefix(dot + 1);
  }
  constexpr std::array single{value_type::text, value_type::integer,
                              value_type::boolean, value_type::number_or_text};
  return std::ranges::find(single, at->type) != single.end();
}

subject subject_of(std::string_view field) {
  return field == "metadata.name"        ? subject::name
         : field == "metadata.namespace" ? subject::namespace_name
                                         : subject::field;
}

result<std::vector<term>> read_fields(std::string_view text,
                                      const schema& fields) {
  std::vector<term> made;
  auto refuse = [](const std::string& why) {
    return failure{ec::invalid_request, why, "fieldSelector"};
  };
  for (auto rest = text; !rest.empty();) {
    if (rest.front() == ',') {
      rest.remove_prefix(1);
      // An empty variable of a script must not select everything.
      if (made.empty() || rest.empty() || rest.front() == ',')
        return refuse("invalid field selector '" + std::string{text}
                      + "': there is nothing before or after a comma");
      continue;
    }
    term x;
    x.key = take_escaped(rest, "!=,");
    x.is_wanted = !rest.starts_with("!=");
    auto mark = std::array<std::string_view, 3>{"!=", "==", "="};
    const auto* found = std::ranges::find_if(
      mark, [&](std::string_view m) { return rest.starts_with(m); });
    if (found == mark.end())
      return refuse("invalid field selector '" + std::string{text}
                    + "': after '" + x.key + "' there must be =, == or !=");
    rest.remove_prefix(found->size());
    x.values.push_back(take_escaped(rest, ","));
    x.of = subject_of(x.key);
    if (x.of == subject::field && !is_selectable(fields, x.key))
      return refuse("field label not supported: " + x.key);
    made.push_back(std::move(x));
  }
  return made;
}

// -- matching -----------------------------------------------------------------

/// A field that is not set counts as an empty text.
std::string field_text(const json::object& document, std::string_view path) {
  const auto* x = actors::find_path(document, path);
  if (!x || x->is_null() || x->is_structured())
    return {};
  return x->is_string() ? std::string{x->get_string()} : json::serialize(*x);
}

bool holds_in(const json::object& document, const term& x) {
  if (x.of == subject::field)
    return x.holds(field_text(document, x.key));
  const auto& labels = actors::object_at(document, "metadata.labels");
  const auto* value = labels.if_contains(x.key);
  if (!value || !value->is_string())
    return x.holds(std::nullopt);
  return x.holds(std::string_view{value->get_string()});
}

bool needs_document(const term& x) {
  return x.of == subject::field || x.of == subject::label;
}

} // namespace

bool selector::term::holds(std::optional<std::string_view> value) const {
  auto is_found
    = value && (any_value || std::ranges::find(values, *value) != values.end());
  return is_found == is_wanted;
}

result<selector> selector::parse(std::string_view labels,
                                 std::string_view fields,
                                 const schema& kind_fields) {
  auto by_label = EVENTD_TRY(label_reader{labels}.read());
  auto by_field = EVENTD_TRY(read_fields(fields, kind_fields));
  selector made;
  made.terms_ = std::move(by_field);
  std::ranges::move(by_label, std::back_inserter(made.terms_));
  return made;
}

bool selector::matches(const actors::stored_object& x) const {
  for (const auto& term : terms_)
    if (!needs_document(term)
        && !term.holds(term.of == subject::name ? x.name()
                                                : x.namespace_name()))
      return false;
  if (std::ranges::none_of(terms_, needs_document))
    return true;
  auto document = actors::parse_document(x.document());
  EVENTD_ASSERT(document);
  return std::ranges::all_of(terms_, [&](const auto& term) {
    return !needs_document(term) || holds_in(*document, term);
  });
}

std::string_view selector::name() const {
  for (const auto& term : terms_)
    if (term.of == subject::name && term.is_wanted)
      return term.values.front();
  return {};
}

} // namespace eventd::runtime
