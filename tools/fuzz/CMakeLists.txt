# Programs for Clang's libFuzzer, which tools/fuzz/run builds and runs. Other
# builds only compile them, so that they keep up with the code.
set(fuzzers
  call_fuzzer.cpp
  cloudevents_fuzzer.cpp
  cron_fuzzer.cpp
  file_text_fuzzer.cpp
  filter_fuzzer.cpp
  frame_fuzzer.cpp
  header_codec_fuzzer.cpp
  http_guard_fuzzer.cpp
  log_record_fuzzer.cpp
  manifest_fuzzer.cpp
  protobuf_fuzzer.cpp
  raft_packet_fuzzer.cpp
  rancher_fuzzer.cpp
  selector_fuzzer.cpp
  session_fuzzer.cpp
  snapshot_fuzzer.cpp
  token_fuzzer.cpp
)

# Clang 14 cannot compile the coroutines of eventd::runtime, so these are only
# its parsers. Every build checks that the files exist.
file(GLOB parsers CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/runtime/text/*.cpp
  ${CMAKE_SOURCE_DIR}/runtime/cloudevents/*.cpp)
foreach(name access/identity access/jwt access/token_file api/protobuf
    api/reviews api/selector cluster/frame cluster/hello bus/problem
    bus/read_query net/response http/router bus/call_text
    bus/member_text net/framing_guard net/url rancher/bus_event
    bus/client_message websocket/frames api/object_options
    api/request api/openapi_schema api/discovery api/discovery_groups
    api/definitions)
  list(APPEND parsers ${CMAKE_SOURCE_DIR}/runtime/${name}.cpp)
endforeach()
add_library(eventd_fuzzed STATIC EXCLUDE_FROM_ALL ${parsers})
target_link_libraries(eventd_fuzzed PUBLIC eventd::actors Boost::json Boost::url
  OpenSSL::Crypto PkgConfig::cjose simdjson::simdjson spdlog::spdlog yaml-cpp)
eventd_unity(eventd_fuzzed)

if(NOT EVENTD_SANITIZE MATCHES fuzzer)
  add_library(eventd_fuzzers OBJECT ${fuzzers} routes.hpp)
  target_link_libraries(eventd_fuzzers PRIVATE eventd::runtime)
  target_compile_options(eventd_fuzzers PRIVATE -O0 -g0)
  return()
endif()

foreach(source IN LISTS fuzzers)
  string(REGEX REPLACE "(.*)_fuzzer.cpp" "fuzz_\\1" program ${source})
  add_executable(${program} EXCLUDE_FROM_ALL ${source})
  target_link_libraries(${program} PRIVATE eventd_fuzzed)
  target_compile_options(${program} PRIVATE -fsanitize=fuzzer)
  target_link_options(${program} PRIVATE -fsanitize=fuzzer)
endforeach()
