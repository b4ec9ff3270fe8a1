# Nodes of the next version, for tests, bring their own.
set_source_files_properties(cluster/hello.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# Makes the library eventd_NAME_files of what the bundle.mjs of a folder writes.
# That runs in a copy, so that the packages from npm stay out of the source tree.
function(eventd_bundle name folder copy)
  set(copy ${CMAKE_CURRENT_BINARY_DIR}/${copy})
  file(GLOB sources CONFIGURE_DEPENDS LIST_DIRECTORIES false ${folder}/*)
  file(MAKE_DIRECTORY ${copy})
  add_custom_command(OUTPUT ${copy}/files.cpp DEPENDS ${sources}
    COMMAND ${CMAKE_COMMAND} -E copy ${sources} .
    COMMAND ${CMAKE_SOURCE_DIR}/tools/install/npm
    COMMAND node bundle.mjs
    WORKING_DIRECTORY ${copy} COMMENT "Bundling the ${name}")
  add_library(eventd_${name}_files STATIC ${copy}/files.cpp)
  target_link_libraries(eventd_${name}_files PRIVATE eventd_rules)
endfunction()
eventd_bundle(console gateway/console/web web)
eventd_bundle(transform extensions/transform/node transform)

set(openapi ${CMAKE_SOURCE_DIR}/docs/reference/openapi.yaml)
add_custom_command(OUTPUT openapi_yaml.cpp DEPENDS ${openapi}
  COMMAND ${CMAKE_COMMAND} -DINPUT=${openapi} -DOUTPUT=openapi_yaml.cpp
    -DHEADER=runtime/gateway/rest/openapi.hpp -DFUNCTION=eventd::runtime::openapi_yaml
    -P ${CMAKE_SOURCE_DIR}/tools/cmake/embed_text.cmake)
add_library(eventd_openapi_files STATIC openapi_yaml.cpp)
target_link_libraries(eventd_openapi_files PRIVATE eventd_rules)

eventd_module(NAME runtime
  PUBLIC eventd::actors OpenSSL::SSL Boost::headers Boost::json Boost::url spdlog::spdlog Threads::Threads
  PRIVATE CAres::cares PkgConfig::cjose PkgConfig::isal simdjson::simdjson yaml-cpp CLI11::CLI11 OpenSSL::Crypto eventd::rocksdb
    PkgConfig::rdkafka PkgConfig::engines eventd_console_files eventd_transform_files
    eventd_openapi_files
  PRECOMPILED
  HOT "base/(text|cloudevents)/|gateway/bus/(append_joiner|bridge|bus)\\.cpp"
    "gateway/(http|server)/|base/net/(server_socket|request_head|response|framing|io_actor)"
    "base/threads/(io_loop|run_queue)|cluster/(acceptor|dialer|frame|link_stream|outbox)"
  JOIN "(base/(config|observe)|gateway/(kube_api|access)|cluster/backup)/"
    "(base/file|extensions/(engine|podnet|program))/"
    "(base|cluster|gateway/delivery|node/host)/"
    "(gateway/(bus|console|websocket|session)|extensions/(serving|rancher))/"
    "(gateway/(rest|kube)|extensions/queues)/")
target_compile_definitions(eventd_runtime PRIVATE
  EVENTD_VERSION="${PROJECT_VERSION}")

# The tests link it into their own variants of eventd.
add_library(eventd_main OBJECT main.cpp)
target_link_libraries(eventd_main PUBLIC eventd::runtime)
eventd_precompiled(plain eventd_main)
eventd_hot_first(eventd_main storage actors runtime)
# A sanitizer brings its own allocator.
if(NOT EVENTD_SANITIZE)
  target_link_libraries(eventd_main PUBLIC PkgConfig::tcmalloc)
  target_compile_definitions(eventd_main PRIVATE EVENTD_TCMALLOC)
endif()

add_executable(eventd)
target_link_libraries(eventd PRIVATE eventd_main)
set_target_properties(eventd PROPERTIES EVENTD_LTO ON)
# With these, fewer pages of the program are in memory.
target_link_options(eventd PRIVATE
  $<$<CONFIG:Release>:LINKER:--icf=safe LINKER:-zkeep-text-section-prefix>)
