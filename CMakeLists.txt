cmake_minimum_required(VERSION 4.4)
project(eventd VERSION 0.15.0 LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_C_STANDARD 23)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/tools/cmake)
include(eventd_compiler)

option(EVENTD_WARNINGS_AS_ERRORS "Treat warnings as errors" ON)
option(EVENTD_UNITY "Compile several sources as one" ON)
set(EVENTD_PROFILE "" CACHE STRING
  "For tools/build-with-profile: generate or use")
set(EVENTD_SANITIZE "" CACHE STRING "Sanitizers: address,undefined or thread")

# Without the sloppiness, ccache stores nothing that uses a precompiled header.
# In its depend mode, a miss costs no extra run of the preprocessor.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER
    env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 ${CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${CMAKE_CXX_COMPILER_LAUNCHER})
endif()

# What Debian 12 has only in its backports is linked in, so that the programs run
# without them. Sanitizers want templates that were compiled with them: there it
# is shared.
if(NOT EVENTD_SANITIZE)
  set(Boost_USE_STATIC_LIBS ON)
endif()

find_package(Threads REQUIRED)
find_package(Boost 1.83 REQUIRED COMPONENTS system json url)
find_package(CAF REQUIRED)
find_package(CAres 1.18 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(cjose REQUIRED IMPORTED_TARGET cjose>=0.6.2)
pkg_check_modules(pcre2 REQUIRED IMPORTED_TARGET libpcre2-8)
pkg_check_modules(isal REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(liblz4 REQUIRED IMPORTED_TARGET liblz4)
# Linked dynamically, so that users can put newer versions in their place.
pkg_check_modules(rdkafka REQUIRED IMPORTED_TARGET rdkafka>=2.0.2)
pkg_check_modules(engines REQUIRED IMPORTED_TARGET libnats librabbitmq)
pkg_check_modules(tcmalloc REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
find_package(Raft REQUIRED)
find_package(RocksDB REQUIRED)
include(eventd_check_rocksdb)
find_package(simdjson REQUIRED) # It would take only one minor version.
find_package(OpenSSL REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(CLI11 REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(Catch2 3 REQUIRED)
find_package(date 3 REQUIRED)

include(eventd_jobs)
include(eventd_module)
enable_testing()
include(Catch)

add_subdirectory(storage)
add_subdirectory(actors)
add_subdirectory(runtime)
add_subdirectory(tools)
add_subdirectory(tests)
add_subdirectory(docs/examples/line_protocol)
add_subdirectory(docs/examples/page_source)
add_subdirectory(docs/examples/tally)

include(eventd_install)
