// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/objects.hpp"

#include <utility>

#include "actors/protocol/field_text.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

template <class T>
bool read_word(std::string_view value, T last, T& out) {
  if (value.size() != 1 || value[0] < '0'
      || value[0] > '0' + static_cast<char>(last))
    return false;
  out = static_cast<T>(value[0] - '0');
  return true;
}

} // namespace

std::string encode(const object_request& x) {
  field_writer out;
  out.number("verb", static_cast<uint64_t>(x.verb));
  out.text("group", x.group);
  out.text("version", x.version);
  out.text("plural", x.plural);
  out.text("namespace", x.namespace_name);
  out.text("name", x.name);
  out.text("subresource", x.subresource);
  out.text("body", x.body);
  out.number("patch", static_cast<uint64_t>(x.patch));
  out.text("manager", x.field_manager);
  out.number("force", x.force);
  out.number("dry", x.dry_run);
  out.number("validation", static_cast<uint64_t>(x.validation));
  out.number("dependents", static_cast<uint64_t>(x.dependents));
  out.text("uid", x.uid);
  out.text("wanted", x.version_wanted);
  out.number("administrator", x.is_by_administrator);
  out.number("programs", x.may_run_programs);
  return out.end();
}

result<object_request> decode_object_request(std::string_view text) {
  object_request x;
  const std::pair<std::string_view, std::string*> texts[]{
    {"group", &x.group},   {"version", &x.version},
    {"plural", &x.plural}, {"namespace", &x.namespace_name},
    {"name", &x.name},     {"subresource", &x.subresource},
    {"body", &x.body},     {"manager", &x.field_manager},
    {"uid", &x.uid},       {"wanted", &x.version_wanted}};
  auto done
    = read_fields(text, [&](std::string_view name, std::string_view value) {
        for (const auto& [known, place] : texts)
          if (name == known) {
            *place = value;
            return true;
          }
        if (name == "verb")
          return read_word(value, object_verb::remove, x.verb);
        if (name == "patch")
          return read_word(value, patch_kind::strategic, x.patch);
        if (name == "validation")
          return read_word(value, field_validation::ignore, x.validation);
        if (name == "dependents")
          return read_word(value, propagation::orphan, x.dependents);
        if (name == "force")
          x.force = true;
        if (name == "dry")
          x.dry_run = true;
        if (name == "administrator")
          x.is_by_administrator = true;
        if (name == "programs")
          x.may_run_programs = true;
        return true;
      });
  if (!done)
    return done.error();
  return x;
}

std::string encode(const object_response& x) {
  field_writer out;
  out.number("created", x.created);
  out.number("gone", x.gone);
  out.number("at", x.version);
  out.text("body", x.body);
  for (const auto& warning : x.warnings)
    out.text("warning", warning);
  return out.end();
}

result<object_response> decode_object_response(std::string_view text) {
  object_response x;
  auto done
    = read_fields(text, [&](std::string_view name, std::string_view value) {
        if (name == "created")
          x.created = true;
        if (name == "gone")
          x.gone = true;
        if (name == "at")
          x.version = parse_number(value).value_or(0);
        if (name == "body")
          x.body = value;
        if (name == "warning")
          x.warnings.emplace_back(value);
        return true;
      });
  if (!done)
    return done.error();
  return x;
}

} // namespace eventd::actors
