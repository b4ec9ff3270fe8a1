# Programs for Clang's libFuzzer, which tools/fuzz/run builds and runs. Other
# builds link them with replay_seeds.cpp instead, and run them as tests.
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
# its parsers.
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
eventd_unity(eventd_fuzzed JOIN .)

if(NOT EVENTD_SANITIZE MATCHES fuzzer)
  add_library(eventd_replay_seeds OBJECT replay_seeds.cpp)
  target_link_libraries(eventd_replay_seeds PRIVATE eventd_rules)
  target_compile_options(eventd_fuzzed PUBLIC -O0 -g0)
endif()

foreach(source IN LISTS fuzzers)
  string(REPLACE _fuzzer.cpp "" name ${source})
  add_executable(fuzz_${name} ${source} routes.hpp)
  target_link_libraries(fuzz_${name} PRIVATE eventd_fuzzed)
  if(EVENTD_SANITIZE MATCHES fuzzer)
    target_compile_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(fuzz_${name} PRIVATE eventd_replay_seeds)
    add_test(NAME fuzz-seeds/${name}
      COMMAND fuzz_${name} ${CMAKE_CURRENT_SOURCE_DIR}/seeds/${name})
  endif()
endforeach()
