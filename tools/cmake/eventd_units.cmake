# What makes the build quick. Most of a compiler's time goes into the templates
# of CAF, Asio and the standard library, so it should see them seldom, and
# optimise them only where that pays.

# eventd_unity(TARGET [JOIN PATTERN…])
# With EVENTD_UNITY the files of a folder are compiled as one. JOIN goes further:
# each pattern makes one unit of all files whose paths it is the first to match.
# Larger units build faster from nothing, but a change to one file compiles its
# whole unit. So join only what a slow core compiles in less than a minute.
function(eventd_unity target)
  if(NOT EVENTD_UNITY)
    return()
  endif()
  cmake_parse_arguments(U "" "" "JOIN" ${ARGN})
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  foreach(source IN LISTS sources)
    cmake_path(GET source PARENT_PATH unit)
    foreach(pattern IN LISTS U_JOIN)
      if(source MATCHES "^(${pattern})")
        list(FIND U_JOIN "${pattern}" unit)
        break()
      endif()
    endforeach()
    string(MAKE_C_IDENTIFIER "${target}/${unit}" group)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
  set_target_properties(${target} PROPERTIES
    UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
endfunction()

# By default, GCC spends up to a tenth of its time collecting garbage.
target_compile_options(eventd_rules INTERFACE
  $<$<AND:$<CONFIG:Dev>,$<COMPILE_LANG_AND_ID:CXX,GNU>>:--param=ggc-min-heapsize=1048576>)

# Most functions that GCC compiles are one-liners of the standard library.
# Inlining them takes less time than generating their code, and makes the tests
# faster. So the daily build does that, without the passes that would cost time.
if(NOT EVENTD_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL Dev)
  set(passes tree-ccp tree-forwprop tree-fre tree-copy-prop tree-slsr tree-sink
    ipa-pure-const ipa-reference ipa-profile guess-branch-probability
    forward-propagate cprop-registers shrink-wrap dse combine-stack-adjustments
    compare-elim reorder-blocks split-wide-types late-combine-instructions)
  list(TRANSFORM passes PREPEND -fno-)
  target_compile_options(eventd_rules INTERFACE
    "$<$<AND:$<COMPILE_LANG_AND_ID:CXX,GNU>,$<NOT:$<BOOL:$<TARGET_PROPERTY:EVENTD_HOT>>>>:-Og;${passes}>")
endif()

# Link-time optimisation takes minutes, so only a program with the property
# EVENTD_LTO gets it. The others use the machine code in the same objects.
target_link_options(eventd_rules INTERFACE
  $<$<CONFIG:Release>:$<IF:$<BOOL:$<TARGET_PROPERTY:EVENTD_LTO>>,-flto=auto,-fno-lto>>)
# mold would list its temporary objects as inputs, so each build would link anew.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  set(CMAKE_LINK_DEPENDS_USE_LINKER OFF)
endif()

# eventd_hot(TARGET): the build type Dev optimises it more, which takes the
# compiler twice as long. In Release, the linker optimises such targets together.
function(eventd_hot target)
  set_target_properties(${target} PROPERTIES EVENTD_HOT ON)
  target_compile_options(${target} PRIVATE
    $<$<CONFIG:Dev>:-O1>
    # The way of an event is mostly short calls, so more inlining pays.
    $<$<CONFIG:Release>:-flto -ffat-lto-objects --param=inline-unit-growth=100
      --param=max-inline-insns-auto=60 --param=max-inline-insns-single=200
      --param=early-inlining-insns=14>)
  set(counts ${CMAKE_BINARY_DIR}/profile)
  if(EVENTD_PROFILE STREQUAL "generate")
    target_compile_options(${target} PRIVATE
      -fprofile-generate=${counts} -fprofile-update=atomic)
    target_link_options(eventd_rules INTERFACE -fprofile-generate)
  elseif(EVENTD_PROFILE)
    target_compile_options(${target} PRIVATE
      -fprofile-use=${counts} -fprofile-partial-training -Wno-missing-profile)
  endif()
endfunction()

# eventd_hot_first(TARGET MODULE…): for the programs that link TARGET.
# Of the copies of a template, the linker keeps the first that it sees. That
# should be an optimised one.
function(eventd_hot_first target)
  foreach(module IN LISTS ARGN)
    target_link_options(${target} PUBLIC
      $<$<CONFIG:Dev>:$<TARGET_OBJECTS:eventd_${module}_hot>>)
  endforeach()
endfunction()

# What the compiler reads once instead of once a unit. Each file still includes
# what it uses: tools/tidy/alone compiles it without these.
set(eventd_shared_headers <algorithm> <array> <atomic> <charconv> <chrono>
  <cstring> <deque> <filesystem> <fstream> <functional> <iostream> <map>
  <memory> <mutex> <optional> <random> <set> <span> <string> <thread>
  <unordered_map> <unordered_set> <variant> <vector>
  <boost/asio/awaitable.hpp> <boost/asio/co_spawn.hpp>
  <boost/asio/detached.hpp> <boost/asio/ip/tcp.hpp>
  <boost/asio/steady_timer.hpp> <boost/asio/write.hpp>
  <boost/beast/core/flat_buffer.hpp> <boost/beast/http/read.hpp>
  <boost/beast/http/string_body.hpp> <boost/beast/http/write.hpp>
  <boost/json/parse.hpp> <boost/json/serialize.hpp> <boost/json/value.hpp>
  <caf/actor_cast.hpp> <caf/actor_system_config.hpp>
  <caf/event_based_actor.hpp> <caf/scoped_actor.hpp> <caf/send.hpp>
  <caf/stateful_actor.hpp> <caf/typed_event_based_actor.hpp>
  <caf/typed_response_promise.hpp> <spdlog/spdlog.h>
  # A change to these compiles nearly everything anyway.
  <actors/base/protocol/groups.hpp> <actors/base/protocol/interfaces.hpp>)

# They are precompiled once for each set of flags.
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/nothing.cpp CONTENT "")
foreach(flags plain hot test)
  set(name eventd_headers_${flags})
  add_library(${name} STATIC EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/nothing.cpp)
  # Who uses them needs the same macros.
  target_link_libraries(${name} PUBLIC
    eventd_rules Boost::json CAF::core spdlog::spdlog)
  target_precompile_headers(${name} PRIVATE ${eventd_shared_headers})
endforeach()
eventd_hot(eventd_headers_hot)
target_precompile_headers(eventd_headers_test PRIVATE
  <catch2/catch_test_macros.hpp> <catch2/generators/catch_generators.hpp>
  <catch2/matchers/catch_matchers_string.hpp>)
# CAF 0.17 dereferences an empty pointer to no arguments when an actor is
# spawned without any, as test doubles often are; it then reads nothing.
# AddressSanitizer still reports any read through null.
target_compile_options(eventd_headers_test PUBLIC -U_GLIBCXX_ASSERTIONS
  -D_GLIBCXX_NO_ASSERTIONS -fno-sanitize=null)
# A needless std::move does no harm in a test.
target_compile_options(eventd_headers_test PUBLIC -Wno-pessimizing-move)
# An exception then fails the whole test case, and a CHECK needs no try block.
target_compile_definitions(eventd_headers_test PUBLIC
  $<$<CONFIG:Dev>:CATCH_CONFIG_FAST_COMPILE>)

# eventd_precompiled(plain|hot|test TARGET…)
function(eventd_precompiled flags)
  foreach(target IN LISTS ARGN)
    target_link_libraries(${target} PRIVATE eventd_headers_${flags})
    target_precompile_headers(${target} REUSE_FROM eventd_headers_${flags})
  endforeach()
endfunction()
