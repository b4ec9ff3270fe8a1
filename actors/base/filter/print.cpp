// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <span>

#include "actors/base/filter/expression.hpp"

namespace eventd::actors::cesql {

namespace {

std::string print_list(std::span<const node> xs) {
  std::string out;
  for (const auto& x : xs)
    out += (out.empty() ? "" : ", ") + print(x);
  return '(' + out + ')';
}

std::string print_operand(const node& parent, size_t i) {
  const auto& x = parent.operands[i];
  auto outer = parent.op->form;
  auto inner = x.op ? x.op->form : syntax::call;
  // Parsers disagree on whether AND or OR comes first, so both get brackets.
  bool is_loose
    = inner < outer || (inner == outer && (i > 0 || outer == syntax::logic));
  // A minus in front of digits would become a part of the literal.
  bool is_signed = outer == syntax::prefix && parent.applies("-")
                   && x.what == node::kind::literal;
  return is_loose || is_signed ? '(' + print(x) + ')' : print(x);
}

} // namespace

std::string print(const node& x) {
  if (!x.op)
    return x.spelling;
  std::string name{x.op->name};
  if (x.op->form == syntax::call)
    return name + print_list(x.operands);
  auto out = print_operand(x, 0);
  if (x.op->form == syntax::prefix)
    return name + (name == "-" ? "" : " ") + out;
  if (name.ends_with("IN"))
    return out + ' ' + name + ' '
           + print_list(std::span{x.operands}.subspan(1));
  for (size_t i = 1; i < x.operands.size(); ++i)
    out += ' ' + name + ' ' + print_operand(x, i);
  return out;
}

std::string spell_attribute(std::string_view name) {
  constexpr auto keywords
    = std::to_array<std::string_view>({"and", "or", "xor", "not", "like", "in",
                                       "exists", "true", "false", "data"});
  bool is_plain = std::ranges::count(keywords, name) == 0
                  && name.find_first_not_of("0123456789") != name.npos;
  return is_plain ? std::string{name} : '`' + std::string{name} + '`';
}

} // namespace eventd::actors::cesql
