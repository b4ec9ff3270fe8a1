// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Names and bindings, which queues and exchanges both have.

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view base64_mark = "base64:";

} // namespace

std::string object_name_for(std::string_view amqp_name) {
  if (is_label(amqp_name))
    return std::string{amqp_name};
  std::string made;
  for (auto c : ascii::lower(amqp_name.substr(0, 40)) + '-')
    if (ascii::is_digit(c) || (c >= 'a' && c <= 'z'))
      made += c;
    else if (!made.empty() && made.back() != '-')
      made += '-';
  std::string hash;
  storage::put_fixed(hash, stable_hash(amqp_name));
  return made + ascii::hex(hash.substr(0, 6));
}

std::string to_stored(std::string_view bytes) {
  if (is_utf8(bytes) && !bytes.starts_with(base64_mark))
    return std::string{bytes};
  return std::string{base64_mark} + to_base64(bytes);
}

std::string from_stored(std::string_view text) {
  if (text.starts_with(base64_mark))
    if (auto bytes = from_base64(text.substr(base64_mark.size())))
      return *bytes;
  return std::string{text};
}

std::optional<std::string> read_short_string(strict_reader& from,
                                             std::string_view key) {
  auto text = from.string(key);
  if (text)
    text = from_stored(*text);
  if (text && text->size() > UINT8_MAX)
    from.refuse(key, "must have at most 255 bytes");
  return text;
}

json::object binding_to_json(const queue_binding& x) {
  json::object made{{"exchange", to_stored(x.exchange)},
                    {"routingKey", to_stored(x.key)}};
  if (!x.arguments.empty())
    made["arguments"] = x.arguments;
  return made;
}

json::array bindings_to_json(const std::vector<queue_binding>& all) {
  json::array made;
  for (const auto& x : all)
    made.push_back(binding_to_json(x));
  return made;
}

result<std::vector<queue_binding>> read_bindings(const json::array& list,
                                                 const std::string& path) {
  if (list.size() > limits::bindings_max)
    return invalid_field(path, "may have at most "
                                 + std::to_string(limits::bindings_max)
                                 + " bindings");
  std::optional<failure> problem;
  std::vector<queue_binding> made;
  for (const auto& item : list) {
    auto from = strict_reader::open(
      item, path + '[' + std::to_string(made.size()) + ']', problem);
    auto& x = made.emplace_back();
    x.exchange = read_short_string(from, "exchange").value_or("");
    if (x.exchange.empty())
      from.refuse("exchange", "must name an exchange");
    x.key = read_short_string(from, "routingKey").value_or("");
    auto arguments = from.object("arguments");
    auto match = arguments.string("x-match").value_or("all");
    if (match != "all" && match != "any" && match != "all-with-x"
        && match != "any-with-x")
      arguments.refuse("x-match", "must be all, any, all-with-x or any-with-x");
    from.done();
    if (problem)
      return *problem;
    if (arguments.present())
      x.arguments = object_at(item.get_object(), "arguments");
  }
  return made;
}

json::array binding_list_in(const json::object& document, bool is_queue) {
  if (is_queue)
    return array_at(document, "spec.bindings");
  auto list = parse_json(annotation_of(document, exchange_key("bindings")));
  return list && list->is_array() ? std::move(list->get_array())
                                  : json::array{};
}

void set_binding_list(json::object& document, bool is_queue, json::array list) {
  if (is_queue) {
    ensure_object(document["spec"])["bindings"] = std::move(list);
    return;
  }
  auto& notes = ensure_object(document["metadata"])["annotations"];
  ensure_object(notes)[exchange_key("bindings")] = json::serialize(list);
}

} // namespace eventd::actors
