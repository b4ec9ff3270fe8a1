# Another file of their folder has the same names in its anonymous namespace, so
# these are always compiled alone.
set_source_files_properties(
  runtime/gateway/http/bad_body_vectors.cpp
  runtime/gateway/http/bad_header_vectors.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

eventd_files(fixture_files fixtures)
add_library(eventd_fixtures STATIC ${fixture_files})
target_link_libraries(eventd_fixtures PUBLIC eventd::actors
  eventd::rocksdb)
target_compile_definitions(eventd_fixtures PRIVATE
  EVENTD_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/storage/codec/golden")
eventd_precompiled(plain eventd_fixtures)

add_library(eventd_simulation STATIC
  simulation/actor_client.cpp
  simulation/actor_client.hpp
  simulation/actor_cluster.cpp
  simulation/actor_cluster.hpp
  simulation/actor_disk.cpp
  simulation/actor_disk.hpp
  simulation/actor_ledger.cpp
  simulation/actor_ledger.hpp
  simulation/actor_operator.cpp
  simulation/actor_operator.hpp
  simulation/actor_world.cpp
  simulation/actor_world.hpp
  simulation/disk_state.cpp
  simulation/disk_state.hpp
  simulation/model_disk.cpp
  simulation/model_disk.hpp
  simulation/model_node.cpp
  simulation/model_node.hpp
  simulation/raft_watch.cpp
  simulation/raft_watch.hpp
  simulation/replica_node.cpp
  simulation/replica_node.hpp
  simulation/seeds.hpp
  simulation/simulation.cpp
  simulation/simulation.hpp
)
target_link_libraries(eventd_simulation PUBLIC eventd_rules eventd_fixtures
  eventd::actors eventd::storage)
eventd_precompiled(plain eventd_simulation)
eventd_hot_first(eventd_simulation storage)
eventd_unity(eventd_simulation)

eventd_test(NAME test_storage QUICK SOAK
  FOLDERS storage
  SOURCES faulty/wal_kinds.cpp faulty/wal_kinds.hpp faulty/wal_kinds_test.cpp
  LINK eventd_fixtures eventd_simulation eventd::storage eventd::rocksdb
  JOIN "storage/(codec|index|model|state)/" "storage/rocks/|faulty/")

eventd_test(NAME test_simulation QUICK SOAK
  SOURCES
    simulation/actor_cluster_test.cpp
    simulation/full_audit.cpp
    simulation/full_audit.hpp
    simulation/full_cluster.cpp
    simulation/full_cluster.hpp
    simulation/full_cluster_test.cpp
    simulation/full_faults.cpp
    simulation/full_faults.hpp
    simulation/half_broken_test.cpp
    simulation/queue_expiry_test.cpp
    simulation/hanging_disk_test.cpp
    simulation/months_model.hpp
    simulation/months_run.cpp
    simulation/months_run.hpp
    simulation/months_subscriber.cpp
    simulation/months_subscriber.hpp
    simulation/months_test.cpp
    simulation/months_user.cpp
    simulation/months_user.hpp
    simulation/queue_client.hpp
    simulation/recovery_test.cpp
    simulation/snapshot_test.cpp
    simulation/full_node.cpp
    simulation/full_node.hpp
    simulation/simulation_test.cpp
    simulation/workload.cpp
    simulation/workload.hpp
    simulation/workload_archive.cpp
    simulation/workload_backlog.cpp
    simulation/workload_condition.cpp
    simulation/workload_erase.cpp
    simulation/workload_expiry.cpp
    simulation/workload_filter.cpp
    simulation/workload_group.cpp
    simulation/workload_later.cpp
    simulation/workload_lookup.cpp
    simulation/workload_queue.cpp
    simulation/workload_read.cpp
    simulation/workload_replay.cpp
    simulation/workload_rollout.cpp
    simulation/workload_source.cpp
    simulation/workload_watch.cpp
  LINK eventd_simulation Boost::json)
eventd_hot_first(test_simulation actors)

eventd_test(NAME test_scenario QUICK
  FOLDERS scenario
  LINK eventd_simulation)
target_compile_definitions(test_scenario PRIVATE
  EVENTD_SCENARIO_DIR="${CMAKE_CURRENT_SOURCE_DIR}/scenario")

eventd_test(NAME test_actors QUICK
  FOLDERS actors
  LINK eventd_fixtures eventd_simulation eventd::actors Boost::json eventd::rocksdb
  JOIN "actors/(base/(budgets|errors|protocol|stats)/|cluster/|channel/([^/]*$|index/))"
    "actors/(control/(controller|runner)|channel_sender|group|extensions/rollout|source)/[^/]*$"
    "actors/(log|channel|subscription|control)/"
    "actors/(extensions|source)/" "actors/(kind/messaging|base/object)/" .)

eventd_test(NAME test_runtime
  FOLDERS runtime
  LINK OpenSSL::SSL eventd::runtime simdjson::simdjson yaml-cpp OpenSSL::Crypto CLI11::CLI11
  JOIN "runtime/(base/(file|net|otlp)/|cluster/[^/]*$|gateway/(access|delivery)/|extensions/(podnet|program)/|node/host/)"
    "runtime/(gateway/(bus|http|kube|rest|server|websocket)|extensions/rancher|node)/"
    "runtime/base/config/" .)
target_compile_definitions(test_runtime PRIVATE
  EVENTD_SAMPLES_DIR="${CMAKE_CURRENT_SOURCE_DIR}/runtime/base/text/samples")

eventd_test(NAME test_tools
  FOLDERS tools/client tools/eventctl tools/replay tools/bench
  SOURCES tools/fake_server.hpp
  LINK eventd::eventctl_tool eventd::replay_tool eventd::bench_tool eventd::client yaml-cpp
  JOIN .)

# What tools/bench/compare measures beside eventd. It stands here because only
# the tests of the tools may know RocksDB.
add_executable(raw_rocksdb tools/raw_rocksdb.cpp)
target_link_libraries(raw_rocksdb PRIVATE eventd_rules eventd::bench_tool
  eventd::rocksdb)

# Nodes that speak other versions of the protocol between nodes. `min` and `max`
# are expressions in hello.cpp.
function(eventd_of_version name min max)
  add_executable(${name} ${CMAKE_SOURCE_DIR}/runtime/cluster/hello.cpp)
  target_link_libraries(${name} PRIVATE eventd_main)
  target_compile_definitions(${name} PRIVATE
    EVENTD_PROTOCOL_MIN=${min} EVENTD_PROTOCOL_MAX=${max})
endfunction()
eventd_of_version(eventd_before 1 2)
eventd_of_version(eventd_next 1 actors::feature::newest+1)
eventd_of_version(eventd_next_only protocol_version_max actors::feature::newest+1)

# eventd with a disk that fails as it is told.
add_executable(eventd_faulty
  faulty/fault_file_system.cpp
  faulty/fault_file_system.hpp
  faulty/faulty_open.cpp
  faulty/wal_kinds.cpp
  faulty/wal_kinds.hpp
)
target_link_libraries(eventd_faulty PRIVATE eventd_rules eventd_fixtures
  eventd_main eventd::rocksdb)
eventd_unity(eventd_faulty)
target_link_options(eventd_faulty PRIVATE
  LINKER:--wrap=_ZN6eventd7storage8database4openERKNS1_7optionsE)

eventd_files(system_files system)
add_executable(test_system ${system_files})
target_link_libraries(test_system PRIVATE
  eventd_rules eventd::client eventd::runtime eventd::bench_tool
  Catch2::Catch2WithMain)
target_compile_definitions(test_system PRIVATE
  EVENTD_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}"
  EVENTD_SAMPLES_DIR="${CMAKE_SOURCE_DIR}/docs/examples/sources")
eventd_precompiled(test test_system)
eventd_unity(test_system JOIN ".*_test\\.cpp")
# Its clients put load on a node, and need their speed.
eventd_hot_first(test_system storage actors runtime)
add_dependencies(test_system eventd eventd_faulty eventd_before eventd_next
  eventd_next_only eventctl replay eventd-bench)
# Each trial tells what was acknowledged and lost; the last test sums it.
set(trials ${CMAKE_BINARY_DIR}/trials.tsv)
set(acknowledged_min 60000)
if(EVENTD_SANITIZE)
  set(acknowledged_min 0)
  target_compile_definitions(test_system PRIVATE EVENTD_SANITIZED)
endif()
# A cluster under load keeps two cores busy, so it has the tag [alone]. So has a
# test that measures time. The others mostly wait, and run side by side.
set(environment FIXTURES_REQUIRED trials ENVIRONMENT EVENTD_TRIALS_FILE=${trials})
eventd_discover(test_system 240 "[alone]~[soak]" RUN_SERIAL TRUE ${environment})
eventd_discover(test_system 240 "~[alone]~[soak]" ${environment}
  PROCESSORS ${eventd_slots_waiting})
eventd_discover_soak(test_system "[alone]" RUN_SERIAL TRUE ${environment})
eventd_discover_soak(test_system "~[alone]" ${environment})
add_test(NAME trials_begin COMMAND ${CMAKE_COMMAND} -E rm -f ${trials})
set_tests_properties(trials_begin PROPERTIES FIXTURES_SETUP trials)
add_test(NAME trials_sum COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/system/sum_trials
  ${trials} ${acknowledged_min})
set_tests_properties(trials_sum PROPERTIES FIXTURES_CLEANUP trials)

eventd_test(NAME test_tidy SOURCES tools/tidy/rules_test.cpp LINK eventd_tidy)

add_subdirectory(code)

# The service of the Debian package has an exposure of at most 2.0 out of 10.
add_test(NAME service-exposure
  COMMAND systemd-analyze security --offline=true --threshold=20 --no-pager
    ${CMAKE_SOURCE_DIR}/tools/debian/eventd.service)

add_test(NAME shipping/refusals
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shipping/refusals)
add_test(NAME failed-installs
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/failed_installs)
add_test(NAME apt-sources COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/apt_sources)
set_tests_properties(failed-installs apt-sources PROPERTIES LABELS unit-quick)

# When schedules come due, for tests/e2e/sources/ticks.test.mjs.
add_executable(print_ticks e2e/sources/print_ticks.cpp)
target_link_libraries(print_ticks PRIVATE eventd_rules eventd::actors)
eventd_precompiled(plain print_ticks raw_rocksdb eventd_faulty)

# A mock cluster of Kafka, and the administration of a real one, for tests/e2e.
add_executable(kafka_tool e2e/support/kafka_tool.cpp)
target_link_libraries(kafka_tool PRIVATE eventd_rules PkgConfig::rdkafka)
add_dependencies(soak_tests kafka_tool print_ticks)

if(EVENTD_SANITIZE STREQUAL "thread")
  target_sources(eventd PRIVATE tsan/c11_threads.c tsan/early_symbols.c)
  target_sources(kafka_tool PRIVATE tsan/c11_threads.c)
endif()

# Real clients. A test fails if it cannot install them.
# COST starts these long tests first, so that they do not run alone at the end.
# Each also has a twin for tools/soak, which runs the cases that are `soakOnly`.
# With --long it runs all cases, also of files that have none for the soak.
function(eventd_client_test name)
  add_test(NAME ${name} COMMAND ${ARGN})
  add_test(NAME soak/${name} COMMAND ${ARGN})
  set(programs EVENTD_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  set_tests_properties(${name} soak/${name} PROPERTIES
    COST 100 ENVIRONMENT ${programs})
  set_tests_properties(${name} PROPERTIES
    TIMEOUT 900 PROCESSORS ${eventd_slots_usual})
  set_tests_properties(soak/${name} PROPERTIES
    LABELS soak ENVIRONMENT "${programs};TEST_SOAK=1"
    SKIP_REGULAR_EXPRESSION " pass 0[^a-z]+fail 0[^a-z]+cancelled 0")
endfunction()
eventd_client_test(kubectl ${CMAKE_CURRENT_SOURCE_DIR}/kubectl/run)
set_tests_properties(kubectl PROPERTIES COST 200)
set_tests_properties(kubectl soak/kubectl PROPERTIES SKIP_RETURN_CODE 77)
file(GLOB e2e_tests CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
  e2e/*/*.test.mjs)
foreach(file IN LISTS e2e_tests)
  string(REPLACE .test.mjs "" name ${file})
  eventd_client_test(${name} ${CMAKE_CURRENT_SOURCE_DIR}/e2e/run
    ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(STRINGS ${file} soak_cases REGEX "soakOnly|alsoInSoak")
  if(NOT soak_cases)
    set_tests_properties(soak/${name} PROPERTIES LABELS soak-long)
  endif()
endforeach()
# These use more than half of a core.
set_tests_properties(e2e/access/routes e2e/amqp/access e2e/amqp/backlog_move
  e2e/amqp/compare e2e/amqp/inspect e2e/amqp/moved e2e/clients/install
  e2e/clients/scenarios e2e/console/subjects e2e/docs/site e2e/groups/drain
  e2e/node/small_memory e2e/objects/safe_edits e2e/workloads/containers
  e2e/workloads/templates e2e/workloads/transform_program
  PROPERTIES PROCESSORS ${eventd_slots_busy})
# These measure time, or run several clusters at once.
set_tests_properties(soak/e2e/sources/position soak/e2e/groups/failover
  soak/e2e/releases/upgrade soak/e2e/node/balancer soak/e2e/engines/failover
  PROPERTIES RUN_SERIAL TRUE)

if(CMAKE_BUILD_TYPE STREQUAL "Release")
  add_test(NAME soak/package COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/system/package)
  add_test(NAME soak/chart COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kubernetes/chart)
  add_test(NAME soak/workflow COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shipping/workflow)
  set_tests_properties(soak/package soak/chart soak/workflow PROPERTIES
    LABELS soak SKIP_RETURN_CODE 77)
  foreach(name docker podman)
    add_test(NAME soak/containers/${name}
      COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/containers/runtimes ${name}
        $<TARGET_FILE_DIR:eventd>)
    set_tests_properties(soak/containers/${name} PROPERTIES
      LABELS soak SKIP_RETURN_CODE 77)
  endforeach()
  foreach(name archive compose dockerfile kubernetes)
    add_test(NAME soak/shipping/${name}
      COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shipping/${name})
    set_tests_properties(soak/shipping/${name} PROPERTIES
      LABELS soak-long SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
  endforeach()
  add_test(NAME soak/arm64
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/arm64/run $<TARGET_FILE_DIR:eventd>)
  set_tests_properties(soak/arm64 PROPERTIES
    LABELS soak-long SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
endif()

# The programs run from where they are installed.
set(prefix ${CMAKE_BINARY_DIR}/installed)
add_test(NAME install
  COMMAND ${CMAKE_COMMAND} --install ${CMAKE_BINARY_DIR} --prefix ${prefix})
set_tests_properties(install PROPERTIES FIXTURES_SETUP installed)
foreach(program eventd eventctl replay eventd-bench)
  add_test(NAME installed-${program} COMMAND ${prefix}/bin/${program} --help)
  set_tests_properties(installed-${program} PROPERTIES
    FIXTURES_REQUIRED installed)
endforeach()
add_test(NAME installed-links
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools/dead_links ${prefix})
set_tests_properties(installed-links PROPERTIES FIXTURES_REQUIRED installed)
