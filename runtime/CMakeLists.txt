# Nodes of the next version, for tests, bring their own.
set_source_files_properties(cluster/hello.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

eventd_module(NAME runtime
  PUBLIC eventd::actors OpenSSL::SSL Boost::headers Boost::json Boost::url spdlog::spdlog Threads::Threads
  PRIVATE CAres::cares PkgConfig::cjose simdjson::simdjson yaml-cpp CLI11::CLI11 OpenSSL::Crypto eventd::rocksdb
    PkgConfig::rdkafka PkgConfig::engines
  PRECOMPILED gateway
  JOIN "text/|cloudevents/|config/|observe/|api/|engine/" .)
eventd_uses_asio(eventd_runtime)
target_compile_definitions(eventd_runtime PRIVATE
  EVENTD_VERSION="${PROJECT_VERSION}")

# The tests link it into their own variants of eventd.
add_library(eventd_main OBJECT main.cpp)
target_link_libraries(eventd_main PUBLIC eventd::runtime)

add_executable(eventd)
target_link_libraries(eventd PRIVATE eventd_main)
