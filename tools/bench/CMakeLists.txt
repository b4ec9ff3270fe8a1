eventd_module(NAME bench_tool
  PUBLIC eventd::client eventd::runtime
  PRECOMPILED)

add_executable(eventd-bench main.cpp)
target_link_libraries(eventd-bench PRIVATE eventd::bench_tool)
eventd_precompiled(plain eventd-bench)

# For tools/bench/engines.
add_executable(engine-client engine_client/main.cpp)
target_link_libraries(engine-client PRIVATE eventd_rules rdkafka nats)

# For tools/bench/amqp.
add_executable(amqp-client amqp_client/main.cpp)
target_link_libraries(amqp-client PRIVATE eventd_rules rabbitmq)
