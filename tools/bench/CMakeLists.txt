eventd_module(NAME bench_tool
  PUBLIC eventd::client eventd::runtime
  PRECOMPILED asio)
eventd_uses_asio(eventd_bench_tool)

add_executable(eventd-bench main.cpp)
target_link_libraries(eventd-bench PRIVATE eventd::bench_tool)

# For tools/bench/filters.
add_executable(filter-speed filter_speed/main.cpp)
target_link_libraries(filter-speed PRIVATE eventd::actors)

# For tools/bench/engines.
add_executable(engine-client engine_client/main.cpp)
target_link_libraries(engine-client PRIVATE eventd_rules rdkafka nats)
