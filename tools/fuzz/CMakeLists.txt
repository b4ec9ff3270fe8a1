# Programs for Clang's libFuzzer, which tools/fuzz/run builds and runs. GCC has
# none: there they are compiled and no more, so that they do not rot.
if(EVENTD_SANITIZE MATCHES fuzzer)
  # Not all of eventd::runtime and eventd::actors, whose coroutines an older
  # Clang can not compile: what reads foreign bytes, and what that needs.
  add_library(eventd_fuzzed STATIC EXCLUDE_FROM_ALL)
  foreach(folder actors/filter actors/kind actors/object actors/store runtime/text)
    file(GLOB_RECURSE sources ${CMAKE_SOURCE_DIR}/${folder}/*.cpp)
    target_sources(eventd_fuzzed PRIVATE ${sources})
  endforeach()
  foreach(name protobuf reviews selector)
    target_sources(eventd_fuzzed PRIVATE
      ${CMAKE_SOURCE_DIR}/runtime/api/${name}.cpp)
  endforeach()
  foreach(name batch binary cloudevents draft header_codec json_format
      json_reader json_writer media_type structured text validate version_map
      wire)
    target_sources(eventd_fuzzed PRIVATE
      ${CMAKE_SOURCE_DIR}/runtime/cloudevents/${name}.cpp)
  endforeach()
  foreach(name api/api api/json_check api/yaml api/yaml_scalar framing_guard
      problem response router url)
    target_sources(eventd_fuzzed PRIVATE
      ${CMAKE_SOURCE_DIR}/runtime/gateway/${name}.cpp)
  endforeach()
  foreach(name frame hello)
    target_sources(eventd_fuzzed PRIVATE
      ${CMAKE_SOURCE_DIR}/runtime/cluster/${name}.cpp)
  endforeach()
  foreach(name cluster/local_actors link/link protocol/error
      protocol/registration text/utf8)
    target_sources(eventd_fuzzed PRIVATE ${CMAKE_SOURCE_DIR}/actors/${name}.cpp)
  endforeach()
  target_link_libraries(eventd_fuzzed PUBLIC eventd::storage CAF::core
    Boost::json Boost::url simdjson::simdjson yaml-cpp)

  function(eventd_fuzzer name source)
    add_executable(fuzz_${name} EXCLUDE_FROM_ALL ${source})
    target_link_libraries(fuzz_${name} PRIVATE eventd_fuzzed)
    target_compile_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  endfunction()

  eventd_fuzzer(frame frame_fuzzer.cpp)
  eventd_fuzzer(raft_packet raft_packet_fuzzer.cpp)
  eventd_fuzzer(log_record log_record_fuzzer.cpp)
  eventd_fuzzer(http_guard http_guard_fuzzer.cpp)
  eventd_fuzzer(cloudevents cloudevents_fuzzer.cpp)
  eventd_fuzzer(call call_fuzzer.cpp)
  eventd_fuzzer(snapshot snapshot_fuzzer.cpp)
  eventd_fuzzer(header_codec header_codec_fuzzer.cpp)
  eventd_fuzzer(manifest manifest_fuzzer.cpp)
  eventd_fuzzer(protobuf protobuf_fuzzer.cpp)
  eventd_fuzzer(selector selector_fuzzer.cpp)
  eventd_fuzzer(filter filter_fuzzer.cpp)
else()
  add_library(eventd_fuzzers OBJECT
    call_fuzzer.cpp
    cloudevents_fuzzer.cpp
    filter_fuzzer.cpp
    frame_fuzzer.cpp
    header_codec_fuzzer.cpp
    http_guard_fuzzer.cpp
    log_record_fuzzer.cpp
    manifest_fuzzer.cpp
    protobuf_fuzzer.cpp
    raft_packet_fuzzer.cpp
    selector_fuzzer.cpp
    snapshot_fuzzer.cpp
  )
  target_link_libraries(eventd_fuzzers PRIVATE eventd::runtime)
endif()
