eventd_module(NAME eventctl_tool
  HEADERS
    batches.hpp
    change.hpp
    cluster_table.hpp
    commands.hpp
    description.hpp
    discovery.hpp
    fetch.hpp
    follow.hpp
    globals.hpp
    kind.hpp
    listing.hpp
    manifests.hpp
    rows.hpp
    table.hpp
    tally.hpp
    verbatim.hpp
    watch.hpp
    yaml_text.hpp
  SOURCES
    apply.cpp
    batches.cpp
    call.cpp
    change.cpp
    cluster.cpp
    cluster_table.cpp
    commands.cpp
    describe.cpp
    description.cpp
    discovery.cpp
    fetch.cpp
    follow.cpp
    get.cpp
    globals.cpp
    kind.cpp
    kubeconfig.cpp
    listing.cpp
    manifests.cpp
    members.cpp
    publish.cpp
    read.cpp
    remove.cpp
    rows.cpp
    subscription.cpp
    table.cpp
    verbatim.cpp
    watch.cpp
    yaml_text.cpp
  PUBLIC eventd::client eventd::runtime yaml-cpp
  PRECOMPILED asio)

add_executable(eventctl main.cpp)
target_link_libraries(eventctl PRIVATE eventd::eventctl_tool)
