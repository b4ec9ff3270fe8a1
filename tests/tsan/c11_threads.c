// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Debian's librdkafka uses the threads of C11. ThreadSanitizer does not
// intercept them, and crashes in a thread that it has not seen start. So the
// preset tsan links these, which lead to the functions of POSIX.

#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <threads.h>

static int outcome(int error) {
  if (error == ETIMEDOUT)
    return thrd_timedout;
  return error == 0 ? thrd_success : thrd_error;
}

int thrd_create(thrd_t* thread, thrd_start_t run, void* argument) {
  void (*any)(void) = (void (*)(void))run;
  return outcome(
    pthread_create(thread, nullptr, (void* (*)(void*))any, argument));
}

int thrd_join(thrd_t thread, int* code) {
  void* value = nullptr;
  int error = pthread_join(thread, &value);
  if (code)
    *code = (int)(intptr_t)value;
  return outcome(error);
}

int mtx_lock(mtx_t* x) {
  return outcome(pthread_mutex_lock((pthread_mutex_t*)x));
}

int mtx_unlock(mtx_t* x) {
  return outcome(pthread_mutex_unlock((pthread_mutex_t*)x));
}

void mtx_destroy(mtx_t* x) {
  pthread_mutex_destroy((pthread_mutex_t*)x);
}

int cnd_wait(cnd_t* x, mtx_t* lock) {
  return outcome(pthread_cond_wait((pthread_cond_t*)x, (pthread_mutex_t*)lock));
}

int cnd_timedwait(cnd_t* x, mtx_t* lock, const struct timespec* end) {
  return outcome(
    pthread_cond_timedwait((pthread_cond_t*)x, (pthread_mutex_t*)lock, end));
}
