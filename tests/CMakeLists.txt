# Another file of their folder has the same names in its anonymous namespace, so
# these are always compiled alone.
set_source_files_properties(
  actors/cluster/member_plan_test.cpp
  actors/cluster/membership_change_test.cpp
  actors/store/edit_test.cpp
  actors/object/metadata_test.cpp
  actors/kind/messaging/subscription_test.cpp
  actors/subscription/retry_policy_test.cpp
  runtime/cluster/formation_test.cpp
  runtime/cluster/frame_test.cpp
  runtime/config/gateway_limits_test.cpp
  runtime/config/web_config_test.cpp
  runtime/gateway/append_joiner_test.cpp
  runtime/gateway/bad_body_vectors.cpp
  runtime/gateway/bad_header_vectors.cpp
  runtime/gateway/page_guard_test.cpp
  runtime/net/resolver_test.cpp
  scenario/story_commands.cpp
  simulation/actor_operator.cpp
  simulation/disk_state.cpp
  simulation/model_node.cpp
  simulation/raft_watch.cpp
  storage/log/tail_cache_test.cpp
  storage/log/write_job_test.cpp
  storage/raft/rows_test.cpp
  storage/rocks/on_disk_test.cpp
  storage/rocks/reclaim_plan_test.cpp
  storage/rocks/reclaim_test.cpp
  storage/state/follow_test.cpp
  storage/state/mend_test.cpp
  storage/state/recover_test.cpp
  storage/state/shard_state_load_test.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_library(eventd_fixtures STATIC
  fixtures/actor_fixture.hpp
  fixtures/certificates.hpp
  fixtures/crash_file_system.cpp
  fixtures/crash_file_system.hpp
  fixtures/damage.hpp
  fixtures/free_port.hpp
  fixtures/golden.cpp
  fixtures/golden.hpp
  fixtures/inquiry.hpp
  fixtures/node_fixture.cpp
  fixtures/node_fixture.hpp
  fixtures/print.hpp
  fixtures/storage_node.cpp
  fixtures/storage_node.hpp
  fixtures/table_blocks.hpp
  fixtures/temp_dir.hpp
  fixtures/test_events.hpp
  fixtures/told_resources.hpp
  fixtures/write_gate.hpp
)
target_link_libraries(eventd_fixtures PUBLIC eventd::actors
  eventd::rocksdb)
set_source_files_properties(fixtures/golden.cpp PROPERTIES COMPILE_DEFINITIONS
  EVENTD_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/storage/codec/golden")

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
eventd_precompiled(eventd_simulation caf)
eventd_unity(eventd_simulation)

eventd_test(NAME test_storage
  SOURCES
    faulty/wal_kinds.cpp
    faulty/wal_kinds.hpp
    faulty/wal_kinds_test.cpp
    storage/codec/bytes_test.cpp
    storage/codec/crc32c_test.cpp
    storage/codec/entry_test.cpp
    storage/codec/key_test.cpp
    storage/log/channel_damage_test.cpp
    storage/log/channel_fixture.hpp
    storage/log/channel_reader_test.cpp
    storage/log/clock_steps_test.cpp
    storage/log/log_clock_test.cpp
    storage/log/tail_cache_test.cpp
    storage/log/write_job_test.cpp
    storage/model/base64_test.cpp
    storage/model/calendar_test.cpp
    storage/model/error_test.cpp
    storage/model/event_test.cpp
    storage/model/units_test.cpp
    storage/every_block_test.cpp
    storage/model/words_test.cpp
    storage/power_cut_test.cpp
    storage/raft/configuration_test.cpp
    storage/raft/driver_guard_test.cpp
    storage/raft/driver_test.cpp
    storage/raft/empty_shard_test.cpp
    storage/raft/message_codec_test.cpp
    storage/raft/message_test.cpp
    storage/raft/rows_test.cpp
    storage/raft/server_id_test.cpp
    storage/raft/server_fixture.hpp
    storage/rocks/block_seal_test.cpp
    storage/rocks/crash_file_system_test.cpp
    storage/rocks/database_test.cpp
    storage/rocks/disk_reserve_test.cpp
    storage/rocks/frame_check_test.cpp
    storage/rocks/log_contents_test.cpp
    storage/rocks/on_disk_test.cpp
    storage/rocks/reclaim_plan_test.cpp
    storage/rocks/reclaim_test.cpp
    storage/rocks/set_aside_test.cpp
    storage/rocks/synced_mark_test.cpp
    storage/rocks/table_damage_test.cpp
    storage/state/command_test.cpp
    storage/state/copy_fixture.hpp
    storage/state/copy_state_test.cpp
    storage/state/copy_test.cpp
    storage/state/follow_test.cpp
    storage/state/identity_test.cpp
    storage/state/mend_test.cpp
    storage/state/peer_version_test.cpp
    storage/state/recover_test.cpp
    storage/state/scrub_test.cpp
    storage/state/shard_state_load_test.cpp
    storage/state/shard_state_test.cpp
    storage/state/source_rows_test.cpp
    storage/torn_vote_test.cpp
  LINK eventd_fixtures eventd_simulation eventd::storage eventd::rocksdb)

eventd_test(NAME test_simulation
  SOURCES
    simulation/actor_cluster_test.cpp
    simulation/full_cluster.cpp
    simulation/full_cluster.hpp
    simulation/full_cluster_test.cpp
    simulation/full_node.cpp
    simulation/full_node.hpp
    simulation/simulation_test.cpp
    simulation/workload.cpp
    simulation/workload.hpp
    simulation/workload_filter.cpp
    simulation/workload_group.cpp
    simulation/workload_source.cpp
    simulation/workload_watch.cpp
  LINK eventd_simulation Boost::json
  PRECOMPILED caf)

eventd_test(NAME test_scenario
  SOURCES
    scenario/runner.cpp
    scenario/runner.hpp
    scenario/scenario_test.cpp
    scenario/story.cpp
    scenario/story.hpp
    scenario/story_commands.cpp
    scenario/story_words.hpp
  LINK eventd_simulation)
target_compile_definitions(test_scenario PRIVATE
  EVENTD_SCENARIO_DIR="${CMAKE_CURRENT_SOURCE_DIR}/scenario")

eventd_test(NAME test_actors
  SOURCES
    actors/channel/channel_dedup_test.cpp
    actors/channel/channel_joined_test.cpp
    actors/channel/channel_memory_test.cpp
    actors/channel/channel_read_test.cpp
    actors/channel/channel_refusal_test.cpp
    actors/channel/channel_retention_test.cpp
    actors/channel/channel_test.cpp
    actors/channel/channel_time_test.cpp
    actors/channel/dedup_window_test.cpp
    actors/channel/event_index_test.cpp
    actors/channel/memory_log_test.cpp
    actors/cluster/forwarder_test.cpp
    actors/cluster/local_actors_test.cpp
    actors/cluster/member_plan_test.cpp
    actors/cluster/member_versions_test.cpp
    actors/cluster/membership_change_test.cpp
    actors/cluster/membership_removal_test.cpp
    actors/cluster/membership_test.cpp
    actors/cluster/peer_outlet_test.cpp
    actors/cluster/shard_map_test.cpp
    actors/directory/directory_test.cpp
    actors/filter/characters_test.cpp
    actors/filter/dialects_test.cpp
    actors/filter/evaluation_test.cpp
    actors/filter/filter_test.cpp
    actors/filter/samples.hpp
    actors/group/call_desk_test.cpp
    actors/group/call_poster_test.cpp
    actors/group/delivery_desk_test.cpp
    actors/group/group_core_test.cpp
    actors/group/group_stage.hpp
    actors/group/hints_test.cpp
    actors/group/job_board_test.cpp
    actors/group/job_desk_test.cpp
    actors/group/job_names_test.cpp
    actors/group/kept_desk_test.cpp
    actors/group/presence_test.cpp
    actors/group/roster_rows_test.cpp
    actors/group/roster_test.cpp
    actors/group/target_test.cpp
    actors/link/link_bytes_test.cpp
    actors/link/link_test.cpp
    actors/link/link_versions_test.cpp
    actors/log_writer/log_writer_test.cpp
    actors/mender/line_budget_test.cpp
    actors/mender/mender_test.cpp
    actors/mender/mender_world.hpp
    actors/protocol/error_test.cpp
    actors/protocol/field_text_test.cpp
    actors/protocol/groups_test.cpp
    actors/protocol/objects_test.cpp
    actors/protocol/roundtrip_test.cpp
    actors/reader/reader_test.cpp
    actors/reclaimer/reclaimer_test.cpp
    actors/replica/read_lease_test.cpp
    actors/replica/replica_copy_test.cpp
    actors/replica/replica_full_test.cpp
    actors/replica/replica_group_test.cpp
    actors/replica/replica_lease_test.cpp
    actors/replica/replica_leave_test.cpp
    actors/replica/replica_probe_test.cpp
    actors/replica/replica_test.cpp
    actors/source/file/arrival_lane_test.cpp
    actors/source/file/file_name_test.cpp
    actors/source/file/file_source_test.cpp
    actors/source/file/line_lane_test.cpp
    actors/source/file/line_text_test.cpp
    actors/source/file/log_files_test.cpp
    actors/source/file/problem_list_test.cpp
    actors/source/github/event_attributes_test.cpp
    actors/source/github/github_source_test.cpp
    actors/source/github/registration_test.cpp
    actors/source/github/webhook_test.cpp
    actors/source/apiserver/api_call_test.cpp
    actors/source/apiserver/apiserver_test.cpp
    actors/source/apiserver/change_tracker_test.cpp
    actors/source/apiserver/event_portions_test.cpp
    actors/source/apiserver/label_selector_test.cpp
    actors/source/apiserver/object_event_test.cpp
    actors/source/apiserver/position_test.cpp
    actors/source/apiserver/watch_lane_test.cpp
    actors/source/apiserver/watch_plan_test.cpp
    actors/source/container/container_test.cpp
    actors/source/container/program_order_test.cpp
    actors/source/container/program_plan_test.cpp
    actors/source/container/program_spec_test.cpp
    actors/source/event_text_test.cpp
    actors/source/hook_text_test.cpp
    actors/source/json_items_test.cpp
    actors/source/origin_reply_test.cpp
    actors/source/pubsub/google_key_test.cpp
    actors/source/pubsub/pubsub_source_test.cpp
    actors/source/pubsub/pull_lane_test.cpp
    actors/source/pubsub/pulled_message_test.cpp
    actors/source/pubsub/sent_messages_test.cpp
    actors/source/pubsub/test_key.cpp
    actors/source/pubsub/test_key.hpp
    actors/source/secret_value_test.cpp
    actors/source/report_test.cpp
    actors/source/sink_test.cpp
    actors/source/source_reports_test.cpp
    actors/source/source_place_test.cpp
    actors/source/source_position_test.cpp
    actors/source/source_test.cpp
    actors/source/ping/cron_test.cpp
    actors/source/ping/tick_plan_test.cpp
    actors/source/ping/tick_spec_test.cpp
    actors/source/ping/zone_clock_test.cpp
    actors/kind/annotations_test.cpp
    actors/kind/check_test.cpp
    actors/kind/core/core_test.cpp
    actors/kind/eventing/eventing_test.cpp
    actors/kind/messaging/other_channels_test.cpp
    actors/kind/rbac/rbac_test.cpp
    actors/kind/service_address_test.cpp
    actors/kind/serving/serving_test.cpp
    actors/kind/messaging/channel_test.cpp
    actors/kind/delivery_test.cpp
    actors/kind/destination_test.cpp
    actors/object/document_test.cpp
    actors/object/duration_test.cpp
    actors/store/edit_document_test.cpp
    actors/store/edit_managers_test.cpp
    actors/store/edit_test.cpp
    actors/store/edit_wanted_test.cpp
    actors/store/object_table_test.cpp
    actors/kind/kind_test.cpp
    actors/object/metadata_test.cpp
    actors/controller/controller_test.cpp
    actors/controller/core_test.cpp
    actors/controller/effect_scope_test.cpp
    actors/controller/keeper_complete_test.cpp
    actors/controller/keeper_effect_test.cpp
    actors/controller/local_runner_test.cpp
    actors/controller/object_keeper_test.cpp
    actors/object/patch/field_set_test.cpp
    actors/object/patch/json_patch_test.cpp
    actors/object/patch/managers_test.cpp
    actors/object/patch/merge_patch_test.cpp
    actors/object/patch/parts_test.cpp
    actors/object/patch/strategic_patch_test.cpp
    actors/controller/old_calls_test.cpp
    actors/controller/report_book_test.cpp
    actors/controller/story_book_test.cpp
    actors/controller/source_runner_test.cpp
    actors/controller/source_status_test.cpp
    actors/controller/status_test.cpp
    actors/kind/messaging/subscription_test.cpp
    actors/scrubber/scrubber_test.cpp
    actors/subscription/cursor_test.cpp
    actors/subscription/dead_letter_test.cpp
    actors/subscription/delivery_window_cursor_test.cpp
    actors/subscription/delivery_window_group_test.cpp
    actors/subscription/delivery_window_outage_test.cpp
    actors/subscription/delivery_window_test.cpp
    actors/subscription/event_buffer_test.cpp
    actors/subscription/event_sieve_test.cpp
    actors/subscription/pace_test.cpp
    actors/subscription/retry_policy_test.cpp
    actors/subscription/subscription_dead_letter_test.cpp
    actors/subscription/subscription_outage_test.cpp
    actors/subscription/subscription_stop_test.cpp
    actors/subscription/subscription_test.cpp
    actors/supervisor/report_table_test.cpp
    actors/supervisor/restart_policy_test.cpp
    actors/supervisor/supervisor_test.cpp
    actors/text/token_test.cpp
    actors/text/utf8_test.cpp
    actors/channel/fake_shard.hpp
    actors/channel/lineage_test.cpp
    actors/channel/source_claims_test.cpp
    actors/source/apiserver/watch_world.hpp
    actors/source/container/container_world.hpp
    actors/controller/runner_world.hpp
    actors/cluster/member_plan_model.hpp
    actors/cluster/membership_world.hpp
    actors/link/link_world.hpp
    actors/replica/replica_group.hpp
    actors/kind/admission.hpp
    actors/source/file/fake_folder.hpp
    actors/source/file/log_copies_test.cpp
    actors/source/file/log_position_test.cpp
    actors/kind/manifests.hpp
    actors/object/patch/shape.hpp
    actors/store/stored_world.hpp
    actors/controller/resource_world.hpp
    actors/controller/resources_fixture.hpp
    actors/subscription/fake_actors.hpp
    actors/subscription/inheritance_test.cpp
    actors/subscription/subscription_world.hpp
    actors/subscription/window_world.hpp
  LINK eventd_fixtures eventd_simulation eventd::actors Boost::json eventd::rocksdb
  PRECOMPILED caf)

eventd_test(NAME test_runtime
  SOURCES
    actors/kind/samples_test.cpp
    runtime/access/policy_test.cpp
    runtime/access/rate_limit_test.cpp
    runtime/access/rule_test.cpp
    runtime/access/token_file_test.cpp
    runtime/access/token_secret_test.cpp
    runtime/api/discovery_answer_test.cpp
    runtime/api/discovery_groups_test.cpp
    runtime/api/discovery_test.cpp
    runtime/api/object_options_test.cpp
    runtime/api/openapi_paths_test.cpp
    runtime/api/openapi_references.hpp
    runtime/api/openapi_schema_test.cpp
    runtime/api/openapi_v2_test.cpp
    runtime/api/openapi_v3_test.cpp
    runtime/api/protobuf_test.cpp
    runtime/api/request_test.cpp
    runtime/api/reviews_test.cpp
    runtime/api/selector_test.cpp
    runtime/api/shown_test.cpp
    runtime/api/table_test.cpp
    runtime/api/version_test.cpp
    runtime/cluster/acceptor_test.cpp
    runtime/cluster/cluster_messages_test.cpp
    runtime/cluster/cluster_test.cpp
    runtime/cluster/cluster_versions_test.cpp
    runtime/cluster/dialer_test.cpp
    runtime/cluster/formation_test.cpp
    runtime/cluster/frame_test.cpp
    runtime/cluster/hello_test.cpp
    runtime/cluster/link_stream_test.cpp
    runtime/cluster/outbox_test.cpp
    runtime/cluster/tls_test.cpp
    runtime/cluster/transport_test.cpp
    runtime/cluster/trouble_log_test.cpp
    runtime/cluster/cluster_fixture.hpp
    runtime/cluster/link_node.hpp
    runtime/cloudevents/batch_test.cpp
    runtime/cloudevents/binary_test.cpp
    runtime/cloudevents/cloudevents_test.cpp
    runtime/cloudevents/draft_test.cpp
    runtime/cloudevents/header_codec_test.cpp
    runtime/cloudevents/json_format_test.cpp
    runtime/cloudevents/json_reader_test.cpp
    runtime/cloudevents/json_writer_test.cpp
    runtime/cloudevents/media_type_test.cpp
    runtime/cloudevents/structured_test.cpp
    runtime/cloudevents/text_test.cpp
    runtime/cloudevents/validate_test.cpp
    runtime/cloudevents/version_map_test.cpp
    runtime/cloudevents/wire_test.cpp
    runtime/config/cluster_config_test.cpp
    runtime/config/config_test.cpp
    runtime/config/directories_test.cpp
    runtime/config/gateway_limits_test.cpp
    runtime/config/kube_access_test.cpp
    runtime/config/node_address_test.cpp
    runtime/config/proxy_config_test.cpp
    runtime/config/service_config_test.cpp
    runtime/config/source_config_test.cpp
    runtime/config/systemd_test.cpp
    runtime/config/web_config_test.cpp
    runtime/gateway/api/json_check_test.cpp
    runtime/gateway/api/yaml_brackets_test.cpp
    runtime/gateway/api/yaml_scalar_test.cpp
    runtime/gateway/api/yaml_test.cpp
    runtime/gateway/append_joiner_test.cpp
    runtime/gateway/body_pace_test.cpp
    runtime/gateway/bridge_test.cpp
    runtime/gateway/cluster_test.cpp
    runtime/gateway/connection_counter_test.cpp
    runtime/gateway/discovery_test.cpp
    runtime/gateway/dispatcher_test.cpp
    runtime/gateway/error_status_test.cpp
    runtime/gateway/event_text_test.cpp
    runtime/gateway/every_route_test.cpp
    runtime/gateway/fake_store.cpp
    runtime/gateway/gateway_test.cpp
    runtime/gateway/header_injection_test.cpp
    runtime/gateway/hooks_test.cpp
    runtime/gateway/http_session_test.cpp
    runtime/gateway/limits_crowd_test.cpp
    runtime/gateway/limits_test.cpp
    runtime/gateway/object_address_test.cpp
    runtime/gateway/objects_test.cpp
    runtime/gateway/operations_test.cpp
    runtime/gateway/outgoing_test.cpp
    runtime/gateway/owner_test.cpp
    runtime/gateway/page_guard_test.cpp
    runtime/gateway/problem_test.cpp
    runtime/gateway/publish_test.cpp
    runtime/gateway/read_query_test.cpp
    runtime/gateway/read_test.cpp
    runtime/gateway/response_test.cpp
    runtime/gateway/router_test.cpp
    runtime/gateway/subscriptions_test.cpp
    runtime/gateway/times_test.cpp
    runtime/gateway/watch_test.cpp
    runtime/gateway/wire_guard_test.cpp
    runtime/net/byte_budget_test.cpp
    runtime/net/client_kept_test.cpp
    runtime/net/client_proxy_test.cpp
    runtime/net/client_stream_test.cpp
    runtime/net/client_test.cpp
    runtime/net/connection_test.cpp
    runtime/net/deadline_test.cpp
    runtime/net/framing_guard_test.cpp
    runtime/net/io_actor_test.cpp
    runtime/net/message_parser_test.cpp
    runtime/net/resolver_test.cpp
    runtime/net/target_guard_test.cpp
    runtime/net/tls_context_test.cpp
    runtime/net/tls_session_test.cpp
    runtime/net/url_test.cpp
    runtime/node/clock_test.cpp
    runtime/node/file_limit_test.cpp
    runtime/node/node_test.cpp
    runtime/observe/log_test.cpp
    runtime/observe/metrics_test.cpp
    runtime/rancher/bus_event_test.cpp
    runtime/rancher/names_test.cpp
    runtime/rancher/resources_test.cpp
    runtime/session/client_message_test.cpp
    runtime/session/frames_test.cpp
    runtime/session/server_message_test.cpp
    runtime/source/http_door_test.cpp
    runtime/source/outside_test.cpp
    runtime/source/program_door_test.cpp
    runtime/source/program_start_test.cpp
    runtime/source/program_text_test.cpp
    runtime/source/file_access_test.cpp
    runtime/source/file_door_test.cpp
    runtime/source/file_holder_test.cpp
    runtime/source/file_reader_test.cpp
    runtime/source/folder_watch_test.cpp
    runtime/text/unicode_test.cpp
    runtime/cloudevents/messages.hpp
    runtime/gateway/bad_body_vectors.cpp
    runtime/gateway/bad_header_vectors.cpp
    runtime/gateway/gateway_fixture.cpp
    runtime/gateway/fake_store.hpp
    runtime/gateway/gateway_fixture.hpp
    runtime/gateway/good_vectors.cpp
    runtime/gateway/raw_socket.hpp
    runtime/gateway/wire_vectors.cpp
    runtime/gateway/wire_vectors.hpp
    runtime/net/client_fixture.hpp
    runtime/net/connector_test.cpp
    runtime/net/name_server.hpp
    runtime/source/outside_fixture.hpp
    runtime/source/program_fixture.hpp
    runtime/source/slow_work_test.cpp
    runtime/net/tls_side.hpp
  LINK OpenSSL::SSL eventd::runtime simdjson::simdjson yaml-cpp OpenSSL::Crypto CLI11::CLI11
  PRECOMPILED gateway)
set_source_files_properties(actors/kind/samples_test.cpp PROPERTIES
  COMPILE_DEFINITIONS
  EVENTD_SAMPLES_DIR="${CMAKE_CURRENT_SOURCE_DIR}/actors/kind/samples")

eventd_test(NAME test_tools
  SOURCES
    tools/bench/ack_ledger_test.cpp
    tools/bench/arrivals_test.cpp
    tools/bench/latency_test.cpp
    tools/bench/measurement_test.cpp
    tools/bench/peer_link_test.cpp
    tools/bench/peer_nats_test.cpp
    tools/bench/peer_redis_test.cpp
    tools/bench/process_sample_test.cpp
    tools/bench/publisher_test.cpp
    tools/bench/request_maker_test.cpp
    tools/client/address_test.cpp
    tools/client/cloudevent_test.cpp
    tools/client/event_text_test.cpp
    tools/client/http_client_test.cpp
    tools/client/problem_test.cpp
    tools/client/server_flags_test.cpp
    tools/eventctl/apply_test.cpp
    tools/eventctl/batches_test.cpp
    tools/eventctl/change_test.cpp
    tools/eventctl/cluster_table_test.cpp
    tools/eventctl/cluster_test.cpp
    tools/eventctl/command.hpp
    tools/eventctl/description_test.cpp
    tools/eventctl/discovery_test.cpp
    tools/eventctl/get_test.cpp
    tools/eventctl/kind_test.cpp
    tools/eventctl/kubeconfig_test.cpp
    tools/eventctl/manifests_test.cpp
    tools/eventctl/rows_test.cpp
    tools/eventctl/table_test.cpp
    tools/eventctl/yaml_text_test.cpp
    tools/replay/offline_test.cpp
    tools/replay/options_test.cpp
    tools/replay/progress_test.cpp
    tools/replay/resume_token_test.cpp
    tools/replay/runner_test.cpp
    tools/replay/speed_test.cpp
    tools/fake_server.hpp
  LINK eventd::eventctl_tool eventd::replay_tool eventd::bench_tool eventd::client yaml-cpp
  PRECOMPILED asio)

# These take longer to compile than to run. The simulations, and the clients
# that put load on a cluster, need their speed.
foreach(target test_actors test_runtime test_tools)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Dev>:-O0>)
endforeach()

# What tools/bench/compare measures beside eventd. It stands here because only
# the tests of the tools may know RocksDB.
add_executable(raw_rocksdb tools/bench/raw_rocksdb.cpp)
target_link_libraries(raw_rocksdb PRIVATE eventd_rules eventd::bench_tool
  eventd::rocksdb)

# Nodes of other versions of the protocol between nodes: `ahead` of today's
# newest, and without the oldest ones that are `dropped`.
function(eventd_of_version name ahead dropped)
  add_executable(${name} ${CMAKE_SOURCE_DIR}/runtime/main.cpp
    ${CMAKE_SOURCE_DIR}/runtime/cluster/hello.cpp)
  target_link_libraries(${name} PRIVATE eventd::runtime)
  target_compile_definitions(${name} PRIVATE
    EVENTD_PROTOCOL_VERSIONS_AHEAD=${ahead}
    EVENTD_PROTOCOL_VERSIONS_DROPPED=${dropped})
endfunction()
eventd_of_version(eventd_before -2 0)
eventd_of_version(eventd_next 1 0)
eventd_of_version(eventd_next_only 1 4)

# eventd with a disk that fails as it is told.
add_executable(eventd_faulty
  ${CMAKE_SOURCE_DIR}/runtime/main.cpp
  faulty/fault_file_system.cpp
  faulty/fault_file_system.hpp
  faulty/faulty_open.cpp
  faulty/wal_kinds.cpp
  faulty/wal_kinds.hpp
)
target_link_libraries(eventd_faulty PRIVATE eventd_rules eventd_fixtures
  eventd::runtime eventd::rocksdb)
target_link_options(eventd_faulty PRIVATE
  LINKER:--wrap=_ZN6eventd7storage8database4openERKNS1_7optionsE)

add_executable(test_system
  system/api_server_source_test.cpp
  system/clock_test.cpp
  system/cluster.cpp
  system/cluster.hpp
  system/cluster_disk.cpp
  system/cluster_disk_test.cpp
  system/cluster_damage_test.cpp
  system/cluster_delivery_test.cpp
  system/cluster_faults_test.cpp
  system/cluster_growth_test.cpp
  system/cluster_network_test.cpp
  system/cluster_operator_test.cpp
  system/cluster_reads_test.cpp
  system/cluster_replay_test.cpp
  system/cluster_tls_test.cpp
  system/cluster_versions_test.cpp
  system/container_source_test.cpp
  system/crash_test.cpp
  system/damage_test.cpp
  system/delay_proxy.cpp
  system/delay_proxy.hpp
  system/delivery_crash_test.cpp
  system/delivery_test.cpp
  system/edges_test.cpp
  system/eventctl_test.cpp
  system/failover_test.cpp
  system/fake_clock.cpp
  system/fake_clock.hpp
  system/failpoint_test.cpp
  system/full_disk_test.cpp
  system/history.cpp
  system/history.hpp
  system/history_test.cpp
  system/https_test.cpp
  system/leader_watch.cpp
  system/leader_watch.hpp
  system/file_limit.hpp
  system/file_source_test.cpp
  system/hostile_test.cpp
  system/limits_test.cpp
  system/many_sources_test.cpp
  system/load.cpp
  system/load.hpp
  system/network.cpp
  system/network.hpp
  system/node.cpp
  system/node.hpp
  system/operations_test.cpp
  system/outage_test.cpp
  system/process.cpp
  system/process.hpp
  system/ping_source_test.cpp
  system/publish_test.cpp
  system/replay_test.cpp
  system/resources_test.cpp
  system/sink.cpp
  system/sink.hpp
  system/small_disk.cpp
  system/small_disk.hpp
  system/start_test.cpp
  system/stopped_node.cpp
  system/stopped_node.hpp
  system/trial.cpp
  system/trial.hpp
)
target_link_libraries(test_system PRIVATE
  eventd_rules eventd::client eventd::runtime Catch2::Catch2WithMain)
eventd_precompiled(test_system test asio)
set_source_files_properties(system/container_source_test.cpp PROPERTIES
  COMPILE_DEFINITIONS
  EVENTD_SAMPLES_DIR="${CMAKE_SOURCE_DIR}/docs/examples/sources")
target_compile_definitions(test_system PRIVATE
  EVENTD_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
add_dependencies(test_system eventd eventd_faulty eventd_before eventd_next
  eventd_next_only eventctl replay eventd-bench)
# Each trial tells what was acknowledged and lost; the last test sums it.
set(trials ${CMAKE_BINARY_DIR}/trials.tsv)
set(acknowledged_min 200000)
if(EVENTD_SANITIZE)
  set(acknowledged_min 0)
endif()
# A cluster under load has the machine for itself, because these tests measure how
# soon it takes over. One node mostly waits, and others can run beside it.
set(environment FIXTURES_REQUIRED trials ENVIRONMENT EVENTD_TRIALS_FILE=${trials})
eventd_discover(test_system 240 "[cluster]" RUN_SERIAL TRUE ${environment})
eventd_discover(test_system 240 "~[cluster]" ${environment})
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

# When schedules come due, for tests/npm/ticks.test.mjs.
add_executable(print_ticks npm/print_ticks.cpp)
target_link_libraries(print_ticks PRIVATE eventd_rules eventd::actors)

# Real clients. Without a network they cannot be installed, and are skipped.
# COST starts these long tests first, so that they do not run alone at the end.
function(eventd_client_test name)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77
    COST 100 ENVIRONMENT "EVENTD_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
endfunction()
eventd_client_test(kubectl ${CMAKE_CURRENT_SOURCE_DIR}/kubectl/run)
file(GLOB npm_tests CONFIGURE_DEPENDS npm/*.test.mjs)
foreach(file IN LISTS npm_tests)
  cmake_path(GET file STEM topic)
  eventd_client_test(npm/${topic} ${CMAKE_CURRENT_SOURCE_DIR}/npm/run ${file})
endforeach()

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

# It waits for three ping intervals.
add_test(NAME silent-sessions
  COMMAND sh -c "./install && node --test silence.soak.mjs"
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/npm)
set_tests_properties(silent-sessions PROPERTIES LABELS soak SKIP_RETURN_CODE 77
  ENVIRONMENT "EVENTD_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
