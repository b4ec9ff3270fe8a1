# One folder, one static library, one set of rules for all code.
# Build type Dev optimises little: see eventd_units.cmake.
set(CMAKE_C_FLAGS_DEV "-O1" CACHE STRING "" FORCE)
set(CMAKE_CXX_FLAGS_DEV "" CACHE STRING "" FORCE)
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1" CACHE STRING "" FORCE)
set(CMAKE_C_FLAGS_RELEASE "-O2 -g1" CACHE STRING "" FORCE)

add_library(eventd_rules INTERFACE)
target_include_directories(eventd_rules INTERFACE ${CMAKE_SOURCE_DIR})
target_compile_options(eventd_rules INTERFACE
  -Wall -Wextra -Wpedantic
  # A release calls libraries without the PLT, and keeps no frame pointer. That
  # saves 2 to 3 % of the instructions of a POST.
  $<$<CONFIG:Release>:-fno-plt>
  $<$<NOT:$<CONFIG:Release>>:-fno-omit-frame-pointer>
  $<$<NOT:$<CONFIG:Dev>>:-fstack-protector-strong>
  $<$<BOOL:${EVENTD_WARNINGS_AS_ERRORS}>:-Werror>
  # GCC takes the sources in a unit for headers, and warns of the alternative
  # that a variant does not hold.
  $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage
    -Wno-maybe-uninitialized>
  # The macros of CAF and Catch2 use __COUNTER__.
  $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-c2y-extensions>
  # Beast uses std::aligned_storage. GCC still checks our own code for this.
  $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-deprecated-declarations>
  # Clang 22 rejects how Debian 13's fmt checks format strings.
  $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-DFMT_CONSTEVAL=>
  # ccache can store a precompiled header only if that has no date.
  "$<$<COMPILE_LANG_AND_ID:CXX,Clang>:SHELL:-Xclang -fno-pch-timestamp>")
target_compile_definitions(eventd_rules INTERFACE
  _GLIBCXX_ASSERTIONS BOOST_ASIO_NO_DEPRECATED
  # Asio keeps only two frames, and needs longer for that than tcmalloc does.
  BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
if(EVENTD_SANITIZE)
  target_compile_options(eventd_rules INTERFACE
    -g1 -fsanitize=${EVENTD_SANITIZE} -fno-sanitize-recover=all)
  target_link_options(eventd_rules INTERFACE -fsanitize=${EVENTD_SANITIZE})
endif()

# A unit brings much that a tool never calls. What is shipped leaves that out.
target_compile_options(eventd_rules INTERFACE
  $<$<CONFIG:Release>:-ffunction-sections -fdata-sections>)
target_link_options(eventd_rules INTERFACE
  LINKER:--build-id=sha1 # A crash report names it.
  LINKER:--as-needed $<$<CONFIG:Release>:LINKER:--gc-sections>)
# Tests start thousands of processes, and each would relocate its program.
if(NOT EVENTD_SANITIZE)
  target_link_options(eventd_rules INTERFACE $<$<CONFIG:Dev>:-no-pie>)
endif()

# ThreadSanitizer does not know the fences that Asio puts around handlers. They
# only serve handlers that share memory without a lock or an atomic, which none
# of ours does.
if(EVENTD_SANITIZE STREQUAL "thread")
  target_compile_definitions(eventd_rules INTERFACE
    BOOST_ASIO_DISABLE_FENCED_BLOCK)
  # GCC also warns of the fence in Asio's reference counts. A fence that the
  # sanitizer does not see can cause a false report, but cannot hide a race.
  target_compile_options(eventd_rules INTERFACE
    $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-tsan>)
endif()

# RocksDB is linked in where it can be: a quarter of it is never called, and the
# rest takes 3.7 MB less of memory than the shared one. Beside sanitizers its
# templates, compiled without them, would take the place of ours.
add_library(eventd_rocksdb INTERFACE)
add_library(eventd::rocksdb ALIAS eventd_rocksdb)
if(EVENTD_SANITIZE OR NOT TARGET RocksDB::rocksdb)
  target_link_libraries(eventd_rocksdb INTERFACE RocksDB::rocksdb-shared)
else()
  target_link_libraries(eventd_rocksdb INTERFACE RocksDB::rocksdb)
endif()

include(eventd_units)

# eventd_files(VARIABLE FOLDER…): the C and C++ files in and below the folders,
# except for main.cpp.
function(eventd_files variable)
  set(all)
  foreach(folder IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH folder NORMALIZE)
    string(REGEX REPLACE "/$" "" folder ${folder})
    file(GLOB_RECURSE found CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
      ${folder}/*.[ch]pp ${folder}/*.[ch])
    list(APPEND all ${found})
  endforeach()
  list(FILTER all EXCLUDE REGEX "(^|/)main\\.cpp$")
  set(${variable} ${all} PARENT_SCOPE)
endfunction()

# eventd_module(NAME x PUBLIC … PRIVATE … JOIN … HOT … [PRECOMPILED]): a library
# of all files in this folder.
# PUBLIC means: may be included by who includes this folder. JOIN and HOT are
# the patterns of eventd_unity; those of HOT name the way of an event.
function(eventd_module)
  cmake_parse_arguments(M PRECOMPILED NAME "PUBLIC;PRIVATE;JOIN;HOT" ${ARGN})
  set(name eventd_${M_NAME})
  eventd_files(files .)
  add_library(${name} STATIC)
  add_library(eventd::${M_NAME} ALIAS ${name})
  target_link_libraries(${name}
    PUBLIC eventd_rules ${M_PUBLIC} PRIVATE ${M_PRIVATE})
  if(M_HOT)
    list(JOIN M_HOT | pattern)
    set(hot ${files})
    list(FILTER hot INCLUDE REGEX "^(${pattern})")
    list(REMOVE_ITEM files ${hot})
    add_library(${name}_hot OBJECT ${hot})
    target_link_libraries(${name}_hot PRIVATE
      eventd_rules ${M_PUBLIC} ${M_PRIVATE})
    eventd_hot(${name}_hot)
    eventd_unity(${name}_hot JOIN ${M_HOT})
    list(APPEND files $<TARGET_OBJECTS:${name}_hot>)
  endif()
  target_sources(${name} PRIVATE ${files})
  eventd_unity(${name} JOIN ${M_JOIN})
  if(M_PRECOMPILED)
    eventd_precompiled(plain ${name})
    if(M_HOT)
      eventd_precompiled(hot ${name}_hot)
    endif()
  endif()
endfunction()

# How many of the five slots of a core a test takes in tools/test.
set(eventd_slots_busy 3)
if(EVENTD_SANITIZE)
  set(eventd_slots_usual 3)
  set(eventd_slots_waiting 3)
else()
  set(eventd_slots_usual 2)
  set(eventd_slots_waiting 1)
endif()

# What `tools/test --quick`, `tools/test --unit` and `tools/soak` build.
add_custom_target(quick_tests)
add_custom_target(unit_tests)
add_custom_target(soak_tests)

# eventd_test(NAME x FOLDERS … SOURCES … LINK … JOIN … [QUICK] [SOAK]): one
# program of unit tests or simulations.
# QUICK: `tools/test --quick` runs its tests, except those tagged [slow].
# SOAK: it has tests tagged [.soak]. Without SOAK, tools/test runs those too.
function(eventd_test)
  cmake_parse_arguments(T "QUICK;SOAK" NAME "FOLDERS;SOURCES;LINK;JOIN" ${ARGN})
  eventd_files(files ${T_FOLDERS})
  add_executable(${T_NAME} ${files} ${T_SOURCES})
  target_link_libraries(${T_NAME} PRIVATE
    eventd_rules ${T_LINK} Catch2::Catch2WithMain)
  if(NOT EVENTD_SANITIZE)
    target_link_libraries(${T_NAME} PRIVATE PkgConfig::tcmalloc)
  endif()
  eventd_precompiled(test ${T_NAME})
  eventd_unity(${T_NAME} JOIN ${T_JOIN})
  add_dependencies(unit_tests ${T_NAME})
  set(usual "*")
  if(T_SOAK)
    set(usual "~[soak]")
    eventd_discover_soak(${T_NAME} "")
  endif()
  if(T_QUICK)
    add_dependencies(quick_tests ${T_NAME})
    eventd_discover(${T_NAME} 120 "~[slow]${usual}" LABELS unit-quick
      PROCESSORS ${eventd_slots_busy})
    string(PREPEND usual "[slow]")
  endif()
  eventd_discover(${T_NAME} 120 "${usual}" LABELS unit
    PROCESSORS ${eventd_slots_busy})
endfunction()

# Tells CTest the tests of a program that match `spec`. `timeout` is in seconds;
# a sanitizer gets five times as many. What follows are properties of the tests.
function(eventd_discover name timeout spec)
  if(EVENTD_SANITIZE)
    math(EXPR timeout "${timeout} * 5")
  endif()
  catch_discover_tests(${name} DISCOVERY_MODE PRE_TEST
    TEST_SPEC "${spec}" PROPERTIES ${ARGN} TIMEOUT ${timeout})
endfunction()

# The same for tests tagged [.soak]. tools/soak sets their timeout.
function(eventd_discover_soak name spec)
  add_dependencies(soak_tests ${name})
  catch_discover_tests(${name} DISCOVERY_MODE PRE_TEST
    TEST_SPEC "${spec}[soak]" PROPERTIES ${ARGN} LABELS soak)
endfunction()
