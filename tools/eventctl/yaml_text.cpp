// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/yaml_text.hpp"

#include <string_view>

#include <boost/json/serialize.hpp>
#include <yaml-cpp/emitter.h>
#include <yaml-cpp/emittermanip.h>
#include <yaml-cpp/node/convert.h>
#include <yaml-cpp/node/impl.h>
#include <yaml-cpp/node/node.h>

#include "storage/model/ascii.hpp"
#include "tools/client/problem.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// Whether a plain scalar of this text would be read back as the same string.
bool is_plain_string(const std::string& x) {
  if (x.empty() || x != tools::printable(x) || x == "~"
      || x.find_first_of(":#{}[],&*!|>'\"%@`\\\n\t") != x.npos
      || x.front() == ' ' || x.back() == ' ' || x.front() == '-'
      || x.front() == '?' || x.front() == '.' || x.front() == '+'
      || (x.front() >= '0' && x.front() <= '9'))
    return false;
  YAML::Node node{x};
  bool truth;
  return !YAML::convert<bool>::decode(node, truth) && x != "null" && x != "Null"
         && x != "NULL";
}

/// Whether a text has several lines, and nothing that a terminal would obey:
/// no character of Unicode's Cc but tabs and line feeds.
bool is_lines(std::string_view x) {
  constexpr char deleted = '\x7f';
  constexpr char first_of_two = '\xc2'; // Of U+0080 to U+00BF.
  char before = 0;
  for (auto c : x) {
    auto is_low = c >= 0 && c < ' ' && c != '\n' && c != '\t';
    if (is_low || c == deleted || (before == first_of_two && c < '\xa0'))
      return false;
    before = c;
  }
  return x.substr(0, x.find_last_not_of('\n') + 1).find('\n') != x.npos;
}

void emit(YAML::Emitter& out, const json::value& x, bool for_people) {
  if (auto object = x.if_object()) {
    out << (object->empty() ? YAML::Flow : YAML::Block) << YAML::BeginMap;
    for (auto& member : *object) {
      out << YAML::Key << std::string{std::string_view{member.key()}}
          << YAML::Value;
      emit(out, member.value(), for_people);
    }
    out << YAML::EndMap;
  } else if (auto array = x.if_array()) {
    out << (array->empty() ? YAML::Flow : YAML::Block) << YAML::BeginSeq;
    for (auto& item : *array)
      emit(out, item, for_people);
    out << YAML::EndSeq;
  } else if (auto text = x.if_string()) {
    std::string plain{std::string_view{*text}};
    if (for_people && is_lines(plain)) {
      plain.erase(plain.find_last_not_of('\n') + 1);
      out << YAML::Literal;
    } else if (!is_plain_string(plain)) {
      out << YAML::DoubleQuoted;
    }
    out << plain;
  } else if (x.is_null()) {
    out << YAML::Null;
  } else {
    out << json::serialize(x);
  }
}

/// Escapes U+007F to U+009F, which a terminal may obey. They are only in quoted
/// strings, where JSON and YAML have the same escape.
std::string with_escapes(std::string_view text) {
  std::string out;
  for (unsigned char c : text) {
    auto is_second = out.ends_with('\xc2') && c < 0xa0;
    if (is_second)
      out.pop_back();
    if (is_second || c == 0x7f)
      ascii::append_hex(out.append("\\u00"), c);
    else
      out += static_cast<char>(c);
  }
  return out;
}

std::string written(const json::value& x, bool for_people) {
  YAML::Emitter out;
  out.SetIndent(2);
  out.SetNullFormat(YAML::LowerNull);
  emit(out, x, for_people);
  return with_escapes(out.c_str()) + "\n";
}

void indent(std::string& out, const json::value& x, size_t depth) {
  auto line = [&out](size_t n) { out += "\n" + std::string(2 * n, ' '); };
  auto separator = "";
  if (auto object = x.if_object(); object && !object->empty()) {
    out += "{";
    for (auto& member : *object) {
      out += separator;
      separator = ",";
      line(depth + 1);
      out += json::serialize(member.key()) + ": ";
      indent(out, member.value(), depth + 1);
    }
    line(depth);
    out += "}";
  } else if (auto array = x.if_array(); array && !array->empty()) {
    out += "[";
    for (auto& item : *array) {
      out += separator;
      separator = ",";
      line(depth + 1);
      indent(out, item, depth + 1);
    }
    line(depth);
    out += "]";
  } else {
    out += json::serialize(x);
  }
}

} // namespace

std::string to_yaml(const json::value& x) {
  return written(x, false);
}

std::string to_readable_yaml(const json::value& x) {
  return written(x, true);
}

std::string to_pretty_json(const json::value& x) {
  std::string out;
  indent(out, x, 0);
  return with_escapes(out) + "\n";
}

} // namespace eventd::eventctl
