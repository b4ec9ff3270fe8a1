// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/session_watch.hpp"

#include <catch2/catch_test_macros.hpp>
#include <poll.h>
#include <sys/socket.h>

namespace eventd::runtime::engine::kafka {

TEST_CASE("a write that waits too long ends only connections older than itself",
          "[engine][kafka]") {
  auto is_cut = [](int socket) {
    pollfd x{socket, POLLRDHUP, 0};
    return ::poll(&x, 1, 0) == 1 && (x.revents & POLLRDHUP) != 0;
  };
  for (auto is_late : {false, true}) {
    session_watch watch{milliseconds{is_late ? 0 : 60'000}};
    auto older = watch.open_socket(AF_INET, SOCK_STREAM, 0);
    watch.end_write(watch.begin_write());
    watch.cut_silent();
    CHECK(!is_cut(older));
    watch.begin_write();
    auto newer = watch.open_socket(AF_INET, SOCK_STREAM, 0);
    watch.cut_silent();
    CHECK(is_cut(older) == is_late);
    CHECK(!is_cut(newer));
    watch.close_socket(older);
    watch.close_socket(newer);
  }
}

} // namespace eventd::runtime::engine::kafka
