// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/websocket/handshake.hpp"

#include <boost/beast/websocket/stream.hpp>

#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

namespace ws = boost::beast::websocket;

/// Stands in for the socket below Beast, and keeps what Beast writes.
struct handshake_layer {
  using executor_type = io_executor;

  io_executor executor;
  std::string& text;

  executor_type get_executor() const { return executor; }

  size_t write_some(const auto& buffers, auto&...) {
    for (auto x : boost::beast::buffers_range_ref(buffers))
      text.append(static_cast<const char*>(x.data()), x.size());
    return net::buffer_size(buffers);
  }

  /// Beast requires this function, but does not call it.
  size_t read_some(const auto&, auto&...) { return 0; }
};

/// Returns the size of the server's window in a header, or 0 if it names none.
int window_bits_in(std::string_view extensions) {
  for (const auto& extension : http::ext_list{extensions})
    for (const auto& parameter : extension.second)
      if (parameter.first == "server_max_window_bits")
        return static_cast<int>(parse_number(parameter.second).value_or(0));
  return 0;
}

/// Returns the settings for a client that offers these extensions.
ws::permessage_deflate deflate_for(std::string_view offer) {
  ws::permessage_deflate x;
  // Beast would answer 8 with 9, which RFC 7692 7.1.2.1 forbids.
  x.server_enable = window_bits_in(offer) != 8;
  x.server_no_context_takeover = x.client_no_context_takeover = true;
  x.server_max_window_bits = 11;
  if (offer.find("client_max_window_bits") != offer.npos)
    x.client_max_window_bits = 11;
  return x;
}

} // namespace

handshake_answer answer_handshake(http_session& session,
                                  std::string_view protocol) {
  ws::request_type request{http::string_to_verb(session.method()), "/",
                           session.speaks_chunked() ? 11 : 10};
  for (const auto& x : session.fields())
    if (x.name.size() + x.value.size() < 1'024) // Beast needs no long one.
      request.insert(x.name, x.value);
  handshake_answer made;
  ws::stream<handshake_layer> stream{
    handshake_layer{session.socket()->get_executor(), made.text}};
  stream.set_option(ws::stream_base::decorator([&](ws::response_type& x) {
    made.window_bits = window_bits_in(x[http::field::sec_websocket_extensions]);
    x.set(http::field::server, "eventd");
    if (!protocol.empty())
      x.set(http::field::sec_websocket_protocol, protocol);
  }));
  stream.set_option(deflate_for(session.header("sec-websocket-extensions")));
  boost::system::error_code failed;
  stream.accept(request, failed);
  if (failed)
    made.problem = failed.message();
  made.has_other_version = failed == ws::error::bad_sec_version;
  return made;
}

} // namespace eventd::runtime
