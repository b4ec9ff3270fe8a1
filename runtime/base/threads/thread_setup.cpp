// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/thread_setup.hpp"

#include <pthread.h>
#include <sys/mman.h>

namespace eventd::runtime {

namespace {

/// Its pages take no memory until a handler runs.
class signal_stack {
public:
  signal_stack() {
    stack_t stack{};
    ::sigaltstack(nullptr, &stack);
    if ((stack.ss_flags & SS_DISABLE) == 0) // A sanitizer has set its own.
      return;
    pages_ = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    stack = {pages_, 0, bytes};
    if (pages_ != MAP_FAILED)
      ::sigaltstack(&stack, nullptr);
  }

  ~signal_stack() {
    stack_t none{nullptr, SS_DISABLE, 0};
    if (pages_ != MAP_FAILED && ::sigaltstack(&none, nullptr) == 0)
      ::munmap(pages_, bytes);
  }

  signal_stack(const signal_stack&) = delete;
  signal_stack& operator=(const signal_stack&) = delete;

private:
  static constexpr size_t bytes = size_t{64} << 10;

  void* pages_ = MAP_FAILED;
};

} // namespace

void prepare_for_crash() {
  thread_local const signal_stack stack;
  sigset_t signals;
  sigemptyset(&signals);
  for (auto signal : crash_signals)
    sigaddset(&signals, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

void set_up_thread(const char* name) {
  ::pthread_setname_np(::pthread_self(), name);
  prepare_for_crash();
}

} // namespace eventd::runtime
