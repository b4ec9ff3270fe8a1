// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/local_client.hpp"

#include "actors/kind/rbac/user.hpp"
#include "runtime/extensions/amqp/channel.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace {

failure failure_of(const refusal& why) {
  switch (why.code) {
  case reply_code::access_refused:
    return {ec::forbidden, why.detail};
  case reply_code::not_found:
    return {ec::not_found, why.detail};
  case reply_code::resource_error:
    return {ec::no_space, why.detail};
  case reply_code::connection_forced:
  case reply_code::internal_error:
    return {ec::not_ready, why.detail};
  default:
    return {ec::conflict, why.detail};
  }
}

/// Returns the frames that the server has written.
std::vector<frame> frames_in(std::string_view bytes) {
  std::vector<frame> frames;
  while (auto next = *take_frame(bytes, SIZE_MAX))
    frames.push_back(*next);
  return frames;
}

bool is_method(const frame& x, method_id id) {
  return x.type == frame_type::method
         && storage::byte_reader{x.payload}.big_endian<uint32_t>()
              == static_cast<uint32_t>(id);
}

} // namespace

class local_client::state final : public session {
public:
  using session::session;

  task<> run() override { co_return; }
  void drain() override {}
  void pass_second() override { progress.notify(); }

  void close() override {
    if (own)
      own->end();
    session::close();
  }

  void abort(const refusal& why, method_id) override {
    why_closed = failure_of(why);
    close();
  }

  std::string take_output() { return std::exchange(output(), {}); }

  outlets out{*this};
  declarations objects{*this};
  std::unique_ptr<channel> own
    = std::make_unique<channel>(*this, out, objects, 1);
  failure why_closed{ec::not_ready, "the node is stopping, or is cut off"};

private:
  void on_room() override {}
};

local_client::local_client(io_worker& worker,
                           std::shared_ptr<access::caller> caller,
                           node_state& node, std::string_view vhost,
                           std::string user)
  : state_(std::make_shared<state>(worker, std::move(caller), node)) {
  state_->virtual_host = vhost;
  state_->space = actors::namespace_of_vhost(vhost);
  state_->user = std::move(user);
}

local_client::~local_client() {
  state_->close();
  state_->own = nullptr; // Its receivers keep the state alive.
}

task<result<void>> local_client::run(method request) {
  if (!state_->is_live())
    co_return state_->why_closed;
  state_->take_output();
  auto work = state_->own->take(request);
  if (!work)
    co_return failure_of(work.error());
  if (auto& rest = *work)
    if (auto done = co_await std::move(*rest); !done)
      co_return failure_of(done.error());
  co_return state_->is_live() ? result<void>{} : state_->why_closed;
}

task<result<bool>> local_client::publish(const message& outgoing) {
  using enum method_id;
  auto ok = co_await run({.id = confirm_select});
  if (ok)
    ok = co_await run({.id = basic_publish,
                       .exchange = outgoing.exchange,
                       .key = outgoing.key,
                       .mandatory = true});
  if (!ok)
    co_return ok.error();
  std::string bytes;
  put_content(bytes, 1, outgoing.properties, outgoing.body, UINT32_MAX);
  for (const auto& part : frames_in(bytes)) {
    if (part.type == frame_type::header
        && part.payload.size() > limits::amqp_frame_bytes_max - frame_overhead)
      co_return failure{ec::conflict, "the properties do not fit into a frame"};
    if (auto taken = state_->own->take_content(part); !taken)
      co_return failure_of(taken.error());
  }
  co_await state_->wait_until([this] { return state_->out.is_idle(); });
  bytes = state_->take_output();
  auto answers = frames_in(bytes);
  if (!answers.empty() && is_method(answers.back(), basic_ack))
    co_return !is_method(answers.front(), basic_return);
  if (!answers.empty() && is_method(answers.back(), basic_nack))
    co_return failure{ec::conflict,
                      "Unable to publish message. Check queue limits."};
  co_return failure{
    ec::not_ready,
    "the message was not confirmed in time, and may still arrive"};
}

task<result<std::optional<local_client::message>>>
local_client::get(std::string_view queue) {
  EVENTD_CO_TRY(co_await run({.id = method_id::basic_get, .queue = queue}));
  auto bytes = state_->take_output();
  auto answers = frames_in(bytes);
  if (answers.empty() || !is_method(answers[0], method_id::basic_get_ok))
    co_return std::nullopt;
  message got;
  storage::byte_reader in{answers[0].payload};
  in.take(sizeof(method_id) + sizeof(method::delivery_tag));
  got.is_redelivered = in.fixed<uint8_t>() != 0;
  got.exchange = actors::take_short(in);
  got.key = actors::take_short(in);
  got.left = in.big_endian<uint32_t>();
  auto header = decode_header(answers.at(1).payload);
  if (!header)
    co_return failure_of(header.error());
  got.properties = header->properties;
  for (const auto& part : std::span{answers}.subspan(2))
    got.body += part.payload;
  co_return std::optional{std::move(got)};
}

} // namespace eventd::runtime::amqp
