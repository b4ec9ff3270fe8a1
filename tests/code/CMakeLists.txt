# Slow checks of the source code. They have their own folder so that tools/test
# can run them in a second CTest, with the processor time that the other tests
# leave. That is also why their timeout is so long.
# Clang is faster with huge pages.
set(properties LABELS code RUN_SERIAL TRUE TIMEOUT 7200
  ENVIRONMENT GLIBC_TUNABLES=glibc.malloc.hugetlb=1)

# Each file compiles alone. A sanitizer has nothing to see there.
if(NOT EVENTD_SANITIZE)
  set(alone ${CMAKE_SOURCE_DIR}/tools/tidy/alone)
  add_test(NAME headers COMMAND ${alone} headers)
  add_test(NAME single-files COMMAND ${alone} sources)
  add_test(NAME soak/single-files COMMAND ${alone} all)
  set_tests_properties(headers single-files soak/single-files
    PROPERTIES ${properties} SKIP_RETURN_CODE 77)
  set_property(TEST soak/single-files PROPERTY LABELS soak)
endif()

# What was added to the project lately is free of complaints.
add_test(NAME lint COMMAND ${CMAKE_SOURCE_DIR}/tools/lint)
add_test(NAME soak/lint COMMAND ${CMAKE_SOURCE_DIR}/tools/lint --all)
set_tests_properties(lint soak/lint
  PROPERTIES ${properties} SKIP_RETURN_CODE 77)
set_property(TEST soak/lint PROPERTY LABELS soak)
add_test(NAME lint-js COMMAND ${CMAKE_SOURCE_DIR}/tools/lint-js)
set_tests_properties(lint-js PROPERTIES ${properties} SKIP_RETURN_CODE 77)
