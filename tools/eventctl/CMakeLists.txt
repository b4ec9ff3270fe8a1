set(completion ${CMAKE_SOURCE_DIR}/tools/debian/completion)
add_custom_command(OUTPUT bash_completion.cpp DEPENDS ${completion}
  COMMAND ${CMAKE_COMMAND} -DINPUT=${completion} -DOUTPUT=bash_completion.cpp
    -DHEADER=tools/eventctl/completion.hpp -DFUNCTION=eventd::eventctl::bash_completion
    -P ${CMAKE_SOURCE_DIR}/tools/cmake/embed_text.cmake)
add_library(eventd_completion_files STATIC bash_completion.cpp)
target_link_libraries(eventd_completion_files PRIVATE eventd_rules)

eventd_module(NAME eventctl_tool
  PUBLIC eventd::client eventd::runtime yaml-cpp
  PRIVATE eventd_completion_files
  PRECOMPILED)

add_executable(eventctl main.cpp)
target_link_libraries(eventctl PRIVATE eventd::eventctl_tool)
eventd_precompiled(plain eventctl)
