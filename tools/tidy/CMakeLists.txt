# The project's rules, checked under CTest (style: what no tool checks is not a
# rule). The standard library alone: it must build before anything else does.
add_library(eventd_tidy STATIC
  awaits.cpp exceptions.cpp folder_tables.cpp includes.cpp project.cpp rules.hpp
  shape.cpp tree.cpp tree.hpp)
target_include_directories(eventd_tidy PUBLIC ${PROJECT_SOURCE_DIR})
eventd_unity(eventd_tidy)

add_executable(eventd-tidy main.cpp)
target_link_libraries(eventd-tidy PRIVATE eventd_tidy)

add_test(NAME tidy COMMAND eventd-tidy ${PROJECT_SOURCE_DIR})
