// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/nats/api.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace eventd::runtime::engine::nats {

namespace {

/// Longer than a reader keeps a consumer that it does not use.
constexpr int64_t consumer_life_ns = 10'000'000'000;

result<json::value> read_api_reply(natsMsg* reply, const std::string& names) {
  if (natsMsg_IsNoResponders(reply))
    return unreachable("JetStream is not enabled on the NATS server, is not "
                       "running yet, or has stopped because its disk is full");
  boost::system::error_code error;
  auto made = json::parse(body_of(reply), error);
  if (!made.is_object())
    return unreachable("the answer of NATS is not that of JetStream");
  if (!made.get_object().contains("error"))
    return made;
  auto name = names.substr(0, names.find('.'));
  auto stream = "the stream " + name;
  failure why{ec::unreachable, "NATS refuses a request for " + stream + ": ",
              because{"TopicRefused"}};
  why.detail += text_at(made, "/error/description");
  why.server_code = static_cast<uint16_t>(number_at(made, "/error/err_code"));
  auto code = error_of(why);
  if (code == api_error::no_stream)
    return missing_stream(name);
  if (code == api_error::off || code == api_error::off_for_account) {
    why.detail = "JetStream is not enabled for this account of NATS";
    why.reason = "Unreachable";
  } else if (code == api_error::unavailable) {
    why.detail = "JetStream has no leader for " + stream
                 + ": its servers are electing one, or have no quorum";
    why.reason = "Unreachable";
  } else if (text_at(made, "/error/description").ends_with("offline")) {
    why.reason = "Unreachable";
  }
  return why;
}

void try_api(client& to, request what, const std::string& names, int tries,
             engine_handler<json::value> then) {
  auto again = what;
  what.on_reply = [&to, again, names, tries, then = std::move(then)](
                    size_t, const result<natsMsg*>& reply) {
    if (reply)
      then(read_api_reply(*reply, names));
    else if (tries > 1)
      try_api(to, again, names, tries - 1, then);
    else
      then(failure{ec::unreachable, reply.error().detail,
                   because{reply.error().reason}});
  };
  to.send(std::move(what));
}

} // namespace

failure missing_stream(const std::string& name) {
  failure why{ec::unreachable, "the stream " + name + " does not exist in NATS",
              because{"TopicNotFound"}};
  why.server_code = std::to_underlying(api_error::no_stream);
  return why;
}

const json::value& value_at(const json::value& x, std::string_view pointer) {
  static const json::value none;
  boost::system::error_code error;
  const auto* found = x.find_pointer(pointer, error);
  return found != nullptr ? *found : none;
}

uint64_t number_at(const json::value& x, std::string_view pointer) {
  boost::system::error_code error;
  return value_at(x, pointer).to_number<uint64_t>(error);
}

std::string_view text_at(const json::value& x, std::string_view pointer) {
  const auto* found = value_at(x, pointer).if_string();
  return found != nullptr ? std::string_view{*found} : std::string_view{};
}

bool is_valid_name(std::string_view x) {
  return !x.empty() && x.size() <= 255 && x.find_first_of(".*>/\\") == x.npos
         && std::ranges::all_of(x, [](unsigned char c) { return c > ' '; });
}

void ask(client& to, const std::string& verb, const std::string& names,
         const json::object& body, int tries,
         engine_handler<json::value> then) {
  request what;
  what.max_wait /= tries;
  what.make = [subject = "$JS.API." + verb + (names.empty() ? "" : ".") + names,
               text = body.empty() ? "" : json::serialize(body)](
                size_t, const char* reply_to) {
    return make_message(subject, reply_to, text);
  };
  try_api(to, std::move(what), names, tries, std::move(then));
}

void ask_stream(client& to, const std::string& stream,
                engine_handler<json::value> then, const std::string& subject) {
  json::object body;
  if (!subject.empty())
    body["subjects_filter"] = subject;
  ask(to, "STREAM.INFO", stream, body, 3,
      [stream, then = std::move(then)](result<json::value> info) {
        // Without a leader any replica answers, and it may lag.
        if (info && info->get_object().contains("cluster")
            && text_at(*info, "/cluster/leader").empty())
          info = unreachable("the stream " + stream
                             + " has no leader in NATS: its servers are "
                               "electing one, or have no quorum");
        then(std::move(info));
      });
}

void create_consumer(client& to, const std::string& stream, json::object config,
                     engine_handler<json::value> then) {
  config["description"] = "a reader of eventd";
  config["ack_policy"] = "none";
  config["mem_storage"] = true;
  config["num_replicas"] = 1;
  config["inactive_threshold"] = consumer_life_ns;
  // A cluster may choose a server that has just died, so it needs more tries.
  ask(to, "CONSUMER.CREATE", stream,
      {{"stream_name", stream}, {"config", std::move(config)}}, 5,
      std::move(then));
}

void delete_consumer(client& to, const std::string& stream,
                     std::string_view name) {
  // If this fails, the server deletes the consumer a little later.
  ask(to, "CONSUMER.DELETE", stream + '.' + std::string{name}, {}, 1,
      [](const result<json::value>&) {});
}

} // namespace eventd::runtime::engine::nats
