eventd_module(NAME bench_tool
  HEADERS
    ack_ledger.hpp
    arrivals.hpp
    bench_resources.hpp
    commands.hpp
    delivery_line.hpp
    delivery_run.hpp
    http_server.hpp
    http_wire.hpp
    latency.hpp
    measurement.hpp
    net.hpp
    peer_dialect.hpp
    peer_link.hpp
    peer_nats.hpp
    peer_redis.hpp
    peer_run.hpp
    plan_flags.hpp
    process_sample.hpp
    publisher.hpp
    request_maker.hpp
    wire.hpp
  SOURCES
    ack_ledger.cpp
    arrivals.cpp
    bench_resources.cpp
    deliver.cpp
    delivery_line.cpp
    delivery_run.cpp
    http_server.cpp
    http_wire.cpp
    latency.cpp
    load.cpp
    measurement.cpp
    nothing.cpp
    peer.cpp
    peer_link.cpp
    peer_nats.cpp
    peer_redis.cpp
    peer_run.cpp
    plan_flags.cpp
    process_sample.cpp
    publish.cpp
    publisher.cpp
    replay.cpp
    request_maker.cpp
    sink.cpp
    verify.cpp
  PUBLIC eventd::client eventd::runtime
  PRECOMPILED asio)
eventd_uses_asio(eventd_bench_tool)

add_executable(eventd-bench main.cpp)
target_link_libraries(eventd-bench PRIVATE eventd::bench_tool)

# For tools/bench/filters.
add_executable(filter-speed filter_speed.cpp)
target_link_libraries(filter-speed PRIVATE eventd::actors)
