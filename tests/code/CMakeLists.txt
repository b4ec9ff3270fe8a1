# Slow checks of the source code. They have their own folder so that tools/test
# can run them in a second CTest, with the processor time that the other tests
# leave. That is also why their timeout is so long.
#
# `seconds` bounds the compiler or clang-tidy, as tools/tidy/budget.py explains.
# Clang is faster with huge pages.
function(eventd_code_check name label seconds script)
  add_test(NAME ${name} COMMAND ${CMAKE_SOURCE_DIR}/tools/${script} ${ARGN})
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} RUN_SERIAL TRUE TIMEOUT 14400
    ENVIRONMENT "GLIBC_TUNABLES=glibc.malloc.hugetlb=1;CHECK_SECONDS=${seconds}")
endfunction()

# Each file compiles alone. A sanitizer has nothing to see there.
if(NOT EVENTD_SANITIZE)
  eventd_code_check(headers code 30 tidy/alone headers)
  eventd_code_check(single-files code 45 tidy/alone sources)
  eventd_code_check(soak/single-files soak 180 tidy/alone all)
endif()

eventd_code_check(lint code 60 lint)
eventd_code_check(soak/lint soak 240 lint)
eventd_code_check(lint-js code 0 lint-js)
# These come first, because at the end they would leave a core idle.
set_tests_properties(lint lint-js PROPERTIES COST 100000)
